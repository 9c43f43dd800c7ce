// Startup of one machine of a cluster that has several. The other machines may be down and may start in any order, so a missing quorum is
// not a failure. The daemons wait for it indefinitely.

import { setTimeout as sleep } from 'node:timers/promises'
import { SepiolaError } from '../../src/base/mod.ts'
import { isOsdPresent } from '../../src/datadir/disks.ts'
import { askMonitors, ensureKey } from '../../src/datadir/keys.ts'
import { daemonsOf, hasJoined, parseDaemonId } from '../../src/datadir/layout.ts'
import type { MachineRow } from '../../src/mon/types.ts'
import { noteCurrentKeys } from '../config/applied-keys.ts'
import { changesS3 } from '../config/machine-settings.ts'
import { noticeOf } from '../daemons/server-notice.ts'
import { addOsdAtStart } from '../machines/add-daemon.ts'
import { announce } from '../machines/announce.ts'
import { type DaemonRequest, updateMembership } from '../machines/membership.ts'
import { checkOptionFormats } from '../machines/option-formats.ts'
import { probeMonitors } from '../machines/reachability.ts'
import { openSession, ownCaller, type Session } from '../machines/session.ts'
import { changeSharedS3 } from '../machines/shared-s3.ts'
import { awaitMonitor, makeMonitor, settleMonitors } from '../provision/monitors.ts'
import type { PreparedCluster } from '../provision/prepare.ts'
import { applyChanges, makeFileSystem } from './apply-changes.ts'
import { cannotServe, endedAfterStart, failedToStart, type MissingDaemon } from './missing-daemons.ts'
import { Patience, STUCK_MS } from './patience.ts'
import { isHealthy } from './readiness.ts'
import { allActive, allClean, type ClusterStatus, describe, isHeldBack, progressOf } from './status.ts'
import type { StartingCluster, StartupOptions, StartupResult } from './types.ts'
import { emitWarning } from './warnings.ts'

const POLL_MS = 100
/** The time to wait for a quorum when it is likely or required. Otherwise only one attempt is made. */
const QUORUM_MS = 20_000
const ATTEMPT_MS = 2000
/** After this machine's daemons have joined, startup ends when the status is stable for SETTLED_MS, or after CHANGING_MS at the latest. */
const SETTLED_MS = 2000
const CHANGING_MS = 20_000
/** The time that a monitor may need to learn that it was removed while it was down. */
const REMOVED_MS = 5000

export class MultiHostStartup {
  readonly #cluster: StartingCluster
  readonly #prepared: PreparedCluster
  readonly #options: StartupOptions & DaemonRequest
  readonly #patience: Patience
  readonly #missing = new Map<string, MissingDaemon>()
  readonly #tried = new Set<string>()

  constructor(cluster: StartingCluster, prepared: PreparedCluster, options: StartupOptions & DaemonRequest) {
    this.#cluster = cluster
    this.#prepared = prepared
    this.#options = options
    this.#patience = new Patience(options.timeoutMs)
  }

  async run(ran: () => void): Promise<StartupResult> {
    try {
      return await this.#work(ran)
    } catch (error) {
      throw this.#options.signal?.aborted ? new SepiolaError('ECANCELED', 'interrupted while the daemons were starting') : error
    }
  }

