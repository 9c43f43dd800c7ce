// The policy for which reads and writes bypass the page cache. For a fast stream, allocating new pages costs more CPU than all other
// processing of its data. Slower traffic stays in the cache, where it is cheap and saves reads from a slow disk.
// With SEPIOLA_DIRECT_IO=always in an OSD's environment, all large data bypasses the cache, whatever its rate.
import { DIRECT_UNIT } from './direct-file.ts'

/** Smaller I/O always uses the cache. The file is tracked in regions of this size. */
export const LARGE_BYTES = 512 << 10
/** Large writes count as a stream once they are this far ahead of a rate that even a slow machine exceeds through the cache. */
const AHEAD_BYTES = 16 << 20
const BYTES_PER_MS = (16 << 20) / 1000
/** Data that bypassed the cache is cached on its third read, because further reads are then likely. While memory is free, the first suffices. */
const FETCHING_READ = 3

const isLarge = (offset: number, length: number): boolean =>
  length >= LARGE_BYTES && offset % DIRECT_UNIT === 0 && length % DIRECT_UNIT === 0
/** The first region that begins at or after this offset. Large ranges that do not overlap never share a region. */
const regionFrom = (offset: number): number => Math.ceil(offset / LARGE_BYTES)

export class CachePolicy {
  readonly #nowMs: () => number
  readonly #isAlways: boolean
  readonly #isMemoryFree: () => boolean
  #aheadBytes = 0
  #lastMs = 0
  /** By region, the number of reads left until it is cached. 0 means that it is cached or unknown. */
  #readsLeft = new Uint8Array(0)

  /** @param isAlways every large write counts as a stream. */
  constructor(nowMs: () => number, isAlways = false, isMemoryFree = (): boolean => false) {
    this.#isMemoryFree = isMemoryFree
    this.#isAlways = isAlways
    this.#nowMs = nowMs
  }

  /**
   * Must be called exactly once for each write of bulk data.
   * @param isOnlyCopy every read of the data will come to this file, so it is worth caching while that displaces nothing.
   */
  bypassesWrite(offset: number, length: number, isOnlyCopy = false): boolean {
    if (!isLarge(offset, length)) return false
    const now = this.#nowMs()
    const before = Math.max(0, this.#aheadBytes - (now - this.#lastMs) * BYTES_PER_MS)
    this.#aheadBytes = Math.min(2 * AHEAD_BYTES, before + length)
    this.#lastMs = now
    const isStream = this.#isAlways || (before >= AHEAD_BYTES && !(isOnlyCopy && this.#isMemoryFree()))
    const end = regionFrom(offset + length)
    if (isStream && end > this.#readsLeft.length) {
      const longer = new Uint8Array(2 * end)
      longer.set(this.#readsLeft)
      this.#readsLeft = longer
    }
    this.#readsLeft.fill(isStream ? FETCHING_READ : 0, regionFrom(offset), end)
    return isStream
  }

  /** Must be called exactly once for each read. */
  bypassesRead(offset: number, length: number): boolean {
    const left = isLarge(offset, length) ? this.#readsLeft[regionFrom(offset)] : 0
    if (!left) return false
    const next = !this.#isAlways && this.#isMemoryFree() ? 0 : left - 1
    this.#readsLeft.fill(next, regionFrom(offset), regionFrom(offset + length))
    return next > 0
  }

  /**
   * Called for small reads. An uncached region that is read in small pieces is prefetched once as a whole, which costs less than a dozen
   * small reads.
   * @returns the region's offset when it should be prefetched.
   */
  regionToFetch(offset: number): number | undefined {
    const region = Math.floor(offset / LARGE_BYTES)
    const left = this.#readsLeft[region]
    if (!left) return undefined
    const isFirst = left === FETCHING_READ
    this.#readsLeft[region] = isFirst ? left - 1 : 0
    return isFirst ? undefined : region * LARGE_BYTES
  }
}
