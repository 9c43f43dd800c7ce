// The request dispatcher, for commands, reports and queries from clients and daemons. Reads run on any monitor that holds a lease. Writes
// are forwarded to the leader, run between Paxos rounds, and are answered after their commit. A request that cannot run yet waits.
// A request interrupted by a leader change is dispatched again under the next leader. If its change was committed in the meantime, a
// command returns its first result (core/cluster/command-results.ts).
import type { MessageName, pb } from '../../../proto/mod.ts'
import { causedBy, causesOf } from '../../base/causes.ts'
import {
  EMPTY_BYTES,
  type EntityName,
  errno,
  type Logger,
  negativeErrno,
  OsdCaps,
  parseCommandJson,
  parseEntity,
  SepiolaError,
  utf8,
} from '../../base/mod.ts'
import type { Message } from '../../msg/mod.ts'
import {
  capsForFileSystem,
  type MonCaps,
  mayAll,
  mayRead,
  mayReport,
  mayRun,
  maySeeFileSystem,
  parseMonCaps,
  topicService,
} from '../core/auth/caps.ts'
import { auditedCommand } from '../core/cluster/audit.ts'
import type { CommandId, CommandResultService } from '../core/cluster/command-results.ts'
import { checkArguments } from '../core/common/command-line.ts'
import type { Command, CommandRequest, CommandResult, DaemonMessage, DaemonReply, MonContext, MonService } from '../core/common/service.ts'
import { isToManager, mgrVerdict, permittedRequest } from '../core/manager/access.ts'
import type { ManagerCommand, ManagerReply, ManagerRequest } from '../core/manager/types.ts'
import { withCephCode } from './ceph-codes.ts'
import { decodeMessage, encodeMessage } from './nested-messages.ts'
import type { Waiter } from './proposals.ts'
import { type SessionTable, tellCommands } from './tell-commands.ts'
import { IgnoredArguments, misleadingArgument } from './unknown-arguments.ts'
import { WaitingRequests } from './waiting-requests.ts'

/** The source of a request: a local session, a peon acting for one of its sessions, or the gRPC service. */
export interface Requester {
  readonly name: EntityName
  readonly caps: Readonly<Record<string, string>>
  readonly nonce: number
  /** The key with which the requester authenticated to this monitor. */
  readonly secret: Uint8Array | undefined
  /** The requester's host. Undefined for a monitor. */
  readonly host: string | undefined
  /** True for a requester on this monitor, which then broadcasts the messages that every monitor handles. */
  readonly isLocal: boolean
  /** True for a daemon that shares this monitor's process. */
  readonly isInProcess?: boolean | undefined
  readonly closed: boolean
  /** Returns false if the requester's key has been removed or replaced. The requester then ends its command without a reply. */
  confirmKey?: (() => boolean) | undefined
  send(type: MessageName, body: object, data?: Uint8Array): void
  /** Called after the last reply to a request. */
  done(): void
}
export interface Request {
  readonly requester: Requester
  readonly message: Message
}

export interface DispatchHost {
  readonly isInQuorum: boolean
  readonly isLeader: boolean
  readonly isReadable: boolean
  /** True on the leader if its lease is valid and no round is in progress. */
  readonly isWriteable: boolean
  /** The ranks of the monitors that are known not to be running. */
  deadRanks(): readonly number[]
  readonly answers: Pick<CommandResultService, 'find' | 'once'>
  readonly managerCommands: readonly ManagerCommand[]
  /** Leader only. Calls `done` with the manager's reply, or `interrupted` if the term ends first. */
  toManager(request: ManagerRequest, id: string | undefined, done: (reply: ManagerReply) => void, interrupted: () => void): void
  context(): MonContext
  /** Schedules a proposal of any pending changes. `waiter` is notified when they are committed, or when the term ends first. */
  changed(waiter?: Waiter): void
  hasPending(): boolean
  /** Calls back in a later turn, unless the monitor has stopped. */
  soon(run: () => void): void
  /** Called when a service may have started background work. */
  startedWork(): void
  readonly sessions: SessionTable
  toLeader(type: MessageName, body: object, data: Uint8Array): void
  /** Sends a MonForward to the other members of the quorum. */
  broadcast(body: object, data: Uint8Array): void
  /** Sends a message to an entity's sessions on this or another monitor. */
  route(to: EntityName, type: MessageName, body: object, data: Uint8Array): void
  tickets(requester: Requester, tid: number, services: readonly string[]): object | undefined
  versions(topic: string): { newest: number; oldest: number } | undefined
}

