// The monitors resolve bad links between OSDs by marking down as few OSDs as possible, and never below min_size.
import { describe, expect, test } from 'vitest'
import { SimRandom } from '../../../../src/env/sim/mod.ts'
import { type Edge, minimalCovers } from '../../../../src/mon/core/osdmap/links/covers.ts'
import { MapDriver } from './map-driver.ts'

interface Shape {
  readonly hosts?: readonly string[]
  readonly pools?: readonly (readonly [size: number, minSize: number])[]
}

function clusterOf({ hosts = ['a', 'b', 'c'], pools = [[3, 2]] }: Shape = {}): MapDriver {
  const driver = new MapDriver({ osd_crush_chooseleaf_type: 1 })
  for (const [osd, host] of hosts.entries()) driver.boot(osd, { host })
  for (const [n, [size, minSize]] of pools.entries()) {
    expect(driver.run({ prefix: 'osd pool create', pool: `p${n}`, pg_num: '16', size: String(size), yes_i_really_mean_it: true }).rc).toBe(
      0,
    )
    expect(driver.run(`osd pool set p${n} min_size ${minSize}`).rc).toBe(0)
  }
  driver.advance(1000)
  driver.report()
  return driver
}
const linkTo = (driver: MapDriver, peer: number, fields: object = {}): object => ({
  ...{ peer, upFrom: driver.map.osd(peer)?.upFrom, state: 'unreachable', forMs: 3000 },
  ...fields,
})
function complain(driver: MapDriver, osd: number, peers: readonly number[], fields: object = {}): void {
  const badLinks = peers.map((peer) => linkTo(driver, peer, fields))
  driver.send('PgStats', { osd, osdStat: { osd, badLinks } }, `osd.${osd}`)
}
/** Both ends of each link report it, for three ticks. */
function cut(driver: MapDriver, edges: readonly Edge[]): void {
  for (let tick = 0; tick < 3; tick++) {
    for (const osd of new Set(edges.flat())) {
      complain(
        driver,
        osd,
        edges.flatMap(([a, b]) => (a === osd ? [b] : b === osd ? [a] : [])),
      )
      driver.beacons(osd)
    }
    driver.advance(1000)
  }
}
const downOf = (driver: MapDriver): number[] => driver.map.osds.filter(({ up }) => !up).map(({ id }) => id)
const detailOf = (driver: MapDriver): string => driver.run('health detail').text

