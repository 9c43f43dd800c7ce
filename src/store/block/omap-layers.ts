// Layered omaps. Cloned objects share their existing keys as an immutable layer. Each object's later writes go to its own omap on top, with
// a tombstone for each layer key that it deletes. A background task copies the layers' keys up, one slice at a time, until no layers
// remain. If several layers have a key, the uppermost takes precedence. Keys in this file are omap keys as binary strings.

import { type BinaryKey, compareKeys, endOf, omapKeyOf, omapOf, tombstoneKey, tombstonesOf } from './keys.ts'
import type { KvChanges, KvView } from './kv-view.ts'

export interface Layer {
  readonly id: number
  /** The key ranges that the object uses from this layer, as sorted from, to, from, to, ... A final '' means no upper bound. */
  readonly ranges: readonly BinaryKey[]
}
export const WHOLE: readonly BinaryKey[] = ['', '']
export const isWhole = ({ ranges }: Layer): boolean => ranges.length === 2 && ranges[0] === '' && ranges[1] === ''

/** The omaps that hold an object's keys. */
export interface LayeredOmap {
  /** The ID of the object's own writable omap, or 0 if it has none. */
  readonly omapId: number
  /** The layers below the writable omap, uppermost first. */
  readonly omapLayers: readonly Layer[]
}

const isBefore = (key: BinaryKey, end: BinaryKey): boolean => end === '' || key < end
const firstEnd = (a: BinaryKey, b: BinaryKey): BinaryKey => (isBefore(a, b) && a !== '' ? a : b)

function* pairsOf(ranges: readonly BinaryKey[]): Generator<[from: BinaryKey, to: BinaryKey]> {
  for (let i = 0; i < ranges.length; i += 2) yield [ranges[i] as BinaryKey, ranges[i + 1] as BinaryKey]
}
export const hasKey = ({ ranges }: Layer, key: BinaryKey): boolean =>
  [...pairsOf(ranges)].some(([from, to]) => key >= from && isBefore(key, to))

/** Subtracts [gte, lt) from the ranges. An empty `lt` means no upper bound. */
export function rangesWithout(ranges: readonly BinaryKey[], gte: BinaryKey, lt: BinaryKey): readonly BinaryKey[] {
  if (!isBefore(gte, lt)) return ranges
  const left: BinaryKey[] = []
  for (const [from, to] of pairsOf(ranges)) {
    const before = firstEnd(gte, to)
    // No key sorts before ''.
    if (gte !== '' && from < before) left.push(from, before)
    const after = from > lt ? from : lt
    if (lt !== '' && isBefore(after, to)) left.push(after, to)
  }
  return left
}

/** Returns the first key range that any of the layers covers. */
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
  /** The key at which to continue, or undefined at the end. */
  readonly next: BinaryKey | undefined
}
interface Query {
  readonly from: BinaryKey
  readonly exclusive?: boolean
  /** '' means no upper bound. */
  readonly lt: BinaryKey
  readonly max: number
}
const RANGES_PER_PAGE_MAX = 32

/**
 * Returns up to `max` entries in order, as of the time of the call. A page may be empty even if more follow.
 * @throws SepiolaError EIO for a damaged value.
 */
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
  // The result is complete only up to this key.
  let next = looks[RANGES_PER_PAGE_MAX]?.start
  const upTo = (key: BinaryKey): void => {
    if (next === undefined || key < next) next = key
  }
  // Start all reads in one turn, so that they see the same state.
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
    // Within a layer, a value takes precedence over a tombstone, which may refer to a layer that has since been dropped.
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

/** Returns the value of each key, or undefined for a key that does not exist. @throws SepiolaError EIO for a damaged value. */
export async function layeredValues(
  view: KvView,
  { omapId, omapLayers }: LayeredOmap,
  keys: readonly BinaryKey[],
): Promise<(Uint8Array | undefined)[]> {
  const layers = omapId === 0 ? omapLayers : [{ id: omapId, ranges: WHOLE }, ...omapLayers]
  const lookups: BinaryKey[] = []
  for (const key of keys) for (const { id } of layers) lookups.push(omapOf(id) + key, tombstoneKey(id, key))
  const found = await view.getMany(lookups)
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

/** Reads one value synchronously. @param own the caller's uncommitted changes, which take precedence. */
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
