// Under a lasting fault of their links, the monitors settle on a leader and stay with it. After the repair, every monitor returns.
import { describe, expect, test } from 'vitest'
import { majorityOf, type PaxosMessage } from '../../../src/paxos/mod.ts'
import { seedsFor } from '../../support/seeds.ts'
import { PaxosCluster } from './cluster.ts'
import { quorumOf, started, timing, work } from './workload.ts'

const FOREVER_MS = 1e9

type Pair = readonly [number, number]
type Delay = (message: PaxosMessage) => number

/** Each fault returns the delay of a link's messages. */
const faults: Record<string, (cluster: PaxosCluster) => Delay> = {
  cut: () => () => FOREVER_MS,
  'loss of large packets': ({ rng }) => {
    const isLarge = (m: PaxosMessage): boolean => ('isLarge' in m ? m.isLarge : m.op === 'begin' && rng.chance(0.3))
    return (message) => (isLarge(message) ? FOREVER_MS : 0)
  },
  'heavy loss': ({ rng }) => {
    const loss = 0.3 + 0.3 * rng.next()
    return () => {
      let delayMs = 0
      for (let timeoutMs = 200; rng.chance(loss); timeoutMs *= 2) delayMs += timeoutMs
      return delayMs
    }
  },
  'a slow link': ({ rng }) => {
    const delayMs = 100 + rng.below(rng.chance(0.5) ? 400 : 3000)
    return () => delayMs
  },
  flapping: (cluster) => {
    const downMs = 1000 + cluster.rng.below(5000)
    const periodMs = downMs + 500 + cluster.rng.below(5000)
    const startMs = cluster.now
    return () => Math.max(0, downMs - ((cluster.now - startMs) % periodMs))
  },
}

const pairsOf = (count: number): Pair[] => Array.from({ length: count }, (_, a) => Array.from({ length: a }, (_, b): Pair => [a, b])).flat()

/** Each shape returns the bad links. The monitors are shuffled afterwards, and monitor 0 here always reaches a majority. */
const shapes: Record<string, (cluster: PaxosCluster) => Pair[]> = {
  'one link': () => [[1, 2]],
  'all links of one monitor': ({ count }) => pairsOf(count).filter((pair) => pair.includes(1)),
  'a chain': ({ count }) => {
    const place = (id: number): number => (id % 2 === 0 ? id / 2 : -(id + 1) / 2)
    return pairsOf(count).filter(([a, b]) => Math.abs(place(a) - place(b)) > 1)
  },
  'a star': ({ count }) => pairsOf(count).filter((pair) => !pair.includes(0)),
  'random links': ({ count, rng }) => pairsOf(count).filter(([a, b]) => (b > 0 || a >= majorityOf(count)) && rng.chance(0.6)),
}

describe.each([3, 5])('%i monitors', (count) => {
  describe.each(Object.keys(faults))('%s', (fault) => {
    test.each(Object.keys(shapes))('%s', (shape) => {
      for (const seed of seedsFor({ short: 1, release: 6 }, [488_919_477])) {
        const cluster = started(seed + 1000 * Object.keys(shapes).indexOf(shape), count)
        const { rng } = cluster
        const unplaced = Array.from({ length: count }, (_, rank) => rank)
        const ranks = Array.from({ length: count }, () => unplaced.splice(rng.below(unplaced.length), 1)[0]!)
        const isOneWay = rng.chance(0.4)
        for (const [a, b] of shapes[shape]!(cluster)) {
          const [from, to] = rng.chance(0.5) ? [ranks[a]!, ranks[b]!] : [ranks[b]!, ranks[a]!]
          const delay = faults[fault]!(cluster)
          cluster.link(from, to).delay = delay
          if (!isOneWay) cluster.link(to, from).delay = delay
        }
        const settling = work(cluster, 40_000)
        expect(settling.stallMs, `seed ${seed}`).toBeLessThan(6000)
        expect(settling.terms, `seed ${seed}`).toBeLessThanOrEqual(3 * count)
        // A link that is only just too slow or too lossy may fail late, or pass a probation by chance.
        const isErratic = fault === 'heavy loss' || fault === 'a slow link'
        expect(work(cluster, 30_000).terms, `seed ${seed}`).toBeLessThanOrEqual(isErratic ? 4 : 0)
        cluster.heal()
        work(cluster, 20_000)
        expect(quorumOf(cluster), `seed ${seed}`).toHaveLength(count)
      }
    })
  })
})

test('the monitor that reaches both ends of a cut link leads all three, in one election', () => {
  const cluster = started(1, 3)
  cluster.cut(0, 1)
  expect(work(cluster, 20_000).terms).toBe(1)
  expect(cluster.leader()).toBe(2)
  expect(quorumOf(cluster)).toEqual([0, 1, 2])
  cluster.heal()
  expect(work(cluster, 20_000).terms).toBe(0)
})

test('the only monitor that reaches a majority leads, although it has missed the latest values', () => {
  const cluster = started(1, 5)
  for (const rank of [0, 1, 2, 3]) cluster.cut(rank, 4)
  work(cluster, 30_000)
  cluster.heal()
  for (const [a, b] of pairsOf(4)) cluster.cut(a, b)
  cluster.cut(0, 4)
  expect(work(cluster, 20_000).stallMs).toBeLessThan(6000)
  expect(cluster.leader()).toBe(4)
})

test('a monitor returns within a second after a single outage', () => {
  const cluster = started(1, 3)
  for (const rank of [0, 1]) cluster.cut(rank, 2)
  work(cluster, 10_000)
  cluster.heal()
  work(cluster, 1000)
  expect(quorumOf(cluster)).toEqual([0, 1, 2])
})

test.each(['restart', 'pause'])('a monitor gets no probation, however often it has to %s', (what) => {
  const cluster = started(1, 3)
  for (let round = 0; round < 6; round++) {
    if (what === 'restart') cluster.crash(2)
    else cluster.mons[2]!.paused = true
    work(cluster, 2000)
    if (what === 'restart') cluster.start(2)
    else cluster.mons[2]!.paused = false
    work(cluster, what === 'restart' ? 100 : 1000)
    expect(quorumOf(cluster), `round ${round}`).toEqual([0, 1, 2])
  }
})

test('a flapping link is used while there is no other majority', () => {
  const cluster = started(1, 3)
  cluster.crash(2)
  for (let round = 0; round < 6; round++) {
    cluster.cut(0, 1)
    work(cluster, 2000)
    cluster.heal()
    work(cluster, 1000)
    expect(quorumOf(cluster), `round ${round}`).toEqual([0, 1])
  }
})

test('no ping is sent until the upgrade is finalized', () => {
  const cluster = new PaxosCluster(1, 3, timing)
  cluster.watchesLinks = false
  const sent = new Set<string>()
  for (const link of cluster.links.flat()) link.delay = ({ op }) => Number(!sent.add(op))
  for (const rank of [0, 1, 2]) cluster.start(rank)
  cluster.mons[2]!.paused = true
  work(cluster, 10_000)
  expect(sent).toContain('commit')
  expect(sent).not.toContain('ping')
})
