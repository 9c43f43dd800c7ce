// The current copy, move or deletion of a selection. It keeps running while other views are shown, and stops with the tab.
import { signal } from '@preact/signals'
import { type BatchAction, type BatchProgress, NO_PROGRESS, type Selection } from '../../../../contract/browse.ts'
import { notify, type Query, request, route, session } from '../../../kit/mod.ts'
import { changed } from '../../item.ts'
import { eventsOf } from '../../parts/events.ts'
import { selectionText } from './texts.ts'

export interface Batch extends BatchProgress {
  readonly action: BatchAction
  readonly bucket: string
  readonly attempt: AbortController
}

export const batch = signal<Batch>()
const isRunning = (): boolean => batch.peek()?.isOver === false

export const stateOf = ({ isOver, error, problems }: Batch) =>
  !isOver ? 'running' : error || problems.length > 0 ? 'incomplete' : 'complete'
/** A finished batch is shown only in its own bucket. */
export const isShown = ({ isOver, bucket }: Batch): boolean => !isOver || route.value.params.get('bucket') === bucket

addEventListener('beforeunload', (event) => {
  if (isRunning()) event.preventDefault()
})
// The next user of this tab must not see the names.
session.subscribe(() => {
  batch.peek()?.attempt.abort()
  batch.value = undefined
})

function update(change: Partial<BatchProgress>): void {
  const current = batch.peek()
  if (current && !current.isOver) batch.value = { ...current, ...change }
}

async function follow(response: Response): Promise<void> {
  for await (const progress of eventsOf<BatchProgress>(response)) update(progress)
}

/** Resolves when the server has accepted the batch. */
export async function startBatch(action: BatchAction, { names, ...folder }: Selection, options?: Query): Promise<void> {
  if (isRunning()) throw new Error(selectionText.busy)
  const attempt = new AbortController()
  const init = { method: 'POST', body: JSON.stringify({ names }), signal: attempt.signal }
  batch.value = { ...NO_PROGRESS, action, bucket: folder.bucket, attempt }
  const response = await request('browse/buckets/batch', { ...folder, ...options, action }, init).catch((error) => {
    batch.value = undefined
    throw error
  })
  void follow(response)
    .catch((error) => console.debug('cannot read the progress', error))
    .then(() => {
      // This has no effect if the server has reported the end.
      update({ isOver: true, error: selectionText.interrupted })
      changed()
      const ended = batch.peek()
      if (ended && !isShown(ended))
        notify(`${selectionText.actions[action]}: ${selectionText.states[stateOf(ended)]}`, stateOf(ended) === 'complete' ? 'ok' : 'error')
    })
}
