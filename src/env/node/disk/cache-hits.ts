// Decides whether a large read runs on the calling thread. From the page cache, that saves a quarter of a download's CPU time, because the
// data stays in one core's cache. A read from the disk must not block the thread, but Node cannot ask whether a range is cached.

/** Large reads use the thread pool until this many in a row have needed no disk. So at most one read in as many blocks the thread. */
const HITS_MIN = 256
/** Some file systems do not count their reads. */
const SLOW_MS = 50

export class CacheHits {
  readonly #diskReads: () => number
  #seen: number | undefined
  #hits = 0

  /** @param diskReads returns a counter of the process's reads from any disk. */
  constructor(diskReads = (): number => process.resourceUsage().fsRead) {
    this.#diskReads = diskReads
  }

  /** Must be called once before each read. */
  shouldRunInline(): boolean {
    const seen = this.#diskReads()
    this.#hits = seen === this.#seen ? this.#hits + 1 : 0
    this.#seen = seen
    return this.#hits >= HITS_MIN
  }

  /** Reports the duration of an inline read. */
  record(ms: number): void {
    if (ms > SLOW_MS) this.#hits = 0
  }
}
