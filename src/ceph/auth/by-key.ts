// cephx authentication at a monitor. The client answers a challenge with its entity's key and receives a global id and tickets, which it
// renews on the same session. The auth ticket lets the client keep its global id, and therefore its locks and watches, when it moves to
// another monitor.
import { createHmac, timingSafeEqual } from 'node:crypto'
import { cephKeySecret, cephKeyType, drawGlobalId, EMPTY_BYTES, type EntityName, parseEntity, SepiolaError } from '../../base/mod.ts'
import type { Env, Random } from '../../env/mod.ts'
import { type AuthServer, formsOf, isFormOf, type TicketContents } from '../../msg/mod.ts'
import { bits64, bytes, decode, EntityKind, encode, type Input, timeOf, u16 } from '../encoding/mod.ts'
import { AUTH, AUTH_REPLY } from '../messages/monitor.ts'
import type { ServeCeph } from '../types.ts'
import * as cephx from './cephx.ts'
import { acceptAnyClient } from './none.ts'
import { type Authenticator, AuthMethod, type AuthResult, type AuthStep } from './types.ts'

/** The lifetime of the auth ticket. The ticket is useless without the entity's key, so it can be long-lived. */
const OWN_TICKET_MS = 365 * 86_400_000
/**
 * The delay before a monitor that is out of quorum replies. A client contacts several monitors and uses the first to reply, so the delay
 * favours monitors in quorum.
 */
const HEAD_START_MS = 1000

export interface KeyHost extends Pick<AuthServer, 'lookupKey'> {
  readonly env: Env
  /** A secret that all monitors share. */
  readonly monSecret: Uint8Array
  /** Whether this monitor is in quorum, and therefore has the latest keys and service secrets. */
  isCurrent(): boolean
  ticketLifeMs(): number
  sealForOsds(contents: TicketContents): Uint8Array
  sealForMdss?(contents: TicketContents): Uint8Array
  sealForManagers?(contents: TicketContents): Uint8Array
}
type TicketHolder = Pick<AuthResult, 'name' | 'globalId' | 'caps'> & { readonly secret: Uint8Array; readonly sessionKey: Uint8Array }

export const authenticateByKey =
  (host: KeyHost): Authenticator =>
  (method, connectionSecret) => {
    const { clock, random } = host.env
    const first = method === AuthMethod.none ? acceptAnyClient(random) : challengeClient(host, connectionSecret)
    const untilMs = clock.monotonic() + HEAD_START_MS
    return (payload) => (host.isCurrent() || clock.monotonic() >= untilMs ? first(payload) : 'later')
  }

const challengeClient =
  (host: KeyHost, connectionSecret: Uint8Array): AuthStep =>
  (payload) => {
    const { kind, id, globalId } = decode(cephx.introduction, payload)
    const name = parseEntity(`client.${id}`)?.name
    if (kind !== EntityKind.client || !name)
      return { refused: 'the entity name is not a client name; Ceph daemons cannot join this cluster' }
    // An unknown entity fails at the same stage as a wrong key, so that entity names cannot be probed.
    const value = decode(bits64, host.env.random.bytes(8))
    return { challenge: encode(cephx.challenge, { value }), next: checkProof(host, { name, globalId }, value, connectionSecret) }
  }

const checkProof =
  (host: KeyHost, claimed: Pick<TicketHolder, 'name' | 'globalId'>, asked: bigint, connectionSecret: Uint8Array): AuthStep =>
  (payload) => {
    const { name } = claimed
    const { challenge, proof, oldTicket, services } = decode(cephx.keyProof, payload)
    const known = host.lookupKey(name)
    const proves = (form: Uint8Array): boolean =>
      cephKeyType(form) !== undefined && cephx.proofOf(cephKeySecret(form), asked, challenge) === proof
    const secret = [known?.secret, known?.pendingSecret].find((key) => formsOf(key).some(proves))
    // A monitor that is out of quorum may lack a new key or issue a stale ticket. A client keeps its ticket even if OSDs reject it.
    if (!host.isCurrent() && (!secret || (services & (EntityKind.osd | EntityKind.mds)) !== 0)) return 'later'
    if (!known || !secret) return { refused: `${name} does not exist, or its key is wrong` }
    // Without the maps, such a client would wait in silence.
    if (!known.caps['mon']) return host.isCurrent() ? { refused: `${name} has no mon caps; give it at least mon 'allow r'` } : 'later'
    const { random } = host.env
    const globalId = claimed.globalId || drawGlobalId(random)
    const own = ownTicket(host, name, globalId)
    if (claimed.globalId !== 0 && !(oldTicket.blob.length === own.length && timingSafeEqual(oldTicket.blob, own))) {
      return { refused: `${name} tried to reuse a global id without the matching ticket` }
    }
    const entityKey = cephKeySecret(formsOf(secret).find(proves) as Uint8Array)
    const holder = { name, globalId, caps: known.caps, secret, sessionKey: random.bytes(entityKey.length) }
    const all = [grantTicket(EntityKind.auth, entityKey, { sessionKey: holder.sessionKey, lifeMs: OWN_TICKET_MS, blob: own }, random)]
    const reply = encode(cephx.keyProofReply, {
      first: { request: cephx.Request.sessionKey, tickets: { all } },
      connectionSecret: encode(bytes, cephx.box(holder.sessionKey, cephx.Box.connectionSecret, connectionSecret, random)),
      otherTickets: encode(cephx.tickets, serviceTickets(host, holder, services)),
    })
    return { ...holder, reply, wrapHandler: (serve) => withTicketRenewal(host, holder, serve) }
  }

