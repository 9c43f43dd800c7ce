// Merges the sources of a damaged store into the newest readable record of each key. Memory holds the logs, and the tables that overlap at
// the current key.
import type { Entry, LostRange, Source, TableSurvey } from './sources.ts'
import type { Survey } from './survey.ts'

export interface Survivor {
  readonly key: Buffer
  readonly value: Buffer
  /** A newer record of the key, or its deletion, may be among the lost records. */
  readonly mayBeOutdated: boolean
}

interface Run {
  readonly source: Source
  readonly entries: Iterator<Entry, void>
  next: Entry | undefined
}
type Found = readonly [entry: Entry, source: Source]

/** Yields all records of each key, in the order of the keys. */
function* byKey(sources: readonly Source[]): Generator<Found[]> {
  const waiting = sources.toSorted((a, b) => b.first.compare(a.first))
  let runs: Run[] = []
  while (waiting.length > 0 || runs.length > 0) {
    let key: Buffer | undefined
    for (const { next } of runs) if (next && (!key || next.key.compare(key) < 0)) key = next.key
    const source = waiting.at(-1)
    if (source && (!key || source.first.compare(key) <= 0)) {
      const entries = source.entries()
      runs.push({ source, entries, next: entries.next().value ?? undefined })
      waiting.pop()
      continue
    }
    const found: Found[] = []
    for (const run of runs)
      for (; key && run.next?.key.equals(key); run.next = run.entries.next().value ?? undefined) found.push([run.next, run.source])
    runs = runs.filter(({ next }) => next)
    if (found.length > 0) yield found
  }
}

/** Whether a table's records are known to be at least as new as the lost records of another table with the same keys. */
function supersedes(table: TableSurvey, damaged: TableSurvey): boolean {
  if (table.level === undefined || damaged.level === undefined) return damaged.records > 0 && table.oldestSequence > damaged.newestSequence
  return table.level === damaged.level ? table.number > damaged.number || table.level > 0 : table.level < damaged.level
}

interface Loss extends LostRange {
  readonly table: TableSurvey
}
const LOWEST = Buffer.alloc(0)

export function* survivorsOf({ current, spare, damaged }: Survey): Generator<Survivor> {
  const isSpare = new Set(spare)
  const ahead = damaged.flatMap((table) => table.lost.map((range): Loss => ({ ...range, table })))
  ahead.sort((a, b) => (b.from ?? LOWEST).compare(a.from ?? LOWEST))
  let losses: Loss[] = []
  for (const all of byKey([...current, ...spare])) {
    const { key } = (all[0] as Found)[0]
    while (ahead.length > 0 && (ahead.at(-1)?.from ?? LOWEST).compare(key) <= 0) losses.push(ahead.pop() as Loss)
    losses = losses.filter(({ to }) => !to || to.compare(key) >= 0)
    const usable = losses.length > 0 ? all : all.filter(([, source]) => !isSpare.has(source))
    if (usable.length === 0) continue
    const [{ value }, source] = usable.reduce((best, one) => (one[0].sequence > best[0].sequence ? one : best))
    const isHiddenBy = ({ table, to }: Loss): boolean => {
      if (isSpare.has(source)) return true
      // A table lists the newer records of a key first, so its lost block may hide only the record that follows it.
      return source.table === table ? to?.equals(key) === true : source.table !== undefined && !supersedes(source.table, table)
    }
    if (value) yield { key, value, mayBeOutdated: losses.some(isHiddenBy) }
  }
}
