// SortedMap: an in-memory sorted map with O(log n) lookups. Keys are kept in leaves of bounded size, so an insertion moves few entries. To
// iterate while the map changes, call `from` again with the last key.

const LEAF_MAX = 256

interface Leaf<K, V> {
  keys: K[]
  values: V[]
}

export class SortedMap<K, V> {
  readonly #compare: (a: K, b: K) => number
  #leaves: Leaf<K, V>[] = []
  #size = 0
  constructor(compare: (a: K, b: K) => number) {
    this.#compare = compare
  }

  get size(): number {
    return this.#size
  }

  get(key: K): V | undefined {
    const leaf = this.#leaves[this.#leafOf(key)]
    if (!leaf) return undefined
    const at = this.#search(leaf.keys, key)
    return at >= 0 ? leaf.values[at] : undefined
  }

  has(key: K): boolean {
    const leaf = this.#leaves[this.#leafOf(key)]
    return leaf !== undefined && this.#search(leaf.keys, key) >= 0
  }

  set(key: K, value: V): void {
    if (this.#leaves.length === 0) {
      this.#leaves.push({ keys: [key], values: [value] })
      this.#size = 1
      return
    }
    const index = Math.min(this.#leafOf(key), this.#leaves.length - 1)
    const leaf = this.#leaves[index] as Leaf<K, V>
    const at = this.#search(leaf.keys, key)
    if (at >= 0) {
      leaf.values[at] = value
      return
    }
    leaf.keys.splice(~at, 0, key)
    leaf.values.splice(~at, 0, value)
    this.#size++
    if (leaf.keys.length > LEAF_MAX) {
      // Sequential inserts fill their leaves completely. A leaf is split in half only after an insert in the middle.
      const half = ~at === leaf.keys.length - 1 ? LEAF_MAX : LEAF_MAX >> 1
      this.#leaves.splice(index + 1, 0, { keys: leaf.keys.splice(half), values: leaf.values.splice(half) })
    }
  }

  delete(key: K): boolean {
    const index = this.#leafOf(key)
    const leaf = this.#leaves[index]
    if (!leaf) return false
    const at = this.#search(leaf.keys, key)
    if (at < 0) return false
    leaf.keys.splice(at, 1)
    leaf.values.splice(at, 1)
    this.#size--
    if (leaf.keys.length === 0) this.#leaves.splice(index, 1)
    return true
  }

  /** Visits all values in key order. It is several times faster than `from`. */
  each(visit: (value: V) => void): void {
    for (const { values } of this.#leaves) for (const value of values) visit(value)
  }

  /** Removes every entry for which `stays` returns false. */
  keep(stays: (value: V) => boolean): void {
    this.#size = 0
    for (const leaf of this.#leaves) {
      const { keys, values } = leaf
      let kept = 0
      for (let at = 0; at < keys.length; at++) {
        if (!stays(values[at] as V)) continue
        keys[kept] = keys[at] as K
        values[kept++] = values[at] as V
      }
      keys.length = values.length = kept
      this.#size += kept
    }
    this.#leaves = this.#leaves.filter(({ keys }) => keys.length > 0)
  }

  /**
   * Returns a copy without the entries in [from, to). Without `to`, the range is unbounded. It copies whole leaves, which is much faster
   * than inserting each entry.
   */
  without(from?: K, to?: K): SortedMap<K, V> {
    const copy = new SortedMap<K, V>(this.#compare)
    const add = (leaf: Leaf<K, V>, start: number, end: number): void => {
      if (start >= end) return
      copy.#leaves.push({ keys: leaf.keys.slice(start, end), values: leaf.values.slice(start, end) })
      copy.#size += end - start
    }
    const place = (leaf: Leaf<K, V>, key: K): number => {
      const at = this.#search(leaf.keys, key)
      return at >= 0 ? at : ~at
    }
    for (const leaf of this.#leaves) {
      const { length } = leaf.keys
      const start = from === undefined ? length : place(leaf, from)
      const end = from === undefined || to === undefined ? length : Math.max(start, place(leaf, to))
      add(leaf, 0, start)
      add(leaf, end, length)
    }
    return copy
  }

  clear(): void {
    this.#leaves = []
    this.#size = 0
  }

  /**
   * Yields the entries in order, starting at `key` or at the first entry. `exclusive` omits `key` itself. Do not modify the map while
   * iterating.
   */
  *from(key?: K, exclusive = false): Generator<[K, V]> {
    let index = key === undefined ? 0 : this.#leafOf(key)
    let at = 0
    const first = this.#leaves[index]
    if (first && key !== undefined) {
      at = this.#search(first.keys, key)
      at = at >= 0 ? at + (exclusive ? 1 : 0) : ~at
    }
    for (; index < this.#leaves.length; index++, at = 0) {
      const leaf = this.#leaves[index] as Leaf<K, V>
      for (; at < leaf.keys.length; at++) yield [leaf.keys[at] as K, leaf.values[at] as V]
    }
  }

  /** Returns the index of the first leaf whose last key is not less than `key`. */
  #leafOf(key: K): number {
    let low = 0
    let high = this.#leaves.length
    while (low < high) {
      const mid = (low + high) >> 1
      const keys = (this.#leaves[mid] as Leaf<K, V>).keys
      if (this.#compare(keys[keys.length - 1] as K, key) < 0) low = mid + 1
      else high = mid
    }
    return low
  }

  /** Returns the index of the key, or the bitwise complement of its insertion point. */
  #search(keys: K[], key: K): number {
    let low = 0
    let high = keys.length - 1
    while (low <= high) {
      const mid = (low + high) >> 1
      const order = this.#compare(keys[mid] as K, key)
      if (order === 0) return mid
      if (order < 0) low = mid + 1
      else high = mid - 1
    }
    return ~low
  }
}
