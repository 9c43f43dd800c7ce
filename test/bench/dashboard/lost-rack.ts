// Dashboard updates for a large cluster that loses a rack and recovers. The map comes from simulated monitors and OSDs, and CRUSH places
// every PG before and after. The OSDs hold no data: sizes, PG states and the backfill rate are modelled.
import { FLOWS_MAX, type Pg, type Picture } from '../../../dashboard/contract/live.ts'
import { mapParts, pictureOfMap } from '../../../dashboard/server/live/map-picture.ts'
import type { OSDMap } from '../../../src/maps/mod.ts'
import { locationOf, ScaleCluster } from '../scale/cluster.ts'

const BACKFILL_STEPS = 8
const OBJECTS_PER_PG = 1000
const OBJECT_BYTES = 4 << 20
const DISK_BYTES = 2 ** 40
/** Clients write to one PG in so many between two pictures. */
const WRITTEN_EVERY = 10

function withFigures(base: Picture, map: OSDMap, placed: readonly Pg[], step: number): Picture {
  const pgs = placed.map((pg, i) => {
    const objects = OBJECTS_PER_PG + Math.floor((step + (i % WRITTEN_EVERY)) / WRITTEN_EVERY)
    return { ...pg, objects, bytes: objects * OBJECT_BYTES, degraded: pg.state.includes('degraded') ? objects : 0 }
  })
  const parts = mapParts(map, pgs)
  const osds = parts.osds.map((osd) =>
    osd.isIn ? { ...osd, totalBytes: DISK_BYTES, usedBytes: (osd.pgs * OBJECTS_PER_PG + step) * OBJECT_BYTES } : osd,
  )
  const flows = pgs
    .filter(({ state }) => state.endsWith('backfilling'))
    .flatMap(({ up, acting, primary }) => up.filter((osd) => !acting.includes(osd)).map((to) => ({ from: primary, to })))
    .slice(0, FLOWS_MAX)
    .map((ends) => ({ ...ends, objectsPerSecond: 25, bytesPerSecond: 25 * OBJECT_BYTES }))
  const sum = <Key extends string>(all: readonly Record<Key, number>[], key: Key): number => all.reduce((total, one) => total + one[key], 0)
  const down = osds.filter(({ isUp, isIn }) => isIn && !isUp).map(({ id }) => `osd.${id} is down`)
  const check = { code: 'OSD_DOWN', severity: 'HEALTH_WARN', summary: `${down.length} osds down`, detail: down, isMuted: false } as const
  const monitors = ['mon.a', 'mon.b', 'mon.c']
  return {
    ...parts,
    osds,
    flows,
    atMs: base.atMs + 1000 * step,
    partition: [],
    health: {
      status: pgs.every(({ state }) => state === 'active+clean') ? 'HEALTH_OK' : 'HEALTH_WARN',
      checks: down.length > 0 ? [check] : [],
    },
    quorum: { members: monitors, leader: 'mon.a', sinceMs: base.atMs, electionEpoch: 2 },
    daemons: [
      ...monitors.map((name) => ({ name, kind: 'mon', state: 'running', faults: [] }) as const),
      ...osds.map(({ id, isUp }) => ({ name: `osd.${id}`, kind: 'osd', state: isUp ? 'running' : 'dead', faults: [] }) as const),
    ],
    totals: {
      ...base.totals,
      objects: sum(pgs, 'objects'),
      storedBytes: sum(pgs, 'bytes'),
      degraded: sum(pgs, 'degraded'),
      usedBytes: sum(osds, 'usedBytes'),
      totalBytes: sum(osds, 'totalBytes'),
    },
  }
}

/** Of a PG that has lost members and is not being filled. */
function shortState({ acting }: Pg): string {
  if (acting.length === 0) return 'stale+active+clean'
  return acting.length === 1 ? 'undersized+degraded+peered' : 'active+undersized+degraded'
}

/** Whole; the rack down, peering, then degraded; out, and backfilled a share at a time; back, and whole. */
export async function lostRack(size: number): Promise<Picture[]> {
  const cluster = new ScaleCluster(size, 1)
  await cluster.start(0)
  const whole = cluster.map
  const withRack = (map: OSDMap, change: object): OSDMap =>
    map.apply({
      epoch: map.epoch + 1,
      newOsds: map.osds.filter(({ id }) => locationOf(id)['rack'] === 'rack1').map((osd) => ({ ...(osd as object), ...change })),
    })
  const down = withRack(whole, { up: false })
  const out = withRack(down, { weight: 0 })
  const base = pictureOfMap(whole, Date.now())
  const [left, moved] = [pictureOfMap(down, 0).pgs, pictureOfMap(out, 0).pgs]
  const clean = base.pgs.map((pg) => ({ ...pg, state: 'active+clean' }))
  const struck = (change: (pg: Pg, i: number) => Partial<Pg>): Pg[] =>
    clean.map((pg, i) => (left[i]!.acting.length === pg.acting.length ? pg : { ...left[i]!, ...change(left[i]!, i) }))
  const backfilled = (step: number): Pg[] =>
    struck((pg, i) => {
      const turn = i % BACKFILL_STEPS
      if (pg.acting.length === 0) return { state: shortState(pg) }
      if (turn < step) return { ...moved[i], state: 'active+clean' }
      return { up: moved[i]!.up, state: `${shortState(pg)}+remapped+${turn === step ? 'backfilling' : 'backfill_wait'}` }
    })
  const story: [OSDMap, Pg[]][] = [
    [whole, clean],
    [down, struck(() => ({ state: 'peering' }))],
    [down, struck((pg) => ({ state: shortState(pg) }))],
    ...Array.from({ length: BACKFILL_STEPS + 1 }, (_, step): [OSDMap, Pg[]] => [out, backfilled(step)]),
    [withRack(out, { up: true, weight: whole.weight(0) }), clean],
  ]
  return story.map(([map, pgs], step) => withFigures(base, map, pgs, step))
}
