// The client side of cephx. It authenticates to a monitor, stores and renews tickets, and presents a ticket to an OSD or an MDS.
import { createCipheriv, createDecipheriv, createHmac } from 'node:crypto'
import type { Context } from '../context.ts'
import { open, seal } from './aes256k.ts'
import { In, insist, NOTHING, type Out, out } from './encoding.ts'

export const CEPHX = 2
export const Entity = { mon: 1, mds: 2, osd: 4, client: 8, mgr: 16, auth: 32 } as const
const WANTED = [Entity.mon, Entity.osd, Entity.mgr, Entity.auth]
const [GET_AUTH_TICKET, GET_SERVICE_TICKETS] = [0x100, 0x200]
const IV = Buffer.from('cephsageyudagreg')
const MAGIC = 0xff009cad8826aa55n
const NO_TICKET = out().u8(1).u64(0).bytes('').done

const Usage = { secret: 3, terms: 4, ticket: 5, authorizer: 16, challenge: 17, reply: 18 } as const
const isAes256k = (key: Uint8Array): boolean => key.length === 32

const withMagic = (fields: Out): Buffer => out().u8(1).u64(MAGIC).raw(fields.done).done
function boxAes(key: Uint8Array, fields: Out): Buffer {
  const cipher = createCipheriv('aes-128-cbc', key, IV)
  return Buffer.concat([cipher.update(withMagic(fields)), cipher.final()])
}
function decrypt(key: Uint8Array, usage: number, bytes: Buffer): Buffer {
  if (isAes256k(key)) return open(key, usage, bytes)
  const cipher = createDecipheriv('aes-128-cbc', key, IV)
  return Buffer.concat([cipher.update(bytes), cipher.final()])
}
function unbox(key: Uint8Array, usage: number, bytes: Buffer): In {
  const fields = new In(decrypt(key, usage, bytes))
  insist(fields.skip(1).big() === MAGIC, 'an encrypted payload has the wrong key')
  return fields
}

/** The payloads of one handshake. */
export interface Exchange {
  readonly request: Buffer
  more(challenge: Buffer): Buffer
  done(globalId: number, payload: In): { readonly sessionKey: Buffer; readonly secret: Buffer }
}
interface Ticket {
  readonly sessionKey: Buffer
  readonly blob: Buffer
  /** Monotonic time. Ceph uses the wall clock, so its client is locked out when that clock is set back, which no daemon can prevent. */
  readonly renewAtMs: number
}

export class Credentials {
  globalId: number
  readonly #context: Context
  readonly #key: Uint8Array
  readonly #tickets: Map<number, Ticket>
  #challenge = 0n

  /** Each monitor that is tried gets a copy of the `earlier` tickets, which reclaim the global id. */
  constructor(context: Context, earlier?: Credentials) {
    this.#context = context
    this.#key = context.key.subarray(12)
    this.globalId = earlier?.globalId ?? 0
    this.#tickets = new Map(earlier ? earlier.#tickets : [])
  }

