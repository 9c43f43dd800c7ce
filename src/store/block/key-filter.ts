// KeyFilter identifies onode keys that definitely do not exist. Every write of a new object would otherwise need a LevelDB lookup, which
// takes as much CPU as encoding its metadata. The filter is a multiset of key hashes in one table, and uses 5 to 11 bytes per key.
import type { BinaryKey } from './keys.ts'

const FIRST_SLOTS = 1 << 10
const FILLED_MAX = 0.75

/** FNV-1a with an extra mixing step for the low bits. Never returns 0, which marks an empty slot. */
function hashOf(key: BinaryKey): number {
  let hash = 0x811c9dc5
  for (let i = 0; i < key.length; i++) hash = Math.imul(hash ^ key.charCodeAt(i), 0x01000193)
  return hash ^ (hash >>> 15) || 1
}

export class KeyFilter {
  /** An open-addressing table with linear probing. */
  #slots = new Int32Array(FIRST_SLOTS)
  #size = 0

  get size(): number {
    return this.#size
  }

  add(key: BinaryKey): void {
    if (++this.#size > FILLED_MAX * this.#slots.length) {
      const old = this.#slots
      this.#slots = new Int32Array(2 * old.length)
      for (const hash of old) if (hash !== 0) this.#put(hash)
    }
    this.#put(hashOf(key))
  }
  #put(hash: number): void {
    const slots = this.#slots
    let at = hash & (slots.length - 1)
    while (slots[at] !== 0) at = (at + 1) & (slots.length - 1)
    slots[at] = hash
  }

  /** The key must have been added. Otherwise this could remove the hash of another key. */
  remove(key: BinaryKey): void {
    const slots = this.#slots
    const mask = slots.length - 1
    let gap = this.#find(hashOf(key))
    if (gap < 0) return
    this.#size--
    for (let at = (gap + 1) & mask; slots[at] !== 0; at = (at + 1) & mask) {
      const hash = slots[at] as number
      // Move the entry into the gap unless its home slot comes after the gap.
      if (((at - hash) & mask) < ((at - gap) & mask)) continue
      slots[gap] = hash
      gap = at
    }
    slots[gap] = 0
  }

  /** Returns false if the key definitely does not exist. */
  mayHave(key: BinaryKey): boolean {
    return this.#find(hashOf(key)) >= 0
  }
  #find(hash: number): number {
    const slots = this.#slots
    for (let at = hash & (slots.length - 1); slots[at] !== 0; at = (at + 1) & (slots.length - 1)) if (slots[at] === hash) return at
    return -1
  }
}
