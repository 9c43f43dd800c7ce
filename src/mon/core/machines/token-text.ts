// A join token as text: `sepiola1-` and, in base64url, what proto/FORMATS.md lists. It ends with a checksum, so that a mistyped one is told from a refused one.
import { hash } from 'node:crypto'
import { SepiolaError } from '../../../base/mod.ts'

export interface Token {
  /** In hex, as are `cluster` and `pin`. */
  readonly id: string
  readonly key: Uint8Array
  readonly expiresMs: number
  /** The beginning of its fsid. */
  readonly cluster: string
  /** The SHA-256 of the authority's certificate; undefined: the cluster speaks plain TCP. */
  readonly pin: string | undefined
  readonly monHosts: readonly string[]
}

const TOKEN_PREFIX = 'sepiola1-'
const SUM_BYTES = 4
export const tokenEntity = (id: string): string => `client.join.${id}`

const sumOf = (bytes: Uint8Array): Buffer => hash('sha256', bytes, 'buffer').subarray(0, SUM_BYTES)

export function formatToken({ id, key, expiresMs, cluster, pin = '', monHosts }: Token): string {
  const seconds = Buffer.alloc(5)
  seconds.writeUIntBE(Math.floor(expiresMs / 1000), 0, 5)
  const fields = [Buffer.from(id, 'hex'), key, seconds, Buffer.from(cluster, 'hex'), Buffer.from(pin, 'hex')]
  const body = Buffer.concat([...fields.flatMap((field) => [Uint8Array.of(field.length), field]), Buffer.from(monHosts.join(','))])
  return TOKEN_PREFIX + Buffer.concat([body, sumOf(body)]).toString('base64url')
}

/** Line breaks and spaces, which a terminal or a mail has put in, do not count. @throws SepiolaError EINVAL. */
export function parseToken(given: string): Token {
  const text = given.replace(/\s/g, '')
  if (!text.startsWith(TOKEN_PREFIX)) {
    const why = /^sepiola\d+-/.test(text) ? 'is of a newer version of Sepiola' : `does not begin with '${TOKEN_PREFIX}'`
    throw new SepiolaError('EINVAL', `the token ${why}: 'sepiola machine token create' on a machine of the cluster makes one`)
  }
  const bytes = Buffer.from(text.slice(TOKEN_PREFIX.length), 'base64url')
  const body = bytes.subarray(0, -SUM_BYTES)
  const mistyped = new SepiolaError('EINVAL', 'the token is mistyped or cut short: copy it again, whole')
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
    key: Uint8Array.from(key),
    expiresMs: seconds.readUIntBE(0, 5) * 1000,
    cluster: cluster.toString('hex'),
    pin: pin.toString('hex') || undefined,
    monHosts: body.subarray(at).toString().split(','),
  }
}
