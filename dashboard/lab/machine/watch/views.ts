// Views of processes and maps: plain values read from the running daemons without side effects.

import { type SimCluster, split } from '../../../../cluster/simulation/sim-cluster.ts'
import { eversionString } from '../../../../src/base/mod.ts'
import type { LabCopy, LabNode, LabPg, LabPool } from '../../../../src/lab-contract/types.ts'
import type { OSDMap } from '../../../../src/maps/mod.ts'
import type { Pg } from '../../../../src/osd/pg/pg.ts'
import { pgText } from '../wire/values.ts'

export interface ProcessView {
  readonly node: LabNode
  readonly copies: readonly LabCopy[]
}
export interface MapView {
  readonly epoch: number
  readonly osds: ReadonlyMap<string, NonNullable<LabNode['osd']>>
  readonly pools: readonly LabPool[]
  readonly pgs: readonly Omit<LabPg, 'state' | 'copies'>[]
}
export const NO_MAP: MapView = { epoch: 0, osds: new Map(), pools: [], pgs: [] }

export function kindOf(name: string): LabNode['kind'] {
  const { kind } = split(name)
  return kind === 'mon' || kind === 'osd' || kind === 'mds' ? kind : 'client'
}
export function processOf({ world }: SimCluster, name: string): LabNode['process'] {
  return world.paused(name) ? 'paused' : world.alive(name) ? 'running' : 'dead'
}

/** Returns the current OSDMap of a monitor or an OSD. */
export function mapOf(cluster: SimCluster, name: string): OSDMap | undefined {
  const { kind, id } = split(name)
  if (kind === 'mon') return cluster.monitors.get(id)?.daemon.services.osdmap.map
  const daemon = kind === 'osd' ? cluster.osds.get(Number(id))?.daemon : undefined
  return daemon?.epoch ? daemon.map : undefined
}

export function viewOfProcess(cluster: SimCluster, name: string, epoch: number | undefined): ProcessView {
  const { id } = split(name)
  const kind = kindOf(name)
  const process = processOf(cluster, name)
  const monitor = kind === 'mon' ? cluster.monitors.get(id) : undefined
  const osd = kind === 'osd' ? cluster.osds.get(Number(id)) : undefined
  const mds = kind === 'mds' ? cluster.mdss.get(id) : undefined
  const state = monitor?.daemon.role ?? osd?.state ?? mds?.state ?? ''
  const mon = monitor && {
    quorum: monitor.quorum.map((member) => `mon.${member}`),
    election: monitor.electionEpoch,
    committed: monitor.daemon.lastCommitted,
    hasLease: monitor.daemon.isReadable,
  }
  const copies = Array.from(osd?.daemon.pgs.values() ?? [], (pg) => copyOf(name, pg, cluster.world.nowMs))
  return { node: { name, kind, process, state, epoch, mon }, copies }
}

function copyOf(osd: string, { core, recovery }: Pg, nowMs: number): LabCopy {
  const { info, phase, isPrimary, readableUntil, priorReadableUntil } = core
  const ownMs = core.clock()
  // Rounded, because a drifting clock would otherwise make every inspection look like a change.
  const behindMs = Math.round(nowMs - ownMs)
  const isBackfilling = info.lastBackfill !== 'max'
  return {
    pg: pgText(core.pg),
    osd,
    shard: core.pg.shard,
    phase,
    isPrimary,
    state: isPrimary ? recovery.states().join('+') : '',
    version: eversionString(info.lastUpdate),
    objects: isBackfilling ? info.backfilledObjects : info.objects,
    missing: core.missing.size,
    isBackfilling,
    leaseUntilMs: isPrimary && readableUntil > 0 && Number.isFinite(readableUntil) ? readableUntil + behindMs : undefined,
    waitsUntilMs: isPrimary && priorReadableUntil > ownMs ? priorReadableUntil + behindMs : undefined,
  }
}

export function viewOfMap(map: OSDMap): MapView {
  const named = (ids: readonly number[]): string[] => ids.filter((id) => map.exists(id)).map((id) => `osd.${id}`)
  const pools = [...map.pools.values()].map(({ id, name, pgNum, size, minSize }) => ({ id, name, pgs: pgNum, size, minSize }))
  const pgs = pools
    .flatMap(({ id }) => [...map.pgsOfPool(id)])
    .map((pg) => {
      const { up, acting, actingPrimary } = map.pgToUpActing(pg)
      return { id: pgText(pg), up: named(up), acting: named(acting), primary: named([actingPrimary])[0] }
    })
  return { epoch: map.epoch, osds: new Map(map.osds.map(({ id }) => [`osd.${id}`, { up: map.isUp(id), in: map.isIn(id) }])), pools, pgs }
}

/** Compares two plain values of the same type deeply. */
export function areAlike<T>(a: T, b: T): boolean {
  if (a === b) return true
  if (typeof a !== 'object' || typeof b !== 'object' || !a || !b) return false
  if (Array.isArray(a) && Array.isArray(b)) return a.length === b.length && a.every((item, i) => areAlike(item, b[i]))
  for (const field in a) if (!areAlike(a[field], b[field])) return false
  return true
}
