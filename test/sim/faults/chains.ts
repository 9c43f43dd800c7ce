// Scripted sequences of failures that random faults rarely produce. Each step is timed to hit the state that it needs.

import { type Fault, idOf, markDown } from '../../../cluster/simulation/faults/context.ts'
import type { SimCluster } from '../../../cluster/simulation/sim-cluster.ts'
import { pgIdString } from '../../../src/base/mod.ts'
import { begin, moveAway, newestMap } from './moves.ts'

const POLL_MS = 20
const PATIENCE_MS = 5000

function down(cluster: SimCluster, osd: string): void {
  cluster.kill(osd)
  markDown(cluster, osd)
}
/** Waits for a condition, with a timeout because other faults may prevent it. */
async function until(cluster: SimCluster, isSo: () => boolean, pollMs = POLL_MS): Promise<void> {
  for (let waited = 0; waited < PATIENCE_MS && !isSo(); waited += pollMs) await cluster.world.sleep(pollMs)
}

/**
 * One OSD accepts writes alone. The others receive its log but not the objects, because it crashes. Before it returns, the PG moves to an
 * OSD that never had it. The objects that no running OSD has must not be treated as deleted.
 */
const hearsay: Fault = async ({ cluster, random, sleep, busy }) => {
  const { pool } = cluster
  const map = newestMap(cluster)
  if (!pool || pool.erasure || !map) return
  const pg = random.pick([...map.pgsOfPool(pool.id)])
  const { acting } = map.pgToUpActing(pg)
  const names = acting.map((id) => `osd.${id}`)
  if (acting.length < 2 || acting.length === cluster.osdIds.length || names.some((osd) => busy.has(osd)) || busy.has('norecover')) return
  for (const what of [...names, 'norecover']) busy.add(what)
  const [holder, ...others] = random.shuffle(names) as [string, ...string[]]
  cluster.undo.push({ prefix: 'osd unset', key: 'norecover' })
  cluster.command({ prefix: 'osd set', key: 'norecover' })
  for (const osd of others) down(cluster, osd)
  await sleep(3000 + random.float() * 3000)
  for (const osd of others) cluster.start(osd)
  await sleep(3000 + random.float() * 3000)
  down(cluster, holder)
  begin(cluster, [moveAway(cluster, random, map, pg, pool.size)])
  cluster.command({ prefix: 'osd unset', key: 'norecover' })
  await sleep(random.float() * 10_000)
  cluster.start(holder)
  for (const what of [...names, 'norecover']) busy.delete(what)
}

/**
 * A primary orders writes that reach no replica, starts activating another interval that no replica learns of, and crashes. The other OSDs
 * continue without it, and then it returns.
 */
const falseStart: Fault = async ({ cluster, random, sleep, busy }) => {
  const { pool } = cluster
  const map = newestMap(cluster)
  if (!pool || !map || busy.has('links')) return
  const pg = random.pick([...map.pgsOfPool(pool.id)])
  const acting = (): readonly number[] => newestMap(cluster)?.pgToUpActing(pg).acting ?? []
  const names = acting().map((id) => `osd.${id}`)
  const [first, second, third] = names
  if (!first || !second || !third || names.some((osd) => !cluster.osds.has(Number(idOf(osd))) || busy.has(osd))) return
  for (const what of [...names, 'links']) busy.add(what)
  const { slowLinks: slow } = cluster.world.network
  const isUp = (osd: string): boolean => acting().includes(Number(idOf(osd)))
  down(cluster, first)
  await until(cluster, () => !isUp(first))
  await sleep(random.float() * 2000)
  slow.set(`${second}>${third}`, PATIENCE_MS)
  await sleep(100 + random.float() * 1000)
  down(cluster, third)
  await until(cluster, () => !isUp(third))
  slow.clear()
  cluster.start(third)
  const leads = (): boolean => cluster.osds.get(Number(idOf(second)))?.daemon.pgs.get(pgIdString(pg))?.core.phase === 'activating'
  await until(cluster, () => isUp(third) && leads(), 1)
  slow.set(`${second}>${third}`, PATIENCE_MS)
  await sleep(random.float() * 300)
  down(cluster, second)
  slow.clear()
  cluster.start(first)
  await until(cluster, () => isUp(first))
  await sleep(random.float() * 5000)
  cluster.start(second)
  for (const what of [...names, 'links']) busy.delete(what)
}

export const chains: Readonly<Record<string, Fault>> = { hearsay, falseStart }
