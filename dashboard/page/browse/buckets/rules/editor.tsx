// The editor of a bucket's lifecycle rules or CORS rules: a list of sentences, and a form for one rule. Each change is saved at once.
import { useEffect, useRef, useState } from 'preact/hooks'
import { editedRule, type Rule } from '../../../../contract/rule-forms.ts'
import { Action, Notice, type Step } from '../../../kit/mod.ts'
import { Form, type Values } from '../../../manage/form.tsx'
import { changed } from '../../item.ts'
import type { RuleKind } from './kind.ts'
import { rulesText as text } from './texts.ts'

interface Props {
  readonly kind: RuleKind
  readonly none: string
  readonly rules: readonly Rule[]
  /** The rules are being read again after a change, so an edit would start from an old document. */
  readonly isStale: boolean
  describe(rule: Rule): string
  /** Returns the step that replaces `rules`. */
  save(rules: readonly Rule[]): Step
  onJson(): void
}

/** @param at the rule's index, or the number of rules for a new rule. */
function RuleForm({ at, onDone, ...props }: Props & { at: number; onDone(): void }) {
  // A reload of the document must not move the edit to another rule.
  const [{ kind, rules, save }] = useState(props)
  const [rule] = useState(() => rules[at] ?? kind.fresh())
  const edited = (values: Values<string>): Rule => editedRule(kind.form, rule, values)
  const inputs = Object.entries(kind.inputs()).map(([name, input]) => [name, { ...input, first: kind.form[name]?.read(rule) }])
  return (
    <Form
      title={text.save}
      inputs={Object.fromEntries(inputs)}
      summary={(values) => (
        <Notice tone={kind.caution ? 'warn' : 'info'}>
          <output class="name">{props.describe(edited(values))}</output> {kind.caution?.()}
        </Notice>
      )}
      commands={(values) => [save(rules.toSpliced(at, 1, edited(values)))]}
      onDone={onDone}
    />
  )
}

export function RulesEditor(props: Props) {
  const { rules, describe, save } = props
  const [editing, setEditing] = useState<number>()
  const add = useRef<HTMLButtonElement>(null)
  // The button that had the focus has been removed.
  useEffect(() => {
    if (document.activeElement === document.body) add.current?.focus()
  }, [props.isStale])
  const toList = (): void => {
    setEditing(undefined)
    changed()
  }
  if (editing !== undefined)
    return (
      <>
        <div class="row">
          <button type="button" class="quiet small" onClick={toList}>
            <span aria-hidden="true">←</span> {text.back}
          </button>
        </div>
        <RuleForm {...props} at={editing} onDone={toList} />
      </>
    )
  return (
    <fieldset class="stack" disabled={props.isStale}>
      {rules.length === 0 && <p class="muted">{props.none}</p>}
      {rules.length > 0 && (
        <ul class="browse-versions">
          {rules.map((rule, at) => (
            <li key={`${at} ${JSON.stringify(rule)}`}>
              <p class="name">{describe(rule)}</p>
              <div class="row">
                <button type="button" onClick={() => setEditing(at)}>
                  {text.edit}
                </button>
                <Action label={text.remove} confirm={text.askRemove(describe(rule))} {...save(rules.toSpliced(at, 1))} onDone={changed} />
              </div>
            </li>
          ))}
        </ul>
      )}
      <div class="row">
        <button ref={add} type="button" class="primary" onClick={() => setEditing(rules.length)}>
          {text.add}
        </button>
        <button type="button" class="quiet" onClick={props.onJson}>
          {text.asJson}
        </button>
      </div>
    </fieldset>
  )
}
