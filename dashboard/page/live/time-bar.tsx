// TimeBar: shows and changes the displayed time. It appears above the timeline, and above every view while a past time is selected.
import { formatDate, formatTime } from '../kit/mod.ts'
import { events, goBackTo, goToNow, latest, moment, picture } from './store.ts'
import { text } from './texts.ts'
import { eventTone } from './tones.ts'

/** The slider's range. Earlier times are reached through their events. */
const SLIDER_MS = 3_600_000
/** The number of marker positions. Events with the same colour and position share a marker. */
const PLACES = 250
const VIEWS_WITH_PAST: readonly string[] = ['overview', 'map', 'pgs', 'charts', 'timeline', 'log', 'faults']

/** Formats a time, with its date unless that is today. */
export const formatMoment = (ms: number): string =>
  new Date(ms).toDateString() === new Date().toDateString() ? formatTime(ms) : formatDate(ms)

function Slider({ nowMs }: { nowMs: number }) {
  const last = Math.ceil(nowMs / 1000)
  const first = Math.min(last - 1, Math.ceil(Math.max(events.value[0]?.atMs ?? nowMs, nowMs - SLIDER_MS) / 1000))
  const placeOf = (ms: number): number => Math.max(0, Math.round((PLACES * (ms / 1000 - first)) / (last - first)))
  const within = events.value.filter(({ atMs }) => atMs >= nowMs - SLIDER_MS)
  const marks = Map.groupBy(within, eventTone)
  return (
    <div class="live-slider">
      <svg viewBox={`0 0 ${PLACES} 12`} preserveAspectRatio="none" aria-hidden="true">
        {(['neutral', 'info', 'warn', 'ok', 'error'] as const).map((tone) => {
          const strokes = new Set(marks.get(tone)?.map(({ atMs }) => `M${placeOf(atMs)} 12V${tone === 'neutral' ? 7 : 0}`))
          return <path key={tone} class={`tone-${tone}`} d={[...strokes].join('')} />
        })}
      </svg>
      <input
        type="range"
        aria-label={text.time}
        aria-valuetext={moment.value === undefined ? text.live : formatMoment(moment.value)}
        min={0}
        max={last - first}
        value={Math.ceil((moment.value ?? nowMs) / 1000) - first}
        onInput={({ currentTarget: { valueAsNumber: seconds } }) =>
          first + seconds >= last ? goToNow() : goBackTo((first + seconds) * 1000)
        }
      />
      <small>{formatTime(first * 1000)}</small>
      <small>{formatTime(nowMs)}</small>
    </div>
  )
}

export function TimeBar({ view }: { view: string }) {
  const at = moment.value
  if ((at === undefined && view !== 'timeline') || !latest.value || !picture.value) return null
  const { epoch, isFromMap } = picture.value
  const earlier = events.value.findLast(({ atMs }) => at === undefined || atMs < at)
  const later = events.value.find(({ atMs }) => at !== undefined && atMs > at)
  const note = VIEWS_WITH_PAST.includes(view) ? (isFromMap ? text.fromMap : text.epoch(epoch)) : text.presentOnly
  return (
    <section class="live-time" data-past={at !== undefined} aria-label={text.time}>
      <Slider nowMs={latest.value.atMs} />
      <output>
        <strong>{at === undefined ? text.live : text.past(formatMoment(at))}</strong> · {at === undefined ? text.howToGoBack : note}
      </output>
      <div class="row">
        <button type="button" class="small" disabled={!earlier} onClick={() => earlier && goBackTo(earlier.atMs)}>
          {text.earlier}
        </button>
        <button type="button" class="small" disabled={at === undefined} onClick={() => (later ? goBackTo(later.atMs) : goToNow())}>
          {text.later}
        </button>
        <button type="button" class="small primary" disabled={at === undefined} onClick={goToNow}>
          {text.toNow}
        </button>
      </div>
    </section>
  )
}
