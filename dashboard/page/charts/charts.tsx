// The charts of one subject. Its history is fetched once, and each sample that the server pushes is appended.
import './charts.css'
import { useMemo } from 'preact/hooks'
import { type Point, SAMPLES_KEPT_MS, type Subject } from '../../contract/recording.ts'
import { Card, formatBytes, formatDuration, formatNumber, get, Loaded, Notice, useFetched } from '../kit/mod.ts'
import { connection, isPast, picture, sample } from '../live/store.ts'
import { type ChartKind, Plot } from './plot.tsx'
import { text } from './texts.ts'

const KINDS: readonly ChartKind[] = [
  {
    name: 'operations',
    curves: [
      ['write', 'writes'],
      ['read', 'reads'],
    ],
    format: formatNumber,
  },
  {
    name: 'bytes',
    curves: [
      ['write', 'writeBytes'],
      ['read', 'readBytes'],
      ['recovery', 'recoveryBytes'],
    ],
    isBytes: true,
    format: formatBytes,
  },
  {
    name: 'latency',
    curves: [
      ['write', 'writeMs'],
      ['read', 'readMs'],
    ],
    format: formatDuration,
  },
  { name: 'space', curves: [['used', 'usedBytes']], isBytes: true, format: formatBytes },
]
/** The minimum time span. A recording shorter than the selected span is stretched to the full width. */
const SPAN_MS_MIN = 30_000

function useGrowing(subject: Subject, earlier: readonly Point[] | undefined, keptMs: number): readonly Point[] {
  const known = useMemo(() => ({ points: earlier ?? [] }), [subject, earlier])
  const { atMs = 0, of } = sample.value ?? {}
  const values = of?.[subject]
  if (values && atMs > (known.points.at(-1)?.[0] ?? 0)) {
    known.points = [...known.points.filter(([ms]) => ms >= atMs - keptMs), [atMs, ...values]]
  }
  return known.points
}

export function Charts({ subject, spanMs, isBrief }: { subject: Subject; spanMs: number; isBrief?: boolean }) {
  const keptMs = isPast.value ? SAMPLES_KEPT_MS : spanMs
  const earlier = useFetched(
    (signal) => get<Point[]>('live/series', { of: subject, last: keptMs }, signal),
    [subject],
    `${connection.value} ${keptMs}`,
  )
  const points = useGrowing(subject, earlier.value, keptMs)
  if (earlier.error) return <Loaded from={earlier}>{() => null}</Loaded>
  const toMs = (isPast.value ? undefined : sample.value?.atMs) ?? picture.value?.atMs ?? 0
  const firstMs = points[0]?.[0] ?? toMs
  if (!earlier.isLoading && isPast.value && toMs < firstMs) return <Notice>{text.noSamples}</Notice>
  const fromMs = Math.max(toMs - spanMs, Math.min(firstMs, toMs - SPAN_MS_MIN))
  return (
    <div class={`columns ${isBrief ? 'charts-brief' : 'charts-full'}`}>
      {KINDS.filter(({ name }) => !isBrief || name !== 'space').map((kind) => (
        <Card key={kind.name} title={text.charts[kind.name]} actions={!isBrief && <small>{text.notes[kind.name]}</small>}>
          <Plot kind={kind} points={points} fromMs={fromMs} toMs={toMs} height={isBrief ? 110 : 220} />
        </Card>
      ))}
    </div>
  )
}
