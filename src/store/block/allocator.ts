// The block allocator: an in-memory bitmap. A mount marks only the blocks that objects map, so no block leaks across a restart. While
// little is free below the high-water mark, it allocates at that mark, which keeps objects contiguous. Large data takes a gap
// into which it fits whole, because written blocks are much faster to write again than new blocks. When the file system is low on
// space, the file grows only if its free blocks do not suffice.
import { assert } from '../../base/mod.ts'
import { FIRST_DATA_BLOCK, FIRST_LOG_BLOCK } from './layout.ts'

export interface Run {
  readonly start: number
  readonly count: number
}

export const numbersOf = (runs: readonly Run[]): number[] =>
  runs.flatMap(({ start, count }) => Array.from({ length: count }, (_, i) => start + i))

/** The number of blocks per summary counter. A search skips a full group in one step. */
const GROUP_BLOCKS = 1024
/** A write of at least this many blocks extends the file directly. Writing zeros first would cost more than it saves. */
export const LARGE_BLOCKS = 128

/** A step of the search for a gap passes a word of the bitmap, or a full group. */
const GAP_STEPS_MAX = 4096

function bitsIn(word: number): number {
  const pairs = word - ((word >>> 1) & 0x5555_5555)
  const nibbles = (pairs & 0x3333_3333) + ((pairs >>> 2) & 0x3333_3333)
  return Math.imul((nibbles + (nibbles >>> 4)) & 0x0f0f_0f0f, 0x0101_0101) >>> 24
}

export class Allocator {
  readonly totalBlocks: number
  readonly #log: Run
  /** The number of blocks of the file that have been written. */
  written = 0
  /** True if the file system is low on space. Free blocks in the file are then used before it grows, however fragmented they are. */
  prefersHoles = false
  /** While the file shrinks, the length that it is to have. Blocks from here on are used only if no others are free. */
  ceiling: number
  /** The maximum of `usedBlocks` since this field was last set. */
  mostUsedBlocks = 0
  #used: Uint32Array<ArrayBuffer>
  #groupFree: Uint16Array<ArrayBuffer>
  #free: number
  #highWater = FIRST_DATA_BLOCK // all blocks from here on are free
  #cursor = FIRST_DATA_BLOCK
  #gapCursor = FIRST_LOG_BLOCK

  /** @param log the blocks of the write-ahead log, which are never free. */
  constructor(totalBlocks: number, log: Run = { start: 0, count: 0 }) {
    assert(totalBlocks > FIRST_DATA_BLOCK, 'a store has space for data')
    this.totalBlocks = this.ceiling = totalBlocks
    this.#used = new Uint32Array(0)
    this.#groupFree = new Uint16Array(0)
    this.#free = totalBlocks - FIRST_DATA_BLOCK
    this.#log = log
    if (log.count > 0) this.#take([], log.start, log.count)
  }

