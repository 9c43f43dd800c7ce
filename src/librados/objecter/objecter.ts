// The Objecter (Ceph's name): sends each operation to the OSD that the map names, follows the map, and sends again, under the same
// request id, whatever a map change or a lost session left unanswered. The PG log makes the repetition harmless.
//
// Order: operations of one object leave in the order they were submitted, and are sent again in that order. While one of them waits to be
// placed, those behind it wait too. A write also waits for the replies to earlier reads (read-order.ts).

import { type MessageBody, OpFlag } from '../../../proto/mod.ts'
import { type Chunks, ChurnMap, chunksLength, type EntityName, errno, type Logger, type Options, type PgId } from '../../base/mod.ts'
import type { Env, TimerHandle } from '../../env/mod.ts'
import { ANY_HOST, type OSDMap, objectHash, pgAtPlace } from '../../maps/mod.ts'
import type { Message, Messenger, Session } from '../../msg/mod.ts'
import { type CallOptions, type RadosCounters, RadosError, type SnapContext } from '../types.ts'
import type { KeepAlive } from './keep-alive.ts'
import type { WireOp } from './ops.ts'
import { ObjectOp, OsdQuery, osdInstanceKey, type PendingRequest, type Placement, Placements } from './pending.ts'
import { ReadOrder } from './read-order.ts'
import { type OpTracing, traceOp } from './trace.ts'
import { Watches } from './watches.ts'

/** More than so many operations or payload bytes at a time wait their turn (Ceph's objecter_inflight_ops and _op_bytes). */
export const OPS_IN_FLIGHT_MAX = 1024
export const BYTES_IN_FLIGHT_MAX = 100 << 20
const RECONNECT_DELAY_MS = 20
/** Closing waits so long for OSDs to take note of it. */
const LEAVE_MS = 500
const closedError = (): RadosError => new RadosError('ESHUTDOWN', 'the connection has been closed', { retriable: false })

export interface ObjectTarget {
  readonly pool: number
  readonly name: string
  readonly namespace: string
  /** 0: the head. */
  readonly snap: number
  /** What is hashed in place of the name; absent or '': the name. */
  readonly key?: string
}
export interface OpRequest extends Omit<CallOptions, 'flags' | 'unordered'> {
  readonly target: ObjectTarget
  readonly snapContext: SnapContext
  readonly ops: readonly WireOp[]
  readonly data: Chunks
  readonly flags: number
  /** Of a write: the object's modification time; absent or 0: the OSD's time. */
  readonly mtimeMs?: number
  /** Of a read: it must not see writes that are submitted after it. */
  readonly isOrderedRead?: boolean
  /** Waits neither for a free slot nor for earlier reads, because other operations depend on it. */
  readonly urgent?: boolean
  /** Somebody waits for it: the program does not end before it is settled. */
  readonly awaited?: boolean
}
export interface OpReply {
  readonly result: number
  readonly userVersion: number
  /** The map that the OSD had. */
  readonly epoch: number
  readonly results: MessageBody<'OsdOpReply'>['results']
  readonly data: Uint8Array[]
  /** Where the answer came from. */
  readonly session: Session | undefined
  readonly placement: string | undefined
  /** How often it was sent. */
  readonly attempts: number
}
export interface PgListRequest extends CallOptions {
  readonly pool: number
  /** Where in the order of bit-reversed hashes: the PG that has it is asked. */
  readonly place: number
  readonly cursor: Uint8Array
  readonly max: number
  readonly namespace: string
  readonly allNamespaces: boolean
}

export interface ObjecterContext {
  readonly env: Env
  readonly messenger: Messenger
  readonly options: Options
  readonly log: Logger
  /** Unique for this client's life: with a counter it names a request for ever. */
  readonly client: string
  readonly incarnation: number
  readonly awaited?: KeepAlive
  readonly tracing?: OpTracing
  /** Asks the monitors for the map after this epoch, now. */
  readonly wantMap: (epoch: number) => void
}

