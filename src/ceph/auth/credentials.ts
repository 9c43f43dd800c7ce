// A client's side of authentication. With cephx, it proves its key to a monitor, keeps and renews the tickets that it receives, and presents
// them to OSDs. With the method `none`, it only states its name.
import { EMPTY_BYTES, errorText, ownCopy, SepiolaError } from '../../base/mod.ts'
import type { Env } from '../../env/mod.ts'
import { BadEncoding, bits64, bytes, decode, EntityKind, encode, type Input, msOf, Reader, type Value } from '../encoding/mod.ts'
import * as cephx from './cephx.ts'
import { AuthMethod, type ClientAuthSteps } from './types.ts'

/** The first byte of an introduction. */
const Form = { authorizer: 1, monitor: 10 } as const
const KEY_PROOF_VERSION = 3
const CLAIM_VERSION = 2
const SERVICES = [EntityKind.auth, EntityKind.osd]
/** The part of its lifetime after which a ticket is renewed. */
const RENEW_AFTER = 0.5

interface Ticket {
  readonly sessionKey: Uint8Array
  readonly ticket: Value<typeof cephx.ticket>
  /** In monotonic time, so that a change of the date does not delay the renewal. */
  readonly renewAtMs: number
}

const plusOne = (value: bigint): bigint => BigInt.asUintN(64, value + 1n)

function unbox<T>(secret: Uint8Array, kind: cephx.BoxKind<T, never>, boxed: Uint8Array): T {
  const value = cephx.unbox(secret, kind, boxed)
  if (value === undefined) throw new BadEncoding("cannot decrypt the daemon's reply, so the daemon does not have this client's key")
  return value
}

export class Credentials {
  /** Assigned by the first monitor, and reclaimed at every later monitor. It is part of each request's ID. */
  globalId = 0
  /** The AuthMethod that the monitor accepted. */
  method: number = AuthMethod.cephx
  readonly #env: Pick<Env, 'clock' | 'random'>
  /** The entity name without "client.". */
  readonly #id: string
  readonly #secret: Uint8Array
  #tickets = new Map<number, Ticket>()
  /** The challenge of the monitor's session, which a renewal of the auth ticket answers again. */
  #challenge = 0n

  /** @param secret the secret bytes of the entity's key. It is empty if only the method `none` is used. */
  constructor(env: Pick<Env, 'clock' | 'random'>, id: string, secret: Uint8Array) {
    this.#env = env
    this.#id = id
    this.#secret = secret
  }

