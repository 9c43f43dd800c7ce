// Writes to the hashed shards of a bucket that has no directory. Until the cluster is finalized, gateways of the previous release share
// these shards, so this file keeps to their rules. It never runs on Ceph.
//
// Only versions order changes. A tombstone is removed when no older change of its key can arrive: no change is pending, and none was
// abandoned.
import { requireFormat, SepiolaError } from '../../../../../base/mod.ts'
import { isCode, S3Error } from '../../../../common/errors.ts'
import { EVEN_IF_FULL } from '../../../../common/rados.ts'
import type { StoreContext } from '../../context.ts'
import { HISTORY_BASE } from '../../history.ts'
import { type Bucket, headName, historyName, splitTagged } from '../../layout.ts'
import { readEntry } from '../key-state.ts'
import { pendingEntries } from '../pending.ts'
import { type Directory, objectsOf, type Shard } from './directory.ts'
import { ATTEMPTS, type Draft } from './editor.ts'
import { type Change, isKnown, type KnownChange, namesOf, type ShardObject, storeIfNewer } from './write.ts'

/** These rules need unsigned comparisons, which Ceph's protocol lacks on Sepiola too. @throws FormatTooOld. */
export function requireOwnProtocol({ pools }: StoreContext): void {
  if (pools.monitors.protocol === 'ceph') requireFormat({ format: 2 }, 3, "writing to a bucket through Ceph's protocol")
}

async function lookAt(context: StoreContext, bucket: Bucket, key: string): Promise<KnownChange> {
  const { data, index } = context.pools
  for (let attempt = 0; attempt < ATTEMPTS; attempt++) {
    const startedMs = context.env.clock.now()
    const found = await readEntry(context, bucket, key)
    if (found) return { key, startedMs, version: found.version, entry: found.entry }
    try {
      // A missing object has no version to override the completions of older PUTs. Creating and removing it in one operation yields one.
      const [pool, oid, base] =
        bucket.versioning === '' ? [data, headName(bucket.id, key), 0] : [index, historyName(bucket.id, key), HISTORY_BASE]
      const { version } = await pool.operate(oid, (op) => op.create({ exclusive: true }).remove(), EVEN_IF_FULL)
      return { key, startedMs, version: base + version, entry: undefined }
    } catch (error) {
      // A head was created concurrently, or the outcome is unknown. The operation is safe to repeat.
      if (!isCode(error, 'EEXIST') && !(error instanceof SepiolaError && error.retriable)) throw error
    }
  }
  throw new S3Error('OperationAborted')
}

/** Writes changes of distinct keys. @returns false if the conversion has begun, or if the object is missing. */
export async function writeFormat2(
  { directory, editor, shard, oid }: ShardObject,
  bucket: Bucket,
  changes: readonly Change[],
): Promise<boolean> {
  const { context } = directory
  requireOwnProtocol(context)
  const known = await Promise.all(changes.map((change) => (isKnown(change) ? change : lookAt(context, bucket, change.key))))
  let stored = 0
  const apply = (draft: Draft): void => {
    stored = known.filter((change) => storeIfNewer(draft, context, shard, change)).length
  }
  if (!(await editor.edit(shard, oid, { names: known.flatMap(namesOf), apply }))) return false
  // Once a directory exists, a higher stamp no longer shows that a change is outdated.
  return stored === known.length || (await directory.reload()).version === undefined
}

/** Removes tombstones. @returns whether some remain that can be removed later. */
export async function sweepFormat2(directory: Directory, shard: Shard): Promise<boolean> {
  const { context, bucketId } = directory
  let hasMore = false
  for (const oid of objectsOf(bucketId, shard)) {
    // The order matters. A change that was pending when the tombstones were read is either still pending, or has changed the version.
    const [stat, tombstones, abandoned] = await context.pools.index.operateRead(oid, (op) =>
      op.stat().omapGet({ prefix: 'd', max: 1000 }).omapGet({ prefix: 'x', max: 1000 }),
    )
    if (tombstones.entries.length === 0 || abandoned.more) continue
    const pending = new Set((await Array.fromAsync(pendingEntries(context, bucketId))).map(({ key }) => key))
    const held = new Set(abandoned.entries.map(([name]) => splitTagged(name).key))
    const names = tombstones.entries.map(([name]) => name).filter((name) => !held.has(name.slice(1)))
    const dead = names.filter((name) => !pending.has(name.slice(1)))
    hasMore ||= dead.length < names.length || (dead.length > 0 && tombstones.more)
    try {
      if (dead.length > 0) await context.pools.index.operate(oid, (op) => op.assertVersion(stat.version).omapRmKeys(dead), EVEN_IF_FULL)
    } catch (error) {
      if (!isCode(error, 'ERANGE', 'EOVERFLOW')) throw error
      hasMore = true
    }
  }
  return hasMore
}
