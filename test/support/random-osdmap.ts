// Random OSDMaps from a seed, with everything that makes placement hard: gaps, OSDs down and out, upmaps, and rules that do not fit their
// pools.
import { addSimpleRule, createDefaultMap, createOrMove, encodeCrushMap } from '../../src/crush/mod.ts'
import { SimRandom } from '../../src/env/sim/mod.ts'
import { MapFlag, OSD_IN, OSDMap, PoolFlag, PoolType } from '../../src/maps/mod.ts'

const OSDS = 12
const ids = Array.from({ length: OSDS }, (_, id) => id)
const someOf = (random: SimRandom, flags: Record<string, number>): number =>
  Object.values(flags).reduce((all, flag) => (random.chance(0.5) ? all | flag : all), 0)

function randomCrush(random: SimRandom): Uint8Array {
  const crush = createDefaultMap()
  for (const id of ids) createOrMove(crush, id, OSD_IN * (1 + random.below(3)), { host: `h${id >> 1}`, root: 'default' })
  addSimpleRule(crush, { name: 'shards', root: 'default', failureDomain: 'osd', mode: 'indep' })
  crush.rules = crush.rules.map((rule) =>
    rule && random.chance(0.5) ? { ...rule, ruleset: random.below(3), minSize: 4, maxSize: 4 } : rule,
  )
  return encodeCrushMap(crush)
}

function randomPool(random: SimRandom, id: number) {
  const pgNum = 1 + random.below(20)
  const size = 3 + random.below(3)
  const shape = random.chance(0.5)
    ? { type: PoolType.replicated }
    : { type: PoolType.erasure, dataChunks: 2, codingChunks: size - 2, stripeWidth: 8192 }
  return {
    ...shape,
    id,
    name: `pöol ${id}`,
    size,
    minSize: 2,
    pgNum,
    pgpNum: 1 + random.below(pgNum),
    pgNumEpoch: random.below(9),
    crushRule: random.pick([0, 0, 0, 1, 1, 1, 7]),
    flags: someOf(random, PoolFlag),
    quotaMaxBytes: random.u32() * 2 ** 20,
    application: { rbd: '', cephfs: '{"data":"a"}' },
    snapSeq: 9,
    removedSnaps: [1, 1 + random.below(3), 7, 1],
    poolSnaps: [{ id: 9, name: 'last', stampMs: random.u32() }],
  }
}

export function randomOsdMap(seed: number): OSDMap {
  const random = new SimRandom(seed)
  const pools = random.shuffle([1, 2, 5, 6, 300]).map((id) => randomPool(random, id))
  const somePgs = () =>
    pools.flatMap(({ id, pgNum, size }) =>
      [0, 1, 2].map(() => ({ pg: { pool: id, seed: random.below(pgNum) }, osds: random.shuffle(ids).slice(0, size) })),
    )
  const osd = (id: number) => ({
    id,
    exists: random.chance(0.9),
    up: random.chance(0.8),
    weight: random.pick([OSD_IN, OSD_IN, OSD_IN / 2, 0]),
    primaryAffinity: random.pick([OSD_IN, OSD_IN / 4, 0]),
    addr: { host: random.pick(['127.0.0.1', '::1']), port: 6800 + id, nonce: random.u32() },
  })
  return OSDMap.fromPb({
    fsid: '6d1c0f7e-0000-4000-8000-000000000001',
    epoch: 9 + seed,
    flags: someOf(random, MapFlag),
    crush: randomCrush(random),
    maxOsd: OSDS + 1,
    osds: ids.map(osd),
    pools,
    pgTemp: somePgs(),
    pgUpmap: somePgs(),
    primaryTemp: somePgs().map(({ pg }) => ({ pg, osd: random.pick(ids) })),
    pgUpmapItems: somePgs().map(({ pg, osds }) => ({ pg, from: osds, to: random.shuffle(ids) })),
    blocklist: ['10.0.0.7:0/41', '[::1]:0/42', 'cidr:10.1.0.0:0/16'].map((addr) => ({ addr, untilMs: random.u32() * 2000 })),
  })
}
