// Formats the figures of all rounds as tables.
import type { Figures, Source } from './figures.ts'
import { DISK_UNITS, isRate, type Row } from './rows.ts'
import { isPeer, type SideName, titleOf } from './sides/side.ts'
import type { Figure } from './works/work.ts'

/** Of one row on one side. `spread`: lowest and highest of all rounds. */
interface Outcome extends Omit<Figure, 'value'> {
  readonly median: number
  readonly spread: readonly [number, number]
  readonly rounds: number
  /** The median divided by the same side's median in the row's `warmRow`. */
  readonly shareOfWarm?: number
}
export interface Line {
  readonly row: Row
  /** Only what was measured. */
  readonly outcomes: Partial<Record<Source, Outcome>>
  /** Sepiola's figure divided by the best peer's. */
  readonly ratio?: number
  /** Sepiola's figure divided by that of each other side. */
  readonly ratios: Partial<Record<SideName, number>>
  /** Absent if there is no target, or no peer to compare with. */
  readonly met?: boolean
}

export function median(values: readonly number[]): number {
  const sorted = values.toSorted((a, b) => a - b)
  const middle = sorted.length >> 1
  return sorted.length % 2 === 1 ? (sorted[middle] as number) : ((sorted[middle - 1] as number) + (sorted[middle] as number)) / 2
}

const costs = ['osdUs', 'othersUs', 'clientUs', 'faults', 'foreignCores'] as const

function outcomeOf(row: Row, source: Source, all: Figures): Outcome {
  const figures = all.of(row.name, source)
  const values = figures.map(({ value }) => value)
  const known = costs.flatMap((name) => {
    const some = figures.map((figure) => figure[name]).filter((value) => value !== undefined)
    return some.length === 0 ? [] : [[name, median(some)]]
  })
  const spread = [Math.min(...values), Math.max(...values)] as const
  const warm = row.warmRow ? all.of(row.warmRow, source).map(({ value }) => value) : []
  const shareOfWarm = warm.length > 0 ? median(values) / median(warm) : undefined
  const calls = all.callsOf(row.name, source)
  return { median: median(values), spread, rounds: values.length, shareOfWarm, calls, ...Object.fromEntries(known) }
}

export function lineOf(row: Row, figures: Figures, others: readonly SideName[]): Line {
  const outcomes: Line['outcomes'] = {}
  for (const source of ['sepiola', ...others, 'fio'])
    if (figures.of(row.name, source).length > 0) outcomes[source] = outcomeOf(row, source, figures)
  const [own, peers] = [outcomes['sepiola'], others.filter(isPeer)]
  const ratioTo = (some: readonly SideName[]): number | undefined => {
    const medians = some.flatMap((peer) => outcomes[peer]?.median ?? [])
    const best = isRate(row) ? Math.max(...medians) : Math.min(...medians)
    return !own || medians.length === 0 || best === 0 ? undefined : own.median / best
  }
  const judged = row.limit === undefined ? ratioTo(row.targetPeer ? [row.targetPeer] : peers) : own?.median
  const bound = row.limit ?? row.target
  const met = bound === undefined || judged === undefined ? undefined : isRate(row) ? judged >= bound : judged <= bound
  return { row, outcomes, ratio: ratioTo(peers), ratios: Object.fromEntries(others.map((side) => [side, ratioTo([side])])), met }
}

const number = (value: number): string =>
  value >= 100 ? Math.round(value).toLocaleString('en') : value.toLocaleString('en', { maximumSignificantDigits: 3 })

export function targetText(row: Row): string {
  if (row.limit !== undefined) return `<= ${row.limit} ${row.unit}`
  if (row.target === undefined) return ''
  return `${isRate(row) ? '>=' : '<='} ${row.target}${row.targetPeer ? ` of ${titleOf(row.targetPeer)}` : ''}`
}

function outcomeText(outcome: Outcome | undefined, unit: string): string {
  if (!outcome) return ''
  const share = outcome.shareOfWarm === undefined ? '' : `, ${outcome.shareOfWarm.toFixed(2)} of warm`
  return `${number(outcome.median)} ${unit}${outcome.rounds > 1 ? ` (${outcome.spread.map(number).join('-')})` : ''}${share}`
}

