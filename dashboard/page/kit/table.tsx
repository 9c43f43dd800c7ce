// Table: a long table is shown incrementally, and a wide table scrolls horizontally.
import type { ComponentChildren } from 'preact'
import { useState } from 'preact/hooks'
import { Empty } from './components.tsx'
import { kitText } from './texts.ts'

export interface Column<Row> {
  readonly title: string
  /** Shown in place of the title. */
  readonly heading?: ComponentChildren
  readonly sorted?: 'ascending' | 'descending'
  cell(row: Row): ComponentChildren
  readonly isNumber?: boolean
  /** Hidden on a phone. */
  readonly isMinor?: boolean
}

const INITIAL_ROWS = 200

export function Table<Row>(props: {
  label: string
  columns: readonly Column<Row>[]
  rows: readonly Row[]
  rowKey(row: Row): string | number
  isCurrent?(row: Row): boolean
  empty?: ComponentChildren
}) {
  const { columns, rows } = props
  const [shown, setShown] = useState(INITIAL_ROWS)
  if (rows.length === 0) return <Empty>{props.empty}</Empty>
  const classOf = ({ isNumber, isMinor }: Column<Row>): string => `${isNumber ? 'number' : ''} ${isMinor ? 'minor' : ''}`
  return (
    // biome-ignore lint/a11y/noNoninteractiveTabindex: the keyboard scrolls it
    <div class="table" tabIndex={0}>
      <table aria-label={props.label}>
        <thead>
          <tr>
            {columns.map((column) => (
              <th key={column.title} scope="col" class={classOf(column)} aria-sort={column.sorted}>
                {column.heading ?? column.title}
              </th>
            ))}
          </tr>
        </thead>
        <tbody>
          {rows.slice(0, shown).map((row) => (
            <tr key={props.rowKey(row)} aria-current={props.isCurrent?.(row) || undefined}>
              {columns.map((column) => (
                <td key={column.title} class={classOf(column)}>
                  {column.cell(row)}
                </td>
              ))}
            </tr>
          ))}
        </tbody>
      </table>
      {rows.length > shown && (
        <button type="button" onClick={() => setShown(shown * 2)}>
          {kitText.more(rows.length - shown)}
        </button>
      )}
    </div>
  )
}
