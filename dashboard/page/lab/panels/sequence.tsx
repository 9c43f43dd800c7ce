// Sequence: the recent messages as a sequence diagram, or as a list if the lanes would not fit.
import { useState } from 'preact/hooks'
import type { LabMessage } from '../../../../src/lab-contract/types.ts'
import { Card, Empty, Segmented } from '../../kit/mod.ts'
import { clock, fateSigns, messageName, messageTone, shortName } from '../appearance.ts'
import type { RunProps } from '../player.ts'
import { text } from '../texts.ts'
import { Scroll } from './scroll.tsx'

function Arrow({ message, lanes }: { message: LabMessage; lanes: readonly string[] }) {
  const [from, to] = [lanes.indexOf(message.from), lanes.indexOf(message.to)]
  // The number of free lanes on each side. The summary is placed on the wider side.
  const [before, after] = [Math.min(from, to) + 0.5, lanes.length - Math.max(from, to) - 0.5]
  const percent = (count: number): string => `${(100 * count) / lanes.length}%`
  return (
    <span class="lab-lanes" aria-hidden="true">
      <span
        class="lab-arrow"
        data-fate={message.fate}
        data-leftwards={to < from}
        style={{ left: percent(before), width: percent(Math.abs(to - from)) }}
      >
        {message.fate !== 'delivered' && fateSigns[message.fate]}
        {messageName(message)}
      </span>
      <small data-before={before > after} style={{ width: percent(Math.max(before, after)) }}>
        {message.summary}
      </small>
    </span>
  )
}

export function Sequence({ player, frame }: RunProps) {
  const [form, setForm] = useState(() => (innerWidth < 640 || frame.run.origin.kind === 'sim' ? 'list' : 'diagram'))
  const [filter, setFilter] = useState('')
  const words = filter.toLowerCase().split(' ')
  const messages = frame.messages
    .filter(({ from, to, type, summary }) => words.every((word) => `${from} ${to} ${type} ${summary}`.toLowerCase().includes(word)))
    .sort((a, b) => a.id - b.id)
  const daemons = frame.nodes.flatMap(({ name, kind }) => (kind === 'client' ? [] : [name]))
  const lanes = [...new Set([...daemons, ...messages.flatMap(({ from, to }) => [from, to]).sort()])]
  const isDiagram = form === 'diagram'
  const choices = (
    <>
      <input
        type="search"
        aria-label={text.filter}
        placeholder={text.filter}
        value={filter}
        onInput={(event) => setFilter(event.currentTarget.value)}
      />
      <label>
        <input
          type="checkbox"
          defaultChecked={frame.showsRoutine}
          onChange={(event) => player.simulator.ask({ kind: 'show', routine: event.currentTarget.checked })}
        />{' '}
        {text.routine}
      </label>
      <Segmented<string> label={text.messages} value={form} choices={Object.entries(text.forms)} onChange={setForm} />
    </>
  )
  return (
    <Card title={text.messages} actions={choices}>
      <Scroll end={`${form} ${messages.at(-1)?.id}`}>
        <div class="lab-sequence" data-form={form} style={{ '--lanes': lanes.length }}>
          {isDiagram && (
            <div class="lab-heads" aria-hidden="true">
              {lanes.map((name) => (
                <b key={name} title={name}>
                  {shortName(name)}
                </b>
              ))}
            </div>
          )}
          {messages.length === 0 && <Empty />}
          {messages.map((message) => (
            <button
              key={message.id}
              type="button"
              tabIndex={-1}
              class={`lab-line tone-${messageTone(message)}`}
              title={message.summary}
              aria-pressed={message.id === frame.inspected?.id}
              data-now={(message.endStep ?? message.sentStep) === frame.step}
              onClick={() => player.inspect(message.id)}
            >
              <small>{clock(message.sentMs)}</small>
              {isDiagram && <Arrow message={message} lanes={lanes} />}
              <span class={isDiagram ? 'unseen' : 'name'}>
                <b>{message.type}</b> {message.from} → {message.to} <span class="muted">{message.summary}</span>{' '}
                {message.fate !== 'delivered' && <i>{text.fates[message.fate]}</i>}
              </span>
            </button>
          ))}
        </div>
      </Scroll>
    </Card>
  )
}
