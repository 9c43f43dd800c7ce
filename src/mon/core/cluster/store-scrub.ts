// `mon scrub`: the comparison of the monitors' stores.
//   scrub/round  the id and the start of the newest round      scrub/result  the monitors that differed in the last finished round
//
// 1. The leader commits a new round. Every monitor that applies it sums its replicated records at that version (../../store-scrubber.ts).
// 2. When every member of the quorum has reported, the leader commits the result. A new leader starts the round again.
// 3. A monitor that a majority of all monitors contradicts discards its store and copies it again. Rounds repeat until no monitor differs.
import { fromUtf8, requireFormat, utf8 } from '../../../base/mod.ts'
import { shellWord } from '../../../base/text/shell-word.ts'
import { committed } from '../common/command-output.ts'
import type { Command, MonContext, MonService, StoreReader, StoreWrite } from '../common/service.ts'
import type { Check } from '../health/result.ts'
import { checkMonitorStores } from '../health/scrub-checks.ts'
import type { OsdMapService } from '../osdmap/service.ts'

const SCRUB_FORMAT = 4
const REPEAT_AFTER_MS = 10_000
/** Ceph's default of mon_scrub_timeout. */
const TIMEOUT_MS = 300_000

/** A monitor's answer to a round. */
export interface ScrubReport {
  readonly round: string
  readonly monitor: string
  readonly version: number
  /** The sum of the checksums of each service's records. */
  readonly sums: Readonly<Record<string, number>>
  /** Why the monitor could not check its disk. */
  readonly readError?: string | undefined
}
interface Round {
  readonly id: string
  readonly startedMs: number
}
interface Finding {
  readonly monitor: string
  /** `outvoted`: a majority has other records. `undecided`: the records differ, and no majority agrees. */
  readonly kind: 'outvoted' | 'undecided' | 'unreadable'
  readonly detail: string
}
interface Result {
  readonly round: string
  readonly findings: readonly Finding[]
}

const REMEDIES: Readonly<Record<Finding['kind'], (monitor: string) => string>> = {
  outvoted: (monitor) =>
    `it copies the store again by itself; if this error stays, stop it and run 'sepiola cluster rebuild ${shellWord(`mon.${monitor}`)}'`,
  undecided: () =>
    "no majority agrees; start any monitor that is down, or remove the wrong monitor with 'sepiola mon remove' and add it again",
  unreadable: (monitor) => `stop it, and run 'sepiola objectstore fsck --repair' on its folder mon.${monitor}`,
}

/** Compares the reports of one version. @param count the number of all monitors, in or out of the quorum. */
function findingsOf(reports: readonly ScrubReport[], count: number): Finding[] {
  const differences = (a: ScrubReport, b: ScrubReport): string[] =>
    Object.keys({ ...a.sums, ...b.sums }).filter((prefix) => a.sums[prefix] !== b.sums[prefix])
  const agreed = reports.find((a) => 2 * reports.filter((b) => differences(a, b).length === 0).length > count)
  return reports.flatMap((report): Finding | [] => {
    const { monitor, readError } = report
    const prefixes = [...new Set((agreed ? [agreed] : reports).flatMap((other) => differences(report, other)))].sort()
    if (prefixes.length > 0)
      return { monitor, kind: agreed ? 'outvoted' : 'undecided', detail: `differs from other monitors in ${prefixes.join(', ')}` }
    return readError === undefined ? [] : { monitor, kind: 'unreadable', detail: `cannot read its store (${readError})` }
  })
}

