// Capacity and PG metrics, as last reported by the OSDs to the monitors.
import { pgTablesOf } from '../../../src/base/commands/replies.ts'
import type { Scrape } from './scrape.ts'

type Numbers = Readonly<Record<string, number>>

const OF_CLUSTER = {
  total_bytes: 'Total capacity of all OSDs in bytes',
  total_used_bytes: 'Bytes used',
  total_used_raw_bytes: 'Bytes used, including object store overhead',
}
const OF_POOLS = {
  stored: 'Bytes of user data',
  stored_raw: 'Bytes of user data, including all replicas',
  bytes_used: 'Bytes that the pool uses on the OSDs',
  percent_used: 'Fraction of the pool that is used, from 0 to 1',
  max_avail: 'Bytes available for user data',
  avail_raw: 'Raw bytes available, including all replicas',
  objects: 'Objects in the pool',
  quota_bytes: 'Byte quota; 0 means no quota',
  quota_objects: 'Object quota; 0 means no quota',
  compress_bytes_used: 'Bytes after compression (compression is not supported)',
  compress_under_bytes: 'Bytes before compression (compression is not supported)',
}
/** Ceph's PG states. Each is always exported, so that sums over them are never empty. */
const PG_STATES =
  `active activating backfill_toofull backfill_unfound backfill_wait backfilling clean creating deep degraded down failed_repair
  forced_backfill forced_recovery incomplete inconsistent laggy peered peering premerge recovering recovery_toofull recovery_unfound recovery_wait
  remapped repair scrubbing snaptrim snaptrim_error snaptrim_wait stale undersized unknown wait`.split(/\s+/)

const valueIn = (stats: Partial<Numbers>, name: string): number => stats[name] ?? 0

export async function scrapeSpace(scrape: Scrape): Promise<void> {
  const df = await scrape.ask({ prefix: 'df', detail: 'detail' })
  if (!df) return
  const { out } = scrape
  for (const [name, help] of Object.entries(OF_CLUSTER)) {
    out.gauge(`ceph_cluster_${name}`, help, {}, valueIn(df.stats, name))
    for (const [device_class, stats] of Object.entries(df.stats_by_class))
      out.gauge(`ceph_cluster_by_class_${name}`, help, { device_class }, valueIn(stats, name))
  }
  for (const [name, help] of Object.entries(OF_POOLS)) {
    for (const { id, stats } of df.pools) out.gauge(`ceph_pool_${name}`, help, { pool_id: id }, valueIn(stats, name))
  }
}

export async function scrapePgs(scrape: Scrape): Promise<void> {
  const [dump, rates] = await Promise.all([
    scrape.ask({ prefix: 'pg dump', dumpcontents: ['sum', 'pgs_brief'] }),
    scrape.ask({ prefix: 'osd pool stats' }),
  ])
  if (!dump || !rates) return
  const { out } = scrape
  const { pg_stats = [], pg_stats_sum } = pgTablesOf(dump)
  for (const kind of ['degraded', 'misplaced', 'unfound'] as const) {
    out.gauge(`ceph_num_objects_${kind}`, `Objects that are ${kind}`, {}, pg_stats_sum.stat_sum[`num_objects_${kind}`])
  }
  for (const { pool_id, recovery_rate } of rates) {
    const pgs = pg_stats.filter(({ pgid }) => pgid.startsWith(`${pool_id}.`)).map(({ state }) => state.split('+'))
    out.gauge('ceph_pg_total', 'PGs in the pool', { pool_id }, pgs.length)
    for (const state of PG_STATES)
      out.gauge(`ceph_pg_${state}`, `PGs in the state ${state}`, { pool_id }, pgs.filter((pg) => pg.includes(state)).length)
    for (const what of ['objects', 'bytes', 'keys']) {
      const name = `recovering_${what}_per_sec`
      out.gauge(`ceph_pool_${name}`, `Recovery rate in ${what} per second`, { pool_id }, recovery_rate[name] ?? 0)
    }
  }
}
