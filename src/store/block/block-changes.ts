// The data blocks of one execution: those that it takes, frees and shares. A write becomes a span (span.ts), which is then mapped; of a record
// that is done again the spans are there already. Works on the execution's own copies of onodes; of the state only the allocator is changed,
// and given back by `abort`.
import { assert, type Chunks, type MaybePromise, SepiolaError, whenReady } from '../../base/mod.ts'
import { numbersOf, type Run } from './allocator.ts'
import { blocksOf, splitBlocks } from './checksum.ts'
import type { DeferredBlock } from './deferred-blocks.ts'
import { blockBytes, shardBlocks } from './layout.ts'
import { type Onode, reserveMap } from './onode.ts'
import { loggedSpan, padded, placedSpan, type Span, zeroBlock as zeros } from './span.ts'
import type { StagedBlocks } from './staged.ts'
import { DamagedBlock, type StoreState } from './state.ts'

interface DirectWrite {
  readonly runs: readonly Run[]
  readonly whole: Chunks
}
/** A mapped part of an object's data, by its distance from where reading began. */
export interface Part {
  readonly at: number
  readonly bytes: Uint8Array
}

const noShards: readonly number[] = []
const noRuns: readonly Run[] = []

export class BlockChanges {
  readonly #state: StoreState
  /** Makes the space of earlier transactions' freed blocks usable. */
  readonly #reclaim: (() => Promise<void>) | undefined
  readonly #nameOf: (onode: Onode) => string
  /** Made by the ops that have been run. */
  readonly spans: Span[] = []
  /** Which op is being run. */
  op = 0
  loggedBlocks = 0
  readonly #deferred = new Map<number, DeferredBlock>()
  /** To be written when this is accepted. */
  readonly #placed: DirectWrite[] = []
  readonly #allocated: Run[] = []
  readonly #freed: number[] = []
  #taken = 0
  // Most transactions need none of these: they are made when something goes in.
  #dirty: Map<number, Set<number>> | undefined // onode id -> shards
  #refs: Map<number, number> | undefined
  /** Blocks that this transaction changes in part and that were damaged. */
  #damaged: Set<number> | undefined

  constructor(state: StoreState, reclaim: (() => Promise<void>) | undefined, nameOf: (onode: Onode) => string) {
    this.#state = state
    this.#reclaim = reclaim
    this.#nameOf = nameOf
  }

  /** Shards of this onode, beside the first, whose records must be written anew. */
  dirtyShards(onode: Onode): Iterable<number> {
    return this.#dirty?.get(onode.id) ?? noShards
  }

