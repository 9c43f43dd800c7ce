// Deep-scrubs every PG and waits for the results, so that the lists of unreadable objects are complete. It waits for as long as a scrub makes
// progress.
import { forEachLimit, type PgId, pgIdString, SepiolaError } from '../../base/mod.ts'
import { sleep } from '../../env/mod.ts'
import type { Rados } from '../../librados/mod.ts'
import { damageOfPg, isDenied } from '../../librados/unreadable.ts'

/** The time, in all, for which the scan waits for PGs that are not active and clean. */
const BLOCKED_MS = 30_000
/** The scan gives up a PG if no scrub has advanced for this long. */
const STALLED_MS = 10 * 60_000
const [POLL_MIN_MS, POLL_MAX_MS] = [5, 500]
/** A scrub occupies all OSDs of its PG. More scrubs at a time would mostly refuse each other. */
const OSDS_PER_SCRUB = 4
const PASSES_MAX = 3

export interface ScanOptions {
  readonly signal: AbortSignal
  readonly onProgress?: ((done: number, total: number) => void) | undefined
}

/**
 * A split or a merge moves objects to PGs that the scan does not know or has already passed, so such a pool is scanned again.
 * @returns the PGs that were scrubbed, and the PGs that were skipped. @throws SepiolaError EACCES.
 */
export async function scanAll(rados: Rados, options: ScanOptions): Promise<{ pgids: string[]; skipped: string[] }> {
  const [pgids, skipped]: [string[], string[]] = [[], []]
  await rados.waitForLatestOsdMap()
  let pools = [...rados.osdMap.pools.keys()]
  const currentPgs = (): PgId[] => pools.flatMap((pool) => [...rados.osdMap.pgsOfPool(pool)])
  for (let pass = 0; pass < PASSES_MAX && pools.length > 0; pass++) {
    const [before, pgs] = [rados.osdMap, currentPgs()]
    const missed = await scanPgs(rados, pgs, options)
    await rados.waitForLatestOsdMap()
    pools = pools.filter((id) => (rados.osdMap.pools.get(id)?.pgNumEpoch ?? 0) > before.epoch)
    for (const pg of pgs) if (!pools.includes(pg.pool)) (missed.has(pg) ? skipped : pgids).push(pgIdString(pg))
  }
  return { pgids, skipped: [...skipped, ...currentPgs().map(pgIdString)] }
}

/** @returns the PGs that were skipped. */
async function scanPgs(rados: Rados, pgs: readonly PgId[], { signal, onProgress }: ScanOptions): Promise<Set<PgId>> {
  const { osdMap, env } = rados
  let advancedMs = env.clock.monotonic()
  let blockedMs = 0

  const request = (pgid: string): Promise<unknown> =>
    rados.tellPg(pgid, { prefix: 'deep-scrub' }, { signal }).catch((error: unknown) => {
      if (!(error instanceof SepiolaError) || isDenied(error)) throw error
    })
  const scrub = async (pg: PgId): Promise<boolean> => {
    const pgid = pgIdString(pg)
    let [beforeMs, objects] = [undefined as number | undefined, 0]
    for (let pollMs = POLL_MIN_MS; env.clock.monotonic() - advancedMs < STALLED_MS; pollMs = Math.min(POLL_MAX_MS, pollMs * 1.5)) {
      const askedMs = env.clock.monotonic()
      const hasPrimary = rados.osdMap.pgToUpActing(pg).actingPrimary >= 0
      const state = hasPrimary || blockedMs < BLOCKED_MS ? await damageOfPg(rados, pgid, signal) : undefined
      if (state && beforeMs !== undefined && !state.scrub.pending && state.last_deep_scrub_ms !== beforeMs) return true
      // A request is lost when the primary restarts or changes.
      if (state?.scrub.possible && (beforeMs === undefined || !state.scrub.pending)) {
        beforeMs ??= state.last_deep_scrub_ms
        await request(pgid)
      }
      if (state && state.scrub.objects !== objects) [objects, advancedMs] = [state.scrub.objects, env.clock.monotonic()]
      if (!state?.scrub.possible && blockedMs >= BLOCKED_MS) return false
      await sleep(env.timers, pollMs)
      if (!state?.scrub.possible) blockedMs += env.clock.monotonic() - askedMs
    }
    return false
  }

  const explain = (error: unknown): never => {
    if (!isDenied(error)) throw error
    const remedy = "a scan needs the capability osd 'allow *'; use the admin key, or add it with 'sepiola auth caps'"
    throw new SepiolaError('EACCES', `${(error as Error).message}; ${remedy}`, { cause: error })
  }

  const skipped = new Set<PgId>()
  let done = 0
  await forEachLimit(pgs, Math.ceil(Math.max(1, osdMap.osds.length) / OSDS_PER_SCRUB), async (pg) => {
    if (await scrub(pg).catch(explain)) advancedMs = env.clock.monotonic()
    else skipped.add(pg)
    onProgress?.(++done, pgs.length)
  })
  return skipped
}
