// The cluster's health in the frame's header, and the notices that tell when views are stale. Screen readers say each change.
import './live.css'
import { useEffect } from 'preact/hooks'
import type { Picture } from '../../contract/live.ts'
import { Badge, formatTime, href, Notice } from '../kit/mod.ts'
import { connect, isLost, isPast, latest, picture } from './store.ts'
import { text } from './texts.ts'
import { healthOf, healthTones } from './tones.ts'

export const HealthBadge = ({ of }: { of: Picture }) => <Badge tone={healthTones[healthOf(of)]}>{text.health[healthOf(of)]}</Badge>

/** In place of a view, before the first picture. */
export const Connecting = () => <output class="empty">{text.connecting}</output>

/** The page is connected for as long as this is shown. */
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
