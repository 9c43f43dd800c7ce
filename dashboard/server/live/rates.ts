// Converts OSD counters into rates: chart samples and recovery flows.
import type { OsdPerfDump, PerfWork } from '../../../src/base/mod.ts'
import { FLOWS_MAX, type Flow, type Picture } from '../../contract/live.ts'
import { MEASURES, type Sample, type Subject, type Values } from '../../contract/recording.ts'
import { rounded } from './series.ts'

export interface Reading extends Pick<OsdPerfDump, 'pools' | 'recovery_from'> {
  readonly osd: PerfWork
  readonly atMs: number
  /** Identifies the OSD process. A new process has a new nonce and counts from 0. */
  readonly nonce: number
}
/** Two readings of one OSD. */
export interface Span {
  readonly osd: number
  /** Undefined if the OSD has started since the previous reading. */
  readonly before: Reading | undefined
  readonly after: Reading
  readonly seconds: number
}

/** A counter that has decreased is treated as reset. */
function rate({ before, after, seconds }: Span, counter: (reading: Reading) => number | undefined): number {
  const [was, now] = [(before && counter(before)) ?? 0, counter(after) ?? 0]
  return (now < was ? now : now - was) / seconds
}

function valuesOf(spans: readonly Span[], workIn: (reading: Reading) => PerfWork | undefined, usedBytes: number): Values {
  const sum = (counter: (work?: PerfWork) => number | undefined): number =>
    spans.length === 0 ? Number.NaN : spans.reduce((total, span) => total + rate(span, (reading) => counter(workIn(reading))), 0)
  const [reads, writes] = [sum((work) => work?.op_r), sum((work) => work?.op_w)]
  const values = {
    reads,
    writes,
    readBytes: sum((work) => work?.op_r_out_bytes),
    writeBytes: sum((work) => work?.op_w_in_bytes),
    recoveryBytes: sum((work) => work?.recovery_bytes),
    readMs: (1000 * sum((work) => work?.op_r_latency.sum)) / reads,
    writeMs: (1000 * sum((work) => work?.op_w_latency.sum)) / writes,
    usedBytes,
  }
  return MEASURES.map((measure) => rounded(values[measure]))
}

export function sampleOf(spans: readonly Span[], { totals, pools, osds, silence }: Picture, atMs: number): Sample {
  const space = ({ usedBytes }: { usedBytes: number }): number => (silence ? Number.NaN : usedBytes)
  const inAll = ({ osd }: Reading): PerfWork => osd
  const byOsd = Map.groupBy(spans, ({ osd }) => osd)
  const of: Record<Subject, Values> = { cluster: valuesOf(spans, inAll, space(totals)) }
  for (const pool of pools) of[`pool.${pool.id}`] = valuesOf(spans, (reading) => reading.pools[pool.id], space(pool))
  for (const osd of osds) of[`osd.${osd.id}`] = valuesOf(byOsd.get(osd.id) ?? [], inAll, osd.totalBytes > 0 ? space(osd) : Number.NaN)
  return { atMs, of }
}

export function flowsOf(spans: readonly Span[]): Flow[] {
  const flows = spans.flatMap((span) =>
    Object.keys(span.after.recovery_from).map((from) => ({
      from: Number(from),
      to: span.osd,
      objectsPerSecond: rounded(rate(span, (reading) => reading.recovery_from[from]?.objects)) ?? 0,
      bytesPerSecond: Math.round(rate(span, (reading) => reading.recovery_from[from]?.bytes)),
    })),
  )
  return flows
    .filter((flow) => flow.objectsPerSecond + flow.bytesPerSecond > 0)
    .sort((a, b) => b.bytesPerSecond - a.bytesPerSecond)
    .slice(0, FLOWS_MAX)
}
