// The parts of a PG that its erasure coding layer uses.

import type { PgOsd, RunningPg } from '../common/running-pg.ts'
import type { ObjectKey } from '../core/mod.ts'
import type { ClogLevel } from '../stats/cluster-log.ts'

export interface ShardsHost extends Pick<RunningPg, 'cid' | 'core' | 'interval' | 'readObjectInfo'> {
  readonly host: Pick<PgOsd, 'env' | 'store' | 'log' | 'tracer' | 'fatal'> & {
    readonly scrubs: {
      /** The number of bad replicas on this OSD that have been repaired. */
      repaired: number
      clog(level: ClogLevel, text: string): void
    }
  }
  readonly recovery: {
    kick(): void
    /** Resolves once the object is on every member that should have it. */
    recovered(oid: ObjectKey): Promise<void>
  }
  readonly writes: { readonly inFlight: { readonly size: number } }
}
