// StoreState: the shared state of a mounted block store, including space, collections, totals and the changes since the last checkpoint.

import { pb } from '../../../proto/mod.ts'
import {
  allocateForDisk,
  type Chunks,
  hashPieces,
  type Logger,
  type MaybePromise,
  markExclusive,
  noteSums,
  reportedElsewhere,
} from '../../base/mod.ts'
import { Damage } from '../damage.ts'
import type { HeldBlocks } from '../types.ts'
import { type Allocator, LARGE_BLOCKS, type Run } from './allocator.ts'
import type { BlockFile } from './block-file.ts'
import { OnodeCache } from './cache.ts'
import { blocksOf } from './checksum.ts'
import { BlockCopies } from './copies.ts'
import { type DeferredBlock, DeferredBlocks } from './deferred-blocks.ts'
import type { BinaryKey } from './keys.ts'
import type { KeyRange, KvView } from './kv-view.ts'
import { BLOCK_BYTES, type StoreTunables } from './layout.ts'
import { BlockLeases } from './leases.ts'
import type { Onode } from './onode.ts'
import type { Collection, PartRange } from './parts.ts'
import type { Usage } from './summary/records.ts'
import { Summary } from './summary/summary.ts'
import type { Superblock } from './superblock.ts'

export interface StoreTotals {
  nextId: number
  objects: number
  blocks: number
}
/** @param summarySum is given only by a checkpoint that has kept the summary current. */
export const encodeTotals = ({ nextId, objects, blocks }: StoreTotals, summarySum?: number): Uint8Array =>
  pb.StoreStats.encode({ nextId, objects, blocks, summarySum: summarySum ?? null })

/** The effects of the transactions between two checkpoints, other than their records (kv-view.ts, cache.ts). */
export class Generation {
  readonly blocks: DeferredBlocks
  /** The blocks that no object maps any more. A replay may need them until the checkpoint. */
  freed: number[] = []
  /** The key ranges to delete. No key in them is ever reused. */
  readonly ranges: KeyRange[] = []
  /** The approximate memory usage of this generation's records. */
  bytes = 0

  constructor(before?: Generation) {
    this.blocks = new DeferredBlocks(before?.blocks)
  }
}

/** The part of an onode that a read needs. */
interface BlockMap {
  readonly mapped: number
  readonly map: ArrayLike<number>
  readonly checksums: ArrayLike<number>
}

/** `at` is the run's offset in blocks from the start of the read. */
interface PlacedRun {
  readonly at: number
  readonly run: Run
}

/** The bounds of the preallocated zeros, which otherwise amount to half the size of the data. */
const AHEAD_BLOCKS_MIN = 512
const AHEAD_BLOCKS_MAX = 8192
const LEASED_RUN_BLOCKS_MIN = 4
/** The messenger does not reuse the checksums of smaller reads. */
const NOTED_BLOCKS_MIN = 8

export class StoreState {
  readonly superblock: Superblock
  readonly tunables: StoreTunables
  readonly log: Logger
  readonly file: BlockFile
  readonly view: KvView
  readonly cache: OnodeCache
  readonly allocator: Allocator
  readonly leases: BlockLeases
  readonly totals: StoreTotals
  readonly summary: Summary
  readonly copies: BlockCopies = new BlockCopies(this)
  /** The reference count of each block that more than one object maps. */
  readonly shared: Map<number, number>
  /** The reference count of each omap layer. */
  readonly omapUsers: Map<number, number>
  readonly collections = new Map<string, Collection>()
  /** The ranges that belong to no collection and have not been purged yet. */
  readonly garbage: PartRange[] = []
  /** The objects whose omap layers still have to be copied up. */
  readonly layered: Set<BinaryKey>
  /** During a relocation, the blocks that were read for a copy. A block leaves the set when it is overwritten or freed. */
  copiedBlocks: Set<number> | undefined
  /** The bytes written to omaps since the store was opened or last compacted. */
  omapWrittenBytes = 0
  /** The number of checkpoints completed since the store was opened. */
  checkpoints = 0
  /** The key of the last checkpoint's marker. */
  marker: BinaryKey | undefined
  open = new Generation()
  /** The previous generation, while its checkpoint is being written. */
  closed: Generation | undefined

