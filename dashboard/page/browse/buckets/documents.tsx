// The editors of a bucket's policy and lifecycle rules. The gateway validates a document when it is saved, and its error is shown.
import { useState } from 'preact/hooks'
import type { DocumentName } from '../../../contract/browse.ts'
import { sampleStatements } from '../../../contract/policies.ts'
import { Action, Badge, Dialog, Field, Loaded } from '../../kit/mod.ts'
import { changed, useBrowseQuery } from '../item.ts'
import { Section } from '../layout.tsx'
import { can } from './rights/rights.tsx'
import { isDenied, setDocument } from './s3.ts'
import { settingsText as text } from './settings-texts.ts'

interface Props {
  readonly bucket: string
  readonly name: DocumentName
}
type Templates = readonly (readonly [label: keyof typeof text.templates, item: object])[]

/** For each document: its list, the document without items, and the items that a button can add. */
function formatOf({ bucket, name }: Props): { list: string; empty: object; templates: Templates } {
  if (name === 'lifecycle') {
    const rule = (action: object) => ({ Status: 'Enabled', Filter: { Prefix: '' }, ...action })
    const templates: Templates = [
      ['expire', rule({ Filter: { Prefix: 'tmp/' }, Expiration: { Days: 30 } })],
      ['oldVersions', rule({ NoncurrentVersionExpiration: { NoncurrentDays: 30 } })],
      ['uploads', rule({ AbortIncompleteMultipartUpload: { DaysAfterInitiation: 7 } })],
    ]
    return { list: 'Rules', empty: {}, templates }
  }
  const templates = Object.entries(sampleStatements(bucket.slice(bucket.indexOf(':') + 1))) as Templates
  return { list: 'Statement', empty: { Version: '2012-10-17' }, templates }
}

/** Returns undefined unless the text is a JSON object. */
function parsed(document: string): Record<string, unknown> | undefined {
  try {
    const value = JSON.parse(document)
    return value?.constructor === Object ? value : undefined
  } catch (error) {
    if ((error as Error).name !== 'SyntaxError') throw error
    return undefined
  }
}
const itemsOf = (document: string, list: string): unknown[] => [parsed(document)?.[list] ?? []].flat()

function Editor({ stored, close, ...props }: Props & { stored: string; close(): void }) {
  const { bucket, name } = props
  const { list, empty, templates } = formatOf(props)
  // Clients often store a policy on one line.
  const [document, setText] = useState(() => (stored.includes('\n') || !parsed(stored) ? stored : JSON.stringify(parsed(stored), null, 2)))
  const base = document.trim() === '' ? empty : parsed(document)
  const add = (item: object): void => setText(JSON.stringify({ ...base, [list]: [...itemsOf(document, list), item] }, null, 2))
  const done = (): void => {
    close()
    changed()
  }
  return (
    <form class="stack" onSubmit={(event) => event.preventDefault()}>
      <div class="row">
        {templates.map(([label, item]) => (
          <button key={label} type="button" class="small" disabled={!base} onClick={() => add(item)}>
            + {text.templates[label]}
          </button>
        ))}
      </div>
      <Field label={text.json} hint={text.hints[name]}>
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
      <Action label={text.save} tone="primary" submits {...setDocument(bucket, name, document || '{}')} onDone={done} />
      {stored !== '' && (
        <Action label={text.remove} tone="danger" confirm={text.askRemove[name]} {...setDocument(bucket, name, '')} onDone={done} />
      )}
    </form>
  )
}

export function DocumentSection(props: Props) {
  const { bucket, name } = props
  const fetched = useBrowseQuery<string>(`buckets/${name}`, { bucket })
  const [isOpen, setOpen] = useState(false)
  if (isDenied(fetched)) return null
  return (
    <Section title={text.titles[name]}>
      <Loaded from={fetched}>
        {(stored) => (
          <div class="row">
            <Badge tone={stored ? 'info' : 'neutral'}>
              {stored ? text.counts[name](itemsOf(stored, formatOf(props).list).length) : text.none}
            </Badge>
            {can(name) && (
              <button type="button" aria-haspopup="dialog" onClick={() => setOpen(true)}>
                {text.edit[name]}
              </button>
            )}
            {isOpen && (
              <Dialog title={text.edit[name]} isWide onClose={() => setOpen(false)}>
                <Editor {...props} stored={stored} close={() => setOpen(false)} />
              </Dialog>
            )}
          </div>
        )}
      </Loaded>
    </Section>
  )
}
