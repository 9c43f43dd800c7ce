// Summarises a daemon's condition in one word, from its process state and the monitors' maps.
import type { Daemon, Osd, Picture } from '../../contract/live.ts'

/** `sign` is shown where the word does not fit. */
export const conditions = {
  up: { tone: 'ok', sign: '' },
  down: { tone: 'error', sign: '×' },
  downOut: { tone: 'neutral', sign: '×' },
  out: { tone: 'neutral', sign: '–' },
  starting: { tone: 'info', sign: '…' },
  paused: { tone: 'warn', sign: '‖' },
  full: { tone: 'error', sign: '■' },
  nearfull: { tone: 'warn', sign: '▲' },
  faulty: { tone: 'warn', sign: '!' },
  silent: { tone: 'warn', sign: '?' },
  noQuorum: { tone: 'warn', sign: '?' },
} as const
export type Condition = keyof typeof conditions

export const hasEnded = ({ state }: Daemon): boolean => state === 'dead' || state === 'stopped'

function conditionOf(daemon: Daemon | undefined, osd: Osd | undefined): Condition {
  if (daemon?.state === 'paused' || daemon?.state === 'starting') return daemon.state
  if ((daemon && hasEnded(daemon)) || osd?.isUp === false) return osd?.isIn === false ? 'downOut' : 'down'
  if (osd?.isIn === false) return 'out'
  if (osd?.flags.includes('full')) return 'full'
  if (daemon?.faults.length) return 'faulty'
  if (osd?.flags.some((flag) => flag.endsWith('full'))) return 'nearfull'
  return osd?.isSilent ? 'silent' : 'up'
}

/** Returns the conditions by daemon name, including OSDs on other machines. */
export function conditionsIn({ daemons, osds, quorum, silence }: Picture): Map<string, Condition> {
  const mapped = new Map(osds.map((osd) => [`osd.${osd.id}`, osd]))
  const all = new Map([...mapped].map(([name, osd]) => [name, conditionOf(undefined, osd)]))
  for (const daemon of daemons) {
    const condition = conditionOf(daemon, mapped.get(daemon.name))
    const isOutside = daemon.kind === 'mon' && (silence || !quorum.members.includes(daemon.name))
    all.set(daemon.name, condition === 'up' && isOutside ? 'noQuorum' : condition)
  }
  return all
}
