// GET of a versioned container with ?versions: every version and delete marker, by name and then newest first.
import { compareUtf8 } from '../../../base/mod.ts'
import { checkedVersion } from '../../service/calls/version-ids.ts'
import type { Bucket } from '../../storage/buckets/layout.ts'
import { type ListedVersion, listVersions, type VersionQuery } from '../../storage/buckets/list-versions.ts'
import type { SwiftCall } from './call.ts'
import { notImplemented, SwiftError } from './errors.ts'
import type { ListingQuery } from './listing.ts'

const VERSIONS_AT_A_TIME = 1000

/** Yields folders without a version. @throws SwiftError. */
export async function* walkVersions(
  { store, signal, query: given }: SwiftCall,
  bucket: Bucket,
  query: ListingQuery,
): AsyncGenerator<{ name: string; entry?: ListedVersion['entry']; version?: ListedVersion }> {
  if (query.reverse || given.has('path')) throw notImplemented('The versions parameter together with reverse or path')
  const afterId = checkedVersion(given.get('version_marker') || undefined)
  if (afterId !== undefined && query.after === '') throw new SwiftError(400, 'The version_marker parameter requires marker.')
  await store.objects.checkVersionId(bucket, afterId)
  for (let next: VersionQuery = { ...query, afterId, max: Math.min(query.limit, VERSIONS_AT_A_TIME) }; ; ) {
    signal.throwIfAborted()
    const { versions, commonPrefixes, truncated, last } = await listVersions(store.context, store.index, bucket, next)
    const found = [
      ...versions.map((version) => ({ name: version.key, entry: version.entry, version })),
      ...commonPrefixes.map((name) => ({ name })),
    ]
    yield* found.sort((a, b) => compareUtf8(a.name, b.name))
    if (!truncated) return
    next = { ...next, after: last.key, afterId: last.id }
  }
}
