// The control plane of a simulated cluster of any size. Three production monitors run Paxos. Every OSD has its own monitor session, boots,
// and follows the maps over the production messenger. OSDs run the peering core only for the PGs that a test creates (osd.ts).
import { entity, fromUtf8, Options, silentLogger, utf8 } from '../../../src/base/mod.ts'
import type { Env } from '../../../src/env/mod.ts'
import { SimWorld } from '../../../src/env/sim/mod.ts'
import type { OSDMap, Pool } from '../../../src/maps/mod.ts'
import type { StoreReader } from '../../../src/mon/core/common/service.ts'
import { MonitorDaemon } from '../../../src/mon/monitor.ts'
import { trustedCaller } from '../../../src/mon/requests/local-requests.ts'
import { mkfsMonitor, openMonitorStore } from '../../../src/mon/store/mkfs.ts'
import { generateKey, MonClient } from '../../../src/msg/mod.ts'
import { newerMaps } from '../../../src/osd/disk/map-store.ts'
import { ScaleOsd } from './osd.ts'

export const FSID = '5e91a000-0000-4000-8000-000000000001'
const MON_PORT = 6789
const MONS = ['a', 'b', 'c']
const MON_HOSTS = MONS.map((_, rank) => ({ host: `10.1.0.${rank + 1}`, port: MON_PORT }))
/** OSDs in a host, hosts in a rack, racks in a row: each level of the hierarchy ten times the one below. */
const FANOUT = 10
const LEVELS = ['host', 'rack', 'row'] as const
export const REPLICAS = 3
export const PGS_PER_OSD = 32
const PGS_PER_POOL_MAX = 65_536
/** A monitor limits its concurrent handshakes, and repeating the others would only slow the benchmark down. */
const CONNECTIONS_PER_WAVE = 250
const QUIET_MS = 100
export const TIMEOUT_MS = 60_000

type MapsBody = Parameters<typeof newerMaps>[1]

/** Where an OSD stands: { root: 'default', row: 'row0', rack: 'rack3', host: 'host31' }. */
export function locationOf(osd: number): Record<string, string> {
  const levels = LEVELS.map((type, i): [string, string] => [type, `${type}${Math.floor(osd / FANOUT ** (i + 1))}`])
  return Object.fromEntries([['root', 'default'], ...levels])
}

/** The text that an administrator gives to `osd setcrushmap`. */
function crushText(osds: number): string {
  const types = ['osd', 'host', 'chassis', 'rack', 'row', 'pdu', 'pod', 'room', 'datacenter', 'zone', 'region', 'root']
  const lines = [
    ...['choose_total_tries 50', 'chooseleaf_descend_once 1', 'chooseleaf_vary_r 1', 'chooseleaf_stable 1', 'straw_calc_version 1'].map(
      (tunable) => `tunable ${tunable}`,
    ),
    ...Array.from({ length: osds }, (_, id) => `device ${id} osd.${id} class ssd`),
    ...types.map((type, id) => `type ${id} ${type}`),
  ]
  let id = -2
  let below = Array.from({ length: osds }, (_, osd) => ({ name: `osd.${osd}`, weight: 1 }))
  const bucket = (type: string, name: string, own: number, items: typeof below): void => {
    lines.push(`${type} ${name} {`, `id ${own}`, 'alg straw2', 'hash 0')
    lines.push(...items.map((item) => `item ${item.name} weight ${item.weight}.000`), '}')
  }
  for (const type of LEVELS) {
    const level: typeof below = []
    for (let at = 0; at < below.length; at += FANOUT) {
      const items = below.slice(at, at + FANOUT)
      const name = `${type}${level.length}`
      bucket(type, name, id--, items)
      level.push({ name, weight: items.reduce((sum, item) => sum + item.weight, 0) })
    }
    below = level
  }
  bucket('root', 'default', -1, below)
  // A cluster on one host has no second one to go to.
  const domain = osds > REPLICAS * FANOUT ? 'host' : 'osd'
  lines.push('rule replicated_rule {', 'id 0', 'type replicated', 'step take default')
  lines.push(domain === 'osd' ? 'step choose firstn 0 type osd' : 'step chooseleaf firstn 0 type host', 'step emit', '}')
  return lines.join('\n')
}

