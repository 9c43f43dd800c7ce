// BlockChanges: the data blocks that one execution allocates, frees and shares. A write becomes a span (span.ts), which is then mapped. A
// replayed record already has its spans. It works on the execution's own onode copies. The only shared state that it changes before
// `accept` is the allocator, and `abort` reverts that.
import { assert, type Chunks, chunksLength, type MaybePromise, reportedElsewhere, SepiolaError, whenReady } from '../../base/mod.ts'
import { numbersOf, type Run } from './allocator.ts'
import { objectName } from './cache.ts'
import { blocksOf, splitBlocks } from './checksum.ts'
import type { DeferredBlock } from './deferred-blocks.ts'
import type { BinaryKey } from './keys.ts'
import { BLOCK_BYTES, SHARD_BLOCKS } from './layout.ts'
import { type Onode, reserveMap } from './onode.ts'
import { loggedSpan, padded, placedSpan, type Span, ZERO_BLOCK as zeros } from './span.ts'
import type { StagedBlocks } from './staged.ts'
import { DamagedBlock, type StoreState } from './state.ts'

interface DirectWrite {
  readonly runs: readonly Run[]
  readonly whole: Chunks
}
/** A mapped part of an object's data. `at` is relative to the start of the read. */
export interface Part {
  readonly at: number
  readonly bytes: Uint8Array
}

const NO_SHARDS: readonly number[] = []
const NO_RUNS: readonly Run[] = []

export class BlockChanges {
  readonly #state: StoreState
  /** Makes the blocks that earlier transactions have freed available again. */
  readonly #reclaim: (() => Promise<void>) | undefined
  readonly #keyOf: (onode: Onode) => BinaryKey
  /** No block from here on is overwritten in place. A block that changes all the time would otherwise keep the file from shrinking. */
  readonly #ceiling: number
  /** The spans of the ops that have run so far. */
  readonly spans: Span[] = []
  /** The index of the current op. */
  op = 0
  loggedBlocks = 0
  readonly #deferred = new Map<number, DeferredBlock>()
  /** The direct writes to start when the execution is accepted. */
  readonly #placed: DirectWrite[] = []
  readonly #allocated: Run[] = []
  readonly #freed: number[] = []
  /** The blocks that have gained their first reference. */
  readonly #taken: number[] = []
  // Most transactions need none of these, so they are created lazily.
  #dirty: Map<number, Set<number>> | undefined // onode id -> shards
  #refs: Map<number, number> | undefined
  #leased: Set<number> | undefined
  /** The damaged blocks that this transaction partly overwrites. */
  #damaged: Set<number> | undefined

  constructor(state: StoreState, reclaim: (() => Promise<void>) | undefined, keyOf: (onode: Onode) => BinaryKey) {
    this.#state = state
    this.#reclaim = reclaim
    this.#keyOf = keyOf
    this.#ceiling = state.allocator.ceiling
  }

  /** Returns the onode's shards, other than the first, whose records must be rewritten. */
  dirtyShards(onode: Onode): Iterable<number> {
    return this.#dirty?.get(onode.id) ?? NO_SHARDS
  }

