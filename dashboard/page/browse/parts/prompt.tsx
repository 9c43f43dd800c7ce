// Prompt: a button whose dialog asks for names or for confirmation, and shows the resulting command during typing.
import { useState } from 'preact/hooks'
import { Action, Dialog, Field } from '../../kit/mod.ts'
import { type Command, changed } from '../item.ts'

interface PromptField {
  readonly label: string
  readonly initial?: string
  readonly hint?: string
  readonly pattern?: string
  readonly mayBeEmpty?: boolean
}
interface Props {
  readonly label: string
  readonly class?: string
  readonly fields?: readonly PromptField[]
  /** Describes what will be lost. */
  readonly warning?: string
  /** Without `perform` the server runs the command. */
  change(...values: string[]): Command & { perform?(): Promise<unknown>; after?(): void }
}

function Form({ label, fields = [], warning, change, close }: Props & { close(): void }) {
  const [values, setValues] = useState(fields.map(({ initial = '' }) => initial))
  const { after, ...action } = change(...values)
  const [openedAt] = useState(location.hash)
  const done = (): void => {
    close()
    // The user may have switched to another view before the change completes.
    if (location.hash === openedAt) after?.()
    changed()
  }
  return (
    <form class="stack" onSubmit={(event) => event.preventDefault()}>
      {warning && <p class="name">{warning}</p>}
      {fields.map((field, at) => (
        <Field key={field.label} label={field.label} hint={field.hint}>
          <input
            required={!field.mayBeEmpty}
            autocapitalize="off"
            pattern={field.pattern}
            value={values[at]}
            onInput={(event) => setValues(values.with(at, event.currentTarget.value))}
          />
        </Field>
      ))}
      <Action label={label} tone={warning ? 'danger' : 'primary'} submits {...action} onDone={done} />
    </form>
  )
}

export function Prompt(props: Props) {
  const [isOpen, setOpen] = useState(false)
  return (
    <>
      <button type="button" class={props.class ?? (props.warning && 'danger')} aria-haspopup="dialog" onClick={() => setOpen(true)}>
        {props.label}
      </button>
      {isOpen && (
        <Dialog title={props.label} onClose={() => setOpen(false)}>
          <Form {...props} close={() => setOpen(false)} />
        </Dialog>
      )}
    </>
  )
}
