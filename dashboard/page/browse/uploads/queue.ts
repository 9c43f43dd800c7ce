// The upload queue, which keeps running while other views are shown.
//
//   waiting -> sending -> done | failed | cancelled
//      ^          |
//      +------ asking      the name exists: overwrite?
import { signal } from '@preact/signals'
import { ApiError, notify } from '../../kit/mod.ts'
import { changed } from '../item.ts'
import { text } from '../texts.ts'
import type { PickedFile } from './dropped.ts'
import { type Progress, type Target, Transfer } from './transfer.ts'

export const UPLOADS_MAX = 10_000
/** A browser allows only six connections to the server in total. */
const CONCURRENT_UPLOADS = 2
const RELOAD_MS = 3000

/** Returns the upload target for a file name. */
export type Destination = (name: string) => Target

export interface Upload extends PickedFile, Progress {
  readonly id: number
  readonly transfer: Transfer
  state: 'waiting' | 'sending' | 'asking' | 'done' | 'failed' | 'cancelled'
  mayReplace?: boolean
  failure?: string
  /** Why the uploaded parts could not be removed. */
  leftover?: string
  attempt?: AbortController
}

export const uploads = signal<readonly Upload[]>([])
export const isOpen = ({ state }: Upload): boolean => state === 'waiting' || state === 'sending' || state === 'asking'
const show = (): void => void (uploads.value = [...uploads.peek()])
let count = 0
let sending = 0
let reloadedAt = 0

addEventListener('beforeunload', (event) => {
  if (sending > 0) event.preventDefault()
})
addEventListener('pagehide', () => uploads.peek().forEach(discard))

/** Removes the uploaded parts. If that fails, a retry continues after them. */
async function discard(upload: Upload): Promise<void> {
  if (!upload.transfer.hasParts) return
  upload.leftover = await upload.transfer.abort().then(
    () => undefined,
    (error: ApiError) => (error.status === 403 ? text.mayNotAbort : text.notAborted(error.message)),
  )
  show()
}

async function send(upload: Upload): Promise<Upload['state']> {
  const { signal } = (upload.attempt = new AbortController())
  const report = (progress: Progress): void => {
    Object.assign(upload, progress)
    show()
  }
  try {
    await upload.transfer.send({ mayReplace: upload.mayReplace === true, signal, report })
    return 'done'
  } catch (error) {
    const status = error instanceof ApiError ? error.status : undefined
    // The parts are kept, so that a confirmation does not send them again.
    if (status === 412) return 'asking'
    if (status !== 401) await discard(upload)
    const { message } = error as Error
    upload.failure = status === 401 ? text.signedOut : status === 403 ? `${text.notPermitted} ${message}` : message
    return signal.aborted ? 'cancelled' : 'failed'
  }
}

function advance(): void {
  for (const upload of uploads.peek()) {
    if (sending >= CONCURRENT_UPLOADS) break
    if (upload.state !== 'waiting') continue
    Object.assign(upload, { state: 'sending', sent: 0, isRetrying: false, leftover: undefined })
    sending++
    void send(upload).then((state) => {
      upload.state = state
      sending--
      advance()
      if (sending > 0 && Date.now() - reloadedAt < RELOAD_MS) return
      reloadedAt = Date.now()
      changed()
    })
  }
  show()
}

export function enqueue(picked: readonly PickedFile[], destination: Destination): void {
  const kept = uploads.peek().filter((upload) => isOpen(upload) || upload.state === 'failed')
  if (kept.length + picked.length > UPLOADS_MAX) return void notify(text.tooMany(UPLOADS_MAX), 'error')
  for (const upload of uploads.peek()) if (upload.state === 'cancelled') void discard(upload)
  uploads.value = [
    ...kept,
    ...picked.map(
      (one): Upload => ({ ...one, id: count++, transfer: new Transfer(destination(one.name), one.file), state: 'waiting', sent: 0 }),
    ),
  ]
  advance()
}

/** Queues uploads again. For an upload in the `asking` state, this confirms the overwrite. */
export function sendAgain(some: readonly Upload[]): void {
  for (const upload of some) {
    upload.mayReplace ||= upload.state === 'asking'
    upload.state = 'waiting'
  }
  advance()
}

export function cancel(some: readonly Upload[]): void {
  for (const upload of some.filter(isOpen)) {
    if (upload.state === 'sending') upload.attempt?.abort()
    else {
      upload.state = 'cancelled'
      void discard(upload)
    }
  }
  show()
}

/** Empties the queue, and tries once more to remove the parts that its uploads have left. */
export function clear(): void {
  for (const upload of uploads.peek()) void discard(upload)
  uploads.value = []
}
