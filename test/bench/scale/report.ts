// The report of `npm run bench -- scale`: the growth of each figure with the cluster, and whether clients notice.

import type { FailureFigures } from './failure.ts'
import type { ScaleFigures } from './main.ts'
import { OTHER_PHASES, type Phase, RUNNING_PHASES, TURN_MAX_MS } from './scenario.ts'

interface Row {
  readonly what: string
  readonly of: (figures: ScaleFigures) => number
  readonly digits: number
}
interface Part {
  readonly title: string
  /** What a client does, or waits for: may not grow faster than the logarithm of the number of OSDs. */
  readonly ofClients?: true
  readonly rows: readonly Row[]
}
const row = (what: string, digits: number, of: Row['of']): Row => ({ what, of, digits })
const failure = (what: string, digits: number, of: (failure: FailureFigures) => number): Row => row(what, digits, (f) => of(f.failure))
const turnRows = (phases: Partial<Record<Phase, string>>): Row[] =>
  Object.entries(phases).map(([phase, what]) => row(`${what}, ms`, 1, ({ turns }) => turns[phase as Phase].ms))
const longestWithGc = ({ turns }: ScaleFigures): number =>
  Math.max(...Object.keys(RUNNING_PHASES).map((phase) => turns[phase as Phase].withGcMs))

const parts: readonly Part[] = [
  {
    title: 'What a client does',
    ofClients: true,
    rows: [
      row('find an object, us', 2, (f) => f.placeAgainUs),
      row('find the first object of a PG, us', 2, (f) => f.placeFirstUs),
      row('find it again after the map changed, us', 2, (f) => f.placeAfterChangeUs),
      row('take a new map: an OSD is down, us', 2, (f) => f.takeDownUs),
      row('take a new map: an OSD is out, us', 2, (f) => f.takeOutUs),
      row('incremental of a map, bytes', 0, (f) => f.incrementalBytes),
    ],
  },
  {
    title: 'What a client waits for when an OSD is killed',
    ofClients: true,
    rows: [
      failure('the map says so, ms', 1, ({ down }) => down.mapMs),
      failure('all OSDs and clients have that map, ms', 1, ({ down }) => down.followedMs),
      failure('all its PGs are active again, ms', 1, ({ down }) => down.activeMs),
      row('CPU of the leading monitor for that map, ms', 2, (f) => f.makeEpochMs + f.followMs),
      row('CPU of a monitor to tell those who wait for it, ms', 2, (f) => f.tellWaitingMs),
      failure('peering messages for each of its PGs', 1, ({ down, pgs }) => down.messages / pgs),
    ],
  },
  {
    title: 'Once, when a client connects',
    rows: [
      row('whole map, bytes', 0, (f) => f.fullBytes),
      row('read it, ms', 2, (f) => f.readFullMs),
      row('memory that it takes, bytes', 0, (f) => f.mapMemoryBytes),
    ],
  },
  {
    title: 'What a failure sets off in all',
    rows: [
      row('PGs of the cluster', 0, (f) => f.pgs),
      failure('PGs that lose a member', 0, ({ pgs }) => pgs),
      failure('peering messages once it is down', 0, ({ down }) => down.messages),
      failure('peering messages once it is out', 0, ({ out }) => out.messages),
      failure('  for each OSD that takes part', 1, ({ out }) => out.messagesPerOsd),
      failure('data moved once it is out / the least possible', 3, ({ moved }) => moved),
    ],
  },
  {
    title: 'What monitors and OSDs pay, CPU',
    rows: [
      row('the leading monitor: 1,000 failure reports, ms', 1, (f) => f.failureReportsMs),
      row('a monitor: tell its third of OSDs and clients, ms', 1, (f) => f.tellAllMs),
      row('an OSD: take an epoch and encode the whole map, ms', 1, (f) => f.osdEpochMs),
    ],
  },
  { title: `The longest turn of a monitor, without garbage collection (at most ${TURN_MAX_MS} ms)`, rows: turnRows(RUNNING_PHASES) },
  {
    title: 'Other long turns of a monitor',
    rows: [row("any of the above with the simulation's GC, ms", 1, longestWithGc), ...turnRows(OTHER_PHASES)],
  },
]

