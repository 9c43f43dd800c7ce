// The colours of health states and events. They are always accompanied by text.
import type { Picture } from '../../contract/live.ts'
import type { Change, ClusterEvent } from '../../contract/recording.ts'
import type { Tone } from '../kit/mod.ts'

export const healthTones = { HEALTH_OK: 'ok', HEALTH_WARN: 'warn', HEALTH_ERR: 'error', unknown: 'neutral', silent: 'error' } as const
/** While the monitors do not respond, their last report is not shown as the cluster's health. */
export const healthOf = ({ silence, health }: Picture): keyof typeof healthTones => (silence ? 'silent' : health.status)

const HARM: readonly Change['what'][] = ['ended', 'paused', 'injected', 'damaged', 'partitioned', 'silent']

export function eventTone({ kind, changes }: ClusterEvent): Tone {
  if (changes.some(({ what }) => HARM.includes(what))) return 'error'
  if (changes.some(({ what }) => what === 'raised')) return 'warn'
  return kind === 'epoch' ? 'neutral' : kind === 'quorum' ? 'info' : 'ok'
}