  /** A costly check, for simulation. */
  assertInvariants(): void {
    let used = FIRST_DATA_BLOCK
    for (const [group, free] of this.#groupFree.entries()) {
      let count = 0
      for (let at = (group * GROUP_BLOCKS) / 32; at < ((group + 1) * GROUP_BLOCKS) / 32; at++) {
        const word = this.#used[at] as number
        assert(word === 0 || 32 * at + 32 - Math.clz32(word) <= this.#highWater, 'no block above the high-water mark is in use')
        count += bitsIn(word)
      }
      assert(free === GROUP_BLOCKS - count - (group === 0 ? FIRST_DATA_BLOCK : 0), "a group's count of free blocks matches the bitmap")
      used += count
    }
    assert(used === this.usedBlocks, 'the count of free blocks matches the bitmap')
    assert(this.#highWater <= this.totalBlocks, 'no block is allocated beyond the end of the store')
    const { start, count } = this.#log
    for (let block = start; block < start + count; block++) assert(this.isUsed(block), 'the blocks of the log are never free')
  }

  get freeBlocks(): number {
    return this.#free
  }
  /** The number of blocks that are not free, including the superblock and the log. */
  get usedBlocks(): number {
    return this.totalBlocks - this.#free
  }
  /** The block after the last one in use. */
  get usedEnd(): number {
    let end = this.#highWater
    while (end > FIRST_DATA_BLOCK && !this.isUsed(end - 1))
      end -= end % GROUP_BLOCKS === 0 && this.#groupFree[end / GROUP_BLOCKS - 1] === GROUP_BLOCKS ? GROUP_BLOCKS : 1
    return end
  }
  /** Records that the file is being truncated to `end` blocks, after which no block may be in use. */
  truncate(end: number): void {
    assert(end >= this.usedEnd, 'only free blocks are cut off')
    this.#highWater = Math.min(this.#highWater, end)
    this.written = Math.min(this.written, end)
  }
  /** The high-water mark. No block at or above it has been used since the file was last truncated. */
  get highWater(): number {
    return this.#highWater
  }

  /** The number of free blocks for which the file system has already allocated space. */
  get readyBlocks(): number {
    return this.#free - Math.max(0, this.totalBlocks - Math.max(this.written, this.#highWater))
  }
  get #freeBelow(): number {
    return this.#free - (this.totalBlocks - this.#highWater)
  }
  /** Returns true if `count` blocks should be allocated at the high-water mark rather than from gaps. */
  prefersEnd(count: number): boolean {
    const fillsGaps = this.prefersHoles || this.ceiling < this.totalBlocks
    return this.#freeBelow < (fillsGaps ? count : Math.max(count * 4, (this.#highWater - this.#log.count) >>> 2))
  }
  #takesEnd(count: number): boolean {
    const end = this.#highWater + count
    const mayGrow = end <= this.written || (!this.prefersHoles && (count >= LARGE_BLOCKS || this.readyBlocks < count))
    return end <= this.totalBlocks && mayGrow && this.prefersEnd(count)
  }
  /**
   * Returns the most that the high-water mark can be after `allocate(count)`, or 0 if it cannot move. The space must be requested from the file system before
   * the allocation. Blocks below the mark count as part of the file even if they are freed without having been written.
   */
  endAfter(count: number): number {
    if (this.#takesEnd(count)) return this.#highWater + count
    return this.#freeBelow < count ? this.#highWater + count - this.#freeBelow : 0
  }

  isUsed(block: number): boolean {
    return block < this.#highWater && ((this.#used[block >>> 5] as number) & (1 << (block & 31))) !== 0
  }
  isValid(block: number): boolean {
    const { start, count } = this.#log
    return block >= FIRST_DATA_BLOCK && block < this.totalBlocks && (block < start || block >= start + count)
  }

  /** Allocates `count` blocks in as few runs as possible. Returns undefined and allocates nothing if too few are free. */
  allocate(count: number): Run[] | undefined {
    if (count > this.#free) return undefined
    const runs: Run[] = []
    let left = count
    const end = Math.min(this.ceiling, this.#highWater)
    const gap = count >= LARGE_BLOCKS && count <= this.#freeBelow ? this.#findGap(count, end) : undefined
    if (gap !== undefined || this.#takesEnd(count)) left -= this.#take(runs, gap ?? this.#highWater, left)
    if (left > 0) left = this.#scan(runs, this.#cursor, end, left)
    if (left > 0) left = this.#scan(runs, FIRST_DATA_BLOCK, Math.min(this.#cursor, end), left)
    if (left > 0) left = this.#scan(runs, end, this.#highWater, left)
    if (left > 0) left -= this.#take(runs, this.#highWater, left)
    assert(left === 0, 'the count of free blocks is right')
    const last = runs[runs.length - 1]
    if (last && last.start + last.count < this.#highWater) this.#cursor = last.start + last.count
    this.mostUsedBlocks = Math.max(this.mostUsedBlocks, this.usedBlocks)
    return runs
  }

  /**
   * Returns the start of `count` adjacent free blocks below `end`. The first blocks of the file are left for small data. A search is
   * bounded, and the next search continues it.
   */
  #findGap(count: number, end: number): number | undefined {
    let block = this.#gapCursor
    for (let steps = GAP_STEPS_MAX; steps > 0; steps--, block += 32) {
      if (block >= end) block = FIRST_LOG_BLOCK
      if (this.#groupFree[(block / GROUP_BLOCKS) | 0] === 0) block += GROUP_BLOCKS - (block % GROUP_BLOCKS) - 32
      if (this.#used[block >>> 5] !== 0) continue
      let from = block
      let to = from
      while (from > FIRST_LOG_BLOCK && to - from < count && !this.isUsed(from - 1)) from--
      while (to < end && to - from < count && !this.isUsed(to)) to++
      block = this.#gapCursor = to - (to % 32)
      if (to - from === count) return from
      steps -= (to - from) / 4
    }
    this.#gapCursor = block
    return undefined
  }

  free(start: number, count: number): void {
    for (let block = start; block < start + count; block++) {
      assert(this.isUsed(block), 'a block is freed once')
      this.#used[block >>> 5] = (this.#used[block >>> 5] as number) & ~(1 << (block & 31))
      this.#groupFree[(block / GROUP_BLOCKS) | 0] = (this.#groupFree[(block / GROUP_BLOCKS) | 0] as number) + 1
    }
    this.#free += count
  }

  /** @returns false if the block was already in use. */
  markUsed(block: number): boolean {
    assert(this.isValid(block), 'a block is within the file')
    if (this.isUsed(block)) return false
    this.#grow(block + 1)
    this.#mark(block)
    return true
  }

  /**
   * Marks the blocks of a bitmap as used. Its first bit is the block `start`, a multiple of 32.
   * @returns false, having marked some of them, if a block is not free.
   */
  markBitmap(start: number, words: Uint32Array): boolean {
    const lastWord = words.findLastIndex((word) => word !== 0)
    if (lastWord < 0) return true
    const end = start + 32 * lastWord + 32 - Math.clz32(words[lastWord] as number)
    if (end > this.totalBlocks || (start === 0 && (words[0] as number) % 2 ** FIRST_DATA_BLOCK !== 0)) return false
    this.#grow(end)
    for (let i = 0; i <= lastWord; i++) {
      const word = words[i] as number
      const at = start / 32 + i
      if (((this.#used[at] as number) & word) !== 0) return false
      const count = bitsIn(word)
      const group = Math.floor((32 * at) / GROUP_BLOCKS)
      this.#used[at] = (this.#used[at] as number) | word
      this.#groupFree[group] = (this.#groupFree[group] as number) - count
      this.#free -= count
    }
    return true
  }
  /** The reverse of `markBitmap`: returns the used blocks without the log's. */
  bitmapOf(start: number, length: number): Uint32Array {
    const words = new Uint32Array(length)
    words.set(this.#used.subarray(start / 32, start / 32 + length))
    const logEnd = Math.min(this.#log.start + this.#log.count, start + 32 * length)
    for (let block = Math.max(this.#log.start, start); block < logEnd; block++)
      words[(block - start) >>> 5] = (words[(block - start) >>> 5] as number) & ~(1 << (block & 31))
    return words
  }

  #mark(block: number): void {
    const word = this.#used[block >>> 5] as number
    const bit = 1 << (block & 31)
    assert((word & bit) === 0, 'a block is allocated only while it is free')
    this.#used[block >>> 5] = word | bit
    this.#groupFree[(block / GROUP_BLOCKS) | 0] = (this.#groupFree[(block / GROUP_BLOCKS) | 0] as number) - 1
    this.#free--
  }

  #take(runs: Run[], start: number, count: number): number {
    this.#grow(start + count)
    for (let block = start; block < start + count; block++) this.#mark(block)
    const last = runs[runs.length - 1]
    if (last && last.start + last.count === start) runs[runs.length - 1] = { start: last.start, count: last.count + count }
    else runs.push({ start, count })
    return count
  }

  /** Allocates up to `left` free blocks from [from, to) in order. @returns the number of blocks still needed. */
  #scan(runs: Run[], from: number, to: number, left: number): number {
    let block = from
    let wanted = left
    while (block < to && wanted > 0) {
      if (block % GROUP_BLOCKS === 0 && this.#groupFree[block / GROUP_BLOCKS] === 0) {
        block += GROUP_BLOCKS
        continue
      }
      if (this.#used[block >>> 5] === 0xffff_ffff && (block & 31) === 0) {
        block += 32
        continue
      }
      if (this.isUsed(block)) {
        block++
        continue
      }
      let end = block + 1
      while (end < to && end - block < wanted && !this.isUsed(end)) end++
      wanted -= this.#take(runs, block, end - block)
      block = end
    }
    return wanted
  }

  #grow(highWater: number): void {
    if (highWater <= this.#highWater && this.#used.length > 0) return
    const groups = Math.ceil(highWater / GROUP_BLOCKS)
    if (groups > this.#groupFree.length) {
      const capacity = Math.max(64, groups, Math.min(this.#groupFree.length * 2, Math.ceil(this.totalBlocks / GROUP_BLOCKS)))
      const groupFree = new Uint16Array(capacity).fill(GROUP_BLOCKS)
      groupFree.set(this.#groupFree)
      if (this.#groupFree.length === 0) groupFree[0] = GROUP_BLOCKS - FIRST_DATA_BLOCK
      const used = new Uint32Array((capacity * GROUP_BLOCKS) / 32)
      used.set(this.#used)
      this.#groupFree = groupFree
      this.#used = used
    }
    this.#highWater = Math.max(this.#highWater, highWater)
  }
}
