// RecentList: an immutable view of the last items of a growing list. Versions share memory, so every step can keep its own.

export class RecentList<T> {
  readonly #kept: number
  readonly #shared: T[]
  readonly #length: number

  constructor(kept: number, shared: T[] = []) {
    this.#kept = kept
    this.#shared = shared
    this.#length = shared.length
  }
  get items(): T[] {
    return this.#shared.slice(Math.max(0, this.#length - this.#kept), this.#length)
  }
  /** Must be called on the newest version only. */
  with(item: T): RecentList<T> {
    const shared = this.#length < 2 * this.#kept ? this.#shared : this.items
    shared.push(item)
    return new RecentList(this.#kept, shared)
  }
}
