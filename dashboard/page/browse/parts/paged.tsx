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
  children(entries: readonly T[]): ComponentChildren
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
  return (
    <>
      {(next !== undefined || cursors.length > 0) && (
        <div class="row browse-pager">
          <output class="muted">{text.page(cursors.length + 1)}</output>
          <button type="button" class="small" disabled={cursors.length === 0} onClick={() => setCursors(cursors.slice(0, -1))}>
            {text.previous}
          </button>
          <button
            type="button"
            class="small"
            disabled={next === undefined}
            aria-busy={page.isLoading}
            onClick={() => page.isLoading || setCursors([...cursors, next ?? ''])}
          >
            {text.next}
          </button>
        </div>
      )}
      {page.isLoading && isSearching ? (
        <output class="empty">{text.searching}</output>
      ) : (
        <Loaded from={page}>{({ entries }) => children(entries)}</Loaded>
      )}
    </>
  )
}

export const Paged = <T,>(props: Props<T>) => <Pages key={JSON.stringify(props.query)} {...props} />
