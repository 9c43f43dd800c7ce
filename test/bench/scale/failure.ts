// Measures the work that one failure sets off: an OSD is killed, then marked out, while the OSDs that share PGs with it run those PGs' peering.
import type { PgId } from '../../../src/base/mod.ts'
import type { OSDMap } from '../../../src/maps/mod.ts'
import { type ScaleCluster, TIMEOUT_MS } from './cluster.ts'
import { movedAgainstIdeal } from './moved.ts'
import type { ScalePg } from './osd.ts'

interface Interruption {
  /** Until the map says so, until every OSD and client has that map, and until the last PG is active again; virtual. */
  readonly mapMs: number
  readonly followedMs: number
  readonly activeMs: number
  readonly epochs: number
  readonly messages: number
  /** Of those OSDs that said anything. */
  readonly messagesPerOsd: number
}
export interface FailureFigures {
  readonly pgs: number
  readonly down: Interruption
  readonly out: Interruption
  /** Data that moves once it is out, against the least that can be. */
  readonly moved: number
}

/** PGs that have the OSD among their members. */
function pgsOf(map: OSDMap, osd: number): PgId[] {
  const found: PgId[] = []
  for (const pool of map.pools.keys()) for (const pg of map.pgsOfPool(pool)) if (map.pgToUpActing(pg).up.includes(osd)) found.push(pg)
  return found
}

/** The next map, with that OSD down and out. */
const withOut = (map: OSDMap, osd: number): OSDMap =>
  map.apply({ epoch: map.epoch + 1, newOsds: [{ ...(map.osd(osd) as object), up: false, weight: 0 }] })

/** @param whileDown Runs while the OSD is down but still in. */
export async function failOne(cluster: ScaleCluster, victim: number, whileDown: () => Promise<void>): Promise<FailureFigures> {
  const { map, world, osds } = cluster
  const pgs = pgsOf(map, victim)
  const later = withOut(map, victim)
  // The OSDs that its PGs will move to take part too.
  const members = new Set(pgs.flatMap((pg) => [...map.pgToUpActing(pg).up, ...later.pgToUpActing(pg).up]))
  await world.run(Promise.all([...members].map((osd) => osds[osd]?.listen())))
  for (const pg of pgs) {
    const primary = osds[map.pgToUpActing(pg).actingPrimary]
    if (!primary?.pg(pg)) primary?.createNew(pg) // else an earlier failure made it
  }
  await allActive(cluster, pgs)
  await cluster.settle()
  const down = await interrupted(
    cluster,
    pgs,
    () => osds[victim]?.kill(),
    (now) => !now.isUp(victim),
  )
  await whileDown()
  const out = await interrupted(
    cluster,
    pgs,
    () => void cluster.order({ prefix: 'osd out', ids: [String(victim)] }),
    (now) => !now.isIn(victim),
  )
  return { pgs: pgs.length, down, out, moved: movedAgainstIdeal(map, later, victim) }
}

async function interrupted(
  cluster: ScaleCluster,
  pgs: readonly PgId[],
  begin: () => void,
  isTold: (map: OSDMap) => boolean,
): Promise<Interruption> {
  const { world, osds } = cluster
  const before = { ms: world.nowMs, epoch: cluster.map.epoch, messages: osds.map((osd) => osd.peeringMessages) }
  begin()
  await world.run(() => cluster.map.epoch > before.epoch && isTold(cluster.map), TIMEOUT_MS)
  const mapMs = world.nowMs - before.ms
  const followedMs = (await cluster.followed(cluster.map.epoch)) - before.ms
  const activeAtMs = await allActive(cluster, pgs)
  await cluster.settle()
  const said = osds.map((osd, i) => osd.peeringMessages - (before.messages[i] as number)).filter((count) => count > 0)
  const messages = said.reduce((sum, count) => sum + count, 0)
  const epochs = cluster.map.epoch - before.epoch
  return { mapMs, followedMs, activeMs: activeAtMs - before.ms, epochs, messages, messagesPerOsd: messages / Math.max(1, said.length) }
}

const primaryOf = ({ map, osds }: ScaleCluster, pg: PgId): ScalePg | undefined => osds[map.pgToUpActing(pg).actingPrimary]?.pg(pg)
/** @returns when the last of them became so, and no earlier primary's lease held it up any more. */
async function allActive(cluster: ScaleCluster, pgs: readonly PgId[]): Promise<number> {
  const { world } = cluster
  const isActive = (pg: PgId): boolean => {
    const own = primaryOf(cluster, pg)
    return own?.activeAtMs !== undefined && own.core.map.epoch === cluster.map.epoch && own.core.isWriteable
  }
  const left = [...pgs]
  await world.run(() => {
    while (left.length > 0 && isActive(left.at(-1) as PgId)) left.pop()
    return left.length === 0 && pgs.every(isActive)
  }, TIMEOUT_MS)
  return Math.max(
    ...pgs.map((pg) => primaryOf(cluster, pg) as ScalePg).map(({ activeAtMs = 0, core }) => Math.max(activeAtMs, core.priorReadableUntil)),
  )
}
