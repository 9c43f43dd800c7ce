// The list of events, newest first. Selecting an event shows the cluster at that time.
import './events.css'
import type { ClusterEvent, SequencedEntry } from '../../contract/recording.ts'
import { Badge, Empty } from '../kit/mod.ts'
import { goBackTo, moment } from '../live/store.ts'
import { formatMoment } from '../live/time-bar.tsx'
import { eventTone } from '../live/tones.ts'
import { changeText, text } from './texts.ts'

export function EventList({ events }: { events: readonly SequencedEntry<ClusterEvent>[] }) {
  if (events.length === 0) return <Empty />
  const currentMs = events.findLast(({ atMs }) => atMs <= (moment.value ?? 0))?.atMs
  return (
    <ol class="events-list">
      {events.toReversed().map((event) => (
        <li key={event.seq}>
          <button type="button" title={text.goBack} aria-current={event.atMs === currentMs && 'time'} onClick={() => goBackTo(event.atMs)}>
            <time class="muted">{formatMoment(event.atMs)}</time>
            <Badge tone={eventTone(event)}>
              {text.kinds[event.kind]} {event.epoch}
            </Badge>
            <span class="name">{event.changes.map(({ what, who, detail = '' }) => changeText[what](who, detail)).join(' · ')}</span>
          </button>
        </li>
      ))}
    </ol>
  )
}
