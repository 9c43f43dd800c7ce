// The health badge in the frame's header, and the notices about stale data. Screen readers announce each change.
import './live.css'
import { useEffect } from 'preact/hooks'
import type { Picture } from '../../contract/live.ts'
import { Badge, formatTime, href, Notice } from '../kit/mod.ts'
import { connect, isLost, isPast, latest, picture } from './store.ts'
import { text } from './texts.ts'
import { healthOf, healthTones } from './tones.ts'

export const HealthBadge = ({ of }: { of: Picture }) => <Badge tone={healthTones[healthOf(of)]}>{text.health[healthOf(of)]}</Badge>

/** Shown in place of a view until the first picture arrives. */
export const Connecting = () => <output class="empty">{text.connecting}</output>

/** The event stream is connected while this component is mounted. */
export function LiveStatus() {
  useEffect(connect, [])
  const now = latest.value
  return (
    <output class="live-status">
      {isLost.value && <Badge tone="error">{text.disconnected}</Badge>}
      {!isLost.value && now && (
        <a href={href('overview')}>
          {isPast.value && text.nowIs} <HealthBadge of={now} />
        </a>
      )}
    </output>
  )
}

export function StaleNotice() {
  const silence = picture.value?.silence
  if (isLost.value) return <Notice tone="error">{text.lost}</Notice>
  return silence ? <Notice tone="warn">{text.stale(formatTime(silence.sinceMs))}</Notice> : null
}
