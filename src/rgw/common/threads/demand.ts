// Decides from the latest requests how many of a gateway's threads should serve clients. Large transfers use all of them. Small requests
// leave one core to the OSD, which does a third of their work. A few streams of small PUTs use one thread, where they share their writes to
// the bucket index.
import { sharedTally, type Tally } from './tally.ts'

const SMALL_BYTES = 32 << 10
/** This many requests of one kind in a row are a streak. */
const STREAK = 256
/** With more connections, the batches of PUTs are large enough on several threads. */
const GATHERED_MAX = 32
const [SMALL, SMALL_PUTS] = ['s', 'p']

export class Demand {
  /** The number of requests that each streak still lacks. A new gateway is in both streaks, so small requests start no spare thread. */
  readonly #streaks: Tally
  readonly #connections: Tally
  readonly #smallThreads: number

  constructor({ tallies, smallThreads }: { readonly tallies: SharedArrayBuffer; readonly smallThreads: number }) {
    this.#streaks = sharedTally(tallies, 'streaks')
    this.#connections = sharedTally(tallies, 'connections')
    this.#smallThreads = smallThreads
  }

  /** A thread helps only if there is a connection for it. */
  get threads(): number {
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
    this.#count(SMALL, bytes <= SMALL_BYTES)
    this.#count(SMALL_PUTS, bytes <= SMALL_BYTES && isPut)
  }

  /** A race between threads only shifts the start of a streak. */
  #count(kind: string, continues: boolean): void {
    const lacking = this.#streaks.get(kind)
    if (!continues || lacking > 0) this.#streaks.add(continues ? -1 : STREAK - lacking, kind)
  }
}
