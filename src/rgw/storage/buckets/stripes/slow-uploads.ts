// Tracks the data that uploads hold until it fills a stripe or is written with the head. Every few seconds each upload writes out what it has held
// since the previous tick, and only a few uploads keep the first bytes of a large object for its head. Thousands of slow clients thus cost little memory.
import { ChurnSet, floorPowerOfTwo, SLOT_BYTES } from '../../../../base/mod.ts'
import type { Timers } from '../../../../env/mod.ts'
import type { MemoryBudget } from '../../../common/memory-budget.ts'

const PERIOD_MS = 5000
/** Kept heads cannot be reclaimed, so they get only this part of the memory budget. */
const HEADS_SHARE = 1 / 4

export interface BufferingUpload {
  /** Flushes data that has been buffered since the previous tick. */
  tick(): void
}

export class SlowUploads {
  readonly memory: MemoryBudget
  readonly #timers: Timers
  readonly #maxBytes: number
  readonly #uploads = new ChurnSet<BufferingUpload>()
  #timer: { cancel(): void } | undefined
  #bytes = 0
  #headBytes = 0

  constructor(timers: Timers, maxBytes: number, memory: MemoryBudget) {
    this.memory = memory
    this.#timers = timers
    this.#maxBytes = maxBytes
  }

  add(upload: BufferingUpload): void {
    this.#uploads.add(upload)
    this.#timer ??= this.#timers.every(PERIOD_MS, () => {
      for (const one of this.#uploads) one.tick()
      if (this.#uploads.size > 0) return
      this.#timer?.cancel()
      this.#timer = undefined
    })
  }
  delete(upload: BufferingUpload): void {
    this.#uploads.delete(upload)
  }

  /** The largest write that every upload can hold within the memory budget. Its socket receives the next bytes meanwhile. */
  get pieceBytes(): number {
    return Math.max(SLOT_BYTES, floorPowerOfTwo(this.memory.threadBytes / (1 + this.#uploads.size)))
  }

  /** Adjusts the number of buffered bytes, which excludes kept heads. */
  hold(change: number): void {
    this.#bytes += change
  }
  get isFull(): boolean {
    return this.#bytes > this.#maxBytes
  }

  /** Reserves memory to keep a full head until its upload completes. If it returns true, the caller must call `dropHead` later. */
  keepHead(bytes: number): boolean {
    if (this.#headBytes + bytes > HEADS_SHARE * this.memory.threadBytes) return false
    this.#headBytes += bytes
    return true
  }
  dropHead(bytes: number): void {
    this.#headBytes -= bytes
  }
}
