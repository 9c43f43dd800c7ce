// DestinationField: a path of the form BUCKET/FOLDER/, which the user types or chooses from the buckets and folders below it.
import { useRef } from 'preact/hooks'
import type { Entry, Page } from '../../../../contract/browse.ts'
import { Field, Loaded } from '../../../kit/mod.ts'
import { useBrowseQuery } from '../../item.ts'
import { EntryIcon, Name } from '../../parts/name.tsx'
import { folderOf } from '../s3.ts'
import { selectionText } from './texts.ts'

export function splitPath(path: string): { bucket: string; prefix: string } {
  const [bucket = ''] = path.split('/')
  return { bucket, prefix: (path.endsWith('/') ? path : `${path}/`).slice(bucket.length + 1) }
}

export function DestinationField({ path, onChange }: { path: string; onChange(path: string): void }) {
  const list = useRef<HTMLFieldSetElement>(null)
  const parent = folderOf(path)
  const query = { ...splitPath(parent), search: path.slice(parent.length), long: true }
  const found = useBrowseQuery<Page<Entry>>(parent === '' ? 'buckets/all' : 'buckets/list', query)
  const foldersOf = ({ entries }: Page<Entry>): string[] =>
    entries.map(({ name }) => (parent === '' ? `${name}/` : name)).filter((name) => name.endsWith('/'))
  function open(to: string): void {
    onChange(to)
    list.current?.focus()
  }
  return (
    <div class="stack tight">
      <Field label={selectionText.destination} hint={selectionText.destinationHint}>
        <input required autocapitalize="off" pattern="[^\/].*" value={path} onInput={(event) => onChange(event.currentTarget.value)} />
      </Field>
      <fieldset ref={list} class="browse-folders" tabIndex={-1} aria-label={selectionText.folders}>
        {path !== '' && (
          <button type="button" class="quiet" onClick={() => open(folderOf(path.slice(0, -1)))}>
            <span aria-hidden="true">↑</span> {selectionText.up}
          </button>
        )}
        <Loaded from={found}>
          {(page) =>
            foldersOf(page).map((name) => (
              <button key={name} type="button" class="quiet browse-entry" data-kind="folder" onClick={() => open(parent + name)}>
                <EntryIcon kind="folder" />
                <Name of={name} />
              </button>
            ))
          }
        </Loaded>
        {found.value?.next !== undefined && <small>{selectionText.moreFolders}</small>}
      </fieldset>
    </div>
  )
}
