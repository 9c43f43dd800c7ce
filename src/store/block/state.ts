// The state of a mounted block store, which its parts share: space, collections, totals, and what has changed since the last checkpoint.

import { pb } from '../../../proto/mod.ts'
import { type Chunks, hashPieces, type Logger, type MaybePromise, markExclusive, noteSums, releaseBuffer } from '../../base/mod.ts'
import { Damage } from '../damage.ts'
import { type Allocator, largeBlocks, type Run } from './allocator.ts'
import type { BlockFile } from './block-file.ts'
import { OnodeCache } from './cache.ts'
import { blocksOf } from './checksum.ts'
import { type DeferredBlock, DeferredBlocks } from './deferred-blocks.ts'
import type { BinaryKey } from './keys.ts'
import type { KeyRange, KvView } from './kv-view.ts'
import { blockBytes, type StoreTunables } from './layout.ts'
import type { Onode } from './onode.ts'
import type { Collection, PartRange } from './parts.ts'
import type { Superblock } from './superblock.ts'

export interface StoreTotals {
  nextId: number
  objects: number
  blocks: number
}
export const encodeTotals = (totals: StoreTotals): Uint8Array => pb.StoreStats.encode(totals)

/** What the transactions between two checkpoints have done, beside their records (kv-view.ts, cache.ts). */
export class Generation {
  readonly blocks: DeferredBlocks
  /** Blocks that no object maps any more. Until the checkpoint a replay may need them. */
  freed: number[] = []
  /** Of keys that go: none within is used again. */
  readonly ranges: KeyRange[] = []
  /** Of its records in memory, roughly. */
  bytes = 0

  constructor(before?: Generation) {
    this.blocks = new DeferredBlocks(before?.blocks)
  }
}

/** `at`: blocks from where reading began. */
interface PlacedRun {
  readonly at: number
  readonly run: Run
}

/** Zeros are kept ahead of the data for half of what there is of it, within these bounds. */
const aheadBlocksMin = 512
const aheadBlocksMax = 8192
/** The messenger has no use for the sums of less. */
const NOTED_BLOCKS_MIN = 8

export class StoreState {
  readonly superblock: Superblock
  readonly tunables: StoreTunables
  readonly log: Logger
  readonly file: BlockFile
  readonly view: KvView
  readonly cache: OnodeCache
  readonly allocator: Allocator
  readonly totals: StoreTotals
  /** Blocks that more than one object maps, and how many do. */
  readonly shared = new Map<number, number>()
  /** How many objects have each layer of an omap. */
  readonly omapUsers = new Map<number, number>()
  readonly collections = new Map<string, Collection>()
  /** What no collection has any more and is still there. */
  readonly garbage: PartRange[] = []
  /** Objects with keys in layers beneath their own. */
  readonly layered = new Set<BinaryKey>()
  /** To omaps, since this store was opened. */
  omapWrittenBytes = 0
  /** Completed since this store was opened. */
  checkpoints = 0
  open = new Generation()
  /** The one before, while its checkpoint is made. */
  closed: Generation | undefined

  constructor(parts: Pick<StoreState, 'superblock' | 'tunables' | 'log' | 'file' | 'view' | 'allocator' | 'totals'>) {
    this.superblock = parts.superblock
    this.tunables = parts.tunables
    this.log = parts.log
    this.file = parts.file
    this.view = parts.view
    this.cache = new OnodeCache(parts.view, parts.tunables.cacheBytes)
    this.allocator = parts.allocator
    this.totals = parts.totals
  }

  newId(): number {
    return this.totals.nextId++
  }