/** The tolerance for variation between runs. */
const NOISE = 1.25

/**
 * Whether figures grow no faster than the logarithm of the sizes. The last step tells: what is linear shows there, and what has a bound, as the
 * number of OSDs that share PGs with one, has reached it.
 */
export function isWithinLog(sizes: readonly number[], values: readonly number[]): boolean {
  const [[size, larger], [value, next]] = [sizes.slice(-2), values.slice(-2)] as [[number, number], [number, number]]
  return next <= value * (Math.log(larger) / Math.log(size)) * NOISE
}

/** By how much a figure is multiplied when the cluster doubles: 2 is linear. */
export function perDoubling(sizes: readonly number[], values: readonly number[]): number {
  const doublings = Math.log2((sizes.at(-1) as number) / (sizes[0] as number))
  return ((values.at(-1) as number) / (values[0] as number)) ** (1 / doublings)
}

/** Figures of clients that grow faster than they may. */
export function tooFast(all: readonly ScaleFigures[]): string[] {
  const sizes = all.map(({ osds }) => osds)
  if (sizes.length < 2) return []
  const rows = parts.filter(({ ofClients }) => ofClients).flatMap((part) => part.rows)
  return rows.filter(({ of }) => !isWithinLog(sizes, all.map(of))).map(({ what }) => what)
}

/** The phases of a running cluster in which a monitor's turn took too long. */
export const tooLong = (all: readonly ScaleFigures[]): string[] =>
  Object.entries(RUNNING_PHASES).flatMap(([phase, what]) => (all.some(({ turns }) => turns[phase as Phase].ms > TURN_MAX_MS) ? what : []))

const LABEL = 60
const CELL = 11
const GROWTH = 14
const number = (value: number, digits: number): string =>
  value.toLocaleString('en-US', { minimumFractionDigits: digits, maximumFractionDigits: digits })

/** @param all from the smallest cluster to the largest. */
export function scaleTable(all: readonly ScaleFigures[]): string {
  const sizes = all.map(({ osds }) => osds)
  const grows = sizes.length > 1
  const slow = new Set(tooFast(all))
  const line = (label: string, cells: readonly string[], growth: string, verdict = ''): string =>
    `${label.padEnd(LABEL)}${cells.map((cell) => cell.padStart(CELL)).join('')}${growth.padStart(GROWTH)}  ${verdict}`.trimEnd()
  const lines = [
    line(
      'OSDs',
      sizes.map((size) => number(size, 0)),
      grows ? 'per doubling' : '',
    ),
  ]
  for (const { title, rows, ofClients } of parts) {
    lines.push('', title)
    for (const { what, of, digits } of rows) {
      const values = all.map(of)
      const cells = values.map((value) => number(value, digits))
      const verdict = slow.has(what) ? 'FASTER than log(OSDs)' : 'ok'
      lines.push(line(`  ${what}`, cells, grows ? `x ${perDoubling(sizes, values).toFixed(2)}` : '', ofClients && grows ? verdict : ''))
    }
  }
  return [...lines, '', verdictOn(all), verdictOnTurns(all)].join('\n')
}

function verdictOn(all: readonly ScaleFigures[]): string {
  if (all.length < 2) return 'Give two sizes or more to see what grows.'
  const names = tooFast(all)
  if (names.length === 0)
    return "Clients' path: ok. Nothing on it grows faster than log(OSDs), but for the whole map that a client reads once, when it connects."
  return `Clients' path: NOT ok. Faster than log(OSDs) grow: ${names.join('; ')}.`
}

function verdictOnTurns(all: readonly ScaleFigures[]): string {
  const phases = tooLong(all)
  if (phases.length === 0) return `Monitors: ok. No turn in the running cluster took more than ${TURN_MAX_MS} ms.`
  return `Monitors: NOT ok. A turn took more than ${TURN_MAX_MS} ms when: ${phases.join('; ')}.`
}
