// The memory budget for requests in flight, shared by all connections. A request that does not fit waits until memory is released.
// A write reserves its memory before its payload arrives. While requests wait, a client that does not send that payload is disconnected.
import type { TimerHandle, Timers } from '../../env/mod.ts'

/** In this time a client must complete its payload, or send PROGRESS_BYTES of it. */
const STALLED_MS = 5000
const PROGRESS_BYTES = 512 << 10

/** A write whose memory is reserved, and whose payload is incomplete. */
export interface PendingWrite {
  missingBytes(): number
  disconnect(): void
}

export class Budget {
  readonly pendingWrites = new Set<PendingWrite>()
  readonly #bytesMax: number
  readonly #timers: Pick<Timers, 'after'>
  #taken = 0
  readonly #waiting = new Set<() => void>()
  #timer: TimerHandle | undefined

  constructor(bytesMax: number, timers: Pick<Timers, 'after'>) {
    this.#bytesMax = bytesMax
    this.#timers = timers
  }

  get takenBytes(): number {
    return this.#taken
  }

  /** Reserves memory, or returns false and calls `retry` when some has been released. A single request always fits. */
  tryTake(bytes: number, retry: () => void): boolean {
    if (this.#taken > 0 && this.#taken + bytes > this.#bytesMax) {
      this.#waiting.add(retry)
      this.#watchWrites()
      return false
    }
    this.#taken += bytes
    return true
  }

  release(bytes: number): void {
    this.#taken -= bytes
    if (this.#waiting.size === 0) return
    const waiting = [...this.#waiting]
    this.#waiting.clear()
    for (const retry of waiting) retry()
    this.#stopWatchingIfIdle()
  }

  forget(retry: () => void): void {
    this.#waiting.delete(retry)
    this.#stopWatchingIfIdle()
  }

  #watchWrites(): void {
    if (this.#timer || this.#waiting.size === 0) return
    const before = [...this.pendingWrites].map((write) => ({ write, missing: write.missingBytes() }))
    this.#timer = this.#timers.after(STALLED_MS, () => {
      this.#timer = undefined
      for (const { write, missing } of before)
        if (this.pendingWrites.has(write) && missing - write.missingBytes() < PROGRESS_BYTES) write.disconnect()
      this.#watchWrites()
    })
  }

  #stopWatchingIfIdle(): void {
    if (this.#waiting.size > 0) return
    this.#timer?.cancel()
    this.#timer = undefined
  }
}
