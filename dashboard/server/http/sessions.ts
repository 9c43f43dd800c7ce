// Sessions: created by signing in, and kept in memory. A call needs both of a session's secrets:
// - a cookie, which scripts cannot read, but which browsers send to every port of the host;
// - a token, which the web application stores where other ports cannot read it.

import { randomBytes } from 'node:crypto'
import type { ServerResponse } from 'node:http'
import { clearInterval, setInterval } from 'node:timers'
import { isInterruption, logUnless, processLog, randomSecret } from '../../../src/base/mod.ts'
import { withDeadline } from '../../../src/env/mod.ts'
import { timers } from '../../../src/env/node/timers.ts'
import { type SignedOut, TOKEN_HEADER, TOKEN_PARAMETER } from '../../contract/session.ts'
import type { Call, Sender, UserKey } from './route.ts'
import { isSameSecret } from './secrets.ts'

export const IDLE_MS = 8 * 3_600_000
/** The maximum number of sessions of the administrators, and of the S3 users. Beyond it, the user with the most sessions loses the oldest. */
const SESSIONS_MAX = 256
export const SESSIONS_PER_USER_MAX = 16
/** The interval at which the access key of a session is checked during a download or an event stream. */
const CHECK_EVERY_MS = 2000
/** The time that a call waits for the check of its access key. Without this limit, the root user could not clear a fault. */
const CHECK_WAIT_MS = 1000

/** The person who has signed in. */
export interface Identity {
  readonly sender: Sender
  /** Absent for an administrator. */
  readonly s3User?: { readonly party: string; readonly name: string; readonly key: UserKey }
  /** After single sign-on, the page at which the identity provider ends its own session. */
  readonly signOutUrl?: string | undefined
  /** Present after a sign-in with an access key. Rejects if the cluster cannot answer. */
  isStillValid?(): Promise<boolean>
}

interface Session {
  readonly id: string
  readonly token: string
  readonly identity: Identity
  usedAt: number
  /** The open responses. They are closed with the session, and prevent it from expiring. */
  readonly responses: Set<ServerResponse>
  /** Set while a check is in progress. Resolves when the check ends or has taken too long. */
  checking?: Promise<unknown> | undefined
}

const secret = (): string => randomSecret({ bytes: randomBytes }, 32)

export class Sessions {
  /** Includes the cluster's fsid, because browsers share cookies between all clusters on a host. */
  readonly #cookieName: string
  readonly #sessions = new Map<string, Session>()

  constructor(fsid: string) {
    this.#cookieName = `sepiola-${fsid.slice(0, 8)}`
  }

  /** @returns the token. */
  open(call: Call, identity: Identity): string {
    const party = identity.s3User?.party
    // An S3 user's sign-ins must not close the session of an administrator, or of a user who has fewer sessions.
    const alike = [...this.#sessions.values()].filter((other) => !other.identity.s3User === (party === undefined))
    const byParty = Map.groupBy(alike, (other) => other.identity.s3User?.party)
    const own = byParty.get(party) ?? []
    const isAtLimit = alike.length >= SESSIONS_MAX || (party !== undefined && own.length >= SESSIONS_PER_USER_MAX)
    const [oldest] = isAtLimit ? [...byParty.values()].reduce((most, other) => (other.length > most.length ? other : most), own) : []
    if (oldest) this.#end(oldest)
    const session: Session = { id: secret(), token: secret(), identity, usedAt: Date.now(), responses: new Set() }
    this.#sessions.set(session.id, session)
    this.#setCookie(call, session.id)
    return session.token
  }

  /** Returns the identity of the call's session if that is valid, and keeps the session alive during the call. */
  async admit(call: Call): Promise<Identity | undefined> {
    const session = this.#of(call)
    if (!session) return undefined
    await this.#check(session)
    if (!this.#sessions.has(session.id)) return undefined
    call.signal.throwIfAborted()
    session.responses.add(call.response)
    const timer = session.identity.isStillValid && setInterval(() => this.#check(session), CHECK_EVERY_MS)
    call.signal.addEventListener('abort', () => {
      clearInterval(timer)
      session.responses.delete(call.response)
      session.usedAt = Date.now()
    })
    return session.identity
  }

  close(call: Call): SignedOut {
    const session = this.#of(call)
    if (session) this.#end(session)
    this.#setCookie(call, '; Max-Age=0')
    return { url: session?.identity.signOutUrl }
  }

  /** Ends the session if its access key no longer works. While the cluster cannot answer, the session continues. */
  #check(session: Session): Promise<unknown> | undefined {
    const { isStillValid } = session.identity
    if (!isStillValid || session.checking) return session.checking
    const checked = isStillValid()
      .catch((error) => logUnless(error, processLog, 'cannot check the access key of a session', isInterruption) ?? true)
      .then((isValid) => {
        session.checking = undefined
        if (!isValid) this.#end(session)
      })
    session.checking = withDeadline(timers, { ms: CHECK_WAIT_MS }, checked)
    return session.checking
  }

  #of({ request, query }: Call): Session | undefined {
    const token = String(request.headers[TOKEN_HEADER] ?? query.get(TOKEN_PARAMETER) ?? '')
    for (const cookie of request.headers.cookie?.split(';') ?? []) {
      const [name, id = ''] = cookie.trim().split('=')
      const session = name === this.#cookieName ? this.#sessions.get(id) : undefined
      if (!session || !isSameSecret(token, session.token)) continue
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