  constructor(parts: Usage & Pick<StoreState, 'superblock' | 'tunables' | 'log' | 'file' | 'view' | 'totals'>) {
    this.superblock = parts.superblock
    this.tunables = parts.tunables
    this.log = parts.log
    this.file = parts.file
    this.view = parts.view
    this.cache = new OnodeCache(parts.view, parts.tunables.cacheBytes)
    this.allocator = parts.allocator
    this.leases = new BlockLeases(parts.allocator)
    this.totals = parts.totals
    this.shared = parts.shared
    this.omapUsers = parts.omapUsers
    this.layered = parts.layered
    this.summary = new Summary(parts.view, parts.shared, parts.log)
  }

  newId(): number {
    return this.totals.nextId++
  }

  closeGeneration(): Generation {
    this.closed = this.open
    this.open = new Generation(this.closed)
    return this.closed
  }
  /** The number of blocks that pending checkpoints will free, or that only leases retain. */
  get freedBlocks(): number {
    return this.open.freed.length + (this.closed?.freed.length ?? 0) + this.leases.retainedBlocks
  }
  /** Returns a block that waits in memory for a checkpoint. */
  deferred(block: number): DeferredBlock | undefined {
    return this.open.blocks.get(block) ?? this.closed?.blocks.get(block)
  }

  /** The number of blocks of zeros that small writes keep ahead of the data. */
  get zerosAhead(): number {
    const most = this.allocator.prefersHoles ? AHEAD_BLOCKS_MIN : AHEAD_BLOCKS_MAX
    return Math.min(Math.max(this.totals.blocks >> 1, AHEAD_BLOCKS_MIN), most, (2 * this.superblock.logBytes) / BLOCK_BYTES)
  }
  /** Preallocates zeros if necessary when `count` blocks are allocated. */
  keepZerosAhead(count: number): void {
    const { allocator } = this
    if (count >= LARGE_BLOCKS || !allocator.prefersEnd(Math.max(count, LARGE_BLOCKS / 4))) return
    const ahead = this.zerosAhead
    this.file.keepAhead(allocator.highWater + (ahead >> 1), allocator.highWater + ahead)
  }

  /** Starts writing whole blocks to free runs. Reads of those blocks wait for the write. The commit handles any error. */
  writeRuns(runs: readonly Run[], whole: Chunks): Promise<unknown> {
    let at = 0
    const writes = runs.map(({ start, count }) => {
      at += count
      return this.file.write(start, count, runs.length === 1 ? whole : blocksOf(whole, at - count, count), true)
    })
    const written = writes.length === 1 ? (writes[0] as Promise<void>) : Promise.all(writes)
    written.catch(reportedElsewhere)
    return written
  }

  /** Leases the blocks of a range, unless the file does not have all of them yet, or they are too scattered to be read one run at a time. */
  lease(onode: Onode, offset: number, length: number): HeldBlocks | undefined {
    const [first, end] = [Math.floor(offset / BLOCK_BYTES), Math.ceil((offset + length) / BLOCK_BYTES)]
    if (end > onode.mapped) return undefined
    const hasDeferred = this.open.blocks.size > 0 || this.closed !== undefined
    const runs: { start: number; count: number }[] = []
    const sums = new Uint32Array(end - first)
    let run = { start: 0, count: 0 }
    for (let at = first; at < end; at++) {
      const block = onode.map[at] as number
      if (block === 0 || (hasDeferred && this.deferred(block))) return undefined
      if (block !== run.start + run.count) {
        run = { start: block, count: 0 }
        runs.push(run)
      }
      run.count++
      sums[at - first] = onode.checksums[at] as number
    }
    if (runs.length > 1 + sums.length / LEASED_RUN_BLOCKS_MIN || runs.some((one) => this.file.isWriting(one))) return undefined
    return { length, runs, sums, release: this.leases.add(runs) }
  }