describe('the choice', () => {
  test('one end of a cut link goes down, and health names the link', () => {
    const driver = clusterOf()
    cut(driver, [[0, 1]])
    expect(downOf(driver)).toEqual([1])
    expect(detailOf(driver)).toContain('osd.1 (b) cannot connect to osd.0 (a); osd.1 stays down until the link works steadily')
  })

  test('a cut between two hosts takes down one host, even if its links are reported one by one', () => {
    const driver = clusterOf({ hosts: ['a', 'b', 'b', 'a', 'c', 'c'] })
    cut(driver, [[0, 1]])
    cut(driver, [
      [0, 1],
      [2, 3],
    ])
    expect(downOf(driver)).toEqual([1, 2])
  })

  test.each<[string, Shape, string, string?]>([
    ['min_size', { pools: [[3, 3]] }, "pool 'p0' would fall below min_size without osd.0"],
    [
      'a pool with one replica',
      {
        pools: [
          [3, 2],
          [1, 1],
        ],
      },
      "pool 'p1' would fall below min_size without osd.0",
    ],
    ['nodown', {}, 'nodown is set for osd.0, and nodown is set for osd.1', 'osd set nodown'],
  ])('%s keeps both ends up, and health says so', (_, shape, reason, command) => {
    const driver = clusterOf(shape)
    if (command) driver.run(command)
    cut(driver, [[0, 1]])
    expect(downOf(driver)).toEqual([])
    expect(detailOf(driver)).toContain('osd.0 (a) cannot connect to osd.1 (b), and osd.1 (b) cannot connect to osd.0 (a); neither')
    expect(detailOf(driver)).toContain(`neither is marked down, because ${reason}`)
  })

  test.each([0, 1])('the OSD that is out goes down (osd.%i)', (out) => {
    const driver = clusterOf({ hosts: ['a', 'b', 'c', 'd'] })
    driver.run(`osd out ${out}`)
    driver.report(() => ['active', 'remapped', 'backfilling'])
    cut(driver, [[0, 1]])
    expect(downOf(driver)).toEqual([out])
  })

  test('a link that no PG uses takes nothing down', () => {
    const driver = clusterOf({ hosts: ['a', 'a', 'b', 'c'] })
    cut(driver, [[0, 1]])
    expect(downOf(driver)).toEqual([])
  })

  test.each([0, 1])('the OSD that is recovering goes down, and not the only complete OSD (osd.%i)', (lacking) => {
    const driver = clusterOf({ hosts: ['a', 'b'], pools: [[2, 1]] })
    driver.report(() => ['active', 'recovering', 'degraded'], { lacking: [lacking] })
    cut(driver, [[0, 1]])
    expect(downOf(driver)).toEqual([lacking])
  })

  test('a healthy OSD never goes down in place of several that may be dead', () => {
    const driver = clusterOf({ hosts: ['a', 'b', 'b'], pools: [[2, 1]] })
    driver.advance(7000)
    complain(driver, 0, [1, 2], { state: 'silent', forMs: 5000 })
    driver.advance(1000)
    expect(downOf(driver)).toEqual([1, 2])
  })

  test('a report from one end needs twice the time, unless only large packets are lost', () => {
    const driver = clusterOf()
    complain(driver, 0, [1], { state: 'slow', forMs: 2000 })
    driver.advance(1000)
    expect(downOf(driver)).toEqual([])
    complain(driver, 0, [1], { state: 'drops-large-outward', forMs: 2000 })
    expect(detailOf(driver)).toContain('large packets from osd.0 (a) to osd.1 (b) are lost, so the MTU is probably wrong')
    driver.advance(1000)
    expect(downOf(driver)).toHaveLength(1)
  })

  test('reports of failure do not take down an OSD that complains about its reporters', () => {
    const driver = clusterOf({ hosts: ['a', 'b', 'c', 'd', 'e'] })
    complain(driver, 0, [1, 2], { state: '' })
    driver.fail(0, 1)
    driver.fail(0, 2)
    driver.fail(0, 1, { immediate: true })
    expect(downOf(driver)).toEqual([])
    driver.advance(4000)
    expect(downOf(driver)).toEqual([0])
  })

  test('reports of failure do not take down an OSD that a third OSD still reaches', () => {
    const driver = clusterOf({ hosts: ['a', 'b', 'c', 'd', 'e'] })
    complain(driver, 3, [0], { state: 'reachable' })
    driver.fail(0, 1)
    driver.fail(0, 2)
    expect(downOf(driver)).toEqual([])
    expect(detailOf(driver)).not.toContain('OSD_NETSPLIT')
    driver.advance(4000)
    expect(downOf(driver)).toEqual([0])
  })

  test('a report that is old, or is about an earlier instance, counts for nothing', () => {
    const driver = clusterOf()
    complain(driver, 0, [1], { upFrom: 1, forMs: 60_000 })
    complain(driver, 2, [1], { forMs: 0 })
    driver.advance(10_000)
    expect(downOf(driver)).toEqual([])
    expect(detailOf(driver)).not.toContain('OSD_NETSPLIT')
  })

  test('in random graphs, the fewest OSDs that can be spared go down', () => {
    for (let seed = 1; seed <= 60; seed++) {
      const random = new SimRandom(seed, 'links')
      const osds = [0, 1, 2, 3, 4, 5]
      const size = random.pick([4, 5])
      const driver = clusterOf({ hosts: [...'abcdef'], pools: [[size, 2]] })
      const edges = connectedGraph(random, osds, 1 + random.below(5))
      const actingSets = [...driver.map.pgsOfPool(1)].map((pg) => driver.map.pgToUpActing(pg).acting)
      const used = edges.filter((ends) => actingSets.some((acting) => ends.every((osd) => acting.includes(osd))))
      const isAllowed = (down: readonly number[]): boolean =>
        used.every((ends) => ends.some((osd) => down.includes(osd))) &&
        actingSets.every((acting) => acting.filter((osd) => !down.includes(osd)).length >= 2)
      const allowed = subsetsOf(osds).filter(isAllowed)
      cut(driver, edges)
      if (allowed.length === 0) expect(downOf(driver), `seed ${seed}`).toEqual([])
      else {
        expect(allowed, `seed ${seed}`).toContainEqual(downOf(driver))
        expect(downOf(driver), `seed ${seed}`).toHaveLength(Math.min(...allowed.map(({ length }) => length)))
      }
    }
  })

  test('a cut between two large racks has two covers', () => {
    const rack = (first: number): number[] => Array.from({ length: 200 }, (_, n) => first + n)
    const edges = rack(0).flatMap((a) => rack(200).map((b): Edge => [a, b]))
    expect(minimalCovers(edges, new Set())).toEqual([rack(200), rack(0)])
  })
})

