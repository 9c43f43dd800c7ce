// Image resize. Growing extends the object map and then updates the header. Shrinking trims the data, updates the header, removes the empty
// objects that hid the parent, and then shortens the object map.
// Wherever a resize is interrupted, no data remains beyond the size that a later growth could expose.

import { forEachLimit, type OptionTypes } from '../../base/mod.ts'
import { OBJECT_MAP_OBJECTS_MAX } from '../../ceph/encoding/mod.ts'
import { absent, CALL_OPTIONS, firstPartialObject, objectBytes, objectCount } from '../../librados/mod.ts'
import { type CallOptions, RadosError } from '../../librados/types.ts'
import { encodeU64 } from '../records/encoding.ts'
import { changeLineage } from './lineage.ts'
import type { ImageSession } from './session.ts'
import { OBJECTS_AT_A_TIME } from './view.ts'
import { copyUpAbsent, hideObject, removeObject, withObjectMapEntry } from './writer.ts'

/** A progress callback. It receives the amount of work done and the total. */
export type Progress = (done: number, total: number) => void
/** The options of long-running image operations. */
export interface LongCallOptions extends CallOptions {
  /** Called periodically with the amount of work done and the total. */
  onProgress?: Progress | undefined
}
export const LONG_CALL_OPTIONS: OptionTypes<LongCallOptions> = { ...CALL_OPTIONS, onProgress: 'function' }

/** Runs an action on each object, with limited concurrency, and reports progress. */
export async function overObjects(
  objects: Iterable<number>,
  total: number,
  { onProgress, signal }: LongCallOptions,
  action: (objectNo: number) => Promise<unknown>,
): Promise<void> {
  let done = 0
  await forEachLimit(objects, OBJECTS_AT_A_TIME, async (objectNo) => {
    signal?.throwIfAborted()
    await action(objectNo)
    onProgress?.(++done, total)
  })
}

/** Yields the objects in [from, to) that may exist. */
export function* objectsToVisit(session: ImageSession, from: number, to: number): Generator<number> {
  if (session.objectMap) yield* session.objectMap.states.existing(from, to)
  else for (let n = from; n < to; n++) yield n
}

export async function resizeImage(
  session: ImageSession,
  size: number,
  options: LongCallOptions & { allowShrink?: boolean } = {},
): Promise<void> {
  if (!Number.isSafeInteger(size) || size < 0)
    throw new RadosError('EINVAL', `invalid size ${size} for image ${session.spec}: expected a non-negative integer number of bytes`)
  await session.exclusive(async () => {
    const now = session.header.size
    if (size < now && options.allowShrink === false) {
      throw new RadosError(
        'EINVAL',
        `cannot shrink image ${session.spec} from ${now} to ${size} bytes without --allow-shrink (allowShrink in the API), because data would be lost`,
      )
    }
    if (size > now) await grow(session, size)
    else if (size < now) await shrink(session, size, options)
  }, options)
}

/** The gate must be closed. */
async function grow(session: ImageSession, size: number): Promise<void> {
  const map = session.objectMap
  const objects = objectCount(session.layout, size)
  if (session.has('object-map') && objects > OBJECT_MAP_OBJECTS_MAX) {
    throw new RadosError(
      'EINVAL',
      `cannot resize image ${session.spec}: ${objects} objects would exceed the object map's limit of ${OBJECT_MAP_OBJECTS_MAX}; choose a smaller size or disable the object-map feature`,
    )
  }
  if (map && objects > map.states.count) await map.replace(map.states.resized(objects))
  await session.change(() => (op) => op.omapSet([['size', encodeU64(size)]]))
}

/** The gate must be closed. */
export async function shrink(session: ImageSession, size: number, options: LongCallOptions = {}): Promise<void> {
  const { signal, timeoutMs } = options
  const { view, layout } = session
  const first = firstPartialObject(layout, size)
  const end = objectCount(layout, view.size)
  const overlapEnd = objectCount(layout, view.overlap)
  const beyond = (objectNo: number): boolean => objectBytes(layout, objectNo, size) < objectBytes(layout, objectNo, view.size)
  if (session.header.snaps.length > 0) {
    // Copy up first, because snapshots must keep the parent's data in this range after the head's overlap is reduced.
    const covered = function* (): Generator<number> {
      for (let n = first; n < overlapEnd; n++) if (beyond(n)) yield n
    }
    await overObjects(covered(), 0, { signal }, (objectNo) => copyUpAbsent(session, view, objectNo, { signal, timeoutMs }))
  }
  const trim = function* (): Generator<number> {
    for (let n = first; n < Math.min(end, overlapEnd); n++) if (beyond(n)) yield n
    for (const n of objectsToVisit(session, Math.max(first, overlapEnd), end)) if (beyond(n)) yield n
  }
  await overObjects(trim(), end - first, options, async (objectNo) => {
    const used = objectBytes(layout, objectNo, size)
    if (used === 0) {
      return view.parentBytes(objectNo) > 0 ? hideObject(session, view, objectNo) : removeObject(session, view, objectNo)
    }
    if (!view.mayExist(objectNo)) return
    const cut = () => session.dataIo.operate(view.oid(objectNo), (op) => op.assertExists().truncate(used))
    await absent(withObjectMapEntry(session, view, objectNo, cut))
  })
  await changeLineage(session, ({ parent }) => ({
    size,
    parent: parent?.headOverlap === undefined ? parent : { ...parent, headOverlap: Math.min(parent.headOverlap, size) },
  }))
  const hidden = function* (): Generator<number> {
    for (let n = first; n < overlapEnd; n++) if (objectBytes(layout, n, size) === 0) yield n
  }
  await overObjects(hidden(), 0, { signal: options.signal }, (objectNo) => removeObject(session, view, objectNo))
  const map = session.objectMap
  if (map) await map.replace(map.states.resized(objectCount(layout, size)))
}
