// Garbage collection before its time, for whoever wants the room back now. Readers that are still at it lose what they read, and nobody else anything:
//
// - Nothing can refer to what a removed bucket had: every PUT and completion begins with an entry in the bucket's index.
// - What an object or an upload had goes when the upload has ended, then no change of the key is pending, then the key's head names other pieces. The
//   order matters: a completion makes its pending entry first, and then looks whether its upload is still there.
// - Claims on stripes that are being written stay until their time has come.
import type { pb } from '../../../proto/mod.ts'
import { isCode } from '../common/errors.ts'
import { objectExists } from '../common/rados.ts'
import type { StoreContext } from './context.ts'
import { abandonedKey, INDEX_SHARDS, type Piece, pendingKey, pendingName, shardName, shardOf, uploadName } from './layout.ts'

/** One entry of the collector's log. */
export interface GcLogEntry {
  readonly shard: string
  readonly name: string
  readonly value: Uint8Array
  readonly dueMs: number
  readonly entry: pb.RgwGcEntry
}

/** What this file needs of the collector (gc.ts). */
interface GarbageLog {
  entries(): AsyncIterable<GcLogEntry>
  take(logged: GcLogEntry): Promise<number>
  inUse(entry: pb.RgwGcEntry): Promise<(piece: Piece) => boolean>
}

export interface GcResult {
  /** How many stripes went. */
  readonly removed: number
  /** Entries that stay until their time has come. */
  readonly left: number
}

/** @param onlyBucket of this bucket alone, by its id. */
export async function collectEarly(context: StoreContext, gc: GarbageLog, onlyBucket?: string): Promise<GcResult> {
  const gone = new Map<string, Promise<boolean>>()
  const isGone = (id: string): Promise<boolean> => {
    const known = gone.get(id) ?? isBucketGone(context, id)
    gone.set(id, known)
    return known
  }
  const collected = { removed: 0, left: 0 }
  for await (const logged of gc.entries()) {
    if (onlyBucket !== undefined && logged.entry.bucketId !== onlyBucket) continue
    const isDue = logged.dueMs <= context.env.clock.now()
    if (isDue || (await isGone(logged.entry.bucketId)) || (await isUnused(context, gc, logged))) collected.removed += await gc.take(logged)
    else collected.left++
  }
  return collected
}

/** A removal that fails halfway puts back what it took of the index, and never takes all of it. */
async function isBucketGone({ pools }: StoreContext, id: string): Promise<boolean> {
  const names = [pendingName(id), ...Array.from({ length: INDEX_SHARDS }, (_, shard) => shardName(id, shard))]
  for (const name of names) if (await objectExists(pools.index, name)) return false
  return true
}

async function isUnused(context: StoreContext, gc: GarbageLog, { entry }: GcLogEntry): Promise<boolean> {
  const { bucketId, key, uploadId } = entry
  if (!entry.garbage) return false
  if (uploadId !== '' && (await objectExists(context.pools.nonEc, uploadName(bucketId, key, uploadId)))) return false
  if (await isPending(context, bucketId, key)) return false
  const inUse = await gc.inUse(entry)
  return !(entry.pieces ?? []).some(inUse) && !(entry.version && inUse({ tag: entry.headTag }))
}

/** Also changes that were taken for abandoned: their holders may yet come. */
async function isPending({ pools }: StoreContext, bucketId: string, key: string): Promise<boolean> {
  const has = async (name: string, prefix: string): Promise<boolean> =>
    (await pools.index.omapGet(name, { prefix, max: 1 })).entries.length > 0
  const shard = shardName(bucketId, shardOf(key, INDEX_SHARDS))
  try {
    return (await has(pendingName(bucketId), pendingKey(key, ''))) || (await has(shard, abandonedKey(key, '')))
  } catch (error) {
    // The bucket is being removed: nobody knows yet how that ends.
    if (isCode(error, 'ENOENT')) return true
    throw error
  }
}