  abort(): void {
    for (const { start, count } of this.#allocated) this.#state.allocator.free(start, count)
  }

  /** Takes the changes over into the state, and starts writing what is placed. @returns when that has ended. */
  accept(): Promise<unknown> | undefined {
    const state = this.#state
    const { blocks, freed } = state.open
    this.#refs?.forEach((refs, block) => {
      if (refs > 1) state.shared.set(block, refs)
      else state.shared.delete(block)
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
    state.totals.blocks += this.#taken - this.#freed.length
    if (this.#placed.length === 0) return undefined
    const written = Promise.all(this.#placed.map(({ runs, whole }) => state.writeRuns(runs, whole)))
    written.catch(() => {}) // whoever commits this looks at it
    return written
  }

  /** Puts a record that is too large for the log into blocks of its own, which are free again with the next checkpoint. */
  async spill(record: Uint8Array): Promise<Span> {
    const whole = padded([record], record.length)
    const runs = await this.#allocate(Math.ceil(record.length / blockBytes))
    this.#placed.push({ runs, whole })
    for (const block of numbersOf(runs)) {
      this.#freed.push(block)
      this.#taken++
    }
    return placedSpan(0, 0, record.length, whole, runs)
  }

  /** The copy of an onode maps the same blocks as the original. */
  share(copy: Onode): void {
    for (let block = 0; block < copy.mapped; block++) {
      const number = copy.map[block] as number
      if (number === 0) continue
      this.#setRefs(number, this.#refsOf(number) + 1)
      this.#touch(copy, block)
    }
  }
  /** The onode goes. */
  dropAll(onode: Onode): void {
    for (let block = 0; block < onode.mapped; block++) this.#drop(onode.map[block] as number)
  }

  /** The mapped parts of [offset, offset+length). */
  async readParts(onode: Onode, offset: number, length: number): Promise<Part[]> {
    const parts: Part[] = []
    for (let at = offset; at < offset + length; ) {
      const block = Math.floor(at / blockBytes)
      const next = Math.min((block + 1) * blockBytes, offset + length)
      if (block < onode.mapped && onode.map[block] !== 0) {
        const bytes = (await this.#readBlock(onode, block)).subarray(at - block * blockBytes, next - block * blockBytes)
        parts.push({ at: at - offset, bytes })
      }
      at = next
    }
    return parts
  }
  /** Replaces [offset, offset+length) by parts and holes. */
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

  #refsOf(block: number): number {
    return this.#refs?.get(block) ?? this.#state.shared.get(block) ?? 1
  }
  #setRefs(block: number, refs: number): void {
    this.#refs ??= new Map()
    this.#refs.set(block, refs)
  }
  #drop(block: number): void {
    if (block === 0) return
    const refs = this.#refsOf(block) - 1
    assert(refs >= 0, 'a block has users to lose')
    if (refs > 0 || this.#refs?.has(block)) this.#setRefs(block, refs)
    if (refs === 0) this.#freed.push(block)
  }
  #touch(onode: Onode, block: number): void {
    const shard = (block / shardBlocks) | 0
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
  /** In this order: the file system's spare space, blocks that a checkpoint frees, the file system's headroom. */
  async #allocateLater(count: number): Promise<readonly Run[]> {
    const { allocator, file } = this.#state
    for (const mayUseHeadroom of [false, true]) {
      if (mayUseHeadroom) await this.#reclaim?.()
      // A loop, because staged data may take blocks meanwhile.
      while (count <= allocator.freeBlocks && (await file.requestSpace(count, mayUseHeadroom))) {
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
    const whole = offset % blockBytes === 0 && (end % blockBytes === 0 || end >= onode.size)
    if (!whole) return this.#writeParted(onode, offset, data, length, staged)
    return this.#writeWhole(onode, offset / blockBytes, Math.ceil(length / blockBytes), padded(data, length), end, undefined, staged)
  }

  /** Keeps parts of the first or the last block. */
  async #writeParted(onode: Onode, offset: number, data: Chunks, length: number, staged?: StagedBlocks): Promise<void> {
    const end = offset + length
    const first = Math.floor(offset / blockBytes)
    const count = Math.ceil(end / blockBytes) - first
    const head = offset % blockBytes
    const tail = count * blockBytes - head - length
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
      span.push(lastBlock.subarray(blockBytes - tail))
    }
    // What was staged fits only where it would be written as it is.
    staged?.release()
    await this.#writeWhole(onode, first, count, span, end, damaged.size > 0 ? [...damaged].map((block) => block - first) : undefined)
  }

  /** Whole blocks: through the log where they are few, else to free ones. */
  #writeWhole(
    onode: Onode,
    first: number,
    count: number,
    whole: Chunks,
    end: number,
    damaged?: number[],
    staged?: StagedBlocks,
  ): MaybePromise<void> {
    const { deferredMaxBytes, deferredMaxTransactionBytes } = this.#state.tunables
    const map = (span: Span, fresh: readonly Run[]): void => {
      span.damaged = damaged
      this.spans.push(span)
      this.#mapSpan(onode, span, fresh)
    }
    const there = staged?.take()
    if (there) {
      for (const run of there) this.#allocated.push(run)
      return map(placedSpan(this.op, first, end, whole, there), noRuns)
    }
    if (count * blockBytes <= deferredMaxBytes && (this.loggedBlocks + count) * blockBytes <= deferredMaxTransactionBytes) {
      this.loggedBlocks += count
      const fresh = this.#freshFor(onode, first, count)
      return whenReady(fresh === 0 ? noRuns : this.#allocate(fresh), (runs) => map(loggedSpan(this.op, first, end, whole), runs))
    }
    return whenReady(this.#allocate(count), (runs) => {
      this.#placed.push({ runs, whole })
      map(placedSpan(this.op, first, end, whole, runs), noRuns)
    })
  }

  /** Of a record that is in the log already, and has had its room kept. */
  redo(onode: Onode, span: Span): void {
    const fresh = span.blocks ? this.#freshFor(onode, span.first, span.blocks.length) : 0
    const runs = fresh === 0 ? noRuns : this.#state.allocator.allocate(fresh)
    if (!runs) throw this.#full(fresh)
    this.#mapSpan(onode, span, runs)
  }

