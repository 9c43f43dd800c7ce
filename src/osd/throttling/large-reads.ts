// Bounds large answers on their way out. Clients ask for far more than they take at a time: read all at once, it would fill the memory, keep
// the process from its heartbeats, and be too much for the session, which ends; the client then asks for all of it again. So what is being
// read has a bound, and a client that has yet to take what it was sent is sent nothing large. An object that is to be read stays locked
// meanwhile: not for ever.
import { OpCode, type pb } from '../../../proto/mod.ts'
import type { Env, TimerHandle } from '../../env/mod.ts'
import type { Session } from '../../msg/types.ts'

/** Less than this does not wait. */
export const LARGE_BYTES = 256 << 10
const CONCURRENT_BYTES_MAX = 64 << 20
const UNSENT_BYTES_MAX = 128 << 20
const POLL_MS = 10
/** A client that takes nothing for so long loses its session. */
const STALL_TIMEOUT_MS = 60_000

type Recipient = Pick<Session, 'closed' | 'close'> & { readonly pendingBytes?: number }
interface Waiter {
  readonly taker: Recipient
  readonly bytes: number
  readonly sinceMs: number
  readonly begin: () => void
}

/** What the steps read of an object of this size. */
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

  /** Undefined: at once. `leave` must follow. */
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