  /** Returns a copy for one of several concurrent handshakes. */
  copy(secret = this.#secret): Credentials {
    const copy = new Credentials(this.#env, this.#id, secret)
    copy.globalId = this.globalId
    copy.#tickets = new Map(this.#tickets)
    return copy
  }

  withMonitor(method: number): ClientAuthSteps {
    return {
      request: this.#introduction(Form.monitor),
      answer: (challenge) => {
        this.#challenge = decode(cephx.challenge, challenge).value
        return this.#keyProof()
      },
      finish: (globalId, payload) => {
        this.globalId = globalId
        this.method = method
        if (method === AuthMethod.none) return { sessionKey: undefined, connectionSecret: EMPTY_BYTES }
        const connectionSecret = this.takeTickets(payload)
        return { sessionKey: this.#ticket(EntityKind.auth).sessionKey, connectionSecret }
      },
    }
  }

  /** @throws SepiolaError EAGAIN if the monitor has not issued an OSD ticket yet. */
  withOsd(): ClientAuthSteps {
    if (this.method === AuthMethod.none) {
      const request = this.#introduction(Form.authorizer)
      return { request, answer: () => request, finish: () => ({ sessionKey: undefined, connectionSecret: EMPTY_BYTES }) }
    }
    const ticket = this.#ticket(EntityKind.osd)
    const { sessionKey } = ticket
    const nonce = this.#draw()
    const present = (claim: Input<typeof cephx.claim>): Uint8Array =>
      encode(cephx.authorizer, this.#authorizer(EntityKind.osd, ticket, { nonce, ...claim }))
    return {
      request: present({}),
      answer: (boxed) => present({ hasChallenge: true, challengePlusOne: plusOne(unbox(sessionKey, cephx.Box.challenge, boxed).value) }),
      finish(_, payload) {
        const { noncePlusOne, connectionSecret } = unbox(sessionKey, cephx.Box.claimReply, decode(bytes, payload))
        if (noncePlusOne !== plusOne(nonce)) throw new BadEncoding('the OSD has not proved that it can read the ticket')
        return { sessionKey, connectionSecret }
      },
    }
  }

  /** Makes the OSD ticket due for renewal. It remains in use until then. */
  doubtOsdTicket(): void {
    const ticket = this.#tickets.get(EntityKind.osd)
    if (ticket) this.#tickets.set(EntityKind.osd, { ...ticket, renewAtMs: Number.NEGATIVE_INFINITY })
  }

  /** Returns the request for the tickets that are missing or due, if there are any. */
  renewal(): Uint8Array | undefined {
    const due = this.method === AuthMethod.cephx ? this.#due() : 0
    if (due === 0) return undefined
    if ((due & EntityKind.auth) !== 0) return this.#keyProof()
    const authorizer = this.#authorizer(EntityKind.auth, this.#ticket(EntityKind.auth), { nonce: this.#draw() })
    return encode(cephx.ticketsRequest, { request: cephx.Request.tickets, authorizer, services: due })
  }

  /** Stores the tickets in a monitor's reply. @returns the connection secret, which only a handshake in secure mode has. */
  takeTickets(payload: Uint8Array): Uint8Array {
    const reader = new Reader(payload)
    const { request, result, tickets } = cephx.ticketsReply.read(reader)
    if (result < 0) throw new SepiolaError('EACCES', `the monitor issued no tickets: ${errorText(result)}`)
    const provedKey = request === cephx.Request.sessionKey
    this.#keep(provedKey ? this.#secret : this.#ticket(EntityKind.auth).sessionKey, tickets)
    if (!provedKey || reader.left === 0) return EMPTY_BYTES
    const { sessionKey } = this.#ticket(EntityKind.auth)
    const [secret, others] = [reader.bytes(), reader.bytes()]
    if (others.length > 0) this.#keep(sessionKey, decode(cephx.tickets, others))
    return secret.length > 0 ? unbox(sessionKey, cephx.Box.connectionSecret, decode(bytes, secret)) : EMPTY_BYTES
  }

  #keep(key: Uint8Array, { all }: Value<typeof cephx.tickets>): void {
    for (const { service, grant, isBoxed, ticket } of all) {
      const granted = unbox(key, cephx.Box.grant, grant)
      // A renewed ticket is encrypted with the session key of the ticket that it replaces.
      const plain = isBoxed ? unbox(this.#ticket(service).sessionKey, cephx.Box.ticket, ticket) : ticket
      this.#tickets.set(service, {
        sessionKey: granted.key.secret,
        ticket: decode(cephx.ticket, ownCopy(plain)),
        renewAtMs: this.#env.clock.monotonic() + msOf(granted.validity) * RENEW_AFTER,
      })
    }
  }
  #ticket(service: number): Ticket {
    const ticket = this.#tickets.get(service)
    if (!ticket) throw new SepiolaError('EAGAIN', 'the monitors have not issued a ticket for this service yet')
    return ticket
  }
  /** Returns a bit mask of EntityKind values. */
  #due(): number {
    const nowMs = this.#env.clock.monotonic()
    return SERVICES.reduce((due, service) => (nowMs >= (this.#tickets.get(service)?.renewAtMs ?? nowMs) ? due | service : due), 0)
  }
  #draw(): bigint {
    return decode(bits64, this.#env.random.bytes(8))
  }
  #introduction(form: number): Uint8Array {
    return encode(cephx.introduction, { form, kind: EntityKind.client, id: this.#id, globalId: this.globalId })
  }
  #keyProof(): Uint8Array {
    const challenge = this.#draw()
    return encode(cephx.keyProof, {
      request: cephx.Request.sessionKey,
      version: KEY_PROOF_VERSION,
      challenge,
      proof: cephx.proofOf(this.#secret, this.#challenge, challenge),
      oldTicket: this.#tickets.get(EntityKind.auth)?.ticket,
      services: this.#due() | EntityKind.auth,
    })
  }
  #authorizer(service: number, { sessionKey, ticket }: Ticket, claim: Input<typeof cephx.claim>): Input<typeof cephx.authorizer> {
    const boxed = cephx.box(sessionKey, cephx.Box.claim, { version: CLAIM_VERSION, ...claim }, this.#env.random)
    return { globalId: this.globalId, service, ticket, claim: boxed }
  }
}
