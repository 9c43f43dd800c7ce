import { describe, expect, it } from 'vitest'
import { seedsFor } from '../../support/seeds.ts'
import { PaxosCluster } from './cluster.ts'

/** Random faults, then everything heals and must converge on one history that holds all that was acknowledged. */
function randomRun(seed: number, count: number): PaxosCluster {
  const cluster = new PaxosCluster(seed, count)
  for (let rank = 0; rank < count; rank++) cluster.start(rank)
  const rates = { crash: 0.002, partition: 0.001, reset: 0.001, pause: 0.0007, forget: 0.0003 }
  cluster.run(30_000, () => {
    cluster.faults(rates)
    const rank = cluster.rng.below(count)
    if (cluster.rng.chance(0.05)) cluster.propose(rank)
    if (cluster.rng.chance(0.2)) cluster.read(rank)
  })
  cluster.heal()
  for (let rank = 0; rank < count; rank++) if (!cluster.mons[rank]!.up) cluster.start(rank)
  cluster.run(30_000, () => void (cluster.rng.chance(0.01) && cluster.propose(cluster.rng.below(count))))
  cluster.run(10_000)
  return cluster
}

describe('paxos under random faults', () => {
  const seeds = 150
  for (const count of [1, 2, 3, 5]) {
    it(`${count} monitors agree, lose nothing, and never answer stale reads`, () => {
      let acknowledged = 0
      let reads = 0
      for (let seed = 1; seed <= (count === 3 ? seeds : seeds / 5); seed++) {
        try {
          const cluster = randomRun(seed, count)
          const leader = cluster.leader()
          expect(leader, 'a leader').toBeDefined()
          const lasts = cluster.mons.map((m) => m.node.lastCommitted)
          expect(new Set(lasts).size, `all caught up: ${lasts}`).toBe(1)
          for (const mon of cluster.mons) {
            expect(mon.memory.applied.length).toBe(lasts[0])
            for (const { version, text } of cluster.acknowledged) expect(mon.memory.applied[version - 1]).toBe(text)
          }
          acknowledged += cluster.acknowledged.length
          reads += cluster.reads
        } catch (error) {
          throw new Error(`seed ${seed}, ${count} monitors: ${(error as Error).message}`, { cause: error })
        }
      }
      expect(acknowledged).toBeGreaterThan(seeds)
      expect(reads).toBeGreaterThan(seeds)
    })
  }
})

/** Of seven monitors some are members at first. Leaders add and remove any, whether that is wise or not; none comes back. */
function changingRun(seed: number): PaxosCluster {
  const count = 7
  const first = 1 + (seed % 3)
  const cluster = new PaxosCluster(seed, count, { members: first })
  const { rng, mons } = cluster
  const inQuorumAt = mons.map(() => 0)
  for (let id = 0; id < count; id++) cluster.start(id)
  const everMembers = (): string[] =>
    [...cluster.chosen.values()].filter((text) => text.startsWith('members')).flatMap((text) => text.split(/[ ,]/))
  cluster.run(60_000, () => {
    cluster.faults({ crash: 0.003, partition: 0.002, reset: 0.002, pause: 0.0005 })
    for (const [id, { up, node }] of mons.entries()) if (!up || node.quorum.length > 0) inQuorumAt[id] = cluster.now
    const id = rng.below(count)
    const { members, up, node } = mons[id]!
    if (!up && rng.chance(0.02)) cluster.start(id)
    if (cluster.now - inQuorumAt[id]! > 2 * cluster.leaseMs && rng.chance(0.02)) cluster.decideAlone(id)
    if (rng.chance(0.1)) cluster.propose(id)
    if (rng.chance(0.5)) cluster.read(id)
    if (!node.isWriteable || !rng.chance(0.05)) return
    const other = rng.below(count)
    const left = members.ids.filter((one) => one !== other)
    if (left.length === 0) return
    if (left.length < members.ids.length) cluster.propose(id, left)
    else if (other >= first && !everMembers().includes(String(other))) cluster.propose(id, [...left, other])
  })
  cluster.heal()
  for (let id = 0; id < count; id++) if (!mons[id]!.up) cluster.start(id)
  cluster.run(15_000, () => void (rng.chance(0.03) && cluster.propose(rng.below(count))))
  cluster.run(5000)
  return cluster
}

it('monitors that are added and removed under random faults agree, lose nothing, and never answer stale reads', {
  timeout: 600_000,
}, () => {
  const seeds = seedsFor({ short: 12, long: 150 })
  let changes = 0
  for (const seed of seeds) {
    try {
      const cluster = changingRun(seed)
      const leader = cluster.mons[cluster.leader() ?? -1]
      expect(leader, 'a leader').toBeDefined()
      for (const id of leader!.members.ids) expect(cluster.mons[id]!.memory.applied).toEqual([...cluster.chosen.values()])
      changes += leader!.memory.applied.filter((text) => text.startsWith('members')).length
    } catch (error) {
      throw new Error(`seed ${seed}: ${(error as Error).message}`, { cause: error })
    }
  }
  expect(changes).toBeGreaterThan(3 * seeds.length)
})
