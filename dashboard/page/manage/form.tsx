// FormButton: opens a dialog with a few fields, whose values become the commands of its button.
import { useState } from 'preact/hooks'
import { Action, Dialog, Field, type Step } from '../kit/mod.ts'
import { text } from './texts.ts'

export type Values<Name extends string> = Readonly<Record<Name, string>>

export interface Input<Name extends string = never> {
  readonly label: string
  readonly first?: string | number
  readonly hint?: string
  readonly pattern?: string
  /** Existing names. The form rejects them, because the command would succeed without creating anything. */
  readonly taken?: readonly string[]
  readonly isOptional?: boolean
  readonly isSecret?: boolean
  /** The height of a field for a document. */
  readonly rows?: number
  /** The range of an integer field. */
  readonly range?: readonly [min: number, max: number]
  /** The labels of the choices, by value. */
  readonly choices?: Readonly<Record<string, string>>
  isShown?(values: Values<Name>): boolean
}

export interface FormProps<Name extends string> {
  readonly title: string
  /** The label of the submit button. Default: the title. */
  readonly submit?: string
  readonly inputs?: Readonly<Record<Name, Input<NoInfer<Name>>>>
  /** What will be lost. */
  readonly warning?: string
  readonly class?: string
  /** Returns steps, or the words of `sepiola` commands. */
  commands(values: Values<Name>): readonly (Step | readonly string[])[]
  onDone?(values: Values<Name>): void
}

function Control({ input, value, onInput }: { input: Omit<Input, 'isShown'>; value: string; onInput(value: string): void }) {
  const { choices, range } = input
  const shared = {
    value,
    required: !input.isOptional,
    onInput({ currentTarget: control }: { currentTarget: HTMLInputElement | HTMLSelectElement | HTMLTextAreaElement }) {
      control.setCustomValidity(input.taken?.includes(control.value) ? text.taken : '')
      onInput(control.value)
    },
  }
  if (input.rows) return <textarea class="mono" rows={input.rows} autocapitalize="off" spellcheck={false} {...shared} />
  if (input.isSecret) return <input type="password" autocomplete="new-password" {...shared} />
  if (range) return <input type="number" min={range[0]} max={range[1]} {...shared} />
  if (!choices) return <input type="text" pattern={input.pattern} autocapitalize="off" autocomplete="off" spellcheck={false} {...shared} />
  return (
    <select {...shared}>
      {Object.entries(choices).map(([choice, name]) => (
        <option key={choice} value={choice}>
          {name}
        </option>
      ))}
    </select>
  )
}

function Form<Name extends string>(props: FormProps<Name>) {
  const inputs = Object.entries(props.inputs ?? {}) as [Name, Input<Name>][]
  const [values, setValues] = useState(
    () => Object.fromEntries(inputs.map(([name, { first = '' }]) => [name, String(first)])) as Values<Name>,
  )
  const [first = [], ...andThen] = props.commands(values)
  return (
    <form class="stack">
      {inputs
        .filter(([, input]) => input.isShown?.(values) ?? true)
        .map(([name, input]) => (
          <Field key={name} label={input.label} hint={input.hint}>
            <Control input={input} value={values[name]} onInput={(value) => setValues((now) => ({ ...now, [name]: value }))} />
          </Field>
        ))}
      {props.warning && <p class="name">{props.warning}</p>}
      <Action
        submits
        label={props.submit ?? props.title}
        tone={props.warning ? 'danger' : 'primary'}
        {...('words' in first ? first : { words: first })}
        andThen={andThen}
        onDone={() => props.onDone?.(values)}
      />
    </form>
  )
}

export function FormButton<Name extends string = never>(props: FormProps<Name>) {
  const [isOpen, setOpen] = useState(false)
  const done = (values: Values<Name>): void => {
    setOpen(false)
    props.onDone?.(values)
  }
  return (
    <>
      <button type="button" class={`${props.class ?? ''} ${props.warning ? 'danger' : ''}`} onClick={() => setOpen(true)}>
        {props.title}…
      </button>
      {isOpen && (
        <Dialog title={props.title} onClose={() => setOpen(false)}>
          <Form {...props} onDone={done} />
        </Dialog>
      )}
    </>
  )
}
