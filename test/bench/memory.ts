// The memory of a side: the sum of the proportional set sizes (PSS) of its processes and their descendants. A page that several of them map
// is counted once. The page cache is not counted unless it is mapped. Requires Linux.
import { readFileSync } from 'node:fs'
import { processTree, sleep } from './cpu.ts'
import type { Server } from './sides/side.ts'

const SAMPLE_MS_MIN = 100
/** A sample walks the page tables, so it costs more for a larger side. Sampling takes at most this share of a core. */
const SAMPLING_SHARE = 0.01
const LATER_MS = 120_000

const FIELDS = { Pss: /^Pss:\s+(\d+)/m, Pss_Anon: /^Pss_Anon:\s+(\d+)/m }

function pssKiB(pid: number, field: keyof typeof FIELDS): number {
  try {
    return Number(FIELDS[field].exec(readFileSync(`/proc/${pid}/smaps_rollup`, 'utf8'))?.[1] ?? 0)
  } catch (error) {
    // The process has exited.
    if (['ENOENT', 'ESRCH'].includes((error as NodeJS.ErrnoException).code ?? '')) return 0
    throw error
  }
}
export const sumMiB = (pids: readonly number[], field: keyof typeof FIELDS = 'Pss'): number =>
  pids.reduce((sum, pid) => sum + pssKiB(pid, field), 0) / 1024
const processesOf = (side: Server): number[] => processTree(side.roots ?? side.pids.values())

export const pssMiB = (side: Server): number => sumMiB(processesOf(side))

/** Follows the memory of one side through its loads. */
export class MemoryWatch {
  peakMiB = 0
  /** When the last load ended. */
  afterMiB = 0
  readonly #side: Server

  constructor(side: Server) {
    this.#side = side
  }

  async during<T>(load: () => Promise<T>): Promise<T> {
    const pids = processesOf(this.#side)
    let timer: NodeJS.Timeout | undefined
    const sample = (): void => {
      const began = process.cpuUsage()
      this.peakMiB = Math.max(this.peakMiB, sumMiB(pids))
      const { user, system } = process.cpuUsage(began)
      timer = setTimeout(sample, Math.max(SAMPLE_MS_MIN, (user + system) / 1000 / SAMPLING_SHARE))
    }
    sample()
    try {
      return await load()
    } finally {
      clearTimeout(timer)
      this.afterMiB = pssMiB(this.#side)
      this.peakMiB = Math.max(this.peakMiB, this.afterMiB)
    }
  }

  /** Waits two minutes from now, because a side that was paused after its last load has had no idle time. It must be running. */
  async laterMiB(): Promise<number> {
    await sleep(LATER_MS)
    return pssMiB(this.#side)
  }
}
