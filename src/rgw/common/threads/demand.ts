// Decides from the latest requests which of a gateway's threads should serve clients. Large transfers use all of them. Small requests
// leave one core to the OSD, which does a third of their work. A few streams of small PUTs use one thread, where they share their writes to
// the bucket index. A lone client is served on the OSD's thread, so that no operation has to wake another thread.
import type { SharedState } from './mod.ts'
import { sharedTally, type Tally } from './tally.ts'

const SMALL_BYTES = 32 << 10
/** Up to this size, the hop between threads costs a lone client more than the parallel work of two threads gains. */
const LIGHT_BYTES = 256 << 10
/** A client is still alone beside a monitoring probe. */
const LONE_MAX = 2
/** This many requests of one kind in a row are a streak. */
const STREAK = 256
/** With more connections, the batches of PUTs are large enough on several threads. */
const GATHERED_MAX = 32
const [LIGHT, SMALL, SMALL_PUTS] = ['l', 's', 'p']

/** The indexes of threads, without `end`. */
export interface ThreadRange {
  readonly start: number
  readonly end: number
}
export const FIRST_THREAD: ThreadRange = { start: 0, end: 1 }

export class Demand {
  /** The number of requests that each streak still lacks. A new gateway is in all streaks, so small requests start no spare thread. */
  readonly #streaks: Tally
  readonly #connections: Tally
  readonly #active: Tally
  readonly #smallThreads: number
  readonly #hasOsdOnFirst: boolean

  constructor({ tallies, smallThreads, hasOsdOnFirst }: Pick<SharedState, 'tallies' | 'smallThreads' | 'hasOsdOnFirst'>) {
    this.#streaks = sharedTally(tallies, 'streaks')
    this.#connections = sharedTally(tallies, 'connections')
    this.#active = sharedTally(tallies, 'active')
    this.#smallThreads = smallThreads
    this.#hasOsdOnFirst = hasOsdOnFirst
  }

  /** @param clients the number of connections, if they cannot move cheaply. Each of them then gets a thread. */
  among(running: number, clients?: number): ThreadRange {
    const threads = clients ?? this.#threads
    if (!this.#hasOsdOnFirst) return { start: 0, end: Math.min(running, threads) }
    if ((clients ?? this.#active.get()) <= LONE_MAX && this.#streaks.get(LIGHT) <= 0) return FIRST_THREAD
    return threads < running ? { start: 1, end: 1 + threads } : { start: 0, end: running }
  }

  /** For a new connection that can move. Its first request may be heavy, so it gets the OSD's thread only if all threads are in demand. */
  forNew(running: number): ThreadRange {
    return { start: this.#hasOsdOnFirst && this.#threads < running ? 1 : 0, end: running }
  }

  /** A thread helps only if there is a connection for it. */
  get #threads(): number {
    const connections = Math.max(1, this.#connections.get())
    if (this.#streaks.get(SMALL_PUTS) <= 0 && connections <= GATHERED_MAX) return 1
    return this.#streaks.get(SMALL) <= 0 ? Math.min(connections, this.#smallThreads) : connections
  }

  /** A long transfer ends a streak before it is complete. */
  begin(bytes: number): void {
    if (bytes > SMALL_BYTES) this.note(bytes, false)
  }

  /** @param bytes the larger of the request's and the response's body. */
  note(bytes: number, isPut: boolean): void {
    this.#count(LIGHT, bytes <= LIGHT_BYTES)
    this.#count(SMALL, bytes <= SMALL_BYTES)
    this.#count(SMALL_PUTS, bytes <= SMALL_BYTES && isPut)
  }

  /** A race between threads only shifts the start of a streak. */
  #count(kind: string, continues: boolean): void {
    const lacking = this.#streaks.get(kind)
    if (!continues || lacking > 0) this.#streaks.add(continues ? -1 : STREAK - lacking, kind)
  }
}
