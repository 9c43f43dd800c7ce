// In-place snapshots of an in-process cluster with the memory store. Its monitors and OSDs keep running.
//
// A restore has four steps:
//   1. Gateways hold back new requests. Metadata servers are killed, unless the file systems are unchanged.
//   2. Pools that are not in the snapshot are removed.
//   3. When every PG is quiescent, all OSDs roll back their objects in one turn of the event loop (Rewinder, in src/osd).
//   4. Gateways drop their caches. Metadata servers start and replay their journals.
// If anything else differs, or the cluster does not quiesce, the caller falls back to restarting all daemons.
import { performance } from 'node:perf_hooks'
import { setTimeout as sleep, setImmediate as turn } from 'node:timers/promises'
import { type AdminCommand, ask } from '../../src/base/commands/ask.ts'
import { isInterruption, logFailure, processLog } from '../../src/base/mod.ts'
import { replaceFile } from '../../src/datadir/files.ts'
import { type ClusterLayout, daemonsOf, paths } from '../../src/datadir/layout.ts'
import { type Env, withDeadline } from '../../src/env/mod.ts'
import { timers } from '../../src/env/node/timers.ts'
import type { OsdContents } from '../../src/osd/mod.ts'
import type { InlineRunner } from '../daemons/inline-runner.ts'
import { isFullyRunning } from '../daemons/runner.ts'
import type { DaemonInternals } from '../daemons/running-daemon.ts'
import { CapturedState } from '../state-file/cluster-state.ts'
import { headOf } from '../state-file/head.ts'
import { type Pairs, pairsOf } from '../state-file/records.ts'
import { type MonitorSettings, poolsAdded, settingsOf } from './monitor-settings.ts'
import { readMonitorPairs } from './offline.ts'
import { withRestoreMarks } from './restored-layout.ts'

export interface InPlaceHost {
  readonly env: Env
  readonly dir: string
  readonly runner: InlineRunner
  layout(): ClusterLayout
  readonly command: AdminCommand
  /** Resolves when the program's connections have the newest map. */
  followMaps(): Promise<void>
  /** Ends the sessions of the program's mounts, and closes its open images. */
  dropCaches(): void
}

/** The time to wait for quiescence. A restart takes about as long. */
const QUIESCE_WITHIN_MS = 250
const ACTIVE_WITHIN_MS = 10_000
const SERVING = ['up:active', 'up:standby']

async function until(isDone: () => boolean | Promise<boolean>, withinMs = QUIESCE_WITHIN_MS): Promise<boolean> {
  const deadline = performance.now() + withinMs
  for (let turns = 0; !(await isDone()); turns++) {
    // Allow a minimum number of turns, for busy machines.
    if (performance.now() > deadline && turns > 50) return false
    await (turns < 20 ? turn() : sleep(1))
  }
  return true
}

export class InPlaceSnapshots {
  readonly #host: InPlaceHost
  /** The monitor settings of each snapshot that was taken of a healthy cluster. */
  readonly #settings = new WeakMap<CapturedState, MonitorSettings>()
  /** The cached settings. They are valid until the monitors' next commit. */
  #known: { readonly version: number; readonly settings: MonitorSettings } | undefined
  /** The file systems matched this state while these servers ran and the metadata pools had this version. */
  #files: { readonly state: CapturedState; readonly servers: readonly unknown[]; readonly version: string } | undefined
  /** The librados addresses of the metadata servers that have run here. */
  readonly #ownServers = new Set<string>()

  constructor(host: InPlaceHost) {
    this.#host = host
  }

