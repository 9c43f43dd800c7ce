// Schedules for purging the RBD trash. A schedule belongs to a level: the cluster, a pool or a namespace. The most specific one applies.
//
// Each record holds the time of its last run, so a purge that falls due during a change of leader or an outage is made up for.
import type { Replies } from '../../base/commands/replies.ts'
import { isoStamp, SepiolaError } from '../../base/mod.ts'
import { Lock, type Worker } from '../../env/mod.ts'
import type { Rados } from '../../librados/mod.ts'
import { RBD } from '../../rbd/mod.ts'
import type { Call, Context } from '../context.ts'
import { hasCode, json } from '../results.ts'
import { retryingWorker } from '../worker.ts'
import { isSameEntry, nextDueMs, parseEntry, type ScheduleEntry } from './schedule-times.ts'
import { checkScope } from './scope.ts'

const RECORDS = 'rbd_support/trash_purge_schedule/'
const LEVELS_MAX = 1024
const ENTRIES_MAX = 64
/** The wall clock can jump, so it is read at this interval instead of setting a timer for the next purge. */
const LOOK_EVERY_MS = 1000

interface Schedule {
  readonly entries: readonly ScheduleEntry[]
  /** The time of the last run, or of the last change. */
  readonly sinceMs: number
}
/** A namespace of a pool, with the level whose schedule applies to it. */
interface Target {
  readonly poolId: number
  readonly poolName: string
  readonly namespace: string
  readonly level: string
}

/** A level's id is '', 'POOL_ID' or 'POOL_ID/NAMESPACE'. Returns the level and those above it, most specific first. */
const lineage = (level: string): string[] => [...new Set([level, level.split('/', 1)[0] as string, ''])]
const rbdPools = (rados: Rados) => [...rados.osdMap.pools.values()].filter(({ application }) => Object.hasOwn(application, 'rbd'))

export class PurgeSchedules {
  readonly #context: Context
  /** By level. */
  readonly #schedules = new Map<string, Schedule>()
  readonly #lock = new Lock()
  readonly #worker: Worker

  constructor(context: Context) {
    this.#context = context
    this.#worker = retryingWorker(context, 'a scheduled purge of the RBD trash', () => this.#round())
  }

