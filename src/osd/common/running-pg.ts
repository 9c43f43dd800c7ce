// Interface of a running PG to the parts that work on it. Each part names in a `...Host` of its own what it uses of this, and what it needs
// beyond.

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

/** The OSD that the PG is on. */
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
  /** It cannot go on. */
  fatal(error: unknown): void
}

export interface RunningPg {
  /** Its collection in the store, which is its name. */
  readonly cid: string
  readonly core: PgCore
  readonly host: PgOsd
  /** Another one with each interval: whatever was begun in an earlier one must not go on. */
  readonly interval: object
  /** It has left this OSD, or the OSD stops. */
  readonly removed: boolean
  readonly objects: ObjectTable
  readonly writes: {
    /** Orders a write; `then` runs when all members have it. */
    submit(state: ObjectState, plan: WritePlan, then: () => void): void
    /** Resolves once the object's earlier writes are durable on every member; never, if the interval ends first. */
    settled(state: ObjectState): Promise<void>
  }
  /** The object as the next write will find it. */
  contextOf(state: ObjectState): MaybePromise<ObjectContext>
  readObjectInfo(oid: ObjectKey): Promise<ObjectInfo | undefined>
  /** Queues a transaction; `then` runs once it is durable. `letGo`: as the store's. */
  queue(ops: readonly StoreOp[], then?: () => void, letGo?: () => void, travelled?: WireBytes): void
  /** Runs once everything queued so far is durable. */
  whenDurable(run: () => void): void
  /** Writes the PG's record, without these objects. */
  persist(remove?: readonly ObjectKey[]): void
  /** Carries out what the core asks for. */
  run(effects: readonly Effect[]): void
  /** Its state has changed: the monitors are to hear of it. */
  publish(): void
}
