// Summary: the stored form of what a mount would otherwise compute from every object record. It holds the mapped blocks, the reference
// counts of shared blocks and omap layers, and the objects whose layers have to be copied up.
//
// Each checkpoint writes the changed parts in its own batch, so the summary always describes the records beside it. It follows the block
// maps and not the allocator, so blocks that are staged, leased or not yet reusable are free after a restart.
//
// The totals carry a sum of the checksums of the summary's and the collections' records. A missing or outdated record changes that sum. Any
// program that does not keep the summary, such as an earlier release, drops the sum when it writes the totals.
import { type Logger, SepiolaError } from '../../../base/mod.ts'
import { type BinaryKey, COLLECTION_PREFIX, fromKeyBytes, GARBAGE_PREFIX, keyBytes, SUMMARY_PREFIX } from '../keys.ts'
import type { KvChanges, KvView } from '../kv-view.ts'
import { checksumIn, checksumOf } from '../seal.ts'
import {
  decodeMapped,
  emptyRegion,
  encodeLayered,
  encodeMapped,
  encodeShared,
  encodeUsers,
  layeredKey,
  layerKey,
  MAPPED_REGION,
  mappedKey,
  SHARED_REGION,
  sharedKey,
} from './records.ts'

export const SUMMED_PREFIXES = [COLLECTION_PREFIX, GARBAGE_PREFIX, SUMMARY_PREFIX] as const

export class Summary {
  readonly #view: KvView
  readonly #shared: ReadonlyMap<number, number>
  readonly #log: Logger
  /** The sum over the records in the KV store. It is undefined while the summary is not kept. */
  #sum: number | undefined
  /** The blocks that have become mapped or unmapped since the last checkpoint, as a bitmap for each region. */
  #flipped = new Map<number, Uint32Array>()
  /** The regions in which a reference count has changed since the last checkpoint. */
  #reshared = new Set<number>()

  constructor(view: KvView, shared: ReadonlyMap<number, number>, log: Logger) {
    this.#view = view
    this.#shared = shared
    this.#log = log
  }

  /**
   * Begins to keep the summary. Call it before any transaction is applied.
   * @param corrections after a scan, the changes that make the summary describe the objects. The next checkpoint writes them and the voucher.
   */
  keep(sum: number, corrections: KvChanges | undefined): void {
    const { kv } = this.#view
    if (!kv.voucherKey) return
    this.#sum = sum
    if (!corrections) return
    for (const [key, value] of corrections) this.#view.put(key, value)
    this.#view.put(fromKeyBytes(kv.voucherKey), new Uint8Array(0))
  }
  /** Makes the next checkpoint invalidate the summary, because records may be damaged or lost. The next mount then reads them all. */
  abandon(): void {
    this.#sum = undefined
  }
  get isKept(): boolean {
    return this.#sum !== undefined
  }

  /** Records that each of these blocks has gained its first reference, or has lost its last. */
  flip(blocks: readonly number[]): void {
    if (!this.isKept) return
    let region = -1
    let words: Uint32Array | undefined
    for (const block of blocks) {
      if (!words || Math.floor(block / MAPPED_REGION) !== region) {
        region = Math.floor(block / MAPPED_REGION)
        words = this.#flipped.get(region) ?? emptyRegion()
        this.#flipped.set(region, words)
      }
      const at = (block % MAPPED_REGION) >>> 5
      words[at] = (words[at] as number) ^ (1 << (block & 31))
    }
  }
  noteShared(block: number): void {
    if (this.isKept) this.#reshared.add(Math.floor(block / SHARED_REGION))
  }
  noteUsers(omap: number, users: number): void {
    if (this.isKept) this.#view.put(layerKey(omap), encodeUsers(users))
  }
  noteLayered(key: BinaryKey, isLayered: boolean): void {
    if (this.isKept) this.#view.put(layeredKey(key), encodeLayered(isLayered))
  }

  /**
   * Encodes the changes into the view, which a checkpoint must take immediately.
   * @returns the sum for that checkpoint's totals, or undefined if the summary is not kept.
   */
  makeRecords(): number | undefined {
    try {
      if (this.#sum !== undefined) {
        this.#putRegions()
        this.#sum = (this.#sum + this.#changeOfSum()) >>> 0
      }
    } catch (error) {
      if (!(error instanceof SepiolaError)) throw error
      this.#log.warn({ error: error.message }, 'cannot update the summary of the store; the next start will read every object record')
      this.abandon()
    }
    this.#flipped = new Map()
    this.#reshared = new Set()
    return this.#sum
  }
  /** The bitmaps are read back from the KV store, so that memory holds no second copy of the allocator's. */
  #putRegions(): void {
    const view = this.#view
    for (const [region, flipped] of this.#flipped) {
      const key = mappedKey(region)
      view.put(key, encodeMapped(decodeMapped(key, view.get(key)).map((word, i) => word ^ (flipped[i] as number))))
    }
    for (const region of this.#reshared) view.put(sharedKey(region), encodeShared(this.#shared, region))
  }
  #changeOfSum(): number {
    let change = 0
    for (const prefix of SUMMED_PREFIXES) {
      for (const { key, value } of this.#view.changesUnder(prefix)) {
        const bytes = keyBytes(key)
        const before = this.#view.kv.get(bytes)
        change = (change + (value ? checksumOf(bytes, value) : 0) - (before ? checksumIn(before) : 0)) >>> 0
      }
    }
    return change
  }
}
