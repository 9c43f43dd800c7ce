// `radosgw-admin bucket check`: compares a bucket index with the head objects, and repairs the index and the histories from them.

import { pb } from '../../../../proto/mod.ts'
import { checkOptions, forEachLimit, unless } from '../../../base/mod.ts'
import { newTag } from '../../storage/buckets/context.ts'
import { persists } from '../../storage/buckets/gc/readers.ts'
import { countHistory } from '../../storage/buckets/history.ts'
import { readEntry } from '../../storage/buckets/index/index.ts'
import { restoreIndex } from '../../storage/buckets/index/shards/lifetime.ts'
import { readAll } from '../../storage/buckets/index/shards/read.ts'
import { readTotals } from '../../storage/buckets/index/totals.ts'
import { type Bucket, type DirEntry, decodeRecord, historyName, isCopied, splitHeadName, uploadName } from '../../storage/buckets/layout.ts'
import { MAX_PARTS, pieceOf } from '../../storage/buckets/objects/multipart.ts'
import { addSums, areSameSums, NO_SUMS, type Sums, sumsOfEntry, sumsOfVersion, unseal } from '../../storage/buckets/sums.ts'
import type { Store } from '../store.ts'
import type { BulkOptions } from './buckets.ts'
import { damageInBucket } from './damage.ts'
import { DataCheck } from './data-check.ts'
import { Findings, settledEntry } from './findings.ts'
import { inWholeBucket } from './open-store.ts'
import { checkReferences } from './shared-data.ts'
import { objectsOf, tallyOf, uploadsOf, uploadUsage, usageJson } from './usage.ts'
import { repairVersions } from './version-repair.ts'

const CONCURRENCY = 32

export interface CheckOptions extends BulkOptions {
  /** Called for each lost object or version, before a repair removes it from the listings. `instance` is the version ID, or empty. */
  readonly onLoss?: ((loss: { readonly bucket: string; readonly name: string; readonly instance: string }) => void) | undefined
  /** Whether to repair the problems that are found. */
  readonly fix: boolean
  /** Whether to check every head object, including unindexed ones. This lists all objects in the data pool, and names known damage. */
  readonly heads: boolean
}

/** Returns the totals in the index and the calculated totals, as `radosgw-admin bucket check` prints them. @throws SepiolaError ENOENT. */
export async function checkBucket(store: Store, name: string, options: CheckOptions): Promise<object> {
  checkOptions(options, {
    fix: 'boolean',
    heads: 'boolean',
    atOnce: 'number',
    signal: 'signal',
    onProgress: 'function',
    onLoss: 'function',
  })
  return inWholeBucket(store, name, options, async () => {
    const bucket = await store.buckets.get(name)
    const { lostRecords } = store.context.pools
    const losses = options.fix && options.heads ? await lostRecords.current() : []
    if (options.fix && options.heads) await restoreIndex(store.context, bucket)
    const findings = new Findings(options.signal, (version) => options.onLoss?.({ bucket: name, ...version }))
    if (options.fix) await findings.attempt('', () => store.index.recover(bucket).then(() => store.index.tidy(bucket)))
    const invalid = await danglingUploads(store, bucket, options.fix, findings)
    const uploads = await uploadUsage(store, bucket)
    const indexed = new Map<string, DirEntry>()
    const stored = await unless(
      readTotals(store.context, store.index, bucket, { maxAgeMs: Number.POSITIVE_INFINITY, signal: options.signal }),
      'EIO',
    )
    const drifted = new Set<string>()
    let listed = NO_SUMS
    for await (const [key, entry] of indexEntries(store, bucket)) {
      const sums = await findings.attempt(key, () => countKey(store, bucket, key, entry))
      listed = addSums(listed, sums ?? NO_SUMS)
      if (sums && hasDrifted(entry, sums)) drifted.add(key)
      if (options.heads) indexed.set(key, entry)
    }
    let calculated = NO_SUMS
    const add = (key: string, sums: Sums): void => {
      // The repair of a history may have changed its older versions.
      if (hasDrifted(indexed.get(key), sums)) drifted.add(key)
      calculated = addSums(calculated, sums)
    }
    const wrong = options.heads ? await compareHeads(store, bucket, indexed, add, findings, options) : undefined
    if (!wrong) for await (const version of objectsOf(store, bucket)) add(version.key, sumsOfVersion(version))
    if (options.fix) await recount(store, bucket, drifted, findings)
    if (findings.busy.size === 0) await lostRecords.noteRepaired(losses, bucket.id)
    if (options.heads) findings.addDamage(await damageInBucket(store, bucket, options.signal))
    const usage = (sums: Sums): object => ({ usage: usageJson({ main: tallyOf(sums), uploads }) })
    return {
      invalid_multipart_entries: invalid,
      ...(wrong ? { objects: wrong } : {}),
      ...findings.toJSON(),
      check_result: { existing_header: usage(stored ?? listed), calculated_header: usage(calculated) },
    }
  })
}

