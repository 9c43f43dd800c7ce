// Transfer: sends one file to the server. A large file is sent in parts, so that each request passes a proxy's size limit.
//
// A request is repeated if the connection, a proxy or a gateway fails. Unless the user has agreed to replace the target, the write is
// conditional, so neither a repeated request nor a failed lookup can overwrite anything.
import { partBytesFor } from '../../../contract/browse.ts'
import { ApiError, apiUrl, formatBytes, type Query, request } from '../../kit/mod.ts'
import { exists, type Item } from '../item.ts'
import { text } from '../texts.ts'
import { contentTypeOf } from './content-type.ts'

/** The pauses before the repetitions of one request. Together they outlast the restart of a gateway or a proxy. */
const PAUSES_MS = [500, 1500, 3000, 5000, 10_000, 10_000, 15_000, 15_000]

export interface Target extends Item {
  /** Set if the target takes only a single request. */
  readonly bytesMax?: number
}
export interface Progress {
  sent: number
  isRetrying?: boolean
}
interface Attempt {
  readonly mayReplace: boolean
  readonly signal: AbortSignal
  report(progress: Progress): void
}

/** 501 and 507 (a full disk) do not pass by themselves. Cloudflare reports an unreachable server with a status from 520. */
const isTransient = (error: unknown): boolean =>
  error instanceof ApiError && ([0, 408, 429, 500, 502, 503, 504].includes(error.status) || error.status >= 520)

/** Ends early if the signal aborts. */
function pause(ms: number, signal: AbortSignal): Promise<unknown> {
  return new Promise((resolve) => {
    setTimeout(resolve, ms)
    signal.addEventListener('abort', resolve)
  })
}

/** Uses XMLHttpRequest, because `fetch` does not report upload progress. */
function put<T>(url: string, body: Blob, signal: AbortSignal, onProgress: (bytes: number) => void): Promise<T> {
  const sending = new XMLHttpRequest()
  const stop = (): void => sending.abort()
  sending.open('PUT', url)
  sending.responseType = 'json'
  sending.upload.onprogress = ({ loaded }) => onProgress(loaded)
  signal.addEventListener('abort', stop)
  sending.send(body)
  return new Promise((resolve, reject) => {
    sending.onloadend = () => {
      signal.removeEventListener('abort', stop)
      const { status, response } = sending
      // A proxy's error responses are not JSON.
      const error = { 0: text.brokenOff, 413: text.proxyLimit(formatBytes(body.size)) }[status] ?? `HTTP ${status}`
      if (status === 200) resolve(response)
      else reject(new ApiError(status, response?.error ? response : { error }))
    }
  })
}

export class Transfer {
  readonly #target: Target
  readonly #file: File
  /** The upload in parts, from its beginning until it is completed or aborted. `parts` has the server's receipt for each stored part. */
  #begun: { readonly id: string; readonly parts: unknown[] } | undefined

  constructor(target: Target, file: File) {
    this.#target = target
    this.#file = file
  }

  get hasParts(): boolean {
    return this.#begun !== undefined
  }

  /** Continues after the parts that an earlier attempt has stored. @throws ApiError 412 if the target exists and may not be replaced. */
  async send(attempt: Attempt): Promise<void> {
    const { mayReplace, signal } = attempt
    const { size } = this.#file
    const { bytesMax } = this.#target
    if (bytesMax && size > bytesMax) throw new Error(text.tooLarge(formatBytes(bytesMax)))
    // The write's own condition fails only after the whole file has been sent. It alone protects a user who may not list.
    const isTaken = () => exists(this.#target, signal).catch((error) => (error.status === 403 ? false : Promise.reject(error)))
    if (!mayReplace && !this.#begun && (await this.#retried(attempt, isTaken))) throw new ApiError(412, { error: text.states.asking })
    if (bytesMax || size <= partBytesFor(size)) {
      const body = this.#file.slice(0, size, await contentTypeOf(this.#file, signal))
      await this.#put(attempt, 'content', { replace: mayReplace }, body)
    } else await this.#sendParts(attempt)
  }

  /** The request outlasts the tab. @throws ApiError. */
  async abort(): Promise<void> {
    await this.#ask({ id: this.#begun?.id }, { method: 'DELETE', keepalive: true }).catch((error: ApiError) => {
      if (error.status !== 404) throw error
    })
    this.#begun = undefined
  }

  async #sendParts(attempt: Attempt): Promise<void> {
    const { mayReplace: replace, signal } = attempt
    const { size } = this.#file
    if (!this.#begun) {
      const headers = { 'content-type': await contentTypeOf(this.#file, signal) }
      // Must not be cancelled: without its ID, the upload could not be aborted.
      this.#begun = { id: await this.#retried(attempt, () => this.#ask<string>({ replace }, { method: 'POST', headers })), parts: [] }
    }
    const { id, parts } = this.#begun
    const partBytes = partBytesFor(size)
    for (let at = this.#stored; at < size; at += partBytes)
      parts.push(await this.#put(attempt, 'part', { id, size, index: parts.length }, this.#file.slice(at, at + partBytes)))
    // Must not be cancelled either, or a stored file could be shown as cancelled.
    await this.#retried(attempt, () => this.#ask({ id, size, replace }, { method: 'PUT', body: JSON.stringify({ parts }) }))
    this.#begun = undefined
  }

  get #stored(): number {
    const { size } = this.#file
    return Math.min(size, (this.#begun?.parts.length ?? 0) * partBytesFor(size))
  }

  async #ask<T>(more: Query, init: RequestInit): Promise<T> {
    const { browser, query } = this.#target
    return (await request(`browse/${browser}/upload`, { ...query, ...more }, init)).json()
  }

  #put(attempt: Attempt, route: string, more: Query, body: Blob): Promise<unknown> {
    const { browser, query } = this.#target
    const url = apiUrl(`browse/${browser}/${route}`, { ...query, ...more })
    const onProgress = (bytes: number): void => attempt.report({ sent: this.#stored + bytes })
    return this.#retried(attempt, () => put(url, body, attempt.signal, onProgress))
  }

  async #retried<T>({ signal, report }: Attempt, work: () => Promise<T>): Promise<T> {
    for (let failures = 0; ; failures++) {
      signal.throwIfAborted()
      try {
        const result = await work()
        if (failures > 0) report({ sent: this.#stored, isRetrying: false })
        return result
      } catch (error) {
        const ms = PAUSES_MS[failures]
        if (ms === undefined || signal.aborted || !isTransient(error)) throw error
        report({ sent: this.#stored, isRetrying: true })
        await pause(ms, signal)
      }
    }
  }
}