describe('an OSD that is down for a link', () => {
  const ask = (driver: MapDriver, fields: object = {}): void => driver.boot(1, { host: 'b', badLinks: [linkTo(driver, 0, fields)] })
  function heldCluster(shape?: Shape): MapDriver {
    const driver = clusterOf(shape)
    cut(driver, [[0, 1]])
    driver.report()
    return driver
  }

  test('stays down until the link has settled, also under a new leader', () => {
    const driver = heldCluster()
    driver.reelect()
    ask(driver)
    ask(driver, { state: 'works' })
    expect(downOf(driver)).toEqual([1])
    driver.boot(1, { host: 'b' })
    expect(downOf(driver)).toEqual([])
  })

  test('returns when its peer is down or has fallen silent', () => {
    const failed = heldCluster()
    failed.run('osd down 0')
    ask(failed)
    expect(downOf(failed)).toEqual([0])
    const silent = heldCluster()
    silent.advance(11_000)
    ask(silent)
    expect(downOf(silent)).toEqual([])
  })

  test('returns for a PG below min_size, but only if it reaches the other members', () => {
    for (const [hosts, down] of [
      ['abc', [1, 2]],
      ['abcd', [2]],
    ] as const) {
      const driver = heldCluster({ hosts: [...hosts] })
      driver.run('osd down 2')
      driver.report(() => ['undersized', 'peered'])
      ask(driver)
      expect(downOf(driver)).toEqual(down)
    }
  })

  test('returns if the other end turns out to have a second bad link', () => {
    const driver = heldCluster()
    const edges: Edge[] = [
      [0, 1],
      [0, 2],
    ]
    cut(driver, edges)
    ask(driver)
    cut(driver, edges)
    expect(downOf(driver)).toEqual([0])
  })

  test('does not return for unfound objects in place of the only OSD with the newest writes', () => {
    const driver = heldCluster({ hosts: ['a', 'b'], pools: [[2, 1]] })
    driver.report(() => ['active', 'recovery_unfound', 'degraded'])
    ask(driver)
    expect(downOf(driver)).toEqual([1])
  })

  test('returns for a PG that lacks data, and the other end goes down instead', () => {
    const driver = heldCluster()
    driver.report(() => ['down'])
    ask(driver)
    expect(downOf(driver)).toEqual([])
    cut(driver, [[0, 1]])
    expect(downOf(driver)).toEqual([0])
  })
})

function connectedGraph(random: SimRandom, osds: readonly number[], count: number): Edge[] {
  const edges: Edge[] = []
  while (edges.length < count) {
    const from = random.pick(edges.length === 0 ? osds : edges.flat())
    const to = random.pick(osds.filter((osd) => osd !== from))
    if (!edges.some((ends) => ends.includes(from) && ends.includes(to))) edges.push([from, to])
  }
  return edges
}
const subsetsOf = (items: readonly number[]): number[][] =>
  Array.from({ length: 2 ** items.length }, (_, bits) => items.filter((_item, n) => (bits >> n) & 1))

describe('failure reports and boot requests', () => {
  const hosts = ['a', 'b', 'c', 'd', 'e']

  test('reports from half of the other hosts wait for a contradiction, and a third report ends the wait', () => {
    const driver = clusterOf({ hosts })
    for (const target of [0, 1]) for (const reporter of [2, 3]) driver.fail(target, reporter, { failedForMs: 2100 })
    driver.advance(1000)
    expect(downOf(driver)).toEqual([])
    driver.fail(0, 4, { failedForMs: 2100 })
    expect(downOf(driver)).toEqual([0])
    driver.advance(1000)
    expect(downOf(driver)).toEqual([0, 1])
  })

  test.each([0, 1])('a failure report from before the last boot of osd.%i is ignored', (booted) => {
    const driver = clusterOf()
    const { epoch } = driver.map
    driver.run(`osd down ${booted}`)
    driver.boot(booted, { host: hosts[booted] as string })
    driver.fail(0, 1, { epoch })
    driver.fail(0, 2)
    expect(downOf(driver)).toEqual([])
    driver.fail(0, 1)
    expect(downOf(driver)).toEqual([0])
  })

  test('a boot request is granted only once, so an OSD that receives no maps does not flap', () => {
    const driver = clusterOf()
    const epoch = (driver.map.osd(0)?.upFrom ?? 0) - 1
    for (const reporter of [1, 2]) driver.fail(0, reporter)
    driver.boot(0, { host: 'a', epoch })
    expect(downOf(driver)).toEqual([0])
    driver.boot(0, { host: 'a' })
    expect(downOf(driver)).toEqual([])
  })
})
