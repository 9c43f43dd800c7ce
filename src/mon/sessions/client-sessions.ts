// The monitor's table of client and daemon sessions. Wraps each session in a Requester, which receives the replies.
import type { pb } from '../../../proto/mod.ts'
import { EMPTY_BYTES, type EntityName, parseEntity, SepiolaError } from '../../base/mod.ts'
import type { Env, TimerHandle, Timers } from '../../env/mod.ts'
import { ANY_HOST, instanceString } from '../../maps/mod.ts'
import { type AuthServer, isFormOf, type Message } from '../../msg/mod.ts'
import { mayRead, maySeeFileSystem, parseMonCaps, topicService } from '../core/auth/caps.ts'
import type { MonContext } from '../core/common/service.ts'
import type { Request, Requester } from '../requests/dispatch.ts'
import { decodeMessage } from '../requests/nested-messages.ts'
import type { ClientSession } from './client-session.ts'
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

type Lookup = AuthServer['lookupKey']
/** The delay before a session is closed. A reply that passes through a peon arrives shortly after the commit. */
const CLOSE_DELAY_MS = 500

/**
 * Key tracking for client sessions. When an entity is removed or its key is replaced, its sessions are closed as soon as that is committed.
 * When an entity authenticates with its pending key, that key is promoted. Capabilities are looked up for each request. A closing session
 * can send no further requests, but it still receives replies in flight. A client that rotates its own key therefore receives the new key,
 * and other holders of the old key do not.
 */
class AuthSessions {
  readonly #lookup: Lookup
  readonly #onPendingUsed: (name: EntityName) => void
  readonly #timers: Timers
  readonly #end: (session: ClientSession) => void
  readonly #sessions = new Set<ClientSession>()
  readonly #ending = new Map<ClientSession, TimerHandle>()

  constructor(timers: Timers, lookup: Lookup, onPendingUsed: (name: EntityName) => void, end: (session: ClientSession) => void) {
    this.#timers = timers
    this.#lookup = lookup
    this.#end = end
    this.#onPendingUsed = onPendingUsed
  }

  opened(session: ClientSession): void {
    if (!session.peerSecret) return
    this.#sessions.add(session)
    const pending = this.#lookup(session.peer)?.pendingSecret
    if (isFormOf(pending, session.peerSecret)) this.#onPendingUsed(session.peer)
  }
  closed(session: ClientSession): void {
    this.#sessions.delete(session)
    this.#ending.get(session)?.cancel()
    this.#ending.delete(session)
  }
  /** Returns true if the session is about to be closed, so that its messages must be ignored. */
  isEnding(session: ClientSession): boolean {
    return this.#ending.has(session)
  }
  /** Rechecks every session after keys may have changed. */
  refresh(): void {
    for (const session of [...this.#sessions]) {
      const shown = session.peerSecret as Uint8Array
      const known = this.#lookup(session.peer)
      if (isFormOf(known?.secret, shown) || isFormOf(known?.pendingSecret, shown)) continue
      this.#sessions.delete(session)
      const end = (): void => {
        this.#ending.delete(session)
        this.#end(session)
      }
      this.#ending.set(session, this.#timers.after(CLOSE_DELAY_MS, end))
    }
  }
}

const RECONNECT_MS = 20_000

/**
 * Tracks the clients of a monitor that run in other processes. A server's gateway frees deleted data early only while there are none. A
 * client that has lost its session may be about to reconnect, so it counts for a little longer, unless its process has exited. For the same
 * reason, a monitor that has just started does not know its clients yet.
 */
class OtherPrograms {
  readonly #env: Pick<Env, 'clock' | 'processes'>
  /** For each process whose session has ended, the time until which it counts. The name of an unknown process is empty. */
  readonly #lost = new Map<string, number>()

  constructor(env: Pick<Env, 'clock' | 'processes'>) {
    this.#env = env
    this.#lost.set('', env.clock.monotonic() + RECONNECT_MS)
  }

  ended(session: ClientSession): void {
    if (!this.#isOther(session) || session.peerEnded) return
    const nowMs = this.#env.clock.monotonic()
    for (const [process, untilMs] of this.#lost) if (untilMs <= nowMs) this.#lost.delete(process)
    this.#lost.set(session.peerProcess ?? '', nowMs + RECONNECT_MS)
  }

  /** @param sessions the monitor's present sessions. */
  mayExist(sessions: Iterable<ClientSession>): boolean {
    const { clock, processes } = this.#env
    const counts = ([process, untilMs]: [string, number]): boolean =>
      untilMs > clock.monotonic() && (process === '' || !processes?.isGone(process))
    return [...sessions].some((session) => this.#isOther(session)) || this.#lost.entries().some(counts)
  }

  #isOther({ peer, peerProcess }: ClientSession): boolean {
    const type = parseEntity(peer)?.type
    return type !== 'osd' && type !== 'mds' && !(peerProcess && peerProcess === this.#env.processes?.self)
  }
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
      const isOpen = what === 'monmap' || what === 'config'
      this.#host.subscriptions.subscribe(session, what ?? '', start ?? 0, onetime ?? false, {
        isPermitted: () => this.isKeyValid(session) && (isOpen || this.mayRead(session, topicService(what ?? ''))),
        maySeeFs: (fsName) => this.#maySeeFs(session, fsName),
      })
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
      confirmKey: () => this.isKeyValid(session),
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
