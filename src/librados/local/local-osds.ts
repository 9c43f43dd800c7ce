// A client's access to the OSDs of its own machine. It renews the client's loans, and returns them in batches.
import { ChurnSet } from '../../base/mod.ts'
import { type Env, Lock, type TimerHandle } from '../../env/mod.ts'
import { type OSDMap, PoolType } from '../../maps/mod.ts'
import type { LoanUpdate } from '../ports/osds.ts'
import { type BlockFilePaths, BlockFiles } from './block-files.ts'
import { Loan, type SubmitRead } from './loan.ts'

const RENEW_MS = 2000
const RETURN_MS = 20

export interface LocalSettings {
  readonly blockFiles: BlockFilePaths
  /** Staged data can be lost when its OSD restarts, so this is for a client that usually ends together with its OSD. */
  readonly mayStage?: boolean
}

interface OsdLink {
  readonly map: OSDMap | undefined
  updateLoans(osd: number, update: LoanUpdate): void
}

export class LocalOsds {
  readonly files: BlockFiles
  readonly #timers: Env['timers']
  readonly #link: OsdLink
  readonly #settings: LocalSettings
  readonly #held = new ChurnSet<Loan>()
  readonly #returned: Loan[] = []
  #renewal: TimerHandle | undefined
  #known: { readonly map: OSDMap; readonly localOsds: number } | undefined
  readonly #lock = new Lock()

  constructor(env: Env, link: OsdLink, settings: LocalSettings) {
    this.files = new BlockFiles(env, settings.blockFiles)
    this.#timers = env.timers
    this.#link = link
    this.#settings = settings
  }

  /** 'local' if every object of the pool is stored whole in a local block file. */
  leasing(pool: number): 'local' | 'remote' | undefined {
    const count = this.#localOsds(pool)
    if (count === undefined) return undefined
    return count > 0 ? 'local' : 'remote'
  }
  canStage(pool: number): boolean {
    return this.#settings.mayStage === true && this.#localOsds(pool) === 1
  }
  has(osd: number): boolean {
    return this.#settings.blockFiles.get(osd) !== undefined
  }

  /** Returns the number of OSDs if all are local, and otherwise 0. Undefined unless the pool is replicated. */
  #localOsds(pool: number): number | undefined {
    const { map } = this.#link
    if (map?.pools.get(pool)?.type !== PoolType.replicated) return undefined
    if (this.#known?.map !== map) this.#known = { map, localOsds: map.osds.every(({ id }) => this.has(id)) ? map.osds.length : 0 }
    return this.#known.localOsds
  }

  /** Runs one piece of work at a time, because each holds a whole object in memory. */
  inTurn<T>(work: () => Promise<T>): Promise<T> {
    return this.#lock.run(work)
  }

  /** Takes over a loan from an OSD's reply. */
  borrow(record: Uint8Array, offset: number, data?: Uint8Array, submit?: SubmitRead): Loan {
    const loan = new Loan(this, record, offset, data, submit)
    this.#held.add(loan)
    this.#renewal ??= this.#timers.every(RENEW_MS, () => this.#renew())
    return loan
  }

  holds(loan: Loan): boolean {
    return this.#held.has(loan)
  }

  returnLoan(loan: Loan): void {
    if (this.#held.delete(loan) && this.#returned.push(loan) === 1)
      this.#timers.after(RETURN_MS, () => this.#send('returned', this.#returned.splice(0)))
  }

  close(): void {
    for (const loan of [...this.#held]) this.#held.delete(loan)
    this.#renew()
  }

  #renew(): void {
    this.#send('renewed', this.#held)
    this.files.close()
    if (this.#held.size > 0) return
    this.#renewal?.cancel()
    this.#renewal = undefined
  }

  #send(kind: keyof LoanUpdate, loans: Iterable<Loan>): void {
    for (const [osd, some] of Map.groupBy(loans, ({ osd }) => osd)) this.#link.updateLoans(osd, { [kind]: some.map(({ id }) => id) })
  }
}
