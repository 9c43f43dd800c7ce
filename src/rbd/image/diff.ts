// Image diffs: between two snapshots, between a snapshot and the head, or since the image was created. A diff is computed from the objects'
// snapshot lists. With fast-diff, the object maps show which objects can be skipped.

import { mapAhead, range } from '../../base/mod.ts'
import { ObjectState, type ObjectStates } from '../../ceph/encoding/mod.ts'
import { isCode, objectBytes, objectCount, objectToFile } from '../../librados/mod.ts'
import type { Holes } from '../../librados/pool/holes.ts'
import { type CallOptions, RadosError, type SnapSet } from '../../librados/types.ts'
import { FLAG_FAST_DIFF_INVALID, FLAG_OBJECT_MAP_INVALID } from '../records/features.ts'
import type { SnapRecord } from '../records/header.ts'
import { objectMapObject } from '../records/names.ts'
import { loadStates } from '../records/object-map.ts'
import { type ImageSession, viewOf } from './session.ts'
import type { View } from './view.ts'

/** A changed range of an image, in bytes. */
export interface DiffExtent {
  readonly offset: number
  readonly length: number
  /** True if the range has data, or false if it now reads as zeros. */
  readonly exists: boolean
}
/** The options of `Image.diffIterate`. */
export interface DiffOptions extends CallOptions {
  /** The name of the starting snapshot. If omitted, the diff starts at the creation of the image. */
  fromSnapshot?: string | undefined
  /** The start of the range to compare, in bytes. Default 0. */
  offset?: number | undefined
  /** The length of the range to compare. Default: to the end of the image. */
  length?: number | undefined
  /** If true, any change in an object is reported as a change of the whole object. Default false. */
  wholeObject?: boolean | undefined
  /** Whether a diff without `fromSnapshot` includes the data that a clone inherits from its parent. Default true. */
  includeParent?: boolean | undefined
  /** Called periodically with the amount of work done and the total. */
  onProgress?: ((done: number, total: number) => void) | undefined
}

const OBJECTS_AHEAD = 32

interface Range {
  readonly from: number
  readonly to: number
}
/**
 * What the object maps show for an object: it may differ, it is unchanged, or it exists in neither version (so the parent's data may
 * apply).
 */
export type ObjectDiffState = 'differs' | 'same' | 'absent'
interface Comparison {
  readonly session: ImageSession
  readonly older: View | undefined
  readonly newer: View
  readonly newerSnap: SnapRecord | undefined
  readonly wholeObject: boolean
  readonly includeParent: boolean
  readonly known: (objectNo: number) => ObjectDiffState
  readonly signal: AbortSignal | undefined
}

/** Yields the changed extents in offset order. @throws RadosError ENOENT, or EINVAL if the starting snapshot is not the older one. */
export async function* diffImage(session: ImageSession, options: DiffOptions = {}): AsyncGenerator<DiffExtent> {
  const newer = await session.current()
  const newerSnap = session.snapId === 0 ? undefined : session.snap(session.snapId)
  const olderSnap = options.fromSnapshot === undefined ? undefined : session.snap(options.fromSnapshot)
  if (olderSnap && newerSnap && olderSnap.id >= newerSnap.id) {
    throw new RadosError(
      'EINVAL',
      `cannot compute the diff of image ${session.spec}: start snapshot '${olderSnap.name}' is not older than end snapshot '${newerSnap.name}'`,
    )
  }
  const known = await diffStatesFromMaps(session, olderSnap, newerSnap, options.signal)
  const comparison: Comparison = {
    session,
    older: olderSnap && (await viewOf(session, olderSnap)),
    newer,
    newerSnap,
    wholeObject: options.wholeObject ?? false,
    includeParent: options.includeParent ?? true,
    // After a rollback by librbd, the map marks changed objects as clean. So, as in Ceph, an exact diff queries every existing object.
    known: options.wholeObject ? known : (objectNo) => (known(objectNo) === 'absent' ? 'absent' : 'differs'),
    signal: options.signal,
  }
  const { layout } = newer
  const start = options.offset ?? 0
  const end = Math.min(newer.size, start + (options.length ?? newer.size))
  const period = layout.objectSize * layout.stripeCount
  const sets = range(Math.floor(start / period), Math.ceil(end / period))
  const firstSet = Math.floor(start / period)
  const total = Math.max(0, Math.ceil(end / period) - firstSet)
  let done = 0
  // An object set is a contiguous range of the image, so extents need sorting only within a set.
  const ahead = Math.max(2, Math.floor(OBJECTS_AHEAD / layout.stripeCount))
  let pending: DiffExtent | undefined
  // A flatten, which replaces the view, has created objects since the object maps were read.
  const compare = (set: number): Promise<DiffExtent[]> =>
    newer.withHoles(options.signal, (view, holes) =>
      diffSet(view === newer ? comparison : { ...comparison, newer: view, known: () => 'differs' }, holes, set),
    )
  for await (const extents of mapAhead(setsToCompare(sets, comparison), ahead, compare)) {
    for (const extent of extents) {
      const from = Math.max(start, extent.offset)
      const to = Math.min(end, extent.offset + extent.length)
      if (from >= to) continue
      const joins = pending && pending.exists === extent.exists && pending.offset + pending.length === from && !comparison.wholeObject
      if (pending && !joins) yield pending
      pending = joins && pending ? { ...pending, length: to - pending.offset } : { offset: from, length: to - from, exists: extent.exists }
      // Do not merge extents across objects, so that a consumer reads at most one object's worth at a time.
      if (to % layout.objectSize === 0) {
        yield pending
        pending = undefined
      }
    }
    options.onProgress?.(Math.min(total, ++done), total)
  }
  // A shrink would otherwise appear as a discard in an image of the old size.
  if (!newerSnap) await newer.upTo(end, options.signal, async ({ owner }, holes) => holes.add(owner))
  if (pending) yield pending
}

