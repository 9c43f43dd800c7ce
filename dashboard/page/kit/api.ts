// Calls to the dashboard's server, and the session in which they are made. Paths are those behind api/.
import { signal } from '@preact/signals'
import type { CommandOutcome } from '../../contract/commands.ts'
import { type ClusterFacts, type Refusal, type SessionState, TOKEN_HEADER, TOKEN_PARAMETER } from '../../contract/session.ts'
import { stored } from './stored.ts'
import { kitText } from './texts.ts'

/** Parameters that are undefined are left out. */
export type Query = Readonly<Record<string, string | number | boolean | undefined>>

export class ApiError extends Error {
  /** 0: no answer came. */
  readonly status: number
  readonly code: string | undefined
  constructor(status: number, { error, code }: Refusal) {
    super(error)
    this.status = status
    this.code = code
  }
}

const token = stored<string>('token', '')
/** Undefined until the server has answered. */
export const session = signal<SessionState>()

export function search(query: Query): string {
  const pairs = Object.entries(query).flatMap(([name, value]) => (value === undefined ? [] : [[name, String(value)]]))
  return pairs.length > 0 ? `?${new URLSearchParams(pairs)}` : ''
}

/** For what the browser fetches by itself: a download, an image, an EventSource, an XMLHttpRequest. */
export const apiUrl = (path: string, query: Query = {}): string => `api/${path}${search({ ...query, [TOKEN_PARAMETER]: token.peek() })}`

/** @throws ApiError unless the answer is a success. */
export async function request(path: string, query: Query = {}, init: RequestInit = {}): Promise<Response> {
  const headers = new Headers(init.headers)
  headers.set(TOKEN_HEADER, token.peek())
  const response = await fetch(`api/${path}${search(query)}`, { ...init, headers }).catch((error) => {
    throw init.signal?.aborted ? error : new ApiError(0, { error: kitText.unreachable })
  })
  if (response.ok) return response
  if (response.status === 401) session.value = { hasCluster: true }
  // A proxy's refusals are no JSON.
  throw new ApiError(response.status, await response.json().catch(() => ({ error: `HTTP ${response.status} ${response.statusText}` })))
}

export const get = async <T>(path: string, query?: Query, signal?: AbortSignal): Promise<T> =>
  (await request(path, query, { signal })).json()

export async function post<T>(path: string, body: object = {}, signal?: AbortSignal): Promise<T> {
  const init = { method: 'POST', headers: { 'content-type': 'application/json' }, body: JSON.stringify(body), signal }
  return (await request(path, {}, init)).json()
}

/** Has the server run `sepiola WORDS`. @throws Error in the command's own words when it fails. */
export async function run(
  words: readonly string[],
  { input, signal }: { input?: string; signal?: AbortSignal } = {},
): Promise<CommandOutcome> {
  const outcome = await post<CommandOutcome>('commands/run', { words, input }, signal)
  if (outcome.code !== 0) throw new Error((outcome.err || outcome.out).replace(/^sepiola: /, ''))
  return outcome
}

/** The answer in JSON of a command that changes nothing. */
export async function ask<T>(words: readonly string[], signal?: AbortSignal): Promise<T> {
  const end = words.includes('--') ? words.indexOf('--') : words.length
  return JSON.parse((await run(words.toSpliced(end, 0, '--format', 'json'), { signal })).out)
}

/** Also for an event stream that has failed, which does not tell why. */
export async function checkSession(): Promise<void> {
  const now = await get<SessionState>('session')
  if (JSON.stringify(now) !== JSON.stringify(session.peek())) session.value = now
}

export async function signIn(password: string): Promise<void> {
  const opened = await post<{ token: string; cluster: ClusterFacts }>('session', { password })
  token.value = opened.token
  session.value = { hasCluster: true, cluster: opened.cluster }
}

export async function signOut(): Promise<void> {
  // Without its token the session is of no use, whether the server has heard of that or not.
  await request('session', {}, { method: 'DELETE' }).catch(() => {})
  token.value = ''
  session.value = { hasCluster: true }
}