const ownTicket = ({ monSecret }: KeyHost, name: EntityName, globalId: number): Uint8Array =>
  createHmac('sha256', monSecret).update(`sepiola global id ${globalId} ${name}`).digest()

interface IssuedTicket {
  readonly sessionKey: Uint8Array
  readonly lifeMs: number
  readonly blob: Uint8Array
}
const grantTicket = (service: number, boxKey: Uint8Array, { sessionKey, lifeMs, blob }: IssuedTicket, random: Random) => ({
  service,
  grant: cephx.box(boxKey, cephx.Box.grant, { key: cephx.grantedKey(sessionKey), validity: timeOf(lifeMs) }, random),
  ticket: encode(cephx.ticket, { secretId: 1, blob }),
})

/** A client requires a ticket for every service that it requests. Monitors do not check tickets, so their ticket is empty. */
function serviceTickets(host: KeyHost, holder: TicketHolder, wanted: number): Input<typeof cephx.tickets> {
  const { name, globalId, caps } = holder
  const lifeMs = host.ticketLifeMs()
  const expiresMs = host.env.clock.now() + lifeMs
  const services = [EntityKind.mon, EntityKind.mds, EntityKind.osd, EntityKind.mgr].filter((service) => (wanted & service) !== 0)
  const all = services.map((service) => {
    const sessionKey = host.env.random.bytes(holder.sessionKey.length)
    const seal = { [EntityKind.osd]: host.sealForOsds, [EntityKind.mds]: host.sealForMdss, [EntityKind.mgr]: host.sealForManagers }[
      service as number
    ]
    const blob = seal?.({ name, globalId, caps, sessionKey, expiresMs }) ?? EMPTY_BYTES
    return grantTicket(service, holder.sessionKey, { sessionKey, lifeMs, blob }, host.env.random)
  })
  return { all }
}

const withTicketRenewal =
  (host: KeyHost, holder: TicketHolder, serve: ServeCeph): ServeCeph =>
  (session) => {
    const handler = serve(session)
    return {
      onEnd: (reason, error) => handler.onEnd(reason, error),
      onMessage(message) {
        if (message.type !== AUTH.type) return handler.onMessage(message)
        const { payload } = decode(AUTH.front, message.front)
        // The client repeats the request until it receives a reply.
        if (host.isCurrent()) session.send(AUTH_REPLY, message.tid, renewTickets(host, holder, payload))
      },
    }
  }

/** Issues new tickets with the entity's current capabilities. @throws SepiolaError EACCES, which closes the session. */
function renewTickets(host: KeyHost, holder: TicketHolder, request: Uint8Array): Uint8Array {
  const known = host.lookupKey(holder.name)
  const keyCounts = known && (isFormOf(known.secret, holder.secret) || isFormOf(known.pendingSecret, holder.secret))
  if (!keyCounts || decode(u16, request) !== cephx.Request.tickets)
    throw new SepiolaError('EACCES', `${holder.name} must authenticate again with its key`)
  const tickets = serviceTickets(host, { ...holder, caps: known.caps }, decode(cephx.ticketsRequest, request).services)
  const payload = encode(cephx.ticketsReply, { request: cephx.Request.tickets, tickets })
  return encode(AUTH_REPLY.front, { method: AuthMethod.cephx, globalId: holder.globalId, payload })
}
