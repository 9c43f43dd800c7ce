// Keeps a program from ending while it waits for a call: while a cluster starts anew, nothing is left of a connection but timers, and a program with
// nothing else to do would end, its writes undone and without a word.

/** Keeps its program alive while anybody holds it. */
export interface Anchor {
  hold(): void
  release(): void
  /** Hears of each call, also of one that begins while it is held. What it throws refuses the call. */
  onCall?(): void
}

/** Those that hold the program now. */
const holding = new Set<KeepAlive>()

export class KeepAlive {
  #anchor: Anchor | undefined
  readonly #fsid: () => string
  #count = 0

  /** `anchor` undefined: something else keeps the program alive. */
  constructor(anchor: Anchor | undefined, fsid: () => string) {
    this.#anchor = anchor
    this.#fsid = fsid
  }
  /** A program has stopped a cluster itself: whatever it still waits for there will not come. */
  static letGoOf(fsid: string): void {
    for (const awaited of holding) if (awaited.#fsid() === fsid) awaited.letGo()
  }
  begin(): void {
    this.#anchor?.onCall?.()
    if (this.#count++ > 0 || !this.#anchor) return
    this.#anchor.hold()
    holding.add(this)
  }
  end(): void {
    if (--this.#count > 0 || !this.#anchor) return
    this.#anchor.release()
    holding.delete(this)
  }
  async during<T>(call: Promise<T>): Promise<T> {
    this.begin()
    try {
      return await call
    } finally {
      this.end()
    }
  }
  /** Its anchor is gone, and has no need to be released. */
  forget(): void {
    holding.delete(this)
  }
  letGo(): void {
    if (holding.delete(this)) this.#anchor?.release()
    this.#anchor = undefined
  }
}
