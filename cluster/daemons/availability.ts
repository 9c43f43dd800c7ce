// The availability of a gateway's pools, for its health routes. The OSD map shows whether each PG has enough OSDs. A read from each
// primary shows whether the map is current, because a failed OSD stays in it until the monitors notice. The monitors' health
// checks show whether objects are damaged or writes are refused.
import { ask } from '../../src/base/commands/ask.ts'
import { isInterruption, logFailure, processLog, SepiolaError } from '../../src/base/mod.ts'
import type { ClusterLayout } from '../../src/datadir/layout.ts'
import type { Rados } from '../../src/librados/mod.ts'
import { OsdState, type Pool, PoolFlag } from '../../src/maps/mod.ts'
import type { RgwOptions } from '../../src/rgw/mod.ts'

type Check = NonNullable<RgwOptions['availability']>

export const isOfGateway = ({ name }: Pool): boolean => name === '.rgw.root' || name.startsWith('default.rgw.')
/** The number of object names that are tried in each pool to find a name for each primary. */
const NAMES_PER_POOL = 256

async function readFromPrimaries(rados: Rados, pools: readonly Pool[], signal: AbortSignal): Promise<void> {
  const map = rados.osdMap
  const byPrimary = new Map<number, readonly [pool: string, name: string]>()
  for (const pool of pools) {
    for (let n = 0; n < Math.min(NAMES_PER_POOL, 4 * pool.pgNum); n++) {
      const name = `health.${n}`
      byPrimary.set(map.pgToUpActing(map.hashToPg(pool, map.objectHash(name))).actingPrimary, [pool.name, name])
    }
  }
  const read = async ([pool, name]: readonly [string, string]): Promise<void> => {
    try {
      await (await rados.openPool(pool)).stat(name, { signal })
    } catch (error) {
      if (!(error instanceof SepiolaError && error.code === 'ENOENT')) throw error
    }
  }
  await Promise.all([...byPrimary.values()].map(read))
}

/** A PG that is only being moved to this machine has all its replicas elsewhere, and does not count. */
async function hasRejoined(rados: Rados, { mons, osds }: ClusterLayout, signal: AbortSignal): Promise<boolean> {
  const quorum = (await ask(rados, { prefix: 'quorum_status' }, { signal, tolerate: 'all' }))?.quorum_names ?? []
  if (quorum.length === 0 || !mons.every(({ id }) => quorum.includes(id))) return false
  const map = rados.osdMap
  const local = osds.map(({ id }) => id).filter((id) => map.isIn(id))
  const isMissed = ({ id, size }: Pool): boolean =>
    [...map.pgsOfPool(id)].some((pg) => {
      const { up, acting } = map.pgToUpActing(pg)
      return acting.filter((osd) => map.isUp(osd)).length < size && local.some((osd) => up.includes(osd) && !acting.includes(osd))
    })
  return local.every((id) => map.isUp(id)) && ![...map.pools.values()].some(isMissed)
}

/** The routes must answer without a quorum too, so they wait no longer than this for the monitors. */
const HEALTH_TIMEOUT_MS = 1000

/** Returns the codes of the health checks that are raised and not muted, or undefined if the monitors do not answer. */
async function raisedChecks(rados: Rados, signal: AbortSignal): Promise<string[] | undefined> {
  const health = await ask(rados, { prefix: 'health' }, { signal, timeoutMs: HEALTH_TIMEOUT_MS, tolerate: 'all' }).catch(
    logFailure(processLog, 'cannot read the health checks', isInterruption, () => signal.aborted),
  )
  if (!health) return undefined
  return Object.keys(health.checks).filter((code) => !health.checks[code]?.muted)
}

export function availabilityCheck(rados: Rados, layout: () => ClusterLayout): Check {
  let lastRaised: readonly string[] | undefined
  return async (signal, wanted) => {
    const asking = wanted?.health ? raisedChecks(rados, signal) : undefined
    const pools = [...rados.osdMap.pools.values()].filter(isOfGateway)
    // Also fetches the map: a client learns of a change only when it sends a request.
    await readFromPrimaries(rados, pools, signal)
    lastRaised = (await asking) ?? lastRaised
    const raised = wanted?.health ? lastRaised : []
    if (!raised) throw new SepiolaError('ETIMEDOUT', 'the health is unknown, because the monitors have not answered yet')
    const map = rados.osdMap
    const { osds, mons, monHosts } = layout()
    const local = new Set(osds.map(({ id }) => id))
    const pgs = pools.flatMap(({ id, pgNum, minSize }) =>
      Array.from({ length: pgNum }, (_, seed) => ({
        minSize,
        up: map.pgToUpActing({ pool: id, seed }).acting.filter((osd) => map.isUp(osd)),
      })),
    )
    const reads = pgs.every(({ up, minSize }) => up.length >= minSize)
    const isFull =
      map.hasFlag('full') ||
      pools.some(({ id }) => (map.pools.get(id)?.flags ?? 0) & PoolFlag.full) ||
      pgs.some(({ up }) => up.some((osd) => (map.osd(osd)?.state ?? 0) & OsdState.full))
    return {
      reads,
      hasRejoined: wanted?.hasRejoined === true && (await hasRejoined(rados, layout(), signal)),
      writes: reads && !isFull && !map.hasFlag('pausewr') && !raised.includes('WRITES_REFUSED'),
      isDamaged: raised.includes('OBJECT_UNREADABLE') || raised.includes('OBJECT_UNFOUND'),
      withoutThisMachine:
        mons.length * 2 < monHosts.length && pgs.every(({ up, minSize }) => up.filter((osd) => !local.has(osd)).length >= minSize),
    }
  }
}
