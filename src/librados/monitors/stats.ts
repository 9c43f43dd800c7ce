// Cluster and pool statistics: converts the monitors' `df` output to the fields of librados.
import type { ClusterStats, PoolStats } from '../types.ts'

interface Df {
  readonly stats: { readonly total_bytes: number; readonly total_used_bytes: number; readonly total_avail_bytes: number }
  readonly pools: readonly {
    readonly id: number
    readonly name: string
    readonly stats: {
      readonly objects: number
      readonly stored: number
      readonly bytes_used: number
      readonly max_avail: number
      readonly rd: number
      readonly rd_bytes: number
      readonly wr: number
      readonly wr_bytes: number
    }
  }[]
}
/** Ceph's `pg dump pools` has no `pg_map` around it. */
type PgDump = PoolSums | { readonly pg_map: PoolSums }
interface PoolSums {
  readonly pool_stats: readonly {
    readonly poolid: number
    readonly stat_sum: {
      readonly num_objects_missing_on_primary: number
      readonly num_object_copies: number
      readonly num_objects_degraded: number
      readonly num_objects_unfound: number
    }
  }[]
}

/** Builds the statistics from the output of `df detail` and `pg dump pools`. */
export function clusterStats(df: unknown, dump: unknown): ClusterStats {
  const { stats: all, pools: listed } = df as Df
  const dumped = dump as PgDump
  const sums = new Map(('pg_map' in dumped ? dumped.pg_map : dumped).pool_stats.map(({ poolid, stat_sum }) => [poolid, stat_sum]))
  const pools = listed.map(({ id, name, stats }): PoolStats => {
    const sum = sums.get(id)
    return {
      id,
      name,
      objects: stats.objects,
      storedBytes: stats.stored,
      usedBytes: stats.bytes_used,
      maxAvailBytes: stats.max_avail,
      copies: sum?.num_object_copies ?? 0,
      degraded: sum?.num_objects_degraded ?? 0,
      unfound: sum?.num_objects_unfound ?? 0,
      missingOnPrimary: sum?.num_objects_missing_on_primary ?? 0,
      reads: stats.rd,
      readBytes: stats.rd_bytes,
      writes: stats.wr,
      writeBytes: stats.wr_bytes,
    }
  })
  return {
    totalBytes: all.total_bytes,
    usedBytes: all.total_used_bytes,
    availBytes: all.total_avail_bytes,
    objects: pools.reduce((sum, { objects }) => sum + objects, 0),
    pools,
  }
}
