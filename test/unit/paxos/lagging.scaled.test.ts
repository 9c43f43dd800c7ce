// A monitor that lags catches up from its leader, also when the leader has only just learned the values from another monitor.
import { expect, test } from 'vitest'
import { seedsFor } from '../../support/seeds.ts'
import { PaxosCluster } from './cluster.ts'

/** Ranks 0 and 1 miss some values that only rank 2 still has when they return. Rank 0 leads, and rank 1 may be further behind. */
function lagging(seed: number, missedByBoth: number, missedByPeon: number): PaxosCluster {
  const cluster = new PaxosCluster(seed, 5, { maxVersions: 20 })
  cluster.isRough = false
  const commit = (count: number): void => {
    cluster.run(4000)
    for (let n = 0; n < count; n++) {
      expect(cluster.propose(cluster.leader() ?? 0)).toBe(true)
      cluster.run(100)
    }
  }
  for (const rank of [0, 1, 2, 3, 4]) cluster.start(rank)
  commit(2)
  cluster.crash(1)
  commit(missedByPeon)
  cluster.crash(0)
  commit(missedByBoth)
  for (const rank of [3, 4]) cluster.crash(rank)
  cluster.run(100)
  for (const rank of [0, 1]) cluster.start(rank)
  return cluster
}

function expectCaughtUp(cluster: PaxosCluster, seed: number): void {
  const newest = cluster.chosen.size
  expect(
    [0, 1, 2].map((rank) => [cluster.mons[rank]?.node.lastCommitted, cluster.read(rank)]),
    `seed ${seed}`,
  ).toEqual(Array(3).fill([newest, true]))
}

const seeds = seedsFor({ short: 20, long: 400 })

test('it has all values and serves reads under the first leader that stands', () => {
  for (const seed of seeds) {
    const cluster = lagging(seed, 1 + (seed % 7), seed % 5)
    for (let turn = 0; turn < 10_000 && cluster.leader() === undefined; turn++) cluster.advance()
    const epoch = cluster.mons[0]?.node.epoch
    cluster.run(10_000)
    expectCaughtUp(cluster, seed)
    expect(cluster.mons[0]?.node.epoch, `seed ${seed}`).toBe(epoch)
  }
})

test('if values have been trimmed it fetches a full copy, without waiting for the next proposal', () => {
  for (const seed of seeds) {
    const cluster = lagging(seed, 10 + (seed % 13), 5 + (seed % 17))
    cluster.run(10_000)
    expectCaughtUp(cluster, seed)
  }
})
