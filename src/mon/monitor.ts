// The monitor daemon. Drives the Paxos core with messages, timers and disk completions, refreshes the services after each commit, and
// proposes their pending changes. Changes are proposed immediately if no round is in progress, and are otherwise batched into the next
// round.

import type { MessageName } from '../../proto/mod.ts'
import {
  EMPTY_BYTES,
  type EntityName,
  entity,
  isInterruption,
  type Logger,
  logFailure,
  MANAGER_ENTITY,
  type Options,
  parseEntity,
  SepiolaError,
  untilAborted,
} from '../base/mod.ts'
import { type Endpoint, type Env, everyUnlessResting, type TimerHandle } from '../env/mod.ts'
import { createMessenger, type Dispatcher, type Message, type Messenger, type Session } from '../msg/mod.ts'
import { majorityOf, NO_RANK, type PaxosNode } from '../paxos/mod.ts'
import { Background } from './background.ts'
import { createCephListener } from './ceph/listener.ts'
import type { Entity } from './core/auth/entities.ts'
import type { MonContext, MonPeer } from './core/common/service.ts'
import type { Services } from './core/services.ts'
import { DISK_REPORT, LowDisks } from './low-disks.ts'
import { ManagerRunner, managerIdentity } from './manager/runner.ts'
import type { ManagerProgram } from './manager/types.ts'
import { BadPaths, PATH_REPORT, PROBE_TIMEOUT_MS } from './quorum/bad-paths.ts'
import { Leadership } from './quorum/leadership.ts'
import { Members } from './quorum/members.ts'
import { type Changes, PaxosDriver } from './quorum/paxos-driver.ts'
import { Dispatch } from './requests/dispatch.ts'
import { type Caller, forwardedLog, LocalCommands, type Reply, reportRequest, trustedCaller } from './requests/local-requests.ts'
import { encodeMessage } from './requests/nested-messages.ts'
import { Proposals } from './requests/proposals.ts'
import { ServiceTicks } from './service-ticks.ts'
import { ClientSessions } from './sessions/client-sessions.ts'
import { FormatGuard } from './sessions/format-guard.ts'
import { Publisher } from './sessions/publisher.ts'
import { Subscriptions } from './sessions/subscriptions.ts'
import { issueTickets } from './sessions/tickets.ts'
import type { OpenedStore } from './store/mkfs.ts'
import type { MonStore } from './store/store.ts'
import { scrubStore } from './store-scrubber.ts'
import { Suspects } from './suspects.ts'

const TICK_MS = 1000
/** Monitors of an earlier format do not understand pings. */
const LINK_WATCH_FORMAT = 5
/** A monitor that has been out of quorum for this long closes its client sessions, so that the clients use another monitor. */
const CLOSE_SESSIONS_AFTER_MS = 2000

export interface MonitorParts extends OpenedStore {
  readonly env: Env
  readonly name: string
  readonly manager?: ManagerProgram | undefined
  readonly options: Options
  readonly log: Logger
  readonly onFatal: (error: Error) => void
}

export class MonitorDaemon {
  readonly name: string
  readonly #env: Env
  readonly #store: MonStore
  readonly #services: Services
  readonly #options: Options
  readonly #log: Logger
  readonly #onFatal: (error: Error) => void
  readonly #monSecret: Uint8Array
  readonly #members: Members
  readonly #paxos: PaxosDriver
  readonly #node: PaxosNode
  readonly #messenger: Messenger
  readonly #dispatch: Dispatch
  readonly #localCommands: LocalCommands
  readonly #subscriptions: Subscriptions
  readonly #publisher: Publisher
  readonly #background: Background
  readonly #suspects: Suspects
  readonly #manager: ManagerRunner
  readonly #clients: ClientSessions
  readonly #proposals: Proposals
  readonly #listeners: (() => void)[] = []
  readonly #cutOffListeners = new Set<() => void>()
  #ticker: TimerHandle | undefined
  #stopped = false
  readonly #leadership: Leadership
  readonly #ticks: ServiceTicks
  readonly #lowDisks: LowDisks
  readonly #badPaths: BadPaths
  readonly #formats: FormatGuard

