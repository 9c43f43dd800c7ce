// The blocks that this OSD has lent to clients on its machine (src/librados/local). A loan belongs to a client instance, so it survives a
// reconnect. It expires unless it is renewed, which also covers lost messages and clients that have gone.
import { pb } from '../../../proto/mod.ts'
import { ChurnMap } from '../../base/mod.ts'
import type { Env } from '../../env/mod.ts'
import type { Change, HeldBlocks, StagedData } from '../../store/mod.ts'
import type { Caller } from '../ops/caller.ts'
import type { Lender } from '../ops/op-context.ts'

/** A loan expires after this many ticks without a renewal. Time in which the whole machine was suspended does not count. */
const IDLE_TICKS_MAX = 30
const LOANS_MAX = 65_536

interface Loan {
  readonly id: number
  readonly owner: Caller
  readonly blocks: HeldBlocks
  idleTicks: number
}

export class Loans implements Lender {
  readonly #host: { readonly env: Pick<Env, 'random' | 'diskFaults'>; readonly whoami: number }
  readonly #loans = new ChurnMap<number, Loan>()
  readonly #idsOfStaged = new ChurnMap<StagedData, number>()
  #lastId: number | undefined

  constructor(host: { readonly env: Env; readonly whoami: number }) {
    this.#host = host
  }

  get size(): number {
    return this.#loans.size
  }

  /** A client that reads the file itself would bypass injected faults. */
  get mayLease(): boolean {
    const faults = this.#host.env.diskFaults?.()
    return !faults?.diskError && !faults?.diskSlowMs
  }

  lend(owner: Caller, blocks: HeldBlocks): Uint8Array | undefined {
    if (this.#loans.size >= LOANS_MAX) return void blocks.release()
    // The random start keeps an ID from before a restart from naming another loan.
    this.#lastId ??= Math.floor(this.#host.env.random.float() * 2 ** 52)
    const id = ++this.#lastId
    this.#loans.set(id, { id, owner, blocks, idleTicks: 0 })
    if (blocks.isStaged) this.#idsOfStaged.set(blocks, id)
    const { length, runs, sums } = blocks
    return pb.BlockLoan.encode({
      id,
      osd: this.#host.whoami,
      length,
      runs: runs.flatMap(({ start, count }) => [start, count]),
      sums: new Uint8Array(sums.buffer, sums.byteOffset, sums.byteLength),
    })
  }

  #find({ client, instance }: Caller, id: number): Loan | undefined {
    const loan = this.#loans.get(id)
    return loan?.owner.client === client && loan.owner.instance.nonce === instance.nonce ? loan : undefined
  }

  staged(owner: Caller, id: number): HeldBlocks | undefined {
    const blocks = this.#find(owner, id)?.blocks
    return blocks?.isStaged && blocks
  }

  claim(changes: readonly Change[]): boolean {
    const staged = changes.flatMap((change) => (change.op === 'write' && change.staged) || [])
    const ids = new Set(staged.flatMap((blocks) => this.#idsOfStaged.get(blocks) ?? []))
    if (ids.size < staged.length) return false
    for (const id of ids) this.#loans.delete(id)
    for (const blocks of staged) this.#idsOfStaged.delete(blocks)
    return true
  }

  update(owner: Caller, { renewed, returned }: Pick<pb.OsdLoans, 'renewed' | 'returned'>): void {
    for (const id of renewed) {
      const loan = this.#find(owner, id)
      if (loan) loan.idleTicks = 0
    }
    for (const id of returned) {
      const loan = this.#find(owner, id)
      if (loan) this.#end(loan)
    }
  }

  /** Is called every second. */
  tick(): void {
    for (const loan of [...this.#loans.values()]) if (++loan.idleTicks > IDLE_TICKS_MAX) this.#end(loan)
  }

  #end({ id, blocks }: Loan): void {
    this.#loans.delete(id)
    this.#idsOfStaged.delete(blocks)
    blocks.release()
  }
}
