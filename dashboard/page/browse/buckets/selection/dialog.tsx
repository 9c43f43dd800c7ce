// BatchButton: a button whose dialog asks where to copy or move a selection, or confirms its deletion.
import type { ComponentChildren } from 'preact'
import { useRef, useState } from 'preact/hooks'
import type { BatchAction, Entry, Page, Selection, Versioning } from '../../../../contract/browse.ts'
import { Dialog, Field, Loaded, Notice, type Query } from '../../../kit/mod.ts'
import { useBrowseQuery } from '../../item.ts'
import { EntryIcon, Name } from '../../parts/name.tsx'
import { text } from '../../texts.ts'
import { Mark, usePublicMarks } from '../public/mark.tsx'
import { folderOf } from '../s3.ts'
import { startBatch } from './batch.ts'
import { focusBatchCard } from './progress.tsx'
import { selectionText, summaryOf } from './texts.ts'

interface Props {
  readonly action: BatchAction
  readonly selection: Selection
  onStarted(): void
}

function Form({ action, selection, onStarted, options, children }: Props & { options?: Query; children: ComponentChildren }) {
  const [state, setState] = useState<'busy' | Error>()
  function submit(event: Event): void {
    event.preventDefault()
    if (state === 'busy') return
    setState('busy')
    startBatch(action, selection, options).then(onStarted).then(focusBatchCard, setState)
  }
  return (
    <form class="stack" onSubmit={submit}>
      <strong>
        <Name of={summaryOf(selection)} />
      </strong>
      {children}
      {state instanceof Error && <Notice tone="error">{state.message}</Notice>}
      <div class="row">
        <button type="submit" class={action === 'delete' ? 'danger' : 'primary'} aria-busy={state === 'busy'}>
          {selectionText.actions[action]}
        </button>
      </div>
    </form>
  )
}

function DeleteForm(props: Props) {
  const versioning = useBrowseQuery<Versioning>('buckets/versioning', { bucket: props.selection.bucket })
  return (
    <Form {...props}>
      <p>{versioning.value === 'Enabled' ? selectionText.askMark : selectionText.askDelete}</p>
    </Form>
  )
}

function splitPath(path: string): { bucket: string; prefix: string } {
  const [bucket = ''] = path.split('/')
  return { bucket, prefix: (path.endsWith('/') ? path : `${path}/`).slice(bucket.length + 1) }
}

/** A path of the form BUCKET/FOLDER/, which the user types or chooses from the buckets and folders below it. */
function DestinationField({ path, onChange }: { path: string; onChange(path: string): void }) {
  const list = useRef<HTMLFieldSetElement>(null)
  const parent = folderOf(path)
  const query = { ...splitPath(parent), search: path.slice(parent.length), long: true }
  const found = useBrowseQuery<Page<Entry>>(parent === '' ? 'buckets/all' : 'buckets/list', query)
  const foldersOf = ({ entries }: Page<Entry>): string[] =>
    entries.map(({ name }) => (parent === '' ? `${name}/` : name)).filter((name) => name.endsWith('/'))
  const markOf = usePublicMarks(parent === '' ? (found.value?.entries.map(({ name }) => name) ?? []) : [])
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
                {parent === '' && <Mark of={markOf(name.slice(0, -1))} />}
              </button>
            ))
          }
        </Loaded>
        {found.value?.next !== undefined && <small>{selectionText.moreFolders}</small>}
      </fieldset>
    </div>
  )
}

function TransferForm(props: Props) {
  const { bucket, prefix, names } = props.selection
  const only = names !== 'all' && names.length === 1 ? names[0] : undefined
  const ending = only?.endsWith('/') ? '/' : ''
  const [path, setPath] = useState(`${bucket}/${prefix}`)
  const [name, setName] = useState(only?.replace('/', ''))
  const [replace, setReplace] = useState(false)
  const to = splitPath(path)
  return (
    <Form {...props} options={{ toBucket: to.bucket, toPrefix: to.prefix, toName: name && name + ending, replace }}>
      <DestinationField path={path} onChange={setPath} />
      {only && (
        <Field label={text.name} hint={selectionText.nameHint}>
          <input required autocapitalize="off" pattern="[^\/]+" value={name} onInput={(event) => setName(event.currentTarget.value)} />
        </Field>
      )}
      <label>
        <input type="checkbox" checked={replace} onChange={(event) => setReplace(event.currentTarget.checked)} /> {selectionText.replace}
      </label>
    </Form>
  )
}

export function BatchButton(props: Props) {
  // A reload of the listing must not change what the user confirms.
  const [asked, setAsked] = useState<Selection>()
  const label = selectionText.actions[props.action]
  const isDeletion = props.action === 'delete'
  const Fields = isDeletion ? DeleteForm : TransferForm
  return (
    <>
      <button type="button" class={isDeletion ? 'danger' : ''} aria-haspopup="dialog" onClick={() => setAsked(props.selection)}>
        {label}
      </button>
      {asked && (
        <Dialog title={label} onClose={() => setAsked(undefined)}>
          <Fields {...props} selection={asked} />
        </Dialog>
      )}
    </>
  )
}