export class ScaleCluster {
  readonly world: SimWorld
  readonly size: number
  /** The running monitors. */
  readonly #monitors = new Map<MonitorDaemon, { env: Env; store: StoreReader }>()
  readonly osds: ScaleOsd[] = []
  readonly options = new Options()
  readonly secret: Uint8Array
  /**
   * Every map since the OSDs came up. Each was computed once, from the message to the first OSD that received it, and is shared with the
   * others.
   */
  readonly maps = new Map<number, OSDMap>()
  /** Clients: they do nothing but follow the maps. */
  readonly clients: { map: OSDMap }[] = []
  /** By epoch: how many OSDs and clients have its map, and since when the last of them does. */
  readonly #followers = new Map<number, { count: number; lastMs: number }>()

  constructor(size: number, seed: number) {
    this.size = size
    // Segments that are late now and then would show how many there are to wait for, not how far apart things are.
    this.world = new SimWorld({ seed, network: { tailChance: 0 } })
    this.secret = generateKey(this.world.random)
  }

  get monitors(): MonitorDaemon[] {
    return [...this.#monitors.keys()]
  }
  get leader(): MonitorDaemon {
    return this.monitors.find((monitor) => monitor.isLeader) as MonitorDaemon
  }
  get leaderStore(): StoreReader {
    return this.#monitors.get(this.leader)?.store as StoreReader
  }
  /** The newest map of the leading monitor. */
  get map(): OSDMap {
    return this.leader.services.osdmap.map as OSDMap
  }
  get pools(): Pool[] {
    return [...this.map.pools.values()]
  }

  /** Monitors, then all OSDs up, then pools: 32 PGs for each OSD. */
  async start(clients: number): Promise<void> {
    const { world, size } = this
    await this.#startMonitors(clients)
    await this.command({ prefix: 'osd setcrushmap' }, utf8(crushText(size)))
    for (let id = 0; id < size; id++) this.osds.push(new ScaleOsd(this, id))
    await this.#connect(this.osds.map(({ mon }) => mon))
    for (const osd of this.osds) osd.boot()
    while (this.map.osds.filter(({ up }) => up).length < size) await world.run(10)
    const pools = Math.ceil((size * PGS_PER_OSD) / PGS_PER_POOL_MAX)
    this.maps.set(this.map.epoch, this.map)
    for (const osd of this.osds) osd.follow(this.map)
    for (let i = 0; i < pools; i++)
      await this.command({
        prefix: 'osd pool create',
        pool: `data${i}`,
        pg_num: String((size * PGS_PER_OSD) / pools),
        size: String(REPLICAS),
      })
    await this.settle()
  }

  async #startMonitors(clients: number): Promise<void> {
    const { world, secret } = this
    const daemon = { mon: 'allow profile osd', osd: 'allow *' }
    const keyring = new Map<string, { key: Uint8Array; caps: Record<string, string> }>([
      ['mon.', { key: secret, caps: { mon: 'allow *' } }],
      ...Array.from({ length: this.size }, (_, id) => [`osd.${id}`, { key: secret, caps: daemon }] as const),
      ...Array.from({ length: clients }, (_, i) => [`client.${i}`, { key: secret, caps: { mon: 'allow r', osd: 'allow *' } }] as const),
    ])
    const monmap = { fsid: FSID, mons: MONS.map((name, rank) => ({ name, addr: MON_HOSTS[rank] as (typeof MON_HOSTS)[0] })) }
    for (const name of MONS) {
      const process = `mon.${name}`
      await world.run(mkfsMonitor({ env: world.process(process), dataDir: '/data', name, monmap, keyring }))
      world.machine(process).storage.settle()
      world.kill(process, { powerLoss: false })
    }
    await world.run(Promise.all(MONS.map((name) => this.startMonitor(name))))
    await world.run(() => this.leader?.services.osdmap.map !== undefined)
  }
  async startMonitor(name: string): Promise<void> {
    const onFatal = (error: Error): void => {
      throw error
    }
    // A monitor applies the central configuration to its options, so it needs its own.
    const parts = { env: this.world.process(`mon.${name}`), name, options: new Options(), log: silentLogger, onFatal }
    const opened = await openMonitorStore({ ...parts, dataDir: '/data' }, onFatal)
    const monitor = new MonitorDaemon({ ...parts, ...opened })
    await monitor.start()
    this.#monitors.set(monitor, { env: parts.env, store: opened.store })
  }
  killMonitor(name: string): void {
    this.world.kill(`mon.${name}`, { powerLoss: false })
    for (const monitor of this.monitors) if (monitor.name === name) this.#monitors.delete(monitor)
  }

