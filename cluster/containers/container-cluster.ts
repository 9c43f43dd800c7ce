// SepiolaContainerCluster: a cluster of three containers on a network of their own, which survives the loss of any one container.

import { get } from 'node:http'
import { GenericContainer, getContainerRuntimeClient, Network, type StartedNetwork, type StartedTestContainer } from 'testcontainers'
import { type AbortOptions, allEnded, checkOptions, SepiolaError, unknownName } from '../../src/base/mod.ts'
import type { MachineRow } from '../../src/mon/types.ts'
import { abortable, cleanUp } from '../abortable.ts'
import { freePorts } from '../config/ports.ts'
import { LINK_OPTIONS, type LinkEnd, type LinkOptions, nameOfEnd } from '../faults/link-ends.ts'
import { isDaemonName, refuseName } from '../faults/misplaced-names.ts'
import type { S3Access } from '../s3.ts'
import type { ClusterStatus } from '../startup/status.ts'
import { type HealthOptions, type ObservedCluster, type WaitOptions, waitForClean, waitForHealth } from '../waiting.ts'
import { daemonsIn, observedIn, readJson, runIn, startUnlessAborted, statusIn, untilRunning, waitUntil } from './commands.ts'
import { type ContainerClusterOptions, optionFlags, S3_PORT, STARTUP_TIMEOUT_MS, upFlags } from './options.ts'
import { HostSettings } from './settings.ts'
import { withSetupFile } from './setup.ts'

/** The name of a container, which is also its host name and its name in `sepiola machine ls`. */
export type MachineName = 'one' | 'two' | 'three'
const NAMES: readonly MachineName[] = ['one', 'two', 'three']

type Containers = Readonly<Record<MachineName, StartedTestContainer>>

async function removeAll(containers: Partial<Containers>, network: StartedNetwork): Promise<void> {
  await Promise.all(Object.values(containers).map((container) => container.stop()))
  await network.stop()
}

/** Three containers, each with a monitor, an OSD and a gateway. */
export class SepiolaContainerCluster {
  readonly #image: string
  readonly #setup: string | undefined
  readonly #upFlags: readonly string[]
  readonly #joinFlags: readonly string[]

  /** @param image an image built from Sepiola's Dockerfile. @throws SepiolaError EINVAL. */
  constructor(image: string, options: ContainerClusterOptions = {}) {
    this.#image = image
    this.#setup = options.setup
    this.#upFlags = [...upFlags(options), '--mds=0', '--no-s3-tls']
    this.#joinFlags = [...optionFlags(options), '--mons=1', '--rgw=1', '--s3-host=0.0.0.0']
  }

