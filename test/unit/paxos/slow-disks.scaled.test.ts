// Monitors whose disks take long to sync, as an SD card or a busy hard disk does, elect a leader and keep committing.
import { describe, expect, test } from 'vitest'
import { majorityOf } from '../../../src/paxos/mod.ts'
import { seedsFor } from '../../support/seeds.ts'
import { PaxosCluster } from './cluster.ts'
import { quorumOf, started, timing, work } from './workload.ts'

/** Each shape returns the number of slow monitors, and the number of other monitors that are lost. */
const shapes: Record<string, (count: number) => [slow: number, lost: number]> = {
  'all disks': (count) => [count, 0],
  'one disk': () => [1, 0],
  'a disk in every majority': (count) => [count - majorityOf(count) + 1, 0],
  'one disk of a bare majority': (count) => [1, count - majorityOf(count)],
}

/** Each sync takes between a half and the whole of `syncMs`. */
function slowDown(cluster: PaxosCluster, rank: number, syncMs: number): void {
  cluster.mons[rank]!.slowDisk = () => (syncMs * (1 + cluster.rng.next())) / 2
}

function repair(cluster: PaxosCluster, forMs: number): void {
  cluster.heal()
  for (const [rank, mon] of cluster.mons.entries()) {
    mon.slowDisk = undefined
    if (!mon.up) cluster.start(rank)
  }
  work(cluster, forMs)
}

describe.each([2, 3, 5])('%i monitors', (count) => {
  describe.each([250, 600, 1000, 2000])('syncs of up to %i ms', (syncMs) => {
    test.each(Object.keys(shapes))('%s', (shape) => {
      for (const seed of seedsFor({ short: 1, long: 2, release: 20 })) {
        const cluster = started(seed, count)
        const { rng } = cluster
        const [slow, lost] = shapes[shape]!(count)
        const ranks = Array.from({ length: count }, (_, rank) => rank)
        const take = (): number => ranks.splice(rng.below(ranks.length), 1)[0]!
        const slowRanks = Array.from({ length: slow }, take)
        for (const rank of slowRanks) slowDown(cluster, rank, syncMs)
        for (const rank of Array.from({ length: lost }, take)) {
          if (rng.chance(0.5)) cluster.crash(rank)
          else cluster.mons[rank]!.paused = true
        }
        // The restart forces an election, by a monitor that has not measured its disk yet.
        cluster.crash(slowRanks[0]!)
        cluster.start(slowRanks[0]!)
        // Several elections can pass until all monitors agree on the timeouts.
        const stallMsMax = 6000 + 20 * syncMs
        expect(work(cluster, stallMsMax + 15_000).stallMs, `seed ${seed}`).toBeLessThan(stallMsMax)
        expect(work(cluster, 30_000).terms, `seed ${seed}`).toBe(0)
        repair(cluster, 25_000)
        expect(quorumOf(cluster), `seed ${seed}`).toHaveLength(count)
      }
    })
  })
})

test.each([0, 1, 2])('two fast monitors do not wait for the very slow disk of rank %i', (rank) => {
  const cluster = started(1, 3)
  slowDown(cluster, rank, 8000)
  work(cluster, 20_000)
  expect(work(cluster, 60_000).stallMs).toBeLessThan(1500)
  expect(quorumOf(cluster)).toEqual([0, 1, 2].filter((other) => other !== rank))
})

test.each([
  [0, 1200, 5000],
  [0, 2000, 5000],
  [0, 600, 3000],
  [400, 1300, 2600],
  [0, 300, 600, 1500, 8000],
])('monitors whose disks differ keep committing: %j %j %j', (...speeds) => {
  for (const seed of seedsFor({ short: 2, long: 6, release: 30 })) {
    const cluster = started(seed, speeds.length)
    const unused = [...speeds]
    for (const rank of speeds.keys()) slowDown(cluster, rank, unused.splice(cluster.rng.below(unused.length), 1)[0]!)
    expect(work(cluster, 60_000).stallMs, `seed ${seed}`).toBeLessThan(40_000)
    expect(work(cluster, 60_000).stallMs, `seed ${seed}`).toBeLessThan(15_000)
  }
})

test.each([1000, 2000])('idle monitors remember syncs of %i ms, so a change needs no election', (syncMs) => {
  const cluster = started(1, 3)
  for (const rank of [0, 1, 2]) slowDown(cluster, rank, syncMs)
  work(cluster, 40_000)
  cluster.run(60_000)
  expect(work(cluster, 10_000).terms).toBe(0)
})

test.each([2, 3, 5])('%i monitors with erratic disks lose nothing under random faults', (count) => {
  for (const seed of seedsFor({ short: 3, long: 10, release: 100 })) {
    const cluster = started(seed, count)
    const { rng } = cluster
    cluster.run(40_000, () => {
      cluster.faults({ crash: 0.002, partition: 0.001, reset: 0.001, pause: 0.0007, forget: 0.0003 })
      const rank = rng.below(count)
      if (rng.chance(0.003)) slowDown(cluster, rank, rng.below(rng.chance(0.5) ? 20 : 3000))
      if (rng.chance(0.05)) cluster.propose(rank)
      cluster.read(rank)
    })
    // A vote for a candidate that has hung since can take twice the longest timeout to expire.
    repair(cluster, 60_000)
    cluster.run(1000)
    for (const { memory } of cluster.mons)
      for (const { version, text } of cluster.acknowledged) expect(memory.applied[version - 1], `seed ${seed}`).toBe(text)
  }
})

test('a monitor that is paused in the middle of a sync returns within a second', () => {
  const cluster = started(1, 3)
  const mon = cluster.mons[2]!
  cluster.propose(0)
  while (!mon.writes.some(({ effect }) => effect.sync)) cluster.advance()
  mon.paused = true
  work(cluster, 5000)
  mon.paused = false
  work(cluster, 1000)
  expect(quorumOf(cluster)).toEqual([0, 1, 2])
})

test('a new cluster, which sends no pings yet, elects its first leader', () => {
  const cluster = new PaxosCluster(1, 3, timing)
  cluster.isRough = cluster.watchesLinks = false
  for (const rank of [0, 1, 2]) slowDown(cluster, rank, 1000)
  for (const rank of [0, 1, 2]) cluster.start(rank)
  work(cluster, 20_000)
  expect(cluster.acknowledged.length).toBeGreaterThan(5)
})

test('a hung leader is replaced as quickly as before, once the disks have been fast for a while', () => {
  const cluster = started(1, 3)
  for (const rank of [0, 1, 2]) slowDown(cluster, rank, 2000)
  work(cluster, 20_000)
  for (const mon of cluster.mons) mon.slowDisk = undefined
  cluster.run(30_000)
  cluster.mons[cluster.leader()!]!.paused = true
  expect(work(cluster, 10_000).stallMs).toBeLessThan(3000)
})
