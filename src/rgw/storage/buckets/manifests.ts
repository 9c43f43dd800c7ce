// A cache of decoded manifests, so that a client that reads an object in ranges does not make the gateway read all of its parts each time.
//
// Every request still reads the head. A manifest is reused only for the same RADOS version of that head, which any write changes. The tag
// alone would not do, because a repair or a move keeps it. The version alone would not do either, because it restarts in a restored pool.
// Only reads for clients use the cache. Checks and repairs read the stored manifest, and so do clients a moment later.
import type { Timers } from '../../../env/mod.ts'
import type { MemoryAccount } from '../../common/memory-account.ts'
import type { MemoryBudget } from '../../common/memory-budget.ts'
import type { Head, Piece } from './layout.ts'

/** The memory that the manifest of a multipart object uses for each part, if it is a copy. Other parts take half as much. */
export const PART_BYTES = 350
const ENTRY_BYTES = 4096
/** The cache uses at most this part of its thread's share of the memory budget. */
const BUDGET_SHARE = 1 / 16
/** The whole cache is dropped this often, so an idle gateway holds nothing, and a request that waits for memory soon gets it. */
const KEPT_MS = 1000

export interface HeadState {
  readonly oid: string
  readonly version: number
  readonly head: Pick<Head, 'tag'>
}

const keyOf = ({ oid, version, head }: HeadState): string => `${version} ${head.tag} ${oid}`
const bytesOf = (parts: readonly Piece[]): number => ENTRY_BYTES + PART_BYTES * parts.length

export class Manifests {
  readonly #timers: Timers
  readonly #memory: MemoryAccount
  readonly #bytesMax: number
  readonly #parts = new Map<string, readonly Piece[]>()

  constructor(timers: Timers, budget: MemoryBudget) {
    this.#timers = timers
    this.#memory = budget.open()
    this.#bytesMax = BUDGET_SHARE * budget.threadBytes
  }

  get(state: HeadState): readonly Piece[] | undefined {
    return this.#parts.get(keyOf(state))
  }

  /** Does nothing if the cache is full, or if memory is not plentiful. */
  add(state: HeadState, parts: readonly Piece[]): void {
    const bytes = bytesOf(parts)
    if (this.get(state) || this.#memory.bytes + bytes > this.#bytesMax || !this.#memory.takeAhead(bytes)) return
    if (this.#parts.size === 0) this.#timers.after(KEPT_MS, () => this.#clear())
    this.#parts.set(keyOf(state), parts)
  }

  #clear(): void {
    this.#parts.clear()
    this.#memory.release(this.#memory.bytes)
  }
}