/** Lists all index entries, including delete markers. */
async function* indexEntries({ index }: Store, bucket: Bucket): AsyncGenerator<[string, DirEntry]> {
  for await (const { key, value } of readAll(index.directoryOf(bucket), bucket.versioning === '' ? 'k' : 'ko'))
    yield [key, decodeRecord(pb.RgwDirEntry, value, 'an index entry')]
}

/** Counts the versions of a key, without trusting any stored sums. */
const countKey = async ({ context }: Store, bucket: Bucket, key: string, entry: pb.RgwDirEntry.$Properties): Promise<Sums> =>
  sumsOfEntry(entry.more ? { ...entry, history: await countHistory(context, bucket.id, key) } : entry)

const hasDrifted = (entry: DirEntry | undefined, counted: Sums): boolean =>
  Boolean(entry?.history) && !areSameSums(counted, sumsOfEntry(entry))

/** Replaces the sums of all shards, and of the given keys. */
async function recount(store: Store, bucket: Bucket, keys: Iterable<string>, findings: Findings): Promise<void> {
  const { context, index } = store
  for (const key of keys) {
    await findings.attempt(key, async () => {
      await unless(unseal(context, historyName(bucket.id, key)), 'ENOENT')
      // An entry that differs in more than its sums may be the last trace of a lost version.
      const [settled, state] = [await settledEntry(store, bucket, key), await readEntry(context, bucket, key)]
      if (isSame(settled?.entry, state?.entry)) await index.refresh(bucket, [key])
    })
  }
  for (const oid of await index.shardObjects(bucket)) await unless(unseal(context, oid), 'ENOENT')
  // The other steps report damage.
  await unless(readTotals(context, index, bucket), 'EIO')
}

/** Finds uploads that are in the index but have no record, which can happen after a crash. */
async function danglingUploads(store: Store, bucket: Bucket, fix: boolean, findings: Findings): Promise<string[]> {
  const found: string[] = []
  const { env, limits } = store.context
  for await (const { key, uploadId, upload } of uploadsOf(store, bucket)) {
    const exists = await findings.attempt(key, () => store.multipart.has(bucket, key, uploadId), uploadName(bucket.id, key, uploadId))
    if (exists) await findings.attempt(key, () => checkParts(store, bucket, key, uploadId, fix, findings))
    if (exists !== false) continue
    // An upload that is being created gets its record just after its index entry.
    const isNew = env.clock.now() - upload.startedMs < limits.pendingStaleMs
    if (isNew && !(await persists(env.timers, async () => !(await store.multipart.has(bucket, key, uploadId))))) continue
    found.push(`_multipart_${key}.${uploadId}.meta`)
    if (fix) await store.multipart.abortIfOpen(bucket, key, uploadId)
  }
  return found
}

async function checkParts(store: Store, bucket: Bucket, key: string, uploadId: string, fix: boolean, findings: Findings): Promise<void> {
  const listed = await unless(store.multipart.listParts(bucket, key, uploadId, 0, MAX_PARTS), 'NoSuchUpload')
  const copied = (listed?.parts ?? []).map(pieceOf).filter((piece) => isCopied(bucket.id, piece))
  await checkReferences(store, { bucketId: bucket.id, key, uploadId }, copied, { fix, findings, instance: '' })
}

