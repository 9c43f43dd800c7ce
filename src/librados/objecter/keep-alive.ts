// KeepAlive: keeps the process running while a call is pending. During a cluster restart, a connection has only unreferenced timers.
// Without this, an otherwise idle process would exit silently with its writes unfinished.

/** A reference count that keeps the process alive while it is held. */
export interface Anchor {
  hold(): void
  release(): void
  /** Called at the start of every call, even if the anchor is already held. If it throws, the call is rejected. */
  onCall?(): void
}

/** The instances that currently hold their anchor. */
const holding = new Set<KeepAlive>()

export class KeepAlive {
  #anchor: Anchor | undefined
  readonly #fsid: () => string
  #count = 0

  /** If `anchor` is undefined, something else must keep the process alive. */
  constructor(anchor: Anchor | undefined, fsid: () => string) {
    this.#anchor = anchor
    this.#fsid = fsid
  }
  /** Releases the connections to a cluster that this process has stopped. Their pending calls will never complete. */
  static detachFromCluster(fsid: string): void {
    for (const awaited of holding) if (awaited.#fsid() === fsid) awaited.detach()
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
  /** Stops tracking this instance without releasing its anchor, which no longer exists. */
  forget(): void {
    holding.delete(this)
  }
  /** Releases the anchor permanently, so that pending and later calls no longer keep the process alive. */
  detach(): void {
    if (holding.delete(this)) this.#anchor?.release()
    this.#anchor = undefined
  }
  /** @deprecated Use `detachFromCluster`. */
  static letGoOf(fsid: string): void {
    KeepAlive.detachFromCluster(fsid)
  }
  /** @deprecated Use `detach`. */
  letGo(): void {
    this.detach()
  }
}
