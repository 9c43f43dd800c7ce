// The adapter between a PG and its watches. It also lets the OSD change an object's watcher list on its own behalf.
import { SepiolaError } from '../../base/mod.ts'
import type { ClientOp } from '../common/client-op.ts'
import type { PgInterval } from '../common/interval.ts'
import type { RunningPg } from '../common/running-pg.ts'
import { planWatchers } from '../common/write-plan.ts'
import type { ObjectInfo, ObjectKey, WatchRecord } from '../core/mod.ts'
import type { OpResultData } from '../ops/result.ts'
import { NO_WATCHERS } from '../ops/watch.ts'
import type { WatchHost } from './watches.ts'

interface WatchedPg extends Pick<RunningPg, 'contextOf' | 'core' | 'host' | 'interval' | 'objects' | 'writes'> {
  readonly ops: Pick<WatchHost, 'abandon'> & {
    answer(op: ClientOp, interval: PgInterval, rval: number, info: ObjectInfo | undefined, results: readonly OpResultData[]): void
  }
  readonly recovery: { recovered(oid: ObjectKey): Promise<void> }
}

export const watchHost = (pg: WatchedPg): WatchHost => ({
  env: pg.host.env,
  log: pg.host.log,
  pool: pg.core.pg.pool,
  get map() {
    return pg.host.map
  },
  get intervalSince() {
    return pg.core.intervalSince
  },
  answer: (op, rval, info, results) => pg.ops.answer(op, pg.interval, rval, info, results),
  abandon: (op) => pg.ops.abandon(op),
  changeWatchers: (oid, change) => changeWatchers(pg, oid, change),
})

type ChangeWatchers = (watchers: readonly WatchRecord[]) => readonly WatchRecord[] | undefined

/** Changes the watchers with a logged, replicated write that queues with client writes. Does nothing if the interval ends first. */
function changeWatchers(pg: WatchedPg, oid: ObjectKey, change: ChangeWatchers): Promise<void> {
  const { interval, core } = pg
  const state = pg.objects.get(oid)
  const run = async (): Promise<void> => {
    if (core.missing.has(oid) || core.missingOn(oid).length > 0) await pg.recovery.recovered(oid)
    const context = interval === pg.interval ? await pg.contextOf(state) : undefined
    if (interval !== pg.interval || !context) return
    if (!core.mayOrder) throw new SepiolaError('EAGAIN', 'the PG cannot accept writes now')
    const { exists, info } = context
    const next = exists && info ? change(info.watchers ?? NO_WATCHERS) : undefined
    const plan = next && info && planWatchers({ oid, context: { exists, info }, version: core.nextVersion() }, next, undefined)
    if (plan === 'E2BIG') throw new SepiolaError('E2BIG', 'the object info is too large')
    if (plan) pg.writes.submit(interval, state, plan, () => {})
  }
  return new Promise((resolve, reject) => {
    state.acquire(true, () => {
      run()
        .then(resolve, reject)
        .finally(() => {
          if (interval === pg.interval) state.release(true)
        })
    })
  })
}