/** Returns every key that has a head, a history or an index entry, with the names of its heads. */
async function headsByKey({ context }: Store, bucket: Bucket, indexed: Iterable<string>, signal: AbortSignal | undefined) {
  const heads = new Map<string, string[]>([...indexed].map((key) => [key, []]))
  let hasVersions = false
  for await (const { oid } of context.pools.data.list()) {
    signal?.throwIfAborted()
    const { key, tag } = splitHeadName(bucket.id, oid) ?? {}
    if (key === undefined) continue
    hasVersions ||= tag !== undefined
    if (!heads.get(key)?.push(oid)) heads.set(key, [oid])
  }
  const histories = historyName(bucket.id, '')
  if (bucket.versioning !== '' || hasVersions) {
    for await (const { oid } of context.pools.index.list()) {
      const key = oid.slice(histories.length)
      if (oid.startsWith(histories) && !heads.has(key)) heads.set(key, [])
    }
  }
  return { heads, hasVersions }
}

/** @returns the sorted keys whose index entry differs from the head. */
async function compareHeads(
  store: Store,
  given: Bucket,
  indexed: ReadonlyMap<string, DirEntry>,
  add: (key: string, sums: Sums) => void,
  findings: Findings,
  { fix, atOnce = CONCURRENCY, signal, onProgress }: CheckOptions,
): Promise<string[]> {
  const { heads, hasVersions } = await headsByKey(store, given, indexed.keys(), signal)
  // The OSD may have returned to a record from before versioning was enabled.
  const bucket = fix && hasVersions && given.versioning === '' ? await restoreVersioning(store, given.name) : given
  if (bucket.versioning !== '') await repairVersions(store, bucket, { heads, indexed, fix, atOnce, findings })
  const data = new DataCheck(store, bucket, fix, findings)
  const wrong: string[] = []
  let done = 0
  await forEachLimit(heads.keys(), atOnce, async (key) => {
    await findings.attempt(key, async () => {
      const head = await readEntry(store.context, bucket, key)
      const entry = indexed.get(key)
      if (!head && entry?.versionId === '' && (await isLost(store, bucket, key))) {
        findings.lost.push({ name: key, instance: '' })
        if (fix) findings.beforeRemoval({ name: key, instance: '' })
      }
      if (head?.entry) add(key, await countKey(store, bucket, key, head.entry))
      if (!isSame(entry, head?.entry)) {
        wrong.push(key)
        // The entry of a busy key may be the last trace of its newest version.
        if (fix && !findings.busy.has(key)) await store.index.reconcile(bucket, key, newTag(store.context))
      }
      if (head?.entry) await data.check(key, head.head)
    })
    done++
    onProgress?.(done)
  })
  if (fix) await data.removeOutdated()
  return wrong.sort()
}

async function restoreVersioning({ buckets, context }: Store, name: string): Promise<Bucket> {
  const enabled = { versioning: 'Enabled', versionedMs: context.env.clock.now() }
  await buckets.update(name, (bucket) => (bucket.versioning === '' ? { ...bucket, ...enabled } : bucket))
  return buckets.get(name)
}

/** Tells a lost head from a head that a client has just deleted. */
async function isLost(store: Store, bucket: Bucket, key: string): Promise<boolean> {
  return (await settledEntry(store, bucket, key))?.entry !== undefined && !(await readEntry(store.context, bucket, key))
}

function isSame(entry: DirEntry | undefined, head: pb.RgwDirEntry.$Properties | undefined): boolean {
  if (!entry || !head) return !entry === !head
  const isSameVersion =
    entry.versionId === (head.versionId ?? '') && entry.marker === (head.marker ?? false) && entry.more === (head.more ?? false)
  const isSameData = entry.size === (head.size ?? 0) && entry.etag === (head.etag ?? '')
  return isSameVersion && isSameData && entry.mtimeMs === head.mtimeMs && entry.owner === head.owner
}
