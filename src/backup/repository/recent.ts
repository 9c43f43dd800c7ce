// RecentValues: a cache of the most recently used results of asynchronous loads.

export class RecentValues<T> {
  readonly #values = new Map<string, Promise<T>>()
  readonly #countMax: number

  constructor(countMax: number) {
    this.#countMax = countMax
  }

  has(key: string): boolean {
    return this.#values.has(key)
  }

  get(key: string, load: () => Promise<T>): Promise<T> {
    const value = this.#values.get(key) ?? load()
    this.#values.delete(key)
    this.#values.set(key, value)
    if (this.#values.size > this.#countMax) this.#values.delete(this.#values.keys().next().value as string)
    return value
  }
}
