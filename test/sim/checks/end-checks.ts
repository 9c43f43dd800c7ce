// Checks of every OSD once all PGs are clean: no stray data remains, every object is in the right PG, the PG logs have no gaps and agree
// between replicas and with the disk, and fsck finds no errors in any store.

import { DATA, type SimCluster } from '../../../cluster/simulation/sim-cluster.ts'
import { compareEversion, type Eversion } from '../../../src/base/mod.ts'
import type { OSDMap } from '../../../src/maps/mod.ts'
import type { LogEntry } from '../../../src/osd/core/mod.ts'
import { isMember, loadPg } from '../../../src/osd/disk/pg-store.ts'
import type { Pg } from '../../../src/osd/pg/pg.ts'
import { fsckBlockStore, type ObjectKey, type ObjectStore, openBlockStore } from '../../../src/store/mod.ts'

const STRAYS_MS_MAX = 60_000
const REPAIR_MS_MAX = 120_000
const shown = ({ epoch, version }: Eversion): string => `${epoch}'${version}`

/** Returns the reason why a PG log is inconsistent, or undefined. It is cheap enough to run continuously. */
export function logFault({ core }: Pick<Pg, 'core'>): string | undefined {
  const { log, info } = core
  // The log of a split PG has gaps, and its head may be an entry that moved to another PG.
  const gaps = ((core.map as OSDMap).pools.get(core.pg.pool)?.pgNumEpoch ?? 0) > 0
  let last = log.tail
  for (const { version } of log.entries()) {
    const follows = gaps ? version.version > last.version : version.version === last.version + 1
    if (!follows || version.epoch < last.epoch) return `${shown(version)} follows ${shown(last)}`
    last = version
  }
  if (gaps ? compareEversion(last, log.head) > 0 : compareEversion(last, log.head) !== 0)
    return `the log ends at ${shown(last)}, but its head is ${shown(log.head)}`
  if (compareEversion(info.lastUpdate, log.head) !== 0)
    return `the log's head is ${shown(log.head)}, but last_update is ${shown(info.lastUpdate)}`
  return undefined
}

/** Lists the collections of PGs for which the OSD is not in the acting set. They are deleted shortly after the PG is clean elsewhere. */
async function strayCollections(cluster: SimCluster): Promise<string[]> {
  const found: string[] = []
  for (const [id, { store, daemon }] of cluster.osds) {
    for (const cid of await store.listCollections()) {
      if (cid === 'meta') continue
      const pg = daemon.pgs.get(cid)
      if (!pg?.core.isActing) found.push(`osd.${id} ${cid}`)
    }
  }
  return found
}

async function misplaced(store: ObjectStore, { core, cid, host }: Pg): Promise<string[]> {
  const faults: string[] = []
  const { map } = host
  const pool = map.pools.get(core.pg.pool)
  if (!pool) return [`the pool no longer exists`]
  let after: ObjectKey | undefined
  for (;;) {
    const { objects, end } = await store.listObjects(cid, after ? { after, max: 500 } : { max: 500 })
    for (const oid of objects) {
      after = oid
      if (oid.name === '') continue
      if (!isMember(oid)) faults.push(`${oid.name} snap ${oid.snap} is left over from a recovery`)
      else if (map.objectHash(oid.name, oid.namespace) !== oid.hash || map.hashToPg(pool, oid.hash).seed !== core.pg.seed) {
        faults.push(`${oid.namespace}/${oid.name} does not belong to this PG`)
      }
    }
    if (end) return faults
  }
}

/** Compares the state of the PG in memory with its state on disk. */
async function storedLogFault(store: ObjectStore, { core, cid }: Pg): Promise<string | undefined> {
  const found = await loadPg(store, cid)
  if (typeof found === 'string') return found
  const { log, missing, info, temps } = found
  const [mine, stored] = [core.log.entries(), log.entries()].map((entries) => entries.map(({ version }) => shown(version)).join(' '))
  if (mine !== stored) return `the log is ${mine} in memory, but ${stored} on disk`
  if (missing.size !== core.missing.size) return `the missing set has ${core.missing.size} objects in memory, but ${missing.size} on disk`
  if (compareEversion(info.lastUpdate, core.info.lastUpdate) !== 0)
    return `last_update is ${shown(core.info.lastUpdate)} in memory, but ${shown(info.lastUpdate)} on disk`
  if (temps.length > 0) return `partially received objects are still recorded: ${temps.map(({ name }) => name).join()}`
  return undefined
}

