// A cluster with the default timeouts, and a client that keeps it busy.
import { Options } from '../../../src/base/mod.ts'
import { PaxosCluster } from './cluster.ts'

const defaults = new Options()
export const timing = { leaseMs: defaults.get('mon_lease_ms'), electionTimeoutMs: defaults.get('mon_election_timeout_ms') }

export function started(seed: number, count: number): PaxosCluster {
  const cluster = new PaxosCluster(seed, count, timing)
  cluster.isRough = false
  for (let rank = 0; rank < count; rank++) cluster.start(rank)
  cluster.run(1000 + cluster.rng.below(1000))
  return cluster
}

/** Proposes and reads all the time. @returns the number of new terms, and the longest time without a commit. */
export function work(cluster: PaxosCluster, forMs: number): { terms: number; stallMs: number } {
  const termsBefore = cluster.leaders.size
  let { length: commits } = cluster.acknowledged
  let committedAt = cluster.now
  let stallMs = 0
  cluster.run(forMs, () => {
    if (cluster.acknowledged.length > commits) committedAt = cluster.now
    commits = cluster.acknowledged.length
    stallMs = Math.max(stallMs, cluster.now - committedAt)
    if (cluster.now - committedAt > 300) for (let rank = 0; rank < cluster.count; rank++) cluster.propose(rank)
    cluster.read(cluster.rng.below(cluster.count))
  })
  return { terms: cluster.leaders.size - termsBefore, stallMs }
}

export const quorumOf = (cluster: PaxosCluster): readonly number[] | undefined => cluster.mons[cluster.leader() ?? -1]?.node.quorum
