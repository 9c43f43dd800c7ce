// Cluster startup. Every start has the same steps: the monitors, their quorum, the requested changes, the other daemons, and settling.
// A `StartPolicy` (types.ts) says whether a quorum is required, what counts as started, and when to give up.

import { join } from 'node:path'
import { performance } from 'node:perf_hooks'
import { setTimeout as sleep } from 'node:timers/promises'
import { causedBy } from '../../src/base/causes.ts'
import type { AdminCommand } from '../../src/base/commands/ask.ts'
import { isInterruption, logFailure, processLog, reportedElsewhere, SepiolaError } from '../../src/base/mod.ts'
import { ensureKey } from '../../src/datadir/keys.ts'
import { type DaemonKind, daemonsOf, parseDaemonId } from '../../src/datadir/layout.ts'
import type { ClusterOptions } from '../config/options.ts'
import { addOsdAtStart } from '../machines/add-daemon.ts'
import { LAST_QUERY_MS } from '../provision/deadline.ts'
import type { PreparedCluster } from '../provision/prepare.ts'
import { addMonitors, needsKey } from './apply-changes.ts'
import { POLL_MS, pause, retryOnTimeout, StartDeadline } from './deadline.ts'
import { describeMissing, endedAfterStart, failedToStart, type MissingDaemon } from './missing-daemons.ts'
import { allActive, allClean, type ClusterStatus, describe } from './status.ts'
import type { PolicyChoice, PolicyMaker, Quorum, Start, StartingCluster, StartPolicy, StartupResult } from './types.ts'
import { emitWarning } from './warnings.ts'

/**
 * Starts all daemons, and resolves when the policy counts the cluster as started.
 * @param ran called once the cluster has run. From then on a failed startup must not be rolled back.
 * @throws SepiolaError EIO (required daemons are missing), ETIMEDOUT, ECANCELED, EINVAL.
 */
export async function startCluster(
  cluster: StartingCluster,
  prepared: PreparedCluster,
  given: ClusterOptions,
  choosePolicy: PolicyChoice,
  ran: () => void,
): Promise<StartupResult> {
  // The OSDs of disks are in `prepared`.
  const options = given.disks ? { ...given, osds: undefined } : given
  const startup = new Startup(cluster, prepared, options, await choosePolicy(cluster.dir, prepared))
  for (const text of prepared.warnings ?? []) startup.warn(text)
  return startup.run(ran)
}

const interrupted = (): SepiolaError => new SepiolaError('ECANCELED', 'interrupted before the cluster was healthy')

class Startup implements Start {
  readonly cluster: StartingCluster
  readonly prepared: PreparedCluster
  readonly options: ClusterOptions
  readonly deadline: StartDeadline
  readonly warn: (text: string) => void
  readonly failed = new Map<string, MissingDaemon>()
  isOver = false
  readonly #policy: StartPolicy
  /** The daemons that became ready during this startup. */
  readonly #ready = new Set<string>()
  #hasSettled = false

  constructor(cluster: StartingCluster, prepared: PreparedCluster, options: ClusterOptions, makePolicy: PolicyMaker) {
    this.cluster = cluster
    this.prepared = prepared
    this.options = options
    this.deadline = new StartDeadline(options.timeoutMs)
    this.warn = options.onWarning ?? emitWarning
    this.#policy = makePolicy(this)
  }

