// BatchButton: a button whose dialog asks where to copy or move a selection, or confirms its deletion.
import type { ComponentChildren } from 'preact'
import { useState } from 'preact/hooks'
import type { BatchAction, Selection, Versioning } from '../../../../contract/browse.ts'
import { Dialog, Field, Notice, type Query } from '../../../kit/mod.ts'
import { useBrowseQuery } from '../../item.ts'
import { Name } from '../../parts/name.tsx'
import { text } from '../../texts.ts'
import { startBatch } from './batch.ts'
import { DestinationField, splitPath } from './destination.tsx'
import { focusBatchCard } from './progress.tsx'
import { selectionText } from './texts.ts'

const NAMES_SHOWN = 5

interface Props {
  readonly action: BatchAction
  readonly selection: Selection
  onStarted(): void
}

function summaryOf({ bucket, prefix, names }: Selection): string {
  if (names === 'all') return selectionText.everythingIn(`${bucket}/${prefix}`)
  return names.slice(0, NAMES_SHOWN).join(', ') + (names.length > NAMES_SHOWN ? selectionText.andMore(names.length - NAMES_SHOWN) : '')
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
