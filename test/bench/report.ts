// Formats the figures of all rounds as a table.
import type { Row } from './rows.ts'
import type { Figure } from './work.ts'

/** Of one row on one side. `spread`: lowest and highest of all rounds. */
export interface Outcome {
  readonly median: number
  readonly spread: readonly [number, number]
  readonly rounds: number
  readonly osdUs?: number
  readonly othersUs?: number
  readonly clientUs?: number
  readonly foreignCores?: number
  /** Not measured in this run but told: by `--peer-figures`, or of the machine that the targets were made on. */
  readonly given?: true
}
export interface Line {
  readonly row: Row
  readonly sepiola: Outcome
  readonly peer?: Outcome
  /** Sepiola's figure divided by the peer's. */
  readonly ratio?: number
  /** Whether the target is met; absent where there is none, or nothing to compare with. */
  readonly met?: boolean
}

export function median(values: readonly number[]): number {
  const sorted = values.toSorted((a, b) => a - b)
  const middle = sorted.length >> 1
  return sorted.length % 2 === 1 ? (sorted[middle] as number) : ((sorted[middle - 1] as number) + (sorted[middle] as number)) / 2
}

const costs = ['osdUs', 'othersUs', 'clientUs', 'foreignCores'] as const

export function outcomeOf(figures: readonly Figure[]): Outcome {
  const values = figures.map(({ value }) => value)
  const known = costs.flatMap((name) => {
    const some = figures.map((figure) => figure[name]).filter((value) => value !== undefined)
    return some.length === 0 ? [] : [[name, median(some)]]
  })
  const spread = [Math.min(...values), Math.max(...values)] as const
  return { median: median(values), spread, rounds: values.length, ...Object.fromEntries(known) }
}

export const told = (median: number): Outcome => ({ median, spread: [median, median], rounds: 0, given: true })

export function lineOf(row: Row, sepiola: Outcome, peer: Outcome | undefined): Line {
  const ratio = peer && sepiola.median / peer.median
  const { target } = row
  const judged = target && ('value' in target ? sepiola.median : ratio)
  if (!target || judged === undefined) return { row, sepiola, ...(peer && { peer, ratio }) }
  const limit = 'value' in target ? target.value : target.ratio
  return { row, sepiola, ...(peer && { peer, ratio }), met: row.better === 'higher' ? judged >= limit : judged <= limit }
}

const number = (value: number): string =>
  value >= 100 ? Math.round(value).toLocaleString('en') : value.toLocaleString('en', { maximumSignificantDigits: 3 })

export function targetText({ target, better, unit }: Row): string {
  if (!target) return ''
  const sign = better === 'higher' ? '>=' : '<='
  return 'value' in target ? `${sign} ${target.value} ${unit}` : `${sign} ${target.ratio}`
}

function outcomeText({ median, spread: [low, high], given, rounds }: Outcome, unit: string): string {
  if (given) return `${number(median)} ${unit} (given)`
  return `${number(median)} ${unit}${rounds > 1 ? ` (${number(low)}-${number(high)})` : ''}`
}
function cpuText(outcome: Outcome | undefined): string {
  const parts = [outcome?.osdUs, outcome?.othersUs, outcome?.clientUs]
  return parts.every((part) => part === undefined) ? '' : parts.map((part) => (part === undefined ? '?' : number(part))).join(' + ')
}

/** Markdown whose columns also line up in a terminal. */
export function markdown(cells: readonly (readonly string[])[]): string {
  const widths = (cells[0] ?? []).map((_, column) => Math.max(...cells.map((line) => (line[column] ?? '').length)))
  const text = (line: readonly string[]): string => `| ${widths.map((width, i) => (line[i] ?? '').padEnd(width)).join(' | ')} |`
  const [head, ...body] = cells.map(text)
  return `${[head, `|${widths.map((width) => '-'.repeat(width + 2)).join('|')}|`, ...body].join('\n')}\n`
}

export function table(lines: readonly Line[], peerName: string): string {
  const head = ['', 'Sepiola', peerName, `Sepiola / ${peerName}`, 'target', 'met', 'CPU us/op: OSDs + others + client', `${peerName}'s`]
  const body = lines.map(({ row, sepiola, peer, ratio, met }) => [
    row.what,
    outcomeText(sepiola, row.unit),
    peer ? outcomeText(peer, row.unit) : '',
    ratio === undefined ? '' : ratio.toFixed(2),
    targetText(row),
    met === undefined ? '' : met ? 'yes' : 'no',
    cpuText(sepiola),
    cpuText(peer),
  ])
  return markdown([head, ...body])
}