/** Yields only the object sets that need a query. Other sets are skipped synchronously. */
function* setsToCompare(sets: Iterable<number>, { newer, older, known }: Comparison): Generator<number> {
  const { stripeCount } = newer.layout
  const parents = Math.max(newer.overlap, older?.overlap ?? 0)
  for (const set of sets) {
    for (let n = set * stripeCount; n < (set + 1) * stripeCount; n++) {
      const what = known(n)
      if (what === 'same' || (what === 'absent' && objectBytes(newer.layout, n, parents) === 0)) continue
      yield set
      break
    }
  }
}

async function diffSet(comparison: Comparison, holes: Holes, set: number): Promise<DiffExtent[]> {
  const { layout, size } = comparison.newer
  const objects = [...range(set * layout.stripeCount, (set + 1) * layout.stripeCount)].filter((n) => objectBytes(layout, n, size) > 0)
  const found = await Promise.all(
    objects.map(async (objectNo) => {
      const used = objectBytes(layout, objectNo, size)
      const extents = await diffObject(comparison, holes, objectNo, used)
      // A range of zeros always starts after the end of the object's data, so such a range at offset 0 means that the object has no data.
      const exists = !extents.some((extent) => extent.from === 0 && !extent.exists)
      const whole = comparison.wholeObject && extents.length > 0 ? [{ from: 0, to: used, exists }] : extents
      return whole.flatMap(({ from, to, exists }) =>
        objectToFile(layout, objectNo, from, Math.min(to, used) - from).map(({ offset, length }) => ({ offset, length, exists })),
      )
    }),
  )
  return found.flat().sort((a, b) => a.offset - b.offset)
}

type ChangedRange = Range & { readonly exists: boolean }
const changed = (from: number, to: number, exists: boolean): ChangedRange[] => (to > from ? [{ from, to, exists }] : [])

async function diffObject(comparison: Comparison, holes: Holes, objectNo: number, used: number): Promise<ChangedRange[]> {
  const { newer, older, session, signal } = comparison
  const newParent = newer.parentBytes(objectNo)
  const oldParent = older?.parentBytes(objectNo) ?? 0
  const fromParent = async (): Promise<ChangedRange[]> =>
    older ? changed(newParent, oldParent, false) : comparison.includeParent ? inheritedData(newer, holes, objectNo, signal) : []
  const known = comparison.known(objectNo)
  // An existing object hides the parent, whether or not the image has been flattened since.
  if (known === 'same') return []
  if (known === 'absent') return fromParent()
  const oid = newer.oid(objectNo)
  const set = await holes.read(newer.owner, session.bareDataIo.listSnaps(oid, { signal }))
  const to = set && versionAt(set, newer.snapId)
  const from = set && older && versionAt(set, older.snapId)
  // The clones of a removed snapshot disappear from the list.
  if (to === undefined) holes.add(newer.owner)
  if (older && from === undefined) holes.add(older.owner)
  if (!set) return fromParent()
  const sizeOf = async (version: number | undefined, view: View): Promise<number> => {
    if (version === undefined) return 0
    const clone = set.clones[version]
    return Math.min(used, clone ? clone.size : ((await holes.read(view.owner, view.io.stat(oid, { signal })))?.size ?? 0))
  }
  const toSize = await sizeOf(to, newer)
  if (!older) return to === undefined ? fromParent() : changed(0, toSize, true)
  if (from === to) return to === undefined ? fromParent() : []
  if (to === undefined) {
    const fromSize = await sizeOf(from, older)
    return [...changed(0, newParent, true), ...changed(newParent, fromSize, false)]
  }
  if (from === undefined) return [...changed(0, toSize, true), ...changed(toSize, oldParent, false)]
  const fromSize = set.clones[from]?.size ?? 0
  let same: Range[] = [{ from: 0, to: Math.max(fromSize, toSize) }]
  for (let n = from; n < to; n++)
    same = intersect(same, set.clones[n]?.overlap.map((e) => ({ from: e.offset, to: e.offset + e.length })) ?? [])
  return complement(same, Math.min(used, Math.max(fromSize, toSize))).flatMap((gap) => [
    ...changed(gap.from, Math.min(gap.to, toSize), true),
    ...changed(Math.max(gap.from, toSize), gap.to, false),
  ])
}

