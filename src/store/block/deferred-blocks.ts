// DeferredBlocks: logged blocks that have not been written to their final locations. They wait for the checkpoint as copies in reusable
// pages. Keeping the callers' buffers would promote those to V8's old generation, which causes a full garbage collection every few seconds
// under small writes.
import { BLOCK_BYTES } from './layout.ts'

export interface DeferredBlock {
  readonly bytes: Uint8Array
  readonly checksum: number
}
/** Deferred blocks by block number. */
export interface BlocksByNumber {
  get(number: number): DeferredBlock | undefined
  keys(): Iterable<number>
}

const PAGE_BLOCKS = 32

class Page {
  readonly bytes = new Uint8Array(PAGE_BLOCKS * BLOCK_BYTES)
  readonly checksums = new Uint32Array(PAGE_BLOCKS)
}

/** The deferred blocks of one generation. */
export class DeferredBlocks implements BlocksByNumber {
  /** Maps a block number to its index in the pages. */
  readonly #places = new Map<number, number>()
  readonly #pages: Page[] = []
  readonly #spare: Page[]
  #taken = 0

  /** @param before the previous generation, whose spare pages are shared. */
  constructor(before?: DeferredBlocks) {
    this.#spare = before ? before.#spare : []
  }

  get size(): number {
    return this.#places.size
  }
  has(number: number): boolean {
    return this.#places.has(number)
  }
  keys(): Iterable<number> {
    return this.#places.keys()
  }
  /** The returned bytes are valid until the next `set` or `release`. */
  get(number: number): DeferredBlock | undefined {
    const place = this.#places.get(number)
    if (place === undefined) return undefined
    const { bytes, checksums } = this.#pages[Math.floor(place / PAGE_BLOCKS)] as Page
    const at = place % PAGE_BLOCKS
    return { bytes: bytes.subarray(at * BLOCK_BYTES, (at + 1) * BLOCK_BYTES), checksum: checksums[at] as number }
  }

  set(number: number, { bytes, checksum }: DeferredBlock): void {
    let place = this.#places.get(number)
    if (place === undefined) {
      place = this.#taken++
      this.#places.set(number, place)
      if (place % PAGE_BLOCKS === 0) this.#pages.push(this.#spare.pop() ?? new Page())
    }
    const page = this.#pages[Math.floor(place / PAGE_BLOCKS)] as Page
    page.bytes.set(bytes, (place % PAGE_BLOCKS) * BLOCK_BYTES)
    page.checksums[place % PAGE_BLOCKS] = checksum
  }
  delete(number: number): void {
    this.#places.delete(number)
  }

  /** Recycles the pages after the checkpoint. At most twice as many pages as this generation used are kept as spares. */
  release(): void {
    this.#spare.length = Math.min(this.#spare.length, this.#pages.length)
    for (const page of this.#pages.splice(0)) this.#spare.push(page)
    this.#places.clear()
    this.#taken = 0
  }
}
