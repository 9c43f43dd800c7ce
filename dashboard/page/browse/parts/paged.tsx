// Paged: one page of a listing, with Previous and Next buttons. Only the current page is kept in memory.
import type { ComponentChildren } from 'preact'
import { useState } from 'preact/hooks'
import { PAGE_ENTRIES, type Page } from '../../../contract/browse.ts'
import { get, Loaded, type Query, useFetched } from '../../kit/mod.ts'
import { changes } from '../item.ts'
import { text } from '../texts.ts'

/** How long short responses are merged into one page. A few objects spread over many PGs arrive in several responses. */
const GATHER_MS = 1500

interface Props<T> {
  readonly route: string
  readonly query: Query
  children(entries: readonly T[], hasOtherPages: boolean): ComponentChildren
}

export function Pager(props: { number: number; count?: number; hasNext: boolean; isBusy?: boolean; onTurn(by: 1 | -1): void }) {
  const { number, count, hasNext, onTurn } = props
  if (number === 1 && !hasNext) return null
  return (
    <div class="row browse-pager">
      <output class="muted">{count ? text.pageOf(number, count) : text.page(number)}</output>
      <button type="button" class="small" disabled={number === 1} onClick={() => onTurn(-1)}>
        {text.previous}
      </button>
      <button type="button" class="small" disabled={!hasNext} aria-busy={props.isBusy} onClick={() => onTurn(1)}>
        {text.next}
      </button>
    </div>
  )
}

function Pages<T>({ route, query, children }: Props<T>) {
  const [cursors, setCursors] = useState<readonly string[]>([])
  const [isSearching, setSearching] = useState(false)
  async function load(signal: AbortSignal): Promise<Page<T>> {
    setSearching(false)
    const entries: T[] = []
    const until = performance.now() + GATHER_MS
    for (let cursor = cursors.at(-1); ; ) {
      const page = await get<Page<T>>(`browse/${route}`, { ...query, cursor }, signal)
      entries.push(...page.entries)
      cursor = page.next
      const isLate = performance.now() > until
      if (cursor === undefined || entries.length > (isLate ? 0 : PAGE_ENTRIES / 2)) return { entries, next: cursor }
      setSearching(isLate)
    }
  }
  // The previous page and its buttons remain until the next page has loaded.
  const page = useFetched(load, [], `${changes.value} ${cursors.length}`)
  const next = page.value?.next
  function turn(by: number): void {
    if (by < 0) setCursors(cursors.slice(0, -1))
    else if (!page.isLoading) setCursors([...cursors, next ?? ''])
  }
  return (
    <>
      <Pager number={cursors.length + 1} hasNext={next !== undefined} isBusy={page.isLoading} onTurn={turn} />
      {page.isLoading && isSearching ? (
        <output class="empty">{text.searching}</output>
      ) : (
        <Loaded from={page}>{({ entries }) => children(entries, next !== undefined || cursors.length > 0)}</Loaded>
      )}
    </>
  )
}

export const Paged = <T,>(props: Props<T>) => <Pages key={JSON.stringify(props.query)} {...props} />
