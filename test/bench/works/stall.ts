// Measures the highest write latency of a client while a daemon fails.
import { Rados } from '../../../src/librados/mod.ts'
import type { UpCluster } from '../../support/program.ts'
import { sleep } from '../cpu.ts'
import { withOwnCluster } from '../sides/sepiola-cluster.ts'
import { writesDuring } from './small-writes.ts'
import type { Figure, Work } from './work.ts'

const WRITERS = 16
const BEFORE_MS = 2000
const AFTER_MS = 7000

/** @returns seconds. */
async function longestWrite(cluster: UpCluster, happens: () => Promise<unknown>): Promise<number> {
  const rados = await Rados.connect({ dir: cluster.dir })
  try {
    const writes = await writesDuring(rados, WRITERS, async () => {
      await sleep(BEFORE_MS)
      await happens()
      await sleep(AFTER_MS)
    })
    return writes.reduce((longest, { begun, ended }) => Math.max(longest, ended - begun), 0) / 1000
  } finally {
    await rados.close()
  }
}

const cluster = async (on: UpCluster, ...args: string[]): Promise<void> => void (await on.ok('cluster', ...args))
const pidOf = async (on: UpCluster, daemon: string): Promise<number> => (await on.daemons()).find(({ id }) => id === daemon)?.pid as number

/** Injects the fault. @returns the function that repairs it. */
const events: Readonly<Record<string, (on: UpCluster, leader: string) => Promise<() => Promise<unknown>>>> = {
  'stall-kill': async (on) => {
    await cluster(on, 'kill', 'osd.1')
    return () => cluster(on, 'start', 'osd.1')
  },
  'stall-stop': async (on) => {
    await cluster(on, 'pause', 'osd.2')
    return () => cluster(on, 'resume', 'osd.2')
  },
  'stall-partition': async (on) => {
    const others = (await on.daemons()).map(({ id }) => id).filter((id) => id !== 'osd.0')
    await cluster(on, 'partition', 'osd.0', others.join(','))
    return () => cluster(on, 'heal')
  },
  'stall-leader': async (on, leader) => {
    await cluster(on, 'kill', leader)
    return () => cluster(on, 'start', leader)
  },
  'stall-leader-and-osd': async (on, leader) => {
    // Sent from here: by the command line one would come half a second after the other.
    const pids = [await pidOf(on, leader), await pidOf(on, 'osd.1')] as const
    for (const pid of pids) process.kill(pid, 'SIGKILL')
    return () => Promise.all([cluster(on, 'start', leader), cluster(on, 'start', 'osd.1')])
  },
  'stall-leader-stopped': async (on, leader) => {
    const pids = [await pidOf(on, leader), await pidOf(on, 'osd.2')] as const
    process.kill(pids[0], 'SIGSTOP')
    process.kill(pids[1], 'SIGKILL')
    return () => Promise.all([cluster(on, 'resume', leader), cluster(on, 'start', 'osd.2')])
  },
}

export const stallWork: Work = {
  rows: Object.keys(events),
  async run(_, { wanted }) {
    return withOwnCluster([], async (on) => {
      const figures: Record<string, Figure> = {}
      for (const [row, happens] of Object.entries(events)) {
        if (!wanted(row)) continue
        const leader = await on.leader()
        let repair: (() => Promise<unknown>) | undefined
        figures[row] = {
          value: await longestWrite(on, async () => {
            repair = await happens(on, leader)
          }),
        }
        await repair?.()
        await on.waitForHealthOk()
      }
      return figures
    })
  },
}