  /** Starts the containers, and resolves when any one of them may fail. If the signal aborts, they are removed once they have started. */
  start(options?: AbortOptions): Promise<StartedSepiolaContainerCluster> {
    return startUnlessAborted(options, () => this.#start())
  }
  async #start(): Promise<StartedSepiolaContainerCluster> {
    // The ports are fixed, because the engine would choose other ports when a container restarts.
    const ports = await freePorts('0.0.0.0', NAMES.length)
    const network = await new Network().start()
    const containers: { [Name in MachineName]?: StartedTestContainer } = {}
    const startContainer = async (name: MachineName, command: readonly string[], environment = {}): Promise<StartedTestContainer> =>
      (containers[name] = await (await withSetupFile(new GenericContainer(this.#image), name === 'one' ? this.#setup : undefined))
        .withNetwork(network)
        .withNetworkAliases(name)
        .withHostname(name)
        .withEnvironment(environment)
        .withExposedPorts({ container: S3_PORT, host: ports[NAMES.indexOf(name)] as number })
        .withCommand([...command, `--host=${name}`, '--osds=1'])
        .withWaitStrategy(untilRunning())
        .withStartupTimeout(STARTUP_TIMEOUT_MS)
        .start())
    let settings: HostSettings | undefined
    try {
      const first = await startContainer('one', ['up', ...this.#upFlags])
      const SEPIOLA_TOKEN = (await runIn(first, ['sepiola', 'machine', 'token', 'create'])).trim()
      const joins = NAMES.slice(1).map((name) => startContainer(name, ['join', ...this.#joinFlags], { SEPIOLA_TOKEN }))
      // A failure is reported only when both have finished, so that no container is left behind.
      await allEnded(joins).then(() => Promise.all(joins))
      settings = await HostSettings.copyFrom(first)
      const cluster = new StartedSepiolaContainerCluster(containers as Containers, network, settings)
      await cluster.waitForClean({ timeoutMs: STARTUP_TIMEOUT_MS })
      return cluster
    } catch (error) {
      settings?.remove()
      await removeAll(containers, network)
      throw error
    }
  }
}

/** A running `SepiolaContainerCluster`. */
export class StartedSepiolaContainerCluster implements AsyncDisposable {
  /** The containers, for Testcontainers' own methods such as `logs` and `exec`. Only 'one' has the admin key. */
  readonly containers: Readonly<Record<MachineName, StartedTestContainer>>
  /** The endpoint and credentials of each container's gateway: `new S3Client(cluster.s3.two.client)`. */
  readonly s3: Readonly<Record<MachineName, S3Access>>
  /** The network, on which other containers reach a gateway at an address such as http://two:9000. */
  readonly network: StartedNetwork
  readonly #settings: HostSettings
  readonly #killed = new Set<MachineName>()
  /** The containers that were down during a `heal`, and still have their cut links. */
  readonly #unhealed = new Set<MachineName>()

  /** Use `SepiolaContainerCluster.start` instead. */
  constructor(containers: Readonly<Record<MachineName, StartedTestContainer>>, network: StartedNetwork, settings: HostSettings) {
    this.containers = containers
    this.network = network
    this.#settings = settings
    this.s3 = { one: settings.s3(containers.one), two: settings.s3(containers.two), three: settings.s3(containers.three) }
  }

  /** Returns the engine's handle of a container. Testcontainers has no methods that kill a container or start it again. */
  async #handleOf(name: MachineName) {
    if (!NAMES.includes(name)) throw new SepiolaError('EINVAL', unknownName('container', name, NAMES))
    return (await getContainerRuntimeClient()).container.getById(this.containers[name].getId())
  }

  readonly #running = (): StartedTestContainer[] => {
    const names = NAMES.filter((one) => !this.#killed.has(one))
    if (names.length === 0) throw new SepiolaError('ESHUTDOWN', 'all containers have been killed: start two of them first')
    return names.map((name) => this.containers[name])
  }

  #observed(): ObservedCluster {
    const observed = observedIn(this.#running)
    const killed = (): string[] => (this.#killed.size > 0 ? [`these containers are not running: ${[...this.#killed].join(', ')}`] : [])
    return { ...observed, faults: async () => [...killed(), ...(await observed.faults())] }
  }

  /** Kills a container with SIGKILL, and resolves when it has exited. Its data is kept. */
  async kill(name: MachineName, options?: AbortOptions): Promise<void> {
    refuseName('kill', options)
    return abortable(options, async () => {
      const handle = await this.#handleOf(name)
      await handle.kill()
      this.#killed.add(name)
      await handle.wait()
    })
  }

  /** Starts a killed container, and resolves when its gateway responds. That needs a second running container. */
  async start(name: MachineName, options?: AbortOptions): Promise<void> {
    refuseName('start', options)
    const probe = (): Promise<undefined> =>
      new Promise((resolve, reject) => {
        const request = get(this.s3[name].endpoint, { agent: false, timeout: 5000 }, (response) => resolve(void response.resume()))
        request.on('timeout', () => request.destroy()).on('error', reject)
      })
    return abortable(options, async (signal) => {
      await (await this.#handleOf(name)).start()
      this.#killed.delete(name)
      await waitUntil(`the gateway of the container '${name}' does not respond`, { timeoutMs: STARTUP_TIMEOUT_MS, signal }, async () => {
        if (this.#unhealed.has(name)) await this.#heal(name)
        return probe()
      })
    })
  }

  /** The machines at both ends enforce a cut, so that both list it and either can be restarted. */
  async #changeLink(verb: string, from: LinkEnd, to: LinkEnd, options: LinkOptions | undefined): Promise<void> {
    const { oneWay, signal } = checkOptions(options, LINK_OPTIONS) ?? {}
    const ends = [from, to].map(nameOfEnd)
    await abortable({ signal }, async () => {
      if (this.#killed.size > 0)
        throw new SepiolaError(
          'ESHUTDOWN',
          `cannot change a link while a container is down: start ${[...this.#killed].join(' and ')} first`,
        )
      const daemons = await Promise.all(NAMES.map(async (name) => (await daemonsIn(this.containers[name])).map(({ id }) => id)))
      const [senders = [], receivers = []] = ends.map((end) => daemons[NAMES.indexOf(end as MachineName)] ?? [end])
      for (const link of senders.flatMap((sender) => receivers.map((receiver) => [sender, receiver]))) {
        const owners = NAMES.filter((_, n) => link.some((end) => daemons[n]?.includes(end)))
        const command = ['sepiola', 'cluster', verb, ...link, ...(oneWay ? ['--one-way'] : [])]
        // Without an owner, the command explains why the link does not exist.
        for (const owner of owners.length > 0 ? owners : NAMES) await runIn(this.containers[owner], command)
      }
    })
  }
  /**
   * Cuts the link between two containers, such as 'one' and 'two', or between two daemons. S3 clients still reach every gateway.
   * @throws SepiolaError ESHUTDOWN if a container is down.
   */
  cutLink(from: LinkEnd, to: LinkEnd, options?: LinkOptions): Promise<void> {
    return this.#changeLink('cut-link', from, to, options)
  }

  /** Restores a link that `cutLink` has cut. @throws SepiolaError ESHUTDOWN if a container is down. */
  healLink(from: LinkEnd, to: LinkEnd, options?: LinkOptions): Promise<void> {
    return this.#changeLink('heal-link', from, to, options)
  }

  async #heal(name: MachineName): Promise<void> {
    if (this.#killed.has(name)) return void this.#unhealed.add(name)
    await runIn(this.containers[name], ['sepiola', 'cluster', 'heal'])
    this.#unhealed.delete(name)
  }
  /** Restores all cut links. */
  async heal(options?: AbortOptions): Promise<void> {
    refuseName('heal', options)
    await abortable(options, () => Promise.all(NAMES.map((name) => this.#heal(name))))
  }

  /** Returns the cluster status, as `ceph status --format json` does, with the cut links. */
  status(options?: AbortOptions): Promise<ClusterStatus> {
    return abortable(options, () => statusIn(this.#running()))
  }

  /**
   * Resolves when every PG is active+clean and any one container may fail. That needs all three containers. The default timeout is 60 seconds.
   * @throws SepiolaError ETIMEDOUT. Its message names the PGs and OSDs concerned.
   */
  waitForClean(options: WaitOptions = {}): Promise<void> {
    return waitForClean(this.#observed(), options, async () => {
      if (this.#killed.size > 0) return ''
      const machines = await readJson<MachineRow[]>(this.containers.one, 'machine', 'ls')
      const mayFail = machines.filter(({ down, without_it: loss }) => down.length === 0 && loss.quorum && loss.pgs_stopped === 0)
      return mayFail.length === NAMES.length ? undefined : `only ${mayFail.length} of the containers may fail`
    })
  }

  /** Waits for a state of health, as `Cluster.waitForHealth` does. */
  waitForHealth(wanted?: string | HealthOptions, options?: HealthOptions): Promise<ClusterStatus['health']> {
    return waitForHealth(this.#observed(), wanted, options)
  }

  /** Removes the containers with their data, and the network. It does so even if the signal has aborted. */
  async stop(options?: AbortOptions): Promise<void> {
    if (isDaemonName(options) || NAMES.includes(options as never)) refuseName('stop', options)
    return cleanUp(options, () => {
      this.#settings.remove()
      return removeAll(this.containers, this.network)
    })
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.stop()
  }
}
