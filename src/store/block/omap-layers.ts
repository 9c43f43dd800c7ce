// An omap in layers. Objects that were cloned from one another share the keys that they had, which nobody changes any more: a layer. What an object
// writes since lies over them, with a note for each key of a layer that it has no more; and the layers' keys are carried up to its own, a slice at a
// time, until it has no layers. Of keys that several layers have the uppermost counts. Keys here are those of the omap, as binary strings.

import { type BinaryKey, compareKeys, endOf, omapKeyOf, omapOf, tombstoneKey, tombstonesOf } from './keys.ts'
import type { KvChanges, KvView } from './kv-view.ts'

export interface Layer {
  readonly id: number
  /** What the object has of it: from, to, from, to, ... in order; '' as the last `to`: no end. */
  readonly ranges: readonly BinaryKey[]
}
export const WHOLE: readonly BinaryKey[] = ['', '']
export const isWhole = ({ ranges }: Layer): boolean => ranges.length === 2 && ranges[0] === '' && ranges[1] === ''

/** What an object's keys are in. */
export interface LayeredOmap {
  /** Of its own; 0: none. */
  readonly omapId: number
  /** Beneath its own, the upper first. */
  readonly omapLayers: readonly Layer[]
}

const isBefore = (key: BinaryKey, end: BinaryKey): boolean => end === '' || key < end
const firstEnd = (a: BinaryKey, b: BinaryKey): BinaryKey => (isBefore(a, b) && a !== '' ? a : b)

function* pairsOf(ranges: readonly BinaryKey[]): Generator<[from: BinaryKey, to: BinaryKey]> {
  for (let i = 0; i < ranges.length; i += 2) yield [ranges[i] as BinaryKey, ranges[i + 1] as BinaryKey]
}
export const hasKey = ({ ranges }: Layer, key: BinaryKey): boolean =>
  [...pairsOf(ranges)].some(([from, to]) => key >= from && isBefore(key, to))

/** The ranges without [gte, lt); lt '' = to the end. */
export function rangesWithout(ranges: readonly BinaryKey[], gte: BinaryKey, lt: BinaryKey): readonly BinaryKey[] {
  if (!isBefore(gte, lt)) return ranges
  const left: BinaryKey[] = []
  for (const [from, to] of pairsOf(ranges)) {
    const before = firstEnd(gte, to)
    // Nothing is before ''.
    if (gte !== '' && from < before) left.push(from, before)
    const after = from > lt ? from : lt
    if (lt !== '' && isBefore(after, to)) left.push(after, to)
  }
  return left
}

/** Where the first key may be that is not the object's own, and where that range ends. */
export function firstBeneath(layers: readonly Layer[]): readonly [from: BinaryKey, to: BinaryKey] | undefined {
  let first: readonly [BinaryKey, BinaryKey] | undefined
  for (const { ranges } of layers)
    if (!first || (ranges[0] as BinaryKey) < first[0]) first = [ranges[0] as BinaryKey, ranges[1] as BinaryKey]
  return first
}

interface Entry {
  readonly key: BinaryKey
  readonly value: Uint8Array
  readonly isOwn: boolean
}
export interface LayeredPage {
  readonly entries: Entry[]
  /** More may follow from here on. */
  readonly next: BinaryKey | undefined
}
interface Query {
  readonly from: BinaryKey
  readonly exclusive?: boolean
  /** '' = to the end. */
  readonly lt: BinaryKey
  readonly max: number
}
/** Ranges that one page looks at. */
const RANGES_PER_PAGE_MAX = 32

