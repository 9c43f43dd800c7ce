// `radosgw-admin usage`: shows and trims the usage log.
import { invalid } from '../../storage/identities/records.ts'
import type { UsageEntry, UsageFilter } from '../../workers/usage/mod.ts'
import type { Store } from '../store.ts'

export interface UsageSelection {
  /** The ID of a user or an account, which need not exist any more. */
  readonly owner?: string | undefined
  readonly bucket?: string | undefined
  /** A date such as `2027-02-01` or `2027-02-01 16:00:00`, in UTC. */
  readonly start?: string | undefined
  /** Like `start`, but exclusive. */
  readonly end?: string | undefined
}
export interface UsageReport extends UsageSelection {
  /** A comma-separated list. Default: all categories. */
  readonly categories?: string | undefined
  readonly showEntries?: boolean | undefined
  readonly showSummary?: boolean | undefined
}

/** The maximum number of entries in a report. An entry is one category of one bucket in one hour. */
const ENTRIES_MAX = 100_000

/** Parses a date in UTC, or a number of seconds since 1970. @throws SepiolaError EINVAL. */
function parseUsageDate(text: string): number {
  if (/^\d{1,11}$/.test(text)) return Number(text) * 1000
  const [, day, time = '00:00:00'] = /^(\d{4}-\d\d-\d\d)(?:[ T](\d\d:\d\d:\d\d)(?:\.\d{1,9})?Z?)?$/.exec(text) ?? []
  const ms = Date.parse(`${day}T${time}Z`)
  if (Number.isNaN(ms) || !new Date(ms).toISOString().startsWith(`${day}T${time}`))
    throw invalid(`invalid date '${text}': expected a date in UTC, such as 2027-02-01 or 2027-02-01 16:00:00`)
  return ms
}
const filterOf = ({ owner, bucket, start, end }: UsageSelection): UsageFilter => ({
  owner,
  bucket,
  startMs: start === undefined ? undefined : parseUsageDate(start),
  endMs: end === undefined ? undefined : parseUsageDate(end),
})

type Figures = Pick<UsageEntry, 'bytesSent' | 'bytesReceived' | 'ops' | 'successfulOps'>
const ZERO: Figures = { bytesSent: 0, bytesReceived: 0, ops: 0, successfulOps: 0 }
const plus = (a: Figures, b: Figures): Figures => ({
  bytesSent: a.bytesSent + b.bytesSent,
  bytesReceived: a.bytesReceived + b.bytesReceived,
  ops: a.ops + b.ops,
  successfulOps: a.successfulOps + b.successfulOps,
})
const figuresJson = ({ bytesSent, bytesReceived, ops, successfulOps }: Figures): object => ({
  bytes_sent: bytesSent,
  bytes_received: bytesReceived,
  ops,
  successful_ops: successfulOps,
})

interface OwnerUsage {
  readonly buckets: { bucket: string; time: string; epoch: number; owner: string; categories: object[] }[]
  readonly sums: Map<string, Figures>
}

function addEntry({ buckets }: OwnerUsage, entry: UsageEntry): void {
  const { owner, bucket, hourMs, category } = entry
  const epoch = hourMs / 1000
  const last = buckets.at(-1)
  if (last?.bucket !== bucket || last.epoch !== epoch)
    buckets.push({ bucket, time: new Date(hourMs).toISOString().replace('Z', '000Z'), epoch, owner, categories: [] })
  buckets.at(-1)?.categories.push({ category, ...figuresJson(entry) })
}

/** Returns the usage log, as `radosgw-admin usage show` prints it. @throws SepiolaError EINVAL. */
export async function showUsage(store: Store, report: UsageReport): Promise<object> {
  const { showEntries = true, showSummary = true } = report
  const wanted = report.categories?.split(',').map((name) => name.trim())
  const owners = new Map<string, OwnerUsage>()
  let count = 0
  for await (const entry of store.usage.log.read(filterOf(report))) {
    if (wanted && !wanted.includes(entry.category)) continue
    const usage: OwnerUsage = owners.get(entry.owner) ?? { buckets: [], sums: new Map() }
    owners.set(entry.owner, usage)
    usage.sums.set(entry.category, plus(usage.sums.get(entry.category) ?? ZERO, entry))
    if (!showEntries) continue
    if (++count > ENTRIES_MAX)
      throw invalid(`the report has more than ${ENTRIES_MAX} entries; select a user or a shorter period, or ask only for the summary`)
    addEntry(usage, entry)
  }
  const summaryOf = ([user, { sums }]: [string, OwnerUsage]): object => ({
    user,
    categories: [...sums].sort(([a], [b]) => (a < b ? -1 : 1)).map(([category, sum]) => ({ category, ...figuresJson(sum) })),
    total: figuresJson([...sums.values()].reduce(plus, ZERO)),
  })
  return {
    ...(showEntries ? { entries: [...owners].map(([user, { buckets }]) => ({ user, buckets })) } : {}),
    ...(showSummary ? { summary: [...owners].map(summaryOf) } : {}),
  }
}

/** Removes entries. @param confirmation the flag or parameter that is missing to remove all entries. @throws SepiolaError EINVAL. */
export async function trimUsage(store: Store, selection: UsageSelection, confirmation: string | undefined): Promise<void> {
  const filter = filterOf(selection)
  if (confirmation !== undefined && Object.values(filter).every((value) => value === undefined))
    throw invalid(`this would remove the usage log of all users; select a user, a bucket or a period, or confirm with ${confirmation}`)
  await store.usage.log.trim(filter)
}
