// Resident memory of all daemons together: as soon as a cluster has settled, and after a minute of small writes.
import { readFileSync } from 'node:fs'
import { quietMachine, residentMiB, sleep } from './cpu.ts'
import { radosBench } from './rados.ts'
import { startSepiola } from './sepiola-side.ts'
import type { Work } from './work.ts'

const LOAD_SECONDS = 60
const SETTLE_MS = 3000

/**
 * Resident memory counts Node's binary once per process. This counts each process's own memory, plus the mapped files of the process with
 * the most.
 */
function sharedOnceMiB(pids: readonly number[]): number {
  const kibOf = (field: string): number[] =>
    pids.map((pid) => Number(new RegExp(`${field}:\\s+(\\d+)`).exec(readFileSync(`/proc/${pid}/status`, 'utf8'))?.[1] ?? 0))
  return (kibOf('RssAnon').reduce((sum, kib) => sum + kib, 0) + Math.max(...kibOf('RssFile'))) / 1024
}

export const memoryWork: Work = {
  rows: ['memory-idle', 'memory-idle-shared', 'memory-loaded'],
  roundsMax: 1,
  async run(side, { wanted }) {
    // A peer has worked before, and its caches have grown: what it took when it was new cannot be seen any more.
    if (side.name !== 'sepiola') return {}
    await side.pause()
    const fresh = await startSepiola()
    try {
      await sleep(SETTLE_MS)
      await quietMachine()
      const idle = {
        'memory-idle': { value: residentMiB(fresh.pids.values()) },
        'memory-idle-shared': { value: sharedOnceMiB([...fresh.pids.values()]) },
      }
      if (!wanted('memory-loaded')) return idle
      await radosBench(fresh, LOAD_SECONDS, 'write', ['-t', '16', '-b', '4096', '--no-cleanup'])
      return { ...idle, 'memory-loaded': { value: residentMiB(fresh.pids.values()) } }
    } finally {
      await fresh.end()
      await side.resume()
    }
  },
}
