// Listing: the table of a folder or a pool, and the search and the columns that all browsers share.
import type { ComponentChildren } from 'preact'
import { type Entry, isDeleted } from '../../../contract/browse.ts'
import { Badge, type Column, formatBytes, formatDate, type Query, Table } from '../../kit/mod.ts'
import { changed } from '../item.ts'
import { text } from '../texts.ts'
import { EntryLink, Name } from './name.tsx'
import { Paged } from './paged.tsx'
import { useTyping } from './typing.ts'

export const entryColumns = <T extends Entry>(linkOf: (entry: T) => string): Column<T>[] => [
  {
    title: text.name,
    cell: (entry) => (
      <>
        <EntryLink kind={entry.kind} name={entry.name} to={linkOf(entry)} />
        {entry.target && (
          <small>
            {' '}
            → <Name of={entry.target} />
          </small>
        )}
      </>
    ),
  },
  {
    title: text.size,
    isNumber: true,
    cell: (entry) => (isDeleted(entry) ? <Badge>{text.kinds.deleted}</Badge> : entry.size !== undefined && formatBytes(entry.size)),
  },
  {
    title: text.modified,
    isNumber: true,
    isMinor: true,
    cell: ({ modifiedMs }) => modifiedMs !== undefined && <span class="muted">{formatDate(modifiedMs)}</span>,
  },
]

export function Searchable(props: { filters?: ComponentChildren; children(search: string): ComponentChildren }) {
  const [typed, setTyped, search] = useTyping('')
  return (
    <>
      <div class="row browse-filters">
        <input
          type="search"
          autocapitalize="off"
          aria-label={text.search}
          placeholder={text.search}
          value={typed}
          onInput={(event) => setTyped(event.currentTarget.value)}
        />
        <button type="button" class="quiet" onClick={changed}>
          {text.refresh}
        </button>
        {props.filters}
      </div>
      {props.children(search)}
    </>
  )
}

export function Listing<T extends { name: string; namespace?: string; locator?: string }>(props: {
  route: string
  query: Query
  columns: readonly Column<T>[]
  empty: string
  isCurrent?(entry: T): boolean
  /** Additional filters. */
  children?: ComponentChildren
}) {
  return (
    <Searchable filters={props.children}>
      {(search) => (
        <Paged<T> route={props.route} query={{ ...props.query, search }}>
          {(entries) => (
            <Table
              label={text.contents}
              columns={props.columns}
              rows={entries}
              rowKey={({ name, namespace, locator }) => JSON.stringify([name, namespace, locator])}
              isCurrent={props.isCurrent}
              empty={search ? text.noMatch : props.empty}
            />
          )}
        </Paged>
      )}
    </Searchable>
  )
}
