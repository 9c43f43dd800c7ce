// The monitor port on Ceph's protocol: subscriptions, and requests that are sent again on each new session until a reply arrives.
import { type Chunks, errno, isInterruption, logFailure, SepiolaError } from '../../base/mod.ts'
import { type DialledSession, monMapTable } from '../../ceph/client.ts'
import { AddrKind, decode, encode, type Input, msOf } from '../../ceph/encoding/mod.ts'
import * as ceph from '../../ceph/mod.ts'
import { type Endpoint, withDeadline } from '../../env/mod.ts'
import { ANY_HOST, type OSDMap } from '../../maps/mod.ts'
import { monitorDeadline } from '../../msg/monclient/deadline.ts'
import { limitedCall } from '../call-limits.ts'
import type { MonitorEvents, MonitorPort } from '../ports/monitors.ts'
import type { ClientInstance } from '../ports/ports.ts'
import { noMonitor, tellResultOf } from '../ports/tell-result.ts'
import type { CallOptions, CommandResult, TellResult } from '../types.ts'
import type { CephAccess } from './access.ts'
import { type CommandHost, commandText, runCommand } from './commands.ts'
import { MonSession } from './mon-session.ts'
import { entityName } from './names.ts'
import { OsdMaps } from './osd-maps.ts'

const FIRST_MAP_WAIT_MS = 500
const LOG_TOPIC = 'log-info'
const LOG_LEVELS = ['debug', 'info', 'sec', 'warn', 'error']
const REPLY_TYPES: ReadonlySet<number> = new Set([ceph.MON_COMMAND_ACK.type, ceph.POOL_OP_REPLY.type, ceph.COMMAND_REPLY.type])

interface PendingRequest {
  send(session: DialledSession): void
  resolve(reply: ceph.CephMessage): void
  reject(reason: unknown): void
}

export class CephMonitors implements MonitorPort, CommandHost {
  readonly session: MonSession
  readonly maps: OsdMaps
  readonly #instance: ClientInstance
  readonly #events: MonitorEvents
  readonly #requests = new Map<number, PendingRequest>()
  readonly #mapWaiters = new Set<() => void>()
  #lastTid = 0
  #fsid = ''
  #monitors = new Map<string, Endpoint>()
  /** The next version of the cluster log, or undefined if the log is not wanted. */
  #logFrom: number | undefined
  /** Fails `start` while it is pending. */
  #failStart: ((reason: unknown) => void) | undefined
  #stopped: SepiolaError | undefined

  constructor(instance: ClientInstance, access: CephAccess, events: MonitorEvents) {
    this.#instance = instance
    this.#events = events
    this.maps = new OsdMaps(events)
    this.session = new MonSession(instance, access, {
      onOpen: (session) => this.#begin(session),
      onMessage: (message) => this.#take(message),
      onRefused: (error) => this.#failAll(error),
    })
  }

  get globalId(): number {
    return this.session.credentials.globalId
  }
  get host(): string {
    return this.session.address.host ?? ANY_HOST
  }

