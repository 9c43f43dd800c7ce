// The access check: whether a user may perform an action, and what decides it. #/access?who=NAME
import { useEffect, useId, useRef, useState } from 'preact/hooks'
import { type AccessAnswer, type AccessQuestion, type CheckedAction, checkedActions } from '../../contract/identities.ts'
import { Card, Facts, Field, Loaded, Notice, post, route, useFetched } from '../kit/mod.ts'
import { useLabels } from './calls.ts'
import { text } from './texts.ts'

function Answer({ question }: { question: AccessQuestion }) {
  const answer = useFetched((signal) => post<AccessAnswer>('identities/check', question, signal), [question])
  const { check } = text
  // On a phone, the form fills the screen.
  const verdict = useRef<HTMLDivElement>(null)
  useEffect(() => void verdict.current?.scrollIntoView({ block: 'nearest' }), [answer.isLoading])
  return (
    <div ref={verdict}>
      <Card title={check.answer}>
        <Loaded from={answer}>
          {({ isAllowed, source, reason, statement, isMissing }) => (
            <>
              <Notice tone={isAllowed ? 'ok' : 'error'}>
                <strong>{isAllowed ? check.allowed : check.denied}</strong>
              </Notice>
              <Facts
                items={[
                  [check.source, check.sources[source]],
                  [
                    check.reason,
                    <span key="reason" lang="en">
                      {reason}
                    </span>,
                  ],
                ]}
              />
              {statement && <pre>{JSON.stringify(statement, null, 2)}</pre>}
              {isMissing && <small>{check.missing}</small>}
            </>
          )}
        </Loaded>
      </Card>
    </div>
  )
}

export function AccessView() {
  const [who, isSecure] = [route.value.params.get('who') ?? '', location.protocol === 'https:']
  const [question, setQuestion] = useState<AccessQuestion>({ who, action: 's3:GetObject', bucket: '', key: '', address: '', isSecure })
  const [asked, setAsked] = useState<AccessQuestion>()
  const [users, id] = [useLabels('users'), useId()]
  const { check } = text
  const target = checkedActions[question.action]
  function set(change: Partial<AccessQuestion>): void {
    setQuestion((now) => ({ ...now, ...change }))
    setAsked(undefined)
  }
  function ask(event: Event): void {
    event.preventDefault()
    setAsked({ ...question })
  }
  const input = (name: 'who' | 'bucket' | 'key' | 'address', more: object = {}) => (
    <input
      autocapitalize="off"
      spellcheck={false}
      value={question[name]}
      onInput={(event) => set({ [name]: event.currentTarget.value })}
      {...more}
    />
  )
  return (
    <div class="columns">
      <Card title={check.title}>
        <form class="stack" onSubmit={ask}>
          <Field label={check.who} hint={check.whoHint}>
            {input('who', { list: id })}
          </Field>
          <datalist id={id}>
            {[...(users.value ?? [])].map(([name, label]) => (
              <option key={name} value={name} label={label} />
            ))}
          </datalist>
          <Field label={check.action}>
            <select value={question.action} onInput={(event) => set({ action: event.currentTarget.value as CheckedAction })}>
              {Object.keys(checkedActions).map((action) => (
                <option key={action}>{action}</option>
              ))}
            </select>
          </Field>
          <Field label={check.bucket}>{input('bucket', { required: true })}</Field>
          {target !== 'bucket' && <Field label={check[target]}>{input('key', { required: target === 'object' })}</Field>}
          <Field label={check.address} hint={check.addressHint}>
            {input('address')}
          </Field>
          <label class="row">
            <input type="checkbox" checked={question.isSecure} onChange={(event) => set({ isSecure: event.currentTarget.checked })} />
            {check.isSecure}
          </label>
          <div class="row">
            <button type="submit" class="primary">
              {check.ask}
            </button>
          </div>
        </form>
      </Card>
      <div aria-live="polite">{asked && <Answer question={asked} />}</div>
    </div>
  )
}
