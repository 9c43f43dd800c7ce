// Processes as `ps` shows them, for macOS and the BSDs. A call takes some milliseconds, so one asks for all that were lately of interest, and its answer is
// kept for a while.
import { spawnSync } from 'node:child_process'

export interface PsRow {
  /** Begins with 'Z' for one that has ended, with 'T' for one that is stopped. */
  readonly state: string
  /** To the second, and without blanks. */
  readonly startTime: string
}

/** undefined: there is no `ps`, or it cannot be run now. */
function runPs(pids: readonly number[]): string | undefined {
  // The time must read the same for every user.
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

  /** Of a pid that exists. @param ageMsMax how old the answer may be. @returns undefined when it cannot be told. */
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

  /** For whoever has changed the state of a process. */
  forget(): void {
    this.#at = Number.NEGATIVE_INFINITY
  }
}
export const psTable = new PsTable()
