// Process information from `ps`, for macOS and the BSDs. A call takes several milliseconds, so it queries all recently requested pids, and
// its output is cached.
import { spawnSync } from 'node:child_process'

export interface PsRow {
  /** Begins with 'Z' for a process that has exited, and with 'T' for a stopped process. */
  readonly state: string
  /** Accurate to the second, without spaces. */
  readonly startTime: string
}

/** Returns undefined if `ps` is missing or cannot be run. */
function runPs(pids: readonly number[]): string | undefined {
  // The time must be formatted identically for every user.
  const env = { LC_ALL: 'C', TZ: 'UTC', PATH: '/bin:/usr/bin' }
  const { stdout, status } = spawnSync('ps', ['-o', 'pid=', '-o', 'state=', '-o', 'lstart=', '-p', pids.join()], { env, encoding: 'utf8' })
  return status === null ? undefined : stdout
}

export class PsTable {
  readonly #run: typeof runPs
  readonly #now: () => number
  #rows = new Map<number, PsRow>()
  #at = Number.NEGATIVE_INFINITY

  constructor(run = runPs, now = (): number => performance.now()) {
    this.#run = run
    this.#now = now
  }

  /** The pid must exist. @param ageMsMax the maximum age of a cached row. @returns undefined if `ps` gives no result. */
  row(pid: number, ageMsMax: number): PsRow | undefined {
    if (this.#rows.has(pid) && this.#now() - this.#at < ageMsMax) return this.#rows.get(pid)
    const text = this.#run([...new Set([pid, ...this.#rows.keys()])]) ?? ''
    this.#rows = new Map()
    this.#at = this.#now()
    for (const line of text.split('\n')) {
      const [found, state, ...time] = line.trim().split(/\s+/)
      if (state !== undefined && time.length > 0) this.#rows.set(Number(found), { state, startTime: time.join('-') })
    }
    return this.#rows.get(pid)
  }

  /** Invalidates the cache. Call it after changing the state of a process. */
  forget(): void {
    this.#at = Number.NEGATIVE_INFINITY
  }
}
export const psTable = new PsTable()
