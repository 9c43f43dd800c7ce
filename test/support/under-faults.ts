// Runs work on a cluster with three monitors while an OSD and the leading monitor are killed and restarted.
import { setTimeout as pause } from 'node:timers/promises'
import { Rados } from '../../src/librados/mod.ts'
import type { UpCluster } from './program.ts'

const VICTIM = 1

async function killAndReturn(cluster: UpCluster): Promise<void> {
  const leader = await cluster.leader()
  await using rados = await Rados.connect({ dir: cluster.dir })
  const untilUp = async (up: 0 | 1): Promise<void> => {
    for (; ; await pause(100)) {
      const { out } = await rados.monCommand({ prefix: 'osd dump', format: 'json' })
      const { osds } = JSON.parse(String(Buffer.from(out))) as { osds: { up: number }[] }
      if (osds[VICTIM]?.up === up) return
    }
  }
  await cluster.ok('cluster', 'kill', leader)
  await cluster.ok('cluster', 'kill', `osd.${VICTIM}`)
  // Only a new leader can mark the OSD down.
  await untilUp(0)
  await cluster.ok('cluster', 'start', leader)
  await cluster.ok('cluster', 'start', `osd.${VICTIM}`)
  await untilUp(1)
}

/** Runs the functions concurrently, each repeatedly until both daemons are back, so that even a quick function meets every fault. */
export async function underFaults(cluster: UpCluster, ...works: ((round: number) => Promise<unknown>)[]): Promise<void> {
  let over = false
  const faults = killAndReturn(cluster).finally(() => {
    over = true
  })
  const rounds = works.map(async (work) => {
    for (let round = 0; !over; round++) await work(round)
  })
  for (const result of await Promise.allSettled([faults, ...rounds])) if (result.status === 'rejected') throw result.reason
}
