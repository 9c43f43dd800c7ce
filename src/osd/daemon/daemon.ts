// The OSD daemon. It follows the OSDMap, hosts its PGs, dispatches messages to them and reports to the monitors. A message from a later
// epoch waits until that map has arrived.
import type { MessageBody, MessageName } from '../../../proto/mod.ts'
import {
  assert,
  type Chunks,
  isError,
  isInterruption,
  type Logger,
  logFailure,
  type Options,
  type PgId,
  parseEntity,
  SepiolaError,
} from '../../base/mod.ts'
import { type Env, everyUnlessResting, type TimerHandle } from '../../env/mod.ts'
import type { OSDMap } from '../../maps/mod.ts'
import type { Addr, Dispatcher, Message, Messenger, Session } from '../../msg/types.ts'
import type { ObjectStore } from '../../store/types.ts'
import { Tracer } from '../../trace/mod.ts'
import { CephClients } from '../ceph/clients.ts'
import type { CephHost } from '../ceph/host.ts'
import { passClientOp } from '../clients/accept.ts'
import { ClientGate } from '../clients/gate.ts'
import { listPg } from '../clients/listing.ts'
import { Loans } from '../clients/loans.ts'
import { OpHistory } from '../clients/op-history.ts'
import { onProcessExit } from '../clients/process-exit.ts'
import { describeCopy } from '../clients/replica-query.ts'
import { ClientSessions } from '../clients/sessions.ts'
import { SnapGate } from '../clients/snap-gate.ts'
import { CopyFetcher } from '../copy/fetch.ts'
import { serveCopyGet } from '../copy/serve.ts'
import { type CommonOptions, infoToPb, type PastInterval, type PgHistory } from '../core/mod.ts'
import { CommitLatency } from '../disk/commit-latency.ts'
import { DiskSpace, withoutFreeSpace } from '../disk/disk-space.ts'
import { MapStore, newerMaps } from '../disk/map-store.ts'
import type { Pg } from '../pg/pg.ts'
import { RecoveryPace } from '../recovery/pace.ts'
import { OsdScrubs } from '../scrub/osd-scrubs.ts'
import { WriteHolds } from '../snaps/write-holds.ts'
import { OsdCounters } from '../stats/counters.ts'
import { Stopwatch } from '../stats/stopwatch.ts'
import { LargeReadThrottle } from '../throttling/large-reads.ts'
import { Reserver } from '../throttling/reserver.ts'
import { Throttle } from '../throttling/throttle.ts'
import { Boot, type BootHost } from './boot.ts'
import { outcomeOf, runCommand } from './commands/run.ts'
import { dumpOsd, type OsdDump } from './dump.ts'
import { Prober } from './links/prober.ts'
import { LinkWatcher } from './links/watcher.ts'
import type { MonLink } from './mon-link.ts'
import { FailureDetector, type FailureDetectorHost } from './peers/failure-detector.ts'
import { confirmLeases, keepLeases, leasesConfirmed } from './peers/leases.ts'
import { type PeerHost, peerMessage } from './peers/messages.ts'
import { Outbox } from './peers/outbox.ts'
import { osdOfSession, PeerSessions } from './peers/sessions.ts'
import { advancePgs } from './pgs/advance.ts'
import { type CreateHost, PgCreator } from './pgs/create.ts'
import { PgLoader } from './pgs/loader.ts'
import { LostRecords } from './pgs/lost-records.ts'
import { Reports, type ReportsHost } from './reports.ts'
import { StoreSerial } from './store-serial.ts'
import type { OsdDaemonOptions, OsdIdentity } from './types.ts'
import { Withdrawal } from './withdrawal.ts'

const BEACON_INTERVAL_MS = 5000
/** Less than the time after which a monitor probes an OSD that has left it (mon/suspects.ts). */
const SECOND_BEACON_MS = 500
const RETRY_INTERVAL_MS = 1000
/** The number of epochs after which a PG persists its map epoch even if nothing changed for it. */
const PERSIST_EVERY_EPOCHS = 50

const SHORTAGE_KEY = 'space_shortage'

const CLIENT_MESSAGES: ReadonlySet<string> = new Set<MessageName>(['OsdOp', 'PgList', 'CopyQuery', 'OsdCommand'])

const MAP_WAITERS_MAX = 100_000

/** A client message, which holds throttle capacity until `done` is called. */
interface ClientMessage {
  readonly session: object
  readonly done: () => void
}

