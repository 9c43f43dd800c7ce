// SepiolaContainer: a whole cluster in one container, for Testcontainers.
//
// Ceph's clients connect to the addresses in the cluster's maps. The daemons therefore advertise 127.0.0.1, listen on all addresses, and
// have their ports published under the same numbers.

import { AbstractStartedContainer, GenericContainer, type StartedTestContainer } from 'testcontainers'
import { type AbortOptions, checkOptions, SepiolaError } from '../../src/base/mod.ts'
import type { CephAccess } from '../../src/datadir/ceph-files.ts'
import { abortable, killArguments } from '../abortable.ts'
import { freePorts, isAvailable, portSeries } from '../config/ports.ts'
import type { Variables } from '../environment.ts'
import { checkFaults, diskFaultWarning, type Faults, machineFaults } from '../faults/injected.ts'
import { LINK_OPTIONS, type LinkEnd, type LinkOptions, nameOfEnd } from '../faults/link-ends.ts'
import { namedGroups } from '../faults/links.ts'
import { refuseName } from '../faults/misplaced-names.ts'
import { checkS3Faults, s3FaultFlags } from '../faults/s3-faults.ts'
import type { S3Access } from '../s3.ts'
import type { ClusterStatus } from '../startup/status.ts'
import { emitWarning } from '../startup/warnings.ts'
import { type HealthOptions, type WaitOptions, waitForClean, waitForHealth } from '../waiting.ts'
import { observedIn, runIn, startUnlessAborted, statusIn, untilRunning } from './commands.ts'
import { type ContainerOptions, flagsOf, S3_PORT, SHARED_OPTIONS, STARTUP_TIMEOUT_MS, upFlags } from './options.ts'
import { HostSettings } from './settings.ts'
import { withSetupFile } from './setup.ts'

/** Returns free ports of the host: first the gateway's, then the ports that `--port-base` gives to the monitors and OSDs. */
async function choosePorts(mons: number, osds: number): Promise<[s3: number, ...daemons: number[]]> {
  const series = (first: number, length: number): number[] => Array.from({ length }, (_, n) => first + n)
  for (let tries = 0; tries < 20; tries++) {
    const [base = 0] = await freePorts('0.0.0.0', 1)
    const ports = [...series(base, mons), ...series(portSeries(base).osd, osds)]
    const areFree = await Promise.all(ports.map((port) => isAvailable('0.0.0.0', port)))
    if (areFree.every(Boolean)) return [...(await freePorts('0.0.0.0', 1, ports)), ...ports] as [number]
  }
  throw new SepiolaError('EBUSY', 'cannot find consecutive free ports for the container: set SEPIOLA_FREE_PORTS to another range')
}

/** A container with a whole cluster. It has all methods of Testcontainers' `GenericContainer`, but sets its own command. */
export class SepiolaContainer extends GenericContainer {
  readonly #counts: { readonly mons: number; readonly osds: number; readonly mds: number }
  readonly #setup: string | undefined
  readonly #flags: readonly string[]

  /** @param image an image built from Sepiola's Dockerfile. @throws SepiolaError EINVAL. */
  constructor(image: string, options: ContainerOptions = {}) {
    super(image)
    checkOptions(options, { ...SHARED_OPTIONS, mons: 'number', osds: 'number', mds: 'number' })
    const { mons = 1, osds = 3, mds = 0, ...shared } = options
    this.#counts = { mons, osds, mds }
    this.#setup = shared.setup
    this.#flags = [...upFlags(shared), ...flagsOf(this.#counts)]
    this.withWaitStrategy(untilRunning()).withStartupTimeout(STARTUP_TIMEOUT_MS)
  }

