// Census: the background pass over the object records after a mount that has used the summary instead of reading them. It completes the key
// filter. It also verifies each record's checksum and counts the records, which finds a loss that the KV store has failed to notice.
import { Damage } from '../damage.ts'
import { afterPrefix, ONODE_PREFIX } from './keys.ts'
import { Pacer, type PacerEnv } from './reclaim/pacer.ts'
import type { StoreState } from './state.ts'
import type { Transactions } from './transactions.ts'

export interface CensusHost {
  readonly state: StoreState
  readonly transactions: Pick<Transactions, 'failure'>
  /** Called once if records are damaged or missing. It must not throw. */
  readonly onLoss: (what: string) => Promise<void>
}

const PAGE_RECORDS = 512
/** The pass over a large store waits, so that it does not compete with the rest of the start. */
const DELAY_MS_PER_OBJECT = 1 / 100
const DELAY_MS_MAX = 5000
const RETRY_MS = 30_000

export class Census {
  readonly #host: CensusHost
  readonly #pacer: Pacer
  #delayMs: number
  #hasFoundLoss = false

  constructor(host: CensusHost, env: PacerEnv) {
    this.#host = host
    this.#pacer = new Pacer(env)
    this.#delayMs = Math.min(DELAY_MS_MAX, host.state.totals.objects * DELAY_MS_PER_OBJECT)
  }

  /** Starts or resumes the pass, unless it is over. */
  consider(): void {
    const { state, transactions } = this.#host
    if (state.cache.existingKeys.isComplete || this.#hasFoundLoss || !this.#pacer.isIdle || transactions.failure) return
    this.#pacer.start(
      this.#delayMs,
      () => this.#work(),
      () => this.consider(),
    )
  }

  stop(): Promise<void> {
    return this.#pacer.stop()
  }

  async #work(): Promise<void> {
    const loss = await this.#findLoss().catch((error) => {
      if (error instanceof Damage) return error.message
      this.#delayMs = RETRY_MS
      this.#host.state.log.warn({ error: String(error) }, 'failed to read the object records; the store will try again')
      return undefined
    })
    this.#host.state.cache.existingKeys.dropPage()
    if (loss === undefined) return
    this.#hasFoundLoss = true
    await this.#host.onLoss(loss)
  }

  /** @throws Damage, or SepiolaError EIO if the KV store cannot be read. */
  async #findLoss(): Promise<string | undefined> {
    const { cache, view, totals } = this.#host.state
    const { existingKeys } = cache
    do {
      // The page and the totals are both from this moment, whatever changes while the page is read.
      cache.makeRecords()
      const { objects } = totals
      const counted = existingKeys.size
      const from = existingKeys.beginPage()
      const { entries, more } = await view.range({ from, exclusive: true, lt: afterPrefix(ONODE_PREFIX), max: PAGE_RECORDS })
      const keys = entries.map(([key]) => key)
      const found = counted + keys.length
      if (!more && found !== objects) return `there are records of ${found} objects, and there should be of ${objects}`
      existingKeys.addPage(keys, !more)
    } while (!existingKeys.isComplete && (await this.#pacer.pause()))
    return undefined
  }
}
