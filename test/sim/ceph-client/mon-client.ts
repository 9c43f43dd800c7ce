// The monitor session, which behaves like Ceph's MonClient. The client connects to all monitors and keeps the first to reply, until the
// connection breaks or keepalives time out. Requests are resent only on a new session, so a request that a monitor drops never gets a
// reply.
import type { TimerHandle } from '../../../src/env/mod.ts'
import type { Context } from './context.ts'
import { Credentials, Entity } from './wire/cephx.ts'
import { type In, insist, NOTHING } from './wire/encoding.ts'
import { Link, type Message, type ReceivedMessage } from './wire/link.ts'
import * as messages from './wire/mon-messages.ts'
import { FromMon, type PoolRequest, SERVICE_BYTES, type Subscription } from './wire/mon-messages.ts'

/** mon_client_hunt_interval with its backoff and max_multiple; mon_client_ping_interval and _timeout. */
const [HUNT_MS, HUNT_BACKOFF, HUNT_MULTIPLE_MAX] = [3000, 1.5, 10]
const [PING_MS, PING_TIMEOUT_MS] = [10_000, 30_000]

/** The requests of one kind. Each kind has its own sequence of ids, so an id alone does not identify a request to a monitor. */
class Requests {
  readonly open = new Map<number, { readonly message: Message; readonly resolve: (answer: ReceivedMessage) => void }>()
  last = 0
  answer(id: number, answer: ReceivedMessage): void {
    this.open.get(id)?.resolve(answer)
    this.open.delete(id)
  }
}

export class MonClient {
  credentials: Credentials
  fsid: Buffer = NOTHING
  onOsdMaps: ((front: In) => void) | undefined
  onMdsMap: ((front: Buffer) => void) | undefined
  readonly #context: Context
  readonly #subscriptions = new Map<string, Subscription>()
  readonly #commands = new Requests()
  readonly #poolOps = new Requests()
  readonly #versions = new Requests()
  readonly #monMap = Promise.withResolvers<void>()
  readonly #config = Promise.withResolvers<void>()
  #links: Link[] = []
  #active: Link | undefined
  #timer: TimerHandle | undefined
  #multiple = 1