  /** Starts the container, and resolves when the cluster is healthy. If the signal aborts, the container is removed once it has started. */
  override start(options?: AbortOptions): Promise<StartedSepiolaContainer> {
    return startUnlessAborted(options, () => this.#start())
  }
  async #start(): Promise<StartedSepiolaContainer> {
    const [s3, ...daemons] = await choosePorts(this.#counts.mons, this.#counts.osds)
    // The gateway's port is fixed too, so that clients stay valid when the container restarts.
    this.withExposedPorts({ container: S3_PORT, host: s3 }, ...daemons.map((port) => ({ container: port, host: port })))
    this.withCommand(['up', ...this.#flags, ...flagsOf({ 'port-base': daemons[0] })])
    await withSetupFile(this, this.#setup)
    const started = await super.start()
    try {
      return new StartedSepiolaContainer(started, await HostSettings.copyFrom(started))
    } catch (error) {
      await started.stop()
      throw error
    }
  }
}

/**
 * A running `SepiolaContainer`. Its fault methods act on single daemons, such as 'osd.1', as those of `Cluster` do. They throw a
 * SepiolaError with the message of the command that failed in the container.
 */
export class StartedSepiolaContainer extends AbstractStartedContainer {
  readonly #settings: HostSettings

  /** Use `SepiolaContainer.start` instead. */
  constructor(started: StartedTestContainer, settings: HostSettings) {
    super(started)
    this.#settings = settings
  }

  /** The endpoint and credentials of the gateway: `new S3Client(container.s3.client)`. */
  get s3(): S3Access {
    return this.#settings.s3(this)
  }

  /**
   * The configuration for Ceph's own clients on the host, as in `ceph -c ${container.ceph.conf} -s`.
   * @throws SepiolaError ENOENT if the engine does not publish ports on this machine's loopback address.
   */
  get ceph(): CephAccess {
    return this.#settings.ceph(this)
  }

  /** The environment variables that point AWS's and Ceph's clients at the container. */
  get env(): Variables {
    return this.#settings.variables(this)
  }

  /** Runs a `sepiola` command in the container. To pass options, give the words as an array. @returns its standard output. */
  sepiola(...args: string[]): Promise<string>
  sepiola(args: readonly string[], options?: AbortOptions): Promise<string>
  sepiola(...args: unknown[]): Promise<string> {
    const [words, options] = (Array.isArray(args[0]) ? args : [args]) as [string[], AbortOptions?]
    return abortable(options, () => runIn(this, ['sepiola', ...words]))
  }
  async #change(options: AbortOptions | undefined, ...words: string[]): Promise<void> {
    await this.sepiola(['cluster', ...words], options)
  }

  /** Returns the cluster status, as `ceph status --format json` does, with the injected faults. */
  status(options?: AbortOptions): Promise<ClusterStatus> {
    return abortable(options, () => statusIn([this]))
  }

  /** Sends a signal to a daemon. The default, SIGKILL, terminates it immediately. */
  async kill(daemon: string, signal?: NodeJS.Signals | AbortOptions, options?: AbortOptions): Promise<void> {
    const [how, limits] = killArguments(signal, options)
    return this.#change(limits, 'kill', daemon, `--signal=${how}`)
  }

  /** Starts a daemon that is not running, and resolves when it is ready. */
  async start(daemon: string, options?: AbortOptions): Promise<void> {
    refuseName('start', options)
    return this.#change(options, 'start', daemon)
  }

  /** Freezes a daemon until `resume` is called. */
  async pause(daemon: string, options?: AbortOptions): Promise<void> {
    refuseName('pause', options)
    return this.#change(options, 'pause', daemon)
  }

  /** Resumes a paused daemon. */
  async resume(daemon: string, options?: AbortOptions): Promise<void> {
    refuseName('resume', options)
    return this.#change(options, 'resume', daemon)
  }

  /** Cuts the network between two or more groups of daemons and clients, replacing any earlier partition. */
  async partition(groups: readonly (readonly LinkEnd[])[], options?: AbortOptions): Promise<void> {
    refuseName('partition', options)
    await this.#change(options, 'partition', ...namedGroups(groups, nameOfEnd).map((group) => group.join()))
  }

  async #changeLink(verb: string, from: LinkEnd, to: LinkEnd, options: LinkOptions | undefined): Promise<void> {
    const { oneWay, signal } = checkOptions(options, LINK_OPTIONS) ?? {}
    await this.#change({ signal }, verb, nameOfEnd(from), nameOfEnd(to), ...(oneWay ? ['--one-way'] : []))
  }
  /** Cuts the link between two daemons, or between a daemon and a client. Cuts add up, and persist when a daemon restarts. */
  cutLink(from: LinkEnd, to: LinkEnd, options?: LinkOptions): Promise<void> {
    return this.#changeLink('cut-link', from, to, options)
  }

  /** Restores a link that `cutLink` has cut. */
  healLink(from: LinkEnd, to: LinkEnd, options?: LinkOptions): Promise<void> {
    return this.#changeLink('heal-link', from, to, options)
  }

  /** Removes the network partition, and restores all cut links. */
  async heal(options?: AbortOptions): Promise<void> {
    refuseName('heal', options)
    return this.#change(options, 'heal')
  }

  /** Injects disk and network faults into a daemon, or S3 errors into a gateway. This replaces the daemon's faults, so `{}` clears them. */
  async inject(daemon: string, faults: Faults, options?: AbortOptions): Promise<void> {
    refuseName('inject', options)
    return abortable(options, async () => {
      checkFaults(faults)
      await checkS3Faults(daemon, faults)
      const warning = diskFaultWarning(daemon, faults)
      if (warning) emitWarning(warning)
      const ofS3 = (faults.s3 ?? []).map((fault) => ['s3', fault.on, ...s3FaultFlags(fault)])
      for (const words of [['clear'], ...machineFaults(faults).map((text) => text.split(' ')), ...ofS3])
        await this.sepiola('cluster', 'inject', daemon, ...words)
    })
  }

  /**
   * Resolves when all running OSDs are up and every PG is active+clean. The default timeout is 60 seconds.
   * @throws SepiolaError ETIMEDOUT. Its message names the PGs and OSDs concerned, and the faults that are still injected.
   */
  waitForClean(options: WaitOptions = {}): Promise<void> {
    return waitForClean(
      observedIn(() => [this]),
      options,
    )
  }

  /** Waits for a state of health, as `Cluster.waitForHealth` does. */
  waitForHealth(wanted?: string | HealthOptions, options?: HealthOptions): Promise<ClusterStatus['health']> {
    return waitForHealth(
      observedIn(() => [this]),
      wanted,
      options,
    )
  }

  protected override async containerStopped(): Promise<void> {
    this.#settings.remove()
  }
}
