// Early garbage collection, which frees space before the grace period ends. Reads in progress may fail, but no live data is lost:
//
// - No piece of a deleted bucket can be in use, because every PUT and every completion starts with an entry in the bucket index.
// - Other data is removed after three checks: the upload has ended, the key has no pending change, and its head refers to other pieces.
//   The order matters, because a completion first writes its pending entry and then checks that its upload still exists.
// - Stripes that are being written are kept until their lease expires, or until their gateway is gone (../roster.ts).

import type { pb } from '../../../../../proto/mod.ts'
import { type AbortOptions, abortableCall } from '../../../../base/mod.ts'
import { isCode } from '../../../common/errors.ts'
import { objectExists } from '../../../common/rados.ts'
import { findGone, isGone, type StoreContext } from '../context.ts'
import { Directory } from '../index/shards/directory.ts'
import { isIndexRemoved } from '../index/shards/lifetime.ts'
import { readFirst } from '../index/shards/read.ts'
import { headName, type Piece, pendingKey, pendingName, stripePrefix, stripePrefixOf, uploadName, versionHeadName } from '../layout.ts'

/** An entry of the garbage collection log. */
export interface GcLogEntry {
  readonly shard: string
  readonly name: string
  readonly value: Uint8Array
  readonly dueMs: number
  readonly entry: pb.RgwGcEntry
}

/** The part of the garbage collector (collector.ts) that early collection uses. */
export interface GarbageLog {
  entries(): AsyncIterable<GcLogEntry>
  take(logged: GcLogEntry): Promise<number>
  inUse(entry: pb.RgwGcEntry): Promise<(piece: Piece) => boolean>
}

export interface GcResult {
  /** The number of stripes that were removed. */
  readonly removed: number
  /** The number of log entries that must wait until they are due. */
  readonly left: number
}

/**
 * Removes unreferenced data without waiting for the grace period. Downloads of deleted objects may fail. @param onlyBucket limits the
 * collection to the bucket with this ID.
 */
export function collectEarly(context: StoreContext, gc: GarbageLog, onlyBucket?: string, call?: AbortOptions): Promise<GcResult> {
  return abortableCall(call, async () => {
    await findGone(context)
    const removed = new Map<string, Promise<boolean>>()
    const isRemoved = (id: string): Promise<boolean> => {
      const known = removed.get(id) ?? isIndexRemoved(context, id)
      removed.set(id, known)
      return known
    }
    const collected = { removed: 0, left: 0 }
    for await (const logged of gc.entries()) {
      if (onlyBucket !== undefined && logged.entry.bucketId !== onlyBucket) continue
      const isDue = logged.dueMs <= context.env.clock.now() || isGone(context, logged.entry.gateway)
      if (isDue || (await isRemoved(logged.entry.bucketId)) || (await isUnused(context, gc, logged)))
        collected.removed += await gc.take(logged)
      else collected.left++
    }
    return collected
  })
}

async function isUnused(context: StoreContext, gc: GarbageLog, { entry }: GcLogEntry): Promise<boolean> {
  const { bucketId, key, uploadId } = entry
  if (!entry.garbage) return false
  if (uploadId !== '' && (await objectExists(context.pools.nonEc, uploadName(bucketId, key, uploadId)))) return false
  if ((await pendingChanges(context, bucketId, key))?.length !== 0) return false
  return !(await isReferred(gc, entry))
}
export async function isReferred(gc: GarbageLog, entry: pb.RgwGcEntry): Promise<boolean> {
  const inUse = await gc.inUse(entry)
  return (entry.pieces ?? []).some(inUse) || (entry.version && inUse({ tag: entry.headTag }))
}

/** Stands for the abandoned changes of a key. They count as pending, because their gateways may still apply them. */
export const ABANDONED = 'abandoned'

/** Names the pending changes of a key. Returns undefined if the bucket is gone, or if its deletion has begun and may still fail. */
export async function pendingChanges(context: StoreContext, bucketId: string, key: string): Promise<string[] | undefined> {
  try {
    const entries = context.pools.index.omapEntries(pendingName(bucketId), { prefix: pendingKey(key, '') })
    const names = await Array.fromAsync(entries, ([name]) => name)
    return (await readFirst(new Directory(context, bucketId), 'x', `${key}\u0000`)) === undefined ? names : [...names, ABANDONED]
  } catch (error) {
    if (isCode(error, 'ENOENT')) return undefined
    throw error
  }
}

/**
 * Lists the log entries that may cover one of these RADOS objects, and whose owners no longer refer to them. Copies may still share the data.
 * @param isForRemoval whether to leave out data that a pending change may yet refer to.
 */
export async function* garbageAmong(
  context: StoreContext,
  gc: GarbageLog,
  oids: readonly string[],
  isForRemoval: boolean,
): AsyncGenerator<GcLogEntry> {
  const wanted = new Set(oids.map((oid) => stripePrefixOf(oid) ?? oid))
  for await (const logged of gc.entries()) {
    const { entry } = logged
    if (!namesIn(entry).some((name) => wanted.has(name))) continue
    const isGarbage = async (): Promise<boolean> =>
      (await isIndexRemoved(context, entry.bucketId)) ||
      (isForRemoval ? isUnused(context, gc, logged) : entry.garbage && !(await isReferred(gc, entry)))
    // Data whose head cannot be read may still be in use.
    if (await isGarbage().catch((error: unknown) => (isCode(error, 'EIO') ? false : Promise.reject(error)))) yield logged
  }
}
/** Returns the prefixes of an entry's stripes, and the names that its version's head may have. */
export const namesIn = ({ bucketId, key, headTag, version, pieces }: pb.RgwGcEntry): string[] => [
  ...(pieces ?? []).map((piece) => stripePrefix(bucketId, piece)),
  ...(version ? [versionHeadName(bucketId, key, headTag), headName(bucketId, key)] : []),
]