/** Returns the ranges of an absent object in which the parent has data. */
async function inheritedData(view: View, holes: Holes, objectNo: number, signal: AbortSignal | undefined): Promise<ChangedRange[]> {
  const found: ChangedRange[] = []
  for (const { parent, offset, length, at } of view.inParent(objectNo, [{ offset: 0, length: view.parentBytes(objectNo), at: 0 }])) {
    for (const extent of await parent.extents(holes, offset, length, { signal })) {
      const from = at + extent.offset - offset
      if (extent.allocated) found.push({ from, to: from + extent.length, exists: true })
    }
  }
  return found
}

/**
 * Returns the index of the clone that a snapshot sees, where the head follows the last clone. Returns undefined if the object did not
 * exist.
 */
export function versionAt({ seq, clones, headExists }: SnapSet, snapId: number): number | undefined {
  const head = headExists ? clones.length : undefined
  if (snapId === 0 || snapId > seq) return head
  const at = clones.findIndex(({ snaps }) => snaps.includes(snapId))
  return at < 0 ? undefined : at
}

function intersect(a: readonly Range[], b: readonly Range[]): Range[] {
  return a.flatMap((x) =>
    b.flatMap((y) => {
      const [from, to] = [Math.max(x.from, y.from), Math.min(x.to, y.to)]
      return from < to ? [{ from, to }] : []
    }),
  )
}
function complement(ranges: readonly Range[], end: number): Range[] {
  const gaps: Range[] = []
  let at = 0
  for (const { from, to } of [...ranges].sort((x, y) => x.from - y.from)) {
    if (from > at) gaps.push({ from: at, to: Math.min(from, end) })
    at = Math.max(at, to)
  }
  if (at < end) gaps.push({ from: at, to: end })
  return gaps.filter(({ from, to }) => from < to)
}

/**
 * Classifies objects by the object maps of both versions and all snapshots between them. If a map is missing or invalid, every object may
 * differ.
 */
export async function diffStatesFromMaps(
  session: ImageSession,
  older: SnapRecord | undefined,
  newer: SnapRecord | undefined,
  signal: AbortSignal | undefined,
): Promise<(objectNo: number) => ObjectDiffState> {
  const all = (): ObjectDiffState => 'differs'
  if (!session.has('fast-diff')) return all
  const invalid = FLAG_OBJECT_MAP_INVALID | FLAG_FAST_DIFF_INVALID
  const statesOf = async (snap: SnapRecord | undefined): Promise<ObjectStates | undefined> => {
    if (snap) return snap.flags & invalid ? undefined : session.snapshotStates(snap)
    if (session.header.flags & invalid) return undefined
    if (session.objectMap) return session.objectMap.states
    try {
      return await loadStates(session.io, objectMapObject(session.id))
    } catch (error) {
      if (isCode(error, 'ENOENT', 'EIO')) return undefined
      throw error
    }
  }
  const last = await statesOf(newer)
  if (!last || last.count < objectCount(session.layout, newer?.size ?? session.header.size)) return all
  // While librbd removes an image, it marks the objects as absent in the head's map.
  if (!newer) await session.view.withHoles(signal, async ({ owner }, holes) => holes.add(owner))
  const there = (states: ObjectStates, n: number): boolean => states.get(n) !== ObjectState.nonexistent
  if (!older) return (n) => (there(last, n) ? 'differs' : 'absent')
  const first = await statesOf(older)
  const between = session.header.snaps.filter(({ id }) => id > older.id && id < (newer?.id ?? Number.MAX_SAFE_INTEGER))
  const maps = [last]
  for (const snap of between) {
    const states = await statesOf(snap)
    if (!states) return all
    maps.push(states)
  }
  if (!first) return all
  const differs = (states: ObjectStates, n: number): boolean => {
    const state = states.get(n)
    return state === ObjectState.exists || state === ObjectState.pending || there(states, n) !== there(first, n)
  }
  return (n) => (maps.some((states) => differs(states, n)) ? 'differs' : there(last, n) ? 'same' : 'absent')
}
