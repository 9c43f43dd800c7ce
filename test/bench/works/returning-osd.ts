// Measures the recovery of an OSD that missed writes, and the latency of clients meanwhile.
import { Rados } from '../../../src/librados/mod.ts'
import type { UpCluster } from '../../support/program.ts'
import { sleep } from '../cpu.ts'
import { withOwnCluster } from '../sides/sepiola-cluster.ts'
import { fill, isClean, OBJECTS } from './recovery.ts'
import { writesDuring } from './small-writes.ts'
import type { Figure, Work } from './work.ts'

/** Clients of the measured load, one 4 KiB write at a time each: the same while the cluster is healthy and while it recovers. */
const CLIENTS = 2
const VICTIM = 'osd.1'
const HEALTHY_MS = 8000
const POLL_MS = 100

const quantile = (sorted: readonly number[], part: number): number => sorted[Math.floor(sorted.length * part)] ?? Number.NaN

/** Of 4 KiB writes until `during` is over. @returns milliseconds that one in a hundred exceeds. */
async function p99During(rados: Rados, during: () => Promise<void>): Promise<number> {
  const took = (await writesDuring(rados, CLIENTS, during)).map(({ begun, ended }) => ended - begun).sort((a, b) => a - b)
  return quantile(took, 0.99)
}

/** Starts an OSD. @returns how long it takes from when the map has it until all PGs are clean, milliseconds. */
async function returnOf(cluster: UpCluster, rados: Rados, victim: string): Promise<number> {
  const id = Number(victim.slice('osd.'.length))
  const started = cluster.ok('cluster', 'start', victim)
  while (!rados.osdMap.isUp(id)) await sleep(5)
  const begun = performance.now()
  do await sleep(POLL_MS)
  while (!(await isClean(rados)))
  const took = performance.now() - begun
  await started
  return took
}

export const returningWork: Work = {
  rows: ['return-idle', 'return-busy', 'return-p99-before', 'return-p99-during'],
  async run() {
    return withOwnCluster([], async (cluster) => {
      const rados = await Rados.connect({ dir: cluster.dir })
      try {
        const missed = async (): Promise<void> => {
          await cluster.ok('cluster', 'kill', VICTIM)
          await fill(rados)
        }
        const mibPerSecond = (ms: number): Figure => ({ value: (OBJECTS * 1000) / ms })
        await fill(rados)
        const before = await p99During(rados, () => sleep(HEALTHY_MS))
        await missed()
        let busyMs = 0
        const during = await p99During(rados, async () => {
          busyMs = await returnOf(cluster, rados, VICTIM)
        })
        await missed()
        const idleMs = await returnOf(cluster, rados, VICTIM)
        return {
          'return-idle': mibPerSecond(idleMs),
          'return-busy': mibPerSecond(busyMs),
          'return-p99-before': { value: before },
          'return-p99-during': { value: during },
        }
      } finally {
        await rados.close()
      }
    })
  },
}