  /** Logged blocks go over the old ones where those are this object's alone. @returns how many do not. */
  #freshFor(onode: Onode, first: number, count: number): number {
    let fresh = 0
    for (let i = 0; i < count; i++) if (!this.#isOwn(onode, first + i)) fresh++
    return fresh
  }
  #isOwn(onode: Onode, block: number): boolean {
    const number = block < onode.mapped ? (onode.map[block] as number) : 0
    return number !== 0 && this.#refsOf(number) === 1
  }

  /** @param fresh for the logged blocks that need a place. */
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
        this.#taken++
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

  /** A block of which a part is kept. When it is damaged, `damaged` has it: the transaction goes on, and the block stays so. */
  async #oldBlock(onode: Onode, block: number, damaged: Set<number>): Promise<Uint8Array> {
    try {
      return await this.#readBlock(onode, block)
    } catch (error) {
      if (!(error instanceof DamagedBlock)) throw error
      damaged.add(block)
      return zeros
    }
  }
  /** What was kept of it is not what was written there: no read may take it for that until all of it is written anew. */
  #keepDamaged(onode: Onode, block: number): void {
    this.#damaged ??= new Set()
    this.#damaged.add(onode.map[block] as number)
    onode.checksums[block] = ~(onode.checksums[block] as number) >>> 0
  }

  /** One block of the object as this transaction sees it; a hole is zeros. */
  async #readBlock(onode: Onode, block: number): Promise<Uint8Array> {
    const number = block < onode.mapped ? (onode.map[block] as number) : 0
    if (number === 0) return zeros
    if (this.#damaged?.has(number)) throw new DamagedBlock(`block ${block} of ${this.#nameOf(onode)} is damaged`)
    const mine = this.#deferred.get(number)
    if (mine) return mine.bytes
    for (const { runs, whole } of this.#placed) {
      let at = 0
      for (const { start, count } of runs) {
        if (number >= start && number < start + count) return splitBlocks(blocksOf(whole, at + number - start, 1))[0] as Uint8Array
        at += count
      }
    }
    return this.#state.readBlocks(onode, block, 1, () => this.#nameOf(onode))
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

  /** `zero` and `truncate` again, without the blocks that they change in part: the record has spans for those. */
  redoZero(onode: Onode, offset: number, length: number): void {
    if (length === 0) return
    this.#punch(onode, Math.ceil(offset / blockBytes), Math.floor((offset + length) / blockBytes))
    onode.size = Math.max(onode.size, offset + length)
  }
  redoTruncate(onode: Onode, size: number): void {
    this.#punch(onode, Math.ceil(size / blockBytes), onode.mapped)
    onode.size = size
  }

  /** Zeros a part of one block, if it is mapped. */
  async #zeroPart(onode: Onode, from: number, to: number): Promise<void> {
    const block = Math.floor(from / blockBytes)
    if (from >= to || block >= onode.mapped || onode.map[block] === 0) return
    const { size } = onode
    await this.write(onode, from, [zeros.subarray(0, to - from)], to - from)
    onode.size = size
  }

  zero(onode: Onode, offset: number, length: number): MaybePromise<void> {
    if (length === 0) return
    const end = offset + length
    return whenReady(this.#unmap(onode, offset, Math.min(end, onode.mapped * blockBytes)), () => {
      onode.size = Math.max(onode.size, end)
    })
  }

  #unmap(onode: Onode, from: number, to: number): MaybePromise<void> {
    return from < to ? this.#unmapSome(onode, from, to) : undefined
  }
  async #unmapSome(onode: Onode, from: number, to: number): Promise<void> {
    const firstWhole = Math.ceil(from / blockBytes)
    const lastWhole = Math.floor(to / blockBytes)
    if (firstWhole > lastWhole) return this.#zeroPart(onode, from, to)
    await this.#zeroPart(onode, from, firstWhole * blockBytes)
    await this.#zeroPart(onode, lastWhole * blockBytes, to)
    this.#punch(onode, firstWhole, lastWhole)
  }

  truncate(onode: Onode, size: number): MaybePromise<void> {
    const cut = size < onode.size ? this.#unmap(onode, size, Math.max(onode.mapped * blockBytes, size)) : undefined
    return whenReady(cut, () => {
      onode.size = size
    })
  }
}
