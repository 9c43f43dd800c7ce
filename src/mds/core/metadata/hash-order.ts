// The names of a dirfrag in the order of their hashes, in which Ceph's clients list a directory. These clients derive an entry's position
// from its hash, so a position stays valid while other entries come and go.
import { cephNameHash } from '../format/frag.ts'

export interface HashedName {
  readonly hash: number
  readonly name: string
}
export const hashedName = (name: string): HashedName => ({ hash: cephNameHash(name), name })
const compare = (a: HashedName, b: HashedName): number => a.hash - b.hash || (a.name < b.name ? -1 : a.name > b.name ? 1 : 0)

/** It may still have names that have been removed, but once it is complete it lacks none. */
export class HashOrder {
  /** The omap key after which the dirfrag has not been read yet, or undefined if the order is complete. */
  unreadAfter: string | undefined
  #names: HashedName[] = []

  constructor(names: readonly string[], isComplete: boolean) {
    this.unreadAfter = isComplete ? undefined : ''
    this.addAll(names)
  }
  addAll(names: readonly string[]): void {
    const all = this.#names.concat(names.map(hashedName)).sort(compare)
    this.#names = all.filter(({ name }, i) => name !== all[i - 1]?.name)
  }
  add(name: string): void {
    const entry = hashedName(name)
    const at = this.#indexAfter(entry)
    if (this.#names[at - 1]?.name !== name) this.#names.splice(at, 0, entry)
  }
  remove(name: string): void {
    const at = this.#indexAfter(hashedName(name)) - 1
    if (this.#names[at]?.name === name) this.#names.splice(at, 1)
  }
  /** Returns up to `max` names that sort strictly after `position`. */
  after(position: HashedName, max: number): string[] {
    const at = this.#indexAfter(position)
    return this.#names.slice(at, at + max).map(({ name }) => name)
  }
  #indexAfter(position: HashedName): number {
    let low = 0
    let high = this.#names.length
    while (low < high) {
      const middle = (low + high) >>> 1
      if (compare(this.#names[middle] as HashedName, position) <= 0) low = middle + 1
      else high = middle
    }
    return low
  }
}
