// The interface of a running PG for its components. Each component declares a `...Host` interface with the parts that it uses and any
// extras that it needs.

import type { Logger, MaybePromise, Options } from '../../base/mod.ts'
import type { Env } from '../../env/mod.ts'
import type { OSDMap } from '../../maps/mod.ts'
import type { ObjectStore } from '../../store/types.ts'
import type { Tracer } from '../../trace/mod.ts'
import type { ObjectContext, ObjectInfo, ObjectKey, PgCore } from '../core/mod.ts'
import type { DiskSpace } from '../disk/disk-space.ts'
import type { PgInterval } from './interval.ts'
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
  /** Stops the OSD after an unrecoverable error. */
  fatal(error: unknown): void
}

export interface RunningPg {
  /** The PG id as a string, which is also the name of its collection in the store. */
  readonly cid: string
  readonly core: PgCore
  readonly host: PgOsd
  /** The current interval. Work that began in an earlier interval must stop. */
  readonly interval: PgInterval
  /** Whether the PG has been removed from this OSD or the OSD is stopping. */
  readonly removed: boolean
  readonly objects: ObjectTable
  readonly writes: {
    /** Submits a write. `then` runs when it is durable on all members. */
    submit(interval: PgInterval, state: ObjectState, plan: WritePlan, then: () => void): void
    /** Resolves when the object's earlier writes are durable on every member. Never resolves if the interval ends first. */
    settled(state: ObjectState): Promise<void>
  }
  /** Returns the object's state as the next write will see it. */
  contextOf(state: ObjectState): MaybePromise<ObjectContext>
  readObjectInfo(oid: ObjectKey): Promise<ObjectInfo | undefined>
  /** Runs once everything queued so far is durable. */
  whenDurable(run: () => void): void
  /** Schedules a report of the PG's state to the monitors. */
  publish(): void
}
