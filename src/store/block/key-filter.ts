// A filter of onode keys: it says which keys are certainly not there. To ask LevelDB for an object that is not there, as each write of a new one would,
// takes as much CPU as encoding its metadata. It holds a hash of each key, as often as there are keys with it, in one table: 5 to 11 bytes for each.
import type { BinaryKey } from './keys.ts'

const FIRST_SLOTS = 1 << 10
const FILLED_MAX = 0.75

/** FNV-1a, mixed once more for its low bits; never 0, which is an empty slot. */
function hashOf(key: BinaryKey): number {
  let hash = 0x811c9dc5
  for (let i = 0; i < key.length; i++) hash = Math.imul(hash ^ key.charCodeAt(i), 0x01000193)
  return hash ^ (hash >>> 15) || 1
}

export class KeyFilter {
  /** A hash stands in its own slot, or behind it with no empty one between. */
  #slots = new Int32Array(FIRST_SLOTS)
  #size = 0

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

  /** Only of a key that has been added: else another's hash may go. */
  remove(key: BinaryKey): void {
    const slots = this.#slots
    const mask = slots.length - 1
    let gap = this.#find(hashOf(key))
    if (gap < 0) return
    this.#size--
    for (let at = (gap + 1) & mask; slots[at] !== 0; at = (at + 1) & mask) {
      const hash = slots[at] as number
      // It moves up unless its own slot lies behind the gap.
      if (((at - hash) & mask) < ((at - gap) & mask)) continue
      slots[gap] = hash
      gap = at
    }
    slots[gap] = 0
  }

  /** false: the key is not there. */
  mayHave(key: BinaryKey): boolean {
    return this.#find(hashOf(key)) >= 0
  }
  #find(hash: number): number {
    const slots = this.#slots
    for (let at = hash & (slots.length - 1); slots[at] !== 0; at = (at + 1) & (slots.length - 1)) if (slots[at] === hash) return at
    return -1
  }
}
