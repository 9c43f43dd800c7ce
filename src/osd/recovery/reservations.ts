// Reservations for the recovery or backfill of a PG. The primary reserves locally first, and then on the affected members in ascending OSD
// order, so that two PGs cannot deadlock. A reservation can be revoked for higher-priority work or for lack of space.
import { BackfillReserveKind as Kind, type MessageBody } from '../../../proto/mod.ts'
import type { TimerHandle } from '../../env/mod.ts'
import { osdOf } from '../core/mod.ts'
import type { Reservation } from '../throttling/reserver.ts'
import type { RecoveryHost } from './host.ts'
import { priorityFactorsOf, priorityOf, type WorkKind } from './priority.ts'

interface ReservationRequest {
  readonly kind: WorkKind
  readonly members: readonly number[]
  readonly seq: number
  priority: number
  local: Reservation | undefined
  localHeld: boolean
  /** The number of `members` that have been sent a request. Only the last one may still be pending. */
  asked: number
  held: boolean
}
interface RemoteGrant {
  readonly kind: WorkKind
  readonly seq: number
  readonly reservation: Reservation
}

export class Reservations {
  readonly #pg: RecoveryHost
  /** Called when the held reservations change. */
  readonly #changed: () => void
  #request: ReservationRequest | undefined
  #seq = 0
  #grant: RemoteGrant | undefined
  #tooFull: { readonly kind: WorkKind; readonly timer: TimerHandle } | undefined
  readonly forced = new Set<WorkKind>()

  constructor(pg: RecoveryHost, changed: () => void) {
    this.#pg = pg
    this.#changed = changed
  }

  /** The kind of work for which all reservations are held. */
  get held(): WorkKind | undefined {
    return this.#request?.held ? this.#request.kind : undefined
  }
  /** The kind of work that is waiting for space on a full OSD. */
  get tooFull(): WorkKind | undefined {
    return this.#tooFull?.kind
  }

  /** Cancels all reservations at the end of an interval. */
  reset(): void {
    this.#request?.local?.cancel()
    this.#request = undefined
    this.#tooFull?.timer.cancel()
    this.#tooFull = undefined
    this.#grant?.reservation.cancel()
    this.#grant = undefined
  }

