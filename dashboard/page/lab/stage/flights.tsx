// Flights: draws the messages that are in flight or that ended during the last move. The sequence diagram lists all messages.
import type { LabMessage } from '../../../../src/lab-contract/types.ts'
import { fateSigns, messageName, messageTone } from '../appearance.ts'
import type { RunProps } from '../player.ts'
import { curveOf } from './geometry.ts'
import type { Places } from './places.ts'

/** More would overlap. */
const [CURVES_MAX, LABELS_MAX] = [30, 8]

export function Flights({ player, frame, places }: RunProps & { places: Places }) {
  const since = player.isPlaying.value ? Math.min(player.simulator.stepBefore + 1, frame.step) : frame.step
  const current = frame.messages.filter(({ endStep = frame.step }) => endStep >= since)
  const flights = [...Map.groupBy(current, ({ from, to }) => `${from} ${to}`).values()].slice(-CURVES_MAX).flatMap((messages) => {
    const message = messages[0] as LabMessage
    const [from, to] = [places.get(message.from), places.get(message.to)]
    return from && to && from !== to
      ? [{ message, more: messages.length - 1, curve: curveOf(from, to, message.from.startsWith('mon.')) }]
      : []
  })
  return (
    <div aria-hidden="true" class="lab-flights">
      <svg class="lab-lines" aria-hidden="true">
        <marker id="lab-tip" viewBox="0 0 8 8" refX="7" refY="4" markerWidth="5" markerHeight="5" orient="auto">
          <path d="M0 0l8 4-8 4z" />
        </marker>
        {flights.map(({ message, curve }) => (
          <path
            key={message.id}
            d={curve}
            class={`lab-curve tone-${messageTone(message)}`}
            data-fate={message.fate}
            marker-end="url(#lab-tip)"
          />
        ))}
      </svg>
      {flights.slice(-LABELS_MAX).map(({ message, more, curve }) => (
        <button
          key={message.id}
          type="button"
          tabIndex={-1}
          class={`lab-flight tone-${messageTone(message)}`}
          data-fate={message.fate}
          style={{ offsetPath: `path('${curve}')` }}
          title={`${message.type} ${message.summary}`}
          onClick={() => player.inspect(message.id)}
        >
          {fateSigns[message.fate]}
          {message.fate === 'held' ? more + 1 : `${messageName(message)}${more > 0 ? ` +${more}` : ''}`}
        </button>
      ))}
    </div>
  )
}
