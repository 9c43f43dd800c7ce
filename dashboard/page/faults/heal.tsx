// Heal: a button to undo each current fault, and a button to undo all of them.
import { useState } from 'preact/hooks'
import { shellLine } from '../../contract/commands.ts'
import type { Picture } from '../../contract/live.ts'
import { Action, Card, notify, run } from '../kit/mod.ts'
import { repairStepsOf } from './repair-steps.ts'
import { text } from './texts.ts'

const SHOWN_MAX = 12

export function Heal({ now }: { now: Picture }) {
  const cures = repairStepsOf(now)
  const [isBusy, setBusy] = useState(false)
  async function healAll(): Promise<void> {
    if (isBusy) return
    setBusy(true)
    // A daemon that fails to start must not block the remaining steps.
    for (const { words } of cures) await run(words).catch((error: Error) => notify(`${shellLine(words)}: ${error.message}`, 'error'))
    setBusy(false)
  }
  return (
    <Card
      title={text.heal}
      actions={
        <button type="button" class="primary" disabled={cures.length === 0} aria-busy={isBusy} onClick={healAll}>
          {text.healAll}
        </button>
      }
    >
      <p class="muted">{cures.length === 0 ? text.whole : text.healHint}</p>
      {cures.slice(0, SHOWN_MAX).map(({ verb, of, words }) => (
        <Action key={words.join()} label={`${text.verbs[verb]} ${of}`.trim()} words={words} />
      ))}
      {cures.length > SHOWN_MAX && <small>{text.more(cures.length - SHOWN_MAX)}</small>}
    </Card>
  )
}
