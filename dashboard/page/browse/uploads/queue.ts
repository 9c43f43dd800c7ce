// The upload queue, which keeps running while other views are shown.
//
//   waiting -> sending -> done | failed | cancelled
//      ^          |
//      +------ asking      the name exists: overwrite?
import { signal } from '@preact/signals'
import { ApiError, apiUrl, formatBytes, notify } from '../../kit/mod.ts'
import { type Command, changed, exists, type Item } from '../item.ts'
import { text } from '../texts.ts'
import type { PickedFile } from './dropped.ts'

export const UPLOADS_MAX = 10_000
/** A browser allows only six connections to the server in total. */
const CONCURRENT_UPLOADS = 2
const RELOAD_MS = 3000

interface Target extends Item {
  readonly command: Command
  readonly bytesMax?: number
}
/** Returns the upload target for a file name. */
export type Destination = (name: string) => Target

export interface Upload extends PickedFile {
  readonly id: number
  readonly target: Target
  state: 'waiting' | 'sending' | 'asking' | 'done' | 'failed' | 'cancelled'
  sent: number
  mayReplace?: boolean
  failure?: string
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

/** Uses XMLHttpRequest, because `fetch` does not report upload progress. */
function put(upload: Upload, signal: AbortSignal): Promise<void> {
  signal.throwIfAborted()
  const { browser, query } = upload.target
  const request = new XMLHttpRequest()
  request.open('PUT', apiUrl(`browse/${browser}/content`, { ...query, replace: upload.mayReplace }))
  request.responseType = 'json'
  request.upload.onprogress = ({ loaded }) => {
    upload.sent = loaded
    show()
  }
  signal.addEventListener('abort', () => request.abort())
  request.send(upload.file)
  return new Promise((resolve, reject) => {
    request.onloadend = () => {
      const { status, response } = request
      if (status === 200) resolve()
      else reject(new ApiError(status, response ?? { error: status === 0 ? text.brokenOff : `HTTP ${status}` }))
    }
  })
}

async function send(upload: Upload): Promise<Upload['state']> {
  const { file, target } = upload
  const { signal } = (upload.attempt = new AbortController())
  try {
    if (target.bytesMax && file.size > target.bytesMax) throw new Error(text.tooLarge(formatBytes(target.bytesMax)))
    // The server also checks this, but its error arrives only after the whole file has been sent.
    if (!upload.mayReplace && (await exists(target, signal))) return 'asking'
    await put(upload, signal)
    return 'done'
  } catch (error) {
    if (signal.aborted) return 'cancelled'
    upload.failure = (error as Error).message
    return error instanceof ApiError && error.status === 412 ? 'asking' : 'failed'
  }
}

function advance(): void {
  for (const upload of uploads.peek()) {
    if (sending >= CONCURRENT_UPLOADS) break
    if (upload.state !== 'waiting') continue
    Object.assign(upload, { state: 'sending', sent: 0 })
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
  uploads.value = [
    ...kept,
    ...picked.map((one): Upload => ({ ...one, id: count++, target: destination(one.name), state: 'waiting', sent: 0 })),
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
    else upload.state = 'cancelled'
  }
  show()
}
