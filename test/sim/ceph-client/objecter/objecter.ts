// The Objecter, which follows the rules of Ceph's exactly. It sends requests to primaries, and resends them when a new map requires it
// (target.ts), when a connection breaks, or when a backoff is lifted. It has no resend timer, and requests maps only when Ceph's Objecter
// does.
import { errno } from '../../../../src/base/mod.ts'
import type { TimerHandle } from '../../../../src/env/mod.ts'
import type { Context } from '../context.ts'
import type { MonClient } from '../mon-client.ts'
import { Entity } from '../wire/cephx.ts'
import { addressText, type In, insist } from '../wire/encoding.ts'
import { Link, type ReceivedMessage } from '../wire/link.ts'
import type { Backoff, Reply, Request, WatchEvent } from '../wire/osd-messages.ts'
import * as wire from '../wire/osd-messages.ts'
import { MapFlag, type OsdMap, readOsdMap } from '../wire/osdmap.ts'
import { isUp, NO_OSD } from './placement.ts'
import { isFull, type Reason, respectsFull, Target } from './target.ts'

/** objecter_tick_interval, objecter_timeout. */
const [TICK_MS, LAGGY_MS] = [5000, 10_000]
const STANDSTILL = MapFlag.full | MapFlag.pauseReads | MapFlag.pauseWrites
/** Ceph's cookies are addresses in its heap. */
const FIRST_COOKIE = 0x7f3a_0000_0000

interface Session {
  readonly link: Link
  readonly backoffs: Map<bigint, Backoff>
}
export interface Op {
  tid: number
  readonly request: Request
  readonly target: Target
  /** False for the operations of a linger, which creates new ones instead. */
  readonly resends: boolean
  readonly done: (reply: Reply) => void
  attempts: number
  sentAtMs: number
}
/** A watch or a notify: a request that outlives its reply. */
export interface Linger {
  readonly request: Request
  readonly target: Target
  send(): void
  ping?(): void
  onEvent(event: WatchEvent): void
  fail(result: number): void
}

const pgOf = ({ request, target }: Op): Buffer => wire.pgBytes(request.pool, target)
function covers({ pg, begin, end }: Backoff, op: Op): boolean {
  const position = wire.positionOf(op.request)
  const behind = wire.comparePositions(position, begin)
  return pg.equals(pgOf(op)) && (behind === 0 || (behind > 0 && wire.comparePositions(position, end) < 0))
}
const fullPools = (map: OsdMap): number[] => [...map.pools.values()].filter((pool) => isFull(map, pool)).map(({ id }) => id)
const standsStill = (map: OsdMap): boolean => (map.flags & STANDSTILL) !== 0 || fullPools(map).length > 0

export class Objecter {
  readonly context: Context
  readonly #monitors: MonClient
  readonly #sessions = new Map<number, Session>()
  /** In the order of their tids. */
  readonly #ops = new Map<number, Op>()
  readonly #lingers = new Map<number, Linger>()
  readonly #timer: TimerHandle
  #awaited: { readonly epoch: number; readonly resolve: () => void }[] = []
  #map: OsdMap | undefined
  #tid = 0
  #cookie = FIRST_COOKIE

