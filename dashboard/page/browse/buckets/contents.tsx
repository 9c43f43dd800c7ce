// Contents: the listing of a bucket's folder, with its search and its order.
import { signal } from '@preact/signals'
import { useRef, useState } from 'preact/hooks'
import { type Entry, isFolderEntry } from '../../../contract/browse.ts'
import { type Column, href } from '../../kit/mod.ts'
import { entryColumns, Searchable } from '../parts/listing.tsx'
import { Paged } from '../parts/paged.tsx'
import { type Order, Sorted } from '../parts/sorted.tsx'
import { text } from '../texts.ts'
import { can } from './rights/rights.tsx'
import { SelectableTable } from './selection/table.tsx'
import { DeepSearch } from './survey/search.tsx'
import { s3Text } from './texts.ts'

/** The order in which S3 lists keys. */
const LISTED: Order = { by: 'name', direction: 'ascending' }
/** Two orders for each column. The first click on its heading chooses the first of them. */
const ORDERS: readonly Order[] = [
  LISTED,
  { by: 'name', direction: 'descending' },
  { by: 'size', direction: 'descending' },
  { by: 'size', direction: 'ascending' },
  { by: 'modifiedMs', direction: 'descending' },
  { by: 'modifiedMs', direction: 'ascending' },
]
const showsDeleted = signal(false)

function useSortable(columns: readonly Column<Entry>[], order: Order, setOrder: (order: Order) => void): Column<Entry>[] {
  const clicked = useRef<number>(undefined)
  return columns.map((column, at) => {
    const [first = LISTED, second = LISTED] = ORDERS.slice(2 * at)
    const sort = (): void => {
      clicked.current = at
      setOrder(order === first ? second : first)
    }
    // The table is replaced while the folder is read, and the focus passes to the card around it.
    const refocus = (button: HTMLElement | null): void => {
      if (!button || clicked.current !== at) return
      clicked.current = undefined
      if (document.activeElement?.contains(button)) button.focus()
    }
    const heading = (
      <button ref={refocus} type="button" class="quiet browse-sort" onClick={sort}>
        {column.title}
      </button>
    )
    return { ...column, heading, sorted: order.by === first.by ? order.direction : undefined }
  })
}

const Filters = ({ order, setOrder }: { order: Order; setOrder(order: Order): void }) => (
  <>
    <select
      class="browse-order"
      aria-label={text.order}
      onChange={(event) => setOrder(ORDERS[event.currentTarget.selectedIndex] ?? LISTED)}
    >
      {ORDERS.map((one) => (
        <option key={one} selected={one === order}>
          {text.orders[one.by][one.direction]}
        </option>
      ))}
    </select>
    {can('listVersions') && (
      <label class="row">
        <input type="checkbox" checked={showsDeleted.value} onChange={(event) => (showsDeleted.value = event.currentTarget.checked)} />
        {s3Text.showDeleted}
      </label>
    )}
  </>
)

export function Contents({ bucket, prefix, chosen }: { bucket: string; prefix: string; chosen?: string }) {
  const [order, setOrder] = useState(LISTED)
  const linkOf = (entry: Entry): string => href('buckets', { bucket, [isFolderEntry(entry) ? 'prefix' : 'key']: prefix + entry.name })
  const columns = useSortable(entryColumns(linkOf), order, setOrder)
  function listing(search: string) {
    const source = { route: 'buckets/list', query: { bucket, prefix, search, deleted: showsDeleted.value && can('listVersions') } }
    const table = (entries: readonly Entry[], hasOtherPages: boolean) => (
      <SelectableTable
        folder={{ bucket, prefix }}
        offersAll={hasOtherPages && search === ''}
        showsDeleted={source.query.deleted}
        columns={columns}
        rows={entries}
        isCurrent={({ name }) => prefix + name === chosen}
        empty={search ? text.noMatch : text.emptyFolder}
      />
    )
    if (order === LISTED) return <Paged<Entry> {...source}>{table}</Paged>
    return (
      <Sorted {...source} order={order} onCancel={() => setOrder(LISTED)}>
        {table}
      </Sorted>
    )
  }
  return (
    <Searchable filters={<Filters order={order} setOrder={setOrder} />}>
      {(search) => (
        <DeepSearch bucket={bucket} prefix={prefix} search={search}>
          {listing(search)}
        </DeepSearch>
      )}
    </Searchable>
  )
}
