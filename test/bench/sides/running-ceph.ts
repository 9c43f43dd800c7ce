// Ceph as a side. It is paused while Sepiola is measured. A cluster that the user started is left paused if it was found paused.
import { readdirSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import type { S3Keys } from '../../support/program.ts'
import { coresOf } from '../cpu.ts'
import { putProbe } from '../works/s3-requests.ts'
import { stopLater } from './cleanup.ts'
import { type Contender, type Side, tool, waitUntilWhole } from './side.ts'

const IDLE_CORES_MAX = 0.05
const IDLE_WAIT_TURNS_MAX = 60

export interface RunningCeph {
  /** A ceph.conf with an admin's keyring. */
  readonly conf: string
  /** A directory with one file for each daemon, named as it (osd.0), with its pid. */
  readonly pidsDir: string | undefined
  readonly s3: S3Keys | undefined
}

const isStopped = (pid: number): boolean => /State:\s+T/.test(readFileSync(`/proc/${pid}/status`, 'utf8'))

function readPids(dir: string): Map<string, number> {
  const pids = new Map(readdirSync(dir).map((name) => [name, Number(readFileSync(join(dir, name), 'utf8').trim())]))
  for (const [name, pid] of pids) {
    try {
      process.kill(pid, 0)
    } catch (cause) {
      throw new Error(`${name} of the peer does not run: ${dir} says that its pid is ${pid}`, { cause })
    }
  }
  return pids
}

/**
 * An OSD that is paused during an operation for longer than osd_op_thread_suicide_timeout (150 s) considers itself stuck when it resumes,
 * and aborts. So the clients are paused first, then the OSDs once they are idle, and the monitors last.
 */
async function pause(pids: ReadonlyMap<string, number>): Promise<void> {
  const some = (kind: RegExp): number[] => [...pids].filter(([name]) => kind.test(name)).map(([, pid]) => pid)
  const stop = (those: readonly number[]): void => {
    for (const pid of those) process.kill(pid, 'SIGSTOP')
  }
  const osds = some(/^osd\./)
  if (osds.every(isStopped)) return
  stop(some(/^(?!osd\.|mon\.)/))
  for (let turn = 0; (await coresOf(osds, 500)) > IDLE_CORES_MAX; turn++)
    if (turn === IDLE_WAIT_TURNS_MAX) throw new Error("the peer's OSDs do not become idle, and cannot be paused safely")
  stop(osds)
  stop(some(/^mon\./))
}

function resume(pids: ReadonlyMap<string, number>): void {
  for (const pid of pids.values()) process.kill(pid, 'SIGCONT')
}

export function cephSide(conf: string, pids: ReadonlyMap<string, number>, s3: S3Keys | undefined): Side {
  const side: Side = {
    name: 'ceph',
    pids,
    s3,
    at: conf,
    cephConf: conf,
    hasFileSystem: true,
    command: (tool) => [tool, '-c', conf],
    resume: async () => {
      resume(pids)
      await waitUntilWhole(side)
    },
    pause: () => pause(pids),
    end: async () => {},
  }
  return side
}

export async function createBenchPool(side: Side): Promise<void> {
  const pools = JSON.parse(await tool(side, 'ceph', 'osd', 'pool', 'ls', '--format', 'json')) as string[]
  if (!pools.includes('bench')) await tool(side, 'ceph', 'osd', 'pool', 'create', 'bench', '32', '32')
  await waitUntilWhole(side)
}

export function runningCeph({ conf, pidsDir, s3 }: RunningCeph): Contender<Side> {
  const pids = pidsDir === undefined ? new Map<string, number>() : readPids(pidsDir)
  return {
    name: 'ceph',
    isRunning: true,
    async start() {
      const wasPaused = [...pids.values()].some(isStopped)
      const side = { ...cephSide(conf, pids, s3), end: stopLater(async () => (wasPaused ? pause(pids) : resume(pids))) }
      await side.resume()
      if (s3) await putProbe(s3)
      return side
    },
    async prepare(side) {
      await createBenchPool(side)
      return 'Ceph was already running, so its memory includes what its earlier work left.'
    },
  }
}