  async run(ran: () => void): Promise<StartupResult> {
    try {
      // Without the need for a quorum, every step ends by itself.
      return await (this.#policy.needsQuorum ? Promise.race([this.#work(ran), this.#watch()]) : this.#work(ran))
    } catch (error) {
      throw this.options.signal?.aborted ? interrupted() : error
    } finally {
      this.isOver = true
    }
  }

  async #work(ran: () => void): Promise<StartupResult> {
    const policy = this.#policy
    this.options.onProgress?.('starting daemons')
    const monitors = Promise.all(this.#startEach('mon'))
    const found = await policy.findQuorum(monitors)
    await using quorum = typeof found === 'string' ? undefined : found
    if (quorum) await policy.applyChanges?.(quorum)
    if (!policy.rollsBack) {
      ran()
      this.options.signal?.throwIfAborted()
    }
    await Promise.all([monitors, this.#startOthers()])
    if (typeof found === 'string') return { status: undefined, missing: this.absent(), waiting: found }
    // A daemon is added only when the start can no longer be rolled back. Otherwise the maps would keep a daemon that cluster.json lacks.
    let status: ClusterStatus | undefined
    if (policy.rollsBack) {
      if (this.failed.size === 0) ran()
      status = await this.#settle(found, allClean)
      this.#hasSettled = true
      ran()
      await addMonitors(this.cluster, this.prepared, found.command, (name) => this.#startNewMonitor(name))
    }
    await this.#addOsds(found)
    // Do not wait for backfill to the new OSDs.
    if (!status || this.prepared.newOsds.length > 0) status = await this.#settle(found, allActive)
    return { status, missing: this.absent() }
  }

  /** Ends a start whose steps wait for something that will not happen. */
  async #watch(): Promise<never> {
    const { timeoutMs, signal } = this.options
    const lateAt =
      timeoutMs !== undefined && this.#policy.timesOut ? performance.now() + timeoutMs + LAST_QUERY_MS : Number.POSITIVE_INFINITY
    for (; !this.isOver; await sleep(POLL_MS)) {
      if (!this.#hasSettled && performance.now() > lateAt)
        throw new SepiolaError('ETIMEDOUT', `timed out waiting for HEALTH_OK: the daemons did not start or reply within ${timeoutMs} ms`)
      if (signal?.aborted) throw interrupted()
      this.deadline.tick()
      const absent = this.absent()
      const [first] = absent
      if (first && this.#policy.needsEveryDaemon) throw causedBy(new SepiolaError('EIO', `${first.name} ${first.reason}`), ...first.causes)
      this.#policy.assertViable?.(absent)
    }
    return new Promise(() => {})
  }

  absent(): MissingDaemon[] {
    return this.cluster.states().flatMap((state) => {
      if (state.pid !== undefined) return []
      return this.#ready.has(state.name) ? endedAfterStart(state) : (this.failed.get(state.name) ?? [])
    })
  }

  hasTried(name: string): boolean {
    return this.#ready.has(name) || this.failed.has(name)
  }

  readonly mayRepeat = (): boolean => {
    const { needsQuorum, timesOut } = this.#policy
    if (this.isOver || !needsQuorum) return false
    // A monitor that is still opening its store cannot show progress.
    const isOpening = this.cluster.layout.mons.some(({ id }) => !this.hasTried(`mon.${id}`))
    return !timesOut || (isOpening && this.options.timeoutMs === undefined) || !this.deadline.isOver
  }

  readonly command: AdminCommand = async (args, data) => {
    const reply = await retryOnTimeout(() => this.cluster.command(args, data), this.mayRepeat)
    this.deadline.note(String(args['prefix']))
    return reply
  }

  async startDaemon(name: string): Promise<void> {
    // The steps go on after `#watch` has ended the start. They must not create the folders that a rollback has removed.
    if (this.isOver) throw interrupted()
    const { cluster } = this
    const { needsQuorum, needsEveryDaemon } = this.#policy
    const { kind, id } = parseDaemonId(name)
    // Forget any earlier daemon with the same name.
    this.#ready.delete(name)
    this.failed.delete(name)
    try {
      if (needsQuorum && needsKey(cluster, name)) await ensureKey(cluster.dir, name, this.command)
      await retryOnTimeout(() => cluster.start(name), this.mayRepeat)
      this.#ready.add(name)
    } catch (error) {
      if (needsEveryDaemon || this.isOver) throw withDaemonName(name, error)
      this.failed.set(name, failedToStart(name, error as Error))
      // Otherwise the other OSDs would wait for it until the heartbeat grace period expires.
      if (needsQuorum && kind === 'osd')
        await cluster.command({ prefix: 'osd down', ids: [id] }).catch(logFailure(processLog, `cannot mark ${name} down`, isInterruption))
    }
    this.deadline.note(name)
  }

  #startEach(kind: DaemonKind): Promise<void>[] {
    return daemonsOf(this.cluster.layout).flatMap((daemon) => (daemon.kind === kind ? this.startDaemon(daemon.name) : []))
  }

  async #startOthers(): Promise<void> {
    const osds = this.#startEach('osd')
    const servers = this.#startEach('mds')
    const gateways = Promise.all(this.#startEach('rgw'))
    // A gateway becomes ready only after the monitors have replied. If it fails after the start, its state shows that.
    const awaited = this.#policy.needsQuorum ? gateways : void gateways.catch(reportedElsewhere)
    await Promise.all([...osds, ...servers, awaited, this.#policy.whileDaemonsStart?.(osds)])
  }

  /** The start fails if a monitor that it has added cannot start. */
  async #startNewMonitor(name: string): Promise<void> {
    this.#ready.delete(name)
    this.failed.delete(name)
    await this.cluster.start(name)
    this.#ready.add(name)
  }

  async #addOsds({ command }: Quorum): Promise<void> {
    for (const place of this.prepared.newOsds) {
      const name = await addOsdAtStart(this.cluster.dir, place, command, this.warn)
      if (name !== undefined) await this.startDaemon(name)
    }
  }

  /** Polls the status until the policy counts the cluster as started. */
  async #settle(quorum: Quorum, isRecovered: (status: ClusterStatus) => boolean): Promise<ClusterStatus> {
    const { cluster } = this
    const { timesOut, pollMs, judge, acceptsAtTimeout } = this.#policy
    const isStarted = judge(quorum, isRecovered)
    let last: ClusterStatus | undefined
    for (let polls = 0; !this.isOver && !(timesOut && this.deadline.isOver); polls++) {
      this.options.signal?.throwIfAborted()
      last = await retryOnTimeout(() => quorum.status(), this.mayRepeat)
      if (await isStarted(last)) return last
      this.options.onProgress?.(describe(last))
      await (pollMs === undefined ? pause(polls) : sleep(pollMs))
    }
    const absent = this.absent()
    if (last && acceptsAtTimeout?.(last, absent)) return last
    // In-process daemons write no log files.
    const logs = cluster.isInline ? '' : `; the logs are in ${join(cluster.dir, 'log')}`
    const why = `timed out waiting for HEALTH_OK: ${last ? describe(last) : 'no reply from the monitors'}${logs}`
    const error = new SepiolaError('ETIMEDOUT', [why, ...absent.map((one) => describeMissing(cluster, one, 'none'))].join('\n'))
    throw causedBy(error, ...absent.flatMap(({ causes }) => causes))
  }
}

/** Prefixes an error with the daemon's name. Errors from daemons in their own processes already contain it. */
const withDaemonName = (name: string, error: unknown): unknown =>
  error instanceof SepiolaError && !error.message.includes(name)
    ? new SepiolaError(error.code, `${name}: ${error.message}`, { cause: error })
    : error
