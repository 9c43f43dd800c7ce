// Counters in the memory that the threads of a gateway share. Reading or changing a counter costs one atomic instruction.

const NAMES = [
  ...(['threads', 'connections', 'requests', 'bodies', 'downloads', 'watchers', 'derivations', 'meters', 'unindexed', 'turns'] as const),
  ...(['users', 'keys', 'accounts', 'roles', 'buckets', 'classes', 'topics', 'streaks', 'active', 'peers', 'followers'] as const),
]
export type TallyName = (typeof NAMES)[number]

/**
 * A main counter, and a counter for each key. Between threads, two keys may share a counter, which then holds their sum. Keys of one
 * character never do.
 */
export interface Tally {
  get(key?: string): number
  /** @returns the previous value. */
  add(change: number, key?: string): number
}

const COUNTERS = 4096
const TALLY_BYTES = COUNTERS * Int32Array.BYTES_PER_ELEMENT

/** The tally 'threads' counts the further threads that serve clients. This key is set once they may start. */
export const MAY_GROW = 'g'

export const newTallies = (): SharedArrayBuffer => new SharedArrayBuffer(NAMES.length * TALLY_BYTES)

function counterOf(key: string | undefined): number {
  if (key === undefined) return 0
  let hash = 0
  for (let at = 0; at < key.length; at++) hash = (Math.imul(hash, 0x01000193) + key.charCodeAt(at)) | 0
  return 1 + ((hash >>> 0) % (COUNTERS - 1))
}

export function sharedTally(tallies: SharedArrayBuffer, name: TallyName): Tally {
  const counters = new Int32Array(tallies, NAMES.indexOf(name) * TALLY_BYTES, COUNTERS)
  return { get: (key) => Atomics.load(counters, counterOf(key)), add: (change, key) => Atomics.add(counters, counterOf(key), change) }
}

/** The tally of a gateway with one thread. */
export function privateTally(): Tally {
  const counters = new Map<string | undefined, number>()
  return {
    get: (key) => counters.get(key) ?? 0,
    add(change, key) {
      const before = counters.get(key) ?? 0
      if (before + change === 0 && key !== undefined) counters.delete(key)
      else counters.set(key, before + change)
      return before
    },
  }
}

/** Takes one of a limited number of places. @returns the function that frees it, or undefined if either limit has been reached. */
export function takePlace(tally: Tally, max: number, key: string, maxOfKey: number): (() => void) | undefined {
  const [taken, takenByKey] = [tally.add(1), tally.add(1, key)]
  const release = (): void => {
    tally.add(-1)
    tally.add(-1, key)
  }
  return taken < max && takenByKey < maxOfKey ? release : void release()
}
