// An OSD of a simulated cluster of any size. It boots and follows the maps like a real OSD, and runs the peering core of the PGs that a
// test creates over the production messenger. It has no object store (a commit takes a millisecond), no clients and no other PGs.
import type { MessageBody, MessageName } from '../../../proto/mod.ts'
import { type PgId, parseEntity, pgIdString, silentLogger, utf8 } from '../../../src/base/mod.ts'
import type { Env } from '../../../src/env/mod.ts'
import type { OSDMap } from '../../../src/maps/mod.ts'
import { createMessenger, type Dispatcher, type Message, type Messenger, type MonClient, type Session } from '../../../src/msg/mod.ts'
import {
  createdInfo,
  emptyInfo,
  infoToPb,
  type PastInterval,
  PgCore,
  type PgEvent,
  type PgHistory,
  type PgInfo,
} from '../../../src/osd/core/mod.ts'
import { FailureReporter } from '../../../src/osd/daemon/peers/failure-reports.ts'
import { Heartbeats } from '../../../src/osd/daemon/peers/heartbeat.ts'
import { type PeerHost, peerMessage } from '../../../src/osd/daemon/peers/messages.ts'
import { instanceOf, PeerSessions } from '../../../src/osd/daemon/peers/sessions.ts'
import { Reports, type ReportsHost } from '../../../src/osd/daemon/reports.ts'
import type { Pg } from '../../../src/osd/pg/pg.ts'
import { FSID, locationOf, type ScaleCluster } from './cluster.ts'

const COMMIT_MS = 1
const PORT = 6800

/** What peering needs of a PG's shell: effects in order, and nothing said before what it rests on is durable. */
export class ScalePg {
  readonly core: PgCore
  readonly #osd: ScaleOsd
  #durableAtMs = 0
  /** When it last became active, on the world's clock. */
  activeAtMs: number | undefined

  constructor(osd: ScaleOsd, core: PgCore) {
    this.#osd = osd
    this.core = core
  }

  step(event: PgEvent): void {
    const osd = this.#osd
    for (const effect of this.core.step(event)) {
      if (effect.kind === 'persist') this.#durableAtMs = osd.nowMs + COMMIT_MS
      else if (effect.kind === 'send') this.#whenDurable(() => osd.send(effect.to, effect.type, effect.body))
      else if (effect.kind === 'afterCommit') this.#whenDurable(() => this.step(effect.event))
      else if (effect.kind === 'wantUpThru') osd.reports.wantUpThru(effect.epoch)
      else if (effect.kind === 'wantPgTemp') osd.reports.wantPgTemp(this.core.pg, effect.osds)
      else if (effect.kind === 'newInterval') this.activeAtMs = undefined
      else if (effect.kind === 'activated') this.activeAtMs ??= osd.nowMs
    }
  }
  #whenDurable(run: () => void): void {
    const waitMs = this.#durableAtMs - this.#osd.nowMs
    if (waitMs <= 0) run()
    else this.#osd.env.timers.after(waitMs, run)
  }
}

export class ScaleOsd implements Dispatcher, PeerHost {
  readonly whoami: number
  readonly env: Env
  readonly mon: MonClient
  readonly reports: Reports
  map: OSDMap
  isAlive = true
  peeringMessages = 0
  readonly cores = new Map<string, ScalePg>()
  readonly #cluster: ScaleCluster
  readonly #nonce: number
  readonly #sessions = new PeerSessions()
  readonly #failures = new FailureReporter()
  #heartbeats: Heartbeats | undefined
  #messenger: Messenger | undefined
  #waitingForMap: { readonly epoch: number; readonly run: () => void }[] = []

