// The timeline view: all events, next to the cluster's state at the selected time. The frame adds the slider above it.
import './timeline.css'
import { useState } from 'preact/hooks'
import { type ClusterEvent, EVENT_KINDS } from '../../contract/recording.ts'
import { EventList } from '../events/event-list.tsx'
import { text as eventText } from '../events/texts.ts'
import { Card, Segmented } from '../kit/mod.ts'
import { Connecting, HealthBadge } from '../live/status.tsx'
import { events, isPast, picture } from '../live/store.ts'
import { Daemons } from '../overview/daemons.tsx'
import { PgCells } from '../pgs/cells.tsx'
import { text } from './texts.ts'

const INITIAL_EVENTS = 100

function Events() {
  const [kind, setKind] = useState<ClusterEvent['kind'] | 'all'>('all')
  const [count, setCount] = useState(INITIAL_EVENTS)
  const chosen = events.value.filter((event) => kind === 'all' || event.kind === kind)
  const choices = (['all', ...EVENT_KINDS] as const).map((one) => [one, eventText.kinds[one]] as const)
  return (
    <Card title={text.events} actions={<Segmented label={text.kind} value={kind} choices={choices} onChange={setKind} />}>
      <p class="muted">{text.explanation}</p>
      <div class="timeline-scroll">
        <EventList events={chosen.slice(-count)} />
        {chosen.length > count && (
          <button type="button" onClick={() => setCount(count * 2)}>
            {text.earlier}
          </button>
        )}
      </div>
    </Card>
  )
}

function Moment() {
  const shown = picture.value
  if (!shown) return <Connecting />
  return (
    <Card title={isPast.value ? text.clusterThen : text.clusterNow} actions={<HealthBadge of={shown} />}>
      <Daemons picture={shown} />
      <PgCells />
      {shown.health.checks.map(({ code, summary }) => (
        <p key={code} lang="en">
          <code>{code}</code> <span class="muted">{summary}</span>
        </p>
      ))}
    </Card>
  )
}

export const Timeline = () => (
  <div class="columns">
    <Events />
    <Moment />
  </div>
)
