// The throttle for large reads. Clients can request far more data than they receive at a time. Reading it all concurrently would exhaust
// memory, delay heartbeats and overflow the session, after which the client would request everything again. The throttle therefore limits
// the bytes being read, and delays large reads for a client with a backlog of unsent replies. A waiting read holds its object's lock, so
// the wait has a time limit.
import { OpCode, type pb } from '../../../proto/mod.ts'
import type { Env, TimerHandle } from '../../env/mod.ts'
import type { Session } from '../../msg/types.ts'

/** Smaller reads are not throttled. */
export const LARGE_BYTES = 256 << 10
const CONCURRENT_BYTES_MAX = 64 << 20
const UNSENT_BYTES_MAX = 128 << 20
const POLL_MS = 10
/** The time after which the session of a client that does not receive its replies is closed. */
const STALL_TIMEOUT_MS = 60_000

type Recipient = Pick<Session, 'closed' | 'close'> & { readonly pendingBytes?: number }
interface Waiter {
  readonly taker: Recipient
  readonly bytes: number
  readonly sinceMs: number
  readonly begin: () => void
}

/** Returns the number of bytes that the steps read from an object of this size. */
export function bytesToRead(steps: readonly pb.Op.$Properties[], size: number): number {
  let bytes = 0
  for (const { code, offset, length } of steps) {
    if (code !== OpCode.read && code !== OpCode.sparseRead && code !== OpCode.checksum) continue
    bytes += Math.min(Number(length ?? 0) || size, Math.max(0, size - Number(offset ?? 0)))
  }
  return bytes
}

export class LargeReadThrottle {
  readonly #env: Pick<Env, 'clock' | 'timers'>
  #bytes = 0
  #waiting: Waiter[] = []
  #timer: TimerHandle | undefined

  constructor(env: Pick<Env, 'clock' | 'timers'>) {
    this.#env = env
  }

  /** Returns a promise if the read must wait, and otherwise undefined. The caller must call `leave` afterwards. */
  enter(taker: Recipient, bytes: number): Promise<void> | undefined {
    if (bytes < LARGE_BYTES) return undefined
    if (this.#waiting.length === 0 && this.#fits(taker, bytes)) {
      this.#bytes += bytes
      return undefined
    }
    return new Promise((begin) => {
      this.#waiting.push({ taker, bytes, sinceMs: this.#env.clock.monotonic(), begin })
      this.#schedulePoll()
    })
  }
  leave(bytes: number): void {
    if (bytes < LARGE_BYTES) return
    this.#bytes -= bytes
    this.#admit()
  }

  #fits({ closed, pendingBytes = 0 }: Recipient, bytes: number): boolean {
    return closed || ((this.#bytes === 0 || this.#bytes + bytes <= CONCURRENT_BYTES_MAX) && pendingBytes <= UNSENT_BYTES_MAX)
  }
  #admit(): void {
    const nowMs = this.#env.clock.monotonic()
    const waiting = this.#waiting
    this.#waiting = []
    for (const waiter of waiting) {
      const { taker, bytes, sinceMs, begin } = waiter
      if ((taker.pendingBytes ?? 0) > UNSENT_BYTES_MAX && nowMs - sinceMs > STALL_TIMEOUT_MS) taker.close()
      if (this.#fits(taker, bytes)) {
        this.#bytes += bytes
        begin()
      } else this.#waiting.push(waiter)
    }
    this.#schedulePoll()
  }
  #schedulePoll(): void {
    if (this.#waiting.length === 0 || this.#timer) return
    this.#timer = this.#env.timers.after(POLL_MS, () => {
      this.#timer = undefined
      this.#admit()
    })
  }
}
