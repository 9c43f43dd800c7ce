// The text form of a join token: `sepiola1-` followed by the fields listed in proto/FORMATS.md, in base64url. A trailing checksum
// distinguishes a mistyped token from a rejected one.
import { hash } from 'node:crypto'
import { ownCopy, SepiolaError } from '../../../base/mod.ts'

/** The contents of a join token. */
export interface Token {
  /** The token's id. `id`, `cluster` and `pin` are in hex. */
  readonly id: string
  readonly key: Uint8Array
  readonly expiresMs: number
  /** A prefix of the cluster's fsid. */
  readonly cluster: string
  /** The SHA-256 of the CA certificate, or undefined if the cluster does not use TLS. */
  readonly pin: string | undefined
  readonly monHosts: readonly string[]
}

const TOKEN_PREFIX = 'sepiola1-'
const SUM_BYTES = 4
/** Returns the entity as which the holder of a join token authenticates. */
export const tokenEntity = (id: string): string => `client.join.${id}`

const sumOf = (bytes: Uint8Array): Buffer => hash('sha256', bytes, 'buffer').subarray(0, SUM_BYTES)

export function formatToken({ id, key, expiresMs, cluster, pin = '', monHosts }: Token): string {
  const seconds = Buffer.alloc(5)
  seconds.writeUIntBE(Math.floor(expiresMs / 1000), 0, 5)
  const fields = [Buffer.from(id, 'hex'), key, seconds, Buffer.from(cluster, 'hex'), Buffer.from(pin, 'hex')]
  const body = Buffer.concat([...fields.flatMap((field) => [Uint8Array.of(field.length), field]), Buffer.from(monHosts.join(','))])
  return TOKEN_PREFIX + Buffer.concat([body, sumOf(body)]).toString('base64url')
}

/**
 * Parses a join token. Whitespace is ignored, because a terminal or an email may have inserted it.
 * @throws SepiolaError EINVAL if the token is malformed.
 */
export function parseToken(given: string): Token {
  const text = given.replace(/\s/g, '')
  if (!text.startsWith(TOKEN_PREFIX)) {
    const why = /^sepiola\d+-/.test(text) ? 'was created by a newer version of Sepiola' : `does not begin with '${TOKEN_PREFIX}'`
    throw new SepiolaError('EINVAL', `the token ${why}; to create a token, run 'sepiola machine token create' on a machine in the cluster`)
  }
  const bytes = Buffer.from(text.slice(TOKEN_PREFIX.length), 'base64url')
  const body = bytes.subarray(0, -SUM_BYTES)
  const mistyped = new SepiolaError('EINVAL', 'the token is mistyped or truncated; copy the whole token again')
  if (TOKEN_PREFIX + bytes.toString('base64url') !== text || !sumOf(body).equals(bytes.subarray(-SUM_BYTES))) throw mistyped
  let at = 0
  const field = (): Buffer => {
    const from = at + 1
    at = from + (body[at] ?? 0)
    return body.subarray(from, at)
  }
  const [id, key, seconds, cluster, pin] = [field(), field(), field(), field(), field()] as const
  if (at >= body.length || seconds.length !== 5) throw mistyped
  return {
    id: id.toString('hex'),
    key: ownCopy(key),
    expiresMs: seconds.readUIntBE(0, 5) * 1000,
    cluster: cluster.toString('hex'),
    pin: pin.toString('hex') || undefined,
    monHosts: body.subarray(at).toString().split(','),
  }
}