const FORWARDED_MAX = 10_000
const REQUEST_CHARS_MAX = 64
const ECHO_BYTES_MAX = 16 << 10
// Reports whose `osd` field must match the sender. Other OSD reports are about a different OSD.
const OSD_SELF_REPORTS: ReadonlySet<string> = new Set([
  'OsdBoot',
  'OsdBeacon',
  'OsdAlive',
  'OsdMapOffer',
  'OsdPgTemp',
  'OsdPgReadyToMerge',
  'OsdMarkMeDown',
  'PgStats',
])
const OPEN_TO_ALL: ReadonlySet<string> = new Set(['ClusterLog'])

/** The number of lease periods for which a request waits. */
const QUORUM_WAIT_LEASES = 5

/**
 * Postpones a refusal that may be caused by a late monitor. A monitor that is busy during an election misses the quorum, and rejoins it a
 * moment later. Without the wait, a command such as `mon remove` would be refused although every monitor is running.
 */
class QuorumWait {
  readonly #deadRanks: () => readonly number[]
  /** When each request was first postponed. */
  readonly #since = new WeakMap<object, number>()

  /** @param deadRanks returns the monitors that are known not to be running. No request waits for them. */
  constructor(deadRanks: () => readonly number[]) {
    this.#deadRanks = deadRanks
  }

  /** Returns true if the result must be discarded, and the request must run again later. */
  postpones(request: object, command: Command, { rc }: CommandResult, { mons, quorum, monotonicMs, options }: MonContext): boolean {
    if (!command.countsQuorum || rc !== -errno.EBUSY) return false
    const dead = this.#deadRanks()
    if (mons.every(({ name, rank }) => quorum.includes(name) || dead.includes(rank))) return false
    const since = this.#since.get(request) ?? monotonicMs
    this.#since.set(request, since)
    return monotonicMs - since < QUORUM_WAIT_LEASES * options.get('mon_lease_ms')
  }
}