  async #work(ran: () => void): Promise<StartupResult> {
    const cluster = this.#cluster
    const named = (...kinds: string[]): string[] =>
      daemonsOf(cluster.layout).flatMap(({ name, kind }) => (kinds.includes(kind) ? [name] : []))
    this.#options.onProgress?.('starting daemons')
    await Promise.all(named('mon').map((name) => this.#start(name)))
    if (cluster.layout.mons.length === cluster.layout.monHosts.length && this.#missing.size * 2 >= cluster.layout.mons.length)
      throw cannotServe(cluster, [...this.#missing.values()], 'the monitors have no quorum')
    const found = await this.#findQuorum()
    await using session = typeof found === 'string' ? undefined : found
    if (session) await this.#syncWithMonitors(session)
    ran()
    this.#options.signal?.throwIfAborted()
    // Not awaited: a gateway becomes ready only after the monitors have replied.
    for (const name of named('rgw')) void this.#start(name)
    await Promise.all(named('osd', 'mds').map((name) => this.#start(name)))
    if (!session) return { status: undefined, missing: [...this.#missing.values()], waiting: found as string }
    for (const place of this.#prepared.newOsds) {
      const name = await addOsdAtStart(cluster.dir, place, session.command, this.#options.onWarning ?? emitWarning)
      if (name === undefined) continue
      this.#missing.delete(name)
      await this.#start(name)
    }
    return { status: await this.#settle(session), missing: [...this.#missing.values()] }
  }

  async #start(name: string): Promise<void> {
    try {
      await this.#cluster.start(name)
    } catch (error) {
      this.#missing.set(name, failedToStart(name, error as Error))
    }
    this.#tried.add(name)
    this.#patience.note(name)
  }

  /** Whether the options change something that the monitors must apply before the daemons start. */
  get #hasChanges(): boolean {
    const { layout, before, newOsds, leastMons = 0 } = this.#prepared
    const { osds = 0, mds = layout.mdss.length, rgw = layout.rgws.length } = this.#options
    const wantsOthers = hasJoined(layout) && (osds > layout.osds.length || mds !== layout.mdss.length || rgw !== layout.rgws.length)
    return (
      wantsOthers ||
      (hasJoined(layout) && changesS3(this.#options)) ||
      leastMons > layout.mons.length ||
      newOsds.length > 0 ||
      JSON.stringify(layout) !== JSON.stringify(before)
    )
  }

  /** @returns a session, or a sentence that explains why there is no quorum yet. */
  async #findQuorum(): Promise<Session | string> {
    const { dir, layout } = this.#cluster
    const { signal, onProgress } = this.#options
    onProgress?.('looking for the monitors')
    const began = performance.now()
    let failures: readonly string[]
    // Retry in rounds, because monitors start and stop meanwhile. A key counts as rejected only if every monitor that was contacted rejects
    // it.
    for (let waitMs = 0; ; await sleep(POLL_MS, undefined, { signal })) {
      const { monHosts, failures: unreached } = await probeMonitors(layout.monHosts, signal)
      failures = unreached
      try {
        if (monHosts.length > 0)
          return await this.#unlessRecovering(await openSession(monHosts, ownCaller(dir, layout), ATTEMPT_MS, signal))
      } catch (error) {
        if ((error as SepiolaError).code !== 'ETIMEDOUT') throw error
      }
      if (monHosts.length > failures.length || this.#hasChanges) waitMs = QUORUM_MS
      if (performance.now() >= began + waitMs || this.#patience.isOver) break
    }
    const why = `the monitors have no quorum${failures.length > 0 ? ` (${failures.join('; ')})` : ''}`
    if (!this.#hasChanges) return why
    throw new SepiolaError(
      'ETIMEDOUT',
      `cannot apply the changes that the flags request: ${why}. Start the other machines first, or start this machine without those flags`,
    )
  }

  /** A monitor that is being recovered accepts no changes until this machine's OSDs have sent it their maps. */
  async #unlessRecovering(session: Session): Promise<Session | string> {
    const { is_recovering } = await askMonitors<{ is_recovering?: boolean }>(session.command, { prefix: 'mon dump' }).catch(
      async (error) => {
        await session[Symbol.asyncDispose]()
        throw error
      },
    )
    if (!is_recovering) return session
    await session[Symbol.asyncDispose]()
    const why = 'the cluster is being recovered from one monitor'
    if (!this.#hasChanges) return why
    throw new SepiolaError('EAGAIN', `cannot apply the changes that the flags request: ${why}. Start this machine without those flags`)
  }

  async #syncWithMonitors(session: Session): Promise<void> {
    const cluster = this.#cluster
    const { dir } = cluster
    const { command } = session
    await settleMonitors(dir, command, REMOVED_MS)
    for (const name of this.#missing.keys()) if (!daemonsOf(cluster.layout).some((one) => one.name === name)) this.#missing.delete(name)
    const { layout } = cluster
    if (hasJoined(layout)) {
      await checkOptionFormats(layout, this.#prepared.before, command)
      await updateMembership(dir, layout, this.#options, session, { isStarting: true })
      if (changesS3(this.#options)) await changeSharedS3(dir, this.#options, session)
    } else {
      while (cluster.layout.mons.length < (this.#prepared.leastMons ?? 0)) {
        const name = await makeMonitor(dir, command)
        await this.#start(name)
        await awaitMonitor(command, parseDaemonId(name).id)
      }
      await applyChanges(cluster, this.#prepared, command)
      await Promise.all([makeFileSystem(cluster.layout, command), announce(dir, cluster.layout, command, this.#options)])
      for (const { name, kind } of daemonsOf(cluster.layout)) {
        if (kind !== 'mon' && (kind !== 'osd' || isOsdPresent(dir, name, cluster.layout))) await ensureKey(dir, name, command)
      }
    }
    noteCurrentKeys(dir)
  }

  /**
   * Resolves when this machine's daemons have joined and the cluster is healthy or stable. It does not wait for rebalancing, which may take
   * hours.
   */
  async #settle(session: Session): Promise<ClusterStatus> {
    const { signal, onProgress } = this.#options
    let placedAt: number | undefined
    let held = { text: '', since: 0 }
    for (; ; await sleep(POLL_MS, undefined, { signal })) {
      const late = placedAt === undefined ? await this.#pendingDaemons(session) : []
      if (placedAt === undefined && late.length === 0) {
        placedAt = performance.now()
        const { dir, layout } = this.#cluster
        // The machine's OSDs are now in the map, so this update makes the monitors spread replicas over it.
        if (hasJoined(layout) && layout.osds.length > 0) await updateMembership(dir, layout, {}, session)
        continue
      }
      const status = await askMonitors<ClusterStatus>(session.command, { prefix: 'status' })
      const now = performance.now()
      const text = describe(status)
      if (text !== held.text) held = { text, since: now }
      onProgress?.(text)
      if (placedAt === undefined) {
        this.#patience.note(`${late.join()} ${progressOf(status)}`)
        // The monitors have to keep running, so that they accept the command that lets the daemons join.
        const staysUp = noticeOf(this.#options) !== undefined || (this.#options.timeoutMs === undefined && isHeldBack(status))
        if (staysUp && this.#patience.idleMs > STUCK_MS && late.every((name) => this.#tried.has(name))) return status
        if (!staysUp && this.#patience.isOver)
          throw new SepiolaError('ETIMEDOUT', `timed out waiting for ${late.join(', ')} to join the cluster: ${text}`)
        continue
      }
      if (isHealthy(status) && allClean(status)) return status
      // Waiting does not help while OSDs on other machines are down.
      const mayStay = status.osdmap.num_up_osds < status.osdmap.num_osds || allActive(status)
      if ((mayStay && now - held.since > SETTLED_MS) || now - placedAt > CHANGING_MS) return status
    }
  }

  /** Returns this machine's running daemons that are not yet ready, up or in the quorum. */
  async #pendingDaemons({ command }: Session): Promise<string[]> {
    const rows = await askMonitors<MachineRow[]>(command, { prefix: 'machine ls' })
    const down = rows.flatMap((row) => row.down)
    for (const state of this.#cluster.states()) {
      const { name, pid } = state
      if (pid === undefined && this.#tried.has(name) && !this.#missing.has(name)) this.#missing.set(name, endedAfterStart(state))
    }
    const names = daemonsOf(this.#cluster.layout).map(({ name }) => name)
    return names.filter((name) => !this.#missing.has(name) && (!this.#tried.has(name) || down.includes(name)))
  }
}
