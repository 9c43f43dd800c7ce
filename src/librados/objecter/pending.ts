// The Objecter's pending requests: object operations and OSD queries, each with its target under the newest map.
import type { MessageBody } from '../../../proto/mod.ts'
import type { PgId } from '../../base/mod.ts'
import { pgIdString } from '../../base/mod.ts'
import { type MapAddr, type OSDMap, pgKey } from '../../maps/mod.ts'
import type { Message, Session } from '../../msg/mod.ts'
import { splitData } from './ops.ts'
import type { OpReply, OpRequest } from './requests.ts'

/** The target of a request. A new interval or OSD instance changes the key, which causes a resend. */
export interface Placement {
  /** Absent for a request that is addressed to an OSD rather than a PG. */
  readonly pg?: PgId
  readonly osd: number
  readonly key: string
  /** The session that was last used for this target. */
  session: Session | undefined
}

export const osdInstanceKey = (id: number, { host, port, nonce }: MapAddr): string => `${id}@${host}:${port}/${nonce}`

/** A cache of the placements under one map. */
export class Placements {
  readonly map: OSDMap
  readonly #byPg = new Map<number, Placement | undefined>()
  constructor(map: OSDMap) {
    this.map = map
  }
  ofHash(poolId: number, hash: number): Placement | undefined {
    const pool = this.map.pools.get(poolId)
    return pool && this.ofPg(this.map.hashToPg(pool, hash))
  }
  ofPg(pg: PgId): Placement | undefined {
    const key = pgKey(pg.pool, pg.seed)
    let placement = this.#byPg.get(key)
    if (placement === undefined && !this.#byPg.has(key)) {
      placement = this.#locate(pg)
      this.#byPg.set(key, placement)
    }
    return placement
  }
  #locate(pg: PgId): Placement | undefined {
    const { acting, actingPrimary } = this.map.pgToUpActing(pg)
    const osd = this.map.osd(actingPrimary)
    if (actingPrimary < 0 || !osd || !this.map.isUp(actingPrimary)) return undefined
    const key = `${pgIdString(pg)} ${actingPrimary}@${osd.upFrom} ${acting.join()}`
    return { pg, osd: actingPrimary, key, session: undefined }
  }
  ofOsd(osd: number): Placement | undefined {
    const addr = this.map.isUp(osd) ? this.map.osd(osd)?.addr : undefined
    return addr && { osd, key: osdInstanceKey(osd, addr), session: undefined }
  }
}

export abstract class PendingRequest {
  /** Assigned when the request is admitted. */
  tid = 0
  attempt = 0
  placement: Placement | undefined
  session: Session | undefined
  /** Undefined if the request does not belong to a pool. */
  readonly pool: number | undefined
  readonly flags: number
  readonly bytes: number
  awaited = false
  /** True while the request is unsent because it waits for an earlier read of its object. */
  isHeld = false
  reject: (reason: unknown) => void = () => {}
  /** Cancels the request's timeout and abort listener. */
  settled: (() => void) | undefined

  constructor(pool: number | undefined, flags: number, bytes: number) {
    this.pool = pool
    this.flags = flags
    this.bytes = bytes
  }
  /** The key that orders operations on one object. Queries have none. */
  abstract readonly object: string | undefined
  abstract place(placements: Placements): Placement | undefined
  abstract send(session: Session, placement: Placement, epoch: number, attempt: number): void
  abstract answer(message: Message): void
}

export class ObjectOp extends PendingRequest {
  readonly #request: OpRequest
  readonly #client: string
  readonly #incarnation: number
  readonly hash: number
  /** Later writes to the object wait for this read (read-order.ts). */
  readonly isOrderedRead: boolean
  traceparent = ''
  resolve: (reply: OpReply) => void = () => {}

  constructor(request: OpRequest, bytes: number, hash: number, client: string, incarnation: number) {
    super(request.target.pool, request.flags, bytes)
    this.#request = request
    this.hash = hash
    this.isOrderedRead = request.isOrderedRead === true
    this.#client = client
    this.#incarnation = incarnation
  }
  get target(): OpRequest['target'] {
    return this.#request.target
  }
  get isUrgent(): boolean {
    return this.#request.urgent === true
  }
  get object(): string {
    const { pool, namespace, name, key = '' } = this.#request.target
    return `${pool}/${namespace}\0${name}\0${key}`
  }
  place(placements: Placements): Placement | undefined {
    return placements.ofHash(this.#request.target.pool, this.hash)
  }
  send(session: Session, { pg }: Placement, epoch: number, attempt: number): void {
    const { target, ops, data, flags, snapContext, mtimeMs = 0 } = this.#request
    const { name, namespace, snap, key = '' } = target
    const message = {
      reqid: { client: this.#client, incarnation: this.#incarnation, tid: this.tid },
      epoch,
      pg,
      oid: { name, namespace, hash: this.hash, snap, key },
      ops,
      flags,
      attempt,
      snapSeq: snapContext.seq,
      snaps: snapContext.snaps,
      mtimeMs,
      traceparent: this.traceparent,
    }
    session.send('OsdOp', message, data)
  }
  answer({ body, data }: Message): void {
    const { result, userVersion, epoch, results } = body as MessageBody<'OsdOpReply'>
    this.resolve({
      result,
      userVersion,
      epoch,
      results,
      data: splitData(results, data),
      session: this.session,
      placement: this.placement?.key,
      attempts: this.attempt,
    })
  }
}

/** A request to an OSD other than an object operation. */
export class OsdQuery extends PendingRequest {
  readonly object = undefined
  readonly place: (placements: Placements) => Placement | undefined
  readonly #ask: (session: Session, tid: number, placement: Placement, epoch: number) => void
  resolve: (message: Message) => void = () => {}

  constructor(
    about: { readonly pool: number | undefined; readonly flags: number },
    place: (placements: Placements) => Placement | undefined,
    ask: (session: Session, tid: number, placement: Placement, epoch: number) => void,
  ) {
    super(about.pool, about.flags, 0)
    this.place = place
    this.#ask = ask
  }
  send(session: Session, placement: Placement, epoch: number): void {
    this.#ask(session, this.tid, placement, epoch)
  }
  answer(message: Message): void {
    this.resolve(message)
  }
}
