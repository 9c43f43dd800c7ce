// FormButton: opens a dialog with a few fields, whose values become the commands of its button.
import type { ComponentChildren } from 'preact'
import { useLayoutEffect, useRef, useState } from 'preact/hooks'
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
  /** A checkbox, whose value is 'on' or ''. */
  readonly isFlag?: boolean
  /** Checkboxes, of which at least one must be checked. The value has one line for each checked option. */
  readonly options?: readonly string[]
  noteOn?(option: string): ComponentChildren
  /** Returns the reason why a value cannot be submitted, if there is one. */
  problemWith?(value: string): string | undefined
  isShown?(values: Values<Name>): boolean
}

export interface FormProps<Name extends string> {
  readonly title: string
  /** The label of the button that opens the form. Default: the title and an ellipsis. */
  readonly label?: string
  /** The label of the submit button. Default: the title. */
  readonly submit?: string
  readonly inputs?: Readonly<Record<Name, Input<NoInfer<Name>>>>
  /** What will be lost. */
  readonly warning?: string
  readonly class?: string
  /** Says what the values mean, above the submit button. */
  summary?(values: Values<Name>): ComponentChildren
  /** Returns steps, or the words of `sepiola` commands. */
  commands(values: Values<Name>): readonly (Step | readonly string[])[]
  onDone?(values: Values<Name>): void
}

interface ControlProps {
  readonly input: Omit<Input, 'isShown'>
  readonly value: string
  onInput(value: string): void
}

function Control({ input, value, onInput }: ControlProps) {
  const { choices, range } = input
  // A name that this form has just created must not prevent another attempt at its later steps.
  const [taken] = useState(input.taken)
  const clash = taken?.includes(value) ? text.taken : ''
  const shared = {
    value,
    required: !input.isOptional,
    ref: (control: Pick<HTMLInputElement, 'setCustomValidity'> | null) => control?.setCustomValidity(input.problemWith?.(value) ?? clash),
    onInput({ currentTarget: control }: { currentTarget: HTMLInputElement | HTMLSelectElement | HTMLTextAreaElement }) {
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

function Options({ input: { label, options = [], noteOn }, value, onInput }: ControlProps) {
  const checked = new Set(value.split('\n'))
  const toggle = (option: string): void => onInput(options.filter((one) => checked.has(one) !== (one === option)).join('\n'))
  return (
    <fieldset class="field">
      <legend>{label}</legend>
      <div class="options">
        {options.map((option, at) => (
          <label key={option}>
            <input
              type="checkbox"
              ref={(box) => box?.setCustomValidity(at === 0 && value === '' ? text.chooseOne : '')}
              checked={checked.has(option)}
              onChange={() => toggle(option)}
            />{' '}
            {option} {noteOn?.(option)}
          </label>
        ))}
      </div>
    </fieldset>
  )
}

function Labelled(props: ControlProps) {
  const { input, value, onInput } = props
  if (input.options) return <Options {...props} />
  if (!input.isFlag)
    return (
      <Field label={input.label} hint={input.hint}>
        <Control {...props} />
      </Field>
    )
  return (
    <div class="flag">
      <label>
        <input type="checkbox" checked={value !== ''} onChange={(event) => onInput(event.currentTarget.checked ? 'on' : '')} />{' '}
        {input.label}
      </label>
      {input.hint && <small>{input.hint}</small>}
    </div>
  )
}

export function Form<Name extends string>(props: FormProps<Name>) {
  const form = useRef<HTMLFormElement>(null)
  useLayoutEffect(() => form.current?.querySelector<HTMLElement>('input, select, textarea')?.focus(), [])
  const inputs = Object.entries(props.inputs ?? {}) as [Name, Input<Name>][]
  const [values, setValues] = useState(
    () => Object.fromEntries(inputs.map(([name, { first = '' }]) => [name, String(first)])) as Values<Name>,
  )
  const [first = [], ...andThen] = props.commands(values)
  return (
    <form ref={form} class="stack">
      {inputs
        .filter(([, input]) => input.isShown?.(values) ?? true)
        .map(([name, input]) => (
          <Labelled key={name} input={input} value={values[name]} onInput={(value) => setValues((now) => ({ ...now, [name]: value }))} />
        ))}
      {props.summary?.(values)}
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
      <button
        type="button"
        class={`${props.class ?? ''} ${props.warning ? 'danger' : ''}`}
        aria-haspopup="dialog"
        onClick={() => setOpen(true)}
      >
        {props.label ?? `${props.title}…`}
      </button>
      {isOpen && (
        <Dialog title={props.title} onClose={() => setOpen(false)}>
          <Form {...props} onDone={done} />
        </Dialog>
      )}
    </>
  )
}
