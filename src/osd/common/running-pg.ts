// The interface of a running PG for its components. Each component declares a `...Host` interface with the parts that it uses and any
// extras that it needs.

import type { MessageBody, MessageName } from '../../../proto/mod.ts'
import type { Chunks, Logger, MaybePromise, Options } from '../../base/mod.ts'
import type { Env } from '../../env/mod.ts'
import type { OSDMap } from '../../maps/mod.ts'
import type { ObjectStore, StoreOp, WireBytes } from '../../store/types.ts'
import type { Tracer } from '../../trace/mod.ts'
import type { Effect, ObjectContext, ObjectInfo, ObjectKey, PgCore } from '../core/mod.ts'
import type { DiskSpace } from '../disk/disk-space.ts'
import type { ObjectState, ObjectTable } from './object-table.ts'
import type { WritePlan } from './write-plan.ts'

/** The OSD that hosts the PG. */
export interface PgOsd {
  readonly env: Env
  readonly store: ObjectStore
  readonly options: Options
  readonly log: Logger
  readonly tracer: Tracer
  readonly whoami: number
  readonly map: OSDMap
  readonly disk: DiskSpace
  send<N extends MessageName>(member: number, type: N, body: MessageBody<N> | object, data?: Chunks): void
  /** Stops the OSD after an unrecoverable error. */
  fatal(error: unknown): void
}

export interface RunningPg {
  /** The PG id as a string, which is also the name of its collection in the store. */
  readonly cid: string
  readonly core: PgCore
  readonly host: PgOsd
  /** A token that is replaced in each interval. Work started under an earlier token must stop. */
  readonly interval: object
  /** Whether the PG has been removed from this OSD or the OSD is stopping. */
  readonly removed: boolean
  readonly objects: ObjectTable
  readonly writes: {
    /** Submits a write. `then` runs when it is durable on all members. */
    submit(state: ObjectState, plan: WritePlan, then: () => void): void
    /** Resolves when the object's earlier writes are durable on every member. Never resolves if the interval ends first. */
    settled(state: ObjectState): Promise<void>
  }
  /** Returns the object's state as the next write will see it. */
  contextOf(state: ObjectState): MaybePromise<ObjectContext>
  readObjectInfo(oid: ObjectKey): Promise<ObjectInfo | undefined>
  /** Queues a transaction. `then` runs once it is durable. The other arguments are passed to the store's `queueTransaction`. */
  queue(ops: readonly StoreOp[], then?: () => void, letGo?: () => void, wireBytes?: WireBytes): void
  /** Runs once everything queued so far is durable. */
  whenDurable(run: () => void): void
  /** Writes the PG record, and removes the given objects in the same transaction. */
  persist(remove?: readonly ObjectKey[]): void
  /** Executes effects of the peering core. */
  run(effects: readonly Effect[]): void
  /** Schedules a report of the PG's state to the monitors. */
  publish(): void
}
