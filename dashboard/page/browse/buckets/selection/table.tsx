// SelectableTable: a page of a folder with checkboxes, and the bar of actions on the selection.
//
// Only entries of the shown page count as selected, unless the user has selected the whole folder.
import { useRef, useState } from 'preact/hooks'
import { type Entry, isDeleted, type Selection } from '../../../../contract/browse.ts'
import { type Column, Table } from '../../../kit/mod.ts'
import { text } from '../../texts.ts'
import { RestoreDialog } from '../restore/dialog.tsx'
import { restoreText } from '../restore/texts.ts'
import { can } from '../rights/rights.tsx'
import { BatchButton } from './dialog.tsx'
import { DownloadButton } from './download.tsx'
import { selectionText, summaryOf } from './texts.ts'

const NEEDS = { copy: ['read'], move: ['read', 'delete'], delete: ['delete'] } as const

type Names = Selection['names']

/** @param shown the names that can be selected. */
function useCheckboxes(shown: readonly string[], names: readonly string[], select: (names: Names) => void): Column<Entry> {
  const previous = useRef('')
  function toggle(name: string, isRange: boolean): void {
    const ends = [name, isRange && shown.includes(previous.current) ? previous.current : name].map((end) => shown.indexOf(end))
    const range = shown.slice(Math.min(...ends), Math.max(...ends) + 1)
    select(names.includes(name) ? names.filter((one) => !range.includes(one)) : [...names, ...range])
    previous.current = name
  }
  const isFull = names.length > 0 && names.length === shown.length
  const checkbox = (label: string, checked: boolean, onClick: (event: MouseEvent) => void, isMixed = false) => (
    <label class="browse-check">
      <input type="checkbox" aria-label={label} checked={checked} indeterminate={isMixed} onClick={onClick} />
    </label>
  )
  return {
    title: selectionText.selection,
    heading: checkbox(selectionText.selectPage, isFull, () => select(isFull ? [] : shown), !isFull && names.length > 0),
    cell: ({ name }) =>
      shown.includes(name) && checkbox(selectionText.select(name), names.includes(name), (event) => toggle(name, event.shiftKey)),
  }
}

function RestoreButton({ selection, onRestored }: { selection: Selection; onRestored(): void }) {
  const [isOpen, setOpen] = useState(false)
  function close(hasRestored: boolean): void {
    setOpen(false)
    if (hasRestored) onRestored()
  }
  return (
    <>
      <button type="button" class="primary" aria-haspopup="dialog" onClick={() => setOpen(true)}>
        {restoreText.restoreDeleted}
      </button>
      {isOpen && <RestoreDialog name={summaryOf(selection)} scope={selection} onClose={close} />}
    </>
  )
}

/** A restore applies to the deleted entries of the selection and to its folders, and the other actions to the entries that exist. */
function Actions(props: {
  selection: Selection
  rows: readonly Entry[]
  offersAll: boolean
  showsDeleted: boolean
  select(names: Names): void
}) {
  const { selection, rows, offersAll, select } = props
  const { names } = selection
  function partWhere(isIn: (row: Entry) => boolean): Selection | undefined {
    if (names === 'all') return selection
    const part = rows.filter((row) => isIn(row) && names.includes(row.name)).map(({ name }) => name)
    return part.length > 0 ? { ...selection, names: part } : undefined
  }
  // A folder that exists can have lost some of its files.
  const deleted = props.showsDeleted && partWhere((row) => isDeleted(row) || row.kind === 'folder')
  const current = partWhere((row) => !isDeleted(row))
  return (
    <fieldset class="row browse-selection" aria-label={selectionText.selection}>
      <div class="row">
        <output>{names === 'all' ? selectionText.everything : selectionText.selected(names.length)}</output>
        {offersAll && names !== 'all' && (
          <button type="button" class="small" onClick={() => select('all')}>
            {selectionText.selectAll}
          </button>
        )}
        <button type="button" class="quiet small" onClick={() => select([])}>
          {selectionText.clear}
        </button>
      </div>
      <div class="row">
        {deleted && can('read', 'write', 'seeVersioning') && <RestoreButton selection={deleted} onRestored={() => select([])} />}
        {current && can('read') && <DownloadButton label={text.download} selection={current} />}
        {(['copy', 'move', 'delete'] as const).map(
          (action) =>
            current &&
            can(...NEEDS[action]) && <BatchButton key={action} action={action} selection={current} onStarted={() => select([])} />,
        )}
      </div>
    </fieldset>
  )
}

export function SelectableTable(props: {
  folder: Omit<Selection, 'names'>
  offersAll: boolean
  showsDeleted: boolean
  columns: readonly Column<Entry>[]
  rows: readonly Entry[]
  isCurrent(entry: Entry): boolean
  empty: string
}) {
  const { folder, offersAll, showsDeleted, columns, ...table } = props
  const [chosen, select] = useState<Names>([])
  const shown = table.rows.filter(({ name }) => name !== '').map(({ name }) => name)
  const names = shown.filter((name) => chosen === 'all' || chosen.includes(name))
  const checkboxes = useCheckboxes(shown, names, select)
  const selection = { ...folder, names: chosen === 'all' ? chosen : names }
  return (
    <div class="browse-selectable">
      {names.length > 0 && (
        <Actions
          selection={selection}
          rows={table.rows}
          offersAll={offersAll && names.length === shown.length}
          showsDeleted={showsDeleted}
          select={select}
        />
      )}
      <Table
        label={text.contents}
        columns={can('read') || can('delete') ? [checkboxes, ...columns] : columns}
        rowKey={({ name }) => name}
        {...table}
      />
    </div>
  )
}
