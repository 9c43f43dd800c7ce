// gRPC call signatures. A call's metadata carries an HMAC, under the entity's key, of the method, the time, a nonce and the body. Pure.
// To prevent replays, a nonce is remembered for as long as its timestamp would be accepted.
import { createHash, createHmac, timingSafeEqual } from 'node:crypto'
import { type EntityName, parseEntity } from '../../base/mod.ts'

export const HEADERS = {
  entity: 'sepiola-entity',
  timestamp: 'sepiola-timestamp',
  nonce: 'sepiola-nonce',
  signature: 'sepiola-signature',
} as const

/** The maximum clock skew in either direction. */
export const WINDOW_MS = 60_000
const NONCES_MAX = 100_000

export interface SignatureHeaders {
  readonly entity: string
  /** Wall clock, ms since 1970, in decimal. */
  readonly timestamp: string
  /** 16 random bytes in hex. */
  readonly nonce: string
  /** HMAC-SHA256 in hex. */
  readonly signature: string
}

/** HMAC-SHA256(key, "sepiola grpc" LF method LF entity LF timestamp LF nonce LF hex(SHA-256(body))) in hex; method as "/sepiola.MonApi/Command". */
function signatureOf(key: Uint8Array, method: string, call: Omit<SignatureHeaders, 'signature'>, body: Uint8Array): string {
  const bodyHash = createHash('sha256').update(body).digest('hex')
  const text = ['sepiola grpc', method, call.entity, call.timestamp, call.nonce, bodyHash].join('\n')
  return createHmac('sha256', key).update(text).digest('hex')
}

export function sign(
  key: Uint8Array,
  method: string,
  entity: EntityName,
  nowMs: number,
  nonce: Uint8Array,
  body: Uint8Array,
): SignatureHeaders {
  const call = { entity, timestamp: String(Math.round(nowMs)), nonce: Buffer.from(nonce).toString('hex') }
  return { ...call, signature: signatureOf(key, method, call, body) }
}

export class SignatureChecker {
  readonly #keysOf: (name: EntityName) => readonly Uint8Array[]
  /** Maps each nonce to its expiry time, oldest first. */
  readonly #seen = new Map<string, number>()

  /** @param keysOf Returns an entity's key and its pending key. */
  constructor(keysOf: (name: EntityName) => readonly Uint8Array[]) {
    this.#keysOf = keysOf
  }

  /** Returns the authenticated entity and its key, or the reason for rejecting the call. */
  check(
    method: string,
    call: Partial<SignatureHeaders>,
    body: Uint8Array,
    nowMs: number,
  ): { name: EntityName; key: Uint8Array } | { refused: string } {
    const { entity = '', timestamp = '', nonce = '', signature = '' } = call
    const name = parseEntity(entity)?.name
    if (!name || !/^\d{1,15}$/.test(timestamp) || !/^[0-9a-f]{32}$/.test(nonce) || !/^[0-9a-f]{64}$/.test(signature)) {
      return { refused: `missing or invalid signature metadata: a call requires ${Object.values(HEADERS).join(', ')}` }
    }
    const skew = Number(timestamp) - nowMs
    if (Math.abs(skew) > WINDOW_MS)
      return {
        refused: `the timestamp differs from the monitor's clock by ${Math.round(Math.abs(skew) / 1000)} s; check the client's clock`,
      }
    const key = this.#keysOf(name).find((each) => {
      const expected = signatureOf(each, method, { entity, timestamp, nonce }, body)
      return timingSafeEqual(Buffer.from(expected, 'hex'), Buffer.from(signature, 'hex'))
    })
    // Make an unknown name take as long as a known one.
    if (!key) signatureOf(new Uint8Array(32), method, { entity, timestamp, nonce }, body)
    if (!key) return { refused: `${name}: unknown name or wrong key` }
    const refused = this.#remember(`${name} ${nonce}`, nowMs)
    return refused === undefined ? { name, key } : { refused }
  }

  /** Returns why the nonce cannot be accepted. */
  #remember(id: string, nowMs: number): string | undefined {
    for (const [old, until] of this.#seen) {
      if (until > nowMs && this.#seen.size < NONCES_MAX) break
      // Evicting a live nonce would allow a replay.
      if (until > nowMs)
        return `the monitor has accepted ${NONCES_MAX} calls within ${(2 * WINDOW_MS) / 1000} s, which is its limit; try again later`
      this.#seen.delete(old)
    }
    if (this.#seen.has(id)) return 'this call is a replay; sign the call again with a new nonce'
    this.#seen.set(id, nowMs + 2 * WINDOW_MS)
    return undefined
  }
}
