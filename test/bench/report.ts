// Formats the figures of all rounds as tables.
import type { Figures, Source } from './figures.ts'
import { DISK_UNITS, isRate, type Row } from './rows.ts'
import type { PeerName } from './sides/side.ts'
import type { Figure } from './works/work.ts'

const TITLES = { sepiola: 'Sepiola', ceph: 'Ceph', minio: 'MinIO', garage: 'Garage', seaweedfs: 'SeaweedFS' } as const

/** Of one row on one side. `spread`: lowest and highest of all rounds. */
interface Outcome {
  readonly median: number
  readonly spread: readonly [number, number]
  readonly rounds: number
  readonly osdUs?: number
  readonly othersUs?: number
  readonly clientUs?: number
  readonly foreignCores?: number
}
export interface Line {
  readonly row: Row
  /** Only what was measured. */
  readonly outcomes: Partial<Record<Source, Outcome>>
  /** Sepiola's figure divided by the best peer's. */
  readonly ratio?: number
  /** Absent if there is no target, or no peer to compare with. */
  readonly met?: boolean
}

export function median(values: readonly number[]): number {
  const sorted = values.toSorted((a, b) => a - b)
  const middle = sorted.length >> 1
  return sorted.length % 2 === 1 ? (sorted[middle] as number) : ((sorted[middle - 1] as number) + (sorted[middle] as number)) / 2
}

const costs = ['osdUs', 'othersUs', 'clientUs', 'foreignCores'] as const

function outcomeOf(figures: readonly Figure[]): Outcome {
  const values = figures.map(({ value }) => value)
  const known = costs.flatMap((name) => {
    const some = figures.map((figure) => figure[name]).filter((value) => value !== undefined)
    return some.length === 0 ? [] : [[name, median(some)]]
  })
  const spread = [Math.min(...values), Math.max(...values)] as const
  return { median: median(values), spread, rounds: values.length, ...Object.fromEntries(known) }
}

export function lineOf(row: Row, figures: Figures, peers: readonly PeerName[]): Line {
  const outcomes: Line['outcomes'] = {}
  for (const source of ['sepiola', ...peers, 'fio'] as const) {
    const measured = figures.of(row.name, source)
    if (measured.length > 0) outcomes[source] = outcomeOf(measured)
  }
  const ratioTo = (some: readonly PeerName[]): number | undefined => {
    const medians = some.flatMap((peer) => outcomes[peer]?.median ?? [])
    if (!outcomes.sepiola || medians.length === 0) return undefined
    return outcomes.sepiola.median / (isRate(row) ? Math.max(...medians) : Math.min(...medians))
  }
  const judged = ratioTo(row.targetPeer ? [row.targetPeer] : peers)
  const met = row.target === undefined || judged === undefined ? undefined : isRate(row) ? judged >= row.target : judged <= row.target
  return { row, outcomes, ratio: ratioTo(peers), met }
}

const number = (value: number): string =>
  value >= 100 ? Math.round(value).toLocaleString('en') : value.toLocaleString('en', { maximumSignificantDigits: 3 })

export function targetText(row: Row): string {
  if (row.target === undefined) return ''
  return `${isRate(row) ? '>=' : '<='} ${row.target}${row.targetPeer ? ` of ${TITLES[row.targetPeer]}` : ''}`
}

function outcomeText(outcome: Outcome | undefined, unit: string): string {
  if (!outcome) return ''
  return `${number(outcome.median)} ${unit}${outcome.rounds > 1 ? ` (${outcome.spread.map(number).join('-')})` : ''}`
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

function figureColumns(lines: readonly Line[], peers: readonly PeerName[]): Column[] {
  const ratio: Column = [peers.length > 1 ? 'Ratio to the best peer' : 'Ratio', (line) => line.ratio?.toFixed(2) ?? '']
  const disk: Column = ['`fio`', ({ row, outcomes }) => (row.disk ? outcomeText(outcomes.fio, DISK_UNITS[row.disk]) : '')]
  return [
    ['Measurement', ({ row }) => row.what],
    ...(['sepiola', ...peers] as const).map((side): Column => [TITLES[side], ({ row, outcomes }) => outcomeText(outcomes[side], row.unit)]),
    ...(peers.length > 0 ? [ratio] : []),
    ...(lines.some(({ row }) => row.disk) ? [disk] : []),
  ]
}

/** The figures with their targets, for a terminal. */
export function table(lines: readonly Line[], peers: readonly PeerName[]): string {
  const targets: Column[] = [
    ['Target', ({ row }) => targetText(row)],
    ['Met', ({ met }) => (met === undefined ? '' : met ? 'yes' : 'no')],
  ]
  return markdown(cellsOf(lines, [...figureColumns(lines, peers), ...(peers.length > 0 ? targets : [])]))
}

/** The figures as docs/reference/performance.md shows them. */
export function pageTable(lines: readonly Line[], peers: readonly PeerName[]): string {
  const columns = figureColumns(lines, peers)
  const [head, ...body] = cellsOf(lines, columns).map((cells) => `|${cells.map((cell) => (cell ? ` ${cell} |` : ' |')).join('')}`)
  return `${[head, `|${'---|'.repeat(columns.length)}`, ...body].join('\n')}\n`
}

function cpuText(outcome: Outcome | undefined): string {
  const parts = { OSDs: outcome?.osdUs, [outcome?.osdUs === undefined ? 'server' : 'others']: outcome?.othersUs, client: outcome?.clientUs }
  return Object.entries(parts)
    .flatMap(([name, us]) => (us === undefined ? [] : [`${name} ${number(us)}`]))
    .join(', ')
}

/** The CPU time per operation, after an empty line. It is empty if no load was measured. */
export function cpuTable(lines: readonly Line[], peers: readonly PeerName[]): string {
  const loads = lines.filter(({ outcomes }) => outcomes.sepiola?.clientUs !== undefined)
  const sides = (['sepiola', ...peers] as const).map((side): Column => [TITLES[side], ({ outcomes }) => cpuText(outcomes[side])])
  return loads.length === 0 ? '' : `\n${markdown(cellsOf(loads, [['CPU time per operation (µs)', ({ row }) => row.what], ...sides]))}`
}
