// A simulated cluster in which monitors are added and removed. Each monitor store has its own process and address, so two monitors may have
// the same name. Two invariants are checked before every event: no two monitors have committed different values for one version, and no
// readable monitor lacks a committed version.

import { DATA, SimCluster, type SimClusterOptions } from '../../../../cluster/simulation/sim-cluster.ts'
import { type EntityName, equalBytes, Options, parseMonHosts } from '../../../../src/base/mod.ts'
import type { Endpoint } from '../../../../src/env/mod.ts'
import { type Monitor, type MonPlace, mkfsMonitor, startMonitor } from '../../../../src/mon/mod.ts'
import { versionKey } from '../../../../src/mon/store/records.ts'
import type { KeyringEntry } from '../../../../src/msg/mod.ts'

export type CommittedMonMap = Monitor['daemon']['services']['monmap']['map']

const PORT = 6789
const LEGAL_ENDS = /has been removed from the cluster|a monitor with that name already exists/

export class ChangingCluster extends SimCluster {
  /** The name and address of each monitor process. */
  readonly places = new Map<string, MonPlace>()
  /** Processes that are not started again. */
  readonly gone = new Set<string>()
  /** The newest monmap that any monitor has committed. */
  monmap: CommittedMonMap | undefined
  /** The processes at the addresses in `monmap`. */
  members: readonly string[] = []
  /** Called when the monmap changes. */
  onMonMap: (() => void) | undefined
  readonly counts = { added: 0, removed: 0, toldToEnd: 0 }
  readonly #settings: SimClusterOptions['options']
  readonly #values = new Map<number, Uint8Array>()
  readonly #checkedUpTo = new WeakMap<Monitor, number>()
  #lastCommitted = 0

  constructor(options: SimClusterOptions) {
    super(options)
    this.#settings = options.options
    for (const [rank, { host, port }] of parseMonHosts(this.monHosts).entries()) {
      const name = this.monNames[rank] as string
      this.places.set(`mon.${name}`, { name, host, port, grpcPort: 0 })
    }
  }

  /** Faults hit only monitors. OSDs and clients run from the first monmap to the last, and must follow the changes. */
  override get daemons(): string[] {
    return this.monmap ? [...this.places.keys()].filter((process) => !this.gone.has(process)) : super.daemons
  }

  /** Allocates an address for a monitor that is yet to be created. @returns the name of its process. */
  place(name: string): string {
    const number = this.places.size + 1
    const process = `mon.${name}${number}`
    this.places.set(process, { name, host: `10.1.1.${number}`, port: PORT, grpcPort: 0 })
    this.gone.add(process)
    return process
  }
  processAt({ host }: Endpoint): string | undefined {
    return [...this.places].find(([, place]) => place.host === host)?.[0]
  }

  /** Creates a monitor's store as `prepareMonitor` does, from the monmap that the operator has fetched. */
  async make(process: string, { fsid, epoch, membersEpoch, mons }: CommittedMonMap): Promise<void> {
    const { name } = this.places.get(process) as MonPlace
    const entries = mons.map((mon) => ({ name: mon.name as string, seat: mon.seat ?? '', addr: mon.addr as Endpoint }))
    await mkfsMonitor({
      env: this.world.process(process),
      dataDir: DATA,
      name,
      monmap: { fsid, epoch, membersEpoch, mons: entries },
      keyring: new Map([['mon.', this.keyring.get('mon.' as EntityName) as KeyringEntry]]),
      hasForgotten: entries.some((mon) => mon.name === name),
    })
    this.world.machine(process).storage.settle()
    this.world.kill(process, { powerLoss: false })
    this.gone.delete(process)
  }

  override start(process: string): void {
    const place = this.places.get(process)
    if (!place) super.start(process)
    else if (!this.world.alive(process) && !this.gone.has(process)) this.#startMonitor(process, place)
  }
  #startMonitor(process: string, place: MonPlace): void {
    const env = this.world.process(process)
    const onFatal = (error: Error): void => {
      this.check()
      if (!LEGAL_ENDS.test(error.message)) this.violation(`${process} exited with a fatal error: ${error.stack}`)
      else if (this.isMember(process)) this.violation(`${process} is in the monmap, but exited with: ${error.message}`)
      this.counts.toldToEnd++
      this.gone.add(process)
      this.world.scheduler.soon(undefined, () => this.world.kill(process, { powerLoss: false }))
    }
    const options = new Options(this.#settings)
    startMonitor({ env, name: place.name, dataDir: DATA, places: [place], options, log: env.log, onFatal }).then(
      (monitor) => this.monitors.set(process.slice('mon.'.length), monitor),
      onFatal,
    )
  }

  isMember(process: string): boolean {
    return this.members.includes(process)
  }
  monitorOf(process: string): Monitor | undefined {
    return this.monitors.get(process.slice('mon.'.length))
  }

  check(): void {
    for (const [id, monitor] of this.monitors) {
      const { lastCommitted, services } = monitor.daemon
      if (lastCommitted > (this.#checkedUpTo.get(monitor) ?? 0)) this.#compareValues(`mon.${id}`, monitor)
      this.#lastCommitted = Math.max(this.#lastCommitted, lastCommitted)
      if (lastCommitted > 0 && services.monmap.committed.epoch > (this.monmap?.epoch ?? 0)) this.#learn(services.monmap.committed)
    }
    for (const [id, { daemon }] of this.monitors) {
      if (!daemon.isReadable) continue
      if (daemon.lastCommitted < this.#lastCommitted)
        this.violation(`mon.${id} serves version ${daemon.lastCommitted}, but ${this.#lastCommitted} is committed`)
      if (!this.isMember(`mon.${id}`)) this.violation(`mon.${id} is readable, but is not in the monmap`)
    }
  }
  #learn(map: CommittedMonMap): void {
    const more = map.mons.length - (this.monmap ?? map).mons.length
    if (more !== 0) this.counts[more > 0 ? 'added' : 'removed']++
    this.monmap = map
    this.members = map.mons.flatMap(({ addr }) => this.processAt(addr as Endpoint) ?? [])
    this.onMonMap?.()
  }
  /** Compares a monitor's committed values with those of the others, once they have reached its disk and are sealed. */
  #compareValues(process: string, monitor: Monitor): void {
    const [medium] = this.world.machine(process).storage.stores.values()
    const { lastCommitted } = monitor.daemon
    const stored = (version: number): Uint8Array | undefined => medium?.current.get(`#%value\0${versionKey(version)}`)
    if (!stored(lastCommitted)) return
    for (let version = (this.#checkedUpTo.get(monitor) ?? 0) + 1; version <= lastCommitted; version++) {
      const [own, first] = [stored(version), this.#values.get(version)]
      if (own && !first) this.#values.set(version, own)
      else if (own && first && !equalBytes(own, first))
        this.violation(`${process} committed a different value for version ${version} than another monitor`)
    }
    this.#checkedUpTo.set(monitor, lastCommitted)
  }

  override describe(): string {
    const mons = this.monmap?.mons.map(({ name, addr }) => `${name}=${this.processAt(addr as Endpoint)}`)
    return `monmap ${this.monmap?.epoch}: ${mons?.join(' ')}\n${super.describe()}`
  }
}
