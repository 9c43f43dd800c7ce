// Relocation: moves the blocks at the end of the block file to free blocks below the allocator's ceiling, one batch at a time.
//
//   watch the old blocks -> read and verify them -> write the copies -> change the block maps (a `relocate` op)
//
// Only the last step holds up transactions, and it does no I/O. It skips each block that was overwritten or freed after it was read. The op
// is not logged. Until the next checkpoint the old blocks stay allocated, so a replay finds the data where the last checkpoint has it.
import { releaseBuffer } from '../../../base/mod.ts'
import { numbersOf, type Run } from '../allocator.ts'
import { objectName } from '../cache.ts'
import { afterPrefix, type BinaryKey, ONODE_PREFIX } from '../keys.ts'
import type { Onode } from '../onode.ts'
import type { BlockMove, RelocateOp } from '../record.ts'
import { DamagedBlock, type StoreState } from '../state.ts'
import type { Transactions } from '../transactions.ts'
import type { Pacer } from './pacer.ts'

export interface RelocationHost {
  readonly state: StoreState
  readonly transactions: Pick<Transactions, 'deferredApply' | 'runExclusive' | 'checkpoint' | 'failure'>
  /** Queues the op, and resolves when its copies are durable. */
  readonly queue: (op: RelocateOp) => Promise<void>
}

const BATCH_BLOCKS = 256
const PAGE_KEYS = 256
/** The number of keys of clones that one pass keeps in memory. Further share groups are left to the next pass. */
const GROUPED_KEYS_MAX = 100_000

/** One pass over all objects. */
export class Relocation {
  readonly #host: RelocationHost
  readonly #pacer: Pacer
  readonly #from: number
  /** The current batch, and the data of its blocks in the same order. */
  #sources: Omit<BlockMove, 'to'>[] = []
  #data: Uint8Array[] = []
  /** The blocks that were read for the batch. None is read twice, because that would make its first copy look current again. */
  readonly #read = new Set<number>()
  /** Those of them that have not changed since. */
  readonly #watched = new Set<number>()
  #isOver = false

  /** @param from the first block to vacate. */
  constructor(host: RelocationHost, pacer: Pacer, from: number) {
    this.#host = host
    this.#pacer = pacer
    this.#from = from
  }

  /** Ends early if the store closes, or if new data has filled the space below the ceiling. */
  async run(): Promise<void> {
    const { state } = this.#host
    state.copiedBlocks = this.#watched
    try {
      // A shared block must move for all of its objects in one step, so share groups wait until all their members are known.
      const groups = await this.#moveUnshared()
      for (const keys of groups) for (const key of keys) if (!this.#isOver) await this.#moveObject(key, keys)
      await this.#flush()
    } finally {
      state.copiedBlocks = undefined
    }
  }

  /** @returns the keys of the objects that have blocks to move and may share them, by share group. */
  async #moveUnshared(): Promise<Iterable<BinaryKey[]>> {
    const { view, cache } = this.#host.state
    const groups = new Map<number, BinaryKey[]>()
    let grouped = 0
    for (let from = ONODE_PREFIX; !this.#isOver; ) {
      const { keys, more } = await view.rangeKeys({ from, exclusive: true, lt: afterPrefix(ONODE_PREFIX), max: PAGE_KEYS })
      for (const key of keys) {
        const onode = cache.peek(key)
        if (!onode || this.#nextRange(onode, 0).count === 0) continue
        const group = groups.get(onode.shareGroup)
        if (onode.shareGroup === 0) await this.#moveObject(key, [key])
        else if (group || grouped < GROUPED_KEYS_MAX) {
          if (group) group.push(key)
          else groups.set(onode.shareGroup, [key])
          grouped++
        }
      }
      if (!more) break
      from = keys.at(-1) as BinaryKey
      await this.#pause()
    }
    return groups.values()
  }

  /** Returns the object's next range of blocks to move, as far as it fits into the batch. */
  #nextRange({ map, mapped }: Onode, from: number): Run {
    const mustMove = (at: number): boolean => (map[at] as number) >= this.#from && !this.#read.has(map[at] as number)
    let start = from
    while (start < mapped && !mustMove(start)) start++
    let count = 0
    while (start + count < mapped && this.#sources.length + count < BATCH_BLOCKS && mustMove(start + count)) count++
    return { start, count }
  }

  async #moveObject(key: BinaryKey, owners: readonly BinaryKey[]): Promise<void> {
    const { state } = this.#host
    for (let at = 0; !this.#isOver; ) {
      const onode = state.cache.peek(key)
      if (!onode) return
      const { start, count } = this.#nextRange(onode, at)
      if (count === 0) return
      at = start + count
      const sources = Array.from({ length: count }, (_, i) => ({ owners, index: start + i, from: onode.map[start + i] as number }))
      for (const { from } of sources) {
        this.#read.add(from)
        this.#watched.add(from)
      }
      try {
        this.#data.push(await state.readBlocks(onode, start, count, () => objectName(key)))
        this.#sources.push(...sources)
      } catch (error) {
        // The blocks were overwritten during the read, or they are damaged and stay in place until they are repaired.
        if (!(error instanceof DamagedBlock)) throw error
      }
      if (this.#sources.length === BATCH_BLOCKS) await this.#flush()
    }
  }

  async #flush(): Promise<void> {
    const { state, transactions, queue } = this.#host
    const [sources, data] = [this.#sources, this.#data]
    this.#sources = []
    this.#data = []
    if (sources.length === 0 || this.#isOver) return
    const runs = transactions.deferredApply.allocate(sources.length) ?? []
    const targets = numbersOf(runs)
    const unused = new Set(targets)
    try {
      this.#isOver = runs.length === 0 || runs.some(({ start, count }) => start + count > state.allocator.ceiling)
      if (this.#isOver) return
      await state.writeRuns(runs, data)
      for (const bytes of data) releaseBuffer(bytes)
      const moves = sources.map((source, i) => ({ ...source, to: targets[i] as number }))
      await queue({ op: 'relocate', moves, unused })
    } finally {
      for (const block of unused) state.allocator.free(block, 1)
      this.#read.clear()
      this.#watched.clear()
    }
    await this.#pause()
  }

  async #pause(): Promise<void> {
    if (!(await this.#pacer.pause()) || this.#host.transactions.failure) this.#isOver = true
  }
}
