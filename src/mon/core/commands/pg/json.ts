// The statistics of PGs, pools and OSDs as JSON with Ceph's field names.
import { eversionString, stamp } from '../../../../base/mod.ts'
import { intervalsJson } from '../../osdmap/dump.ts'
import { perfJson } from '../../pgmap/service.ts'
import { type Sums, sumsOf } from '../../pgmap/sums.ts'
import type { OsdReport, PgView } from '../../pgmap/types.ts'

const kib = (bytes: number): number => Math.floor(bytes / 1024)
const total = <T>(items: readonly T[], of: (item: T) => number | null | undefined): number =>
  items.reduce((sum, item) => sum + (of(item) ?? 0), 0)

function statSumJson(sums: Sums) {
  return {
    num_bytes: sums.bytes,
    num_objects: sums.objects,
    num_object_copies: sums.copies,
    num_objects_missing_on_primary: sums.missingOnPrimary,
    num_objects_degraded: sums.degraded,
    num_objects_misplaced: sums.misplaced,
    num_objects_unfound: sums.unfound,
    num_omap_bytes: sums.omapBytes,
    num_omap_keys: sums.omapKeys,
    num_read: sums.reads,
    num_read_kb: kib(sums.readBytes),
    num_write: sums.writes,
    num_write_kb: kib(sums.writeBytes),
    num_objects_recovered: sums.recovered,
    num_bytes_recovered: sums.recoveredBytes,
    num_keys_recovered: sums.recoveredKeys,
    num_scrub_errors: sums.shallowErrors + sums.deepErrors,
    num_shallow_scrub_errors: sums.shallowErrors,
    num_deep_scrub_errors: sums.deepErrors,
    num_objects_repaired: sums.repaired,
    num_large_omap_objects: sums.largeOmapObjects,
  }
}

/** The sums over the PGs of a pool, or of the cluster. */
export const pgSumJson = (sums: Sums, { up, acting }: { up: number; acting: number }) => ({
  stat_sum: statSumJson(sums),
  log_size: sums.logSize,
  ondisk_log_size: sums.logSize,
  up,
  acting,
})

/** The sums over OSDs. @param space their space, in which a shared disk counts once. */
export function osdSumJson(stats: readonly OsdReport[], space: Pick<OsdReport, 'totalBytes' | 'usedBytes' | 'availBytes'>) {
  const sum = (of: (stat: OsdReport) => number): number => total(stats, of)
  const [data, omap, meta] = [sum((osd) => osd.dataBytes), sum((osd) => osd.omapBytes), sum((osd) => osd.metaBytes)]
  return {
    up_from: 0,
    seq: 0,
    num_pgs: sum((osd) => osd.numPgs),
    num_osds: stats.length,
    kb: kib(space.totalBytes),
    kb_used: kib(space.usedBytes),
    kb_used_data: kib(data),
    kb_used_omap: kib(omap),
    kb_used_meta: kib(meta),
    kb_avail: kib(space.availBytes),
    statfs: {
      total: space.totalBytes,
      available: space.availBytes,
      internally_reserved: 0,
      allocated: space.usedBytes,
      data_stored: data,
      omap_allocated: omap,
      internal_metadata: meta,
    },
    hb_peers: [],
    num_shards_repaired: sum((osd) => osd.shardsRepaired),
    op_queue_age_hist: { histogram: [], upper_bound: 1 },
    perf_stat: perfJson({ commitLatencyUs: sum((osd) => osd.commitLatencyUs) }),
    alerts: [],
  }
}
export const osdStatJson = (stat: OsdReport, upFrom: number) => ({
  osd: stat.osd,
  ...osdSumJson([stat], stat),
  up_from: upFrom,
  seq: stat.seq,
  hb_peers: stat.hbPeers,
})

export const versionOf = (view: PgView): string =>
  eversionString({ epoch: view.report?.version?.epoch ?? 0, version: view.report?.version?.version ?? 0 })

export function briefJson({ id, state, placed }: PgView) {
  return { pgid: id, state, up: placed.up, acting: placed.acting, up_primary: placed.upPrimary, acting_primary: placed.actingPrimary }
}
export function scrubTimes(report: PgView['report']): [lastScrub: string, atMs: string, lastDeepScrub: string, deepAtMs: string] {
  const { lastScrub, lastScrubMs, lastDeepScrub, lastDeepScrubMs } = report?.scrub ?? {}
  const version = (v: typeof lastScrub): string => eversionString({ epoch: v?.epoch ?? 0, version: v?.version ?? 0 })
  return [version(lastScrub), stamp(lastScrubMs ?? 0), version(lastDeepScrub), stamp(lastDeepScrubMs ?? 0)]
}
function scrubJson(report: PgView['report']) {
  const [last_scrub, last_scrub_stamp, last_deep_scrub, last_deep_scrub_stamp] = scrubTimes(report)
  const last_clean_scrub_stamp = stamp(report?.scrub?.lastCleanScrubMs ?? 0)
  return { last_scrub, last_scrub_stamp, last_deep_scrub, last_deep_scrub_stamp, last_clean_scrub_stamp }
}
export function pgJson(view: PgView) {
  const { id, state, placed, report } = view
  const logStart = eversionString({ epoch: report?.logStart?.epoch ?? 0, version: report?.logStart?.version ?? 0 })
  const at = (ms: number | undefined): string => stamp(ms ?? 0)
  return {
    pgid: id,
    version: versionOf(view),
    reported_seq: report?.reportedSeq ?? 0,
    reported_epoch: report?.reportedEpoch ?? 0,
    state,
    last_change: at(report?.lastChangeMs),
    last_active: at(report?.lastActiveMs),
    last_clean: at(report?.lastCleanMs),
    ...scrubJson(report),
    mapping_epoch: report?.sameIntervalSince ?? 0,
    log_start: logStart,
    ondisk_log_start: logStart,
    created: report?.created ?? 0,
    last_epoch_clean: report?.lastEpochClean ?? 0,
    log_size: report?.logSize ?? 0,
    ondisk_log_size: report?.logSize ?? 0,
    stat_sum: statSumJson(sumsOf(view.report)),
    up: placed.up,
    acting: placed.acting,
    avail_no_missing: [],
    object_location_counts: [],
    blocked_by: (report?.blockedBy ?? []).map(Number).filter((osd) => !Number.isNaN(osd)),
    up_primary: placed.upPrimary,
    acting_primary: placed.actingPrimary,
    snaptrimq_len: report?.snaptrimqLen ?? 0,
    purged_snaps: intervalsJson(report?.purgedSnaps ?? []),
  }
}
