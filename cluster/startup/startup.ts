// Starts the daemons of a prepared cluster and waits until it is well, or as well as it will get.

import { existsSync } from 'node:fs'
import { join } from 'node:path'
import { performance } from 'node:perf_hooks'
import { setTimeout as sleep } from 'node:timers/promises'
import { SepiolaError } from '../../src/base/mod.ts'
import type { DaemonState } from '../../src/datadir/daemon-state.ts'
import { type AdminCommand, askMonitors, ensureKey } from '../../src/datadir/keys.ts'
import { type ClusterLayout, daemonsOf, isAmongOthers, parseDaemonId, paths } from '../../src/datadir/layout.ts'
import type { ClusterOptions } from '../config/options.ts'
import { announce } from '../machines/announce.ts'
import { awaitMonitor, makeMonitor, settleMonitors } from '../provision/monitors.ts'
import { makeOsd } from '../provision/osds.ts'
import type { PreparedCluster } from '../provision/prepare.ts'
import { recreateFileSystems } from '../provision/recreate-file-systems.ts'
import { applyChanges, makeFileSystem } from './apply-changes.ts'
import { type AdviceContext, cannotServe, describeMissing, type MissingDaemon, missingFor } from './missing-daemons.ts'
import { isServing, type PgView, type Readiness, readinessOf } from './readiness.ts'
import { allActive, allClean, type ClusterStatus, describe } from './status.ts'

/** The cluster that is being started. */
export interface StartingCluster extends AdviceContext {
  /** As the directory has it now. */
  readonly layout: ClusterLayout
  /** Resolves once the daemon is ready. */
  start(name: string): Promise<void>
  states(): DaemonState[]
  status(): Promise<ClusterStatus>
  readonly command: AdminCommand
}
export type StartupOptions = Pick<ClusterOptions, 'onProgress' | 'signal' | 'timeoutMs'>

/** How a cluster is that serves. */
export interface StartupResult {
  /** undefined: the monitors on other machines are waited for, and `waiting` says which. */
  readonly status: ClusterStatus | undefined
  readonly missing: readonly MissingDaemon[]
  readonly waiting?: string
}

const POLL_MS = 100
/** For how long nothing may change before a cluster counts as being as well as it will get. */
const SETTLED_MS = 2000
/** For how long monitors may take to answer where most of the directory's are missing: those may have been removed. */
const QUORUM_MS = 5000

const FAST_POLLS = 25
/** Between two looks at the cluster. Most starts are over within a few, and somebody waits for each. */
const pause = (looks: number): Promise<void> => sleep(looks < FAST_POLLS ? 4 : 25)

/**
 * Resolves at HEALTH_OK. A cluster that there was is also up when data is served and waiting changes nothing more: without daemons that cannot start, or with
 * other warnings. Of a new one every daemon has to start.
 * @param ran when the cluster is one that has run.
 * @throws SepiolaError EIO (daemons are missing without which it is no use), ETIMEDOUT, ECANCELED, EINVAL.
 */
export async function startCluster(
  rising: StartingCluster,
  prepared: PreparedCluster,
  options: ClusterOptions,
  ran: () => void,
): Promise<StartupResult> {
  if (isAmongOthers(rising.dir, prepared.layout))
    return new (await import('./multi-host.ts')).MultiHostStartup(rising, prepared, options).run(ran)
  const start = new Startup(rising, prepared, options)
  return start.run(ran)
}

class Startup {
  readonly #cluster: StartingCluster
  readonly #prepared: PreparedCluster
  readonly #options: StartupOptions
  readonly #deadline: number
  /** Daemons that have been ready. */
  readonly #ready = new Set<string>()
  readonly #missing = new Map<string, MissingDaemon>()
  /** From then on a start is given up where most monitors are missing. */
  #quorumBy: number | undefined
  #isOver = false

  constructor(rising: StartingCluster, prepared: PreparedCluster, given: StartupOptions) {
    this.#cluster = rising
    this.#prepared = prepared
    this.#options = given
    this.#deadline = performance.now() + (given.timeoutMs ?? 60_000)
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
    ran()
    await this.#addMonitors()
    for (const place of newOsds) {
      const { name } = await makeOsd(this.#cluster.dir, place, this.#cluster.command)
      await this.#start(name)
    }
    // Data goes to them for as long as it takes.
    if (newOsds.length > 0) status = await this.#settle(allActive)
    return { status, missing: this.#absent() }
  }

  /** Those that do not run though they were to: one may have been repaired and started meanwhile. */
  #absent(): MissingDaemon[] {
    const { dir } = this.#cluster
    return this.#cluster.states().flatMap(({ name, pid, ended }) => {
      if (pid !== undefined) return []
      if (this.#ready.has(name)) return [missingFor(dir, name, new Error(ended ?? 'was stopped while the cluster started'))]
      return this.#missing.get(name) ?? []
    })
  }