export class Objecter {
  readonly #context: ObjecterContext
  #map: OSDMap | undefined
  /** Of that map. */
  #placements: Placements | undefined
  #lastTid = 0
  #closed: RadosError | undefined
  /** The map says that this instance is fenced off. */
  #fenced: RadosError | undefined
  /** In tid order, which is submission order. */
  readonly #pending = new ChurnMap<number, PendingRequest>()
  /** Objects with an operation that could not be placed: what comes after it must not overtake it. */
  readonly #stalled = new Set<string>()
  readonly #readOrder = new ReadOrder()
  /** By OSD life. One that has closed stays until its reset has been told, so that nothing new overtakes what it lost. */
  readonly #sessions = new Map<string, Session>()
  readonly #waiting: { readonly bytes: number; readonly op?: PendingRequest; readonly admit: () => void }[] = []
  /** Until all are placed nobody's turn comes: it would overtake those that are yet to be. */
  #placingAll = false
  #opsInFlight = 0
  #bytesInFlight = 0
  readonly #mapWaiters = new Set<{ epoch: number; resolve: (map: OSDMap) => void; reject: (error: RadosError) => void }>()
  #retry: TimerHandle | undefined
  #resends = 0
  #sent = 0
  #completed = 0
  #reads = 0
  #writes = 0

  /** Writes, by tid, that somebody waits to see settled. */
  readonly #flushes = new Set<{ readonly left: Set<number>; readonly resolve: () => void }>()

  readonly watches: Watches

  constructor(context: ObjecterContext) {
    this.#context = context
    this.watches = new Watches({
      env: context.env,
      submit: (request) => this.submit(request),
      // A watch that has been forgotten ends with a cluster that keeps no program alive.
      awaited: context.env.isBackground ? undefined : context.awaited,
      placementOf: ({ pool, name, namespace, key }) =>
        this.#placements?.ofHash(pool, this.#placements.map.objectHash(name, namespace, key))?.key,
    })
  }

  get map(): OSDMap | undefined {
    return this.#map
  }
  get counters(): Omit<RadosCounters, 'epoch'> {
    return {
      opsInFlight: this.#opsInFlight,
      bytesInFlight: this.#bytesInFlight,
      opsSent: this.#sent,
      opsResent: this.#resends,
      opsCompleted: this.#completed,
      reads: this.#reads,
      writes: this.#writes,
      osdSessions: this.#sessions.size,
    }
  }

