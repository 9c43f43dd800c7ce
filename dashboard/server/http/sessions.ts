// Sessions: created by signing in with the dashboard password, and kept in memory. A call needs both of a session's secrets:
// - a cookie, which scripts cannot read, but which browsers send to every port of the host;
// - a token, which the web application stores where other ports cannot read it.
import { createHash, randomBytes, timingSafeEqual } from 'node:crypto'
import type { ServerResponse } from 'node:http'
import { TOKEN_HEADER, TOKEN_PARAMETER } from '../../contract/session.ts'
import { type Call, HttpError } from './route.ts'

export const IDLE_MS = 8 * 3_600_000
export const WRONG_MAX = 10
export const WRONG_WITHIN_MS = 60_000
/** The maximum number of sessions. Beyond it, the oldest session is closed. */
const SESSIONS_MAX = 256
const ADDRESSES_MAX = 4096

interface Session {
  readonly id: string
  readonly token: string
  usedAt: number
  /** The open responses. They are closed with the session, and prevent it from expiring. */
  readonly responses: Set<ServerResponse>
}

const digest = (text: string): Buffer => createHash('sha256').update(text.normalize()).digest()
const same = (a: string, b: string): boolean => timingSafeEqual(digest(a), digest(b))
const secret = (): string => randomBytes(24).toString('base64url')

export class Sessions {
  readonly #password: string
  /** Includes the cluster's fsid, because browsers share cookies between all clusters on a host. */
  readonly #cookieName: string
  readonly #sessions = new Map<string, Session>()
  /** The times of failed sign-in attempts, by client address. */
  readonly #wrong = new Map<string, number[]>()

  constructor(password: string, fsid: string) {
    this.#password = password
    this.#cookieName = `sepiola-${fsid.slice(0, 8)}`
  }

  /** @returns the token. @throws HttpError 401, 429. */
  open(call: Call, password: string): string {
    this.#checkPassword(call, password)
    const session: Session = { id: secret(), token: secret(), usedAt: Date.now(), responses: new Set() }
    const [oldest] = this.#sessions.values()
    if (oldest && this.#sessions.size >= SESSIONS_MAX) this.#end(oldest)
    this.#sessions.set(session.id, session)
    this.#setCookie(call, session.id)
    return session.token
  }

  /** Returns whether the call has a valid session, and keeps that session alive during the call. */
  admits(call: Call): boolean {
    const session = this.#of(call)
    if (!session) return false
    session.responses.add(call.response)
    call.signal.addEventListener('abort', () => {
      session.responses.delete(call.response)
      session.usedAt = Date.now()
    })
    return true
  }

  close(call: Call): void {
    const session = this.#of(call)
    if (session) this.#end(session)
    this.#setCookie(call, '; Max-Age=0')
  }

  #checkPassword({ request, response }: Call, password: string): void {
    const address = request.socket.remoteAddress ?? ''
    const now = Date.now()
    const wrong = (this.#wrong.get(address) ?? []).filter((at) => now - at < WRONG_WITHIN_MS)
    if (wrong.length >= WRONG_MAX) {
      const seconds = Math.ceil((Math.min(...wrong) + WRONG_WITHIN_MS - now) / 1000)
      response.setHeader('retry-after', seconds)
      throw new HttpError(429, `too many failed sign-in attempts; try again in ${seconds} s`)
    }
    // A password copied from a terminal often includes surrounding spaces.
    if (same(password.trim(), this.#password.trim())) return
    const [oldest = ''] = this.#wrong.keys()
    if (this.#wrong.size >= ADDRESSES_MAX) this.#wrong.delete(oldest)
    this.#wrong.set(address, [...wrong, now])
    throw new HttpError(401, 'wrong password')
  }

  #of({ request, query }: Call): Session | undefined {
    const token = String(request.headers[TOKEN_HEADER] ?? query.get(TOKEN_PARAMETER) ?? '')
    for (const cookie of request.headers.cookie?.split(';') ?? []) {
      const [name, id = ''] = cookie.trim().split('=')
      const session = name === this.#cookieName ? this.#sessions.get(id) : undefined
      if (!session || !same(token, session.token)) continue
      if (session.responses.size > 0 || Date.now() - session.usedAt < IDLE_MS) return session
      this.#end(session)
    }
    return undefined
  }

  #end({ id, responses }: Session): void {
    this.#sessions.delete(id)
    for (const response of responses) response.destroy()
  }

  /** Without a Path attribute, the cookie applies to the API's directory, wherever a proxy has mounted it. */
  #setCookie({ request, response }: Call, value: string): void {
    const secure = request.headers.origin?.startsWith('https:') ? '; Secure' : ''
    response.setHeader('set-cookie', `${this.#cookieName}=${value}; HttpOnly; SameSite=Strict${secure}`)
  }
}