  /** A process with its link to the monitors. */
  link(process: string, onOsdMaps: (body: MapsBody) => void, nonce?: number): { env: Env; mon: MonClient } {
    const { secret, options } = this
    const env = this.world.process(process)
    const who = { name: entity(process), secret, ...(nonce ? { nonce } : {}) }
    return { env, mon: new MonClient({ env, monHosts: MON_HOSTS, options, log: silentLogger, onOsdMaps, ...who }) }
  }

  /** Clients that have the newest map and follow it from here. */
  async connectClients(count: number): Promise<void> {
    const links = Array.from({ length: count }, (_, i) => {
      const client = { map: this.map }
      this.clients.push(client)
      const { mon } = this.link(`client.${i}`, (body) => {
        client.map = this.follow(client.map, body).at(-1) ?? client.map
      })
      mon.subscribe('osdmap', client.map.epoch + 1)
      return mon
    })
    await this.#connect(links)
  }
  async #connect(links: readonly MonClient[]): Promise<void> {
    for (let at = 0; at < links.length; at += CONNECTIONS_PER_WAVE)
      await this.world.run(Promise.all(links.slice(at, at + CONNECTIONS_PER_WAVE).map((mon) => mon.start())))
  }

  /** The maps that a message leads one of those who follow to, from `current` on. */
  follow(current: OSDMap, body: MapsBody): OSDMap[] {
    const last = Math.max(0, ...body.incremental.map(({ epoch }) => epoch ?? 0))
    if (!this.maps.has(last)) for (const map of newerMaps(current, body).fresh) if (!this.maps.has(map.epoch)) this.maps.set(map.epoch, map)
    const fresh: OSDMap[] = []
    for (let epoch = current.epoch + 1; epoch <= last; epoch++) {
      fresh.push(this.maps.get(epoch) as OSDMap)
      this.#followers.set(epoch, { count: (this.#followers.get(epoch)?.count ?? 0) + 1, lastMs: this.world.nowMs })
    }
    return fresh
  }
  /** When the last of all that live had the map of an epoch. */
  async followed(epoch: number): Promise<number> {
    const all = this.osds.filter(({ isAlive }) => isAlive).length + this.clients.length
    await this.world.run(() => (this.#followers.get(epoch)?.count ?? 0) >= all, TIMEOUT_MS)
    return this.#followers.get(epoch)?.lastMs ?? 0
  }

  /** Gives a command to the leading monitor, in a turn of that monitor. @returns its output. */
  async order(args: object, input: Uint8Array = new Uint8Array(0)): Promise<string> {
    const { leader } = this
    await new Promise<void>((resolve) => this.#monitors.get(leader)?.env.timers.soon(resolve))
    const { rc, outs, out } = await leader.handleCommand(trustedCaller('client.admin'), args, input)
    if (rc !== 0) throw new Error(`${JSON.stringify(args)}: ${outs}`)
    return fromUtf8(out)
  }
  command(args: object, input?: Uint8Array): Promise<string> {
    return this.world.run(this.order(args, input))
  }

  /** Runs the simulation until the maps stop changing and no more PG messages are sent. */
  async settle(): Promise<void> {
    for (;;) {
      const { epoch } = this.map
      const sent = this.peeringMessages
      await this.world.run(QUIET_MS)
      if (this.map.epoch === epoch && this.peeringMessages === sent) return
    }
  }
  get peeringMessages(): number {
    return this.osds.reduce((sum, osd) => sum + osd.peeringMessages, 0)
  }
}
