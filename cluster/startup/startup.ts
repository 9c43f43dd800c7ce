// Cluster startup: starts the daemons of a prepared cluster and waits until it is healthy, or until waiting no longer helps.
// An OSD that fails to start is reported to the monitors immediately, so that its PGs need not wait for its peers to notice.

import { join } from 'node:path'
import { performance } from 'node:perf_hooks'
import { setTimeout as sleep } from 'node:timers/promises'
import { causedBy } from '../../src/base/causes.ts'
import { isInterruption, logFailure, processLog, SepiolaError } from '../../src/base/mod.ts'
import { isOsdPresent } from '../../src/datadir/disks.ts'
import { type AdminCommand, askMonitors, ensureKey, offerKey } from '../../src/datadir/keys.ts'
import { daemonsOf, isAmongOthers, parseDaemonId } from '../../src/datadir/layout.ts'
import type { ClusterOptions } from '../config/options.ts'
import { noticeOf } from '../daemons/server-notice.ts'
import { addOsdAtStart } from '../machines/add-daemon.ts'
import { announce } from '../machines/announce.ts'
import { restoreAdminKey } from '../provision/admin-key.ts'
import { LAST_QUERY_MS } from '../provision/deadline.ts'
import { awaitMonitor, makeMonitor, settleMonitors } from '../provision/monitors.ts'
import type { PreparedCluster } from '../provision/prepare.ts'
import { recreateFileSystems } from '../provision/recreate-file-systems.ts'
import { applyChanges, makeFileSystem } from './apply-changes.ts'
import { cannotServe, describeMissing, endedAfterStart, failedToStart, type MissingDaemon } from './missing-daemons.ts'
import { despiteTimeouts, Patience, STUCK_MS } from './patience.ts'
import { isServing, type PgView, type Readiness, readinessOf } from './readiness.ts'
import { allActive, allClean, type ClusterStatus, describe, isHeldBack, progressOf } from './status.ts'
import type { StartingCluster, StartupOptions, StartupResult } from './types.ts'
import { emitWarning } from './warnings.ts'

const POLL_MS = 100
/** The time for which readiness must stay unchanged before startup stops waiting for HEALTH_OK. */
const SETTLED_MS = 2000
/** The time to wait for a quorum when most of the directory's monitors are missing. They may have been removed from the cluster. */
const QUORUM_MS = 5000

const NO_DATA = 'the cluster cannot serve any data'

const FAST_POLLS = 25
/** The delay between status polls. The first polls are fast because most startups finish within a few of them. */
const pause = (polls: number): Promise<void> => sleep(polls < FAST_POLLS ? 4 : 25)

/**
 * Starts all daemons and resolves at HEALTH_OK. An existing cluster also counts as started if it serves data and its status is stable, even
 * with missing daemons or health warnings. In a new cluster every daemon must start. A server counts as started once its monitors accept
 * commands, unless none of its OSDs can open its store.
 * @param ran called once the cluster has run. From then on a failed startup must not be rolled back.
 * @throws SepiolaError EIO (required daemons are missing), ETIMEDOUT, ECANCELED, EINVAL.
 */
export async function startCluster(
  cluster: StartingCluster,
  prepared: PreparedCluster,
  given: ClusterOptions,
  ran: () => void,
): Promise<StartupResult> {
  // The OSDs of disks are in `prepared`.
  const options = given.disks ? { ...given, osds: undefined } : given
  for (const text of prepared.warnings ?? []) (options.onWarning ?? emitWarning)(text)
  if (isAmongOthers(cluster.dir, prepared.layout))
    return new (await import('./multi-host.ts')).MultiHostStartup(cluster, prepared, options).run(ran)
  const start = new Startup(cluster, prepared, options)
  return start.run(ran)
}

class Startup {
  readonly #cluster: StartingCluster
  readonly #prepared: PreparedCluster
  readonly #options: StartupOptions
  readonly #patience: Patience
  readonly #isServer: boolean
  /** The daemons that became ready during this startup. */
  readonly #ready = new Set<string>()
  readonly #missing = new Map<string, MissingDaemon>()
  /** The deadline after which startup fails if most monitors are missing. */
  #quorumBy: number | undefined
  #hasSettled = false
  #isOver = false

