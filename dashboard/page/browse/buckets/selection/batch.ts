// The current copy, move or deletion of a selection. It keeps running while other views are shown, and stops with the tab.
import { signal } from '@preact/signals'
import { type BatchAction, type BatchProgress, NO_PROGRESS, type Selection } from '../../../../contract/browse.ts'
import { type Query, request, route, session } from '../../../kit/mod.ts'
import { changed } from '../../item.ts'
import { eventsOf } from '../../parts/events.ts'
import { selectionText } from './texts.ts'

export interface Batch extends BatchProgress {
  readonly action: BatchAction
  readonly attempt: AbortController
}

export const batch = signal<Batch>()
const isRunning = (): boolean => batch.peek()?.isOver === false

addEventListener('beforeunload', (event) => {
  if (isRunning()) event.preventDefault()
})
// The next user of this tab must not see the names.
session.subscribe(() => {
  batch.peek()?.attempt.abort()
  batch.value = undefined
})
// A result belongs to the place where it was seen. A batch that ends elsewhere stays until the user moves on.
route.subscribe(() => {
  if (!isRunning()) batch.value = undefined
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
  batch.value = { ...NO_PROGRESS, action, attempt }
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
    })
}