  closeGeneration(): Generation {
    this.closed = this.open
    this.open = new Generation(this.closed)
    return this.closed
  }
  /** Blocks that checkpoints are going to make free. */
  get freedBlocks(): number {
    return this.open.freed.length + (this.closed?.freed.length ?? 0)
  }
  #deferred(block: number): DeferredBlock | undefined {
    return this.open.blocks.get(block) ?? this.closed?.blocks.get(block)
  }

  /** So many blocks are being taken. */
  keepZerosAhead(count: number): void {
    const { allocator, totals, superblock } = this
    if (count >= largeBlocks || !allocator.prefersEnd(Math.max(count, largeBlocks / 4))) return
    const most = allocator.prefersHoles ? aheadBlocksMin : aheadBlocksMax
    const ahead = Math.min(Math.max(totals.blocks >> 1, aheadBlocksMin), most, (2 * superblock.logBytes) / blockBytes)
    this.file.keepAhead(allocator.highWater + (ahead >> 1), allocator.highWater + ahead)
  }

  /** Starts writing whole blocks to free ones; readers of them wait for it. Whoever commits them looks at the outcome. */
  writeRuns(runs: readonly Run[], whole: Chunks): Promise<unknown> {
    let at = 0
    const writes = runs.map(({ start, count }) => {
      at += count
      return this.file.write(start, count, runs.length === 1 ? whole : blocksOf(whole, at - count, count), true)
    })
    const written = writes.length === 1 ? (writes[0] as Promise<void>) : Promise.all(writes)
    written.catch(() => {})
    return written
  }

  /** @throws SepiolaError EIO naming the object and the offset when the bytes are not those that were written. */
  readBlocks(onode: Onode, first: number, count: number, what: () => string): MaybePromise<Uint8Array> {
    const runs: PlacedRun[] = []
    let out: Uint8Array | undefined
    const whole = (): Uint8Array => (out ??= markExclusive(new Uint8Array(count * blockBytes)))
    for (let i = 0; i < count; i++) {
      const block = first + i < onode.mapped ? (onode.map[first + i] as number) : 0
      if (block === 0) {
        whole()
        continue
      }
      const pending = this.#deferred(block)
      if (pending) {
        // Written in part over a damaged block.
        if (pending.checksum !== onode.checksums[first + i]) throw mismatch(what(), first + i, block)
        whole().set(pending.bytes, i * blockBytes)
        continue
      }
      const last = runs[runs.length - 1]
      if (last && last.at + last.run.count === i && last.run.start + last.run.count === block) {
        runs[runs.length - 1] = { at: last.at, run: { start: last.run.start, count: last.run.count + 1 } }
      } else runs.push({ at: i, run: { start: block, count: 1 } })
    }
    const only = runs[0]
    if (only && only.run.count === count) return this.#readRun(onode, first, only.run, what)
    return runs.length === 0 ? whole() : this.#readRuns(onode, first, runs, whole(), what)
  }
  async #readRuns(onode: Onode, first: number, runs: readonly PlacedRun[], buffer: Uint8Array, what: () => string): Promise<Uint8Array> {
    for (let at = 0; at < runs.length; at += 16) {
      await Promise.all(
        runs.slice(at, at + 16).map(async (one) => {
          const bytes = await this.#readRun(onode, first + one.at, one.run, what)
          buffer.set(bytes, one.at * blockBytes)
          releaseBuffer(bytes)
        }),
      )
    }
    return buffer
  }

  async #readRun(onode: Onode, first: number, { start, count }: Run, what: () => string): Promise<Uint8Array> {
    const bytes = await this.file.read(start, count)
    const sums = hashPieces(bytes)
    for (let i = 0; i < count; i++) {
      if ((i + 1) * blockBytes > bytes.length || sums[i] !== onode.checksums[first + i]) throw mismatch(what(), first + i, start + i)
    }
    if (count >= NOTED_BLOCKS_MIN) noteSums(bytes, sums)
    return markExclusive(bytes)
  }
}

export class DamagedBlock extends Damage {}
const mismatch = (what: string, at: number, block: number): DamagedBlock =>
  new DamagedBlock(`checksum mismatch in object ${what} at offset ${at * blockBytes} (block ${block})`)