  async resume(): Promise<void> {
    for (const [level, record] of await this.#context.monitor.records(RECORDS)) {
      try {
        const { entries, sinceMs } = record as Schedule
        this.#schedules.set(level, {
          entries: entries.map((one) => parseEntry(one.interval, one.start_time)),
          sinceMs: Number(sinceMs) || 0,
        })
      } catch (error) {
        this.#context.log.warn({ level, error: (error as Error).message }, 'ignoring an invalid purge schedule')
      }
    }
    this.#worker.wake()
  }
  stop(): void {
    void this.#worker.stop()
  }

  async add(call: Call): Promise<undefined> {
    const entry = parseEntry(call.args.text('interval'), call.args.optional('start_time'))
    await this.#change(await this.#levelOf(call), (entries) => [...entries.filter((one) => !isSameEntry(one, entry)), entry])
  }

  async remove(call: Call): Promise<undefined> {
    const [interval, startTime] = [call.args.optional('interval'), call.args.optional('start_time')]
    if (!interval && startTime) throw new SepiolaError('EINVAL', 'a start time needs an interval; omit both to remove all entries')
    const entry = interval && parseEntry(interval, startTime)
    await this.#change(await this.#levelOf(call), (entries) => (entry ? entries.filter((one) => !isSameEntry(one, entry)) : []))
  }

  /** Lists the schedule that applies to a level, and the schedules below it. */
  async list(call: Call): Promise<string> {
    const wanted = await this.#levelOf(call)
    const pools = await this.#context.connection.use(async (rados) => rados.osdMap.pools)
    const applied = this.#appliedTo(wanted)
    const rows = [...this.#schedules].flatMap(([level, { entries }]) => {
      if (level !== applied && !lineage(level).includes(wanted)) return []
      const [id = '', ...namespace] = level.split('/')
      const pool = pools.get(Number(id))
      if (level !== '' && !pool) return []
      return [[level, { name: pool && level !== '' ? [pool.name, ...namespace, ''].join('/') : '', schedule: entries }] as const]
    })
    return json(Object.fromEntries(rows) satisfies Replies['rbd trash purge schedule list'])
  }

  async status(call: Call): Promise<string> {
    const wanted = await this.#levelOf(call)
    const targets = await this.#context.connection.use((rados) => this.#targets(rados, wanted))
    const scheduled = targets.flatMap(({ poolId, poolName, namespace, level }) => {
      const schedule = this.#schedules.get(level)
      if (!schedule) return []
      const time = isoStamp(nextDueMs(schedule.entries, schedule.sinceMs)).slice(0, 19).replace('T', ' ')
      return [{ namespace, pool_id: String(poolId), pool_name: poolName, schedule_time: time }]
    })
    scheduled.sort((a, b) => Date.parse(a.schedule_time) - Date.parse(b.schedule_time))
    return json({ scheduled } satisfies Replies['rbd trash purge schedule status'])
  }

  /** Converts a level's name, which is '', 'POOL/' or 'POOL/NAMESPACE/', to its id. */
  #levelOf(call: Call): Promise<string> {
    const spec = call.args.text('level_spec')
    const found = /^(?:([^/]+)\/(?:([^/]*)\/)?)?$/.exec(spec)
    if (!found) throw new SepiolaError('EINVAL', `invalid level '${spec}': expected '' for all pools, POOL/ or POOL/NAMESPACE/`)
    const [, poolName, namespace] = found
    checkScope(call, poolName ?? '', namespace ?? '')
    return this.#context.connection.use(async (rados) => {
      await rados.waitForLatestOsdMap()
      if (poolName === undefined) return ''
      const pool = rados.osdMap.poolByName(poolName)
      if (!pool) throw new SepiolaError('EINVAL', `pool ${poolName} does not exist`)
      if (!rbdPools(rados).includes(pool)) throw new SepiolaError('EINVAL', `${poolName} is not an RBD pool; run 'rbd pool init' first`)
      if (namespace && !(await RBD.namespace.list(await rados.openPool(pool.id))).includes(namespace))
        throw new SepiolaError('EINVAL', `namespace ${namespace} does not exist`)
      return namespace === undefined ? String(pool.id) : `${pool.id}/${namespace}`
    })
  }

  #appliedTo(level: string): string | undefined {
    return lineage(level).find((one) => this.#schedules.has(one))
  }

  /** Returns the namespaces at or below a level that have a schedule. */
  async #targets(rados: Rados, within: string): Promise<Target[]> {
    const targets: Target[] = []
    for (const { id: poolId, name: poolName } of rbdPools(rados)) {
      if (within !== '' && !lineage(within).includes(String(poolId))) continue
      for (const namespace of ['', ...(await RBD.namespace.list(await rados.openPool(poolId)))]) {
        const own = `${poolId}/${namespace}`
        const level = this.#appliedTo(own)
        if (level !== undefined && lineage(own).includes(within)) targets.push({ poolId, poolName, namespace, level })
      }
    }
    return targets
  }

  /** Replaces the entries of a level, and starts their intervals again. */
  #change(level: string, edit: (entries: readonly ScheduleEntry[]) => readonly ScheduleEntry[], sinceMs?: number): Promise<void> {
    const { monitor, env } = this.#context
    return this.#lock.run(async () => {
      const entries = edit(this.#schedules.get(level)?.entries ?? [])
      if (entries.length === 0) {
        await monitor.removeRecord(RECORDS + level)
        this.#schedules.delete(level)
        return
      }
      if (entries.length > ENTRIES_MAX) throw new SepiolaError('ENOSPC', `a schedule can have at most ${ENTRIES_MAX} entries`)
      if (!this.#schedules.has(level) && this.#schedules.size >= LEVELS_MAX)
        throw new SepiolaError('ENOSPC', `at most ${LEVELS_MAX} pools and namespaces can have their own schedule`)
      const schedule = { entries, sinceMs: sinceMs ?? env.clock.now() }
      await monitor.setRecord(RECORDS + level, schedule)
      this.#schedules.set(level, schedule)
      this.#worker.wake()
    })
  }

  async #round(): Promise<number | undefined> {
    const { env, connection } = this.#context
    for (const [level, { entries, sinceMs }] of [...this.#schedules]) {
      const nowMs = env.clock.now()
      if (nextDueMs(entries, sinceMs) > nowMs) continue
      const exists = await connection.use((rados) => this.#purge(rados, level))
      await this.#change(level, (current) => (exists ? current : []), nowMs)
    }
    return this.#schedules.size > 0 ? LOOK_EVERY_MS : undefined
  }

  /** @returns false if the level's pool has been removed. */
  async #purge(rados: Rados, level: string): Promise<boolean> {
    await rados.waitForLatestOsdMap()
    for (const { poolId, poolName, namespace, level: applied } of await this.#targets(rados, level)) {
      if (applied !== level) continue
      await RBD.trash.purge(await rados.openPool(poolId, { namespace })).catch((error: Error) => {
        if (hasCode(error, 'ESHUTDOWN')) throw error
        this.#context.log.warn({ pool: poolName, namespace, error: error.message }, 'a scheduled purge left images in the trash')
      })
    }
    return level === '' || rados.osdMap.pools.has(Number.parseInt(level, 10))
  }
}
