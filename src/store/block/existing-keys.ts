// ExistingKeys: the filter of the onode keys (key-filter.ts), which can be filled page by page while objects are created and removed. It calls
// no key absent before it is complete.
import { KeyFilter } from './key-filter.ts'
import { type BinaryKey, ONODE_PREFIX } from './keys.ts'

export class ExistingKeys {
  readonly #filter = new KeyFilter()
  /** The filter has exactly the existing keys up to this key. It is undefined once the filter has all keys. */
  #upTo: BinaryKey | undefined = ONODE_PREFIX
  /** The changes after `#upTo` that the page which is being read does not show, in their order. */
  #missed: { readonly key: BinaryKey; readonly exists: boolean }[] | undefined

  get isComplete(): boolean {
    return this.#upTo === undefined
  }
  /** The number of keys in the filter. */
  get size(): number {
    return this.#filter.size
  }

  /** Returns false if the key definitely does not exist. */
  mayHave(key: BinaryKey): boolean {
    return this.#upTo !== undefined || this.#filter.mayHave(key)
  }

  /** Records that an onode was created, or that a readable onode was removed. */
  change(key: BinaryKey, exists: boolean): void {
    if (this.#upTo !== undefined && key > this.#upTo) this.#missed?.push({ key, exists })
    else if (exists) this.#filter.add(key)
    else this.#filter.remove(key)
  }

  /** Call it at the moment of which the next page is a snapshot. @returns the key after which that page begins. */
  beginPage(): BinaryKey {
    this.#missed = []
    return this.#upTo as BinaryKey
  }
  /** Ends a page that could not be read. */
  dropPage(): void {
    this.#missed = undefined
  }
  addPage(keys: readonly BinaryKey[], isLast: boolean): void {
    const missed = this.#missed ?? []
    this.#missed = undefined
    for (const key of keys) this.#filter.add(key)
    this.#upTo = isLast ? undefined : (keys.at(-1) ?? this.#upTo)
    for (const { key, exists } of missed) this.change(key, exists)
  }
}