export async function checkOsds(cluster: SimCluster): Promise<void> {
  const { world } = cluster
  const until = world.nowMs + STRAYS_MS_MAX
  let strays = await strayCollections(cluster)
  while (strays.length > 0 && world.nowMs < until) {
    await world.sleep(500)
    strays = await strayCollections(cluster)
  }
  if (strays.length > 0) cluster.violation(`stray collections were not deleted: ${strays.join(', ')}`)
  const logs = new Map<string, { osd: number; pg: Pg }>()
  for (const [id, { store, daemon }] of cluster.osds) {
    for (const pg of daemon.pgs.values()) {
      const where = `osd.${id}'s ${pg.cid}`
      for (const fault of await misplaced(store, pg)) cluster.violation(`${where}: ${fault}`)
      const fault = logFault(pg) ?? (await storedLogFault(store, pg))
      if (fault) cluster.violation(`${where}: ${fault}`)
      const known = logs.get(pg.cid)
      if (!known) logs.set(pg.cid, { osd: id, pg })
      else differ(cluster, known, { osd: id, pg })
    }
  }
}
/** Replicas may have trimmed their logs to different points. The entries that both have must be equal. */
function differ(cluster: SimCluster, a: { osd: number; pg: Pg }, b: { osd: number; pg: Pg }): void {
  const byVersion = ({ pg }: { pg: Pg }): Map<number, LogEntry> =>
    new Map(pg.core.log.entries().map((entry) => [entry.version.version, entry]))
  const [mine, theirs] = [byVersion(a), byVersion(b)]
  if (compareEversion(a.pg.core.log.head, b.pg.core.log.head) !== 0) {
    cluster.violation(
      `${a.pg.cid}: the log ends at ${shown(a.pg.core.log.head)} on osd.${a.osd}, but at ${shown(b.pg.core.log.head)} on osd.${b.osd}`,
    )
  }
  for (const [version, entry] of mine) {
    const other = theirs.get(version)
    if (other && (compareEversion(other.version, entry.version) !== 0 || other.oid.name !== entry.oid.name || other.op !== entry.op)) {
      cluster.violation(
        `${a.pg.cid}: osd.${a.osd} and osd.${b.osd} differ over entry ${shown(entry.version)}: ${entry.oid.name}, ${other.oid.name}`,
      )
    }
  }
}

/** Stops every OSD, cleanly or by a power loss, and checks its store. Nothing may be damaged, lost or leaked. */
export async function checkStores(cluster: SimCluster, powerLoss: boolean, hadBadRuns = false): Promise<void> {
  for (const id of cluster.osdIds) {
    const process = `osd.${id}`
    if (powerLoss) cluster.kill(process)
    else await cluster.stop(process)
  }
  for (const id of cluster.osdIds) {
    const process = `osd.${id}`
    const env = cluster.world.process(process)
    let { errors } = await fsckBlockStore(env, DATA)
    // Only a mount reads the superblocks, so a run of bad sectors may have hit them unnoticed. The next mount must repair them.
    if (process === cluster.rotten && hadBadRuns && errors.length > 0 && errors.every(({ kind }) => kind === 'superblock')) {
      await (await openBlockStore(env, DATA)).close()
      errors = (await fsckBlockStore(env, DATA)).errors
    }
    // A block that a read has rebuilt reaches the disk with the next checkpoint. After a power loss, a repair must rebuild it again.
    if (process === cluster.rotten && powerLoss && errors.length > 0 && errors.every(({ kind }) => kind === 'data')) {
      await fsckBlockStore(env, DATA, { repair: true })
      errors = (await fsckBlockStore(env, DATA)).errors
    }
    for (const { kind, object, detail } of errors)
      cluster.violation(`the store of ${process}: ${kind}${object ? ` of ${object}` : ''}: ${detail}`)
    cluster.kill(process, { powerLoss: false })
  }
}

/** Scrubs and repairs every PG until all are clean and nothing is inconsistent. */
export const repairAll = (cluster: SimCluster): Promise<void> => scrubbed(cluster, 'repair')
/** Deep-scrubs every PG and expects no inconsistency. */
export const scrubAll = (cluster: SimCluster): Promise<void> => scrubbed(cluster, 'deep-scrub')

async function scrubbed(cluster: SimCluster, kind: 'repair' | 'deep-scrub'): Promise<void> {
  const primaries = (): Pg[] =>
    [...cluster.osds.values()].flatMap(({ daemon }) => [...daemon.pgs.values()].filter(({ core }) => core.isPrimary))
  for (const pg of primaries()) pg.scrubber.request(kind)
  const busy = (): boolean => primaries().some(({ scrubber }) => !scrubber.idle) || cluster.unconverged !== undefined
  const until = cluster.world.nowMs + REPAIR_MS_MAX
  while (busy() && cluster.world.nowMs < until) await cluster.world.sleep(250)
  for (const pg of primaries()) {
    const { states } = pg.scrubber
    if (states.length > 0) cluster.violation(`${pg.cid} is ${states.join('+')} after a ${kind}: ${JSON.stringify(pg.scrubber.report)}`)
  }
}
