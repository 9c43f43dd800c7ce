// Small stateless components. The frame renders a view's h1; a card has an h2.
import type { ComponentChildren } from 'preact'
import { useId } from 'preact/hooks'
import { kitText } from './texts.ts'

export type Tone = 'ok' | 'warn' | 'error' | 'info' | 'accent' | 'neutral'
interface Holder {
  readonly children?: ComponentChildren
}

export function Card(props: Holder & { title?: ComponentChildren; actions?: ComponentChildren; class?: string }) {
  const id = useId()
  return (
    <section class={`card ${props.class ?? ''}`} aria-labelledby={props.title ? id : undefined}>
      {(props.title || props.actions) && (
        <div class="card-head">
          {props.title && <h2 id={id}>{props.title}</h2>}
          {props.actions && <div class="row">{props.actions}</div>}
        </div>
      )}
      {props.children}
    </section>
  )
}

export const Badge = ({ tone = 'neutral', children }: Holder & { tone?: Tone }) => <span class={`badge tone-${tone}`}>{children}</span>

export const Notice = ({ tone = 'info', children }: Holder & { tone?: Tone }) => (
  <div class={`notice tone-${tone}`} role={tone === 'error' ? 'alert' : undefined}>
    {children}
  </div>
)

export const Empty = ({ children }: Holder) => <div class="empty">{children ?? kitText.nothing}</div>

/** A label and hint around one input or select. */
export const Field = ({ label, hint, children }: Holder & { label: string; hint?: string }) => (
  <div class="field">
    {/* biome-ignore lint/a11y/noLabelWithoutControl: the control is the child */}
    <label>
      <span>{label}</span>
      {children}
    </label>
    {hint && <small>{hint}</small>}
  </div>
)

/** A list of names and values. Entries without a value are omitted. */
export const Facts = ({ items }: { items: readonly (readonly [name: string, value: ComponentChildren])[] }) => (
  <dl class="facts">
    {items
      .filter(([, value]) => value !== undefined)
      .map(([name, value]) => (
        <div key={name}>
          <dt>{name}</dt>
          <dd>{value}</dd>
        </div>
      ))}
  </dl>
)

/** @param value from 0 to 1. */
export const Meter = ({ value, label, tone = 'accent' }: { value: number; label: string; tone?: Tone }) => (
  <progress class={`meter tone-${tone}`} value={Number.isFinite(value) ? value : 0} aria-label={label} />
)

/** A segmented control for a few choices. */
export function Segmented<T extends string | number>(props: {
  label: string
  value: T
  choices: readonly (readonly [value: T, name: string])[]
  onChange(value: NoInfer<T>): void
}) {
  return (
    <fieldset class="segmented" aria-label={props.label}>
      {props.choices.map(([value, name]) => (
        <button key={value} type="button" aria-pressed={value === props.value} onClick={() => props.onChange(value)}>
          {name}
        </button>
      ))}
    </fieldset>
  )
}
