// The scrubber of a PG, on its primary. It obtains reservations and then processes the objects in chunks. For each chunk it blocks writes,
// collects a scrub map from every member and compares the maps. A repair recovers bad replicas from the authoritative one and then checks
// the chunk again.
import { sleep } from '../../env/mod.ts'
import { PoolFlag, scrubIntervalMs } from '../../maps/mod.ts'
import type { ClientOp } from '../common/client-op.ts'
import type { PgInterval } from '../common/interval.ts'
import { planPurged } from '../common/write-plan.ts'
import {
  type BackfillCursor,
  badMembers,
  checkSnapsets,
  countErrors,
  errorsOf,
  isBackfilled,
  type ObjectKey,
  type ObjectVerdict,
  type ScrubHistory,
  type SnapsetVerdict,
  scrubDue,
  scrubErrors,
  scrubTimesFrom,
} from '../core/mod.ts'
import { compareChunk } from './chunk.ts'
import { ScrubExchange, type ScrubMaps } from './exchange.ts'
import { ScrubGate, SharedLocks } from './gate.ts'
import type { ScrubHost } from './host.ts'
import { isInRange, selectRange } from './map.ts'
import { noteLost, repairReplicas } from './repair.ts'
import { largeOmapLine, type ScrubReport, snapsetLines, verdictLines } from './report.ts'
import { ScrubReservations } from './reservations.ts'
import { resolveAmbiguous } from './resolve-ambiguous.ts'

export type ScrubKind = 'scrub' | 'deep-scrub' | 'repair'
interface ScrubRequest {
  readonly kind: ScrubKind
  /** Whether the OSD started this scrub automatically. An automatic repair skips objects without a majority. */
  readonly auto: boolean
}
interface Job extends ScrubRequest {
  readonly deep: boolean
  running: boolean
  /** The last object that has been scrubbed. */
  done: BackfillCursor
  /** The errors, without the errors that the list of unreadable objects counts. */
  shallow: number
  deepErrors: number
  /** The list's `overflows` when the scrub was requested. */
  readonly overflows: number
  fixed: number
  found: number
  missing: number
  inconsistent: number
  objects: number
  bytes: number
  omapBytes: number
  omapKeys: number
  largeOmaps: number
  uncertain: boolean
  lines: number
  verdicts: ObjectVerdict[]
  readonly doubts: ObjectVerdict[]
  readonly snapsets: SnapsetVerdict[]
}

/** The approximate limit on the bytes that a deep scrub reads per chunk and replica. A chunk always includes at least one whole object. */
const CHUNK_BYTES_MAX = 16 << 20
const PREEMPTED_PAUSE_MS = 20
const REFUSED_PAUSE_MS = 2000
/** The maximum number of objects whose details are kept for queries. Further errors are only counted. */
const VERDICTS_MAX = 1000
const LOG_LINES_MAX = 100

export class Scrubber {
  readonly #pg: ScrubHost
  readonly reservations: ScrubReservations
  readonly exchange: ScrubExchange
  report: ScrubReport | undefined
  #request: ScrubRequest | undefined
  #job: Job | undefined
  #gate: ScrubGate | undefined
  #failedRepair = false
  #notBeforeMs = 0
  /** The number of finished scrubs whose results a crash could still undo. */
  #unsaved = 0

  constructor(pg: ScrubHost) {
    this.#pg = pg
    this.reservations = new ScrubReservations(pg)
    this.exchange = new ScrubExchange(pg)
  }

