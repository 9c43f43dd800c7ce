// Metrics of the S3 gateways, from the counters that they report to the monitors.
import { RGW_LATENCY_BOUNDS, type RgwOperationCounters, type RgwPerfDump } from '../../../src/base/mod.ts'
import type { Exposition, Labels } from './exposition.ts'
import { metadataLabels, type Scrape } from './scrape.ts'

/** Ceph's groups of operations. */
const GROUPS = {
  get_obj: ['GetObject', 'HeadObject'],
  put_obj: ['PutObject', 'UploadPart'],
  del_obj: ['DeleteObject', 'DeleteObjects'],
  copy_obj: ['CopyObject', 'UploadPartCopy'],
  list_obj: ['ListObjects', 'ListObjectsV2', 'ListObjectVersions'],
  list_buckets: ['ListBuckets'],
  del_bucket: ['DeleteBucket'],
}

/** Ceph 19 renamed the GET and PUT metrics, so both names are exported. */
function putCephs(out: Exposition, labels: Labels, { qactive, operations }: RgwPerfDump): void {
  const total = (names: readonly string[], of: (one: RgwOperationCounters) => number): number =>
    names.flatMap((name) => operations[name] ?? []).reduce((sum, one) => sum + of(one), 0)
  const latencyOf = (names: readonly string[]) => ({
    avgcount: total(names, ({ latency }) => latency.avgcount),
    sum: total(names, ({ latency }) => latency.sum),
  })
  const failed = ({ statuses }: RgwOperationCounters): number =>
    Object.entries(statuses).reduce((sum, [status, count]) => sum + (Number(status) >= 400 ? count : 0), 0)
  const all = Object.keys(operations)
  out.counter('ceph_rgw_req', 'Requests', labels, latencyOf(all).avgcount)
  out.counter('ceph_rgw_failed_req', 'Requests that ended with a status of 400 or more', labels, total(all, failed))
  out.gauge('ceph_rgw_qactive', 'Requests in progress', labels, qactive)
  const putGroup = (count: string, latency: string, names: readonly string[]): void => {
    out.counter(count, `Number of ${names.join(', ')} requests`, labels, latencyOf(names).avgcount)
    out.summary(latency, `Latency of ${names.join(', ')} requests in seconds`, labels, latencyOf(names))
  }
  for (const [group, names] of Object.entries(GROUPS)) putGroup(`ceph_rgw_op_${group}_ops`, `ceph_rgw_op_${group}_lat`, names)
  for (const kind of ['get', 'put'] as const) {
    const names = GROUPS[`${kind}_obj`]
    const bytes = total(names, (one) => (kind === 'get' ? one.sent_bytes : one.received_bytes))
    putGroup(`ceph_rgw_${kind}`, `ceph_rgw_${kind}_initial_lat`, names)
    for (const name of [`ceph_rgw_${kind}_b`, `ceph_rgw_op_${kind}_obj_bytes`])
      out.counter(name, `Bytes transferred by ${names.join(', ')} requests`, labels, bytes)
  }
}

function putOperation(out: Exposition, labels: Labels, counted: RgwOperationCounters): void {
  const buckets = RGW_LATENCY_BOUNDS.map((bound, at) => [bound, counted.within[at] ?? 0] as const)
  for (const [status, count] of Object.entries(counted.statuses))
    out.counter('sepiola_s3_requests_total', 'Requests by HTTP status', { ...labels, status }, count)
  out.histogram(
    'sepiola_s3_request_duration_seconds',
    'Time from receiving the request headers to the end of the response',
    labels,
    counted.latency,
    buckets,
  )
  out.counter('sepiola_s3_received_bytes_total', 'Bytes received in request bodies', labels, counted.received_bytes)
  out.counter('sepiola_s3_sent_bytes_total', 'Bytes sent in response bodies, excluding errors', labels, counted.sent_bytes)
}

export async function scrapeGateways(scrape: Scrape): Promise<void> {
  const [dump, counters] = await Promise.all([scrape.ask({ prefix: 'service dump' }), scrape.ask({ prefix: 'service perf' })])
  const { out } = scrape
  for (const daemon of Object.values(dump?.services.rgw?.daemons ?? {})) {
    if (typeof daemon === 'string') continue
    const { metadata } = daemon
    const instance_id = metadata.id
    if (instance_id === undefined) continue
    const ceph_daemon = `rgw.${instance_id}`
    out.gauge('ceph_rgw_metadata', 'S3 gateway metadata', { ...metadataLabels(ceph_daemon, metadata), instance_id }, 1)
    const counted = (counters?.[ceph_daemon] as RgwPerfDump | undefined) ?? (counters && { qactive: 0, operations: {} })
    if (!counted) continue
    // Any client can register as a gateway, so malformed counters must fail only this source.
    await scrape.from(ceph_daemon, async () => {
      putCephs(out, { instance_id }, counted)
      for (const [consumer, count] of Object.entries(counted.dropped_records ?? {}))
        out.counter(
          'sepiola_request_log_dropped_total',
          'Records of requests that a consumer has dropped',
          { ceph_daemon, consumer },
          count,
        )
      for (const [operation, one] of Object.entries(counted.operations)) putOperation(out, { ceph_daemon, operation }, one)
    })
  }
}
