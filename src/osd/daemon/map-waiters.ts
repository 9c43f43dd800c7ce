// Queue of messages that know of a later map than ours: they wait until it has come, and then go on in order of arrival.
const WAITERS_MAX = 100_000

/** A client's message, which takes room until it is `done`. */
interface ClientMessage {
  readonly session: object
  readonly done: () => void
}

export class MapWaiters {
  /** Whether a map of at least this epoch is here and in use. */
  readonly #isHere: (epoch: number) => boolean
  #waiting: { readonly epoch: number; readonly run: () => void; readonly sent: ClientMessage | undefined }[] = []

  constructor(isHere: (epoch: number) => boolean) {
    this.#isHere = isHere
  }

  /** Runs now, or when a map of at least this epoch is here. */
  at(epoch: number, run: () => void, sent?: ClientMessage): void {
    if (this.#isHere(epoch)) run()
    else if (this.#waiting.length < WAITERS_MAX) this.#waiting.push({ epoch, run, sent })
  }
  /** There is a new map. */
  flush(): void {
    const waiting = this.#waiting
    this.#waiting = []
    for (const { epoch, run, sent } of waiting) this.at(epoch, run, sent)
  }
  /** A session has ended. The maps that its messages name may never come. */
  forget(session: object): void {
    for (const { sent } of this.#waiting) if (sent?.session === session) sent.done()
    this.#waiting = this.#waiting.filter(({ sent }) => sent?.session !== session)
  }
  clear(): void {
    this.#waiting = []
  }
}
