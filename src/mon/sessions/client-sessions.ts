// The monitor's table of client and daemon sessions. Wraps each session in a Requester, which receives the replies.
import type { pb } from '../../../proto/mod.ts'
import { EMPTY_BYTES, type EntityName, SepiolaError } from '../../base/mod.ts'
import type { Env } from '../../env/mod.ts'
import { ANY_HOST, instanceString } from '../../maps/mod.ts'
import type { AuthServer, Message } from '../../msg/mod.ts'
import { mayRead, maySeeFileSystem, parseMonCaps, topicService } from '../core/auth/caps.ts'
import type { MonContext } from '../core/common/service.ts'
import type { Request, Requester } from '../requests/dispatch.ts'
import { decodeMessage } from '../requests/nested-messages.ts'
import { AuthSessions } from './auth-sessions.ts'
import type { ClientSession } from './client-session.ts'
import { OtherPrograms } from './other-programs.ts'
import type { Subscriptions } from './subscriptions.ts'

const CLIENT_SESSIONS_MAX = 10_000

export interface ClientSessionsHost extends Pick<AuthServer, 'lookupKey'> {
  readonly env: Pick<Env, 'clock' | 'timers' | 'processes'>
  readonly subscriptions: Subscriptions
  /** Called when an entity authenticates with its pending key. */
  keyUsed(name: EntityName): void
  dispatch(request: Request): void
  /** Returns the monmap, or undefined if it is still the cluster's initial map. */
  changedMonMap(): pb.MonMap.$Properties | undefined
  /** Returns undefined while this monitor cannot serve reads. */
  readable(): MonContext | undefined
}

export class ClientSessions {
  readonly #host: ClientSessionsHost
  readonly #keys: AuthSessions
  readonly #others: OtherPrograms
  readonly #requesters = new Map<ClientSession, Requester>()
  /** Sessions that have received tickets are long-lived, so they are sent monmap changes without subscribing. */
  readonly #ticketHolders = new Set<ClientSession>()

  constructor(host: ClientSessionsHost) {
    this.#host = host
    this.#others = new OtherPrograms(host.env)
    this.#keys = new AuthSessions(host.env.timers, host.lookupKey, host.keyUsed, (session) => this.#close(session))
  }

  opened(session: ClientSession): void {
    this.#keys.opened(session)
  }
  isKeyValid(session: ClientSession): boolean {
    return !this.#keys.isEnding(session)
  }
  /** Rechecks every session after keys may have changed. */
  checkKeys(): void {
    this.#keys.refresh()
  }

  /** @throws SepiolaError for a message that the client is not allowed to send. */
  handle(session: ClientSession, message: Message): void {
    if (!this.isKeyValid(session)) return
    const requester = this.#requester(session)
    if (message.type === 'OsdFailure') this.#host.subscriptions.markWaiting(session)
    if (message.type === 'MonSubscribe') this.#onSubscribe(session, message.body)
    else this.#host.dispatch({ requester, message })
  }

  mayRead(session: ClientSession, service: string): boolean {
    const requester = this.#requester(session)
    const caps = parseMonCaps(requester.caps['mon'])
    return caps !== undefined && mayRead(caps, requester, service)
  }

  #maySeeFs(session: ClientSession, fsName: string): boolean {
    const requester = this.#requesters.get(session)
    const caps = requester && parseMonCaps(requester.caps['mon'])
    return caps !== undefined && maySeeFileSystem(caps, fsName, requester)
  }

  #onSubscribe(session: ClientSession, body: pb.MonSubscribe): void {
    for (const { what, start, onetime } of body.what.slice(0, 16)) {
      // As in Ceph, a denied subscription is silently ignored (a version query reports the error). Any authenticated client may subscribe
      // to the monmap and the configuration.
      if (what !== 'monmap' && what !== 'config' && !this.mayRead(session, topicService(what ?? ''))) continue
      this.#host.subscriptions.subscribe(session, what ?? '', start ?? 0, onetime ?? false, (fsName) => this.#maySeeFs(session, fsName))
    }
    const context = this.#host.readable()
    if (context) this.#host.subscriptions.pushTo(session, context)
  }

  /** @throws SepiolaError EBUSY if there are too many sessions. */
  #requester(session: ClientSession): Requester {
    const known = this.#requesters.get(session)
    if (known) return known
    if (this.#requesters.size >= CLIENT_SESSIONS_MAX) throw new SepiolaError('EBUSY', 'too many sessions')
    const { lookupKey } = this.#host
    const requester: Requester = {
      name: session.peer,
      get caps() {
        return session.grantedCaps ?? lookupKey(session.peer)?.caps ?? {}
      },
      nonce: session.peerNonce,
      secret: session.peerSecret,
      host: session.peerAddr?.host,
      isLocal: true,
      isInProcess: session.isInProcess,
      get closed() {
        return session.closed
      },
      send: (type, body, data = EMPTY_BYTES) => {
        session.send(type, body, data.length > 0 ? [data] : undefined)
        if (type !== 'AuthTickets' || this.#ticketHolders.has(session) || session.closed) return
        this.#ticketHolders.add(session)
        this.sendMonMap([session])
      },
      done: () => {},
    }
    this.#requesters.set(session, requester)
    return requester
  }

  sendMonMap(sessions: Iterable<ClientSession> = this.#ticketHolders): void {
    const map = this.#host.changedMonMap()
    if (map) for (const session of sessions) session.send('MonMaps', { map })
  }

  /** Sends a message to an entity's sessions on this monitor. @returns true if the entity has any. */
  deliver(to: EntityName, typeId: number, body: Uint8Array, data: Uint8Array): boolean {
    const message = decodeMessage(typeId, body, data)
    let found = false
    if (!message) return false
    for (const session of this.#requesters.keys()) {
      if (session.peer !== to || session.closed) continue
      session.send(message.type, message.body, data.length > 0 ? [data] : undefined)
      found = true
    }
    return found
  }

  /** Lists the sessions for `tell mon.X sessions`. A session without subscriptions was opened for a single command, such as this one. */
  list(): object[] {
    return [...this.#requesters].map(([session, { name, host = ANY_HOST, nonce }]) => ({
      entity_name: name,
      addr: instanceString({ host, port: 0, nonce }),
      subscriptions: this.#host.subscriptions.topicsOf(session),
    }))
  }

  mayHaveOtherPrograms(): boolean {
    return this.#others.mayExist(this.#requesters.keys())
  }

  ended(session: ClientSession): void {
    if (this.#requesters.delete(session)) this.#others.ended(session)
    this.#ticketHolders.delete(session)
    this.#keys.closed(session)
    this.#host.subscriptions.drop(session)
  }
  #close(session: ClientSession): void {
    session.close()
    this.ended(session)
  }
  /** Closes all sessions, so that the clients connect to another monitor. */
  closeAll(): void {
    for (const session of [...this.#requesters.keys()]) this.#close(session)
  }
}
