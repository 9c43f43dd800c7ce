// GET and HEAD of a container: its metadata and the listing of its objects.
import { compareUtf8, forEachLimit } from '../../../base/mod.ts'
import { quoted, type S3Response } from '../../http/response.ts'
import { isAllowed } from '../../service/calls/authorize.ts'
import { checkedVersion } from '../../service/calls/version-ids.ts'
import { listObjects } from '../../storage/buckets/index/list.ts'
import type { Bucket, Head } from '../../storage/buckets/layout.ts'
import { type ListedVersion, listVersions, type VersionQuery } from '../../storage/buckets/versions/list.ts'
import { aclHeaders } from './acl.ts'
import { MARKER_TYPE } from './archive.ts'
import { asS3, enter, type SwiftCall, type SwiftOperation } from './call.ts'
import { hasCode, notImplemented, SwiftError } from './errors.ts'
import { listedTime, timestamp } from './formats.ts'
import { LISTED_BYTES, type ListingQuery, listingQuery, listingResponse, pageOf, type Row } from './listing.ts'
import { contentTypeOf } from './metadata.ts'
import { itemHeaders } from './metadata-items.ts'
import { STORAGE_POLICY } from './unsupported.ts'
import { usageOf } from './usage.ts'
import { versioningHeaders } from './versioning.ts'

const KEYS_AT_A_TIME = 1000
const HEADS_AT_A_TIME = 32

interface ListedName {
  readonly name: string
  /** Undefined for a folder. */
  readonly entry?: Pick<Head, 'etag' | 'size' | 'mtimeMs' | 'metadata'>
  readonly version?: ListedVersion
}

async function* walk({ store, signal }: SwiftCall, bucket: Bucket, query: ListingQuery): AsyncGenerator<ListedName> {
  const max = query.reverse ? KEYS_AT_A_TIME : Math.min(query.limit, KEYS_AT_A_TIME)
  for (let { after } = query; ; ) {
    signal.throwIfAborted()
    const { entries, commonPrefixes, truncated, last } = await listObjects(store.context, store.index, bucket, { ...query, after, max })
    const found = [...entries.map(({ key, entry }) => ({ name: key, entry })), ...commonPrefixes.map((name) => ({ name }))]
    yield* found.sort((a, b) => compareUtf8(a.name, b.name))
    if (!truncated) return
    after = last
  }
}

/** The `path` parameter lists only objects. A folder is included only if an object has exactly its name. */
async function* walkPath(call: SwiftCall, bucket: Bucket, query: ListingQuery): AsyncGenerator<ListedName> {
  for await (const { name, entry: listed } of walk(call, bucket, query)) {
    const entry = listed ?? (await call.store.objects.peek(bucket, name, call.signal))
    if (entry && name !== query.prefix) yield { name, entry }
  }
}

/** Undefined for a delete marker, and for an object that has just been deleted. */
async function headOf({ store, signal }: SwiftCall, bucket: Bucket, { name, version }: ListedName): Promise<Head | undefined> {
  if (!version) return store.objects.peek(bucket, name, signal)
  try {
    return version.marker ? undefined : (await store.objects.open(bucket, name, undefined, signal, version.id)).head
  } catch (error) {
    if (hasCode(error, 'NoSuchVersion') || hasCode(error, 'NoSuchKey')) return undefined
    throw error
  }
}

/** Reads content types and the sizes of large objects from the heads, because the index does not store them. */
async function detailed(call: SwiftCall, bucket: Bucket, page: readonly ListedName[]): Promise<Row[]> {
  const rows: Row[] = [...page]
  await forEachLimit(page.entries(), HEADS_AT_A_TIME, async ([n, listed]) => {
    const { name, entry, version } = listed
    if (!entry) return
    const { etag, size, mtimeMs, metadata } = (await headOf(call, bucket, listed)) ?? entry
    const details = {
      hash: etag,
      bytes: metadata?.large?.size || size,
      content_type: version?.marker ? MARKER_TYPE : contentTypeOf(metadata),
      last_modified: listedTime(mtimeMs),
      ...(version && { version_id: version.id, is_latest: version.latest }),
    }
    rows[n] = { name, details: metadata?.large?.etag ? { ...details, slo_etag: quoted(metadata.large.etag) } : details }
  })
  return rows
}

async function headersOf(call: SwiftCall, bucket: Bucket): Promise<S3Response['headers']> {
  const may = (action: string): boolean => isAllowed(asS3(call, action), bucket, {})
  // A caller that can list only a prefix must not learn the totals.
  if (!may('s3:ListBucket')) return {}
  const { objects, bytes } = await usageOf(call.store, bucket)
  return {
    ...itemHeaders(call, 'container', bucket.swiftMetadata),
    ...(may('s3:GetBucketAcl') && aclHeaders(bucket)),
    ...(may('s3:GetBucketVersioning') && versioningHeaders(bucket)),
    'x-container-object-count': objects,
    'x-container-bytes-used': bytes,
    'x-storage-policy': STORAGE_POLICY,
    'x-timestamp': timestamp(bucket.createdMs),
  }
}

export const headContainer: SwiftOperation = async (call) => ({
  status: 204,
  headers: await headersOf(call, await enter(call, 's3:ListBucket')),
})

const VERSIONS_AT_A_TIME = 1000

/**
 * GET of a versioned container with ?versions: every version and delete marker, by name and then newest first.
 * Yields folders without a version. @throws SwiftError.
 */
async function* walkVersions(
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

export const getContainer: SwiftOperation = async (call) => {
  const path = call.query.get('path')
  const query = { ...listingQuery(call), ...(path !== undefined && { prefix: path.replace(/[^/]$/, '$&/'), delimiter: '/' }) }
  const asked = {
    prefix: path === undefined ? call.query.get('prefix') : query.prefix,
    delimiter: query.delimiter || undefined,
    'max-keys': String(query.limit),
  }
  const cached = await enter(call, 's3:ListBucket', { query: asked })
  const bucket = call.query.has('versions') ? await call.store.objects.forVersions(cached) : cached
  // `swift delete --all` always requests versions. In an unversioned bucket, the objects are the only versions.
  const hasVersions = call.query.has('versions') && bucket.versioning !== ''
  if (hasVersions) await enter(call, 's3:ListBucketVersions', { query: asked })
  await call.memory.reserve(query.limit * LISTED_BYTES)
  const page = await pageOf<ListedName>((hasVersions ? walkVersions : path === undefined ? walk : walkPath)(call, bucket, query), query)
  const rows = query.format === 'text/plain' ? page : await detailed(call, bucket, page)
  const headers = await headersOf(call, bucket)
  call.memory.release(query.limit * LISTED_BYTES)
  return listingResponse(call, query.format, rows, headers)
}
