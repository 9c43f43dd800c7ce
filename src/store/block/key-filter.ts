// A filter of onode keys: it says which keys are certainly not there. To ask LevelDB for an object that is not there, as each write of a new one would,
// takes as much CPU as encoding its metadata. Bloom filters, each twice as large as the one before; what is removed stays in them until the store is
// opened again.
import type { BinaryKey } from './keys.ts'

const FIRST_KEYS = 1 << 14
/** With two of them set for each key, fewer than 2% of the keys that are not there pass. */
const BITS_PER_KEY = 16

/** FNV-1a. */
function hashOf(key: BinaryKey): number {
  let hash = 0x811c9dc5
  for (let i = 0; i < key.length; i++) hash = Math.imul(hash ^ key.charCodeAt(i), 0x01000193)
  return hash
}

export class KeyFilter {
  readonly #filters: Uint32Array[] = []
  /** Keys that the last has room for. */
  #room = 0

  add(key: BinaryKey): void {
    const hash = hashOf(key)
    if (this.#has(hash)) return
    if (this.#room === 0) {
      this.#room = FIRST_KEYS << this.#filters.length
      this.#filters.push(new Uint32Array((this.#room * BITS_PER_KEY) / 32))
    }
    this.#room--
    const words = this.#filters.at(-1) as Uint32Array
    set(words, firstBit(hash))
    set(words, secondBit(hash))
  }

  /** false: the key has not been added. */
  mayHave(key: BinaryKey): boolean {
    return this.#has(hashOf(key))
  }
  #has(hash: number): boolean {
    for (const words of this.#filters) if (isSet(words, firstBit(hash)) && isSet(words, secondBit(hash))) return true
    return false
  }
}

const firstBit = (hash: number): number => hash ^ (hash >>> 15)
const secondBit = (hash: number): number => Math.imul(hash, 0x9e3779b1) >>> 7
const isSet = (words: Uint32Array, bit: number): boolean => ((words[(bit >>> 5) & (words.length - 1)] as number) & (1 << (bit & 31))) !== 0
function set(words: Uint32Array, bit: number): void {
  const at = (bit >>> 5) & (words.length - 1)
  words[at] = (words[at] as number) | (1 << (bit & 31))
}
