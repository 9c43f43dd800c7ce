// Compares the order in which the source and the target list the versions of one key.
import type { Version } from './types.ts'

/** The versions of each side that are held, counted from the first position at which the listings differ. */
const HELD_MAX = 100_000

/** The null version can be replaced, also within the second that a listing gives as its date. */
const identityOf = ({ id, mtimeMs, etag }: Version): string => `${id} ${mtimeMs} ${etag}`

export class KeyOrder {
  readonly #originals = new Map<string, Version>()
  readonly #copies = new Set<string>()

  /** Takes the next version of one listing, or of both if they have the same ID. */
  add(original: Version | undefined, copy: Version | undefined): void {
    if (original && copy && this.#originals.size + this.#copies.size === 0) return
    if (original && this.#originals.size < HELD_MAX) this.#originals.set(identityOf(original), original)
    if (copy && this.#copies.size < HELD_MAX) this.#copies.add(identityOf(copy))
  }

  /** Returns the newest version that the target lists below an older one. Versions that only one side has do not count. */
  misplaced(): Version | undefined {
    const shared = [...this.#copies].filter((identity) => this.#originals.has(identity))
    let at = 0
    for (const [identity, version] of this.#originals) if (this.#copies.has(identity) && identity !== shared[at++]) return version
    return undefined
  }
}
