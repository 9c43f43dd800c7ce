// A Map and a Set for entries with high churn, such as operations in flight.
//
// V8 replaces the table of a Map or Set after a few removals. The old table keeps its entries and points to the new table. Once a table in
// this chain reaches the old generation, every later entry is retained until the next full collection, and is copied twice on the way.
// These classes re-create their Map often, which breaks the chain. Do not add entries while iterating.

/** A map that never becomes empty is re-created after this many removals, or after as many as it has entries. */
const REMOVALS = 64

export class ChurnMap<K, V> {
  #map = new Map<K, V>()
  #removals = 0

  get size(): number {
    return this.#map.size
  }
  get(key: K): V | undefined {
    return this.#map.get(key)
  }
  set(key: K, value: V): void {
    const { size } = this.#map
    if (this.#removals > (size === 0 ? 0 : Math.max(REMOVALS, size))) {
      this.#map = size === 0 ? new Map() : new Map(this.#map)
      this.#removals = 0
    }
    this.#map.set(key, value)
  }
  delete(key: K): boolean {
    this.#removals++
    return this.#map.delete(key)
  }
  keys(): MapIterator<K> {
    return this.#map.keys()
  }
  values(): MapIterator<V> {
    return this.#map.values()
  }
  [Symbol.iterator](): MapIterator<[K, V]> {
    return this.#map.entries()
  }
}

export class ChurnSet<T> {
  readonly #map = new ChurnMap<T, true>()

  get size(): number {
    return this.#map.size
  }
  has(item: T): boolean {
    return this.#map.get(item) === true
  }
  add(item: T): void {
    this.#map.set(item, true)
  }
  delete(item: T): boolean {
    return this.#map.delete(item)
  }
  [Symbol.iterator](): MapIterator<T> {
    return this.#map.keys()
  }
}
