// One interval of a running PG, through which the work of that interval takes effect.
//
// Invariant: only work of the current interval takes effect. Work keeps the interval in which it began, passes it to the functions that it
// calls, and compares it with `pg.interval` after every wait. If a comparison is forgotten, an old primary could continue to write and reply.
// Every transaction, message and reply therefore checks the interval again here.
//
// Code that only handles the current event, without a wait, uses `pg.interval` directly.
import type { MessageBody, MessageName } from '../../../proto/mod.ts'
import { AssertionFailed, type Chunks } from '../../base/mod.ts'
import type { StoreOp, WireBytes } from '../../store/types.ts'
import type { Effect, ObjectKey } from '../core/mod.ts'

/** A PG's means of taking effect, without the check. */
interface IntervalOwner {
  readonly cid: string
  readonly interval: PgInterval
  readonly host: {
    send<N extends MessageName>(member: number, type: N, body: MessageBody<N> | object, data?: Chunks): void
    fatal(error: unknown): void
  }
  queue(ops: readonly StoreOp[], then?: () => void, releaseBuffers?: () => void, wireBytes?: WireBytes): void
  persist(remove?: readonly ObjectKey[]): void
  run(effects: readonly Effect[]): void
}

export class PgInterval {
  readonly #pg: IntervalOwner
  readonly #firstEpoch: number

  constructor(pg: IntervalOwner, firstEpoch: number) {
    this.#pg = pg
    this.#firstEpoch = firstEpoch
  }

  /**
   * Asserts the invariant, and returns whether the effect may happen. A violation stops the OSD. It is not thrown, because the errors of
   * work are ignored once its interval has ended.
   */
  permits(effect: string): boolean {
    const pg = this.#pg
    if (pg.interval === this) return true
    const found = `${effect} of PG ${pg.cid} belongs to the ended interval of epoch ${this.#firstEpoch}`
    pg.host.fatal(new AssertionFailed(`only work of the current interval takes effect, but ${found}`))
    return false
  }

  send<N extends MessageName>(member: number, type: N, body: MessageBody<N> | object, data?: Chunks): void {
    if (this.permits(type)) this.#pg.host.send(member, type, body, data)
  }
  /** Queues a transaction. `then` runs once it is durable. The other arguments are passed to the store's `queueTransaction`. */
  queue(ops: readonly StoreOp[], then?: () => void, releaseBuffers?: () => void, wireBytes?: WireBytes): void {
    if (this.permits('a transaction')) this.#pg.queue(ops, then, releaseBuffers, wireBytes)
  }
  /** Writes the PG record, and removes the given objects in the same transaction. */
  persist(remove?: readonly ObjectKey[]): void {
    if (this.permits('a change of the record')) this.#pg.persist(remove)
  }
  /** Executes effects of the peering core. */
  run(effects: readonly Effect[]): void {
    if (this.permits('a step of peering')) this.#pg.run(effects)
  }
}