  constructor(context: Context) {
    this.#context = context
    this.credentials = new Credentials(context)
  }
  async start(): Promise<void> {
    for (const what of ['config', 'monmap']) this.want(what, { from: 0, once: false })
    this.#tick()
    await Promise.all([this.#monMap.promise, this.#config.promise])
  }
  close(): void {
    this.#timer?.cancel()
    for (const link of this.#links) link.close()
  }

  /** The pending requests, for the report of a run that hangs. */
  get waiting(): string[] {
    return this.#active ? this.#open.map(({ type }) => `message ${type} at ${this.#active?.address.host}`) : ['a monitor']
  }
  get #open(): Message[] {
    return [this.#commands, this.#poolOps, this.#versions].flatMap(({ open }) => [...open.values()].map(({ message }) => message))
  }

  /** The same subscription is not sent twice. */
  want(what: string, wanted: Subscription): void {
    const known = this.#subscriptions.get(what)
    if (known?.from === wanted.from && known.once === wanted.once) return
    this.#subscriptions.set(what, wanted)
    this.#active?.send(messages.subscribe(new Map([[what, wanted]])))
  }
  got(what: string, epoch: number): void {
    const known = this.#subscriptions.get(what)
    if (!known || known.from > epoch) return
    if (known.once) this.#subscriptions.delete(what)
    else this.#subscriptions.set(what, { from: epoch + 1, once: false })
  }

  async command(args: object): Promise<{ rc: number; outs: string; out: Buffer }> {
    const { front, data } = await this.#ask(this.#commands, (tid) => messages.command(tid, this.fsid, args))
    return { rc: front.skip(SERVICE_BYTES).s32(), outs: front.text(), out: data }
  }
  async poolOp(request: PoolRequest): Promise<{ rc: number; epoch: number; data: Buffer }> {
    const { front } = await this.#ask(this.#poolOps, (tid) => messages.poolOp(tid, this.fsid, request))
    return { rc: front.skip(SERVICE_BYTES + this.fsid.length).s32(), epoch: front.u32(), data: front.u8() ? front.bytes() : NOTHING }
  }
  async newestEpoch(): Promise<number> {
    return (await this.#ask(this.#versions, messages.getVersion)).front.s64()
  }
  #ask(requests: Requests, make: (id: number) => Message): Promise<ReceivedMessage> {
    const message = make(++requests.last)
    this.#active?.send(message)
    return new Promise((resolve) => requests.open.set(requests.last, { message, resolve }))
  }

  #tick(): void {
    const { env, speedup } = this.#context
    if (this.#active && env.clock.monotonic() - this.#active.aliveAtMs <= PING_TIMEOUT_MS / speedup) {
      this.#renewTickets()
      this.#active.keepAlive()
      this.#multiple = Math.max(1, this.#multiple / HUNT_BACKOFF)
    } else this.#hunt()
    this.#timer = env.timers.after((this.#active ? PING_MS : HUNT_MS * this.#multiple) / speedup, () => this.#tick())
  }
  #hunt(): void {
    for (const link of this.#links) link.close()
    this.#active = undefined
    this.#multiple = Math.min(this.#multiple * HUNT_BACKOFF, HUNT_MULTIPLE_MAX)
    this.#links = this.#context.monitors.map((at) => {
      let credentials = this.credentials
      const link: Link = new Link(
        this.#context,
        Entity.mon,
        { ...at, kind: 2, nonce: 0 },
        {
          authenticate: () => {
            credentials = new Credentials(this.#context, this.credentials)
            return credentials.withMonitor()
          },
          // Ceph's client gives up permanently when all monitors refuse it.
          onRefused: (errno) => insist(false, `${at.host} refused a valid key with error ${errno}`),
          onReady: () => this.#found(link, credentials),
          onMessage: (message) => this.#take(message),
          onReset: () => this.#hunt(),
        },
      )
      return link
    })
  }
  #found(link: Link, credentials: Credentials): void {
    const { count, env } = this.#context
    const { globalId } = this.credentials
    insist(globalId === 0 || globalId === credentials.globalId, 'the global id changed, which also changes all request ids')
    if (globalId !== 0) count('idsReclaimed')
    env.log.debug({ host: link.address.host, globalId: credentials.globalId }, 'has a monitor')
    for (const other of this.#links) if (other !== link) other.close()
    this.#active = link
    this.credentials = credentials
    this.#multiple = Math.max(1, this.#multiple / HUNT_BACKOFF)
    link.send(messages.subscribe(this.#subscriptions))
    for (const message of this.#open) {
      count('resentToMonitor')
      link.send(message)
    }
    this.#renewTickets()
  }
  #renewTickets(): void {
    const payload = this.credentials.renewal()
    if (payload) this.#active?.send(messages.auth(payload))
  }
  #take(message: ReceivedMessage): void {
    const { type, tid, front } = message
    if (type === FromMon.osdMap) this.onOsdMaps?.(front)
    else if (type === FromMon.mdsMap) this.onMdsMap?.(front.raw(front.left))
    else if (type === FromMon.commandAck) this.#commands.answer(tid, message)
    else if (type === FromMon.poolOpReply) this.#poolOps.answer(tid, message)
    else if (type === FromMon.version) this.#versions.answer(front.s64(), message)
    else if (type === FromMon.config) this.#config.resolve()
    else if (type === FromMon.monMap) {
      const map = front.nested().section(9)
      this.fsid = map.raw(16)
      this.got('monmap', map.u32())
      this.#monMap.resolve()
    } else if (type === FromMon.authReply && front.skip(4).s32() === 0) {
      this.credentials.take(front.skip(8).nested())
      this.#context.count('ticketsRenewed')
      this.#renewTickets()
    }
  }
}
