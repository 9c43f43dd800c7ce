// BatchCard: the progress and the result of a copy, move or deletion, with the objects that were skipped or refused.
import { Badge, Card, formatBytes, formatNumber, Notice } from '../../../kit/mod.ts'
import { Name } from '../../parts/name.tsx'
import { text } from '../../texts.ts'
import { type Batch, batch, isShown, stateOf } from './batch.ts'
import { selectionText } from './texts.ts'

const tones = { running: 'info', complete: 'ok', incomplete: 'warn' } as const

const countsOf = ({ action, done, bytes, skipped, failed }: Batch): string =>
  [
    selectionText.done[action](formatNumber(done)),
    bytes > 0 && formatBytes(bytes),
    skipped > 0 && selectionText.skipped(formatNumber(skipped)),
    failed > 0 && selectionText.failed(formatNumber(failed)),
  ]
    .filter(Boolean)
    .join(' · ')

/** Also scrolls the card into view. Waits for the dialog to close, which holds the focus. */
export const focusBatchCard = (): void => void requestAnimationFrame(() => document.getElementById('browse-batch')?.focus())

export function BatchCard() {
  if (!batch.value || !isShown(batch.value)) return null
  const { action, attempt, isOver, error, problems, skipped, failed } = batch.value
  const state = stateOf(batch.value)
  const actions = (
    <>
      <output id="browse-batch" class="row muted" tabIndex={-1} aria-busy={!isOver}>
        <Badge tone={tones[state]}>{selectionText.states[state]}</Badge> {countsOf(batch.value)}
      </output>
      <button type="button" class="small" onClick={() => (isOver ? (batch.value = undefined) : attempt.abort())}>
        {isOver ? text.close : text.cancel}
      </button>
    </>
  )
  return (
    <Card title={selectionText.actions[action]} actions={actions}>
      {error && <Notice tone="error">{error}</Notice>}
      {problems.length > 0 && (
        // biome-ignore lint/a11y/noNoninteractiveTabindex: the keyboard scrolls it
        <ul class="browse-uploads" tabIndex={0}>
          {problems.map(({ key, reason }) => (
            <li key={key} class="browse-line">
              <Name of={key} />
              <Badge tone={reason ? 'error' : 'warn'}>{reason ?? selectionText.exists}</Badge>
            </li>
          ))}
          {skipped + failed > problems.length && <li class="muted">{selectionText.andMore(skipped + failed - problems.length)}</li>}
        </ul>
      )}
    </Card>
  )
}