  start({ signal, timeoutMs }: Parameters<MonitorPort['start']>[0]): Promise<void> {
    const { timers } = this.#instance.env
    const describe = (): string => this.#timeoutMessage('timed out connecting to the monitors')
    return this.#exchange<void>(timeoutMs, signal, describe, (resolve, reject) => {
      this.#failStart = reject
      this.session.search()
      void this.#mapAtLeast(1).then(() => resolve(), reject)
      // Monitors silently ignore a subscription that lacks permission, so a command after a delay retrieves the error.
      const probe = timers.every(FIRST_MAP_WAIT_MS, () => {
        if (this.#fsid === '') return
        probe.cancel()
        this.monCommand({ prefix: 'osd stat' }, undefined, { timeoutMs: 0 }).then(({ rc }) => {
          if (rc === -errno.EACCES) reject(new SepiolaError('EACCES', "the key may not read the OSD map; give it at least mon 'allow r'"))
        }, reject)
      })
      return () => {
        probe.cancel()
        this.#failStart = undefined
      }
    })
  }
  async stop(): Promise<void> {
    this.#stopped = new SepiolaError('ESHUTDOWN', 'the connection to the cluster has been closed')
    this.session.stop()
    this.#failAll(this.#stopped)
    for (const wake of this.#mapWaiters) wake()
  }
  useKey(key: Uint8Array): void {
    this.session.useKey(key)
  }

  /** The subscription to maps is permanent. */
  wantMap(): void {}
  async newestEpoch(call: CallOptions = {}): Promise<number> {
    const { front } = await this.#request(
      ceph.MON_GET_VERSION,
      (handle) => encode(ceph.MON_GET_VERSION.front, { handle, topic: 'osdmap' }),
      call,
    )
    return decode(ceph.MON_GET_VERSION_REPLY.front, front).newest
  }
  async newestMap(call: CallOptions): Promise<OSDMap> {
    const epoch = await this.newestEpoch(call)
    const wait = { client: this.#instance, what: `OSD map ${epoch}` }
    return limitedCall(wait, call, () => this.#mapAtLeast(epoch))
  }
  #mapAtLeast(epoch: number): Promise<OSDMap> {
    return new Promise((resolve, reject) => {
      const check = (): void => {
        const { map } = this.maps
        if (map && map.epoch >= epoch) resolve(map)
        else if (this.#stopped) reject(this.#stopped)
        else return
        this.#mapWaiters.delete(check)
      }
      this.#mapWaiters.add(check)
      check()
    })
  }

  command(args: Readonly<Record<string, unknown>>, data: Uint8Array | undefined, call: CallOptions): Promise<CommandResult> {
    return runCommand(this, args, data, call)
  }
  async monCommand(args: object, data: Uint8Array | undefined, call: CallOptions): Promise<CommandResult> {
    const parts = [commandText(args)]
    const reply = await this.#request(
      ceph.MON_COMMAND,
      () => encode(ceph.MON_COMMAND.front, { fsid: this.#fsid, parts }),
      call,
      data && [data],
    )
    const { result, text } = decode(ceph.MON_COMMAND_ACK.front, reply.front)
    return { rc: result, outs: text, out: reply.data }
  }
  async tellCurrent(args: object, call: CallOptions): Promise<CommandResult> {
    const reply = await this.#request(
      ceph.COMMAND,
      () => encode(ceph.COMMAND.front, { fsid: this.#fsid, parts: [commandText(args)] }),
      call,
    )
    const { result, text } = decode(ceph.COMMAND_REPLY.front, reply.front)
    return { rc: result, outs: text, out: reply.data }
  }
  async poolOp(request: Input<typeof ceph.POOL_OP.front>, call: CallOptions): Promise<{ result: number; output: Uint8Array | undefined }> {
    const front = (): Uint8Array => encode(ceph.POOL_OP.front, { ...request, fsid: this.#fsid, version: this.maps.map?.epoch })
    return decode(ceph.POOL_OP_REPLY.front, (await this.#request(ceph.POOL_OP, front, call)).front)
  }

  async tell(monitor: string, command: object, { signal, timeoutMs }: CallOptions & { timeoutMs: number }): Promise<TellResult> {
    const at = this.#monitors.get(monitor)
    if (!at) throw noMonitor(monitor, [...this.#monitors.keys()])
    const front = encode(ceph.COMMAND.front, { fsid: this.#fsid, parts: [commandText(command)] })
    const describe = (): string => `timed out after ${timeoutMs} ms waiting for a reply from mon.${monitor}`
    const reply = await this.#exchange<ceph.CephMessage>(timeoutMs, signal, describe, (resolve, reject) => {
      let close = this.session.dialAside(at, {
        onFailure: reject,
        onOpen(session) {
          close = () => session.close()
          session.send(ceph.COMMAND, 1, front)
          return {
            onMessage: (message) => message.type === ceph.COMMAND_REPLY.type && resolve(message),
            onEnd: () => reject(new SepiolaError('ECONNRESET', `mon.${monitor} closed the connection before it replied`)),
          }
        },
      })
      return () => close()
    })
    return tellResultOf({ ...decode(ceph.COMMAND_REPLY.front, reply.front), data: reply.data })
  }

  /** Ceph's protocol cannot end a subscription. It lasts until the session ends. */
  followLog(isWanted: boolean): void {
    this.#logFrom = isWanted ? 0 : undefined
    if (isWanted) this.#subscribe([[LOG_TOPIC, 0]])
  }

  #request(kind: ceph.MessageKind, front: (tid: number) => Uint8Array, call: CallOptions, data?: Chunks): Promise<ceph.CephMessage> {
    if (this.#stopped) return Promise.reject(this.#stopped)
    const { signal, timeoutMs = this.#instance.options.get('rados_mon_op_timeout_ms') } = call
    const describe = (): string => this.#timeoutMessage(`timed out after ${timeoutMs} ms waiting for a reply from the monitors`)
    return this.#exchange(timeoutMs, signal, describe, (resolve, reject) => {
      const tid = ++this.#lastTid
      const request = { send: (session: DialledSession) => session.send(kind, tid, front(tid), data), resolve, reject }
      this.#requests.set(tid, request)
      if (this.session.current) request.send(this.session.current)
      return () => this.#requests.delete(tid)
    })
  }
  /** @param begin starts the exchange, and returns the function that cleans up after it, however it ends. */
  #exchange<T>(
    timeoutMs: number,
    signal: AbortSignal | undefined,
    describe: () => string,
    begin: (resolve: (value: T) => void, reject: (reason: unknown) => void) => () => void,
  ): Promise<T> {
    if (signal?.aborted) return Promise.reject(signal.reason)
    if (!(timeoutMs >= 0))
      return Promise.reject(new RangeError(`invalid timeout ${timeoutMs}: expected a non-negative number of milliseconds`))
    const { promise, resolve, reject } = Promise.withResolvers<T>()
    const cleanUp = begin(resolve, reject)
    return withDeadline(this.#instance.env.timers, monitorDeadline(timeoutMs, signal, describe), promise).finally(cleanUp)
  }
  #timeoutMessage(what: string): string {
    const { lastError } = this.session
    return lastError ? `${what} (${lastError.message})` : what
  }
  #failAll(error: SepiolaError): void {
    this.#failStart?.(error)
    for (const { reject } of this.#requests.values()) reject(error)
  }

  #subscribe(topics: readonly (readonly [string, number])[]): void {
    const front = encode(ceph.MON_SUBSCRIBE.front, { topics: topics.map(([topic, start]) => [topic, { start }] as const) })
    this.session.current?.send(ceph.MON_SUBSCRIBE, 0, front)
  }
  /** Each session starts with a full map, which shows whether the cluster has been restored from a snapshot in the meantime. */
  #begin(session: DialledSession): void {
    this.#subscribe([['monmap', 0], ['osdmap', 0], ...(this.#logFrom === undefined ? [] : [[LOG_TOPIC, this.#logFrom] as const])])
    for (const request of this.#requests.values()) request.send(session)
  }

  #take(message: ceph.CephMessage): void {
    const { type, tid, front } = message
    if (type === ceph.OSD_MAP.type) this.#takeOsdMaps(front)
    else if (type === ceph.MON_MAP.type) this.#takeMonMap(front)
    else if (type === ceph.LOG.type) this.#takeLog(front)
    else if (type === ceph.MON_GET_VERSION_REPLY.type) this.#answer(decode(ceph.MON_GET_VERSION_REPLY.front, front).handle, message)
    else if (REPLY_TYPES.has(type)) this.#answer(tid, message)
  }
  #answer(tid: number, message: ceph.CephMessage): void {
    this.#requests.get(tid)?.resolve(message)
    this.#requests.delete(tid)
  }
  #takeMonMap(front: Uint8Array): void {
    const { fsid, mons } = decode(monMapTable, decode(ceph.MON_MAP.front, front))
    this.#fsid = fsid
    this.#monitors = new Map(
      mons.flatMap(([name, { addrs }]) => addrs.filter(({ kind }) => kind === AddrKind.v2).map(({ host, port }) => [name, { host, port }])),
    )
    this.session.known = [...this.#monitors.values()]
  }
  #takeOsdMaps(front: Uint8Array): void {
    const verdict = this.maps.takeFromMonitor(front)
    for (const check of this.#mapWaiters) check()
    if (verdict === 'gap') this.#subscribe([['osdmap', 0]])
    else if (verdict === 'behind')
      this.#checkForRestore().catch(logFailure(this.#instance.env.log, 'cannot check whether the cluster was restored', isInterruption))
  }
  /** A monitor may send an older map because it lags. It answers this query only when it is up to date. */
  async #checkForRestore(): Promise<void> {
    const known = this.maps.map?.epoch ?? 0
    if ((await this.newestEpoch({ timeoutMs: 0 })) >= known) return
    this.maps.forget()
    this.#subscribe([['osdmap', 0]])
  }
  #takeLog(front: Uint8Array): void {
    if (this.#logFrom === undefined) return
    const { version, entries } = decode(ceph.LOG.front, front)
    this.#logFrom = version + 1
    this.#events.onLog(
      entries.map(({ kind, id, stamp, level, channel, text }) => ({
        who: entityName(kind, id),
        stampMs: msOf(stamp),
        level: LOG_LEVELS[level] ?? 'info',
        channel,
        text,
      })),
    )
  }
}
