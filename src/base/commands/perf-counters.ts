// The performance counters that `perf dump` shows, with Ceph's names. They count from the start of the daemon.
import { SepiolaError } from '../errors.ts'

/** The count, sum and mean of durations, in seconds. */
export interface PerfLatency {
  readonly avgcount: number
  readonly sum: number
  readonly avgtime: number
}
export const perfLatency = (count: number, sumMs: number): PerfLatency => ({
  avgcount: count,
  sum: sumMs / 1000,
  avgtime: count > 0 ? sumMs / count / 1000 : 0,
})

/** The client reads and writes that an OSD has served as a primary. */
export interface PerfOps {
  readonly op_r: number
  readonly op_r_out_bytes: number
  readonly op_r_latency: PerfLatency
  readonly op_w: number
  readonly op_w_in_bytes: number
  readonly op_w_latency: PerfLatency
}
/** PerfOps, plus the objects that the OSD has recovered or backfilled as a primary. */
export interface PerfWork extends PerfOps {
  readonly recovery_ops: number
  readonly recovery_bytes: number
}

export interface OsdPerfDump {
  readonly osd: PerfWork & {
    readonly op: number
    readonly op_in_bytes: number
    readonly op_out_bytes: number
    readonly op_latency: PerfLatency
    readonly op_wip: number
    /** The operations in flight that are older than osd_op_complaint_time_ms. */
    readonly op_slow: number
    readonly numpg: number
    readonly numpg_primary: number
    readonly numpg_replica: number
    readonly numpg_stray: number
    readonly stat_bytes: number
    readonly stat_bytes_used: number
    readonly stat_bytes_avail: number
  }
  readonly objectstore: { readonly commit_lat: Pick<PerfLatency, 'avgtime'> }
  /** The blocks that gateways on this machine use directly: the current loans, and the bytes lent for reads and for uploads so far. */
  readonly loans?: { readonly active: number; readonly leased_bytes: number; readonly staged_bytes: number }
  /** By pool id. Pools without any activity on this OSD are absent. */
  readonly pools: Readonly<Record<string, PerfWork>>
  /** The operations on the data objects of RBD images, by "POOL_ID/NAMESPACE/IMAGE_ID". The pool is that of the image's header. */
  readonly images: Readonly<Record<string, PerfOps>>
  /** The data received through recovery and backfill, by the id of the sending OSD. */
  readonly recovery_from: Readonly<Record<string, { readonly objects: number; readonly bytes: number }>>
}

export interface MdsPerfDump {
  readonly mds: { readonly inodes: number }
  readonly mds_server: { readonly handle_client_request: number }
  readonly mds_sessions: { readonly session_count: number }
  readonly objecter: { readonly op_r: number; readonly op_w: number; readonly op_active: number }
}

/** The bucket bounds of the latency histogram, in seconds. */
export const RGW_LATENCY_BOUNDS: readonly number[] = [0.001, 0.0025, 0.005, 0.01, 0.025, 0.05, 0.1, 0.25, 0.5, 1, 2.5, 5, 10, 30]
export interface RgwOperationCounters {
  /** The number of requests by HTTP status. */
  readonly statuses: Readonly<Record<string, number>>
  readonly latency: PerfLatency
  /** For each of RGW_LATENCY_BOUNDS, the number of requests that took at most that long. */
  readonly within: readonly number[]
  /** Body bytes only. */
  readonly received_bytes: number
  readonly sent_bytes: number
}
/** The counters that a gateway reports to the monitors, shown by `service perf`. */
export interface RgwPerfDump {
  /** The number of requests in flight. */
  readonly qactive: number
  /** By AWS operation name. */
  readonly operations: Readonly<Record<string, RgwOperationCounters>>
  /** The records of requests that were dropped, by their consumer. */
  readonly dropped_records?: Readonly<Record<string, number>>
}

/** Selects all counters, the group that the command names, or one counter of that group. @throws SepiolaError ENOENT. */
export function perfSelection(all: object, { logger, counter }: Readonly<Record<string, unknown>>): object {
  if (logger === undefined) return all
  const group: object | undefined = new Map(Object.entries(all)).get(String(logger))
  if (!group) throw new SepiolaError('ENOENT', `unknown counter group '${logger}': expected one of ${Object.keys(all).join(', ')}`)
  if (counter === undefined) return { [String(logger)]: group }
  const value: unknown = new Map(Object.entries(group)).get(String(counter))
  if (value === undefined) throw new SepiolaError('ENOENT', `${logger} has no counter '${counter}'`)
  return { [String(logger)]: { [String(counter)]: value } }
}
