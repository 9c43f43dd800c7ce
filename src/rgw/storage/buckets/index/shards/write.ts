// Writes the state of keys to one object of a shard. Changes may arrive in any order, and from any gateway.
//
// A change is written as it is if its stamp is above the stored one, and if its operation began after the shard's floor. Sweeping a
// tombstone raises the floor. Any other change is replaced by the current state of its key: the stored values are read, then the head, and
// the edit checks that the values are unchanged. The index thus stays right even if versions restart, as in pools that were copied.
import type { pb } from '../../../../../../proto/mod.ts'
import { compareBytes, EMPTY_BYTES, equalBytes, forEachLimit, unless } from '../../../../../base/mod.ts'
import { S3Error } from '../../../../common/errors.ts'
import type { StoreContext } from '../../context.ts'
import { HISTORY_BASE } from '../../history.ts'
import { entryKey, hiddenKey, sortable, tombstoneKey } from '../../layout.ts'
import { measured, readState } from '../key-state.ts'
import type { Directory, Shard } from './directory.ts'
import { ATTEMPTS, type Draft, type ShardEditor } from './editor.ts'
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

interface StampedState {
  readonly key: string
  readonly stamp: Uint8Array
  readonly entry: pb.RgwDirEntry.$Properties | undefined
}
/** One object of a shard. */
export interface ShardObject {
  readonly directory: Directory
  readonly editor: ShardEditor
  readonly shard: Shard
  readonly oid: string
}

const HEADS_AT_A_TIME = 16

const allNames = (key: string): string[] => [entryKey(key), tombstoneKey(key), hiddenKey(key)]
/** The omap keys that a change concerns. A delete marker also has a tombstone, which is newer than any unversioned change. */
export const namesOf = ({ key, version = HISTORY_BASE }: Change): string[] => allNames(key).slice(0, version < HISTORY_BASE ? 2 : 3)

function store({ rows }: Draft, context: StoreContext, shard: Shard, { key, stamp, entry }: StampedState): void {
  for (const name of allNames(key)) rows.delete(name)
  if (entry) rows.set(entry.marker ? hiddenKey(key) : entryKey(key), encodeEntry(stamp, entry))
  if (!entry || entry.marker) rows.set(tombstoneKey(key), encodeTombstone(context, shard, stamp))
}

/** @returns false if the draft has a higher stamp for the key. */
export function storeIfNewer(draft: Draft, context: StoreContext, shard: Shard, change: KnownChange): boolean {
  const stamp = stampOf(shard, change.version)
  const isNewer = namesOf(change).every((name) => compareBytes(draft.rows.get(name) ?? EMPTY_BYTES, stamp) < 0)
  if (isNewer) store(draft, context, shard, { key: change.key, stamp, entry: change.entry })
  return isNewer
}

/** Writes changes of distinct keys. @returns false if the shard is frozen or missing. @throws S3Error OperationAborted. */
export async function writeChanges(target: ShardObject, changes: readonly Change[]): Promise<boolean> {
  const { directory, editor, shard, oid } = target
  let doubtful = changes
  const apply = (draft: Draft): void => {
    doubtful = changes.filter(
      (change) => !(isKnown(change) && draft.floor < sortable(change.startedMs) && storeIfNewer(draft, directory.context, shard, change)),
    )
  }
  // A hashed shard has no floor.
  if (shard.step === 0 && changes.some(isKnown) && !(await editor.edit(shard, oid, { names: changes.flatMap(namesOf), apply })))
    return false
  const keys = doubtful.map(({ key }) => key)
  return keys.length === 0 || writeCurrent(target, keys)
}

/** The heads are read between two edits, so that an unreachable head delays no other edit. */
async function writeCurrent({ directory, editor, shard, oid }: ShardObject, keys: readonly string[]): Promise<boolean> {
  const names = keys.flatMap(allNames)
  let seen: Draft | undefined
  for (let attempt = 0; attempt < ATTEMPTS; attempt++) {
    const before = seen
    const states = before ? await currentStates(directory, shard, keys) : []
    const apply = (draft: Draft): void => {
      const isSame = (name: string): boolean => equalBytes(draft.rows.get(name) ?? EMPTY_BYTES, before?.rows.get(name) ?? EMPTY_BYTES)
      seen = draft.floor === before?.floor && names.every(isSame) ? undefined : { floor: draft.floor, rows: new Map(draft.rows) }
      if (!seen) for (const state of states) store(draft, directory.context, shard, state)
    }
    if (!(await editor.edit(shard, oid, { names, apply }))) return false
    if (!seen) return true
  }
  throw new S3Error('OperationAborted')
}

async function currentStates({ context, bucketId }: Directory, shard: Shard, keys: readonly string[]): Promise<StampedState[]> {
  const states: StampedState[] = []
  await forEachLimit(keys, HEADS_AT_A_TIME, async (key) => {
    // The history is always read, because versioning may have been enabled since the caller read the bucket's record.
    const state = await readState(context, bucketId, key, true)
    // A key is listed even if an older version's record is damaged.
    const entry = (await unless(measured(context, bucketId, key, state?.entry), 'EIO')) ?? state?.entry
    states.push({ key, stamp: state ? stampOf(shard, state.version) : highestStampFor(context, shard), entry })
  })
  return states
}