export class Dispatch {
  readonly #host: DispatchHost
  readonly #log: Logger
  readonly #commands: ReadonlyMap<string, Command>
  /** The `tell` commands, which this monitor answers itself. */
  readonly #own: ReadonlyMap<string, Command>
  readonly #handlers = new Map<MessageName, { service: MonService; everywhere: boolean }>()
  readonly #blocks: (work: string) => string | undefined
  readonly #quorumWait = new QuorumWait(() => this.#host.deadRanks())
  readonly #ignored: IgnoredArguments
  readonly #services: readonly MonService[]
  /** The tests that a command waits for, from its first attempt. */
  readonly #readiness = new WeakMap<Request, (() => boolean)[]>()
  readonly #admitted = new WeakSet<Request>()
  readonly #waiting = new WaitingRequests<Request>(
    (request) => this.#guarded(request, () => this.#handleNow(request)),
    (run) => this.#host.soon(run),
  )
  readonly #forwarded = new Map<number, Request>()
  #tid = 0

  constructor(host: DispatchHost, services: readonly MonService[], log: Logger) {
    this.#host = host
    this.#log = log
    this.#services = services
    this.#ignored = new IgnoredArguments(log)
    const blockers = services.filter((service) => service.blocks)
    this.#blocks = (work) => blockers.map((service) => service.blocks?.(work)).find(Boolean)
    this.#commands = new Map(services.flatMap((s) => s.commands ?? []).map((c) => [c.prefix, c]))
    this.#own = new Map(tellCommands(services, host.sessions).map((c) => [c.prefix, c]))
    for (const service of services) {
      for (const type of service.messages ?? [])
        this.#handlers.set(type, { service, everywhere: service.everywhere?.includes(type) ?? false })
    }
  }

  /** @throws SepiolaError for a message that the client is not allowed to send. Its session is then closed. */
  handle(request: Request): void {
    if (!this.#waiting.queueBehindWoken(request)) this.#handleNow(request)
  }
  #handleNow(request: Request): void {
    if (request.requester.closed) return
    const { message, requester } = request
    switch (message.type) {
      case 'MonCommand':
        this.#command(request, message.body)
        return
      case 'MonGetVersion':
        this.#getVersion(request, message.body)
        return
      case 'AuthGetTickets': {
        const reply = this.#host.isReadable ? this.#host.tickets(requester, message.body.tid, message.body.services) : undefined
        if (!reply) return void this.#wait(request)
        requester.send('AuthTickets', reply)
        requester.done()
        return
      }
      default:
        this.#report(request)
    }
  }

  /** Retries the waiting requests after a change of lease, leader or round, and every second. */
  wake(): void {
    this.#waiting.wake()
  }

  /** Requeues the requests that were forwarded to the old leader. Drops requests from other monitors, which requeue them themselves. */
  termEnded(): void {
    this.#waiting.replace(({ requester }) => requester.isLocal, this.#forwarded.values())
    this.#forwarded.clear()
  }

  #guarded(request: Request, run: () => void): void {
    try {
      run()
    } catch (error) {
      this.#log.warn({ from: request.requester.name, type: request.message.type, error: String(error) }, 'a request failed')
      request.requester.done()
    }
  }

  #wait(request: Request): void {
    if (this.#waiting.add(request)) return
    if (request.message.type === 'MonCommand') {
      this.#reply(request.requester, request.message.body.tid, {
        rc: negativeErrno('EBUSY'),
        outs: 'the monitor has too many waiting requests; try again later',
        out: '',
      })
    }
    request.requester.done()
  }

  #retry(request: Request): void {
    if (request.requester.isLocal) this.#wait(request)
  }

  #forward(request: Request): void {
    if (this.#forwarded.size >= FORWARDED_MAX || !request.requester.isLocal) return void this.#wait(request)
    const tid = ++this.#tid
    this.#forwarded.set(tid, request)
    this.#host.toLeader('MonForward', this.#envelope(request, tid, false), request.message.data)
  }

  #envelope({ requester, message }: Request, tid: number, everywhere: boolean): object {
    const { name: from, host } = requester
    return { tid, from, caps: { ...requester.caps }, host, ...encodeMessage(message.type, message.body), everywhere }
  }

  // ---- between monitors

  /** Handles a request that another monitor forwards from one of its sessions. */
  onForward(
    m: ReturnType<typeof pb.MonForward.decode>,
    data: Uint8Array,
    reply: (type: MessageName, body: object, data: Uint8Array) => void,
  ): void {
    const name = parseEntity(m.from)?.name
    const message = decodeMessage(m.type, m.body, data)
    if (!name || !message) return
    const tell = (fields: object, bytes: Uint8Array): void => {
      if (m.tid > 0) reply('MonForwardReply', { tid: m.tid, ...fields }, bytes)
    }
    const requester: Requester = {
      name,
      caps: m.caps,
      nonce: 0,
      secret: undefined,
      host: m.host || undefined,
      isLocal: false,
      closed: false,
      send: (type, body, bytes = EMPTY_BYTES) => tell(encodeMessage(type, body), bytes),
      done: () => tell({ end: true }, EMPTY_BYTES),
    }
    const request = { requester, message }
    if (!m.everywhere && !this.#host.isLeader) tell({ retry: true, end: true }, EMPTY_BYTES)
    // A broadcast is not repeated, so it must not wait in a queue that a change of leader empties.
    else if (m.everywhere) this.#guarded(request, () => this.#handleNow(request))
    else this.#guarded(request, () => this.handle(request))
  }

  onForwardReply(m: ReturnType<typeof pb.MonForwardReply.decode>, data: Uint8Array): void {
    const request = this.#forwarded.get(m.tid)
    if (!request) return
    if (m.end) this.#forwarded.delete(m.tid)
    if (m.retry) return void this.#wait(request)
    if (m.end) return void request.requester.done()
    const message = decodeMessage(m.type, m.body, data)
    if (message && !request.requester.closed) request.requester.send(message.type, message.body, message.data)
  }

  // ---- reports

  #report(request: Request): void {
    const { requester, message } = request
    const handler = this.#handlers.get(message.type)
    if (!handler || !this.#mayReport(requester, message)) {
      throw new SepiolaError('EACCES', `${requester.name} is not allowed to send ${message.type}`)
    }
    if (this.#blocks(message.type)) requester.done()
    else if (handler.everywhere) {
      // A broadcast is not repeated, so it is applied during an election too. It changes only this monitor's memory.
      if (requester.isLocal) {
        if (!this.#host.isInQuorum) return void this.#wait(request)
        this.#host.broadcast(this.#envelope(request, 0, true), message.data)
      }
      this.#run(request, handler.service)
    } else if (this.#host.isWriteable) this.#run(request, handler.service)
    else if (this.#host.isInQuorum && !this.#host.isLeader) this.#forward(request)
    else this.#wait(request)
  }

  #mayReport(requester: Requester, message: Message): boolean {
    const who = parseEntity(requester.name)
    const caps = parseMonCaps(requester.caps['mon'])
    if (!who || !caps) return false
    if (OPEN_TO_ALL.has(message.type)) return who.type !== 'client' || mayAll(caps, requester)
    if (message.type === 'ServiceBeacon') return mayRead(caps, requester, 'mgr')
    if (message.type === 'ClientPath' || message.type === 'ClientWait') return mayRead(caps, requester, 'osd')
    if (!mayReport(caps, who.type, requester)) return false
    if (message.type === 'MdsBeacon') return requester.name === `mds.${message.body.name}`
    // Monitors also report the failures that they detect.
    if (message.type === 'MdsFailure') return who.type === 'mds' || who.type === 'mon'
    if (message.type === 'OsdFailure') return who.type === 'osd' || who.type === 'mon'
    if (message.type === 'MonJoin') return who.type === 'mon'
    if (!OSD_SELF_REPORTS.has(message.type)) return who.type === 'osd'
    return requester.name === `osd.${(message.body as { osd?: number }).osd}`
  }

  #run(request: Request, service: MonService): void {
    const { requester, message } = request
    const replies = service.handle?.({ ...message, from: requester.name } as DaemonMessage, this.#host.context()) ?? []
    this.#send(
      requester,
      replies.filter((r) => !r.afterCommit),
    )
    this.#finish(request, () =>
      this.#send(
        requester,
        replies.filter((r) => r.afterCommit),
      ),
    )
  }

  /** Calls `last` once all pending changes are committed. If the term ends first, the request is run again. */
  #finish(request: Request, last: () => void): void {
    const end = (): void => {
      if (!request.requester.closed) last()
      request.requester.done()
    }
    if (!this.#host.isLeader || !this.#host.hasPending()) {
      end()
      return
    }
    this.#host.changed({ committed: end, failed: () => this.#retry(request) })
  }

  #send(requester: Requester, replies: readonly DaemonReply[]): void {
    for (const { to, type, body, data = EMPTY_BYTES } of replies) {
      if (to === undefined) requester.send(type, body, data)
      else this.#host.route(to, type, body, data)
    }
  }

  // ---- queries and commands

  #getVersion(request: Request, { tid, what }: { tid: number; what: string }): void {
    const { requester, message } = request
    if (!this.#host.isReadable) return void this.#wait(request)
    const caps = parseMonCaps(requester.caps['mon'])
    const versions = this.#host.versions(what)
    // A client pads its query to test whether large packets pass, so the reply is as large.
    const reply = (body: object): void => requester.send('MonGetVersionReply', { tid, ...body }, message.data.slice(0, ECHO_BYTES_MAX))
    if (!caps || !mayRead(caps, requester, topicService(what))) reply({ rc: negativeErrno('EACCES') })
    else if (!versions) reply({ rc: negativeErrno('EINVAL') })
    else reply({ version: versions.newest, oldest: versions.oldest, rc: 0 })
    requester.done()
  }

  #reply(requester: Requester, tid: number, { rc, outs, out }: CommandResult): void {
    if (!requester.closed) requester.send('MonCommandReply', { tid, rc, outs }, typeof out === 'string' ? utf8(out) : out)
    requester.done()
  }

  #command(request: Request, body: pb.MonCommand): void {
    const { tid, cmd, tell } = body
    const { requester, message } = request
    const refuse = (code: keyof typeof errno, outs: string): void => this.#reply(requester, tid, { rc: negativeErrno(code), outs, out: '' })
    const args = parseArguments(cmd)
    if (typeof args === 'string') return void refuse('EINVAL', args)
    const command = (tell ? this.#own : this.#commands).get(args.prefix)
    const ofManager = command || tell ? undefined : this.#host.managerCommands.find(({ prefix }) => prefix === args.prefix)
    if (!tell && (command || ofManager) && !this.#admits(request)) return
    if (ofManager) return void this.#managerCommand(request, body, ofManager, args)
    if (!command) {
      refuse('EINVAL', tell ? `unknown command prefix ${args.prefix}` : `command not known: '${args.prefix}'`)
      return
    }
    const caps = parseMonCaps(requester.caps['mon'])
    const isOpen = (): boolean => command.isOpenTo?.(new OsdCaps(requester.caps['osd'] ?? ''), args, requester.host) === true
    const verdict = tell ? undefined : mgrVerdict(requester, args, command.permission, isToManager(body.cephRequest))
    if (!caps || !(verdict ?? (mayRun(caps, command, { args, host: requester.host, who: requester.name }) || isOpen()))) {
      refuse('EACCES', `access denied: ${requester.name} does not have permission to run '${command.prefix}'`)
      return
    }
    const problem = checkArguments(command, args) ?? misleadingArgument(command, args)
    if (problem) {
      refuse('EINVAL', problem)
      return
    }
    if (tell) {
      this.#reply(requester, tid, runCommand(command, { args, data: message.data, who: requester.name }, this.#host.context()))
      return
    }
    const blocked = command.permission === 'rw' && this.#blocks(command.prefix)
    if (blocked) return void refuse('EAGAIN', blocked)
    if (!this.#defers(request, command)) this.#execute(request, body, command, args, caps)
  }

  /**
   * Keys and capabilities are replicated state, so a command waits for a lease before they are checked. It is admitted only once, because
   * it may itself replace the key. A forwarded command has been admitted by its peon.
   */
  #admits(request: Request): boolean {
    const { requester } = request
    if (!requester.isLocal || this.#admitted.has(request)) return true
    if (!this.#host.isReadable) this.#wait(request)
    else if (requester.confirmKey?.() === false) requester.done()
    else this.#admitted.add(request)
    return this.#admitted.has(request)
  }

  /** Queues or forwards a command that this monitor cannot run now, and returns whether it did. */
  #defers(request: Request, command: Command): boolean {
    const host = this.#host
    const isWrite = command.permission === 'rw'
    if (!host.isInQuorum) this.#wait(request)
    else if ((isWrite || command.leader) && !host.isLeader) this.#forward(request)
    else if (!(isWrite ? host.isWriteable : host.isReadable) || !this.#isReady(request, command)) this.#wait(request)
    else return false
    return true
  }

  /** Runs a permitted command. If it changed anything, the reply waits for the commit. */
  #execute(request: Request, body: pb.MonCommand, command: Command, args: CommandRequest['args'], caps: MonCaps): void {
    const { requester, message } = request
    const context = this.#host.context()
    const access = { args, host: requester.host, who: requester.name }
    const rights: Pick<CommandRequest, 'may' | 'maySeeFs' | 'mayRunOnFs'> = {
      may: (prefix) => mayRun(caps, { prefix, permission: 'rw' }, access),
      maySeeFs: (fsName) => maySeeFileSystem(caps, fsName, access),
      mayRunOnFs: (fsName) => !caps.grants.some((grant) => grant.fsName) || mayRun(capsForFileSystem(caps, fsName), command, access),
    }
    const run = (): CommandResult | undefined => {
      const commandRequest = { data: message.data, who: requester.name, speaksCeph: body.cephRequest !== '', ...rights }
      const result = this.#ignored.during(command, args, (args) => runCommand(command, { ...commandRequest, args }, context))
      if (this.#quorumWait.postpones(request, command, result, context)) return undefined
      if (command.permission === 'rw' && result.rc === 0)
        context.clog('info', `from='${requester.name}' cmd=${auditedCommand(args)}: dispatch`, 'audit')
      this.#send(requester, result.send ?? [])
      return commandRequest.speaksCeph ? withCephCode(command.prefix, result) : result
    }
    const id = command.permission === 'rw' ? commandId(requester.name, body, command.prefix) : undefined
    const result = id ? this.#host.answers.once(id, run) : run()
    if (!result) return void this.#wait(request)
    const answer = (): void => this.#reply(requester, body.tid, result)
    if (command.permission === 'rw' && result.afterCommit && this.#host.hasPending()) {
      this.#host.changed({ committed: answer, failed: () => this.#retry(request) })
    } else {
      answer()
      if (this.#host.isLeader) this.#host.changed()
    }
  }

  #isReady(request: Request, { prefix }: Command): boolean {
    const tests = this.#readiness.get(request) ?? this.#services.flatMap((service) => service.readiness?.(prefix) ?? [])
    this.#readiness.set(request, tests)
    const isReady = tests.every((test) => test())
    this.#host.startedWork()
    return isReady
  }

  /**
   * The manager runs with the leader. Its changes are not committed together with its result, so the start of a write command is committed
   * first. If a change of leader interrupts the command, the next manager runs it again and knows that it may find its own work.
   */
  #managerCommand(request: Request, body: pb.MonCommand, command: ManagerCommand, args: CommandRequest['args']): void {
    const { requester } = request
    const permitted = permittedRequest(requester, command, args, isToManager(body.cephRequest))
    if (!permitted) {
      const outs = `access denied: does your client key have mgr caps? ${requester.name} does not have permission to run '${command.prefix}'`
      return void this.#reply(requester, body.tid, { rc: negativeErrno('EACCES'), outs, out: '' })
    }
    if (this.#host.isInQuorum && !this.#host.isLeader) return void this.#forward(request)
    if (!this.#host.isWriteable) return void this.#wait(request)
    const { answers } = this.#host
    const anyId = commandId(requester.name, body, command.prefix)
    const id = command.permission === 'rw' ? anyId : undefined
    const answer = (result: CommandResult): void => this.#reply(requester, body.tid, result)
    const retry = (): void => this.#retry(request)
    const done = (reply: ManagerReply): void => {
      if (id) answers.once(id, () => reply)
      if (command.permission === 'rw' && reply.rc === 0)
        this.#host.context().clog('info', `from='${requester.name}' cmd=${auditedCommand(args)}: finished`, 'audit')
      if (id) this.#host.changed()
      answer(reply)
    }
    const run = (isRepeated: boolean): void => this.#host.toManager({ ...permitted, isRepeated }, anyId?.request, done, retry)
    if (!id) return void run(false)
    const stored = answers.find(id)
    if (stored) return void answer(stored)
    const startId = { ...id, request: `${id.request} started` }
    const isRepeated = answers.find(startId) !== undefined
    const start = answers.once(startId, () => ({ rc: 0, outs: '', out: '' }))
    if (start.rc < 0) answer(start)
    else this.#host.changed({ committed: () => (this.#host.isLeader ? run(isRepeated) : retry()), failed: retry })
  }
}

/** Returns an id that stays the same when a command is resent, or undefined if the client sends no session id. */
function commandId(who: EntityName, { session, cephRequest, tid, oldestTid }: pb.MonCommand, prefix: string): CommandId | undefined {
  if (cephRequest !== '') {
    // The global id, a slash, and the request's own id.
    const id = cephRequest.slice(0, REQUEST_CHARS_MAX)
    return { request: `${who} ${id} ${prefix}`, client: `${who} ${id.split('/', 1)[0]}`, tid: 0, oldestTid: 0 }
  }
  if (session === '') return undefined
  const client = `${who} ${session.slice(-REQUEST_CHARS_MAX)}`
  return { request: `${client} ${tid} ${prefix}`, client, tid, oldestTid: Math.min(oldestTid, tid) }
}

function runCommand(command: Command, request: CommandRequest, context: MonContext): CommandResult {
  try {
    return command.run(request, context)
  } catch (error) {
    if (error instanceof SepiolaError) return causedBy({ rc: negativeErrno(error.code), outs: error.message, out: '' }, ...causesOf(error))
    context.log.error({ command: command.prefix, error: (error as Error).stack ?? String(error) }, 'a command failed')
    return { rc: negativeErrno('EINVAL'), outs: `internal error in '${command.prefix}': ${(error as Error).message}`, out: '' }
  }
}

const isText = (value: unknown): boolean =>
  typeof value === 'string'
    ? value.isWellFormed()
    : typeof value !== 'object' || value === null || Object.entries(value).flat().every(isText)

/** Returns a command's arguments, or the reason why they are invalid. */
function parseArguments(json: string): CommandRequest['args'] | string {
  let args: CommandRequest['args']
  try {
    args = parseCommandJson(json)
  } catch (error) {
    return (error as Error).message
  }
  // In JSON, an unpaired surrogate can be hidden in an escape sequence.
  const isWellFormed = json.isWellFormed() && (!json.includes('\\u') || isText(args))
  return isWellFormed ? args : 'an argument is not well-formed Unicode: it contains an unpaired surrogate'
}
