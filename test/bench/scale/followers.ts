// Measures what a cluster's size costs the consumers of its maps. For a client: the memory of the map, locating an object, and applying a
// new map. For an OSD: applying an epoch.
import { setFlagsFromString } from 'node:v8'
import { runInNewContext } from 'node:vm'
import { pb } from '../../../proto/mod.ts'
import { Options, type PgId } from '../../../src/base/mod.ts'
import { SimWorld } from '../../../src/env/sim/mod.ts'
import { Objecter } from '../../../src/librados/objecter/objecter.ts'
import type { OsdPort } from '../../../src/librados/ports/osds.ts'
import { OSDMap } from '../../../src/maps/mod.ts'
import { peersToWatch } from '../../../src/osd/daemon/peers/heartbeat.ts'

const ROUNDS = 25
const PGS_PER_ROUND = 4000
const CHANGES_PER_ROUND = 200
const OSD_EPOCHS_PER_ROUND = 10
const MEMORY_SAMPLE_BYTES = 8 << 20

export interface FollowerFigures {
  readonly readFullMs: number
  readonly mapMemoryBytes: number
  /** Microseconds to map a name to OSDs, for a PG that is not cached, a cached PG, and a PG that was cached before the map changed. */
  readonly placeFirstUs: number
  readonly placeAgainUs: number
  readonly placeAfterChangeUs: number
  /** An incremental off the wire until the client goes by the next map, microseconds: an OSD goes down, an OSD goes out. */
  readonly takeDownUs: number
  readonly takeOutUs: number
  /** An OSD keeps every epoch's whole map. */
  readonly osdEpochMs: number
}

/** Microseconds for one of `count`, in the best round: the machine may be busy with other things. */
function best(count: number, round: () => number): number {
  return (Math.min(...Array.from({ length: ROUNDS }, round)) * 1000) / count
}
function timed(run: () => void): number {
  const began = performance.now()
  run()
  return performance.now() - began
}

function memoryOf(bytes: Uint8Array): number {
  setFlagsFromString('--expose_gc')
  const collect = runInNewContext('gc') as () => void
  const used = (): number => {
    collect()
    const { heapUsed, arrayBuffers } = process.memoryUsage()
    return heapUsed + arrayBuffers
  }
  const copies = Math.max(2, Math.ceil(MEMORY_SAMPLE_BYTES / 4 / bytes.length))
  OSDMap.decode(bytes)
  const before = used()
  const maps = Array.from({ length: copies }, () => OSDMap.decode(bytes))
  const after = used()
  return (after - before) / maps.length
}

const newClient = (): Objecter =>
  new Objecter({
    env: new SimWorld({ seed: 1 }).process('client'),
    osds: {} as OsdPort, // it has nothing to send
    options: new Options(),
    incarnation: 1,
    wantMap: () => {},
  })

/** @param bytes the whole map, as a client that connects is sent it. */
export function measureFollowers(bytes: Uint8Array): FollowerFigures {
  const known = OSDMap.decode(bytes)
  const pgs = somePgs(known)
  const repeats = Math.ceil(PGS_PER_ROUND / pgs.length)
  const find = (map: OSDMap): void => pgs.forEach((pg) => void map.pgToUpActing(pg))
  const names = Array.from({ length: PGS_PER_ROUND }, (_, i) => ({ name: `object-${i}` }))
  const lookUp = (map: OSDMap): void => names.forEach((name) => void map.pgToUpActing(map.objectToPg((pgs[0] as PgId).pool, name) as PgId))
  const findOn = (prepare: () => OSDMap): number => {
    const round = (): number => {
      const maps = Array.from({ length: repeats }, prepare)
      return timed(() => maps.forEach(find))
    }
    return best(pgs.length * repeats, round)
  }
  const { osds } = known
  /** What a monitor would send: one OSD after another changes, and changes back. */
  const change = (map: OSDMap, i: number, fields: object): Uint8Array => {
    const osd = osds[((i >> 1) * 7) % osds.length]
    return pb.OsdMapIncremental.encode({
      fsid: map.fsid,
      epoch: map.epoch + 1,
      newOsds: [{ ...osd, ...(i % 2 === 0 ? fields : {}) }],
    })
  }
  const next = (map: OSDMap, inc: Uint8Array): OSDMap => map.apply(pb.OsdMapIncremental.decode(inc))
  const follow = (changes: number, fields: object, take: (map: OSDMap) => void): number =>
    best(changes, () => {
      let map = OSDMap.decode(bytes)
      lookUp(map)
      take(map)
      let ms = 0
      for (let i = 0; i < changes; i++) {
        const inc = change(map, i, fields)
        ms += timed(() => {
          map = next(map, inc)
          take(map)
        })
      }
      return ms
    })
  const client = newClient()
  const useMap = (map: OSDMap): void => client.useMap(map)
  lookUp(known)
  find(known)
  const down = change(known, 0, { up: false })
  return {
    readFullMs: best(1, () => timed(() => OSDMap.decode(bytes))) / 1000,
    mapMemoryBytes: memoryOf(bytes),
    placeFirstUs: findOn(() => OSDMap.decode(bytes)),
    placeAgainUs: best(names.length, () => timed(() => lookUp(known))),
    placeAfterChangeUs: findOn(() => next(known, down)),
    takeDownUs: follow(CHANGES_PER_ROUND, { up: false }, useMap),
    takeOutUs: follow(CHANGES_PER_ROUND, { weight: 0 }, useMap),
    osdEpochMs:
      follow(OSD_EPOCHS_PER_ROUND, { up: false }, (map) => {
        map.encode()
        peersToWatch(map, 0, [])
      }) / 1000,
  }
}

/** Some PGs from all over the map. */
function somePgs(map: OSDMap): PgId[] {
  const all = [...map.pools.keys()].flatMap((pool) => [...map.pgsOfPool(pool)])
  const step = Math.max(1, Math.floor(all.length / PGS_PER_ROUND))
  return all.filter((_, i) => i % step === 0).slice(0, PGS_PER_ROUND)
}
