// The editors of a bucket's policy, lifecycle rules and CORS rules. The gateway validates a document when it is saved, and its error is shown.
import { useState } from 'preact/hooks'
import type { DocumentName, Versioning } from '../../../contract/browse.ts'
import { placeholderIn, sampleStatements } from '../../../contract/policies.ts'
import { isRule, type Rule } from '../../../contract/rule-forms.ts'
import { Action, Badge, Dialog, Field, Loaded, Notice } from '../../kit/mod.ts'
import { changed, useBrowseQuery } from '../item.ts'
import { can } from './rights/rights.tsx'
import { corsKind } from './rules/cors.ts'
import { RulesEditor } from './rules/editor.tsx'
import type { RuleKind } from './rules/kind.ts'
import { lifecycleKind } from './rules/lifecycle.ts'
import { rulesText } from './rules/texts.ts'
import { isDenied, setDocument } from './s3.ts'
import { Setting } from './setting.tsx'
import { settingsText as text } from './settings-texts.ts'

interface Props {
  readonly bucket: string
  readonly name: DocumentName
}
interface EditorProps extends Props {
  readonly stored: string
  close(): void
}

const kinds: Readonly<Record<Exclude<DocumentName, 'policy'>, RuleKind>> = { lifecycle: lifecycleKind, cors: corsKind }

/** Returns undefined unless the text is a JSON object. */
function parsed(document: string): Rule | undefined {
  try {
    const value = JSON.parse(document)
    return isRule(value) ? value : undefined
  } catch (error) {
    if ((error as Error).name !== 'SyntaxError') throw error
    return undefined
  }
}
const itemsOf = (document: string, name: DocumentName): unknown[] =>
  [parsed(document)?.[name === 'policy' ? 'Statement' : kinds[name].list] ?? []].flat()

function JsonEditor({ bucket, name, stored, close, describe }: EditorProps & { describe?(rule: Rule): string }) {
  const [original] = useState(stored)
  // Clients often store a policy on one line.
  const [document, setText] = useState(() => (stored.includes('\n') || !parsed(stored) ? stored : JSON.stringify(parsed(stored), null, 2)))
  const base = document.trim() === '' ? { Version: '2012-10-17' } : parsed(document)
  const items = itemsOf(document, name)
  const add = (item: object): void => setText(JSON.stringify({ ...base, Statement: [...items, item] }, null, 2))
  const samples = sampleStatements(bucket.slice(bucket.indexOf(':') + 1))
  const sentences = describe ? items.filter(isRule).map(describe) : []
  const placeholder = name === 'policy' ? placeholderIn(document) : undefined
  const save = (saved: string) => ({ ...setDocument(bucket, name, saved, original), onDone: close })
  return (
    <form class="stack" onSubmit={(event) => event.preventDefault()}>
      {name === 'policy' && (
        <div class="row">
          {(['publicRead', 'userRead'] as const).map((sample) => (
            <button key={sample} type="button" class="small" disabled={!base} onClick={() => add(samples[sample])}>
              + {text.templates[sample]}
            </button>
          ))}
        </div>
      )}
      <Field label={text.json} hint={name === 'policy' ? text.policyHint : text.rulesHint}>
        <textarea
          class="mono"
          required
          rows={14}
          spellcheck={false}
          autocapitalize="off"
          value={document}
          onInput={(event) => setText(event.currentTarget.value)}
        />
      </Field>
      {sentences.length > 0 && <Notice>{sentences.join('\n')}</Notice>}
      {placeholder && <Notice tone="warn">{text.replacePlaceholder(placeholder)}</Notice>}
      <div class="row">
        <Action label={text.save} tone="primary" submits disabled={placeholder !== undefined} {...save(document.trim() || '{}')} />
        {stored !== '' && <Action label={text.remove} tone="danger" confirm={text.askRemove[name]} {...save('')} />}
      </div>
    </form>
  )
}

function Rules({ name, isStale, ...props }: EditorProps & { name: keyof typeof kinds; isStale: boolean }) {
  const { bucket, stored } = props
  const kind = kinds[name]
  const [isJson, setJson] = useState(false)
  // If the state cannot be read, the sentences warn of a permanent deletion.
  const keepsVersions = useBrowseQuery<Versioning>('buckets/versioning', { bucket }).value === 'Enabled'
  const describe = (rule: Rule): string => kind.describe(rule, keepsVersions)
  const save = (rules: readonly Rule[]) =>
    setDocument(bucket, name, rules.length > 0 ? JSON.stringify({ ...parsed(stored), [kind.list]: rules }) : '', stored)
  if (isJson) return <JsonEditor {...props} name={name} describe={describe} />
  const rules = itemsOf(stored, name) as Rule[]
  return <RulesEditor {...{ kind, rules, isStale, describe, save }} none={rulesText.none[name]} onJson={() => setJson(true)} />
}

export function DocumentSection({ bucket, name }: Props) {
  const fetched = useBrowseQuery<string>(`buckets/${name}`, { bucket })
  const [isOpen, setOpen] = useState(false)
  const close = (): void => {
    setOpen(false)
    changed()
  }
  if (isDenied(fetched)) return null
  const count = itemsOf(fetched.value ?? '', name).length
  const state = fetched.value !== undefined && (
    <Badge tone={count > 0 ? 'info' : 'neutral'}>
      {count === 0 ? text.none : (name === 'policy' ? text.statements : text.rules)(count)}
    </Badge>
  )
  const control = can(name) && (
    <button type="button" aria-label={text.edit[name]} aria-haspopup="dialog" onClick={() => setOpen(true)}>
      {rulesText.edit}
    </button>
  )
  const editor = (stored: string) =>
    name === 'policy' ? (
      <JsonEditor {...{ bucket, name, stored, close }} />
    ) : (
      <Rules {...{ bucket, name, stored, close }} isStale={fetched.isLoading} />
    )
  return (
    <Setting title={text.titles[name]} state={state} control={control}>
      {fetched.error && !isOpen && <Loaded from={fetched}>{editor}</Loaded>}
      {isOpen && (
        <Dialog title={text.titles[name]} isWide={name === 'policy'} onClose={close}>
          <Loaded from={fetched}>{editor}</Loaded>
        </Dialog>
      )}
    </Setting>
  )
}