  // --- as primary ---
  /** Requests these reservations, unless they are already held or requested. */
  want(kind: WorkKind, members: readonly number[]): void {
    const { host, core } = this.#pg
    const options = host.map.pools.get(core.pg.pool)?.options ?? {}
    const priority = priorityOf(priorityFactorsOf(core, kind, this.forced.has(kind), options))
    const wish = this.#request
    if (wish && wish.kind === kind && sameMembers(wish.members, members)) {
      this.#reprice(wish, priority)
      return
    }
    this.release()
    if (this.#tooFull) {
      if (this.#tooFull.kind === kind) return
      this.#tooFull.timer.cancel()
      this.#tooFull = undefined
    }
    if (kind === 'recovery' && isTooFullFor(this.#pg, kind)) {
      this.#isTooFull(kind)
      return
    }
    const ordered = onePerOsd(members)
    const fresh: ReservationRequest = {
      kind,
      members: ordered,
      seq: ++this.#seq,
      priority,
      local: undefined,
      localHeld: false,
      asked: 0,
      held: false,
    }
    this.#request = fresh
    fresh.local = host.localReserver.request(
      priority,
      () => {
        fresh.localHeld = true
        if (this.#request === fresh) this.#askNext(fresh)
      },
      () => {
        if (this.#request === fresh) this.#lost('preempted by a PG with higher priority')
      },
    )
    // The reservation may have been granted and released before `request` returned.
    if (this.#request !== fresh) fresh.local.cancel()
  }

  /** Releases the reservations so that other PGs can run. They are then requested again. */
  yieldSlot(): void {
    if (this.#request?.held) this.#lost('yielding to other PGs')
  }
  /** Releases all reservations and pending requests of the primary. */
  release(): void {
    const wish = this.#request
    if (!wish) return
    this.#request = undefined
    wish.local?.cancel()
    for (const osd of wish.members.slice(0, wish.asked)) this.#send(osd, Kind.release, wish)
    if (wish.held) this.#pg.publish()
  }

  #reprice(wish: ReservationRequest, priority: number): void {
    if (wish.priority === priority) return
    wish.priority = priority
    for (const osd of wish.members.slice(0, wish.asked)) this.#send(osd, Kind.request, wish)
    wish.local?.setPriority(priority)
  }
  #askNext(wish: ReservationRequest): void {
    const osd = wish.members[wish.asked]
    if (osd !== undefined) {
      wish.asked++
      this.#send(osd, Kind.request, wish)
      return
    }
    wish.held = true
    this.#pg.publish()
    this.#changed()
  }
  #lost(why: string): void {
    const { host, cid } = this.#pg
    host.log.info({ pg: cid, work: this.#request?.kind, why }, 'recovery lost its reservation')
    this.release()
    this.#pg.publish()
    this.#changed()
  }
  #isTooFull(kind: WorkKind): void {
    const { host } = this.#pg
    this.release()
    this.#tooFull?.timer.cancel()
    const retryMs = host.options.get('osd_backfill_retry_interval_ms')
    this.#tooFull = {
      kind,
      timer: host.env.timers.after(retryMs, () => {
        this.#tooFull = undefined
        this.#pg.publish()
        this.#changed()
      }),
    }
    this.#pg.publish()
    this.#changed()
  }

  #send(osd: number, kind: number, { seq, priority, kind: work }: { seq: number; priority: number; kind: WorkKind }): void {
    const { core, interval } = this.#pg
    interval.send(osd, 'BackfillReserve', { epoch: core.map.epoch, pg: core.pg, kind, seq, priority, recovery: work === 'recovery' })
  }

  onMessage(from: number, body: MessageBody<'BackfillReserve'>): void {
    const { core } = this.#pg
    if (!core.isPrimary) {
      if (from !== core.now.actingPrimary) return
      if (body.kind === Kind.request) this.#requested(from, body)
      else if (body.kind === Kind.release && this.#grant?.seq === body.seq) {
        this.#grant.reservation.cancel()
        this.#grant = undefined
      }
      return
    }
    const wish = this.#request
    if (!wish || wish.seq !== body.seq || !wish.members.slice(0, wish.asked).includes(from)) return
    if (body.kind === Kind.grant && wish.members[wish.asked - 1] === from && !wish.held) this.#askNext(wish)
    else if (body.kind === Kind.tooFull) this.#isTooFull(wish.kind)
    else if (body.kind === Kind.revoke) this.#lost(`osd.${from} revoked its reservation`)
  }

  // --- as member ---
  #requested(from: number, body: MessageBody<'BackfillReserve'>): void {
    const { host } = this.#pg
    const work: WorkKind = body.recovery ? 'recovery' : 'backfill'
    const { seq, priority } = body
    if (this.#grant?.seq === seq) {
      this.#grant.reservation.setPriority(priority)
      return
    }
    this.#grant?.reservation.cancel()
    this.#grant = undefined
    if (isTooFullFor(this.#pg, work)) {
      this.#send(from, Kind.tooFull, { seq, priority, kind: work })
      return
    }
    let over = false
    const reservation = host.remoteReserver.request(
      priority,
      () => this.#send(from, Kind.grant, { seq, priority, kind: work }),
      () => {
        over = true
        if (this.#grant?.seq === seq) this.#grant = undefined
        this.#send(from, Kind.revoke, { seq, priority, kind: work })
      },
    )
    if (!over) this.#grant = { kind: work, seq, reservation }
  }

  /** Stops the work if the incoming data has filled the disk since the reservation was granted. */
  checkFreeSpace(): void {
    const { held } = this
    if (held && isTooFullFor(this.#pg, held)) this.#isTooFull(held)
    const given = this.#grant
    if (!given || !isTooFullFor(this.#pg, given.kind)) return
    given.reservation.cancel()
    this.#grant = undefined
    this.#send(this.#pg.core.now.actingPrimary, Kind.tooFull, { ...given, priority: 0 })
  }
}

/**
 * Orders members by OSD id regardless of shard, so that two PGs cannot deadlock. An OSD with several shards of the PG is listed once, or it
 * would wait for itself.
 */
const onePerOsd = (members: readonly number[]): number[] =>
  [...members]
    .sort((a, b) => osdOf(a) - osdOf(b) || a - b)
    .filter((member, i, all) => i === 0 || osdOf(all[i - 1] as number) !== osdOf(member))
const sameMembers = (sorted: readonly number[], members: readonly number[]): boolean => onePerOsd(members).join() === sorted.join()

/**
 * Backfill stops at the map's backfillfull_ratio. Recovery repairs degraded objects, so it stops only when an OSD that lacks objects is
 * full. A full OSD must still supply objects, because its data could otherwise never move away.
 */
const isTooFullFor = ({ host, core }: RecoveryHost, work: WorkKind): boolean =>
  work === 'recovery' ? host.disk.full && core.missing.size > 0 : host.disk.backfillFull
