// The client of the dashboard's API, and its session. Paths are relative to api/.
import { signal } from '@preact/signals'
import type { CommandOutcome } from '../../contract/commands.ts'
import { withFolder } from '../../contract/printed-commands.ts'
import {
  type ErrorResponse,
  type SessionState,
  type SignedOut,
  type SignInRequest,
  TOKEN_HEADER,
  TOKEN_PARAMETER,
} from '../../contract/session.ts'
import { ACCEPTS_TICKET, type Ticket } from '../../contract/tickets.ts'
import { stored } from './stored.ts'
import { kitText } from './texts.ts'

/** Query parameters. Undefined values are omitted. */
export type Query = Readonly<Record<string, string | number | boolean | undefined>>

export class ApiError extends Error {
  /** 0 if there was no response. */
  readonly status: number
  readonly code: string | undefined
  constructor(status: number, { error, code }: ErrorResponse) {
    super(pasteable(error))
    this.status = status
    this.code = code
  }
}

const token = stored<string>('token', '')
/** Undefined until the server has responded. */
export const session = signal<SessionState>()
/** Makes the commands that a message quotes work in any directory. */
export const pasteable = (message: string): string => withFolder(message, session.peek()?.cluster?.dir)
const signedOut = (): SessionState => ({ hasCluster: true, hasRootUser: session.peek()?.hasRootUser })

export function search(query: Query): string {
  const pairs = Object.entries(query).flatMap(([name, value]) => (value === undefined ? [] : [[name, String(value)]]))
  return pairs.length > 0 ? `?${new URLSearchParams(pairs)}` : ''
}

/** Returns a URL with the token, for downloads, images, EventSource and XMLHttpRequest. */
export const apiUrl = (path: string, query: Query = {}): string => `api/${path}${search({ ...query, [TOKEN_PARAMETER]: token.peek() })}`

/** @throws ApiError unless the response has a success status. */
export async function request(path: string, query: Query = {}, init: RequestInit = {}): Promise<Response> {
  const headers = new Headers(init.headers)
  headers.set(TOKEN_HEADER, token.peek())
  const response = await fetch(`api/${path}${search(query)}`, { ...init, headers }).catch((error) => {
    throw init.signal?.aborted ? error : new ApiError(0, { error: kitText.unreachable })
  })
  if (response.ok) return response
  if (response.status === 401) session.value = signedOut()
  // A proxy's error responses are not JSON.
  throw new ApiError(
    response.status,
    await response.json().catch((error) => {
      console.debug('cannot read an error response', error)
      const status = `HTTP ${response.status} ${response.statusText}`.trim()
      return { error: response.status >= 502 ? `${kitText.unreachable} (${status})` : status }
    }),
  )
}

export const get = async <T>(path: string, query?: Query, signal?: AbortSignal): Promise<T> =>
  (await request(path, query, { signal })).json()

export async function post<T>(path: string, body: object = {}, signal?: AbortSignal): Promise<T> {
  const init = { method: 'POST', headers: { 'content-type': 'application/json' }, body: JSON.stringify(body), signal }
  return (await request(path, {}, init)).json()
}

function succeeded(outcome: CommandOutcome): CommandOutcome {
  if (outcome.code !== 0) throw new Error(pasteable((outcome.err || outcome.out).replace(/^sepiola: /, '')))
  return outcome
}

const TICKET_EVERY_MS = 250

/** Runs `sepiola WORDS` on the server, without holding a connection while it waits. @throws Error with the command's message on failure. */
export async function run(words: readonly string[], { input }: { input?: string } = {}): Promise<CommandOutcome> {
  const headers = { 'content-type': 'application/json', prefer: ACCEPTS_TICKET }
  let response = await request('commands/run', {}, { method: 'POST', headers, body: JSON.stringify({ words, input }) })
  while (response.status === 202) {
    const ticket: Ticket = await response.json()
    await new Promise((resolve) => setTimeout(resolve, TICKET_EVERY_MS))
    response = await request('commands/ticket', ticket)
  }
  return succeeded(await response.json())
}

/** Runs a read-only command and returns its JSON output. */
export async function ask<T>(words: readonly string[], signal?: AbortSignal): Promise<T> {
  const end = words.includes('--') ? words.indexOf('--') : words.length
  return JSON.parse(succeeded(await post('commands/run', { words: words.toSpliced(end, 0, '--format', 'json') }, signal)).out)
}

/** Refreshes the session state. Also called after an event stream fails, because EventSource does not report the cause. */
export async function checkSession(): Promise<void> {
  const now = await get<SessionState>('session')
  if (JSON.stringify(now) !== JSON.stringify(session.peek())) session.value = now
}

// Another tab has signed in or out.
addEventListener('storage', () => checkSession().catch((error) => console.debug('cannot check the session', error)))

export async function signIn(credentials: SignInRequest): Promise<void> {
  const { token: opened, ...state } = await post<SessionState & { token: string }>('session', credentials)
  token.value = opened
  session.value = state
}

export async function signOut(): Promise<void> {
  // Discarding the token makes the session unusable even if this request fails.
  const ended = await request('session', {}, { method: 'DELETE' })
    .then((response): Promise<SignedOut> => response.json())
    .catch((error) => console.debug('cannot end the session', error))
  token.value = ''
  session.value = signedOut()
  if (ended?.url) location.assign(ended.url)
}
