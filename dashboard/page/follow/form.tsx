// The name form with its suggestions, and the cards of the three interfaces that are shown until a name is entered.

import { signal } from '@preact/signals'
import { useEffect, useLayoutEffect, useRef, useState } from 'preact/hooks'
import { INTERFACES, interfaceOf, interfacePrefix, type Sample, type StorageInterface, type Suggestion } from '../../contract/follow.ts'
import { Action, Badge, Card, Field, get, go, href, Notice, notify, post, Segmented, useFetched } from '../kit/mod.ts'
import { latest } from '../live/store.ts'
import { text } from './texts/resolution.ts'

const TYPING_PAUSE_MS = 200

export function NameForm({ name, byte, namespace, onFollow }: { name?: string; byte?: string; namespace?: string; onFollow(): void }) {
  const given = { name: name ?? interfacePrefix.s3, byte: byte ?? '', namespace: namespace ?? '' }
  const [draft, setDraft] = useState(given)
  useLayoutEffect(() => setDraft(given), [name, byte, namespace])
  const input = useRef<HTMLInputElement>(null)
  const via = interfaceOf(draft.name) ?? 's3'
  const bound = (field: keyof typeof given) => ({
    value: draft[field],
    onInput: ({ currentTarget }: { currentTarget: HTMLInputElement }) => setDraft((old) => ({ ...old, [field]: currentTarget.value })),
  })
  const begin = (start: string): void => {
    setDraft({ name: start, byte: '', namespace: '' })
    input.current?.focus()
  }
  const follow = (wanted: typeof given): void => {
    setDraft(wanted)
    go('follow', { name: wanted.name, byte: wanted.byte || undefined, namespace: (via === 'rados' && wanted.namespace) || undefined })
    onFollow()
  }
  const submit = (event: Event): void => {
    event.preventDefault()
    follow(draft)
  }
  const pick = (one: Suggestion): void => {
    begin(one.name)
    if (!one.isFolder) follow({ name: one.name, byte: '', namespace: '' })
  }
  return (
    <Card>
      <Segmented
        label={text.interface}
        value={via}
        choices={INTERFACES.map((one) => [one, text.interfaces[one]])}
        onChange={(one) => begin(interfacePrefix[one])}
      />
      <form class="follow-form row bottom" onSubmit={submit}>
        <Field label={text.nameOf[via]}>
          <input ref={input} name="name" required autocomplete="off" autocapitalize="off" spellcheck={false} {...bound('name')} />
        </Field>
        {via === 'rados' && (
          <Field label={text.namespace}>
            <input {...bound('namespace')} />
          </Field>
        )}
        <Field label={text.byte}>
          <input name="byte" inputMode="numeric" pattern="[0-9]*" placeholder="0" {...bound('byte')} />
        </Field>
        <button type="submit" class="primary">
          {text.follow}
        </button>
      </form>
      {draft.name !== name && <Suggestions typed={draft.name} onPick={pick} />}
    </Card>
  )
}

function Suggestions({ typed, onPick }: { typed: string; onPick(one: Suggestion): void }) {
  const [settled, settle] = useState(typed)
  useEffect(() => {
    const timer = setTimeout(settle, TYPING_PAUSE_MS, typed)
    return () => clearTimeout(timer)
  }, [typed])
  const { value, error } = useFetched(
    (signal) => get<Suggestion[]>('follow/suggestions', { typed: settled }, signal),
    [settled],
    samples.value,
  )
  return (
    <fieldset class="follow-suggestions row" aria-label={text.suggestions}>
      <small>{error?.message ?? (value?.length === 0 ? text.noSuggestions : text.suggestions)}</small>
      {value?.map((one) => (
        <button key={one.name} type="button" class="small name" onClick={() => onPick(one)}>
          {one.name}
        </button>
      ))}
    </fieldset>
  )
}

/** Kept for the lifetime of the tab, so that the samples are still listed after Back. */
const samples = signal<readonly Sample[]>([])

export function InterfaceCards() {
  const [isBusy, setBusy] = useState(false)
  const make = async (): Promise<void> => {
    if (isBusy) return
    setBusy(true)
    try {
      samples.value = await post<Sample[]>('follow/samples')
    } catch (error) {
      notify((error as Error).message, 'error')
    }
    setBusy(false)
  }
  return (
    <>
      <div class="follow-interfaces columns">
        <InterfaceCard via="s3" needs="rgw" />
        <InterfaceCard via="cephfs" needs="mds" />
        <InterfaceCard via="rbd" />
      </div>
      <Card title={text.oneStore}>
        <Chain links={text.chains.rados} />
        <p class="muted">{text.oneStoreWhy}</p>
        <div class="row">
          <button type="button" class="primary" aria-busy={isBusy} onClick={make}>
            {text.makeSamples}
          </button>
          <small>{text.samplesHint}</small>
        </div>
      </Card>
    </>
  )
}

const Chain = ({ links }: { links: readonly string[] }) => (
  <ol class="follow-chain">
    {links.map((link) => (
      <li key={link}>
        <Badge tone="accent">{link}</Badge>
      </li>
    ))}
  </ol>
)

function InterfaceCard({ via, needs }: { via: StorageInterface; needs?: 'rgw' | 'mds' }) {
  const sample = samples.value.find(({ name }) => interfaceOf(name) === via)
  const lacks = needs && latest.value?.daemons.every(({ kind }) => kind !== needs)
  return (
    <Card title={text.interfaces[via]}>
      <Chain links={text.chains[via]} />
      <p class="muted">{text.lookupWhy[via]}</p>
      {lacks && <Action label={text.add[needs]} words={['cluster', `add-${needs}`]} />}
      {sample?.failure && <Notice tone="error">{sample.failure}</Notice>}
      {sample && !sample.failure && (
        <a class="button primary name" href={href('follow', { name: sample.name })}>
          {sample.name}
        </a>
      )}
    </Card>
  )
}