  constructor(cluster: StartingCluster, prepared: PreparedCluster, options: StartupOptions) {
    this.#cluster = cluster
    this.#prepared = prepared
    this.#options = options
    this.#patience = new Patience(options.timeoutMs)
    this.#isServer = noticeOf(options) !== undefined
  }

  /** A monitor that is still opening its store cannot show progress. */
  readonly #mayRepeat = (): boolean => {
    const isOpening = this.#cluster.layout.mons.some(({ id }) => !this.#ready.has(`mon.${id}`) && !this.#missing.has(`mon.${id}`))
    return !this.#isOver && (this.#isServer || (isOpening && this.#options.timeoutMs === undefined) || !this.#patience.isOver)
  }
  /** Sends a command that may be repeated. */
  readonly #command: AdminCommand = async (args, data) => {
    const reply = await despiteTimeouts(() => this.#cluster.command(args, data), this.#mayRepeat)
    this.#patience.note(String(args['prefix']))
    return reply
  }

  async run(ran: () => void): Promise<StartupResult> {
    try {
      return await Promise.race([this.#work(ran), this.#watch()])
    } finally {
      this.#isOver = true
    }
  }

  async #work(ran: () => void): Promise<StartupResult> {
    const { newOsds } = this.#prepared
    this.#options.onProgress?.('starting daemons')
    await this.#startAll()
    if (this.#missing.size === 0) ran()
    let status = await this.#settle(allClean)
    this.#hasSettled = true
    ran()
    await this.#addMonitors()
    for (const place of newOsds) {
      const name = await addOsdAtStart(this.#cluster.dir, place, this.#cluster.command, this.#options.onWarning ?? emitWarning)
      if (name === undefined) continue
      this.#missing.delete(name)
      await this.#start(name)
    }
    // Do not wait for backfill to the new OSDs.
    if (newOsds.length > 0) status = await this.#settle(allActive)
    return { status, missing: this.#absent() }
  }

  /** Returns the daemons that should be running and are not. A daemon that failed earlier may have been repaired and started since. */
  #absent(): MissingDaemon[] {
    return this.#cluster.states().flatMap((state) => {
      const { name, pid } = state
      if (pid !== undefined) return []
      if (this.#ready.has(name)) return [endedAfterStart(state)]
      return this.#missing.get(name) ?? []
    })
  }

  async #watch(): Promise<never> {
    const { timeoutMs } = this.#options
    const lateAt = timeoutMs === undefined || this.#isServer ? Number.POSITIVE_INFINITY : performance.now() + timeoutMs + LAST_QUERY_MS
    for (; !this.#isOver; await sleep(POLL_MS)) {
      if (!this.#hasSettled && performance.now() > lateAt)
        throw new SepiolaError('ETIMEDOUT', `timed out waiting for HEALTH_OK: the daemons did not start or reply within ${timeoutMs} ms`)
      if (this.#options.signal?.aborted) throw new SepiolaError('ECANCELED', 'interrupted before the cluster was healthy')
      this.#patience.tick()
      const absent = this.#absent()
      if (!this.#prepared.before && absent[0])
        throw causedBy(new SepiolaError('EIO', `${absent[0].name} ${absent[0].reason}`), ...absent[0].causes)
      if (this.#quorumBy !== undefined && performance.now() >= this.#quorumBy) this.#assertQuorum(absent)
      if (this.#isServer) this.#assertStore(absent)
    }
    return new Promise(() => {})
  }

  /** `monHosts` includes the monitors of other machines. */
  #assertQuorum(absent: readonly MissingDaemon[]): void {
    const lost = absent.filter(({ name }) => name.startsWith('mon.'))
    const count = this.#cluster.layout.monHosts.length
    if (lost.length > 0 && (count - lost.length) * 2 <= count) throw cannotServe(this.#cluster, lost, 'the monitors have no quorum')
  }

  /** A server whose store does not open has to end, because a repair of the store needs it stopped. */
  #assertStore(absent: readonly MissingDaemon[]): void {
    const { osds } = this.#cluster.layout
    if (osds.length > 0 && osds.every(({ id }) => this.#missing.has(`osd.${id}`))) throw cannotServe(this.#cluster, absent, NO_DATA)
  }

  async #ensureAdminKey(): Promise<void> {
    if (this.#missing.size > 0) return
    try {
      await this.#command({ prefix: 'auth get', entity: 'client.admin' })
    } catch (error) {
      if (!(error instanceof SepiolaError && error.code === 'EACCES')) throw error
      await despiteTimeouts(() => restoreAdminKey(this.#cluster.dir, this.#cluster.layout), this.#mayRepeat)
      ;(this.#options.onWarning ?? emitWarning)(
        'the key client.admin had been removed or changed, and has been restored because the server needs it',
      )
    }
  }

  /** Monitors may have been removed since the last start. */
  async #followMonitors(): Promise<void> {
    const cluster = this.#cluster
    const mayAnswer = this.#missing.size < cluster.layout.monHosts.length
    this.#quorumBy = performance.now() + (mayAnswer ? QUORUM_MS : 0)
    await settleMonitors(cluster.dir, this.#command, QUORUM_MS)
  }

  /**
   * Runs only after the cluster has run. An earlier failure is rolled back, which would leave a monitor in the monmap that cluster.json
   * does not list.
   */
  async #addMonitors(): Promise<void> {
    const cluster = this.#cluster
    while (cluster.layout.mons.length < (this.#prepared.leastMons ?? 0)) {
      const name = await makeMonitor(cluster.dir, cluster.command)
      // Forget any earlier monitor with the same name.
      this.#missing.delete(name)
      this.#ready.delete(name)
      await cluster.start(name)
      this.#ready.add(name)
      await awaitMonitor(cluster.command, parseDaemonId(name).id)
    }
  }

  /** Starts one daemon. An existing cluster continues without a daemon that cannot start. */
  async #start(name: string): Promise<void> {
    const { dir, command } = this.#cluster
    try {
      const { kind } = parseDaemonId(name)
      // Do not create a key for an OSD whose disk is missing: it cannot start anyway.
      if (kind !== 'mon' && (kind !== 'osd' || isOsdPresent(dir, name, this.#cluster.layout))) await ensureKey(dir, name, this.#command)
      await despiteTimeouts(() => this.#cluster.start(name), this.#mayRepeat)
      this.#ready.add(name)
      this.#patience.note(name)
    } catch (error) {
      if (!this.#prepared.before || this.#isOver) throw withDaemonName(name, error)
      this.#missing.set(name, failedToStart(name, error as Error))
      // Otherwise the other OSDs would wait for it until the heartbeat grace period expires.
      if (name.startsWith('osd.'))
        await command({ prefix: 'osd down', ids: [name.slice(4)] }).catch(
          logFailure(processLog, `cannot mark ${name} down`, isInterruption),
        )
    }
  }

  async #startAll(): Promise<void> {
    const cluster = this.#cluster
    const { before } = this.#prepared
    const all = daemonsOf(cluster.layout)
    const mons = all.filter(({ kind }) => kind === 'mon').map(({ name }) => this.#start(name))
    if (before) {
      await Promise.all(mons)
      if (this.#isServer) await this.#ensureAdminKey()
      await this.#followMonitors()
      await applyChanges(cluster, this.#prepared, this.#command)
      if (before.store === 'memory' && !this.#prepared.isRestored) await recreateFileSystems(cluster.command)
    }
    const there = new Set(daemonsOf(cluster.layout).map(({ name }) => name))
    const others = all.filter(({ name, kind }) => kind !== 'mon' && there.has(name))
    const started = new Map(others.map(({ name }) => [name, this.#start(name)]))
    const osds = cluster.layout.osds.map(({ id }) => started.get(`osd.${id}`))
    const forPools = before ? Promise.resolve() : Promise.all(osds).then(() => this.#osdsUp())
    const told = [forPools.then(() => this.#makeFileSystem()), this.#announce()]
    await Promise.all([...mons, ...started.values(), ...told])
  }

  /** A rebuilt monitor accepts no changes until the OSDs, which are starting, have sent it their maps. It may lack their keys. */
  async #announce(): Promise<void> {
    for (let attempt = 0; ; attempt++, await sleep(POLL_MS)) {
      try {
        return await announce(this.#cluster.dir, this.#cluster.layout, this.#command, this.#options)
      } catch (error) {
        if (!(error instanceof SepiolaError) || error.code !== 'EAGAIN' || !this.#mayRepeat()) throw error
      }
      if (attempt === 0) for (const { id } of this.#cluster.layout.osds) await offerKey(this.#cluster.dir, `osd.${id}`, this.#command)
    }
  }

  /** A stored limit can refuse the pools, and a server has to run so that the limit can be changed. */
  async #makeFileSystem(): Promise<void> {
    await makeFileSystem(this.#cluster.layout, this.#command).catch((error: Error) => {
      if (!this.#isServer || !this.#prepared.before) throw error
      ;(this.#options.onWarning ?? emitWarning)(`the file system could not be created: ${error.message}; the next start tries again`)
    })
  }

  /**
   * Waits until all OSDs are up. The first pools, including a gateway's (daemons/start.ts), are created afterwards, so that their PGs peer
   * only once.
   */
  async #osdsUp(): Promise<void> {
    for (let polls = 0; !this.#patience.isOver && !this.#isOver; polls++) {
      const { num_up_osds: up } = await askMonitors<{ num_up_osds: number }>(this.#command, { prefix: 'osd stat' })
      if (up >= this.#cluster.layout.osds.length) return
      this.#patience.note(`${up} up`)
      await pause(polls)
    }
  }

  /** Resolves when the cluster is healthy, or serves data and has stopped changing. */
  async #settle(isRecovered: (status: ClusterStatus) => boolean): Promise<ClusterStatus> {
    const cluster = this.#cluster
    let last: ClusterStatus | undefined
    let held: { readonly readiness: Readiness; readonly since: number } | undefined
    let polls = 0
    while ((this.#isServer || !this.#patience.isOver) && !this.#isOver) {
      last = await despiteTimeouts(() => cluster.status(), this.#mayRepeat)
      this.#patience.note(progressOf(last))
      const absent = this.#absent()
      const running = daemonsOf(cluster.layout).filter(({ name }) => !absent.some((one) => one.name === name))
      const readiness = readinessOf(last, running, isRecovered, absent.length > 0 ? await pgViews(this.#command) : undefined)
      if (readiness === 'healthy') return last
      if (readiness !== held?.readiness) held = { readiness, since: performance.now() }
      if (performance.now() - held.since > SETTLED_MS) {
        if (readiness === 'serving' || (readiness === 'useless' && (this.#options.startsWithoutData || this.#isServer))) return last
        if (readiness === 'useless') throw cannotServe(cluster, absent, NO_DATA)
      }
      if (this.#patience.idleMs > STUCK_MS && (this.#isServer || (this.#staysUp(absent) && isHeldBack(last)))) return last
      this.#options.onProgress?.(describe(last))
      await pause(polls++)
    }
    const absent = this.#absent()
    if (last && this.#prepared.before && (isServing(last) || this.#staysUp(absent))) return last
    // In-process daemons write no log files.
    const logs = cluster.isInline ? '' : `; the logs are in ${join(cluster.dir, 'log')}`
    const why = `timed out waiting for HEALTH_OK: ${last ? describe(last) : 'no reply from the monitors'}${logs}`
    throw new SepiolaError('ETIMEDOUT', [why, ...absent.map((one) => describeMissing(cluster, one, 'none'))].join('\n'))
  }

  /** Whether a cluster that serves no data keeps running, so that it accepts the command that repairs it. */
  #staysUp(absent: readonly MissingDaemon[]): boolean {
    const { timeoutMs, startsWithoutData = false } = this.#options
    return this.#prepared.before !== undefined && (startsWithoutData || (absent.length === 0 && timeoutMs === undefined))
  }
}

/** Prefixes an error with the daemon's name. Errors from daemons in their own processes already contain it. */
const withDaemonName = (name: string, error: unknown): unknown =>
  error instanceof SepiolaError && !error.message.includes(name)
    ? new SepiolaError(error.code, `${name}: ${error.message}`, { cause: error })
    : error

async function pgViews(command: AdminCommand): Promise<readonly PgView[]> {
  const { pg_map } = await askMonitors<{ pg_map: { pg_stats: PgView[] } }>(command, { prefix: 'pg dump', dumpcontents: ['pgs_brief'] })
  return pg_map.pg_stats
}
