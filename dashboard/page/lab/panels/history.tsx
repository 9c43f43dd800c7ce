// The lists of events and client operations up to the current step, newest first.
import type { LabOperation } from '../../../../src/lab-contract/types.ts'
import { Badge, Card, Empty, formatDuration } from '../../kit/mod.ts'
import { clock, shortName } from '../appearance.ts'
import type { RunProps } from '../player.ts'
import { say, text } from '../texts.ts'
import { Scroll } from './scroll.tsx'

const outcomeTones = { waiting: 'warn', done: 'ok', failed: 'error' } as const

export const Events = ({ player, frame }: RunProps) => (
  <Card title={text.events} class="lab-events">
    <Scroll>
      {frame.events.toReversed().map((event, i) => (
        <button
          key={i}
          type="button"
          tabIndex={-1}
          class="lab-line"
          data-kind={event.kind}
          data-now={event.step === frame.step}
          onClick={() => player.seek(event.step)}
        >
          <small>{clock(event.timeMs)}</small>
          <span class="name">{say(event.text)}</span>
        </button>
      ))}
    </Scroll>
  </Card>
)

export function OperationLine({ operation }: { operation: LabOperation }) {
  const { client, kind, object, value, pg, outcome, error, startMs, endMs } = operation
  const details = [shortName(client), pg && `PG ${pg}`, endMs !== undefined && formatDuration(endMs - startMs)]
  return (
    <p class="lab-operation">
      <span>
        {text.operationKinds[kind]} <b class="name">{object}</b> <code class="name">{value}</code>
      </span>
      <Badge tone={outcomeTones[outcome]}>{error ?? text.outcomes[outcome]}</Badge>
      <small>{details.filter(Boolean).join(' · ')}</small>
    </p>
  )
}

export const Operations = ({ frame: { operations } }: RunProps) => (
  <Card title={text.operations}>
    <Scroll>
      {operations.length === 0 && <Empty />}
      {operations.toReversed().map((operation) => (
        <OperationLine key={operation.id} operation={operation} />
      ))}
    </Scroll>
  </Card>
)
