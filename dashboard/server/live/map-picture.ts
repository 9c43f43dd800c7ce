// Builds the parts of a picture that depend only on the OSD map: topology and placement, without statistics.
import { pgIdString } from '../../../src/base/mod.ts'
import { ITEM_NONE, WEIGHT_ONE } from '../../../src/crush/mod.ts'
import { mapFlagNames, OSD_IN, type OSDMap, osdStateNames } from '../../../src/maps/mod.ts'
import { NO_OSD, type Osd, type Pg, type Picture, type Pool } from '../../contract/live.ts'

export const BLANK: Picture = {
  atMs: 0,
  health: { status: 'unknown', checks: [] },
  daemons: [],
  partition: [],
  quorum: { members: [], leader: '', sinceMs: 0, electionEpoch: 0 },
  epoch: 0,
  flags: [],
  crush: [],
  osds: [],
  pools: [],
  pgs: [],
  flows: [],
  totals: { objects: 0, storedBytes: 0, usedBytes: 0, totalBytes: 0, degraded: 0, misplaced: 0, unfound: 0 },
}

const ALWAYS_SET: readonly string[] = ['sortbitwise', 'recovery_deletes', 'purged_snapdirs', 'pglog_hardlimit']
export const flagsOf = (map: OSDMap): string[] => mapFlagNames(map.flags).filter((flag) => !ALWAYS_SET.includes(flag))
export const members = (osds: readonly number[]): number[] => osds.map((osd) => (osd === ITEM_NONE ? NO_OSD : osd))

function poolsOf(map: OSDMap): Pool[] {
  return [...map.pools.values()]
    .sort((a, b) => a.id - b.id)
    .map(({ id, name, size, minSize, pgNum, dataChunks, crushRule, application }) => ({
      id,
      name,
      size,
      minSize,
      pgNum,
      erasure: dataChunks ? { k: dataChunks, m: size - dataChunks } : undefined,
      rule: map.crush.ruleNames.get(crushRule) ?? String(crushRule),
      applications: Object.keys(application),
      objects: 0,
      storedBytes: 0,
      usedBytes: 0,
      availBytes: 0,
    }))
}

export function mapParts(map: OSDMap, pgs: readonly Pg[]): Pick<Picture, 'epoch' | 'flags' | 'crush' | 'osds' | 'pools' | 'pgs'> {
  const buckets = [...map.crush.buckets()].filter(({ id }) => !map.crush.isShadow(id))
  const places = new Map(
    buckets.flatMap(({ id, items, weights }) => [...items].map((item, i) => [item, { id, weight: weights[i] }] as const)),
  )
  const served = new Map<number, number>()
  for (const { acting } of pgs) for (const osd of acting) served.set(osd, (served.get(osd) ?? 0) + 1)
  const crush = buckets.map(({ id, type, weight, items }) => ({
    id,
    name: map.crush.itemName(id),
    type: map.crush.typeName(type),
    weight: weight / WEIGHT_ONE,
    parent: places.get(id)?.id,
    children: [...items],
  }))
  const osds = map.osds.map(
    ({ id, up, weight, state }): Osd => ({
      id,
      isUp: up,
      isIn: weight > 0,
      parent: places.get(id)?.id,
      deviceClass: map.crush.deviceClass(id) ?? '',
      weight: (places.get(id)?.weight ?? 0) / WEIGHT_ONE,
      reweight: weight / OSD_IN,
      flags: osdStateNames(state),
      pgs: served.get(id) ?? 0,
      usedBytes: 0,
      totalBytes: 0,
    }),
  )
  return { epoch: map.epoch, flags: flagsOf(map), crush, osds, pools: poolsOf(map), pgs }
}

/** Builds a picture for a time at which only the map is known. */
export function pictureOfMap(map: OSDMap, atMs: number): Picture {
  const unknown = { state: 'unknown', objects: 0, bytes: 0, degraded: 0, misplaced: 0, unfound: 0 }
  const pgs = poolsOf(map).flatMap(({ id: pool, pgNum }) =>
    Array.from({ length: pgNum }, (_, seed): Pg => {
      const { up, acting, actingPrimary } = map.pgToUpActing({ pool, seed })
      return { id: pgIdString({ pool, seed }), pool, up: members(up), acting: members(acting), primary: actingPrimary, ...unknown }
    }),
  )
  return { ...BLANK, ...mapParts(map, pgs), atMs, isFromMap: true }
}