  /** Ceph's state names for the running scrub and its results. */
  get states(): string[] {
    const job = this.#job?.running ? this.#job : undefined
    return [
      ...(job ? ['scrubbing'] : []),
      ...(job?.deep ? ['deep'] : []),
      ...(scrubErrors(this.#history) > 0 ? ['inconsistent'] : []),
      ...(job?.kind === 'repair' ? ['repair'] : []),
      ...(this.#failedRepair && scrubErrors(this.#history) > 0 ? ['failed_repair'] : []),
    ]
  }
  get idle(): boolean {
    return this.#job === undefined && this.#request === undefined
  }
  /** Whether a scrub is requested, running or not yet durable, whether the PG's state allows a scrub, and the number of compared objects. */
  get progress(): { pending: boolean; possible: boolean; objects: number } {
    const pending = !this.idle || this.#unsaved > 0
    return { pending, possible: this.#job !== undefined || mayBegin(this.#pg), objects: this.#job?.objects ?? 0 }
  }
  get #history(): ScrubHistory {
    return this.#pg.core.info.history.scrub
  }

  /** Requests a scrub as soon as possible, regardless of flags and intervals. */
  request(kind: ScrubKind, auto = false): void {
    if (this.#request?.kind !== 'repair' || kind === 'repair') this.#request = { kind, auto }
    this.#notBeforeMs = 0
    this.tick()
  }

  /** Starts a scrub if one is due. Called once per second and after state changes. */
  tick(): void {
    const pg = this.#pg
    const { core, host } = pg
    if (pg.removed || this.#job) return
    if (!core.isPrimary) {
      this.#request = undefined
      return
    }
    const nowMs = host.env.clock.now()
    // Initialise the scrub times of a PG that was created without them.
    if (core.phase === 'active' && this.#history.lastScrubMs === 0)
      pg.interval.run(core.noteScrub({ ...this.#history, ...scrubTimesFrom(nowMs) }))
    if (!mayBegin(pg) || host.env.clock.monotonic() < this.#notBeforeMs) return
    const wish = this.#request ?? this.#due()
    if (wish) this.#reserve(wish)
  }

  /**
   * Returns the automatic scrub that is due. A PG with a member that has lost records is repaired promptly, regardless of flags and
   * intervals. Likewise, a list of unreadable objects that had overflowed is refilled once it is empty.
   */
  #due(): ScrubRequest | undefined {
    if (this.#pg.core.doubtful.length > 0) return { kind: 'repair', auto: true }
    if (this.#history.unreadableOverflow && this.#history.unreadable.length === 0) return { kind: 'deep-scrub', auto: true }
    const due = dueNow(this.#pg)
    return due && { kind: due === 'deep' ? 'deep-scrub' : 'scrub', auto: true }
  }

  #reserve(wish: ScrubRequest): void {
    const pg = this.#pg
    const { interval } = pg
    const asked = this.#request === wish
    const job: Job = {
      ...wish,
      deep: wish.kind !== 'scrub',
      running: false,
      done: 'min',
      shallow: 0,
      deepErrors: 0,
      overflows: pg.unreadable.overflows,
      fixed: 0,
      found: 0,
      missing: 0,
      inconsistent: 0,
      objects: 0,
      bytes: 0,
      omapBytes: 0,
      omapKeys: 0,
      largeOmaps: 0,
      uncertain: false,
      lines: 0,
      verdicts: [],
      doubts: [],
      snapsets: [],
    }
    this.#job = job
    this.reservations.take((granted) => {
      if (this.#job !== job) return
      if (!granted || !mayBegin(pg)) {
        if (granted) this.reservations.release()
        this.#job = undefined
        this.#notBeforeMs = pg.host.env.clock.monotonic() + REFUSED_PAUSE_MS * (0.5 + pg.host.env.random.float())
        return
      }
      if (asked) this.#request = undefined
      job.running = true
      pg.publish()
      this.#run(job, interval).then(
        () => {
          if (interval === pg.interval && this.#job === job) this.#end(job)
        },
        (error) => {
          if (interval !== pg.interval || this.#job !== job) return
          if (typeof error !== 'object' || error === null || !('code' in error)) {
            pg.host.fatal(error)
            return
          }
          pg.host.log.error({ pg: pg.cid, error: String(error) }, 'scrub failed')
          this.#end(job)
          this.#request ??= wish.auto ? undefined : wish
          this.#notBeforeMs = pg.host.env.clock.monotonic() + REFUSED_PAUSE_MS
        },
      )
    })
  }
  #end(job: Job): void {
    const pg = this.#pg
    if (this.#job !== job) return
    this.#job = undefined
    this.#open()
    this.reservations.release()
    pg.publish()
    this.tick()
  }

  /** Cancels the scrub at the end of an interval. A requested scrub restarts in the next interval if this OSD is still the primary. */
  reset(): void {
    const job = this.#job
    if (job && !job.auto) this.#request ??= job
    this.#job = undefined
    this.#gate = undefined
    this.exchange.reset()
    this.report = undefined
    this.#failedRepair = false
    this.reservations.reset()
  }

  // --- clients ---
  /** Whether a client operation must wait for the current chunk. */
  holds(op: ClientOp): boolean {
    return this.#gate?.holds(op) ?? false
  }
  #open(): void {
    const held = this.#gate?.open() ?? []
    this.#gate = undefined
    if (held.length > 0) this.#pg.ops.resume(held)
  }
  /**
   * Adds a submitted write to the totals if its object has already been scrubbed. Later objects are counted when the scrub reaches them.
   */
  noteWrite(oid: ObjectKey, objects: number, bytes: number): void {
    const job = this.#job
    if (!job?.running || !isBackfilled(oid, job.done)) return
    job.objects += objects
    job.bytes += bytes
  }

  // --- the run ---
  async #run(job: Job, interval: PgInterval): Promise<void> {
    const pg = this.#pg
    const { host, cid } = pg
    host.scrubs.clog('debug', `${cid} ${job.kind} starts`)
    for (;;) {
      const more = await this.#chunk(job, interval)
      if (interval !== pg.interval) return
      if (!more) break
      await this.#giveWay(host.options.get('osd_scrub_sleep_ms'))
      if (interval !== pg.interval) return
    }
    await this.#finish(job, interval)
  }
  /** Lets other work run, for at least one turn of the event loop. */
  #giveWay(ms: number): Promise<void> {
    const { timers } = this.#pg.host.env
    return ms > 0 ? sleep(timers, ms) : new Promise((resolve) => timers.soon(resolve))
  }

  /** Scrubs the next chunk. Returns false if there are no more objects. */
  async #chunk(job: Job, interval: PgInterval): Promise<boolean> {
    const pg = this.#pg
    const { host, cid } = pg
    const { options, store } = host
    let size = options.get('osd_scrub_chunk_max')
    for (let preempted = 0; ; preempted++) {
      const after = job.done === 'min' || job.done === 'max' ? undefined : job.done
      const selected = await selectRange(store, cid, after, size, job.deep ? CHUNK_BYTES_MAX : Number.POSITIVE_INFINITY)
      if (interval !== pg.interval) return false
      const { range, heads } = selected
      const gate = new ScrubGate(range, preempted < options.get('osd_scrub_max_preemptions'))
      this.#gate = gate
      const busy = pg.objects.busy().filter((state) => isInRange(state.oid, range) && state.oid.name !== '')
      const locks = new SharedLocks([...new Set([...pg.objects.getAll(heads), ...busy])])
      try {
        await Promise.race([locks.held, gate.preemption])
        if (interval !== pg.interval) return false
        const maps = gate.preempted ? undefined : await this.#gather(job, gate, interval)
        if (interval !== pg.interval) return false
        if (maps) {
          await this.#compare(job, gate, maps, interval)
          if (interval !== pg.interval) return false
          job.done = range.until ?? 'max'
          return range.until !== undefined
        }
      } finally {
        if (interval === pg.interval) {
          locks.release()
          this.#open()
        }
      }
      size = Math.max(options.get('osd_scrub_chunk_min'), size >> 1)
      await this.#giveWay(PREEMPTED_PAUSE_MS)
      if (interval !== pg.interval) return false
    }
  }

  /** Collects the scrub maps of the chunk. Returns undefined if the chunk was preempted. */
  async #gather(job: Job, gate: ScrubGate, interval: PgInterval): Promise<ScrubMaps | undefined> {
    const maps = await this.exchange.ask({ range: gate.range, deep: job.deep }, interval, gate)
    if (maps) gate.keep()
    return maps
  }

  async #compare(job: Job, gate: ScrubGate, maps: ScrubMaps, interval: PgInterval): Promise<void> {
    const pg = this.#pg
    const { core, host, cid } = pg
    let { verdicts, objects, doubts, omapBytes, omapKeys, largeOmaps } = await compareChunk(pg, maps, interval)
    if (interval !== pg.interval) return
    for (const verdict of verdicts) {
      const { shallow, deep } = countErrors(verdict)
      job.found += shallow + deep
      if (verdict.shards.some(({ errors }) => errors.includes('missing'))) job.missing++
      else job.inconsistent++
      this.#logErrors(job, verdictLines(cid, core.pg, verdict))
    }
    if (job.kind === 'repair') {
      const repairable = verdicts.filter((verdict) => badMembers(verdict).length > 0 && !(verdict.contested && job.auto))
      if (repairable.length > 0) {
        await repairReplicas(pg, repairable, interval)
        if (interval !== pg.interval) return
        const again = await this.#gather(job, gate, interval)
        if (interval !== pg.interval || !again) return
        const before = verdicts.reduce((sum, verdict) => sum + sumOf(countErrors(verdict)), 0)
        ;({ verdicts, objects, doubts, omapBytes, omapKeys, largeOmaps } = await compareChunk(pg, again, interval))
        if (interval !== pg.interval) return
        job.fixed += Math.max(0, before - verdicts.reduce((sum, verdict) => sum + sumOf(countErrors(verdict)), 0))
      }
      noteLost(pg, verdicts, interval)
    }
    const unlisted = await pg.unreadable.noteScrub(verdicts, (oid) => job.deep && isInRange(oid, gate.range), objects, interval)
    if (interval !== pg.interval) return
    for (const { shallow, deep } of unlisted.map(countErrors)) {
      job.shallow += shallow
      job.deepErrors += deep
    }
    job.verdicts.push(...verdicts.slice(0, VERDICTS_MAX - job.verdicts.length))
    const snapsets = checkSnapsets(objects)
    for (const verdict of snapsets.verdicts) {
      job.found += verdict.errors.length
      job.shallow += verdict.errors.length
      this.#logErrors(job, snapsetLines(cid, core.pg, verdict))
      if (job.snapsets.length < VERDICTS_MAX) job.snapsets.push(verdict)
    }
    job.objects += snapsets.objects
    job.bytes += snapsets.bytes
    job.omapBytes += omapBytes
    job.omapKeys += omapKeys
    job.largeOmaps += largeOmaps.length
    for (const one of largeOmaps) host.scrubs.clog('warn', largeOmapLine(core.pg, one))
    job.uncertain ||= snapsets.uncertain
    job.doubts.push(...doubts)
    pg.publish()
  }
  /** Resolves ambiguous objects from the PG's counts, after all unambiguous objects have been counted. */
  async #resolveAmbiguous(job: Job, interval: PgInterval): Promise<void> {
    const { core } = this.#pg
    const { info } = core
    if (job.doubts.length === 0) return
    const known = job.kind === 'repair' && !job.uncertain && !info.statsInvalid
    const left = { objects: info.objects - job.objects, bytes: info.bytes - job.bytes }
    const { settled, counts } = await resolveAmbiguous(this.#pg, known ? job.doubts : [], left, interval)
    for (const verdict of settled) {
      const { shallow, deep } = countErrors(verdict)
      job.shallow -= shallow
      job.deepErrors -= deep
      job.fixed += shallow + deep
    }
    job.verdicts = job.verdicts.filter((verdict) => !settled.has(verdict))
    if (known && counts) {
      job.objects += counts.objects
      job.bytes += counts.bytes
    } else job.uncertain = true
  }
  #logErrors(job: Job, lines: readonly string[]): void {
    for (const line of lines) if (job.lines++ < LOG_LINES_MAX) this.#pg.host.scrubs.clog('error', line)
  }

  async #finish(job: Job, interval: PgInterval): Promise<void> {
    const pg = this.#pg
    const { core, host, cid } = pg
    const { info } = core
    await this.#resolveAmbiguous(job, interval)
    if (interval !== pg.interval) return
    // After a split, the counts are estimates until the recount has finished.
    if (!job.uncertain && !info.statsInvalid && (job.objects !== info.objects || job.bytes !== info.bytes)) {
      const text = `got ${job.objects}/${info.objects} objects, ${job.bytes}/${info.bytes} bytes`
      this.#logErrors(job, [`${cid} ${job.kind} : stat mismatch, ${text}`])
      job.found++
      if (job.kind === 'repair') {
        job.fixed++
        const plan = planPurged(core, [], host.env.clock.now())
        const counts = { objects: job.objects - info.objects, bytes: job.bytes - info.bytes }
        await new Promise<void>((resolve) => pg.writes.submit(interval, pg.objects.get(plan.oid), { ...plan, ...counts }, resolve))
        if (interval !== pg.interval) return
      } else job.shallow++
    }
    const listed = errorsOf(this.#history.unreadable)
    const left = job.shallow + job.deepErrors + sumOf(listed)
    if (job.lines > LOG_LINES_MAX) host.scrubs.clog('error', `${cid} ${job.kind} : ${job.lines - LOG_LINES_MAX} more lines`)
    if (job.missing + job.inconsistent > 0)
      host.scrubs.clog('error', `${cid} ${job.kind} ${job.missing} missing, ${job.inconsistent} inconsistent objects`)
    if (job.found === 0) host.scrubs.clog('info', `${cid} ${job.kind} ok`)
    else host.scrubs.clog('error', `${cid} ${job.kind} ${job.found} errors${job.kind === 'repair' ? `, ${job.fixed} fixed` : ''}`)
    this.report = { epoch: core.map.epoch, coded: pg.shards !== undefined, objects: job.verdicts, snapsets: job.snapsets }
    this.#failedRepair = job.kind === 'repair' && left > 0
    const nowMs = host.env.clock.now()
    const before = this.#history
    interval.run(
      core.noteScrub(
        {
          ...before,
          lastScrub: info.lastUpdate,
          lastScrubMs: Math.max(nowMs, 1),
          ...(job.deep
            ? {
                lastDeepScrub: info.lastUpdate,
                lastDeepScrubMs: nowMs,
                omapBytes: job.omapBytes,
                omapKeys: job.omapKeys,
                largeOmapObjects: job.largeOmaps,
                unreadableOverflow: pg.unreadable.overflows > job.overflows,
              }
            : {}),
          ...(left === 0 ? { lastCleanScrubMs: nowMs } : {}),
          shallowErrors: job.shallow + listed.shallow,
          deepErrors: job.deep ? job.deepErrors + listed.deep : before.deepErrors,
        },
        job.kind === 'repair',
      ),
    )
    this.#unsaved++
    pg.whenDurable(() => this.#unsaved--)
    const { options } = host
    if (job.deep && job.kind !== 'repair' && left > 0 && options.get('osd_scrub_auto_repair')) {
      if (left <= options.get('osd_scrub_auto_repair_num_errors')) this.#request ??= { kind: 'repair', auto: true }
    }
  }
}

const sumOf = ({ shallow, deep }: { shallow: number; deep: number }): number => shallow + deep

/** A scrub requires the primary of a clean PG, so that it compares all replicas that exist. */
function mayBegin({ core, host, removed }: ScrubHost): boolean {
  return !removed && core.isPrimary && core.isReadable() && core.clean && !core.needsRecovery && host.map.pools.has(core.pg.pool)
}

/**
 * Returns the scheduled scrub that is due, based on the pool's or the OSD's intervals, the map and pool flags, the load and any running
 * recovery.
 */
function dueNow({ core, host, cid }: ScrubHost): 'scrub' | 'deep' | undefined {
  const { options, map } = host
  if (host.scrubs.recovering && !options.get('osd_scrub_during_recovery')) return undefined
  const pool = map.pools.get(core.pg.pool)
  const flags = pool?.flags ?? 0
  return scrubDue(
    cid,
    core.info.history.scrub,
    {
      minMs: scrubIntervalMs(pool, 'scrub_min_interval', options.get('osd_scrub_min_interval_ms')),
      maxMs: scrubIntervalMs(pool, 'scrub_max_interval', options.get('osd_scrub_max_interval_ms')),
      deepMs: scrubIntervalMs(pool, 'deep_scrub_interval', options.get('osd_deep_scrub_interval_ms')),
      randomizeRatio: options.get('osd_scrub_interval_randomize_ratio'),
      deepRandomizeRatio: options.get('osd_deep_scrub_randomize_ratio'),
    },
    {
      noscrub: map.hasFlag('noscrub') || (flags & PoolFlag.noscrub) !== 0,
      nodeepScrub: map.hasFlag('nodeep-scrub') || (flags & PoolFlag.nodeepScrub) !== 0,
      get loaded() {
        return host.scrubs.loaded
      },
    },
    host.env.clock.now(),
  )
}
