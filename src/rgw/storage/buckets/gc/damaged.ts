// Collects damaged garbage early. The stripes of a replaced or deleted object normally wait half an hour for readers. If they cannot be read,
// they would keep the cluster's health in error for that long, although the user has already done what it asks for.
// The loss records (../losses.ts) of replaced or deleted objects are removed for the same reason.
import { forEachLimit } from '../../../../base/mod.ts'
import { Worker } from '../../../../env/mod.ts'
import type { Rados } from '../../../../librados/mod.ts'
import { damagedPgs, unreadableObjects } from '../../../../librados/unreadable.ts'
import { isCode } from '../../../common/errors.ts'
import type { RgwRados } from '../../../common/rados.ts'
import type { StoreContext } from '../context.ts'
import { type Loss, lossName, lossOf, removeLoss, versionOfLoss } from '../losses.ts'
import type { GarbageCollector } from './collector.ts'
import { garbageAmong } from './early.ts'

/** The interval at which the monitors are asked. */
const PERIOD_MS = 3000
/** While the damage stays the same, the log is searched in the rounds after this gateway has added to it, and otherwise this rarely. */
const ROUNDS_PER_SEARCH = 10
/** A round checks this many loss records, and continues while most of them turn out to be outdated. */
const LOSSES_PER_ROUND = 200
const LOSSES_AT_A_TIME = 8

export class DamagedGarbage {
  readonly #context: StoreContext
  readonly #gc: GarbageCollector
  readonly #rados: Pick<Rados, 'monCommand' | 'tellPg'>
  readonly #worker: Worker
  /** The damaged PGs and the number of deferrals as the last round saw them, and the rounds since they changed. */
  #seen = ''
  #quietRounds = 0
  /** The loss records that the last search has listed. The next to be checked is the first. */
  #losses = new Map<string, Loss>()

  /** Returns undefined if the connection cannot list unreadable objects. */
  static start(context: StoreContext, gc: GarbageCollector, rados: RgwRados): DamagedGarbage | undefined {
    const canList = rados.protocol !== 'ceph' && rados.monCommand !== undefined && rados.tellPg !== undefined
    return canList ? new DamagedGarbage(context, gc, rados as Required<RgwRados>) : undefined
  }
  private constructor(context: StoreContext, gc: GarbageCollector, rados: Pick<Rados, 'monCommand' | 'tellPg'>) {
    this.#context = context
    this.#gc = gc
    this.#rados = rados
    const failed = (error: unknown): void => context.log.debug({ err: String(error) }, 'cannot collect damaged garbage')
    this.#worker = new Worker(context.env, () => this.#collect(this.#worker.signal), failed)
    this.#worker.repeat(PERIOD_MS, { slowsWhileResting: true })
  }
  /** Does not wait for the cluster. A round that is interrupted leaves its log entry to the ordinary collection. */
  stop(): void {
    void this.#worker.stop()
  }

  async #collect(signal: AbortSignal): Promise<void> {
    const pgs = (await damagedPgs(this.#rados, signal)).pgs.filter(({ unreadable }) => unreadable > 0)
    if (pgs.length === 0) return
    const seen = JSON.stringify([pgs, this.#gc.deferrals])
    this.#quietRounds = seen === this.#seen ? this.#quietRounds + 1 : 0
    this.#seen = seen
    // A deletion logs its garbage before it takes effect, so the next rounds after a change search too.
    if (this.#quietRounds <= 2 || this.#quietRounds % ROUNDS_PER_SEARCH === 0)
      await this.#search(
        pgs.map(({ pgid }) => pgid),
        signal,
      )
    await this.#checkLosses(signal)
  }
  async #search(pgids: readonly string[], signal: AbortSignal): Promise<void> {
    const { objects } = await unreadableObjects(this.#rados, pgids, signal)
    const listed = new Map(objects.flatMap((object) => lossOf(object) ?? []).map((loss) => [lossName(loss), loss]))
    this.#losses = new Map([...[...this.#losses].filter(([name]) => listed.has(name)), ...listed])
    const oids = objects.filter(({ state }) => state === 'unreadable').map(({ oid }) => oid)
    for await (const logged of garbageAmong(this.#context, this.#gc, oids, true)) await this.#gc.take(logged)
  }
  /** An overwrite of a small object logs no garbage, so the records are checked in every round. */
  async #checkLosses(signal: AbortSignal): Promise<void> {
    for (let kept = 0; kept < LOSSES_PER_ROUND / 2 && kept < this.#losses.size; ) {
      await forEachLimit([...this.#losses].slice(0, LOSSES_PER_ROUND), LOSSES_AT_A_TIME, async ([name, loss]) => {
        signal.throwIfAborted()
        this.#losses.delete(name)
        const version = await versionOfLoss(this.#context, loss).catch((error: unknown) => isCode(error, 'EIO') || Promise.reject(error))
        if (version === undefined) return removeLoss(this.#context, loss)
        this.#losses.set(name, loss)
        kept++
      })
    }
  }
}
