// A small cache of omap entries in packed form. Each entry that comes from the KV store costs several objects, but a page from this cache
// costs one copy. A run holds all entries of a key range, so it serves pages that begin anywhere in the range.
// A run collects a few changes, and the next read applies them. An omap that is both read and written thus stays in the cache.
import { joinPairs, PAIR_OVERHEAD_BYTES, pairKeyAt, writePair } from '../../base/mod.ts'
import type { PackedOmapPage } from '../types.ts'
import { type BinaryKey, OMAP_PREFIX, OMAP_PREFIX_LENGTH, omapKeyOf } from './keys.ts'

/** All entries of one omap with keys in [from, to). These keys include the omap's prefix. */
export interface Run {
  readonly from: BinaryKey
  readonly to: BinaryKey
  /** The pairs, without their number. */
  readonly bytes: Uint8Array
  /** The position of each pair, and of the end. */
  readonly starts: Uint32Array
}
interface Edits {
  /** An undefined value deletes the key. */
  readonly values: Map<BinaryKey, Uint8Array | undefined>
  weight: number
}
interface CachedOmap {
  /** Sorted and disjoint. */
  readonly runs: Run[]
  /** The changes that runs have collected. */
  readonly outdated: Map<Run, Edits>
  readers: number
  changes: number
}

const RUN_OVERHEAD_BYTES = 1024
const EDIT_OVERHEAD_BYTES = 128
/** A run is removed if its changes weigh more than this, so a run that nobody reads soon stops costing writes anything. */
const EDITS_WEIGHT_MAX = 128 << 10
/** A larger run is removed by any change, which bounds the cost of applying one. */
const EDITED_BYTES_MAX = 256 << 10
const weightOf = ({ from, to, bytes, starts }: Run): number =>
  RUN_OVERHEAD_BYTES + from.length + to.length + bytes.length + starts.byteLength
const prefixOf = (key: BinaryKey): BinaryKey => key.slice(0, OMAP_PREFIX_LENGTH)

/** Returns the first index for which the condition holds. It must hold for all later indexes too. */
function firstWhere(count: number, holds: (index: number) => boolean): number {
  let [low, high] = [0, count]
  while (low < high) {
    const middle = (low + high) >>> 1
    if (holds(middle)) high = middle
    else low = middle + 1
  }
  return low
}
const firstEndingAfter = (runs: readonly Run[], key: BinaryKey): number => firstWhere(runs.length, (i) => (runs[i] as Run).to > key)

/** Returns the number of a run's entries before a key. */
function countBefore({ from, to, bytes, starts }: Run, key: BinaryKey): number {
  if (key <= from) return 0
  if (key >= to) return starts.length - 1
  const name = omapKeyOf(key)
  return firstWhere(starts.length - 1, (i) => pairKeyAt(bytes, starts[i] as number) >= name)
}

function partOf(run: Run, from: BinaryKey, to: BinaryKey): Run {
  if (from === run.from && to === run.to) return run
  const starts = run.starts.subarray(countBefore(run, from), countBefore(run, to) + 1)
  const first = starts[0] as number
  return { from, to, bytes: run.bytes.slice(first, starts.at(-1)), starts: starts.map((start) => start - first) }
}

function edited(run: Run, { values, weight }: Edits): Run {
  const bytes = new Uint8Array(run.bytes.length + weight)
  const starts = new Uint32Array(run.starts.length + values.size)
  let count = 0
  let copied = 0
  const copyUpTo = (end: number): void => {
    const from = run.starts[copied] as number
    const to = starts[count] as number
    bytes.set(run.bytes.subarray(from, run.starts[end]), to)
    while (copied < end) starts[++count] = (run.starts[++copied] as number) - from + to
  }
  for (const key of [...values.keys()].sort()) {
    const name = omapKeyOf(key)
    const value = values.get(key)
    copyUpTo(countBefore(run, key))
    if (copied < run.starts.length - 1 && pairKeyAt(run.bytes, run.starts[copied] as number) === name) copied++
    if (!value) continue
    starts[count + 1] = writePair(bytes, starts[count] as number, name, value)
    count++
  }
  copyUpTo(run.starts.length - 1)
  return { from: run.from, to: run.to, bytes: bytes.slice(0, starts[count]), starts: starts.slice(0, count + 1) }
}

/** Returns up to `max` entries of [from, lt). @returns undefined unless the runs hold them, and show whether more follow. */
export function pageOf(runs: readonly Run[], from: BinaryKey, lt: BinaryKey, max: number): PackedOmapPage | undefined {
  const pieces: Uint8Array[] = []
  let count = 0
  for (let [at, next] = [from, firstEndingAfter(runs, from)]; at < lt; next++) {
    const run = runs[next]
    if (!run || run.from > at) return undefined
    const [first, end] = [countBefore(run, at), countBefore(run, lt)]
    const taken = Math.min(end - first, max - count)
    pieces.push(run.bytes.subarray(run.starts[first], run.starts[first + taken]))
    count += taken
    if (first + taken < end) return { bytes: joinPairs(count, pieces), more: true }
    at = run.to
  }
  return { bytes: joinPairs(count, pieces), more: false }
}

