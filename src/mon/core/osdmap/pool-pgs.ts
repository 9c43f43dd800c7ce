// Stepwise adjustment of pg_num and pgp_num towards their targets (in Ceph, ceph-mgr's adjust_pgs and the monitors' ready-to-merge state).
//
// Splits happen immediately, on the OSDs of the parent PGs. pgp_num, which moves data, follows in steps that keep the misplaced ratio low.
// Merges happen in rounds. First pgp_num is lowered, so that each source is on the same OSDs as its target. Then pg_num_pending stops some
// pairs. Once all of their primaries have reported their versions, pg_num is lowered. A round that is not ready soon is cancelled.
import { type Eversion, pgIdString, sameList } from '../../../base/mod.ts'
import { ancestorOf, mergeFloor, pgKey, pgOfKey } from '../../../maps/mod.ts'
import type { DaemonMessage, MonContext } from '../common/service.ts'
import type { PgMapService } from '../pgmap/service.ts'
import type { PendingMap } from './pending.ts'
import type { OsdMapSource } from './source.ts'

type Fields = NonNullable<ReturnType<PendingMap['pool']>>
type ReadyToMergeMessage = Extract<DaemonMessage, { type: 'OsdPgReadyToMerge' }>

/** The maximum number of PGs that one PG splits into in one step. An OSD writes a split as a single transaction. */
const SPLIT_MAX = 16
/** The maximum number of pairs that are stopped in one round. */
const MERGES_MAX = 16
const READY_TIMEOUT_MS = 10_000
/** The delay between a cancelled round and the next. */
const PAUSE_MS = 5000

interface MergeReadiness {
  readonly interval: number
  readonly acting: readonly number[]
  readonly version: Eversion
}

/** Returns the pool fields for a change of pg_num at an epoch. */
const atEpoch = (epoch: number, pgNum: number, pgNumPending: number): Partial<Fields> => ({ pgNum, pgNumPending, pgNumEpoch: epoch })

export class PoolPgs {
  readonly #service: OsdMapSource
  readonly #pgmap: PgMapService
  /** The reports from the primaries of PGs that have stopped for a merge, by pgKey. */
  readonly #ready = new Map<number, MergeReadiness>()
  /** The monotonic start time of each pool's current round. #pauses has the earliest start of the next round after a cancellation. */
  readonly #rounds = new Map<number, { readonly epoch: number; readonly sinceMs: number }>()
  readonly #pauses = new Map<number, number>()

  constructor(service: OsdMapSource, pgmap: PgMapService) {
    this.#service = service
    this.#pgmap = pgmap
  }

  /** Resets the state for a new term. The primaries resend their reports. */
  clear(): void {
    this.#ready.clear()
    this.#rounds.clear()
    this.#pauses.clear()
  }

