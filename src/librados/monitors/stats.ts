// Cluster and pool statistics: converts the monitors' `df` output to the fields of librados.
import { ask, type Monitors } from '../../base/commands/ask.ts'
import { pgTablesOf } from '../../base/commands/replies.ts'
import type { ClusterStats, PoolStats } from '../types.ts'

/** Builds the statistics from the output of `df detail` and `pg dump pools`. */
export async function clusterStats(monitors: Monitors): Promise<ClusterStats> {
  const [{ stats: all, pools: listed }, dump] = await Promise.all([
    ask(monitors, { prefix: 'df', detail: 'detail' }),
    ask(monitors, { prefix: 'pg dump', dumpcontents: ['pools'] }),
  ])
  const sums = new Map(pgTablesOf(dump).pool_stats.map(({ poolid, stat_sum }) => [poolid, stat_sum]))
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
      reads: stats.rd ?? 0,
      readBytes: stats.rd_bytes ?? 0,
      writes: stats.wr ?? 0,
      writeBytes: stats.wr_bytes ?? 0,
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
