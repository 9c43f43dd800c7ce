// Verification after the faults: waits until every PG is clean, deep-scrubs all replicas, repairs any damage, and scrubs again.
import { setTimeout as sleep } from 'node:timers/promises'
import { ask, execute } from '../../src/base/commands/ask.ts'
import { type PgStat, pgTablesOf } from '../../src/base/commands/replies.ts'
import { type Rados, RadosError } from '../../src/librados/mod.ts'
import type { RunStats } from './run-stats.ts'

const POLL_MS = 500

const pgsOf = async (rados: Rados): Promise<readonly PgStat[]> => pgTablesOf(await ask(rados, { prefix: 'pg dump' })).pg_stats
const isClean = ({ state }: PgStat): boolean => /(^|\+)active\+clean(\+|$)/.test(state)

/** @returns the elapsed seconds, or undefined after a timeout, which is a violation. */
export async function waitForClean(stats: RunStats, rados: Rados, osds: number, timeoutMs: number): Promise<number | undefined> {
  const begun = performance.now()
  let last = ''
  while (performance.now() - begun < timeoutMs) {
    try {
      const status = await ask(rados, { prefix: 'status' })
      const pgs = await pgsOf(rados)
      const dirty = pgs.filter((pg) => !isClean(pg))
      last = `${status.osdmap.num_up_osds} of ${osds} OSDs up; ${dirty.length} of ${pgs.length} PGs: ${[...new Set(dirty.map(({ state }) => state))].join(', ')}`
      if (status.osdmap.num_up_osds === osds && status.osdmap.num_in_osds === osds && pgs.length > 0 && dirty.length === 0)
        return Number(((performance.now() - begun) / 1000).toFixed(1))
    } catch (error) {
      if (!(error instanceof RadosError)) throw error
      last = error.message
    }
    await sleep(POLL_MS)
  }
  stats.violation(`not clean after ${timeoutMs / 1000} s: ${last}`)
  return undefined
}

/** Deep-scrubs every PG. @returns the PGs with errors, or undefined after a timeout. */
async function deepScrub(stats: RunStats, rados: Rados, timeoutMs: number): Promise<readonly PgStat[] | undefined> {
  const before = new Map((await pgsOf(rados)).map((pg) => [pg.pgid, pg.last_deep_scrub_stamp]))
  const begun = performance.now()
  for (let asked = Number.NEGATIVE_INFINITY; performance.now() - begun < timeoutMs; await sleep(POLL_MS)) {
    const pgs = await pgsOf(rados)
    const waiting = pgs.filter((pg) => before.get(pg.pgid) === pg.last_deep_scrub_stamp || /scrubbing|repair/.test(pg.state))
    if (waiting.length === 0) return pgs.filter((pg) => pg.stat_sum.num_scrub_errors > 0)
    // Repeat the request, because it is lost if the primary changes.
    if (performance.now() - asked < 15_000) continue
    asked = performance.now()
    for (const { pgid } of waiting) await execute(rados, { prefix: 'pg deep-scrub', pgid }, { tolerate: 'all' })
  }
  stats.violation(`not every PG was deep-scrubbed within ${timeoutMs / 1000} s`)
  return undefined
}

export interface ScrubVerdict {
  readonly pgs: number
  /** The number of PGs in which the first deep scrub found errors. */
  readonly inconsistent: number
  readonly inconsistentAfterRepair: number
}
/**
 * @param damaged the number of deliberately corrupted blocks. If it is 0, any scrub error is a violation. Otherwise only errors that remain
 * after repair are.
 */
export async function scrubAll(stats: RunStats, rados: Rados, damaged: number, timeoutMs: number): Promise<ScrubVerdict | undefined> {
  const { length: pgs } = await pgsOf(rados)
  const found = await deepScrub(stats, rados, timeoutMs)
  if (!found) return undefined
  if (found.length > 0 && damaged === 0)
    stats.violation(
      `deep scrub found errors although no disk was damaged: ${found.map((pg) => `${pg.pgid} ${pg.stat_sum.num_scrub_errors}`).join(', ')}`,
    )
  if (found.length === 0) return { pgs, inconsistent: 0, inconsistentAfterRepair: 0 }
  for (const { pgid } of found) await execute(rados, { prefix: 'pg repair', pgid }, { tolerate: 'all' })
  const begun = performance.now()
  let left: readonly PgStat[] = found
  while (left.length > 0 && performance.now() - begun < timeoutMs) {
    await sleep(POLL_MS)
    const names = new Set(found.map(({ pgid }) => pgid))
    left = (await pgsOf(rados)).filter((pg) => names.has(pg.pgid) && (pg.stat_sum.num_scrub_errors > 0 || !isClean(pg)))
  }
  const again = await deepScrub(stats, rados, timeoutMs)
  for (const pg of again ?? []) stats.violation(`${pg.pgid} is inconsistent after repair: ${pg.stat_sum.num_scrub_errors} errors`)
  return { pgs, inconsistent: found.length, inconsistentAfterRepair: again?.length ?? found.length }
}
