// Moves pg_num and pgp_num of pools to their targets (in Ceph: ceph-mgr's adjust_pgs and the monitors' ready-to-merge books). More PGs come
// at once, on the OSDs where their parents are; pgp_num, which moves data, follows in steps that keep the misplaced share low. Fewer come in
// rounds: pgp_num first, so that sources lie where their targets do; then pg_num_pending stops some pairs; and when the primaries of all of them
// have said how far their PGs are, pg_num follows. A round that is not ready soon is taken back.
import { type Eversion, pgIdString } from '../../../base/mod.ts'
import { ancestorOf, mergeFloor, pgKey, pgOfKey } from '../../../maps/mod.ts'
import type { DaemonMessage, MonContext } from '../common/service.ts'
import type { PgMapService } from '../pgmap/service.ts'
import type { PendingMap } from './pending.ts'
import type { OsdMapService } from './service.ts'

type Fields = NonNullable<ReturnType<PendingMap['pool']>>
type ReadyToMergeMessage = Extract<DaemonMessage, { type: 'OsdPgReadyToMerge' }>

/** A PG becomes at most so many at a time: what an OSD writes for it is one transaction. */
const SPLIT_MAX = 16
/** Pairs that are stopped at a time. */
const MERGES_MAX = 16
const READY_TIMEOUT_MS = 10_000
/** So long after a round that was taken back until the next. */
const PAUSE_MS = 5000

interface MergeReadiness {
  readonly interval: number
  readonly acting: readonly number[]
  readonly version: Eversion
}
const sameList = (a: readonly number[], b: readonly number[]): boolean => a.length === b.length && a.every((x, i) => x === b[i])

/** Changes of a pool's pg_num at an epoch. */
const atEpoch = (epoch: number, pgNum: number, pgNumPending: number): Partial<Fields> => ({ pgNum, pgNumPending, pgNumEpoch: epoch })

export class PoolPgs {
  readonly #service: OsdMapService
  readonly #pgmap: PgMapService
  /** Of PGs that have stopped for a merge, by pgKey: what their primaries say. */
  readonly #ready = new Map<number, MergeReadiness>()
  /** Since when a pool's round is under way, or when the last was taken back; monotonic. */
  readonly #rounds = new Map<number, { readonly epoch: number; readonly sinceMs: number }>()
  readonly #pauses = new Map<number, number>()

  constructor(service: OsdMapService, pgmap: PgMapService) {
    this.#service = service
    this.#pgmap = pgmap
  }

  /** A new reign: primaries say again what they have said. */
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
    // One step an epoch: what reports say is of the map that is committed.
    if (!pool || pool.pgNumEpoch === pending.epoch) return
    if (pool.pgNumPending < pool.pgNum) this.#round(pool, context)
    else if (pool.pgNumTarget > pool.pgNum) this.#grow(pool, context)
    else if (!this.#moveTowards(pool, context) && pool.pgNumTarget < pool.pgNum) this.#begin(pool, context)
  }