  withMonitor(): Exchange {
    return {
      request: out().u8(10).u32(Entity.client).bytes(this.#context.id).u64(this.globalId).done,
      more: (challenge) => {
        this.#challenge = new In(challenge).skip(1).big()
        return this.#proof()
      },
      done: (globalId, payload) => {
        this.globalId = globalId
        const secret = this.take(payload)
        return { secret, sessionKey: this.#ticket(Entity.auth).sessionKey }
      },
    }
  }
  /** The ticket is presented even if it has expired. */
  withOsd(): Exchange {
    return this.withService(Entity.osd)
  }
  withService(service: number): Exchange {
    const ticket = this.#ticket(service)
    const { sessionKey } = ticket
    const nonce = this.#draw()
    return {
      request: this.#authorizer(service, ticket, nonce),
      more: (challenge) => this.#authorizer(service, ticket, nonce, unbox(sessionKey, Usage.challenge, challenge).skip(1).big()),
      done: (_, payload) => {
        const reply = unbox(sessionKey, Usage.reply, payload.bytes())
        const version = reply.u8()
        insist(reply.big() === BigInt.asUintN(64, nonce + 1n), 'a daemon did not prove that it can read the ticket')
        return { sessionKey, secret: version >= 2 ? reply.bytes() : NOTHING }
      },
    }
  }
  /** Returns the payload of an Auth message if tickets are due for renewal. A due manager ticket alone does not cause a request. */
  renewal(): Buffer | undefined {
    const due = this.#due
    if (due & Entity.auth) return this.#proof()
    if ((due & ~Entity.mgr) === 0) return undefined
    const authorizer = this.#authorizer(Entity.auth, this.#ticket(Entity.auth), this.#draw())
    return out().u16(GET_SERVICE_TICKETS).raw(authorizer).u8(1).u32(due).done
  }
  /** Stores the tickets of a monitor's reply. @returns the connection secret, if the reply has one. */
  take(answer: In): Buffer {
    const request = answer.u16()
    insist(answer.s32() === 0, 'the ticket reply carries an error')
    this.#keep(request === GET_AUTH_TICKET ? this.#key : this.#ticket(Entity.auth).sessionKey, answer)
    if (request !== GET_AUTH_TICKET || answer.left === 0) return NOTHING
    const { sessionKey } = this.#ticket(Entity.auth)
    const [secret, others] = [answer.nested(), answer.nested()]
    if (others.left > 0) this.#keep(sessionKey, others)
    return secret.left > 0 ? unbox(sessionKey, Usage.secret, secret.bytes()).bytes() : NOTHING
  }

  get #due(): number {
    const nowMs = this.#context.env.clock.monotonic()
    const wanted = this.#context.usesFiles ? [...WANTED, Entity.mds] : WANTED
    return wanted.reduce((due, service) => (nowMs >= (this.#tickets.get(service)?.renewAtMs ?? 0) ? due | service : due), 0)
  }
  #ticket(service: number): Ticket {
    const ticket = this.#tickets.get(service)
    insist(ticket, `the monitor issued no ticket for service ${service}`)
    return ticket
  }
  #draw(): bigint {
    return Buffer.from(this.#context.env.random.bytes(8)).readBigUInt64LE()
  }
  #proof(): Buffer {
    const own = this.#draw()
    const both = out().u64(this.#challenge).u64(own)
    const key = this.#key
    const words = new In(isAes256k(key) ? createHmac('sha256', key).update(both.done).digest() : out().bytes(boxAes(key, both)).done)
    let proof = 0n
    while (words.left >= 8) proof ^= words.big()
    const old = this.#tickets.get(Entity.auth)?.blob ?? NO_TICKET
    const wanted = this.#due | Entity.auth
    return out().u16(GET_AUTH_TICKET).u8(3).u64(own).u64(proof).raw(old).u32(wanted).done
  }
  #authorizer(service: number, { blob, sessionKey }: Ticket, nonce: bigint, challenge?: bigint): Buffer {
    const fields = out().u8(2).u64(nonce)
    if (challenge === undefined) fields.zeros(9)
    else fields.u8(1).u64(challenge + 1n)
    const boxed = isAes256k(sessionKey)
      ? seal(sessionKey, Usage.authorizer, Buffer.concat([this.#context.env.random.bytes(16), withMagic(fields)]))
      : boxAes(sessionKey, fields)
    return out().u8(1).u64(this.globalId).u32(service).raw(blob).bytes(boxed).done
  }
  #keep(key: Uint8Array, tickets: In): void {
    tickets.skip(1).list(() => {
      const service = tickets.u32()
      const terms = unbox(key, Usage.terms, tickets.skip(1).bytes())
      const sessionKey = terms.skip(11).raw(terms.u16())
      insist(sessionKey.length === this.#key.length, "a session key does not have the type of the entity's key")
      const [seconds, nanoseconds] = [terms.u32(), terms.u32()]
      const blob = tickets.u8() ? unbox(this.#ticket(service).sessionKey, Usage.ticket, tickets.bytes()).bytes() : tickets.bytes()
      this.#tickets.set(service, { sessionKey, blob, renewAtMs: this.#context.env.clock.monotonic() + 750 * seconds + nanoseconds / 1e6 })
    })
  }
}
