// The choice of which reads and writes go past the page cache. New pages for a fast stream cost more CPU than all else that is done to its data. Whatever
// comes slowly stays in the cache: there it costs little, and spares a slow disk the reads.
import { DIRECT_UNIT } from './direct-file.ts'

/** Less always goes through the cache. The file is remembered in regions of this size. */
export const LARGE_BYTES = 512 << 10
/** Large writes are a stream once they are so far ahead of this rate, 64 MiB a second. */
const AHEAD_BYTES = 16 << 20
const BYTES_PER_MS = (64 << 20) / 1000
/** What was written past the cache comes into it with this read. Whoever asks so often will ask again. */
const FETCHING_READ = 3

const isLarge = (offset: number, length: number): boolean =>
  length >= LARGE_BYTES && offset % DIRECT_UNIT === 0 && length % DIRECT_UNIT === 0
/** The first region that begins at this offset or behind it: large ranges that do not overlap never share one. */
const regionFrom = (offset: number): number => Math.ceil(offset / LARGE_BYTES)

export class CachePolicy {
  readonly #nowMs: () => number
  readonly #isAlways: boolean
  #aheadBytes = 0
  #lastMs = 0
  /** By region, how many more reads bring it into the cache; 0: it is there, or nothing is known of it. */
  #readsLeft = new Uint8Array(0)

  /** @param isAlways every large write counts as a stream. */
  constructor(nowMs: () => number, isAlways = false) {
    this.#isAlways = isAlways
    this.#nowMs = nowMs
  }

  /** Asked once for each write of bulk data. */
  bypassesWrite(offset: number, length: number): boolean {
    if (!isLarge(offset, length)) return false
    const now = this.#nowMs()
    const before = Math.max(0, this.#aheadBytes - (now - this.#lastMs) * BYTES_PER_MS)
    this.#aheadBytes = Math.min(2 * AHEAD_BYTES, before + length)
    this.#lastMs = now
    const isStream = this.#isAlways || before >= AHEAD_BYTES
    const end = regionFrom(offset + length)
    if (isStream && end > this.#readsLeft.length) {
      const longer = new Uint8Array(2 * end)
      longer.set(this.#readsLeft)
      this.#readsLeft = longer
    }
    this.#readsLeft.fill(isStream ? FETCHING_READ : 0, regionFrom(offset), end)
    return isStream
  }

  /** Asked once for each read. */
  bypassesRead(offset: number, length: number): boolean {
    const left = isLarge(offset, length) ? this.#readsLeft[regionFrom(offset)] : 0
    if (!left) return false
    this.#readsLeft.fill(left - 1, regionFrom(offset), regionFrom(offset + length))
    return left > 1
  }

  /**
   * Asked for small reads. A region that has gone past the cache and is read in little pieces is fetched whole, once: that costs less than a dozen of them.
   * @returns where the region begins, when its time has come.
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