  #grow(pool: Fields, context: MonContext): void {
    const { pending } = this.#service
    // An OSD makes a PG that nobody has only as long as pg_num has never changed: so all must have been there by then.
    const made = pool.pgNumEpoch > 0 || this.#reportsOf(pool).every((report) => (report?.lastActiveMs ?? 0) > 0)
    if (!made) return
    const next = Math.min(pool.pgNumTarget, pool.pgNum * SPLIT_MAX)
    context.clog('info', `pool '${pool.name}' pg_num ${pool.pgNum} -> ${next}`)
    pending.editPool(pool.id, atEpoch(pending.epoch, next, next))
  }
  #reportsOf(pool: Fields): ReturnType<PgMapService['report']>[] {
    return Array.from({ length: pool.pgNum }, (_, seed) => this.#pgmap.report({ pool: pool.id, seed }))
  }

  /** Takes pgp_num a step on; false: it is where it should be. */
  #moveTowards(pool: Fields, context: MonContext): boolean {
    const target = Math.min(pool.pgpNumTarget, pool.pgNum, Math.max(pool.pgNumTarget, 1))
    if (pool.pgpNum === target) return false
    const { pending } = this.#service
    const views = this.#pgmap.views().filter(({ pg }) => pg.pool === pool.id)
    if (pool.lastChange === pending.epoch || views.some(({ states }) => !states.has('active'))) return true
    const { misplaced, degraded, copies } = this.#pgmap.sum()
    const room = context.options.get('target_max_misplaced_ratio') - (copies > 0 ? misplaced / copies : 0)
    if (degraded > 0 || room <= 0) return true
    const step = Math.max(1, Math.floor(pool.pgNum * room))
    const pgpNum = target > pool.pgpNum ? Math.min(target, pool.pgpNum + step) : Math.max(target, pool.pgpNum - step)
    pending.editPool(pool.id, { pgpNum })
    return true
  }

  // --- merges ---
  /** The PGs that would go, from the last on, as long as they and those they go into are clean in one place. */
  #begin(pool: Fields, context: MonContext): void {
    const { pending } = this.#service
    if (context.monotonicMs < (this.#pauses.get(pool.id) ?? 0)) return
    const floor = Math.max(pool.pgNumTarget, pool.pgpNum, mergeFloor(pool.pgNum), pool.pgNum - MERGES_MAX)
    const views = new Map(this.#pgmap.views().map((view) => [pgKey(view.pg.pool, view.pg.seed), view]))
    let next = pool.pgNum
    while (next > floor) {
      const pair = [next - 1, ancestorOf(next - 1, floor)].map((seed) => views.get(pgKey(pool.id, seed)))
      const [source, target] = pair
      if (!source || !target || pair.some((view) => !view?.states.has('active') || !view.states.has('clean'))) break
      if (!sameList(source.placed.up, source.placed.acting) || !sameList(source.placed.acting, target.placed.acting)) break
      if (source.placed.actingPrimary !== target.placed.actingPrimary) {
        // A primary that was named by hand would hold the merge up for ever.
        for (const { pg } of [source, target]) if (pending.base.primaryTemp.has(pgKey(pg.pool, pg.seed))) pending.setPrimaryTemp(pg, -1)
        break
      }
      next--
    }
    if (next < pool.pgNum) pending.editPool(pool.id, atEpoch(pending.epoch, pool.pgNum, next))
  }

  #round(pool: Fields, context: MonContext): void {
    if (pool.pgNumTarget >= pool.pgNum) {
      this.#cancelRound(pool, context, 'pg_num is to grow')
      return
    }
    if (this.#merge(pool, context)) return
    const round = this.#rounds.get(pool.id)
    if (round?.epoch !== pool.pgNumEpoch) this.#rounds.set(pool.id, { epoch: pool.pgNumEpoch, sinceMs: context.monotonicMs })
    else if (context.monotonicMs - round.sinceMs > READY_TIMEOUT_MS) this.#cancelRound(pool, context, 'not all of them are ready')
  }
  #cancelRound(pool: Fields, context: MonContext, why: string): void {
    const { pending } = this.#service
    context.clog('info', `pool '${pool.name}' merge of PGs from ${pool.pgNumPending} on is put off: ${why}`)
    this.#pauses.set(pool.id, context.monotonicMs + PAUSE_MS)
    pending.editPool(pool.id, atEpoch(pending.epoch, pool.pgNum, pool.pgNum))
  }

  /** A primary says that its PG stands still, clean, or that it will not soon. */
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

  /** Ends the round when all have stopped and are where the map has them; true: it has. */
  #merge(pool: Fields, context: MonContext): boolean {
    const { pending } = this.#service
    const { base } = pending
    const word = (seed: number): MergeReadiness | undefined => {
      const said = this.#ready.get(pgKey(pool.id, seed))
      return said && said.interval >= pool.pgNumEpoch ? said : undefined
    }
    const merges: Fields['merges'][number][] = []
    for (let seed = pool.pgNumPending; seed < pool.pgNum; seed++) {
      const into = ancestorOf(seed, pool.pgNumPending)
      const [source, target] = [word(seed), word(into)]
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

/** What the map says of a PG beside CRUSH. */
function forgetPlacement(pending: PendingMap, pg: { pool: number; seed: number }): void {
  const key = pgKey(pg.pool, pg.seed)
  const { base } = pending
  if (pending.pgTempOf(pg).length > 0) pending.setPgTemp(pg, [])
  if (base.primaryTemp.has(key)) pending.setPrimaryTemp(pg, -1)
  if (base.pgUpmap.has(key)) pending.setUpmap(pg, undefined)
  if (base.pgUpmapItems.has(key)) pending.setUpmapItems(pg, undefined)
}
