// The colours and symbols of messages and phases, and the format of virtual time.
import type { LabCopy, LabMessage, LabTopic } from '../../../src/lab-contract/types.ts'
import type { Tone } from '../kit/mod.ts'

const topicTones: Readonly<Record<LabTopic, Tone>> = {
  client: 'accent',
  replication: 'ok',
  peering: 'warn',
  recovery: 'warn',
  paxos: 'info',
  map: 'info',
  heartbeat: 'neutral',
  other: 'neutral',
}
export const messageTone = ({ fate, topic }: LabMessage): Tone => (fate === 'lost' || fate === 'held' ? 'error' : topicTones[topic])
export const fateSigns: Readonly<Record<LabMessage['fate'], string>> = { flying: '', held: '‖ ', delivered: '✓ ', lost: '× ' }
/** All election and Paxos messages share one type, so their name is the first word of the summary. */
export const messageName = ({ type, summary }: LabMessage): string => (type === 'MonPaxos' && summary.split(' ')[0]) || type

export const roles = {
  primary: { sign: '★', tone: 'ok' },
  waiting: { sign: '☆', tone: 'warn' },
  replica: { sign: '●', tone: 'ok' },
  peering: { sign: '◆', tone: 'warn' },
  behind: { sign: '↓', tone: 'info' },
  stuck: { sign: '!', tone: 'error' },
  stray: { sign: '○', tone: 'neutral' },
} as const satisfies Record<string, { sign: string; tone: Tone }>
export type Role = keyof typeof roles

export function roleOf({ phase, state, missing, isBackfilling }: LabCopy): Role {
  if (phase === 'active') return /\b(wait|laggy|peered)\b/.test(state) ? 'waiting' : 'primary'
  if (phase === 'replica') return missing > 0 || isBackfilling ? 'behind' : 'replica'
  if (phase === 'down' || phase === 'incomplete') return 'stuck'
  return phase === 'stray' ? 'stray' : 'peering'
}

/** Uses four decimals, because a message takes a fraction of a millisecond. */
export const clock = (ms: number): string => `${(ms / 1000).toFixed(4)} s`
export const shortName = (node: string): string => node.replace(/^client\.(?!\d)/, '')
