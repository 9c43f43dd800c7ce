// Checks and prepares the pool to which a bucket is about to move. A pool that cannot take writes would stall every upload to the bucket.
import { ask, execute, type Refusal } from '../../../base/commands/ask.ts'
import { type ErrorCode, SepiolaError } from '../../../base/mod.ts'
import { sleep } from '../../../env/mod.ts'
import { hasMonitors } from '../../common/cluster.ts'
import { isCode } from '../../common/errors.ts'
import { isMetadataPool } from '../../common/rados.ts'
import type { StoreContext } from '../../storage/buckets/context.ts'

/** How long the PGs of a new pool may take to become active. */
const ACTIVE_WAIT_MS = 20_000
const POLL_MS = 250

const refusal = (code: ErrorCode, pool: string, why: string): SepiolaError =>
  new SepiolaError(code, `cannot move the bucket to pool '${pool}': ${why}`)

/** Returns the state of a PG that is not active or lacks an OSD, if the pool has one. */
async function unfitState({ pools }: StoreContext, pool: string): Promise<string | undefined> {
  if (!hasMonitors(pools.monitors)) return undefined
  const explain = ({ outs }: Refusal): Error => refusal('EIO', pool, outs)
  // Ceph's manager learns of a new pool later than the monitors.
  const reply = await ask(pools.monitors, { prefix: 'pg ls-by-pool', poolstr: pool }, { tolerate: ['ENOENT'], explain })
  const pgs = reply?.pg_stats ?? []
  if (pgs.length === 0) return 'unknown'
  return pgs.map(({ state }) => state).find((state) => !state.split('+').includes('active') || state.includes('undersized'))
}

/** @throws SepiolaError ENOENT, EINVAL if the pool has another purpose, and EAGAIN if it lacks OSDs. */
export async function prepareTarget(context: StoreContext, pool: string, signal: AbortSignal | undefined): Promise<void> {
  const { pools, env } = context
  if (isMetadataPool(pools, pool)) throw refusal('EINVAL', pool, "it holds the gateway's metadata; choose another pool")
  pools.check(pool)
  const opened = await pools.ofStripes(pool).catch((error: unknown) => (isCode(error, 'ENOENT') ? undefined : Promise.reject(error)))
  if (opened?.poolName !== pool) throw refusal('ENOENT', pool, `it does not exist; create it with '${pools.kind} osd pool create'`)
  const endMs = env.clock.monotonic() + ACTIVE_WAIT_MS
  for (let state = await unfitState(context, pool); state !== undefined; state = await unfitState(context, pool)) {
    if (env.clock.monotonic() >= endMs)
      throw refusal('EAGAIN', pool, `it has a PG that is ${state}; the pool needs a running OSD for each of its shards or replicas`)
    await sleep(env.timers, POLL_MS)
    signal?.throwIfAborted()
  }
  if (pools.kind === 'ceph') return void (await pools.ensure(pool))
  if (!hasMonitors(pools.monitors)) return
  const explain = ({ code, outs }: Refusal): Error =>
    code === 'EPERM' ? refusal('EINVAL', pool, 'another application uses it; choose another pool') : refusal('EIO', pool, outs)
  await execute(pools.monitors, { prefix: 'osd pool application enable', pool, app: 'rgw' }, { explain })
}