  constructor(context: Context, monitors: MonClient) {
    this.context = context
    this.#monitors = monitors
    monitors.onOsdMaps = (front) => this.#onMaps(front)
    this.#timer = context.env.timers.every(TICK_MS / context.speedup, () => this.#tick())
  }
  close(): void {
    this.#timer.cancel()
    for (const { link } of this.#sessions.values()) link.close()
  }
  get map(): OsdMap {
    insist(this.#map, 'no OSD map has arrived')
    return this.#map
  }
  /** The pending requests, for the report of a run that hangs. */
  get waiting(): string[] {
    return [...this.#ops.values()].map((op) => {
      const { tid, request, target, attempts } = op
      const state = target.paused ? 'paused' : this.#isBackedOff(op) ? 'backed off' : `sent ${attempts} times`
      return `tid ${tid} for '${request.oid}' in ${request.pool}.${target.seed.toString(16)} at osd.${target.osd}, epoch ${this.map.epoch}: ${state}`
    })
  }
  waitForMap(epoch: number): Promise<void> {
    if (this.#map && this.#map.epoch >= epoch) return Promise.resolve()
    this.#askForMap()
    return new Promise((resolve) => this.#awaited.push({ epoch, resolve }))
  }

  submit(request: Request, done: (reply: Reply) => void, resends = true): Op {
    const op = { tid: 0, request, target: new Target(), resends, done, attempts: 0, sentAtMs: Number.NEGATIVE_INFINITY }
    this.#enter(op)
    return op
  }
  /** A watch's ping is sent even while writes are paused. */
  ping(request: Request, done: (reply: Reply) => void): void {
    const op = this.submit(request, done, false)
    if (op.target.paused) this.#send(op)
  }
  forget(op: Op): void {
    this.#ops.delete(op.tid)
  }
  /** Fails the operation with this error, unless it has already completed. */
  abort(op: Op, code: number): void {
    if (this.#ops.delete(op.tid)) op.done({ result: -code, version: 0, outputs: [] })
  }
  /** Fails the pending writes, as a file system client does on a full pool. Writes already sent may still arrive. */
  cancelWrites(): void {
    for (const op of [...this.#ops.values()]) if (respectsFull(op.request)) this.abort(op, errno.ENOSPC)
  }
  /** Returns the linger's cookie. */
  addLinger(linger: Linger): number {
    const pool = this.map.pools.get(linger.request.pool)
    if (pool) linger.target.follow(this.map, pool, linger.request, true)
    this.#lingers.set(++this.#cookie, linger)
    return this.#cookie
  }
  removeLinger(cookie: number): void {
    this.#lingers.delete(cookie)
  }

  // --- requests ---
  #enter(op: Op): void {
    op.tid = ++this.#tid
    this.#ops.set(op.tid, op)
    this.#follow(op)
    if (op.target.paused || op.target.osd === NO_OSD) this.#askForMap()
    else this.#send(op)
  }
  /** A pool is opened with a map that contains it, so a missing pool has been deleted. */
  #follow(op: Op): Reason | undefined {
    const pool = this.map.pools.get(op.request.pool)
    if (!pool) this.abort(op, errno.ENOENT)
    return pool && op.target.follow(this.map, pool, op.request)
  }
  #isBackedOff(op: Op): boolean {
    return [...(this.#sessions.get(op.target.osd)?.backoffs.values() ?? [])].some((backoff) => covers(backoff, op))
  }
  #send(op: Op, reason?: Reason): void {
    if (this.#isBackedOff(op)) return
    const { env, count } = this.context
    const { tid, request, target } = op
    if (reason) count(`resentFor${reason}`)
    target.paused = false
    op.sentAtMs = env.clock.monotonic()
    const sending = { tid, attempt: op.attempts++, epoch: this.map.epoch }
    env.log.debug({ ...sending, oid: request.oid, osd: target.osd, seed: target.seed, reason }, 'sends')
    this.#sessionWith(target.osd)?.link.send(wire.osdOp(request, { ...sending, pg: pgOf(op) }))
  }
  #resend(op: Op, reason: Reason): void {
    if (!op.resends) this.forget(op)
    else if (op.target.osd !== NO_OSD && !op.target.paused) this.#send(op, reason)
  }
  #relinger(linger: Linger): void {
    this.context.count('lingersResent')
    linger.send()
  }
  #opsAt(osd: number): Op[] {
    return [...this.#ops.values()].filter(({ target }) => target.osd === osd)
  }

  // --- sessions ---
  #sessionWith(osd: number): Session | undefined {
    const known = this.#sessions.get(osd)
    const address = this.map.addresses[osd]
    if (known || !address) return known
    const link = new Link(this.context, Entity.osd, address, {
      authenticate: () => this.#monitors.credentials.withOsd(),
      onRefused: () => this.context.count('ticketsRefused'),
      onMessage: (message) => this.#onMessage(osd, session, message),
      onReset: () => this.#onReset(osd),
    })
    const session: Session = { link, backoffs: new Map() }
    this.#sessions.set(osd, session)
    return session
  }
  #onReset(osd: number): void {
    this.context.count('resets')
    this.#sessions.delete(osd)
    this.#sessionWith(osd)
    for (const op of this.#opsAt(osd)) this.#resend(op, 'Reset')
    for (const linger of this.#lingers.values()) if (linger.target.osd === osd) this.#relinger(linger)
    this.#askForMap()
  }
  #onMessage(osd: number, session: Session, message: ReceivedMessage): void {
    if (message.type === wire.FromOsd.reply) this.#onReply(osd, message)
    else if (message.type === wire.FromOsd.backoff) this.#onBackoff(osd, session, wire.readBackoff(message.front))
    else if (message.type === wire.FromOsd.osdMap) {
      this.context.count('mapsFromOsds')
      this.#onMaps(message.front)
    } else {
      insist(message.type === wire.FromOsd.watchNotify, `unexpected message type ${message.type} from an OSD`)
      const event = wire.readWatchEvent(message)
      this.#lingers.get(event.cookie)?.onEvent(event)
    }
  }
  #onReply(osd: number, message: ReceivedMessage): void {
    const { env, count } = this.context
    const reply = wire.readReply(message)
    const { attempt, result, version } = reply
    env.log.debug({ tid: message.tid, attempt, osd, result, version }, 'is answered')
    const op = this.#ops.get(message.tid)
    if (op?.target.osd !== osd || attempt !== op.attempts - 1) return
    insist(reply.outputs.length === op.request.steps.length, 'a reply and its request have different numbers of steps')
    count(result === -errno.ESHUTDOWN ? 'refusedAsFenced' : 'answered')
    this.forget(op)
    if (result === -errno.EAGAIN) this.#enter(op)
    else op.done(reply)
  }
  #onBackoff(osd: number, { link, backoffs }: Session, backoff: Backoff): void {
    this.context.env.log.debug({ osd, id: Number(backoff.id) }, backoff.blocks ? 'is blocked' : 'is unblocked')
    if (backoff.blocks) {
      // Ceph keeps one backoff per start position, and would lift a second one through a pointer to freed memory.
      const twin = [...backoffs.values()].some(
        ({ pg, begin }) => pg.equals(backoff.pg) && wire.comparePositions(begin, backoff.begin) === 0,
      )
      insist(!twin, 'two backoffs have the same start position')
      this.context.count('backoffs')
      backoffs.set(backoff.id, backoff)
      link.send(wire.backoffAck(backoff))
    } else if (backoffs.delete(backoff.id)) {
      for (const op of this.#opsAt(osd)) if (covers(backoff, op)) this.#send(op, 'Backoff')
    }
  }
  #tick(): void {
    const { env, speedup } = this.context
    const laggy = [...this.#ops.values()].filter(
      (op) => op.target.osd === NO_OSD || env.clock.monotonic() - op.sentAtMs > LAGGY_MS / speedup,
    )
    const osds = new Set([...laggy, ...this.#lingers.values()].map(({ target }) => target.osd))
    for (const linger of this.#lingers.values()) if (linger.target.osd !== NO_OSD && !(this.map.flags & MapFlag.pauseReads)) linger.ping?.()
    if (osds.size > 0) this.#askForMap()
    for (const osd of osds) this.#sessions.get(osd)?.link.send(wire.PING)
  }

  // --- maps ---
  #askForMap(): void {
    this.#monitors.want(
      'osdmap',
      this.#map ? { from: this.#map.epoch + 1, once: !(this.#map.flags & STANDSTILL) } : { from: 0, once: true },
    )
  }
  #onMaps(front: In): void {
    insist(front.raw(16).equals(this.#monitors.fsid), 'the maps belong to another cluster')
    insist(front.u32() === 0, 'this client cannot read incremental maps')
    const maps = front.map(() => [front.u32(), front.bytes()])
    const last = maps.get(Math.max(...maps.keys()))
    if (this.#map) this.#advance(maps, front.u32())
    else if (last) this.#map = readOsdMap(last)
    const { epoch } = this.map
    if (standsStill(this.map)) this.#askForMap()
    for (const one of this.#awaited) if (one.epoch <= epoch) one.resolve()
    this.#awaited = this.#awaited.filter((one) => one.epoch > epoch)
    this.#monitors.got('osdmap', epoch)
    if (this.#awaited.length > 0) this.#askForMap()
  }
  /** Applies every epoch in order, and resends after the last. Only epochs before the sender's `oldest` may be skipped. */
  #advance(maps: ReadonlyMap<number, Buffer>, oldest: number): void {
    const stoodStill = standsStill(this.map)
    const full = new Set(fullPools(this.map))
    const due = new Map<Op | Linger, Reason>()
    let gap = false
    for (let epoch = this.map.epoch + 1, last = Math.max(...maps.keys()); epoch <= last; epoch++) {
      const bytes = maps.get(epoch)
      if (bytes) {
        this.#map = readOsdMap(bytes)
        insist(this.#map.epoch === epoch, 'a map was sent under the wrong epoch number')
        this.context.env.log.debug({ epoch }, 'has a map')
        for (const id of fullPools(this.#map)) full.add(id)
        this.#scan(due, gap, full)
      } else if (epoch < oldest) {
        epoch = oldest - 1
        gap = true
      } else {
        this.#askForMap()
        break
      }
    }
    if (stoodStill) this.#askForMap()
    for (const op of [...this.#ops.values()]) {
      const reason = due.get(op)
      if (reason) this.#resend(op, reason)
    }
    for (const linger of this.#lingers.values()) if (due.has(linger) && linger.target.osd !== NO_OSD) this.#relinger(linger)
  }
  #scan(due: Map<Op | Linger, Reason>, gap: boolean, full: ReadonlySet<number>): void {
    const { map } = this
    for (const linger of this.#lingers.values()) {
      const pool = map.pools.get(linger.request.pool)
      if (!pool) linger.fail(-errno.ENOENT)
      else if (linger.target.follow(map, pool, linger.request, true) || gap || full.has(pool.id)) due.set(linger, 'Interval')
    }
    for (const op of [...this.#ops.values()]) {
      const reason = this.#follow(op)
      if (full.has(op.request.pool) && respectsFull(op.request)) due.set(op, 'Full')
      else if (reason || gap) due.set(op, reason ?? 'Gap')
    }
    for (const [osd, { link }] of this.#sessions) {
      const address = map.addresses[osd]
      if (isUp(map, osd) && address && addressText(address) === addressText(link.address)) continue
      link.close()
      this.#sessions.delete(osd)
    }
  }
}
