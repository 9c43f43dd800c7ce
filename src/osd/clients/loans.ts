// The blocks that this OSD has lent to gateways (src/librados/local). A loan belongs to a client instance, so it survives a
// reconnect. It expires unless it is renewed, which also covers lost messages and clients that have gone.
import { pb } from '../../../proto/mod.ts'
import { ChurnMap, type OsdPerfDump } from '../../base/mod.ts'
import type { Env } from '../../env/mod.ts'
import type { Change, HeldBlocks, ObjectStore, StagedData } from '../../store/mod.ts'
import type { Caller } from '../ops/caller.ts'
import type { Lender } from '../ops/op-context.ts'

/** A loan expires after this many ticks without a renewal. Time in which the whole machine was suspended does not count. */
const IDLE_TICKS_MAX = 30
const LOANS_MAX = 65_536
/** A lease keeps 1 KiB of checksums in memory for each MiB. */
const LEASED_BYTES_MAX = 16 * 2 ** 30

interface Loan {
  readonly id: number
  readonly owner: Caller
  readonly blocks: HeldBlocks
  idleTicks: number
}

/** The loans that a stopped OSD leaves for its next start. */
export type LeftLoans = (Pick<Loan, 'id' | 'owner'> & Omit<HeldBlocks, 'release'>)[]

const kindOf = ({ isStaged }: HeldBlocks): 'staged' | 'leased' => (isStaged ? 'staged' : 'leased')

export class Loans implements Lender {
  readonly #host: { readonly env: Pick<Env, 'random' | 'diskFaults'>; readonly whoami: number }
  readonly #loans = new ChurnMap<number, Loan>()
  readonly #ofStaged = new ChurnMap<StagedData, Loan>()
  /** The bytes of the current loans, and of all loans so far. */
  readonly bytes = { leased: 0, staged: 0 }
  #totals = { leased: 0, staged: 0 }
  #lastId: number | undefined

  constructor(host: { readonly env: Env; readonly whoami: number }) {
    this.#host = host
  }

  get counters(): NonNullable<OsdPerfDump['loans']> {
    return { active: this.#loans.size, leased_bytes: this.#totals.leased, staged_bytes: this.#totals.staged }
  }
  resetCounters(): void {
    this.#totals = { leased: 0, staged: 0 }
  }

  /** A client that reads the file itself would bypass injected faults. */
  get mayLease(): boolean {
    const faults = this.#host.env.diskFaults?.()
    return this.bytes.leased < LEASED_BYTES_MAX && !faults?.diskError && !faults?.diskSlowMs
  }

  lend(owner: Caller, blocks: HeldBlocks): Uint8Array | undefined {
    if (this.#loans.size >= LOANS_MAX) return void blocks.release()
    // The random start keeps an ID from before a restart from naming another loan.
    this.#lastId ??= Math.floor(this.#host.env.random.float() * 2 ** 52)
    const id = ++this.#lastId
    this.#add(id, owner, blocks)
    const { length, runs, sums } = blocks
    this.#totals[kindOf(blocks)] += length
    return pb.BlockLoan.encode({
      id,
      osd: this.#host.whoami,
      length,
      runs: runs.flatMap(({ start, count }) => [start, count]),
      sums: new Uint8Array(sums.buffer, sums.byteOffset, sums.byteLength),
    })
  }

  #add(id: number, owner: Caller, blocks: HeldBlocks): void {
    const loan = { id, owner, blocks, idleTicks: 0 }
    this.#loans.set(id, loan)
    if (blocks.isStaged) this.#ofStaged.set(blocks, loan)
    this.bytes[kindOf(blocks)] += blocks.length
  }

  leaveIn(left: LeftLoans): void {
    for (const loan of [...this.#loans.values()]) {
      const { length, runs, sums } = loan.blocks
      left.push({ id: loan.id, owner: loan.owner, length, runs, sums })
      this.#forget(loan)
    }
  }
  /** Staged blocks continue as leases. Nothing has verified them since the mount, so their client must read them back. */
  takeFrom(left: LeftLoans, store: ObjectStore): void {
    for (const earlier of left.splice(0)) {
      const blocks = store.leaseAgain?.(earlier)
      if (blocks) this.#add(earlier.id, earlier.owner, blocks)
    }
  }

  #find({ client, instance }: Caller, id: number): Loan | undefined {
    const loan = this.#loans.get(id)
    return loan?.owner.client === client && loan.owner.instance.nonce === instance.nonce ? loan : undefined
  }

  leased(owner: Caller, id: number): HeldBlocks | undefined {
    const blocks = this.#find(owner, id)?.blocks
    return blocks?.isStaged ? undefined : blocks
  }
  staged(owner: Caller, id: number): HeldBlocks | undefined {
    const blocks = this.#find(owner, id)?.blocks
    return blocks?.isStaged && blocks
  }

  claim(changes: readonly Change[]): boolean {
    const staged = changes.flatMap((change) => (change.op === 'write' && change.staged) || [])
    const loans = new Set(staged.flatMap((blocks) => this.#ofStaged.get(blocks) ?? []))
    if (loans.size < staged.length) return false
    for (const loan of loans) this.#forget(loan)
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

  #end(loan: Loan): void {
    this.#forget(loan)
    loan.blocks.release()
  }
  #forget({ id, blocks }: Loan): void {
    this.#loans.delete(id)
    this.#ofStaged.delete(blocks)
    this.bytes[kindOf(blocks)] -= blocks.length
  }
}