/** Markdown whose columns also line up in a terminal. */
export function markdown(cells: readonly (readonly string[])[]): string {
  const widths = (cells[0] ?? []).map((_, column) => Math.max(...cells.map((line) => (line[column] ?? '').length)))
  const text = (line: readonly string[]): string => `| ${widths.map((width, i) => (line[i] ?? '').padEnd(width)).join(' | ')} |`
  const [head, ...body] = cells.map(text)
  return `${[head, `|${widths.map((width) => '-'.repeat(width + 2)).join('|')}|`, ...body].join('\n')}\n`
}

type Column = readonly [title: string, cell: (line: Line) => string]

const cellsOf = (lines: readonly Line[], columns: readonly Column[]): string[][] => [
  columns.map(([title]) => title),
  ...lines.map((line) => columns.map(([, cell]) => cell(line))),
]

function figureColumns(lines: readonly Line[], others: readonly SideName[]): Column[] {
  const hasBest = others.filter(isPeer).length > 1
  const best: Column = ['Ratio to the best peer', ({ ratio }) => ratio?.toFixed(2) ?? '']
  const ratioTo = (side: SideName): Column => [`Ratio to ${titleOf(side)}`, ({ ratios }) => ratios[side]?.toFixed(2) ?? '']
  const disk: Column = ['`fio`', ({ row, outcomes }) => (row.disk ? outcomeText(outcomes.fio, DISK_UNITS[row.disk]) : '')]
  return [
    ['Measurement', ({ row }) => row.what],
    ...['sepiola', ...others].map((side): Column => [titleOf(side), ({ row, outcomes }) => outcomeText(outcomes[side], row.unit)]),
    ...(hasBest ? [...others.filter((side) => !isPeer(side)).map(ratioTo), best] : others.map(ratioTo)),
    ...(lines.some(({ row }) => row.disk) ? [disk] : []),
  ]
}

/** The figures with their targets, for a terminal. */
export function table(lines: readonly Line[], others: readonly SideName[]): string {
  const targets: Column[] = [
    ['Target', ({ row }) => targetText(row)],
    ['Met', ({ met }) => (met === undefined ? '' : met ? 'yes' : 'no')],
  ]
  return markdown(cellsOf(lines, [...figureColumns(lines, others), ...(others.some(isPeer) ? targets : [])]))
}

/** The figures as docs/reference/performance.md shows them. */
export function pageTable(lines: readonly Line[], others: readonly SideName[]): string {
  const columns = figureColumns(lines, others)
  const [head, ...body] = cellsOf(lines, columns).map((cells) => `|${cells.map((cell) => (cell ? ` ${cell} |` : ' |')).join('')}`)
  return `${[head, `|${'---|'.repeat(columns.length)}`, ...body].join('\n')}\n`
}

const daemonsUs = ({ osdUs = 0, othersUs }: Outcome): number | undefined => (othersUs === undefined ? undefined : osdUs + othersUs)
const COSTS: readonly (readonly [title: string, cost: (outcome: Outcome) => number | undefined])[] = [
  ['CPU time (µs)', daemonsUs],
  ['Of that, OSDs (µs)', ({ osdUs }) => osdUs],
  ['Page faults', ({ faults }) => faults],
  ['System calls', ({ calls }) => calls],
  ["Client's CPU time (µs)", ({ clientUs }) => clientUs],
]

/** Each side's figure beside its costs per request, after an empty line. It omits what was measured for no side. */
export function costTable(lines: readonly Line[], others: readonly SideName[]): string {
  const loads = lines.flatMap(({ row, outcomes }) =>
    ['sepiola', ...others].flatMap((side) => (outcomes[side]?.clientUs === undefined ? [] : [{ row, side, outcome: outcomes[side] }])),
  )
  const known = COSTS.filter(([, cost]) => loads.some(({ outcome }) => cost(outcome) !== undefined))
  const body = loads.map(({ row, side, outcome }) => [
    ...[row.what, titleOf(side), `${number(outcome.median)} ${row.unit}`],
    ...known.map(([, cost]) => cost(outcome)).map((value) => (value === undefined ? '' : number(value))),
  ])
  return body.length === 0 ? '' : `\n${markdown([['Cost per request', 'Side', 'Result', ...known.map(([title]) => title)], ...body])}`
}
