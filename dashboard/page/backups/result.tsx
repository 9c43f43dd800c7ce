// Result: how a job ended, with the cause of a failure or of a warning.
import { Badge, pasteable } from '../kit/mod.ts'
import { text } from './texts.ts'

const TONES = { ok: 'ok', unfinished: 'accent', failed: 'error', stopped: 'warn', none: 'neutral' } as const

interface ResultProps {
  readonly state: keyof typeof TONES
  readonly error?: string | undefined
  readonly damage?: string | undefined
  readonly backup?: { readonly unreadable?: number; readonly lacking?: number } | undefined
}

export function Result({ state, error, damage, backup: { unreadable, lacking } = {} }: ResultProps) {
  const notes = [error, unreadable && text.unreadable(unreadable), lacking && text.lacking(lacking), damage]
  return (
    <>
      <Badge tone={state === 'ok' && (unreadable || damage) ? 'warn' : TONES[state]}>
        {state === 'ok' && (lacking || damage) ? text.problems[damage ? 'damaged' : 'incomplete'] : text.states[state]}
      </Badge>{' '}
      <small class="name">{pasteable(notes.filter(Boolean).join('; '))}</small>
    </>
  )
}