  constructor(cluster: ScaleCluster, id: number) {
    this.#cluster = cluster
    this.whoami = id
    this.map = cluster.map
    this.#nonce = id + 1
    const { env, mon } = cluster.link(`osd.${id}`, (body) => this.#useMaps(cluster.follow(this.map, body)), this.#nonce)
    this.env = env
    this.mon = mon
    const host = { env, options: cluster.options, whoami: id, isRunning: true, isActive: true, pgs: this.pgs }
    this.reports = new Reports({
      ...host,
      get epoch() {
        return cluster.osds[id]?.map.epoch ?? 0
      },
      report: (type: MessageName, body: object, options?: { keep?: string }) => mon.send(type, body, options),
      forgetReport: (slot: string) => mon.forget(slot),
    } as unknown as ReportsHost)
  }

  get nowMs(): number {
    return this.env.clock.monotonic()
  }
  /** As the code that handles peers' messages and reports sees PGs: it uses their core and `step`. */
  get pgs(): ReadonlyMap<string, Pg> {
    return this.cores as unknown as ReadonlyMap<string, Pg>
  }
  pg(id: PgId): ScalePg | undefined {
    return this.cores.get(pgIdString(id))
  }
  get #addr(): { host: string; port: number; nonce: number } {
    const { whoami } = this
    return { host: `10.${2 + (whoami >> 16)}.${(whoami >> 8) & 255}.${whoami & 255}`, port: PORT, nonce: this.#nonce }
  }

  boot(): void {
    const body = {
      osd: this.whoami,
      uuid: `5e91a000-0000-4000-8000-${String(this.whoami).padStart(12, '0')}`,
      fsid: FSID,
      epoch: this.map.epoch,
      addr: this.#addr,
      hbAddr: this.#addr,
      crushLocation: Object.entries(locationOf(this.whoami)).map(([key, value]) => ({ key, value: utf8(value) })),
      deviceClass: 'ssd',
      totalBytes: 2 ** 40,
      metadata: { hostname: locationOf(this.whoami)['host'] },
    }
    this.mon.send('OsdBoot', body)
  }
  follow(from: OSDMap): void {
    this.map = from
    this.mon.subscribe('osdmap', from.epoch + 1)
  }

  // --- peering

  /** Listens and watches its peers. */
  async listen(): Promise<void> {
    if (this.#messenger) return
    const { env, mon } = this
    const { options } = this.#cluster
    const auth = { client: mon, server: mon }
    this.#messenger = createMessenger({ env, self: mon.name, nonce: this.#nonce, auth, dispatcher: this, options, log: silentLogger })
    await this.#messenger.listen(this.#addr)
    this.#heartbeats = new Heartbeats({
      now: () => this.nowMs,
      every: (ms, callback) => env.timers.every(ms, callback),
      intervalMs: () => options.get('osd_heartbeat_interval_ms'),
      graceMs: () => options.get('osd_heartbeat_grace_ms'),
      ping: (osd, stamp) => this.send(osd, 'OsdPing', { epoch: this.map.epoch, stamp, reply: false }),
      report: (target, failed, silentMs, immediate) => {
        if (!this.map.isUp(target)) return
        const targetAddr = instanceOf(this.map, target)
        const body = { target, targetAddr, epoch: this.map.epoch, failed, failedForMs: Math.round(silentMs), immediate }
        this.#failures.report(mon, body)
      },
    })
    this.#heartbeats.start()
  }
  #updatePeers(): void {
    const peers = new Map<number, number>()
    for (const { core } of this.cores.values())
      for (const osd of core.now.acting) if (osd !== this.whoami && this.map.isUp(osd)) peers.set(osd, this.map.osd(osd)?.upFrom ?? 0)
    this.#heartbeats?.setPeers(peers)
  }

  #useMaps(maps: readonly OSDMap[]): void {
    if (maps.length === 0) return
    for (const next of maps) {
      const prev = this.map
      this.map = next
      for (const pg of this.cores.values()) pg.step({ type: 'advance', prev, next })
    }
    if (!this.#messenger) return
    for (const pg of this.cores.values()) pg.step({ type: 'activate' })
    this.#sessions.follow(this.map)
    this.reports.mapChanged(this.map)
    this.#failures.mapChanged(this.mon, this.map, (osd) => this.#heartbeats?.isReported(osd) ?? false)
    this.#updatePeers()
    const waiting = this.#waitingForMap
    this.#waitingForMap = []
    for (const { epoch, run } of waiting) this.#atEpoch(epoch, run)
  }
  #atEpoch(epoch: number, run: () => void): void {
    if (epoch <= this.map.epoch) run()
    else this.#waitingForMap.push({ epoch, run })
  }

  /** The first primary of a PG makes it, as of its pool's first map. */
  createNew(pg: PgId): void {
    const { createdEpoch } = this.map.pools.get(pg.pool) as { createdEpoch: number }
    this.create(pg, createdEpoch, createdInfo(pg, createdEpoch, 1).history, [], () => {})
  }
  create(pg: PgId, epoch: number, history: PgHistory, past: readonly PastInterval[], then: () => void): void {
    const { maps, options } = this.#cluster
    const info: PgInfo = { ...emptyInfo(pg), history: { ...history } }
    const leaseMs = (): number => options.get('osd_read_lease_ms')
    const core = new PgCore({
      pg,
      whoami: this.whoami,
      map: maps.get(epoch) as OSDMap,
      info,
      past,
      now: () => this.nowMs,
      leaseMs,
      leaseHorizon: 0,
    })
    while (core.map.epoch < this.map.epoch) {
      const next = maps.get(core.map.epoch + 1) as OSDMap
      core.step({ type: 'advance', prev: core.map, next })
    }
    const made = new ScalePg(this, core)
    this.cores.set(pgIdString(pg), made)
    made.step({ type: 'activate' })
    this.#updatePeers()
    then()
  }
  /** Stops running PGs. A PG that moved to an OSD that does not listen would have that OSD marked down. */
  dropPgs(): void {
    this.cores.clear()
    this.#updatePeers()
  }
  removeStray(_from: number, cid: string): void {
    this.cores.delete(cid)
  }
  sayAbsent(osd: number, pg: PgId): void {
    const { epoch } = this.map
    this.send(osd, 'PgNotify', { epoch, queryEpoch: epoch, pg, info: infoToPb(emptyInfo(pg)), readableMs: 0 })
  }

  send<N extends MessageName>(osd: number, type: N, body: MessageBody<N> | object): void {
    if (!this.#messenger) throw new Error(`osd.${this.whoami} has PGs and does not listen`)
    if (type !== 'OsdPing') this.peeringMessages++
    this.#sessions.to(osd, this.map, this.#messenger)?.send(type, body)
  }
  onMessage(session: Session, message: Message): void {
    const from = Number(parseEntity(session.peer)?.id)
    if (message.type === 'OsdPing') {
      if (!message.body.reply) session.send('OsdPing', { ...message.body, epoch: this.map.epoch, reply: true })
      this.#heartbeats?.heard(from)
      return
    }
    const run = peerMessage(this, from, message)
    this.#atEpoch((message.body as { epoch: number }).epoch, run)
  }
  onReset(session: Session): void {
    this.#sessions.forget(session)
  }
  onRefused(session: Session): void {
    const osd = Number(parseEntity(session.peer)?.id)
    if (this.#sessions.isWith(osd, session)) this.#heartbeats?.refused(osd)
  }

  /** As by kill -9. */
  kill(): void {
    this.isAlive = false
    this.#cluster.world.kill(`osd.${this.whoami}`, { powerLoss: false })
  }
}