  /** A newer map: everything unanswered is placed anew. */
  useMap(map: OSDMap): void {
    const before = this.#map
    this.#map = map
    this.#placements = new Placements(map)
    const fenced = map.isBlocklisted({ host: ANY_HOST, port: 0, nonce: this.#context.incarnation })
    this.#fenced = fenced ? new RadosError('ESHUTDOWN', 'this client is blocklisted', { retriable: false }) : undefined
    for (const waiter of [...this.#mapWaiters]) {
      if (map.epoch < waiter.epoch) continue
      this.#mapWaiters.delete(waiter)
      waiter.resolve(map)
    }
    if (this.#fenced) for (const op of [...this.#pending.values()]) this.#fail(op, this.#fenced)
    this.#placeAll()
    if (before) this.#closeOldSessions(before, map)
    this.watches.onMap(this.#fenced)
  }

  /** This client's life: the nonce of its instance address. */
  get incarnation(): number {
    return this.#context.incarnation
  }

  /** The first map with at least this epoch. */
  mapAtLeast(epoch: number, signal?: AbortSignal): Promise<OSDMap> {
    if (this.#map && this.#map.epoch >= epoch) return Promise.resolve(this.#map)
    if (this.#closed) return Promise.reject(this.#closed)
    if (signal?.aborted) return Promise.reject(signal.reason)
    const { awaited } = this.#context
    awaited?.begin()
    const arrival = new Promise<OSDMap>((resolve, reject) => {
      const waiter = { epoch, resolve, reject }
      this.#mapWaiters.add(waiter)
      signal?.addEventListener('abort', () => {
        if (this.#mapWaiters.delete(waiter)) reject(signal.reason)
      })
      this.#context.wantMap(this.#map?.epoch ?? 0)
    })
    const over = (): void => awaited?.end()
    arrival.then(over, over)
    return arrival
  }

  /** @throws RadosError from the OSD's answer never: it is in `result`. ENOENT (pool gone), ETIMEDOUT, ESHUTDOWN; or the signal's reason. */
  submit(request: OpRequest): Promise<OpReply> {
    return new Promise((resolve, reject) => {
      const { client, incarnation, tracing } = this.#context
      const { name, namespace, key } = request.target
      const op = new ObjectOp(request, chunksLength(request.data), objectHash(name, namespace, key), client, incarnation)
      op.resolve = resolve
      op.reject = reject
      if (tracing?.tracer.isOn) traceOp(tracing, op, request, this.#map?.pools.get(request.target.pool)?.name)
      this.#accept(op, request)
      if ((request.flags & OpFlag.write) !== 0) this.#writes++
      else this.#reads++
    })
  }
  #query(question: OsdQuery, options: CallOptions): Promise<Message> {
    return new Promise((resolve, reject) => {
      question.resolve = resolve
      question.reject = reject
      this.#accept(question, { ...options, awaited: true })
    })
  }

  /** Resolves once every write to a pool that has been submitted is settled. */
  async flush(pool: number): Promise<void> {
    // Behind all that wait for their turn.
    await new Promise<void>((resolve) => {
      if (this.#waiting.length === 0) resolve()
      else this.#waiting.push({ bytes: 0, admit: resolve })
    })
    const writes = [...this.#pending.values()].filter((op) => op.pool === pool && (op.flags & OpFlag.write) !== 0)
    if (writes.length === 0) return
    await new Promise<void>((resolve) => this.#flushes.add({ left: new Set(writes.map(({ tid }) => tid)), resolve }))
  }

  /** A page of a PG's objects. */
  async list(request: PgListRequest): Promise<MessageBody<'PgListReply'>> {
    const { pool, place, cursor, max, namespace, allNamespaces } = request
    const question = new OsdQuery(
      { pool, flags: OpFlag.read },
      (placements) => placements.ofPg({ pool, seed: pgAtPlace(place, placements.map.pools.get(pool)?.pgNum ?? 1).seed }),
      (session, tid, { pg }, epoch) => session.send('PgList', { tid, epoch, pg, cursor, max, namespace, allNamespaces }),
    )
    const message = await this.#query(question, request)
    return message.body as MessageBody<'PgListReply'>
  }

  /** What one OSD has of an object. Waits while it is down: give a time. */
  async copy(osd: number, target: ObjectTarget, options: CallOptions, byte?: number): Promise<MessageBody<'CopyReply'>> {
    const { pool, name, namespace, snap, key = '' } = target
    const hash = objectHash(name, namespace, key)
    const question = new OsdQuery(
      { pool, flags: OpFlag.read },
      (placements) => {
        const info = placements.map.pools.get(pool)
        const placement = placements.ofOsd(osd)
        return info && placement && { pg: placements.map.hashToPg(info, hash), ...placement }
      },
      (session, tid, { pg }, epoch) =>
        session.send('CopyQuery', { tid, epoch, pg, oid: { name, namespace, hash, snap }, byte: byte ?? null }),
    )
    const message = await this.#query(question, options)
    return message.body as MessageBody<'CopyReply'>
  }

  /** The objects of the operations in flight, the oldest first. */
  unanswered(): ObjectTarget[] {
    return [...this.#pending.values()].flatMap((op) => (op instanceof ObjectOp ? [op.target] : []))
  }

  /** A command to an OSD, or to whichever is a PG's primary. @throws RadosError ENOENT (no such OSD), ETIMEDOUT. */
  command(to: { readonly osd: number } | { readonly pg: PgId }, cmd: string, options: CallOptions): Promise<Message> {
    const question = new OsdQuery(
      { pool: 'pg' in to ? to.pg.pool : undefined, flags: 0 },
      (placements) => ('pg' in to ? placements.ofPg(to.pg) : placements.ofOsd(to.osd)),
      (session, tid, { pg }, epoch) => session.send('OsdCommand', { tid, epoch, cmd, ...(pg ? { pg } : {}) }),
    )
    return this.#query(question, options)
  }

  /** Begins it now, or when there is room. @throws what it fails with at once. */
  #accept(
    op: PendingRequest,
    { signal, timeoutMs, urgent, awaited = false }: Omit<CallOptions, 'flags'> & Pick<OpRequest, 'urgent' | 'awaited'>,
  ): void {
    this.#mustServe()
    signal?.throwIfAborted()
    const limitMs = timeoutMs ?? this.#context.options.get('rados_osd_op_timeout_ms')
    if (!(limitMs >= 0)) throw new RangeError(`not a timeout in ms: ${limitMs}`)
    if (signal || limitMs > 0) this.#limit(op, signal, limitMs)
    op.awaited = awaited
    if (awaited) this.#context.awaited?.begin()
    if (urgent || (this.#waiting.length === 0 && this.#fits(op.bytes))) this.#begin(op)
    else this.#waiting.push({ bytes: op.bytes, op, admit: () => this.#begin(op) })
  }
  #begin(op: PendingRequest): void {
    const refusal = this.#closed ?? this.#fenced
    if (refusal) {
      this.#releaseCall(op)
      op.reject(refusal)
      return
    }
    this.#opsInFlight++
    this.#bytesInFlight += op.bytes
    op.tid = ++this.#lastTid
    this.#pending.set(op.tid, op)
    if (op instanceof ObjectOp && !op.isUrgent) this.#readOrder.begin(op)
    this.#place(op)
  }
  /** It fails when the signal aborts or its time is over, in flight or still waiting for its turn. */
  #limit(op: PendingRequest, signal: AbortSignal | undefined, limitMs: number): void {
    const onAbort = (): void => this.#fail(op, signal?.reason)
    const late = (): void => this.#fail(op, new RadosError('ETIMEDOUT', `no answer within ${limitMs} ms`))
    const timer = limitMs > 0 ? this.#context.env.timers.after(limitMs, late) : undefined
    signal?.addEventListener('abort', onAbort, { once: true })
    op.settled = () => {
      timer?.cancel()
      signal?.removeEventListener('abort', onAbort)
    }
  }
  #fail(op: PendingRequest, reason: unknown): void {
    if (this.#settle(op)) op.reject(reason)
  }
  /** It is over. @returns false when it was before. */
  #settle(op: PendingRequest): boolean {
    if (!this.#pending.delete(op.tid)) {
      const at = this.#waiting.findIndex((waiter) => waiter.op === op)
      if (at < 0) return false
      this.#waiting.splice(at, 1)
      this.#releaseCall(op)
      this.#admitNext()
      return true
    }
    this.#releaseCall(op)
    this.#completed++
    if (this.#flushes.size > 0) this.#flushed(op.tid)
    if (this.#stalled.size > 0 && op.session === undefined && op.object !== undefined && this.#stalled.has(op.object)) this.#retrySoon()
    this.#opsInFlight--
    this.#bytesInFlight -= op.bytes
    if (op instanceof ObjectOp) this.#placeReleased(this.#readOrder.end(op))
    if (this.#waiting.length > 0) this.#admitNext()
    return true
  }
  #placeReleased(ops: readonly PendingRequest[]): void {
    // In these cases a loop over all pending operations is in progress, and reaches them in order.
    if (ops.length === 0 || this.#placingAll || this.#closed || this.#fenced) return
    for (const op of ops) this.#place(op)
  }
  #releaseCall(op: PendingRequest): void {
    op.settled?.()
    if (op.awaited) this.#context.awaited?.end()
  }
  #flushed(tid: number): void {
    for (const flush of this.#flushes) {
      if (!flush.left.delete(tid) || flush.left.size > 0) continue
      this.#flushes.delete(flush)
      flush.resolve()
    }
  }

  #mustServe(): void {
    const refusal = this.#closed ?? this.#fenced
    if (refusal) throw refusal
  }
  /** One operation larger than the bound goes alone. */
  #fits(bytes: number): boolean {
    return this.#opsInFlight === 0 || (this.#opsInFlight < OPS_IN_FLIGHT_MAX && this.#bytesInFlight + bytes <= BYTES_IN_FLIGHT_MAX)
  }
  #admitNext(): void {
    if (this.#placingAll) return
    while (this.#waiting.length > 0 && this.#fits((this.#waiting[0] as { bytes: number }).bytes)) this.#waiting.shift()?.admit()
  }

  #placeAll(): void {
    this.#stalled.clear()
    // All or none: what is sent again alone would overtake what was sent behind it.
    const again = this.#context.env.rare('objecter.sent again')
    this.#placingAll = true
    for (const op of [...this.#pending.values()]) this.#place(op, again)
    this.#placingAll = false
    this.#admitNext()
  }

  /** Sends the operation if it is not where the newest map wants it. */
  #place(op: PendingRequest, again = false): void {
    const placements = this.#placements
    if (!placements || op.isHeld) return
    const { map } = placements
    if (op.pool !== undefined && !map.pools.has(op.pool)) {
      this.#fail(op, new RadosError('ENOENT', `pool ${op.pool} does not exist`))
      return
    }
    const behind = this.#stalled.size > 0 && op.object !== undefined && this.#stalled.has(op.object)
    const placement = behind || this.#isPaused(map, op.flags) ? undefined : op.place(placements)
    if (placement && op.session && !op.session.closed && op.placement?.key === placement.key && !(again && op.object !== undefined)) return
    const session = placement && this.#sessionAt(map, placement)
    if (!session) {
      this.#stall(op) // the map that brings a primary, or lifts the pause, places it
      return
    }
    if (op.attempt > 0) this.#resends++
    op.placement = placement
    op.session = session
    this.#sent++
    op.send(session, placement, map.epoch, op.attempt++)
  }

  #stall(op: PendingRequest): void {
    op.placement = undefined
    op.session = undefined
    if (op.object !== undefined) this.#stalled.add(op.object)
  }
  #isPaused(map: OSDMap, flags: number): boolean {
    return ((flags & OpFlag.write) !== 0 && map.hasFlag('pausewr')) || ((flags & OpFlag.read) !== 0 && map.hasFlag('pauserd'))
  }

  #sessionAt(map: OSDMap, placement: Placement): Session | undefined {
    if (!placement.session || placement.session.closed) placement.session = this.#sessionTo(map, placement.osd)
    return placement.session
  }
  #sessionTo(map: OSDMap, id: number): Session | undefined {
    const addr = map.osd(id)?.addr
    if (!addr) return undefined
    const key = osdInstanceKey(id, addr)
    const known = this.#sessions.get(key)
    if (known) return known.closed ? undefined : known
    const session = this.#context.messenger.connect({ addr, peerType: 'osd', expect: `osd.${id}` as EntityName, policy: 'lossy' })
    this.#sessions.set(key, session)
    return session
  }
  /** Sessions to OSDs that the map no longer has up there. All others were to those that the map before had. */
  #closeOldSessions(before: OSDMap, map: OSDMap): void {
    for (const id of map.osdsChangedSince(before)) {
      const [was, is] = [before.addrOf(id), map.isUp(id) ? map.addrOf(id) : undefined]
      if (!was || (is && osdInstanceKey(id, was) === osdInstanceKey(id, is))) continue
      const session = this.#sessions.get(osdInstanceKey(id, was))
      this.#sessions.delete(osdInstanceKey(id, was))
      session?.close()
    }
  }

  onMessage(message: Message): void {
    if (message.type === 'OsdOpReply') {
      const { reqid, attempt, retarget, epoch } = message.body
      // Only the last attempt's answer holds: where an earlier one failed, and so is in no log, the last may yet take effect.
      if (this.#pending.get(reqid?.tid ?? 0)?.attempt === attempt + 1) this.#answered(reqid?.tid ?? 0, retarget, epoch, message)
    } else if (message.type === 'PgListReply') {
      const { tid, retarget, epoch } = message.body
      this.#answered(tid, retarget, epoch, message)
    } else if (message.type === 'CopyReply') this.#answered(message.body.tid, false, message.body.epoch, message)
    else if (message.type === 'OsdCommandReply') {
      const { tid, retarget, epoch } = message.body
      this.#answered(tid, retarget, epoch, message)
    } else if (message.type === 'WatchNotify') this.watches.onMessage(message)
  }

  #answered(tid: number, retarget: boolean, epoch: number, message: Message): void {
    const op = this.#pending.get(tid)
    if (!op) return
    if (!retarget) {
      const { result } = message.body as { result: number }
      // Fenced off by a map that has yet to come.
      if (result === -errno.ESHUTDOWN && epoch > (this.#map?.epoch ?? 0)) this.#context.wantMap(this.#map?.epoch ?? 0)
      if (this.#settle(op)) op.answer(message)
      return
    }
    // The OSD knows better. With a newer map than ours we follow it; otherwise it has yet to catch up, and we ask again shortly.
    this.#stall(op)
    if (epoch > (this.#map?.epoch ?? 0)) this.#context.wantMap(this.#map?.epoch ?? 0)
    else this.#retrySoon()
  }

  /** A session ended: what it left unanswered goes out again, by the newest map. */
  onReset(session: Session): void {
    for (const [key, known] of this.#sessions) if (known === session) this.#sessions.delete(key)
    let lost = false
    for (const op of this.#pending.values()) {
      if (op.session !== session) continue
      this.#stall(op)
      lost = true
    }
    if (lost) this.#context.wantMap(this.#map?.epoch ?? 0)
    if (lost || this.#stalled.size > 0) this.#retrySoon()
    this.watches.onReset(session)
  }

  #retrySoon(): void {
    this.#retry ??= this.#context.env.timers.after(RECONNECT_DELAY_MS, () => {
      this.#retry = undefined
      this.#placeAll()
    })
  }

  /** Ends the watches at their OSDs, as far as those answer soon; then closes. */
  async leave(): Promise<void> {
    await this.watches.leave(closedError(), LEAVE_MS)
    this.close()
  }
  close(): void {
    this.#closed = closedError()
    this.#retry?.cancel()
    for (const waiter of this.#mapWaiters) waiter.reject(this.#closed)
    this.#mapWaiters.clear()
    this.watches.close(this.#closed)
    for (const op of [...this.#pending.values()]) this.#fail(op, this.#closed)
  }
}