  tick(context: MonContext): void {
    for (const key of this.#ready.keys()) if (!this.#service.pending.pool(pgOfKey(key).pool)) this.#ready.delete(key)
    for (const { id } of this.#service.pending.pools) this.adjust(id, context)
  }

  adjust(id: number, context: MonContext): void {
    const { pending } = this.#service
    const pool = pending.pool(id)
    // At most one step per epoch, because the reports describe the committed map.
    if (!pool || pool.pgNumEpoch === pending.epoch) return
    if (pool.pgNumPending < pool.pgNum) this.#round(pool, context)
    else if (pool.pgNumTarget > pool.pgNum) this.#grow(pool, context)
    else if (!this.#moveTowards(pool, context) && pool.pgNumTarget < pool.pgNum) this.#begin(pool, context)
  }

  #grow(pool: Fields, context: MonContext): void {
    const { pending } = this.#service
    // An OSD creates a missing PG only if pg_num has never changed, so all PGs must exist before the first change.
    const made = pool.pgNumEpoch > 0 || this.#reportsOf(pool).every((report) => (report?.lastActiveMs ?? 0) > 0)
    if (!made) return
    const next = Math.min(pool.pgNumTarget, pool.pgNum * SPLIT_MAX)
    context.clog('info', `pool '${pool.name}' pg_num ${pool.pgNum} -> ${next}`)
    pending.editPool(pool.id, atEpoch(pending.epoch, next, next))
    // Without their parent's items, the new PGs would all move together, back to the disks that the balancer has relieved.
    for (let seed = pool.pgNum; seed < next; seed++) {
      const items = pending.base.pgUpmapItems.get(pgKey(pool.id, ancestorOf(seed, pool.pgNum)))
      if (items) pending.setUpmapItems({ pool: pool.id, seed }, items)
    }
  }
  #reportsOf(pool: Fields): ReturnType<PgMapService['report']>[] {
    return Array.from({ length: pool.pgNum }, (_, seed) => this.#pgmap.report({ pool: pool.id, seed }))
  }

  /** Moves pgp_num one step towards its target if possible. Returns false if it is already at the target. */
  #moveTowards(pool: Fields, context: MonContext): boolean {
    const target = Math.min(pool.pgpNumTarget, pool.pgNum, Math.max(pool.pgNumTarget, 1))
    if (pool.pgpNum === target) return false
    const { pending } = this.#service
    if (pool.lastChange === pending.epoch || !this.#pgmap.isCurrent) return true
    if (this.#pgmap.groups(pool.id).some(({ states }) => !states.has('active'))) return true
    const { misplaced, degraded, copies } = this.#pgmap.sum()
    const budget = context.options.get('target_max_misplaced_ratio') - (copies > 0 ? misplaced / copies : 0)
    if (degraded > 0 || budget <= 0) return true
    const step = Math.max(1, Math.floor(pool.pgNum * budget))
    const pgpNum = target > pool.pgpNum ? Math.min(target, pool.pgpNum + step) : Math.max(target, pool.pgpNum - step)
    pending.editPool(pool.id, { pgpNum })
    return true
  }

  // --- merges ---
  /** Starts a round. Selects source PGs from the last one down, while each source and its target are clean and on the same OSDs. */
  #begin(pool: Fields, context: MonContext): void {
    const { pending } = this.#service
    if (context.monotonicMs < (this.#pauses.get(pool.id) ?? 0) || !this.#pgmap.isCurrent) return
    const floor = Math.max(pool.pgNumTarget, pool.pgpNum, mergeFloor(pool.pgNum), pool.pgNum - MERGES_MAX)
    if (alignItems(pending, pool, floor)) return
    let next = pool.pgNum
    while (next > floor) {
      const pair = [next - 1, ancestorOf(next - 1, floor)].map((seed) => this.#pgmap.view({ pool: pool.id, seed }))
      const [source, target] = pair
      if (!source || !target || pair.some((view) => !view?.states.has('active') || !view.states.has('clean'))) break
      if (!sameList(source.placed.up, source.placed.acting) || !sameList(source.placed.acting, target.placed.acting)) break
      if (source.placed.actingPrimary !== target.placed.actingPrimary) {
        // A manually set primary would block the merge indefinitely.
        for (const { pg } of [source, target]) if (pending.base.primaryTemp.has(pgKey(pg.pool, pg.seed))) pending.setPrimaryTemp(pg, -1)
        break
      }
      next--
    }
    if (next < pool.pgNum) pending.editPool(pool.id, atEpoch(pending.epoch, pool.pgNum, next))
  }

  #round(pool: Fields, context: MonContext): void {
    if (pool.pgNumTarget >= pool.pgNum) {
      this.#cancelRound(pool, context, 'pg_num is being increased')
      return
    }
    if (this.#merge(pool, context)) return
    const round = this.#rounds.get(pool.id)
    if (round?.epoch !== pool.pgNumEpoch) this.#rounds.set(pool.id, { epoch: pool.pgNumEpoch, sinceMs: context.monotonicMs })
    else if (context.monotonicMs - round.sinceMs > READY_TIMEOUT_MS) this.#cancelRound(pool, context, 'not all PGs are ready')
  }
  #cancelRound(pool: Fields, context: MonContext, why: string): void {
    const { pending } = this.#service
    context.clog('info', `pool '${pool.name}' merge to pg_num ${pool.pgNumPending} postponed: ${why}`)
    this.#pauses.set(pool.id, context.monotonicMs + PAUSE_MS)
    pending.editPool(pool.id, atEpoch(pending.epoch, pool.pgNum, pool.pgNum))
  }

  /** Handles a primary's report that its PG is clean and stopped for a merge, or that it will not be ready soon. */
  said({ body }: ReadyToMergeMessage, context: MonContext): void {
    const { pending, map } = this.#service
    const pg = { pool: body.pg?.pool ?? 0, seed: body.pg?.seed ?? 0 }
    const pool = pending.pool(pg.pool)
    if (!map || !pool || pool.pgNumPending >= pool.pgNum || pool.pgNumEpoch > map.epoch || body.interval < pool.pgNumEpoch) return
    if (map.pgToUpActing(pg).actingPrimary !== body.osd) return
    const key = pgKey(pg.pool, pg.seed)
    if (!body.ready) {
      this.#ready.delete(key)
      this.#cancelRound(pool, context, `${pgIdString(pg)} is not clean`)
      return
    }
    const version = { epoch: body.version?.epoch ?? 0, version: body.version?.version ?? 0 }
    this.#ready.set(key, { interval: body.interval, acting: body.acting, version })
    this.#merge(pool, context)
  }

  /** Completes the round if all PGs have stopped on the OSDs that the map assigns to them. Returns true if it did. */
  #merge(pool: Fields, context: MonContext): boolean {
    const { pending } = this.#service
    const { base } = pending
    const readiness = (seed: number): MergeReadiness | undefined => {
      const report = this.#ready.get(pgKey(pool.id, seed))
      return report && report.interval >= pool.pgNumEpoch ? report : undefined
    }
    const merges: Fields['merges'][number][] = []
    for (let seed = pool.pgNumPending; seed < pool.pgNum; seed++) {
      const into = ancestorOf(seed, pool.pgNumPending)
      const [source, target] = [readiness(seed), readiness(into)]
      const { acting } = base.pgToUpActing({ pool: pool.id, seed })
      if (!source || !target || !sameList(source.acting, acting) || !sameList(target.acting, acting)) return false
      if (!sameList(base.pgToUpActing({ pool: pool.id, seed: into }).acting, acting)) return false
      merges.push({ source: seed, target: into, sourceVersion: source.version, targetVersion: target.version })
    }
    context.clog('info', `pool '${pool.name}' pg_num ${pool.pgNum} -> ${pool.pgNumPending}`)
    for (const { source, target } of merges) {
      for (const seed of [source, target]) this.#ready.delete(pgKey(pool.id, seed))
      forgetPlacement(pending, { pool: pool.id, seed: source })
    }
    pending.editPool(pool.id, { ...atEpoch(pending.epoch, pool.pgNumPending, pool.pgNumPending), merges })
    return true
  }
}

/** Gives the PGs from `floor` up the items of the PGs that they will merge into, so that each pair meets. Returns true if any differed. */
function alignItems(pending: PendingMap, pool: Fields, floor: number): boolean {
  const itemsOf = (seed: number) => pending.base.pgUpmapItems.get(pgKey(pool.id, seed))
  let isChanged = false
  for (let seed = floor; seed < pool.pgNum; seed++) {
    const items = itemsOf(ancestorOf(seed, floor))
    if (String(items) === String(itemsOf(seed))) continue
    pending.setUpmapItems({ pool: pool.id, seed }, items)
    isChanged = true
  }
  return isChanged
}

/** Removes all placement overrides of a PG. */
function forgetPlacement(pending: PendingMap, pg: { pool: number; seed: number }): void {
  const key = pgKey(pg.pool, pg.seed)
  const { base } = pending
  if (pending.pgTempOf(pg).length > 0) pending.setPgTemp(pg, [])
  if (base.primaryTemp.has(key)) pending.setPrimaryTemp(pg, -1)
  if (base.pgUpmap.has(key)) pending.setUpmap(pg, undefined)
  if (base.pgUpmapItems.has(key)) pending.setUpmapItems(pg, undefined)
}