/** The queue of messages that require a later map. They are processed in order of arrival once the map is available. */
class MapWaiters {
  /** Whether a map of at least this epoch is in use. */
  readonly #isHere: (epoch: number) => boolean
  #waiting: { readonly epoch: number; readonly run: () => void; readonly sent: ClientMessage | undefined }[] = []

  constructor(isHere: (epoch: number) => boolean) {
    this.#isHere = isHere
  }

  /** Runs `run` immediately, or when a map of at least this epoch is in use. */
  at(epoch: number, run: () => void, sent?: ClientMessage): void {
    if (this.#isHere(epoch)) run()
    else if (this.#waiting.length < MAP_WAITERS_MAX) this.#waiting.push({ epoch, run, sent })
  }
  /** Runs the waiters that a new map satisfies. */
  flush(): void {
    const waiting = this.#waiting
    this.#waiting = []
    for (const { epoch, run, sent } of waiting) this.at(epoch, run, sent)
  }
  /** Drops the messages of a closed session, because the maps that they require may never arrive. */
  forget(session: object): void {
    for (const { sent } of this.#waiting) if (sent?.session === session) sent.done()
    this.#waiting = this.#waiting.filter(({ sent }) => sent?.session !== session)
  }
  clear(): void {
    this.#waiting = []
  }
}

export class OsdDaemon implements BootHost, CreateHost, PeerHost, FailureDetectorHost, ReportsHost, Dispatcher {
  readonly env: Env
  readonly store: ObjectStore
  readonly options: Options
  readonly log: Logger
  readonly tracer: Tracer
  readonly identity: OsdIdentity
  readonly whoami: number
  readonly gate: ClientGate
  /** @internal */
  readonly loans: Loans = new Loans(this)
  readonly pace: RecoveryPace
  readonly snapGate = new SnapGate((run) => this.#whenNewest(run))
  readonly cephClients: CephClients = new CephClients(this)
  readonly answers: LargeReadThrottle
  readonly recoverySlots: Throttle
  readonly localReserver: Reserver
  readonly remoteReserver: Reserver
  readonly snapTrims: Throttle
  readonly scrubs: OsdScrubs
  isAlteredByCommand = false
  readonly lostRecords: LostRecords = new LostRecords(this)
  /** @internal */
  readonly serial: StoreSerial = new StoreSerial(this)
  /** @internal */
  readonly withdrawal: Withdrawal = new Withdrawal(this)
  /** @internal */
  readonly links: LinkWatcher = new LinkWatcher(this, () => {
    this.#reports.sendStatsSoon()
    this.#boot.linksChanged()
  })
  readonly copies: CopyFetcher
  readonly pgs = new Map<string, Pg>()
  readonly disk: DiskSpace
  readonly commits = new CommitLatency()
  readonly stopwatch = new Stopwatch(() => this.env.clock.monotonic())
  readonly outbox: Outbox = new Outbox(
    this,
    (osd) => this.#sessionTo(osd),
    (message) => this.isRunning && this.#onPgMessage(this.whoami, message),
  )
  readonly history = new OpHistory()
  readonly holds: WriteHolds = new WriteHolds(this)
  readonly counters = new OsdCounters()
  readonly objectStore: string
  #map: OSDMap | undefined
  /** @internal */
  readonly mapStore: MapStore
  readonly #loading: PgLoader
  readonly #creator: PgCreator
  readonly crushLocation: Readonly<Record<string, string>>
  /** @internal */
  readonly cachedObjectsPerPg: number | undefined
  readonly #onFatal: (error: Error) => void
  #messenger: Messenger | undefined
  #mon: MonLink | undefined
  readonly #boot = new Boot(this)
  #leaseHorizon = 0
  #keepsLeases = false
  readonly clientSessions = new ClientSessions()
  readonly #mapWaiters = new MapWaiters((epoch) => epoch <= this.epoch && !this.#loading.isDue)
  readonly #timers: TimerHandle[] = []
  #secondBeacon: TimerHandle | undefined
  readonly #sessions = new PeerSessions()
  readonly #peers: FailureDetector
  readonly #reports: Reports = new Reports(this)

  constructor(options: OsdDaemonOptions) {
    this.env = options.env
    this.store = options.store as ObjectStore
    this.options = options.options
    this.log = options.log
    this.identity = options.identity
    this.whoami = options.identity.id
    this.objectStore = options.objectStore ?? ''
    this.crushLocation = options.crushLocation
    this.cachedObjectsPerPg = options.cachedObjectsPerPg
    this.#onFatal = options.onFatal
    this.tracer = new Tracer(this, `osd.${this.whoami}`)
    this.gate = new ClientGate(this.options, this.env.timers)
    this.answers = new LargeReadThrottle(this.env)
    this.pace = new RecoveryPace(this.env, this.options, () => this.recoverySlots.reconsider())
    this.recoverySlots = new Throttle(
      () => this.pace.slots,
      (used, isUnused) => this.pace.underWay(used, isUnused),
    )
    this.localReserver = new Reserver(() => this.options.get('osd_max_backfills'))
    this.remoteReserver = new Reserver(() => this.options.get('osd_max_backfills'))
    this.snapTrims = new Throttle(() => this.options.get('osd_max_trimming_pgs'))
    this.options.onChange(() => {
      for (const shared of [this.localReserver, this.remoteReserver, this.recoverySlots]) shared.reconsider()
    })
    this.disk = new DiskSpace({
      space: () => (this.env.diskFaults?.().diskFull ? this.store.space().then(withoutFreeSpace) : this.store.space()),
      map: () => this.#map,
      failsafeRatio: () => this.options.get('osd_failsafe_full_ratio'),
      lentBytes: () => this.loans.bytes.staged,
      keepShortage: (shortage) => {
        if (this.isRunning) this.store.setMeta(SHORTAGE_KEY, shortage ? JSON.stringify(shortage) : '').catch((error) => this.fatal(error))
      },
    })
    this.scrubs = new OsdScrubs(this)
    this.copies = new CopyFetcher(this, (body) => serveCopyGet(this, this.whoami, body))
    this.mapStore = new MapStore(this.store)
    this.#loading = new PgLoader(this, this.mapStore)
    this.#creator = new PgCreator(this, this.mapStore)
    this.#peers = new FailureDetector(this, () => this.links.sample(this.#sessions.all()))
  }

  get map(): OSDMap {
    assert(this.#map, 'the OSD has no map yet')
    return this.#map
  }
  get epoch(): number {
    return this.#map?.epoch ?? 0
  }
  get state(): string {
    return this.#boot.state
  }
  get isActive(): boolean {
    return this.#boot.state === 'active'
  }
  get heartbeatPeers(): number[] {
    return this.#peers.watched
  }
  report<N extends MessageName>(type: N, body: MessageBody<N> | object, options?: { keep?: string }): void {
    this.#mon?.send(type, body, options)
  }
  forgetReport(slot: string): void {
    this.#mon?.forget(slot)
  }
  get isRunning(): boolean {
    return this.#boot.state !== 'stopping' && this.#boot.state !== 'stopped'
  }

  // --- lifecycle ---
  /** Loads the maps and PGs from the store. @throws SepiolaError if the stored data cannot be decoded. */
  async load(): Promise<void> {
    this.#leaseHorizon = this.env.clock.monotonic() + this.options.get('osd_read_lease_ms')
    await this.serial.load()
    this.#map = await this.mapStore.load()
    if (!(await this.#loading.atStart(this.#map))) this.#map = undefined
    const shortage = await this.store.getMeta(SHORTAGE_KEY)
    if (shortage) this.disk.earlierShortage = JSON.parse(shortage)
    await this.disk.look()
  }

  get ofCores(): CommonOptions {
    const { clock } = this.env
    const [leaseMs, dupsTracked] = [() => this.options.get('osd_read_lease_ms'), () => this.options.get('osd_pg_log_dups_tracked')]
    return { now: () => clock.monotonic(), leaseMs, dupsTracked, leaseHorizon: this.#leaseHorizon }
  }

  /** Subscribes to maps and starts serving requests. */
  start(messenger: Messenger, mon: MonLink, addr: Addr): void {
    this.#messenger = messenger
    this.#mon = mon
    this.#boot.start(mon, addr)
    this.links.prober = new Prober(this, messenger, mon)
    for (const pg of this.pgs.values()) pg.step({ type: 'activate' })
    // A new OSD requests all available maps, because a PG's history may start in any of them.
    mon.subscribe('osdmap', this.epoch + 1)
    mon.subscribe('config', 0)
    const beacon = (): void => this.guard(() => this.#reports.beacon())
    const tick = (): void => this.guard(() => this.#tick())
    this.#timers.push(this.env.timers.every(BEACON_INTERVAL_MS, beacon), everyUnlessResting(this.env, RETRY_INTERVAL_MS, tick))
    this.#peers.start(mon)
    if (this.#map) this.#mapChanged()
  }

  /** Stops serving and notifies the monitors, so that peers do not have to detect the failure. The store stays open. */
  async stop(): Promise<void> {
    if (!this.isRunning) return
    const wasUp = this.#boot.state === 'active'
    this.#boot.state = 'stopping'
    for (const pg of this.pgs.values()) pg.stop()
    if (wasUp) await this.#boot.leave()
    this.halt()
  }
  /** Stops immediately, as a crash would. */
  halt(): void {
    this.#boot.state = 'stopped'
    this.copies.close()
    for (const timer of this.#timers) timer.cancel()
    this.#secondBeacon?.cancel()
    for (const part of [this.#reports, this.#peers, this.pace, this.holds, ...this.pgs.values()]) part.stop()
    this.#mapWaiters.clear()
  }

  fatal(error: unknown): void {
    if (this.#boot.state === 'stopped') return
    const cause = isError(error) ? error : new Error(String(error))
    this.log.error({ error: cause.message, stack: cause.stack }, 'the OSD is stopping after a fatal error')
    this.halt()
    this.#onFatal(cause)
  }
  /** Runs `run` and stops the OSD if it throws. The OSD never continues after a failed assertion or a store error. */
  guard(run: () => void): void {
    if (this.#boot.state === 'stopped') return
    try {
      run()
    } catch (error) {
      this.fatal(error)
    }
  }

  // --- maps ---
  recentMap(epoch: number): OSDMap | undefined {
    return this.mapStore.recent(epoch)
  }
  onOsdMaps(body: MessageBody<'OsdMaps'>): void {
    if (this.#boot.state === 'stopped') return
    if (body.fsid !== '' && this.identity.fsid !== '' && body.fsid !== this.identity.fsid) {
      this.fatal(new SepiolaError('EINVAL', `the monitors belong to cluster ${body.fsid}, but this OSD belongs to ${this.identity.fsid}`))
      return
    }
    this.guard(() => this.#useMaps(body))
  }

  #useMaps(body: MessageBody<'OsdMaps'>): void {
    if (this.#loading.isLoading) return void this.#loading.keep(body)
    const { fresh, gap } = newerMaps(this.#map, body)
    if (fresh.length === 0) {
      // The message lacks the next epoch that is needed, so subscribe again from there.
      if (body.newest > this.epoch && this.#boot.state !== 'stopping') this.#mon?.subscribe('osdmap', this.epoch + 1)
      return
    }
    this.mapStore.add(fresh, gap, this.#keepMapsFrom(body.oldest)).catch((error) => this.fatal(error))
    if (!this.#loading.isDue) {
      for (const map of fresh) this.#advance(map)
      this.#usePgs()
      return
    }
    this.#map = fresh.at(-1) as OSDMap
    if (this.epoch < body.newest) return
    this.#loading.late(this.#map).then(
      (later) => {
        if (this.isRunning) this.guard(() => this.#usePgs())
        for (const next of later) this.onOsdMaps(next)
      },
      (error) => this.fatal(error),
    )
  }
  #usePgs(): void {
    for (const pg of [...this.pgs.values()]) {
      if (this.map.pools.has(pg.core.pg.pool)) {
        pg.step({ type: 'activate' })
        if (this.epoch - pg.persistedEpoch >= PERSIST_EVERY_EPOCHS) pg.persist()
      } else {
        this.pgs.delete(pg.cid)
        pg.remove()
      }
    }
    this.#mapChanged()
    this.#mapWaiters.flush()
  }

  #advance(next: OSDMap): void {
    const prev = this.#map
    this.#map = next
    if (this.#boot.isListed) this.lostRecords.bootedIn(next.osd(this.whoami)?.upFrom ?? 0)
    if (prev) advancePgs(this, prev, next)
  }

  /** Returns the oldest epoch that must be kept, because a PG may still need it to compute its past intervals. */
  #keepMapsFrom(monitorsOldest: number): number {
    let keep = Math.min(this.epoch, this.#creator.oldestMap)
    for (const pg of this.pgs.values()) keep = Math.min(keep, pg.persistedEpoch)
    return Math.min(keep, Math.max(monitorsOldest, 1), Math.max(1, this.epoch - 200))
  }

  #mapChanged(): void {
    const { map } = this
    // The only OSD of a cluster needs leases only among the shards of an erasure-coded PG.
    if (!this.#keepsLeases && this.isRunning && (map.maxOsd > 1 || map.pools.values().some(({ size }) => size > 1))) {
      this.#keepsLeases = true
      this.#timers.push(keepLeases(this))
    }
    this.holds.follow()
    this.copies.mapChanged()
    this.cephClients.mapChanged()
    this.#sessions.follow(map)
    this.links.mapChanged()
    this.#boot.check()
    this.#reports.mapChanged(map)
    this.counters.keepOnly(map.pools)
    this.disk.keepOnly((osd) => map.isUp(osd))
    this.#peers.mapChanged(map)
    if (this.#boot.state === 'active') this.#creator.createNew()
    this.#peers.update()
  }

  onUp(): void {
    this.#reports.sendStats(false)
    for (const pg of this.pgs.values()) this.publish(pg)
    this.#reports.beacon()
  }
  /** @internal The previous monitor suspects that this OSD has exited, because its session has closed. */
  onMonitor(): void {
    if (!this.isActive) return
    const beacon = (): void => this.guard(() => this.#reports.beacon())
    beacon()
    // The first beacon may arrive before that monitor has noticed the close, and then proves nothing.
    this.#secondBeacon?.cancel()
    this.#secondBeacon = this.env.timers.after(SECOND_BEACON_MS, beacon)
  }

  #tick(): void {
    if (!this.#map || this.#loading.isDue) return
    this.#boot.tick()
    if (this.isActive)
      this.serial.tick()?.then(
        () => this.guard(() => this.#reports.beacon()),
        (error) => this.fatal(error),
      )
    this.loans.tick()
    this.scrubs.load.sample()
    for (const pg of this.pgs.values()) {
      pg.step({ type: 'retry' })
      pg.scrubber.tick()
      pg.unreadable.tick()
    }
    this.look()
    this.#reports.sendStatsIfDue()
  }

  /** Refreshes the free space of the disk. It also shows whether the store's files are still in place. */
  look(): void {
    this.disk.look().then(
      () => this.guard(() => this.#reports.diskMeasured()),
      (error) => this.fatal(error),
    )
  }

  // --- PGs ---
  create(pg: PgId, epoch: number, history: PgHistory, past: readonly PastInterval[], then?: () => void): void {
    this.#creator.create(pg, epoch, history, past, then)
  }
  created(): void {
    this.#peers.updateSoon()
  }

  // --- peers ---
  sendAll<N extends MessageName>(osds: readonly number[], type: N, body: MessageBody<N> | object, data?: Chunks): void {
    for (const osd of osds) this.send(osd, type, body, data)
  }
  /** @deprecated Use `disk`. */
  get room(): DiskSpace {
    return this.disk
  }
  send<N extends MessageName>(member: number, type: N, body: MessageBody<N> | object, data?: Chunks): void {
    this.outbox.send(member, type, body, data)
  }
  #sessionTo(osd: number): Session | undefined {
    if (this.#boot.state === 'stopped' || !this.#map || !this.#messenger) return undefined
    return this.#sessions.to(osd, this.#map, this.#messenger)
  }

  // --- reports ---
  flushStats(): number {
    return this.#reports.flushStats()
  }
  wantUpThru(epoch: number): void {
    this.#reports.wantUpThru(epoch)
  }
  wantPgTemp(pg: PgId, osds: readonly number[]): void {
    this.#reports.wantPgTemp(pg, osds)
  }
  publish(pg: Pg): void {
    this.#reports.publish(pg)
  }

  // --- messages ---
  onRefused(session: Session): void {
    const peer = parseEntity(session.peer)
    if (peer?.type !== 'osd' || !this.isRunning) return
    const osd = Number(peer.id)
    if (this.#sessions.isWith(osd, session)) this.guard(() => this.#peers.refused(osd))
  }
  onConnect(session: Session): void {
    if (parseEntity(session.peer)?.type === 'osd') return
    const earlier = this.clientSessions.begun(session)
    if (!earlier) return
    this.gate.forget(earlier)
    this.#mapWaiters.forget(earlier)
    earlier.close()
  }
  onReset(session: Session): void {
    if (this.clientSessions.ended(session)) {
      onProcessExit(this.env, session, () => {
        if (this.isRunning) for (const pg of this.pgs.values()) pg.watches.watcherEnded(session)
      })
    }
    this.gate.forget(session)
    this.#mapWaiters.forget(session)
    this.#sessions.forget(session)
  }

  onMessage(session: Session, message: Message): void {
    if (!this.isRunning) return
    if (message.type === 'OsdLoans' && this.gate.of(session).mayBorrow)
      return void this.loans.update(this.gate.of(session).caller, message.body)
    if (CLIENT_MESSAGES.has(message.type)) {
      this.admit(session, message.data.length, (message.body as { epoch: number }).epoch, (done) => this.#serve(session, message, done))
      return
    }
    const peer = osdOfSession(session)
    if (peer === undefined) throw new SepiolaError('EPERM', `${session.peer} is not allowed to send ${message.type} to an OSD`)
    this.#onPeer(session, peer, message)
  }

  /** Runs `run` once the local map is at least as new as the monitors' current map. */
  #whenNewest(run: () => void): void {
    const asked = this.#mon?.getVersion('osdmap')
    asked
      ?.then(({ version }) => this.#mapWaiters.at(version, () => this.guard(run)))
      .catch(logFailure(this.log, 'cannot ask the monitors for the newest epoch', isInterruption)) // the OSD is stopping
  }
  admit(session: Session, bytes: number, epoch: number, serve: (done: () => void) => void): void {
    this.gate.enter(session, bytes, (done) => this.#mapWaiters.at(epoch, () => this.guard(() => serve(done)), { session, done }))
  }
  readonly command: CephHost['command'] = (session, body) => outcomeOf(this, session, body)
  #serve(session: Session, message: Message, done: () => void): void {
    if (message.type === 'OsdOp') passClientOp(this, session, message.body, message.data, this.pace.timed(done))
    else if (message.type === 'PgList') listPg(this, session, message.body, done)
    else if (message.type === 'CopyQuery') describeCopy(this, session, message.body, done)
    else if (message.type === 'OsdCommand') runCommand(this, session, message.body, done)
  }

  #onPeer(session: Session, from: number, message: Message): void {
    switch (message.type) {
      case 'OsdPing':
        if (this.links.onPing(from, session, message.body))
          session.send('OsdPing', { ...message.body, epoch: this.epoch, reply: true, suspects: [], ...this.disk.report })
        this.disk.heard(from, message.body.roomBytes, message.body)
        this.#peers.heard(from)
        return
      case 'CopyGet':
        serveCopyGet(this, from, message.body)
        return
      case 'CopyGetReply':
        this.copies.onReply(message.body, message.data)
        return
      case 'PgLease':
        confirmLeases(this, session, from, message.body)
        return
      case 'PgLeaseAck':
        leasesConfirmed(this, from, message.body)
        return
      default:
        this.#onPgMessage(from, message)
    }
  }
  #onPgMessage(from: number, message: Message): void {
    const { epoch } = message.body as { epoch?: number }
    if (epoch === undefined) throw new SepiolaError('EINVAL', `an OSD does not accept ${message.type} messages`)
    // A malformed message throws during decoding, which closes the peer's session. A failure while handling a valid message is fatal.
    const handle = peerMessage(this, from, message)
    if (message.type === 'PgPush') this.counters.received(from, message.body.last ? 1 : 0, message.data.length)
    this.#mapWaiters.at(epoch, () => this.guard(handle))
    if (message.type === 'RepOpReply')
      for (const body of message.body.more) this.#onPgMessage(from, { ...message, body: body as typeof message.body })
  }

  sayAbsent(osd: number, pg: PgId): void {
    const readableMs = Math.ceil(Math.max(0, this.#leaseHorizon - this.env.clock.monotonic()))
    const info = infoToPb(this.lostRecords.infoOfAbsent(pg))
    this.send(osd, 'PgNotify', { epoch: this.epoch, queryEpoch: this.epoch, pg, info, readableMs })
  }
  removeStray(from: number, cid: string, epoch: number): void {
    const pg = this.pgs.get(cid)
    if (!pg || epoch < pg.core.intervalSince || from !== pg.core.now.actingPrimary) return
    if (pg.core.isActing || pg.core.now.up.includes(pg.core.whoami)) return
    this.pgs.delete(cid)
    pg.remove()
    this.#peers.update()
  }

  onConfig(values: Readonly<Record<string, string>>): void {
    this.options.configure(values, (option, why) => this.log.warn({ option, error: why }, 'ignoring an invalid option from the monitors'))
  }

  /** Returns a summary of every PG, for tests and inspection. */
  readonly dump = (): OsdDump => dumpOsd(this)
}
