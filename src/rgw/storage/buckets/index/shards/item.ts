// An item of the index that stays in the page in which it was read. A listing copies from there, and creates no view of each value.
import { releaseBuffer } from '../../../../../base/mod.ts'

export class IndexItem {
  /** The omap key without its kind. */
  readonly key: string
  /** Holds the value in [from, to). */
  readonly bytes: Uint8Array
  readonly from: number
  readonly to: number

  constructor(key: string, bytes: Uint8Array, from = 0, to = bytes.length) {
    this.key = key
    this.bytes = bytes
    this.from = from
    this.to = to
  }

  get value(): Uint8Array {
    return this.bytes.subarray(this.from, this.to)
  }
}

/** Returns the items' pages to the pool, after which no item of these pages has a value. Unreleased pages cause full garbage collections. */
export function releasePages(items: readonly IndexItem[]): void {
  let page: Uint8Array | undefined
  for (const { bytes } of items) {
    if (bytes !== page) releaseBuffer(bytes)
    page = bytes
  }
}