  abort(): void {
    for (const { start, count } of this.#allocated) this.#state.allocator.free(start, count)
  }

  /** Applies the changes to the state and starts the direct writes. @returns a promise for those writes, if there are any. */
  accept(): Promise<unknown> | undefined {
    const state = this.#state
    const { blocks, freed } = state.open
    this.#refs?.forEach((refs, block) => {
      if (refs > 1) state.shared.set(block, refs)
      else state.shared.delete(block)
      state.summary.noteShared(block)
    })
    this.#dirty?.forEach((shards, id) => {
      state.cache.changeShards(id, shards)
    })
    this.#deferred.forEach((block, number) => {
      blocks.set(number, block)
    })
    for (const block of this.#freed) {
      blocks.delete(block)
      freed.push(block)
    }
    const copied = state.copiedBlocks
    if (copied?.size) for (const block of [...this.#deferred.keys(), ...this.#freed]) copied.delete(block)
    state.totals.blocks += this.#taken.length - this.#freed.length
    state.summary.flip(this.#taken)
    state.summary.flip(this.#freed)
    if (this.#placed.length === 0) return undefined
    const written = Promise.all(this.#placed.map(({ runs, whole }) => state.writeRuns(runs, whole)))
    written.catch(reportedElsewhere) // the commit handles the error
    return written
  }

  /** Writes a record that is too large for the log to its own blocks. The next checkpoint frees them. */
  async spill(record: Uint8Array): Promise<Span> {
    const whole = padded([record], record.length)
    const runs = await this.#allocate(Math.ceil(record.length / BLOCK_BYTES))
    this.#placed.push({ runs, whole })
    for (const block of numbersOf(runs)) {
      this.#freed.push(block)
      this.#taken.push(block)
    }
    return placedSpan(0, 0, record.length, whole, runs)
  }

  /** Adds a reference to each block of a cloned onode. */
  share(copy: Onode): void {
    for (let block = 0; block < copy.mapped; block++) {
      const number = copy.map[block] as number
      if (number === 0) continue
      this.#setRefs(number, this.refsOf(number) + 1)
      this.#touch(copy, block)
    }
  }
  /** Replaces one block of an onode with a copy, which `adopt` must account for. */
  relocate(onode: Onode, index: number, copy: number): void {
    this.#drop(onode.map[index] as number)
    this.#map(onode, index, copy, onode.checksums[index] as number)
  }
  /** Accounts for a block that was allocated elsewhere and is now mapped by `refs` objects. */
  adopt(block: number, refs: number): void {
    if (refs > 1) this.#setRefs(block, refs)
    this.#taken.push(block)
  }
  /** Releases all blocks of an onode that is being removed. */
  dropAll(onode: Onode): void {
    for (let block = 0; block < onode.mapped; block++) this.#drop(onode.map[block] as number)
  }

  /** Reads the mapped parts of [offset, offset+length). */
  async readParts(onode: Onode, offset: number, length: number): Promise<Part[]> {
    const parts: Part[] = []
    for (let at = offset; at < offset + length; ) {
      const block = Math.floor(at / BLOCK_BYTES)
      const next = Math.min((block + 1) * BLOCK_BYTES, offset + length)
      if (block < onode.mapped && onode.map[block] !== 0) {
        const bytes = (await this.#readBlock(onode, block)).subarray(at - block * BLOCK_BYTES, next - block * BLOCK_BYTES)
        parts.push({ at: at - offset, bytes })
      }
      at = next
    }
    return parts
  }
  /** Replaces [offset, offset+length) with the given parts and the holes between them. */
  async writeParts(onode: Onode, offset: number, length: number, parts: readonly Part[]): Promise<void> {
    await this.zero(onode, offset, length)
    for (let i = 0; i < parts.length; ) {
      const { at } = parts[i] as Part
      const chunks: Uint8Array[] = []
      let bytes = 0
      for (; i < parts.length && parts[i]?.at === at + bytes; i++) {
        chunks.push((parts[i] as Part).bytes)
        bytes += (parts[i] as Part).bytes.length
      }
      await this.write(onode, offset + at, chunks, bytes)
    }
  }

  refsOf(block: number): number {
    return this.#refs?.get(block) ?? this.#state.shared.get(block) ?? 1
  }
  #setRefs(block: number, refs: number): void {
    this.#refs ??= new Map()
    this.#refs.set(block, refs)
  }
  #drop(block: number): void {
    if (block === 0) return
    const refs = this.refsOf(block) - 1
    assert(refs >= 0, 'a released block has a reference')
    if (refs > 0 || this.#refs?.has(block)) this.#setRefs(block, refs)
    if (refs === 0) this.#freed.push(block)
  }
  #touch(onode: Onode, block: number): void {
    const shard = (block / SHARD_BLOCKS) | 0
    if (shard === 0) return
    this.#dirty ??= new Map()
    const dirty = this.#dirty.get(onode.id)
    if (dirty) dirty.add(shard)
    else this.#dirty.set(onode.id, new Set([shard]))
  }
  #map(onode: Onode, block: number, number: number, checksum: number): void {
    onode.blocks += (number === 0 ? 0 : 1) - (onode.map[block] === 0 ? 0 : 1)
    onode.map[block] = number
    onode.checksums[block] = checksum
    this.#touch(onode, block)
  }

  #allocate(count: number): MaybePromise<readonly Run[]> {
    return this.#canTake(count) ? this.#take(count) : this.#allocateLater(count)
  }
  #canTake(count: number): boolean {
    const { allocator, file } = this.#state
    return count <= allocator.freeBlocks && file.hasGrantedSpace(count)
  }
  /** Tries three sources in order: the file system's spare space, blocks that a checkpoint frees, and leased blocks with the headroom. */
  async #allocateLater(count: number): Promise<readonly Run[]> {
    const { allocator, file, leases } = this.#state
    for (const source of ['spare', 'freed', 'any']) {
      if (source === 'freed') await this.#reclaim?.()
      if (source === 'any') leases.revoke()
      // Loop, because staged writes may take the blocks in the meantime.
      while (count <= allocator.freeBlocks && (await file.requestSpace(count, source === 'any'))) {
        if (this.#canTake(count)) return this.#take(count)
      }
    }
    throw count > allocator.freeBlocks ? this.#full(count) : new SepiolaError('ENOSPC', 'the file system that holds the store is full')
  }
  #take(count: number): readonly Run[] {
    const runs = this.#state.allocator.allocate(count) as Run[]
    for (const run of runs) this.#allocated.push(run)
    this.#state.keepZerosAhead(count)
    return runs
  }
  #full(count: number): SepiolaError {
    return new SepiolaError('ENOSPC', `the store is full: ${count} blocks wanted, ${this.#state.allocator.freeBlocks} free`)
  }

  write(onode: Onode, offset: number, data: Chunks, length: number, staged?: StagedBlocks): MaybePromise<void> {
    if (length === 0) return staged?.release()
    const end = offset + length
    const whole = offset % BLOCK_BYTES === 0 && (end % BLOCK_BYTES === 0 || end >= onode.size)
    const runs = whole ? staged?.take() : undefined
    if (staged && runs) {
      const span = { op: this.op, first: offset / BLOCK_BYTES, end, sums: staged.sums, runs, blocks: undefined, damaged: undefined }
      for (const run of runs) this.#allocated.push(run)
      this.spans.push(span)
      return this.#mapSpan(onode, span, NO_RUNS)
    }
    // Staged blocks are usable only once, and only for a write that needs no old data.
    staged?.release()
    if (staged && chunksLength(data) !== length) throw new SepiolaError('EINVAL', 'a write has neither its data nor usable staged blocks')
    if (!whole) return this.#writeParted(onode, offset, data, length)
    return this.#writeWhole(onode, offset / BLOCK_BYTES, Math.ceil(length / BLOCK_BYTES), padded(data, length), end)
  }

  /** Handles a write that covers its first or last block only partly (read-modify-write). */
  async #writeParted(onode: Onode, offset: number, data: Chunks, length: number): Promise<void> {
    const end = offset + length
    const first = Math.floor(offset / BLOCK_BYTES)
    const count = Math.ceil(end / BLOCK_BYTES) - first
    const head = offset % BLOCK_BYTES
    const tail = count * BLOCK_BYTES - head - length
    const span: Uint8Array[] = []
    const damaged = new Set<number>()
    let firstBlock: Uint8Array | undefined
    if (head > 0) {
      firstBlock = await this.#oldBlock(onode, first, damaged)
      span.push(firstBlock.subarray(0, head))
    }
    for (const chunk of data) span.push(chunk)
    if (tail > 0) {
      const keeps = end < onode.size
      const lastBlock = !keeps ? zeros : count === 1 && firstBlock ? firstBlock : await this.#oldBlock(onode, first + count - 1, damaged)
      span.push(lastBlock.subarray(BLOCK_BYTES - tail))
    }
    await this.#writeWhole(onode, first, count, span, end, damaged.size > 0 ? [...damaged].map((block) => block - first) : undefined)
  }

  /** Writes whole blocks. A small write goes through the log, and a large one goes directly to free blocks. */
  #writeWhole(onode: Onode, first: number, count: number, whole: Chunks, end: number, damaged?: number[]): MaybePromise<void> {
    const { deferredMaxBytes, deferredMaxTransactionBytes } = this.#state.tunables
    const map = (span: Span, fresh: readonly Run[]): void => {
      span.damaged = damaged
      this.spans.push(span)
      this.#mapSpan(onode, span, fresh)
    }
    if (count * BLOCK_BYTES <= deferredMaxBytes && (this.loggedBlocks + count) * BLOCK_BYTES <= deferredMaxTransactionBytes) {
      this.loggedBlocks += count
      const fresh = this.#freshFor(onode, first, count)
      return whenReady(fresh === 0 ? NO_RUNS : this.#allocate(fresh), (runs) => map(loggedSpan(this.op, first, end, whole), runs))
    }
    return whenReady(this.#allocate(count), (runs) => {
      this.#placed.push({ runs, whole })
      map(placedSpan(this.op, first, end, whole, runs), NO_RUNS)
    })
  }

  /** Maps a span of a record that is already logged. Its space was reserved when it was logged. */
  redo(onode: Onode, span: Span): void {
    const fresh = span.blocks ? this.#freshFor(onode, span.first, span.blocks.length) : 0
    const runs = fresh === 0 ? NO_RUNS : this.#state.allocator.allocate(fresh)
    if (!runs) throw this.#full(fresh)
    this.#mapSpan(onode, span, runs)
  }

  /** Returns the number of logged blocks that need a new location. A block that only this object uses is overwritten in place. */
  #freshFor(onode: Onode, first: number, count: number): number {
    let fresh = 0
    for (let i = 0; i < count; i++) if (!this.#isOwn(onode, first + i)) fresh++
    return fresh
  }
  #isOwn(onode: Onode, block: number): boolean {
    const number = block < onode.mapped ? (onode.map[block] as number) : 0
    return number !== 0 && number < this.#ceiling && this.refsOf(number) === 1 && !this.#isLeased(number)
  }

  /** The answer must not change while the transaction waits for the space that it has computed from it. */
  #isLeased(block: number): boolean {
    if (this.#state.leases.has(block)) this.#leased = (this.#leased ?? new Set()).add(block)
    return this.#leased?.has(block) === true
  }

  /** @param fresh the new locations for the logged blocks that need one. */
  #mapSpan(onode: Onode, { first, end, sums, runs: placed, blocks, damaged }: Span, fresh: readonly Run[]): void {
    const runs = placed ?? fresh
    reserveMap(onode, first + sums.length)
    let run = 0
    let used = 0
    for (let i = 0; i < sums.length; i++) {
      let number = onode.map[first + i] as number
      if (placed || !this.#isOwn(onode, first + i)) {
        this.#drop(number)
        if (used === (runs[run] as Run).count) {
          run++
          used = 0
        }
        number = (runs[run] as Run).start + used++
        this.#taken.push(number)
      }
      const checksum = sums[i] as number
      this.#damaged?.delete(number)
      if (blocks) this.#deferred.set(number, { bytes: blocks[i] as Uint8Array, checksum })
      this.#map(onode, first + i, number, checksum)
    }
    onode.mapped = Math.max(onode.mapped, first + sums.length)
    onode.size = Math.max(onode.size, end)
    if (damaged) for (const i of damaged) this.#keepDamaged(onode, first + i)
  }

  /**
   * Reads a block that a write covers only partly. A damaged block is added to `damaged`. The transaction continues, and the block stays
   * damaged.
   */
  async #oldBlock(onode: Onode, block: number, damaged: Set<number>): Promise<Uint8Array> {
    try {
      return await this.#readBlock(onode, block)
    } catch (error) {
      if (!(error instanceof DamagedBlock)) throw error
      damaged.add(block)
      return zeros
    }
  }
  /** Inverts the checksum of a partly overwritten damaged block, so that reads fail until the whole block is rewritten. */
  #keepDamaged(onode: Onode, block: number): void {
    this.#damaged ??= new Set()
    this.#damaged.add(onode.map[block] as number)
    onode.checksums[block] = ~(onode.checksums[block] as number) >>> 0
  }

  /** Reads one block of the object as this transaction sees it. A hole reads as zeros. */
  async #readBlock(onode: Onode, block: number): Promise<Uint8Array> {
    const number = block < onode.mapped ? (onode.map[block] as number) : 0
    if (number === 0) return zeros
    const name = (): string => objectName(this.#keyOf(onode))
    if (this.#damaged?.has(number)) throw new DamagedBlock(`block ${block} of ${name()} is damaged`, block)
    const mine = this.#deferred.get(number)
    if (mine) return mine.bytes
    for (const { runs, whole } of this.#placed) {
      let at = 0
      for (const { start, count } of runs) {
        if (number >= start && number < start + count) return splitBlocks(blocksOf(whole, at + number - start, 1))[0] as Uint8Array
        at += count
      }
    }
    try {
      return await this.#state.readBlocks(onode, block, 1, name)
    } catch (error) {
      if (!(error instanceof DamagedBlock) || !this.#state.copies.restore(this.#keyOf(onode), onode, error)) throw error
      return this.#state.readBlocks(onode, block, 1, name)
    }
  }
  /** Unmaps blocks [from, to). */
  #punch(onode: Onode, from: number, to: number): void {
    for (let block = from; block < Math.min(to, onode.mapped); block++) {
      const number = onode.map[block] as number
      if (number === 0) continue
      this.#drop(number)
      this.#map(onode, block, 0, 0)
    }
    while (onode.mapped > 0 && onode.map[onode.mapped - 1] === 0) onode.mapped--
  }

  /** Replays `zero` without the partly changed blocks, for which the record has spans. `redoTruncate` does the same for `truncate`. */
  redoZero(onode: Onode, offset: number, length: number): void {
    if (length === 0) return
    this.#punch(onode, Math.ceil(offset / BLOCK_BYTES), Math.floor((offset + length) / BLOCK_BYTES))
    onode.size = Math.max(onode.size, offset + length)
  }
  redoTruncate(onode: Onode, size: number): void {
    this.#punch(onode, Math.ceil(size / BLOCK_BYTES), onode.mapped)
    onode.size = size
  }

  /** Zeros part of one block, if the block is mapped. */
  async #zeroPart(onode: Onode, from: number, to: number): Promise<void> {
    const block = Math.floor(from / BLOCK_BYTES)
    if (from >= to || block >= onode.mapped || onode.map[block] === 0) return
    const { size } = onode
    await this.write(onode, from, [zeros.subarray(0, to - from)], to - from)
    onode.size = size
  }

  zero(onode: Onode, offset: number, length: number): MaybePromise<void> {
    if (length === 0) return
    const end = offset + length
    return whenReady(this.#unmap(onode, offset, Math.min(end, onode.mapped * BLOCK_BYTES)), () => {
      onode.size = Math.max(onode.size, end)
    })
  }

  #unmap(onode: Onode, from: number, to: number): MaybePromise<void> {
    return from < to ? this.#unmapSome(onode, from, to) : undefined
  }
  async #unmapSome(onode: Onode, from: number, to: number): Promise<void> {
    const firstWhole = Math.ceil(from / BLOCK_BYTES)
    const lastWhole = Math.floor(to / BLOCK_BYTES)
    if (firstWhole > lastWhole) return this.#zeroPart(onode, from, to)
    await this.#zeroPart(onode, from, firstWhole * BLOCK_BYTES)
    await this.#zeroPart(onode, lastWhole * BLOCK_BYTES, to)
    this.#punch(onode, firstWhole, lastWhole)
  }

  truncate(onode: Onode, size: number): MaybePromise<void> {
    const cut = size < onode.size ? this.#unmap(onode, size, Math.max(onode.mapped * BLOCK_BYTES, size)) : undefined
    return whenReady(cut, () => {
      onode.size = size
    })
  }
}
