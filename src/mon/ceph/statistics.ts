// The `ceph df` statistics in the form that librados requests for `rados df`, rados_cluster_stat and rados_ioctx_pool_stat.
import type { Input } from '../../ceph/encoding/mod.ts'
import type { GET_POOL_STATS_REPLY, STATFS_REPLY } from '../../ceph/mod.ts'
import { dfRows, type StatusSources } from '../core/commands/status.ts'

const kib = (bytes: number): number => Math.ceil(bytes / 1024)

/** Returns the logical usage of one pool (not counting replicas), or the raw usage of all disks. */
export function statfs(sources: StatusSources, poolId: number | undefined): Input<typeof STATFS_REPLY.front> {
  const { total, pools } = dfRows(sources)
  const row = pools.find(({ pool }) => pool.id === poolId)
  if (row)
    return { kib: kib(row.stored) + kib(row.avail), kibUsed: kib(row.stored), kibAvailable: kib(row.avail), objects: row.sums.objects }
  const { objects } = sources.pgmap.sum()
  return { kib: kib(total.totalBytes), kibUsed: kib(total.usedBytes), kibAvailable: kib(total.availBytes), objects }
}

/** Unknown pools are omitted. */
export function poolStats(sources: StatusSources, names: readonly string[]): Input<typeof GET_POOL_STATS_REPLY.front> {
  const wanted = new Set(names)
  const rows = dfRows(sources).pools.filter(({ pool }) => wanted.has(pool.name))
  const pools = rows.map(({ pool, sums, usedDataBytes, usedOmapBytes }) => {
    const objects = { sums: { ...sums, readKib: kib(sums.readBytes), writeKib: kib(sums.writeBytes) } }
    return [pool.name, { objects, store: { allocated: usedDataBytes, stored: usedDataBytes, omapAllocated: usedOmapBytes } }] as const
  })
  return { pools, hasStoreStats: true }
}