export class RunCache {
  readonly #bytesMax: number
  readonly #omaps = new Map<BinaryKey, CachedOmap>()
  /** Least recently used first. */
  readonly #used = new Set<Run>()
  #bytes = 0

  constructor(bytesMax: number) {
    this.#bytesMax = bytesMax
  }

  get bytes(): number {
    return this.#bytes
  }

  /** Like `pageOf`. */
  page(from: BinaryKey, lt: BinaryKey, max: number): PackedOmapPage | undefined {
    const omap = this.#omaps.get(prefixOf(from))
    if (!omap) return undefined
    if (omap.outdated.size > 0) this.#update(omap)
    const { runs } = omap
    const first = runs[firstEndingAfter(runs, from)]
    if (!first) return undefined
    this.#used.delete(first)
    this.#used.add(first)
    return pageOf(runs, from, lt, max)
  }

  /** Reads a run, and keeps it unless its omap has changed meanwhile. */
  async fill(prefix: BinaryKey, read: () => Promise<Run | undefined>): Promise<Run | undefined> {
    const omap = this.#omaps.get(prefix) ?? { runs: [], outdated: new Map(), readers: 0, changes: 0 }
    this.#omaps.set(prefix, omap)
    const { changes } = omap
    omap.readers++
    try {
      const run = await read()
      if (run && omap.changes === changes) this.#add(omap, run)
      return run
    } finally {
      omap.readers--
      this.#forgetIfEmpty(prefix, omap)
    }
  }

  /** Must be called for each key of the KV store that is set or deleted, except for the keys of an omap that is no longer used. */
  noteChange(key: BinaryKey, value: Uint8Array | undefined): void {
    const omap = this.#omaps.size > 0 && key.startsWith(OMAP_PREFIX) ? this.#omaps.get(prefixOf(key)) : undefined
    if (!omap) return
    omap.changes++
    const run = omap.runs[firstEndingAfter(omap.runs, key)]
    if (!run || run.from > key) return
    const edits = omap.outdated.get(run) ?? { values: new Map(), weight: 0 }
    const weight = EDIT_OVERHEAD_BYTES + PAIR_OVERHEAD_BYTES + key.length + (value?.length ?? 0)
    if (edits.weight + weight > EDITS_WEIGHT_MAX || run.bytes.length > EDITED_BYTES_MAX) this.#remove(run)
    else {
      omap.outdated.set(run, edits)
      // The copy retains no slab of other values.
      edits.values.set(key, value && new Uint8Array(value))
      edits.weight += weight
      this.#bytes += weight
      this.#trim()
    }
  }

  /** A run grows by less than the weight of its changes, so the cache stays within its limit. */
  #update({ runs, outdated }: CachedOmap): void {
    for (const [run, edits] of outdated) {
      const current = edited(run, edits)
      runs[firstEndingAfter(runs, run.from)] = current
      this.#used.delete(run)
      this.#used.add(current)
      this.#bytes += weightOf(current) - weightOf(run) - edits.weight
    }
    outdated.clear()
  }

  /** Adds the parts of a run that no other run holds. */
  #add({ runs }: CachedOmap, run: Run): void {
    for (let [at, next] = [run.from, firstEndingAfter(runs, run.from)]; at < run.to; next++) {
      const following = runs[next]
      if (!following || following.from > at) {
        const part = partOf(run, at, following && following.from < run.to ? following.from : run.to)
        runs.splice(next, 0, part)
        this.#used.add(part)
        this.#bytes += weightOf(part)
      }
      at = (runs[next] as Run).to
    }
    this.#trim()
  }
  #trim(): void {
    for (const oldest of this.#used) {
      if (this.#bytes <= this.#bytesMax) break
      this.#remove(oldest)
    }
  }
  #remove(run: Run): void {
    const prefix = prefixOf(run.from)
    const omap = this.#omaps.get(prefix) as CachedOmap
    omap.runs.splice(firstEndingAfter(omap.runs, run.from), 1)
    this.#used.delete(run)
    this.#bytes -= weightOf(run) + (omap.outdated.get(run)?.weight ?? 0)
    omap.outdated.delete(run)
    this.#forgetIfEmpty(prefix, omap)
  }
  #forgetIfEmpty(prefix: BinaryKey, { runs, readers }: CachedOmap): void {
    if (runs.length === 0 && readers === 0) this.#omaps.delete(prefix)
  }
}