  constructor(parts: MonitorParts) {
    const { env, store, services, options, log } = parts
    const { timers } = env
    this.name = parts.name
    this.#env = env
    this.#store = store
    this.#services = services
    this.#options = parts.options
    this.#log = log
    this.#onFatal = parts.onFatal
    this.#monSecret = parts.monSecret
    this.#lowDisks = new LowDisks(parts.name)
    this.#badPaths = new BadPaths(parts.name, (to) => this.#messenger.probe({ ...to, daemon: `mon.${to.name}` }, PROBE_TIMEOUT_MS))
    this.#formats = new FormatGuard(services, store)
    const self = entity(`mon.${parts.name}`)
    const guarded = (what: string, run: () => void): void => this.#guarded(what, run)
    const readable = (): MonContext | undefined => (!this.#stopped && this.isReadable ? this.#context() : undefined)
    services.monmap.load(store)
    this.#members = new Members({
      ...parts,
      messenger: () => this.#messenger,
      node: () => this.#node,
      step: (event) => this.#paxos.step(event),
      leadership: () => this.#leadership,
      dispatch: (request) => this.#dispatch.handle(request),
      onMonMap: () => this.#clients.sendMonMap(),
      end: (error) => this.#fatal(error, error.message),
    })
    this.#paxos = new PaxosDriver({
      env,
      log,
      store,
      config: {
        rank: this.#members.rank,
        count: this.#members.all.length,
        leaseMs: options.get('mon_lease_ms'),
        electionTimeoutMs: options.get('mon_election_timeout_ms'),
        get maxVersions() {
          return options.get('paxos_max_versions')
        },
        get watchesLinks() {
          return (services.osdmap.map?.format ?? 0) >= LINK_WATCH_FORMAT
        },
      },
      send: (to, message) => this.#members.sendPaxos(to, message),
      onChanges: (changes) => this.#onChanges(changes),
      onFatal: (error) => this.#fatal(error),
    })
    this.#node = this.#paxos.node
    this.#proposals = new Proposals({
      env,
      node: this.#node,
      services: services.all,
      isWriteable: () => !this.#stopped && this.#isWriteable(),
      context: () => this.#context(),
      propose: (value) => this.#paxos.step({ type: 'propose', value }),
      guarded,
    })
    this.#subscriptions = new Subscriptions(services.all)
    this.#publisher = new Publisher({ timers, subscriptions: this.#subscriptions, readable, guarded })
    this.#background = new Background({ timers, services: services.all, guarded, finished: () => this.#dispatch.wake() })
    services.scrub.onRound = (round) =>
      void scrubStore(store, round, this.#context(), this.#background, (state) => this.#reportScrub(state))
    const tickable = (): MonContext | undefined => (!this.#leadership.isLeading || this.#isWriteable() ? readable() : undefined)
    this.#ticks = new ServiceTicks({ timers, services, guarded, context: tickable, finished: (context) => this.#afterTicks(context) })
    this.#clients = new ClientSessions({
      env,
      subscriptions: this.#subscriptions,
      lookupKey: (name) => this.lookupKey(name),
      keyUsed: (name) => this.keyUsed(name),
      dispatch: (request) => this.#dispatch.handle(request),
      readable,
      changedMonMap: () => (services.monmap.map.epoch > 1 ? services.monmap.map : undefined),
    })
    this.#messenger = createMessenger({
      env,
      self,
      auth: {
        client: { credentialFor: async () => ({ kind: 'key', name: self, secret: this.#monSecret }) },
        server: { lookupKey: (name) => this.lookupKey(name), openTicket: () => undefined, refusal: this.#formats.refusal },
      },
      dispatcher: this.#dispatcher(),
      other: createCephListener(parts, this, this.#clients),
      options: parts.options,
      log,
    })
    this.#suspects = new Suspects({
      ...parts,
      isLeader: () => this.isLeader,
      report: (type, body) => {
        const request = reportRequest(parts.name, type, body)
        if (request) this.#dispatch.handle(request)
      },
    })
    this.#dispatch = new Dispatch(this.#dispatchHost(), services.all, log)
    this.#localCommands = new LocalCommands(`${self}/${this.#messenger.nonce}/${Math.floor(env.clock.now())}`)
    this.#manager = new ManagerRunner({ ...parts, localCommands: this.#localCommands, addr: () => this.addr, dispatch: this.#dispatch })
    this.#leadership = new Leadership({
      manager: this.#manager,
      name: parts.name,
      clock: env.clock,
      node: this.#node,
      services: services.all,
      proposals: this.#proposals,
      log,
      context: () => this.#context(),
      quorum: () => this.quorum,
      isNew: (service) => store.isEmpty(service),
      noteAlive: (rank) => this.#members.links.noteAlive(rank),
      sendMemory: (to, service, state) => this.#members.links.send(to, 'MonMemory', { service, state }),
      background: (name, work) => this.#background.add(name, work),
      requestsLostLeader: () => this.#dispatch.termEnded(),
    })
  }

  // ---- public interface

  get addr(): Endpoint {
    return this.#members.addr
  }
  /** The address on which the gRPC server should listen. */
  get grpcAddr(): Endpoint | undefined {
    return this.#members.grpcAddr
  }
  get rank(): number {
    return this.#members.rank
  }
  get isLeader(): boolean {
    return this.#leadership.isLeading
  }
  get role(): PaxosNode['role'] {
    return this.#node.role
  }
  get electionEpoch(): number {
    return this.#node.epoch
  }
  get isReadable(): boolean {
    return this.#node.isReadable(this.#env.clock.monotonic())
  }
  get quorum(): readonly string[] {
    return this.#node.quorum.map((rank) => (this.#members.all[rank] as MonPeer).name)
  }
  get services(): Services {
    return this.#services
  }
  get lastCommitted(): number {
    return this.#node.lastCommitted
  }

  /** Returns an entity's secret and capabilities. All monitors share one secret, including monitors that have not been added yet. */
  lookupKey(name: EntityName): (Entity & { secret: Uint8Array; pendingSecret?: Uint8Array | undefined }) | undefined {
    const parsed = parseEntity(name)
    if (parsed?.type === 'mon') return { key: this.#monSecret, secret: this.#monSecret, caps: { mon: 'allow *' } }
    const found = name === MANAGER_ENTITY ? managerIdentity(this.#monSecret) : this.#services.auth.entity(name)
    return found && { ...found, secret: found.key, pendingSecret: found.pendingKey }
  }

  /** Promotes an entity's pending key after the entity has authenticated with it. */
  keyUsed(name: EntityName): void {
    this.handleCommand(trustedCaller(`mon.${this.name}`), { prefix: 'auth commit-pending', entity: name }, EMPTY_BYTES).catch(
      logFailure(this.#log, 'cannot commit a pending key', isInterruption, 'EAGAIN'),
    )
  }

  /** Runs a command as if it had arrived on a session of the caller. Waits while there is no quorum, until the signal aborts. */
  handleCommand(caller: Caller, args: object, data: Uint8Array, signal?: AbortSignal): Promise<Reply> {
    const reply = new Promise<Reply>((resolve, reject) => {
      const isWithdrawn = (): boolean => signal?.aborted === true
      if (this.#stopped) reject(new SepiolaError('ESHUTDOWN', `mon.${this.name} is stopped`))
      else this.#dispatch.handle(this.#localCommands.request(caller, args, data, resolve, isWithdrawn))
    })
    return untilAborted(signal, reply)
  }

  /** @internal Calls the listener every second while this monitor is out of quorum, and the other monitors may have a quorum without it. */
  onCutOff(listener: () => void): void {
    this.#cutOffListeners.add(listener)
  }

  /** Adds a subscriber that is not a messenger session (gRPC). Uses only the session's `peer`, `send`, `pendingBytes` and `closed`. */
  subscribe(session: Session, topic: string, start: number, onetime: boolean): void {
    this.#subscriptions.subscribe(session, topic, start, onetime)
    if (this.isReadable) this.#subscriptions.pushTo(session, this.#context())
  }
  unsubscribe(session: Session): void {
    this.#subscriptions.drop(session)
  }

  // ---- start and stop

  async start(): Promise<void> {
    this.#refresh()
    await this.#messenger.listen(this.addr)
    this.#members.links.open()
    this.#leadership.start()
    this.#ticker = everyUnlessResting(this.#env, TICK_MS, () => this.#tick())
    this.#paxos.step({ type: 'start' })
  }

  async stop(): Promise<void> {
    if (this.#stopped) return
    this.#stopped = true
    const managerStopped = this.#manager.deposed()
    this.#paxos.stop()
    this.#ticker?.cancel()
    this.#background.stop()
    this.#suspects.close()
    this.#members.links.close()
    await Promise.all([this.#messenger.close(), managerStopped])
    await this.#store.close()
  }

  // ---- the Paxos core

  #fatal(error: Error, told = error.stack ?? String(error)): void {
    if (this.#stopped) return
    this.#log.error({ error: told }, `mon.${this.name} cannot continue`)
    void this.stop().catch(logFailure(this.#log, 'cannot stop the monitor after a fatal error'))
    this.#onFatal(error)
  }

  #onChanges({ role, commits, canResume: canGoOn }: Changes): void {
    if (this.#stopped) return
    if (commits) this.#refresh()
    if (role) this.#leadership.onRole()
    this.#proposals.settle()
    if (commits) this.#members.follow()
    if (this.#node.isActive && !this.#leadership.isCurrent) this.#leadership.begin()
    if (commits || canGoOn) this.#resume()
  }

  #isWriteable(): boolean {
    return this.#leadership.isCurrent && this.#node.isWriteable && this.isReadable
  }

  /** @internal Calls the listener whenever a commit or a lease may have given it work. */
  onProgress(listener: () => void): void {
    this.#listeners.push(listener)
  }

  #resume(): void {
    for (const listener of this.#listeners) listener()
    this.#publisher.changed()
    this.#dispatch.wake()
    this.#ticks.resume()
    if (this.#proposals.hasPending()) this.#proposals.soon()
  }

  /** Logs and isolates a failure of one request or service. Not used for refreshes or proposals, where monitors must not diverge. */
  #guarded(what: string, run: () => void): void {
    try {
      run()
    } catch (error) {
      this.#log.error({ error: (error as Error).stack ?? String(error) }, `${what} failed`)
    }
  }

  #refresh(): void {
    const context = this.#context()
    for (const service of this.#services.all) service.refresh(this.#store, context)
    this.#formats.refresh()
    this.#clients.checkKeys()
    this.#options.configure(this.#services.config.valuesFor(`mon.${this.name}`), (option, why) =>
      this.#log.warn({ option, error: why }, 'ignoring an invalid option in the central configuration'),
    )
  }

  // ---- periodic work

  #tick(): void {
    if (this.#stopped) return
    this.#members.tick()
    this.#reportDisk()
    this.#reportPaths()
    const { outSince } = this.#leadership
    if (outSince !== undefined && this.#env.clock.monotonic() - outSince > CLOSE_SESSIONS_AFTER_MS) {
      this.#clients.closeAll()
      const { all, links } = this.#members
      if (all.length - 1 - links.dead.length >= majorityOf(all.length)) for (const listener of this.#cutOffListeners) listener()
      return
    }
    if (!this.isReadable) return
    this.#dispatch.wake()
    this.#publisher.tick()
    this.#ticks.begin()
    if (!this.#leadership.isLeading) this.#sendLog()
  }

  /** Also runs out of quorum, because a full disk can be the cause. */
  #reportDisk(): void {
    const state = this.#lowDisks.tick(this.#store.freeBytes, this.#env.clock.monotonic())
    if (!state) return
    for (const { name, rank } of this.#members.all) {
      if (name !== this.name) this.#members.links.send(rank, 'MonMemory', { service: DISK_REPORT, state })
    }
  }

  #reportPaths(): void {
    const { badLinks } = this.#node
    const peers = this.#members.all.filter(({ name }) => name !== this.name)
    const unusable = peers.filter(({ rank }) => badLinks.includes(rank))
    const state = this.#badPaths.tick(unusable, this.#env.clock.monotonic())
    if (!state) return
    // A report that waits in a bad link would be out of date when it arrives.
    for (const { rank } of peers) if (!badLinks.includes(rank)) this.#members.links.send(rank, 'MonMemory', { service: PATH_REPORT, state })
  }

  #reportScrub(state: Uint8Array): void {
    if (this.isLeader) this.#services.scrub.importMemory(state)
    else this.#members.links.send(this.#node.leader ?? NO_RANK, 'MonMemory', { service: 'scrub', state })
  }

  #afterTicks(context: MonContext): void {
    if (this.#leadership.isLeading) this.#suspects.checkBeacons(context)
    this.#background.resume()
    if (this.#proposals.hasPending()) this.#proposals.soon()
  }

  /** Sends a peon's cluster log entries to the leader. */
  #sendLog(): void {
    const forward = forwardedLog(this.name, this.#services.log.takeOutgoing())
    if (forward && this.#node.leader !== undefined) this.#members.links.send(this.#node.leader, 'MonForward', forward)
  }

  #context(): MonContext {
    const [env, node] = [this.#env, this.#node]
    return {
      nowMs: env.clock.now(),
      isClockMoved: env.clock.isMoved,
      monotonicMs: env.clock.monotonic(),
      name: this.name,
      machine: env.machine ?? {},
      fsid: this.#services.monmap.map.fsid,
      isLeader: this.#leadership.isLeading,
      leader: node.leader === undefined ? undefined : this.#members.all[node.leader]?.name,
      quorum: this.quorum,
      mons: this.#members.all,
      lowDisks: this.#lowDisks.freeBytes,
      badPaths: () => this.#badPaths.toRunning(this.quorum),
      monmapEpoch: this.#services.monmap.map.epoch,
      electionEpoch: node.epoch,
      quorumSinceMs: this.#leadership.quorumSinceMs,
      options: this.#options,
      log: this.#log,
      randomBytes: (length) => env.random.bytes(length),
      clog: (level, text, channel = 'cluster') => this.#services.log.add(`mon.${this.name}`, level, text, channel, env.clock.now()),
    }
  }

  // ---- sessions

  #dispatcher(): Dispatcher {
    return {
      onMessage: (session, message) => this.#onMessage(session, message),
      onConnect: (session) => {
        this.#formats.opened(session)
        if (this.#members.isMonitor(session)) this.#members.onConnect(session)
        else this.#clients.opened(session)
      },
      onReset: (session, reason) => {
        this.#suspects.sessionClosed(session.peer, this.#subscriptions.topicsOf(session).length > 0)
        this.#clients.ended(session)
        if (this.#members.isMonitor(session)) this.#members.onReset(session, reason)
      },
      onRefused: (session) => this.#members.links.onRefused(session),
    }
  }

  #onMessage(session: Session, message: Message): void {
    if (this.#stopped || this.#formats.refuses(session, message)) return
    if (!this.#members.isMonitor(session)) this.#clients.handle(session, message)
    else if (!this.#members.handle(session, message)) this.#onPeerMessage(this.#members.links.rankOf(session), message)
  }

  #onPeerMessage(rank: number | undefined, message: Message): void {
    // Sent before the monitor was removed.
    if (rank === undefined) return
    switch (message.type) {
      case 'MonForward':
        for (const to of message.body.relayTo) this.#toPeer(to, 'MonForward', { ...message.body, relayTo: [] }, message.data)
        this.#dispatch.onForward(message.body, message.data, (type, body, data) => this.#toPeer(rank, type, body, data))
        return
      case 'MonForwardReply':
        this.#dispatch.onForwardReply(message.body, message.data)
        return
      case 'MonRoute':
        this.#clients.deliver(entity(message.body.to), message.body.type, message.body.body, message.data)
        return
      case 'MonMemory': {
        const { service: name, state } = message.body
        const sender = this.#members.all[rank]
        if (name === PATH_REPORT) this.#badPaths.receive(state, this.#env.clock.monotonic())
        if (name === DISK_REPORT && sender) this.#lowDisks.receive(sender.name, state, this.#env.clock.monotonic())
        this.#services.all.find((service) => service.name === name)?.importMemory?.(state, this.#context())
        return
      }
      default:
        throw new SepiolaError('EINVAL', `unexpected ${message.type} message from another monitor`)
    }
  }

  #toPeer(rank: number, type: MessageName, body: object, data: Uint8Array): void {
    this.#members.links.send(rank, type, body, data.length > 0 ? [data] : undefined)
  }

  /** Two members of a quorum need not reach each other, but both reach the leader, which then passes the report on. */
  #broadcast(body: object, data: Uint8Array): void {
    const { quorum, leader, badLinks, config } = this.#node
    const others = quorum.filter((rank) => rank !== config.rank)
    const relayTo = this.isLeader ? [] : others.filter((rank) => rank !== leader && badLinks.includes(rank))
    for (const rank of others) {
      if (!relayTo.includes(rank)) this.#toPeer(rank, 'MonForward', rank === leader ? { ...body, relayTo } : body, data)
    }
  }

  #dispatchHost(): ConstructorParameters<typeof Dispatch>[0] {
    const daemon = this
    const toQuorum = (type: MessageName, body: object, data: Uint8Array): void => {
      for (const rank of this.#node.quorum) if (rank !== this.#node.config.rank) this.#toPeer(rank, type, body, data)
    }
    return {
      get isInQuorum() {
        return daemon.#node.quorum.length > 0
      },
      get isLeader() {
        return daemon.#node.role === 'leader'
      },
      get isReadable() {
        return daemon.isReadable
      },
      get isWriteable() {
        return daemon.#isWriteable()
      },
      context: () => this.#context(),
      deadRanks: () => this.#members.links.dead,
      answers: this.#services.answers,
      managerCommands: this.#services.manager?.commands ?? [],
      toManager: (...given) => this.#manager.run(...given),
      changed: (waiter) => {
        if (waiter) this.#proposals.wait(waiter)
        this.#proposals.soon()
      },
      hasPending: () => this.#proposals.hasPending(),
      soon: (run) => this.#env.timers.soon(() => void (this.#stopped || run())),
      startedWork: () => this.#background.resume(),
      sessions: this.#clients,
      toLeader: (type, body, data) => {
        if (this.#node.leader !== undefined) this.#toPeer(this.#node.leader, type, body, data)
      },
      broadcast: (body, data) => this.#broadcast(body, data),
      route: (to, type, body, data) => {
        const encoded = encodeMessage(type, body)
        if (!this.#clients.deliver(to, encoded.type, encoded.body, data)) toQuorum('MonRoute', { to, ...encoded }, data)
      },
      tickets: (who, tid, services) =>
        issueTickets(this.#env, this.#services, who, this.lookupKey(who.name), { tid, services }, this.#options),
      versions: (topic) => this.#subscriptions.service(topic)?.versions?.(topic),
    }
  }
}
