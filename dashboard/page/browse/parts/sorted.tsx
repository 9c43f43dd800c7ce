// Sorted: a folder in an order that S3 cannot list. It reads the whole folder first, and then shows one page of it at a time.
import type { ComponentChildren } from 'preact'
import { useMemo, useState } from 'preact/hooks'
import { type Entry, isFolderEntry, PAGE_ENTRIES, type Page } from '../../../contract/browse.ts'
import { formatNumber, get, Loaded, Notice, type Query, useFetched } from '../../kit/mod.ts'
import { changes } from '../item.ts'
import { text } from '../texts.ts'
import { Pager } from './paged.tsx'

const SORTED_MAX = 200_000

export interface Order {
  readonly by: 'name' | 'size' | 'modifiedMs'
  readonly direction: 'ascending' | 'descending'
}
interface Props {
  readonly order: Order
  children(entries: readonly Entry[], hasOtherPages: boolean): ComponentChildren
}

/** Folders come first, because they have neither a size nor a date. */
function sorted(entries: readonly Entry[], { by, direction }: Order): Entry[] {
  const sign = direction === 'ascending' ? 1 : -1
  const compare = (a: string | number = -1, b: string | number = -1): number => (a < b ? -sign : a > b ? sign : 0)
  return entries.toSorted((a, b) => Number(isFolderEntry(b)) - Number(isFolderEntry(a)) || compare(a[by], b[by]))
}

function Pages({ entries, order, children }: Props & { entries: readonly Entry[] }) {
  const rows = useMemo(() => sorted(entries, order), [entries, order])
  const [turned, setTurned] = useState({ order, number: 1 })
  const count = Math.max(1, Math.ceil(rows.length / PAGE_ENTRIES))
  const number = turned.order === order ? Math.min(turned.number, count) : 1
  return (
    <>
      <Pager number={number} count={count} hasNext={number < count} onTurn={(by) => setTurned({ order, number: number + by })} />
      {children(rows.slice((number - 1) * PAGE_ENTRIES, number * PAGE_ENTRIES), count > 1)}
    </>
  )
}

export function Sorted({ route, query, onCancel, ...props }: Props & { route: string; query: Query; onCancel(): void }) {
  const [read, setRead] = useState(0)
  async function load(signal: AbortSignal): Promise<Page<Entry>> {
    const entries: Entry[] = []
    let next: string | undefined
    do {
      setRead(entries.length)
      const page: Page<Entry> = await get(`browse/${route}`, { ...query, long: true, cursor: next }, signal)
      entries.push(...page.entries)
      next = page.next
    } while (next !== undefined && entries.length < SORTED_MAX)
    return { entries, next }
  }
  const folder = useFetched(load, [JSON.stringify(query)], changes.value)
  if (folder.isLoading && read > 0)
    return (
      <div class="empty">
        <output>{text.readingAll(formatNumber(read))}</output>{' '}
        <button type="button" class="small" onClick={onCancel}>
          {text.cancel}
        </button>
      </div>
    )
  return (
    <Loaded from={folder}>
      {({ entries, next }) => (
        <>
          {next !== undefined && <Notice tone="warn">{text.partlySorted(formatNumber(entries.length))}</Notice>}
          <Pages entries={entries} {...props} />
        </>
      )}
    </Loaded>
  )
}
