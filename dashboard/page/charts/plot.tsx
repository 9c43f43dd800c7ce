// Plot: one time-series chart, drawn by uPlot. Its text legend shows the latest values, or the values under the pointer.
import 'uplot/dist/uPlot.min.css'
import { useLayoutEffect, useRef, useState } from 'preact/hooks'
import uPlot from 'uplot'
import type { Measure, Point } from '../../contract/recording.ts'
import { colour, formatTime, language, type Tone, theme } from '../kit/mod.ts'
import { events } from '../live/store.ts'
import { eventTone } from '../live/tones.ts'
import { columnsOf } from './points.ts'
import { text } from './texts.ts'

/** Dash patterns distinguish the curves without colour. */
const CURVES = {
  write: { tone: 'accent', dash: [] },
  read: { tone: 'ok', dash: [6, 3] },
  recovery: { tone: 'warn', dash: [2, 2] },
  used: { tone: 'info', dash: [] },
} satisfies Record<string, { tone: Tone; dash: number[] }>
const POWERS_OF_TWO = Array.from({ length: 53 }, (_, power) => 2 ** power)

export interface ChartKind {
  readonly name: keyof typeof text.charts
  readonly curves: readonly (readonly [keyof typeof CURVES, Measure])[]
  readonly isBytes?: boolean
  format(value: number): string
}

function drawFaults(plot: uPlot): void {
  const { ctx, bbox } = plot
  ctx.save()
  // Paler than a curve, so that a marker is not mistaken for a peak.
  ctx.globalAlpha = 0.5
  for (const event of events.peek()) {
    const x = plot.valToPos(event.atMs / 1000, 'x', true)
    if (event.kind !== 'fault' || x < bbox.left || x > bbox.left + bbox.width) continue
    ctx.fillStyle = colour(`${eventTone(event)}-fill`)
    ctx.fillRect(Math.round(x), bbox.top, devicePixelRatio, bbox.height)
  }
  ctx.restore()
}

/** Returns the indexes of values between two gaps. They produce no line, so they are drawn as dots. */
function lonely({ data }: uPlot, series: number): number[] {
  const values = data[series] as (number | null)[]
  const has = (i: number): boolean => typeof values[i] === 'number'
  return [...values.keys()].filter((i) => has(i) && !has(i - 1) && !has(i + 1))
}

function optionsOf({ curves, isBytes, format }: ChartKind): Omit<uPlot.Options, 'width' | 'height'> {
  const axis = { stroke: colour('muted'), font: `11px ${getComputedStyle(document.body).fontFamily}`, ticks: { show: false } }
  const series = curves.map(([name]): uPlot.Series => {
    const stroke = colour(`${CURVES[name].tone}-fill`)
    const points = { show: false, filter: lonely, size: 4, fill: stroke }
    return { stroke, width: 1.75, dash: CURVES[name].dash.map((n) => n * devicePixelRatio), fill: stroke.replace(')', ', 0.1)'), points }
  })
  return {
    legend: { show: false },
    padding: [8, 24, 0, 0],
    cursor: { y: false, drag: { x: false, y: false }, sync: { key: 'charts' } },
    scales: { y: { range: (_plot, _min, max) => [0, Math.max(isBytes ? 1024 : 1, max * 1.1)] } },
    axes: [
      { ...axis, size: 22, space: 75, grid: { show: false }, values: (_, ticks) => ticks.map((seconds) => formatTime(seconds * 1000)) },
      {
        ...axis,
        size: isBytes ? 72 : 56,
        space: 24,
        grid: { stroke: colour('line'), width: 1 },
        values: (_, ticks) => ticks.map(format),
        ...(isBytes && { incrs: POWERS_OF_TWO }),
      },
    ],
    series: [{}, ...series],
  }
}

export function Plot(props: { kind: ChartKind; points: readonly Point[]; fromMs: number; toMs: number; height: number }) {
  const { kind, points, fromMs, toMs, height } = props
  const holder = useRef<HTMLDivElement>(null)
  const plot = useRef<uPlot>(null)
  const [pointed, point] = useState<number>()
  const measures = kind.curves.map(([, measure]) => measure)
  const data = columnsOf(points, measures, fromMs, toMs)
  const look = [kind, height, theme.value, language.value]

  useLayoutEffect(() => {
    const element = holder.current as HTMLDivElement
    const size = () => ({ width: element.clientWidth, height })
    const hooks = { drawAxes: [drawFaults], setCursor: [({ cursor }: uPlot) => point(cursor.idx ?? undefined)] }
    const made = new uPlot({ ...optionsOf(kind), ...size(), hooks }, data, element)
    const observer = new ResizeObserver(() => made.setSize(size()))
    observer.observe(element)
    plot.current = made
    return () => {
      observer.disconnect()
      made.destroy()
    }
  }, look)
  useLayoutEffect(() => {
    plot.current?.setData(data, false)
    plot.current?.setScale('x', { min: fromMs / 1000, max: toMs / 1000 })
  }, [...look, points, fromMs, toMs])

  const [times, ...columns] = data
  const shown = (value: number | null | undefined): string => (Number.isFinite(value) ? kind.format(value as number) : '–')
  const peaks = kind.curves.map(
    ([name], i) => `${text.curves[name]} ${shown(Math.max(...(columns[i] ?? []).filter((value) => value !== null)))}`,
  )
  const seconds = pointed === undefined ? undefined : times[pointed]
  return (
    <>
      <div ref={holder} class="charts-plot" role="img" aria-label={text.summary(formatTime(fromMs), formatTime(toMs), peaks.join(', '))} />
      <div class="charts-legend">
        {kind.curves.map(([name], i) => (
          <span key={name} class={`tone-${CURVES[name].tone}`}>
            <svg width="15" height="8" aria-hidden="true">
              <path d="M0 4h15" stroke-dasharray={CURVES[name].dash.join(' ')} />
            </svg>{' '}
            {text.curves[name]} <strong>{shown(columns[i]?.at(pointed ?? -1))}</strong>
          </span>
        ))}
        {seconds && <time>{formatTime(seconds * 1000)}</time>}
      </div>
    </>
  )
}
