// Writes the state of keys to one object of a shard. Changes may arrive in any order, and from any gateway.
//
// A change is written without a read if its stamp is above the stored one, and if its operation began after the shard's floor. Sweeping a
// tombstone raises the floor. Any other change is replaced by the current state of its key: the stored values are read, then the head, and
// the write asserts that the values are unchanged. The index thus stays right even if versions restart, as in pools that were copied.
import type { pb } from '../../../../../proto/mod.ts'
import { compareBytes, EMPTY_BYTES, forEachLimit } from '../../../../base/mod.ts'
import { isCode, S3Error } from '../../../common/errors.ts'
import { EVEN_IF_FULL, type WriteOp } from '../../../common/rados.ts'
import type { StoreContext } from '../context.ts'
import { HISTORY_BASE } from '../history.ts'
import { readState } from '../key-state.ts'
import { entryKey, FLOOR_XATTR, FROZEN_XATTR, hiddenKey, sortable, tombstoneKey } from '../layout.ts'
import { type Directory, frozenMark, isFrozen, type Shard, textXattr } from './directory.ts'
import { encodeEntry, encodeTombstone, highestStampFor, stampOf } from './values.ts'

/** The result of an operation on a key. */
export interface KnownChange {
  readonly key: string
  readonly version: number
  /** Undefined if the key was removed. */
  readonly entry: pb.RgwDirEntry.$Properties | undefined
  /** A time before the operation. */
  readonly startedMs: number
}
/** Without a version, the state of the key must be read. */
export type Change = KnownChange | { readonly key: string; readonly version?: undefined }
export const isKnown = (change: Change): change is KnownChange => change.version !== undefined

export interface StampedState {
  readonly key: string
  readonly stamp: Uint8Array
  readonly entry: pb.RgwDirEntry.$Properties | undefined
}

export const ATTEMPTS = 20
const HEADS_AT_A_TIME = 16

const allNames = (key: string): string[] => [entryKey(key), tombstoneKey(key), hiddenKey(key)]
/** The omap keys that may hold a newer version. A delete marker also has a tombstone, which is newer than any unversioned change. */
const newerNames = ({ key, version }: KnownChange): string[] => allNames(key).slice(0, version < HISTORY_BASE ? 2 : 3)

export const assertWritable = (op: WriteOp, shard: Shard): WriteOp => op.assertExists().cmpXattr(FROZEN_XATTR, 'lt', frozenMark(shard))

/** Adds the guards under which changes are newer than what is stored. */
export function assertNewer(op: WriteOp, shard: Shard, changes: readonly KnownChange[]): StampedState[] {
  return changes.map((change) => {
    const stamp = stampOf(shard, change.version)
    for (const name of newerNames(change)) op.omapCmp(name, 'lt', stamp)
    return { key: change.key, stamp, entry: change.entry }
  })
}
export function isNewer(shard: Shard, change: KnownChange, stored: ReadonlyMap<string, Uint8Array>): boolean {
  const stamp = stampOf(shard, change.version)
  return newerNames(change).every((name) => compareBytes(stored.get(name) ?? EMPTY_BYTES, stamp) < 0)
}

/** Adds the steps that store the states. */
export function store(op: WriteOp, context: StoreContext, shard: Shard, states: readonly StampedState[]): void {
  const set: [string, Uint8Array][] = []
  const removed: string[] = []
  for (const { key, stamp, entry } of states) {
    const isListed = entry !== undefined && !entry.marker
    if (entry) set.push([isListed ? entryKey(key) : hiddenKey(key), encodeEntry(stamp, entry)])
    if (!isListed) set.push([tombstoneKey(key), encodeTombstone(context, shard, stamp)])
    removed.push(isListed ? tombstoneKey(key) : entryKey(key))
    if (!entry || (isListed && entry.versionId)) removed.push(hiddenKey(key))
  }
  op.omapRmKeys(removed).omapSet(set)
}

/** @returns false if a guard failed or the object does not exist. */
export async function tryWrite({ context }: Directory, oid: string, build: (op: WriteOp) => unknown): Promise<boolean> {
  try {
    await context.pools.index.operate(oid, build, EVEN_IF_FULL)
    return true
  } catch (error) {
    if (isCode(error, 'ECANCELED', 'ENOENT')) return false
    throw error
  }
}

/** Reads the values of keys, and the floor. Returns undefined if the shard is frozen or missing. */
export async function readStored(
  { context }: Directory,
  shard: Shard,
  oid: string,
  changes: readonly Change[],
): Promise<{ floor: string; values: Map<string, Uint8Array> } | undefined> {
  try {
    const names = changes.flatMap(({ key }) => allNames(key))
    const [xattrs, values] = await context.pools.index.operateRead(oid, (op) => op.getXattrs().omapGetByKeys(names))
    return isFrozen(shard, xattrs) ? undefined : { floor: textXattr(xattrs, FLOOR_XATTR), values }
  } catch (error) {
    if (isCode(error, 'ENOENT')) return undefined
    throw error
  }
}

/** Writes changes of distinct keys. @returns false if the shard is frozen or missing. @throws S3Error OperationAborted. */
export async function writeChanges(directory: Directory, shard: Shard, oid: string, changes: readonly Change[]): Promise<boolean> {
  const { context, bucketId } = directory
  // Ceph cannot order the stamps of a hashed shard.
  const isOrdered = shard.step === 0
  if (isOrdered && changes.every(isKnown)) {
    const earliest = sortable(Math.min(...changes.map(({ startedMs }) => startedMs)))
    const build = (op: WriteOp): void =>
      store(op, context, shard, assertNewer(assertWritable(op, shard).cmpXattr(FLOOR_XATTR, 'lt', earliest), shard, changes))
    if (await tryWrite(directory, oid, build)) return true
  }
  for (let attempt = 0; attempt < ATTEMPTS; attempt++) {
    const stored = await readStored(directory, shard, oid, changes)
    if (!stored) return false
    const { floor, values } = stored
    const isDirect = (change: Change): change is KnownChange =>
      isOrdered && isKnown(change) && floor < sortable(change.startedMs) && isNewer(shard, change, values)
    const current: StampedState[] = []
    const doubtful = changes.filter((change) => !isDirect(change))
    await forEachLimit(doubtful, HEADS_AT_A_TIME, async ({ key }) => {
      // The history is always read, because versioning may have been enabled since the caller read the bucket's record.
      const state = await readState(context, bucketId, key, true)
      current.push({ key, stamp: state ? stampOf(shard, state.version) : highestStampFor(context, shard), entry: state?.entry })
    })
    const build = (op: WriteOp): void => {
      assertWritable(op, shard).cmpXattr(FLOOR_XATTR, 'eq', floor)
      for (const name of doubtful.flatMap(({ key }) => allNames(key))) op.omapCmp(name, 'eq', values.get(name) ?? '')
      store(op, context, shard, [...assertNewer(op, shard, changes.filter(isDirect)), ...current])
    }
    if (await tryWrite(directory, oid, build)) return true
  }
  throw new S3Error('OperationAborted')
}