  async #watch(): Promise<never> {
    for (; !this.#isOver; await sleep(POLL_MS)) {
      if (this.#options.signal?.aborted) throw new SepiolaError('ECANCELED', 'interrupted before the cluster was healthy')
      const absent = this.#absent()
      if (!this.#prepared.before && absent[0]) throw new SepiolaError('EIO', `${absent[0].name} ${absent[0].reason}`)
      if (this.#quorumBy !== undefined && performance.now() >= this.#quorumBy) this.#assertQuorum(absent)
    }
    return new Promise(() => {})
  }

  /** `monHosts` are those of other machines too. */
  #assertQuorum(absent: readonly MissingDaemon[]): void {
    const lost = absent.filter(({ name }) => name.startsWith('mon.'))
    const count = this.#cluster.layout.monHosts.length
    if (lost.length > 0 && (count - lost.length) * 2 <= count) throw cannotServe(this.#cluster, lost, 'the monitors have no quorum')
  }

  /** Monitors may have been removed since the last start. */
  async #followMonitors(): Promise<void> {
    const rising = this.#cluster
    const mayAnswer = this.#missing.size < rising.layout.monHosts.length
    this.#quorumBy = performance.now() + (mayAnswer ? QUORUM_MS : 0)
    await settleMonitors(rising.dir, rising.command, QUORUM_MS)
  }

  /** Once the cluster has run: a start that fails earlier is taken back, and would leave a member that the directory does not know. */
  async #addMonitors(): Promise<void> {
    const rising = this.#cluster
    while (rising.layout.mons.length < (this.#prepared.leastMons ?? 0)) {
      const name = await makeMonitor(rising.dir, rising.command)
      // Of one that had the name.
      this.#missing.delete(name)
      this.#ready.delete(name)
      await rising.start(name)
      this.#ready.add(name)
      await awaitMonitor(rising.command, parseDaemonId(name).id)
    }
  }

  /** Of a cluster that there was the others go on without a daemon that cannot start. */
  async #start(name: string): Promise<void> {
    const { dir, command } = this.#cluster
    try {
      const { kind } = parseDaemonId(name)
      // An OSD without a store would be none with a key either.
      if (kind !== 'mon' && (kind !== 'osd' || existsSync(paths.data(dir, name)))) await ensureKey(dir, name, command)
      await this.#cluster.start(name)
      this.#ready.add(name)
    } catch (error) {
      if (!this.#prepared.before || this.#isOver) throw withDaemonName(name, error)
      this.#missing.set(name, missingFor(dir, name, error as Error))
      // Others would wait for it until they have missed it for long enough.
      if (name.startsWith('osd.')) await command({ prefix: 'osd down', ids: [name.slice(4)] }).catch(() => {})
    }
  }

  async #startAll(): Promise<void> {
    const rising = this.#cluster
    const { before } = this.#prepared
    const all = daemonsOf(rising.layout)
    const mons = all.filter(({ kind }) => kind === 'mon').map(({ name }) => this.#start(name))
    if (before) {
      await Promise.all(mons)
      await this.#followMonitors()
      await applyChanges(rising, this.#prepared, rising.command)
      if (before.store === 'memory' && !this.#prepared.isRestored) await recreateFileSystems(rising.command)
    }
    const there = new Set(daemonsOf(rising.layout).map(({ name }) => name))
    const others = all.filter(({ name, kind }) => kind !== 'mon' && there.has(name))
    const started = new Map(others.map(({ name }) => [name, this.#start(name)]))
    const osds = rising.layout.osds.map(({ id }) => started.get(`osd.${id}`))
    const forPools = before ? Promise.resolve() : Promise.all(osds).then(() => this.#osdsUp())
    const told = [forPools.then(() => makeFileSystem(rising.layout, rising.command)), announce(rising.dir, rising.layout, rising.command)]
    await Promise.all([...mons, ...started.values(), ...told])
  }

  /** The first pools wait for this, those of a gateway too (daemons/start.ts): their PGs would peer again with each OSD that comes. */
  async #osdsUp(): Promise<void> {
    const { command, layout } = this.#cluster
    const upNow = async (): Promise<number> => (await askMonitors<{ num_up_osds: number }>(command, { prefix: 'osd stat' })).num_up_osds
    for (let looks = 0; performance.now() < this.#deadline && !this.#isOver; looks++) {
      if ((await upNow()) >= layout.osds.length) return
      await pause(looks)
    }
  }

  /** Resolves when the cluster is as well as it will get, and of use. */
  async #settle(isRecovered: (status: ClusterStatus) => boolean): Promise<ClusterStatus> {
    const rising = this.#cluster
    let last: ClusterStatus | undefined
    let held: { readonly outlook: Readiness; readonly since: number } | undefined
    let looks = 0
    while (performance.now() < this.#deadline && !this.#isOver) {
      last = await rising.status()
      const absent = this.#absent()
      const running = daemonsOf(rising.layout).filter(({ name }) => !absent.some((one) => one.name === name))
      const outlook = readinessOf(last, running, isRecovered, absent.length > 0 ? await pgViews(rising) : undefined)
      if (outlook === 'healthy') return last
      if (outlook !== held?.outlook) held = { outlook, since: performance.now() }
      if (performance.now() - held.since > SETTLED_MS) {
        if (outlook === 'serving') return last
        if (outlook === 'useless') throw cannotServe(rising, absent, 'no data can be served')
      }
      this.#options.onProgress?.(describe(last))
      await pause(looks++)
    }
    if (last && this.#prepared.before && isServing(last)) return last
    const absent = this.#absent()
    const why = `the cluster did not reach HEALTH_OK in time: ${last ? describe(last) : 'no answer from the monitors'}; logs are in ${join(rising.dir, 'log')}`
    throw new SepiolaError('ETIMEDOUT', [why, ...absent.map((one) => describeMissing(rising, one, 'none'))].join('\n'))
  }
}

/** Daemons in processes of their own say who they are. */
const withDaemonName = (name: string, error: unknown): unknown =>
  error instanceof SepiolaError && !error.message.includes(name) ? new SepiolaError(error.code, `${name}: ${error.message}`) : error

async function pgViews({ command }: StartingCluster): Promise<readonly PgView[]> {
  const { pg_map } = await askMonitors<{ pg_map: { pg_stats: PgView[] } }>(command, { prefix: 'pg dump', dumpcontents: ['pgs_brief'] })
  return pg_map.pg_stats
}