  #all<K extends 'mon' | 'osd' | 'mds' | 'rgw'>(kind: K) {
    return [...this.#host.runner.insides()].flatMap(([name, inside]) => (inside[kind] ? [{ name, daemon: inside[kind] }] : []))
  }
  get #isHealthy(): boolean {
    const { runner } = this.#host
    return isFullyRunning(runner) && Object.values(runner.faults()).every(({ s3: _, ...others }) => Object.keys(others).length === 0)
  }
  readonly #isQuiescent = (): boolean => this.#all('osd').every(({ daemon }) => daemon.isAtRest)

  get #areServersDone(): boolean {
    if (!this.#all('rgw').every(({ daemon }) => daemon.isReady)) return false
    return this.#all('mds').every(({ daemon }) => daemon.isJournaled && SERVING.includes(daemon.state))
  }
  get #version(): number {
    return Math.max(...this.#all('mon').map(({ daemon }) => daemon.lastCommitted))
  }

  /** Whether a command has changed a daemon's in-memory state. */
  get #isAltered(): boolean {
    const hasOverride = ({ options }: DaemonInternals): boolean => Object.values(options?.diff() ?? {}).some((said) => 'override' in said)
    return this.#all('osd').some(({ daemon }) => daemon.needsRestart) || [...this.#host.runner.insides().values()].some(hasOverride)
  }

  #filesNow({ metadataPools }: MonitorSettings) {
    const version = this.#all('osd').map(({ daemon }) => daemon.versionOf(metadataPools))
    return { servers: this.#all('mds').map(({ daemon }) => daemon), version: version.join() }
  }
  /**
   * A restarted server does not know what its predecessor's clients did, and librados can write to a metadata pool directly, so both are
   * checked.
   */
  #areFilesUntouched(state: CapturedState, settings: MonitorSettings): boolean {
    const [then, now] = [this.#files, this.#filesNow(settings)]
    if (then?.state !== state || then.version !== now.version) return false
    return now.servers.every((server) => then.servers.includes(server) && !server.hasHadClients)
  }

  async #settingsNow(): Promise<MonitorSettings> {
    for (const { daemon } of this.#all('mds')) if (daemon.daemon) this.#ownServers.add(daemon.daemon.rados.addr)
    const version = this.#version
    if (this.#known?.version !== version) this.#known = { version, settings: await settingsOf(this.#host.command, this.#ownServers) }
    return this.#known.settings
  }
  /** Called after all daemons have been restarted. */
  restarted(): void {
    this.#known = undefined
    this.#files = undefined
  }

  /**
   * Takes a snapshot. If the cluster is unhealthy or busy, the snapshot is only crash-consistent.
   * @param isIdle the cluster has no clients yet, so it is certain to quiesce.
   */
  async take(clockOffsetMs: number, isIdle = false): Promise<CapturedState> {
    const { env, dir, runner, layout } = this.#host
    let settings: MonitorSettings | undefined
    if (this.#isHealthy) {
      await until(() => this.#all('rgw').every(({ daemon }) => daemon.isReady), ACTIVE_WITHIN_MS)
      for (const { daemon } of this.#all('mds')) daemon.journalNow()
      const flushed = Promise.all(
        this.#all('rgw').map(({ daemon }) =>
          daemon.store.index.flush().catch(logFailure(processLog, 'cannot flush the bucket indexes', isInterruption)),
        ),
      )
      await withDeadline(timers, { ms: QUIESCE_WITHIN_MS }, flushed)
      // All three conditions must hold in the turn in which the snapshot is taken.
      const isStill = (): boolean => this.#isQuiescent() && this.#areServersDone && this.#known?.version === this.#version
      await until(() => this.#settingsNow().then(isStill), isIdle ? ACTIVE_WITHIN_MS : QUIESCE_WITHIN_MS)
      if (isStill()) settings = this.#known?.settings
    }
    // Capture the OSDs first. The monitors may have newer maps than the OSDs, but never the reverse.
    const osds = new Map(this.#all('osd').map(({ name, daemon }) => [name, daemon.contents()]))
    const monitors = layout().mons.map(async ({ id }): Promise<[string, Pairs]> => {
      const kv = runner.kvOf(`mon.${id}`)
      return [`mon.${id}`, await (kv ? pairsOf(kv) : readMonitorPairs(env, dir, `mon.${id}`))]
    })
    const files = settings && this.#filesNow(settings)
    const state = new CapturedState(headOf(dir, layout(), clockOffsetMs), new Map(await Promise.all(monitors)), osds)
    if (settings) this.#settings.set(state, settings)
    this.#files = files && { state, ...files }
    return state
  }

  /** @returns false if restoring requires a restart. The cluster may not serve requests until then. */
  async restore(state: CapturedState): Promise<boolean> {
    const { runner, layout, command } = this.#host
    const then = this.#settings.get(state)
    const names = (one: ClusterLayout): string => JSON.stringify(daemonsOf(one))
    if (!then || !this.#isHealthy || this.#isAltered || names(layout()) !== names(state.head.layout)) return false
    const added = poolsAdded(then, await this.#settingsNow())
    if (!added) return false

    const gateways = this.#all('rgw')
    for (const { name } of gateways) await runner.inject(name, {})
    if (!(await until(() => gateways.map(({ daemon }) => daemon.comeToRest()).every(Boolean)))) return false
    const isUntouched = this.#all('mds').length > 0 && this.#areFilesUntouched(state, then)
    const servers = isUntouched ? [] : this.#all('mds')
    this.#host.dropCaches()
    for (const { name } of servers) await runner.kill(name)
    // A journal append that arrived after the restore would bring its files back.
    const areSilent = (): boolean => servers.every(({ name }) => !this.#all('osd').some(({ daemon }) => daemon.mayHearFrom(name)))
    if (!(await until(areSilent))) return false
    for (const pool of added) await command({ prefix: 'osd pool rm', pool, pool2: pool, yes_i_really_really_mean_it: true })
    if (added.length > 0) await this.#host.followMaps()

    const osds = this.#all('osd').map(({ name, daemon }) => ({ daemon, contents: state.osds.get(name) as OsdContents }))
    const rewind = (): boolean => {
      if (!this.#isQuiescent() || !osds.every(({ daemon, contents }) => daemon.canRewind(contents))) return false
      for (const { daemon, contents } of osds) daemon.rewind(contents, isUntouched ? then.metadataPools : [])
      return true
    }
    if (!(await until(rewind))) return false

    for (const { daemon } of gateways) daemon.renew()
    if (servers.length === 0) return true
    if (!(await this.#startServers(servers.map(({ name }) => name)))) return false
    this.#files = { state, ...this.#filesNow(then) }
    return true
  }

  async #startServers(names: readonly string[]): Promise<boolean> {
    const { dir, runner, layout, command } = this.#host
    replaceFile(paths.layout(dir), JSON.stringify(withRestoreMarks(layout(), ['mds_restored_ms']), null, 2))
    await Promise.all(names.map((name) => runner.start(name)))
    const isUp = ({ daemon }: { daemon: { state: string } }): boolean => SERVING.includes(daemon.state)
    const isServed = async (): Promise<boolean> => {
      const { checks } = await ask(command, { prefix: 'health' })
      return !Object.keys(checks).some((code) => code === 'FS_DEGRADED' || code === 'MDS_ALL_DOWN')
    }
    return until(async () => this.#all('mds').every(isUp) && (await isServed()), ACTIVE_WITHIN_MS)
  }
}
