// A simulated cluster whose monitors come and go. Each monitor's store has a process and an address of its own, so two may have one name.
// Before every event: no two monitors have committed different values as one version, and none that may answer lacks a committed one.
import { DATA, SimCluster, type SimClusterOptions } from '../../../../cluster/simulation/sim-cluster.ts'
import { type EntityName, equalBytes, Options, parseMonHosts } from '../../../../src/base/mod.ts'
import type { Endpoint } from '../../../../src/env/mod.ts'
import { type Monitor, type MonPlace, mkfsMonitor, startMonitor } from '../../../../src/mon/mod.ts'
import type { KeyringEntry } from '../../../../src/msg/mod.ts'

export type MonMapSeen = Monitor['daemon']['services']['monmap']['map']

const PORT = 6789
const LEGAL_ENDS = /has been removed from the cluster|a monitor with that name already exists/

export class ChangingCluster extends SimCluster {
  /** By process. */
  readonly places = new Map<string, MonPlace>()
  /** Processes that are not started again. */
  readonly gone = new Set<string>()
  /** The newest that anybody has committed. */
  monmap: MonMapSeen | undefined
  /** The processes at its addresses. */
  members: readonly string[] = []
  /** The monmap has just become another. */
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

  /** Faults are for monitors: OSDs and clients live from the first monmap to the last, and have to follow. */
  override get daemons(): string[] {
    return this.monmap ? [...this.places.keys()].filter((process) => !this.gone.has(process)) : super.daemons
  }

  /** Of a monitor that is yet to be made. @returns its process. */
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

  /** As `prepareMonitor` does, with whatever map whoever adds it has fetched. */
  async make(process: string, { fsid, epoch, membersEpoch, mons }: MonMapSeen): Promise<void> {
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
      if (!LEGAL_ENDS.test(error.message)) this.violation(`${process} ended itself: ${error.stack}`)
      else if (this.isMember(process)) this.violation(`${process} is in the monmap, and says: ${error.message}`)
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
        this.violation(`mon.${id} answers from version ${daemon.lastCommitted} of ${this.#lastCommitted}`)
      if (!this.isMember(`mon.${id}`)) this.violation(`mon.${id} answers, and is not in the monmap`)
    }
  }
  #learn(map: MonMapSeen): void {
    const more = map.mons.length - (this.monmap ?? map).mons.length
    if (more !== 0) this.counts[more > 0 ? 'added' : 'removed']++
    this.monmap = map
    this.members = map.mons.flatMap(({ addr }) => this.processAt(addr as Endpoint) ?? [])
    this.onMonMap?.()
  }
  /** As far as its disk has them yet. */
  #compareValues(process: string, monitor: Monitor): void {
    const [medium] = this.world.machine(process).storage.stores.values()
    const { lastCommitted } = monitor.daemon
    const stored = (version: number): Uint8Array | undefined => medium?.current.get(`%value\0${String(version).padStart(16, '0')}`)
    if (!stored(lastCommitted)) return
    for (let version = (this.#checkedUpTo.get(monitor) ?? 0) + 1; version <= lastCommitted; version++) {
      const [own, first] = [stored(version), this.#values.get(version)]
      if (own && !first) this.#values.set(version, own)
      else if (own && first && !equalBytes(own, first)) this.violation(`${process} has committed another version ${version} than others`)
    }
    this.#checkedUpTo.set(monitor, lastCommitted)
  }

  override describe(): string {
    const mons = this.monmap?.mons.map(({ name, addr }) => `${name}=${this.processAt(addr as Endpoint)}`)
    return `monmap ${this.monmap?.epoch}: ${mons?.join(' ')}\n${super.describe()}`
  }
}
