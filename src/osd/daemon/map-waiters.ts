// The queue of messages that require a later map. They are processed in order of arrival once the map is available.
const WAITERS_MAX = 100_000

/** A client message, which holds throttle capacity until `done` is called. */
interface ClientMessage {
  readonly session: object
  readonly done: () => void
}

export class MapWaiters {
  /** Whether a map of at least this epoch is in use. */
  readonly #isHere: (epoch: number) => boolean
  #waiting: { readonly epoch: number; readonly run: () => void; readonly sent: ClientMessage | undefined }[] = []

  constructor(isHere: (epoch: number) => boolean) {
    this.#isHere = isHere
  }

  /** Runs `run` immediately, or when a map of at least this epoch is in use. */
  at(epoch: number, run: () => void, sent?: ClientMessage): void {
    if (this.#isHere(epoch)) run()
    else if (this.#waiting.length < WAITERS_MAX) this.#waiting.push({ epoch, run, sent })
  }
  /** Runs the waiters that a new map satisfies. */
  flush(): void {
    const waiting = this.#waiting
    this.#waiting = []
    for (const { epoch, run, sent } of waiting) this.at(epoch, run, sent)
  }
  /** Drops the messages of a closed session, because the maps that they require may never arrive. */
  forget(session: object): void {
    for (const { sent } of this.#waiting) if (sent?.session === session) sent.done()
    this.#waiting = this.#waiting.filter(({ sent }) => sent?.session !== session)
  }
  clear(): void {
    this.#waiting = []
  }
}