export class StoreScrubService implements MonService {
  readonly name = 'scrub'
  readonly commands: readonly Command[] = [
    {
      prefix: 'mon scrub',
      description: "check the monitors' stores, and compare them with each other",
      args: [],
      permission: 'rw',
      run: (_request, context) => {
        requireFormat({ format: this.#osdmap.map?.format ?? 0 }, SCRUB_FORMAT, "the comparison of the monitors' stores")
        this.#start(context)
        return committed("the scrub has started; 'sepiola log last' and 'sepiola health detail' show its result")
      },
    },
  ]
  /** Called when this monitor has applied a new round, before it applies anything else. */
  onRound: (id: string) => void = () => {}
  /** Called when a majority has contradicted this monitor in a round that it has seen since its start. */
  onOutvoted: () => void = () => {}
  readonly #osdmap: Pick<OsdMapService, 'map'>
  #round: Round | undefined
  #result: Result | undefined
  #stored: readonly (Uint8Array | undefined)[] = []
  /** The newest round that this process has taken part in. */
  #joined: string | undefined
  readonly #pending = new Map<'round' | 'result', Round | Result>()
  /** Leader only: the round that it has started in this term and that has no result yet. */
  #running: { readonly id: string; readonly reports: Map<string, ScrubReport> } | undefined
  /** The monotonic time of this leader's last start of a round. */
  #startedMs = Number.NEGATIVE_INFINITY

  constructor(osdmap: Pick<OsdMapService, 'map'>) {
    this.#osdmap = osdmap
  }

  refresh(store: StoreReader, { name }: MonContext): void {
    const stored = [store.get(this.name, 'round'), store.get(this.name, 'result')]
    if (stored.every((bytes, i) => bytes === this.#stored[i]) && this.#stored.length > 0) return
    const [isFirst, before] = [this.#stored.length === 0, this.#round?.id]
    this.#stored = stored
    ;[this.#round, this.#result] = stored.map((bytes) => bytes && JSON.parse(fromUtf8(bytes)))
    const { round, findings = [] } = this.#result ?? {}
    if (round === this.#joined && findings.some(({ monitor, kind }) => monitor === name && kind === 'outvoted')) this.onOutvoted()
    else if (!isFirst && this.#round && this.#round.id !== before && this.#round.id !== round) {
      this.#joined = this.#round.id
      this.onRound(this.#round.id)
    }
  }

  /** Receives a `ScrubReport`. */
  importMemory(bytes: Uint8Array): void {
    const report = JSON.parse(fromUtf8(bytes)) as ScrubReport
    if (report.round === this.#running?.id) this.#running.reports.set(report.monitor, report)
  }

  tick(context: MonContext): void {
    const { map } = this.#osdmap
    if (!context.isLeader || !map || map.format < SCRUB_FORMAT || this.#pending.size > 0) return
    const reports = context.quorum.flatMap((monitor) => this.#running?.reports.get(monitor) ?? [])
    if (reports.length === context.quorum.length) this.#finish(reports, context)
    else if (this.#isDue(context, this.#round?.startedMs ?? map.createdMs)) this.#start(context)
  }

  #isDue(context: MonContext, lastMs: number): boolean {
    const { quorum, monotonicMs, nowMs, options } = context
    const sinceMs = monotonicMs - this.#startedMs
    if (this.#running) return sinceMs >= TIMEOUT_MS
    const intervalMs = options.get('mon_scrub_interval_ms')
    if (intervalMs > 0 && Math.abs(nowMs - lastMs) >= intervalMs) return true
    const isUnsettled = this.#round?.id !== this.#result?.round || this.#findings(context).some(({ monitor }) => quorum.includes(monitor))
    return isUnsettled && sinceMs >= REPEAT_AFTER_MS
  }

  #start({ randomBytes, nowMs, monotonicMs }: MonContext): void {
    const id = Buffer.from(randomBytes(8)).toString('hex')
    this.#running = { id, reports: new Map() }
    this.#startedMs = monotonicMs
    this.#pending.set('round', { id, startedMs: nowMs })
  }

  #finish(reports: readonly ScrubReport[], context: MonContext): void {
    const { round, version } = reports[0] as ScrubReport
    this.#running = undefined
    // A monitor has applied several values in one step, so the round is repeated.
    if (reports.some((report) => report.version !== version)) return
    const found = findingsOf(reports, context.mons.length)
    const before = this.#findings(context)
    const ofAbsent = before.filter(({ monitor }) => !context.quorum.includes(monitor))
    this.#pending.set('result', { round, findings: [...found, ...ofAbsent] })
    const names = reports.map(({ monitor }) => `mon.${monitor}`).join(', ')
    const outcome = reports.length === 1 ? `the store of ${names} is intact` : `the stores of ${names} are equal`
    if (found.length === 0) context.clog('info', `mon scrub: ${outcome} at version ${version}`)
    for (const finding of found)
      if (!before.some((known) => textOf(known) === textOf(finding))) context.clog('error', `mon scrub: ${textOf(finding)}`)
  }

  #findings({ mons }: MonContext): Finding[] {
    return this.#result?.findings.filter(({ monitor }) => mons.some(({ name }) => name === monitor)) ?? []
  }
  healthCheck(context: MonContext): Check | undefined {
    return checkMonitorStores(this.#findings(context).map((finding) => ({ monitor: finding.monitor, text: textOf(finding) })))
  }

  onDeposed(): void {
    this.#pending.clear()
    this.#running = undefined
    this.#startedMs = Number.NEGATIVE_INFINITY
  }
  hasPending(): boolean {
    return this.#pending.size > 0
  }
  takePending(): StoreWrite[] {
    const writes = [...this.#pending].map(
      ([key, value]): StoreWrite => ({ op: 'put', prefix: this.name, key, value: utf8(JSON.stringify(value)) }),
    )
    this.#pending.clear()
    return writes
  }
}

const textOf = ({ monitor, kind, detail }: Finding): string => `mon.${monitor} ${detail}: ${REMEDIES[kind](monitor)}`