  /** Reads and verifies blocks of an object. @throws DamagedBlock; SepiolaError EIO if the disk as a whole cannot be read. */
  readBlocks(onode: BlockMap, first: number, count: number, what: () => string): MaybePromise<Uint8Array> {
    const runs: PlacedRun[] = []
    let out: Uint8Array | undefined
    const whole = (): Uint8Array => (out ??= allocateForDisk(count * BLOCK_BYTES))
    for (let i = 0; i < count; i++) {
      const block = first + i < onode.mapped ? (onode.map[first + i] as number) : 0
      if (block === 0) {
        whole().fill(0, i * BLOCK_BYTES, (i + 1) * BLOCK_BYTES)
        continue
      }
      const pending = this.deferred(block)
      if (pending) {
        // A mismatch here means that a damaged block was partly overwritten.
        if (pending.checksum !== onode.checksums[first + i]) throw mismatch(what(), first + i, block)
        whole().set(pending.bytes, i * BLOCK_BYTES)
        continue
      }
      const last = runs[runs.length - 1]
      if (last && last.at + last.run.count === i && last.run.start + last.run.count === block) {
        runs[runs.length - 1] = { at: last.at, run: { start: last.run.start, count: last.run.count + 1 } }
      } else runs.push({ at: i, run: { start: block, count: 1 } })
    }
    if (runs.length === 0) return markExclusive(whole())
    const only = runs[0]
    if (only?.run.count === count) return this.#readWhole(onode, first, only.run, what)
    return this.#readRuns(onode, first, runs, out === undefined, whole(), what)
  }

  async #readWhole(onode: BlockMap, first: number, run: Run, what: () => string): Promise<Uint8Array> {
    const bytes = await this.file.read(run.start, run.count, refuseUnreadable(what, first, run))
    const sums = verifiedSums(bytes, onode, first, run, what)
    if (run.count >= NOTED_BLOCKS_MIN) noteSums(bytes, sums)
    return markExclusive(bytes)
  }

  /** Reads each run into its place in the buffer. @param isCovered the runs fill the buffer, so the checksums of all blocks are known. */
  async #readRuns(
    onode: BlockMap,
    first: number,
    runs: readonly PlacedRun[],
    isCovered: boolean,
    buffer: Uint8Array,
    what: () => string,
  ): Promise<Uint8Array> {
    const sums = new Uint32Array(buffer.length / BLOCK_BYTES)
    const read = async ({ at, run }: PlacedRun): Promise<void> => {
      const place = buffer.subarray(at * BLOCK_BYTES, (at + run.count) * BLOCK_BYTES)
      const bytes = await this.file.read(run.start, run.count, refuseUnreadable(what, first + at, run), place)
      sums.set(verifiedSums(bytes, onode, first + at, run, what), at)
      if (bytes !== place) place.set(bytes)
    }
    for (let at = 0; at < runs.length; at += 16) await Promise.all(runs.slice(at, at + 16).map(read))
    if (isCovered && sums.length >= NOTED_BLOCKS_MIN) noteSums(buffer, sums)
    return markExclusive(buffer)
  }
}

/** Returns the checksums of a run's bytes, whose first block is block `first` of the object. @throws DamagedBlock. */
function verifiedSums(bytes: Uint8Array, onode: BlockMap, first: number, { start, count }: Run, what: () => string): Uint32Array {
  const sums = hashPieces(bytes)
  for (let i = 0; i < count; i++) {
    if ((i + 1) * BLOCK_BYTES <= bytes.length && sums[i] === onode.checksums[first + i]) continue
    const error = mismatch(what(), first + i, start + i)
    error.found = Uint8Array.from(bytes.subarray(i * BLOCK_BYTES, (i + 1) * BLOCK_BYTES))
    throw error
  }
  return sums
}

/** A block that does not match its checksum, or that is stored in a bad sector. */
export class DamagedBlock extends Damage {
  /** The block's position in its object. */
  readonly index: number
  /** What the disk returned, if anything. */
  found: Uint8Array | undefined

  constructor(message: string, index: number) {
    super(message)
    this.index = index
  }
}
const refuseUnreadable =
  (what: () => string, first: number, { start }: Run) =>
  (block: number): never => {
    const at = first + block - start
    throw new DamagedBlock(`the disk cannot read object ${what()} at offset ${at * BLOCK_BYTES} (block ${block})`, at)
  }
const mismatch = (what: string, at: number, block: number): DamagedBlock =>
  new DamagedBlock(`checksum mismatch in object ${what} at offset ${at * BLOCK_BYTES} (block ${block})`, at)