/** Up to `max` entries in order, as of the call. There may be none, and more to follow. @throws SepiolaError EIO for a damaged value. */
export async function layeredPage(
  view: KvView,
  { omapId, omapLayers }: LayeredOmap,
  query: Query,
  changes?: KvChanges,
): Promise<LayeredPage> {
  const { from, exclusive = false, lt, max } = query
  const layers = omapId === 0 ? omapLayers : [{ id: omapId, ranges: WHOLE }, ...omapLayers]
  const looks = layers
    .flatMap(({ id, ranges }, depth) => rangesWithin(ranges, from, lt).map(([start, end]) => ({ id, depth, start, end })))
    .sort((a, b) => compareKeys(a.start, b.start))
  // What is known goes up to here.
  let next = looks[RANGES_PER_PAGE_MAX]?.start
  const upTo = (key: BinaryKey): void => {
    if (next === undefined || key < next) next = key
  }
  // All in one turn: what is found is of one moment.
  const pages = looks.slice(0, RANGES_PER_PAGE_MAX).map(async ({ id, depth, start, end }) => {
    const part = (prefix: BinaryKey) => ({
      from: prefix + start,
      exclusive: exclusive && start === from,
      lt: endOf(prefix, end),
      max,
    })
    const [there, gone] = await Promise.all([
      view.range(part(omapOf(id)), changes),
      depth < layers.length - 1 ? view.rangeKeys(part(tombstonesOf(id)), changes) : undefined,
    ])
    if (there.more) upTo(`${omapKeyOf((there.entries.at(-1) as [BinaryKey, Uint8Array])[0])}\0`)
    if (gone?.more) upTo(`${omapKeyOf(gone.keys.at(-1) as BinaryKey)}\0`)
    return { depth, entries: there.entries, gone: gone?.keys ?? [] }
  })
  const found = new Map<BinaryKey, Entry | undefined>()
  for (const { depth, entries, gone } of (await Promise.all(pages)).sort((a, b) => a.depth - b.depth)) {
    const isOwn = depth === 0 && omapId !== 0
    // A key that is there counts before a note that it is gone, which may be of what is no more beneath.
    for (const [at, value] of entries) {
      const key = omapKeyOf(at)
      if (!found.has(key)) found.set(key, { key, value, isOwn })
    }
    for (const key of gone.map(omapKeyOf)) if (!found.has(key)) found.set(key, undefined)
  }
  const entries: Entry[] = []
  for (const one of found.values()) if (one && (next === undefined || one.key < next)) entries.push(one)
  entries.sort((a, b) => compareKeys(a.key, b.key))
  if (entries.length <= max) return { entries, next }
  return { entries: entries.slice(0, max), next: (entries[max] as Entry).key }
}
function rangesWithin(ranges: readonly BinaryKey[], from: BinaryKey, lt: BinaryKey): [BinaryKey, BinaryKey][] {
  const within: [BinaryKey, BinaryKey][] = []
  for (const [start, end] of pairsOf(ranges)) {
    const first = start > from ? start : from
    const last = firstEnd(end, lt)
    if (isBefore(first, last)) within.push([first, last])
  }
  return within
}

/** The values of some keys; undefined for those that are not there. @throws SepiolaError EIO for a damaged value. */
export async function layeredValues(
  view: KvView,
  { omapId, omapLayers }: LayeredOmap,
  keys: readonly BinaryKey[],
): Promise<(Uint8Array | undefined)[]> {
  const layers = omapId === 0 ? omapLayers : [{ id: omapId, ranges: WHOLE }, ...omapLayers]
  const asked: BinaryKey[] = []
  for (const key of keys) for (const { id } of layers) asked.push(omapOf(id) + key, tombstoneKey(id, key))
  const found = await view.getMany(asked)
  return keys.map((key, i) => {
    for (const [depth, layer] of layers.entries()) {
      if (!hasKey(layer, key)) continue
      const at = 2 * (i * layers.length + depth)
      if (found[at]) return found[at]
      if (found[at + 1]) return undefined
    }
    return undefined
  })
}

/** One value, at once. @param own the caller's changes on top. */
export function layeredValue(view: KvView, { omapId, omapLayers }: LayeredOmap, key: BinaryKey, own: KvChanges): Uint8Array | undefined {
  const get = (at: BinaryKey): Uint8Array | undefined => (own.has(at) ? own.get(at) : view.get(at))
  if (omapLayers.length === 0) return get(omapOf(omapId) + key)
  for (const layer of [{ id: omapId, ranges: WHOLE }, ...omapLayers]) {
    if (!hasKey(layer, key)) continue
    const value = get(omapOf(layer.id) + key)
    if (value || get(tombstoneKey(layer.id, key))) return value
  }
  return undefined
}
