// Changes to data objects: writes, copy-up from the parent, and removal. The object map is updated before each change.

import { type Chunks, chunksLength, isBytes, sliceChunks } from '../../base/mod.ts'
import { ObjectState } from '../../ceph/encoding/mod.ts'
import { absent, isCode, type Piece } from '../../librados/mod.ts'
import { type CallOptions, NO_SNAPS, type Payload, type WriteOp } from '../../librados/types.ts'
import type { ImageSession } from './session.ts'
import type { View } from './view.ts'

const TAIL_BYTES = 4096
const COPY_UPS_MAX = 10

const chunksOf = (data: Payload): Chunks => (isBytes(data) ? [data] : data)
export const payloadLength = (data: Payload): number => (isBytes(data) ? data.byteLength : chunksLength(data))

const zeros = Buffer.alloc(TAIL_BYTES)
/** Returns the data without its trailing zero blocks. */
function trimmed(data: Uint8Array): Uint8Array {
  let end = data.byteLength
  while (end > 0) {
    const from = Math.max(0, end - TAIL_BYTES)
    if (zeros.compare(data, from, end, 0, end - from) !== 0) break
    end = from
  }
  return data.subarray(0, end)
}

/**
 * Updates the object map around an action that creates the object. An object that overlaps the parent is `pending` until the action
 * completes. librbd's flatten skips objects that are marked as existing, so a crash between the two steps would otherwise lose the parent's
 * data.
 */
export async function withObjectMapEntry(
  session: ImageSession,
  view: View,
  objectNo: number,
  action: () => Promise<unknown>,
): Promise<void> {
  const map = session.objectMap
  const unsure = view.parentBytes(objectNo) > 0 && !map?.exists(objectNo)
  await map?.set([objectNo], unsure ? ObjectState.pending : ObjectState.exists)
  await action()
  if (unsure) await map?.set([objectNo], ObjectState.exists)
}

/**
 * Copies the parent's data into an absent object, beneath all snapshots of the image, so that each snapshot still sees it. Creates no
 * object if the parent has only zeros there. Concurrent copy-ups of one object are safe, because only one of them creates it.
 */
async function copyUp(session: ImageSession, view: View, objectNo: number, options: CallOptions = {}): Promise<boolean> {
  const data = trimmed(await view.withHoles(options.signal, (current, holes) => current.parentData(holes, objectNo, options)))
  if (data.byteLength === 0) return false
  // The object also appears in the snapshots, but it is dirty only in the oldest.
  let state: ObjectState = ObjectState.exists
  for (const map of await session.snapshotMaps()) {
    if (objectNo >= map.states.count) continue
    if (!map.mayExist(objectNo)) await map.set([objectNo], state)
    if (session.has('fast-diff')) state = ObjectState.existsClean
  }
  await withObjectMapEntry(session, view, objectNo, async () => {
    try {
      const bare = session.bareDataIo.withSnapContext(NO_SNAPS)
      await bare.operate(view.oid(objectNo), (op) => op.create({ exclusive: true }).write(data, 0), options)
    } catch (error) {
      if (!isCode(error, 'EEXIST')) throw error
    }
  })
  return true
}

/** Changes one object, with a copy-up first if the rest of it comes from the parent. */
async function changeObject(
  session: ImageSession,
  view: View,
  objectNo: number,
  build: (op: WriteOp) => unknown,
  { replacesAll, ...options }: CallOptions & { replacesAll: boolean },
): Promise<void> {
  const apply = (steps: typeof build): Promise<void> =>
    withObjectMapEntry(session, view, objectNo, () => session.dataIo.operate(view.oid(objectNo), steps, options))
  if (view.parentBytes(objectNo) === 0 || (replacesAll && session.header.snaps.length === 0)) return apply(build)
  for (let attempt = 1; ; attempt++) {
    try {
      if (view.mayExist(objectNo)) return await apply((op) => build(op.assertExists()))
    } catch (error) {
      if (!isCode(error, 'ENOENT') || attempt >= COPY_UPS_MAX) throw error
    }
    if (!(await copyUp(session, view, objectNo, options))) return apply(build)
  }
}

export function writeObject(
  session: ImageSession,
  view: View,
  objectNo: number,
  pieces: readonly Piece[],
  data: Payload,
  options: CallOptions = {},
): Promise<void> {
  const chunks = chunksOf(data)
  const whole = isBytes(data) && pieces.length === 1 && pieces[0]?.length === data.byteLength
  const build = (op: WriteOp): void => {
    for (const { offset, length, at } of pieces) op.write(whole ? data : sliceChunks(chunks, at, length), offset)
  }
  const replacesAll = pieces.length === 1 && pieces[0]?.offset === 0 && pieces[0].length >= view.parentBytes(objectNo)
  return changeObject(session, view, objectNo, build, { ...options, replacesAll })
}

/** Fails with ECANCELED unless the object's bytes equal `expected`. */
export function compareAndWriteObject(
  session: ImageSession,
  view: View,
  objectNo: number,
  offset: number,
  expected: Uint8Array,
  data: Uint8Array,
  options: CallOptions = {},
): Promise<void> {
  const build = (op: WriteOp): unknown => op.cmpExt(expected, offset).write(data, offset)
  return changeObject(session, view, objectNo, build, { ...options, replacesAll: false })
}

/** Zeroes the pieces. Frees the space if they cover the whole object or its end. */
export async function discardObject(
  session: ImageSession,
  view: View,
  objectNo: number,
  pieces: readonly Piece[],
  usedBytes: number,
  options: CallOptions = {},
): Promise<void> {
  const covered = view.parentBytes(objectNo)
  if (!view.mayExist(objectNo) && covered === 0) return
  const only = pieces.length === 1 ? pieces[0] : undefined
  const total = pieces.reduce((sum, { length }) => sum + length, 0)
  if (total >= usedBytes)
    return covered === 0 ? removeObject(session, view, objectNo, options) : hideObject(session, view, objectNo, options)
  const build = (op: WriteOp): void => {
    if (only && only.offset + only.length >= usedBytes) op.truncate(only.offset)
    else for (const { offset, length } of pieces) op.zero(offset, length)
  }
  if (covered > 0) return changeObject(session, view, objectNo, build, { ...options, replacesAll: false })
  await session.objectMap?.set([objectNo], ObjectState.exists)
  await absent(session.dataIo.operate(view.oid(objectNo), (op) => build(op.assertExists()), options))
}

export async function removeObject(session: ImageSession, view: View, objectNo: number, options: CallOptions = {}): Promise<void> {
  await session.objectMap?.set([objectNo], ObjectState.pending)
  await absent(session.dataIo.remove(view.oid(objectNo), options))
  await session.objectMap?.set([objectNo], ObjectState.nonexistent)
}

/** Hides the parent's data with an empty object. Snapshots still see that data. */
export async function hideObject(session: ImageSession, view: View, objectNo: number, options: CallOptions = {}): Promise<void> {
  if (session.header.snaps.length > 0) await copyUpAbsent(session, view, objectNo, options)
  await withObjectMapEntry(session, view, objectNo, () =>
    session.dataIo.operate(view.oid(objectNo), (op) => op.create().truncate(0), options),
  )
}

/** Performs a copy-up unless the object exists. */
export async function copyUpAbsent(session: ImageSession, view: View, objectNo: number, options: CallOptions = {}): Promise<void> {
  if (view.mayExist(objectNo) && (await absent(view.io.stat(view.oid(objectNo), options)))) return
  await copyUp(session, view, objectNo, options)
}
