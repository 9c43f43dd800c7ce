// Creates a cluster's own certificate authority and its daemons' certificates: X.509 version 3 with ECDSA over P-256 (RFC 5280, RFC 5480).
// The DER is encoded here because Node cannot create certificates, and the libraries that can would add about twenty packages.
import {
  createHash,
  createPrivateKey,
  createPublicKey,
  generateKeyPairSync,
  type KeyObject,
  randomBytes,
  sign,
  X509Certificate,
} from 'node:crypto'
import { isIP } from 'node:net'
import { SepiolaError, unlessMalformed } from '../base/mod.ts'

export interface TlsFiles {
  /** All three are PEM. */
  readonly ca: string
  readonly cert: string
  readonly key: string
}

const YEARS_VALID = 10
/** Certificates are backdated by this much, because the clocks of the cluster's machines may be behind. */
const BACKDATE_MS = 86_400_000

// --- DER ---
function der(tag: number, ...parts: readonly Uint8Array[]): Buffer {
  const body = Buffer.concat(parts)
  if (body.length < 0x80) return Buffer.concat([Buffer.of(tag, body.length), body])
  const length: number[] = []
  for (let n = body.length; n > 0; n = Math.floor(n / 256)) length.unshift(n % 256)
  return Buffer.concat([Buffer.of(tag, 0x80 | length.length, ...length), body])
}
const sequence = (...parts: readonly Uint8Array[]): Buffer => der(0x30, ...parts)
const explicit = (n: number, ...parts: readonly Uint8Array[]): Buffer => der(0xa0 | n, ...parts)
const octets = (...parts: readonly Uint8Array[]): Buffer => der(0x04, ...parts)
const bits = (bytes: Uint8Array, unused = 0): Buffer => der(0x03, Buffer.of(unused), bytes)
const yes = der(0x01, Buffer.of(0xff))
function oid(text: string): Buffer {
  const [first = 0, second = 0, ...rest] = text.split('.').map(Number)
  const bytes = [first * 40 + second]
  for (const part of rest) {
    const groups = [part % 128]
    for (let n = Math.floor(part / 128); n > 0; n = Math.floor(n / 128)) groups.unshift(128 | (n % 128))
    bytes.push(...groups)
  }
  return der(0x06, Buffer.from(bytes))
}
/** Encodes a time as UTCTime before 2050, and as GeneralizedTime from then on. */
function time(ms: number): Buffer {
  const digits = new Date(ms).toISOString().replace(/[-:T]|\.\d+/g, '')
  return digits < '2050' ? der(0x17, Buffer.from(digits.slice(2), 'latin1')) : der(0x18, Buffer.from(digits, 'latin1'))
}
const commonName = (name: string): Buffer => sequence(der(0x31, sequence(oid('2.5.4.3'), der(0x0c, Buffer.from(name, 'utf8')))))
const ECDSA_SHA256 = sequence(oid('1.2.840.10045.4.3.2'))
const extension = (id: string, critical: boolean, value: Uint8Array): Buffer => sequence(oid(id), ...(critical ? [yes] : []), octets(value))

/** The SHA-1 of the key's bits (RFC 5280 4.2.1.2). */
function keyId(key: KeyObject): Buffer {
  const spki = key.export({ type: 'spki', format: 'der' })
  return createHash('sha1').update(spki.subarray(-65)).digest()
}
function addressBytes(host: string): Buffer {
  if (isIP(host) === 4) return Buffer.from(host.split('.').map(Number))
  const { hostname } = new URL(`http://[${host}]/`) // the shortest form: at most one "::"
  const [head = '', tail] = hostname.slice(1, -1).split('::')
  const groups = (text: string): string[] => (text === '' ? [] : text.split(':'))
  const [a, b] = [groups(head), groups(tail ?? '')]
  const all = tail === undefined ? a : [...a, ...Array<string>(8 - a.length - b.length).fill('0'), ...b]
  return Buffer.concat(all.map((g) => Buffer.from(g.padStart(4, '0'), 'hex')))
}
const alternativeName = (host: string): Buffer =>
  isIP(host) === 0 ? der(0x82, Buffer.from(host, 'latin1')) : der(0x87, addressBytes(host))

interface Subject {
  readonly name: string
  readonly publicKey: KeyObject
  readonly issuer: string
  readonly issuerKey: { readonly publicKey: KeyObject; readonly privateKey: KeyObject }
  /** Absent for a certificate authority. */
  readonly hosts?: readonly string[]
}
function certificate({ name, publicKey, issuer, issuerKey, hosts }: Subject): string {
  const now = Date.now()
  const extensions = [
    extension('2.5.29.19', true, hosts ? sequence() : sequence(yes, der(0x02, Buffer.of(0)))),
    // digitalSignature, or keyCertSign and cRLSign
    extension('2.5.29.15', true, hosts ? bits(Buffer.of(0x80), 7) : bits(Buffer.of(0x06), 1)),
    extension('2.5.29.14', false, octets(keyId(publicKey))),
    extension('2.5.29.35', false, sequence(der(0x80, keyId(issuerKey.publicKey)))),
    ...(hosts
      ? [
          extension('2.5.29.37', false, sequence(oid('1.3.6.1.5.5.7.3.1'), oid('1.3.6.1.5.5.7.3.2'))),
          extension('2.5.29.17', false, sequence(...hosts.map(alternativeName))),
        ]
      : []),
  ]
  const serial = randomBytes(16)
  serial[0] = ((serial[0] as number) & 0x7f) | 0x40 // positive, of full length
  const toSign = sequence(
    explicit(0, der(0x02, Buffer.of(2))),
    der(0x02, serial),
    ECDSA_SHA256,
    commonName(issuer),
    sequence(time(now - BACKDATE_MS), time(now + YEARS_VALID * 365.25 * 86_400_000)),
    commonName(name),
    publicKey.export({ type: 'spki', format: 'der' }),
    explicit(3, sequence(...extensions)),
  )
  return pemOf(sequence(toSign, ECDSA_SHA256, bits(sign('sha256', toSign, issuerKey.privateKey))))
}

export function pemOf(certificate: Buffer): string {
  const lines = certificate.toString('base64').replace(/(.{64})(?=.)/g, '$1\n')
  return `-----BEGIN CERTIFICATE-----\n${lines}\n-----END CERTIFICATE-----\n`
}
/** Returns the SHA-256 of the first certificate, in hex. */
export const pinOf = (pem: string): string => createHash('sha256').update(new X509Certificate(pem).raw).digest('hex')

/** A CA certificate and its private key, both PEM. */
export interface Authority {
  readonly ca: string
  readonly key: string
}
const pairOf = (pem: string): Subject['issuerKey'] => ({ privateKey: createPrivateKey(pem), publicKey: createPublicKey(pem) })
const issuerOf = (ca: string): string => new X509Certificate(ca).subject.replace(/^CN=/, '')

export const newPrivateKey = (): string =>
  generateKeyPairSync('ec', { namedCurve: 'P-256' }).privateKey.export({ type: 'pkcs8', format: 'pem' }) as string

export function makeAuthority(name: string): Authority {
  const key = newPrivateKey()
  const issuer = `Sepiola ${name}`
  return { ca: certificate({ name: issuer, publicKey: createPublicKey(key), issuer, issuerKey: pairOf(key) }), key }
}
/** Whether the CA was created by `makeAuthority(name)`. */
export const isMadeFor = (name: string, ca: string): boolean => issuerOf(ca) === `Sepiola ${name}`

/** Issues a certificate for daemons on these hosts. @param key a public or private P-256 key. @throws SepiolaError EINVAL. */
export function certify(authority: Authority, key: string, hosts: readonly string[]): string {
  const publicKey = unlessMalformed(() => createPublicKey(key))
  if (publicKey?.asymmetricKeyDetails?.namedCurve !== 'prime256v1')
    throw new SepiolaError('EINVAL', 'cannot issue a certificate: the given key is not a P-256 key')
  const issuer = { issuer: issuerOf(authority.ca), issuerKey: pairOf(authority.key) }
  return certificate({ name: 'Sepiola daemon', publicKey, ...issuer, hosts: [...new Set(hosts)] })
}
/** Issues a certificate with a new key. */
export function issue(authority: Authority, hosts: readonly string[]): TlsFiles {
  const key = newPrivateKey()
  return { ca: authority.ca, cert: certify(authority, key, hosts), key }
}

export function isFor(cert: string, host: string): boolean {
  const read = new X509Certificate(cert)
  return (isIP(host) ? read.checkIP(host) : read.checkHost(host)) !== undefined
}

/**
 * Returns the topmost certificate of `ca` in the chain of `cert`, or undefined if `ca` did not sign it. Both may contain several
 * certificates.
 */
export function anchorOf({ ca, cert }: Pick<TlsFiles, 'ca' | 'cert'>): string | undefined {
  const all = (pems: string): X509Certificate[] =>
    (pems.match(/-----BEGIN CERTIFICATE-----[^-]+-----END CERTIFICATE-----/g) ?? []).map((pem) => new X509Certificate(pem))
  const [trusted, [leaf, ...between]] = [all(ca), all(cert)]
  const way: X509Certificate[] = []
  for (let at = leaf; at && !way.includes(at); ) {
    const signed = at
    way.push(signed)
    at = [...trusted, ...between].find((one) => signed.checkIssued(one) && signed.verify(one.publicKey))
  }
  return way.findLast((one) => trusted.some(({ raw }) => raw.equals(one.raw)))?.toString()
}

/** Validates certificate files supplied by a user. @throws SepiolaError EINVAL. */
export function checkCertificates({ ca, cert, key }: TlsFiles): void {
  const read = <T>(what: string, make: () => T): T => {
    try {
      return make()
    } catch (cause) {
      throw new SepiolaError('EINVAL', `cannot load the TLS ${what}: ${(cause as Error).message}`, { cause })
    }
  }
  const leaf = read('certificate', () => new X509Certificate(cert))
  read('CA certificate', () => new X509Certificate(ca))
  const secret = read('private key', () => createPrivateKey(key))
  if (!leaf.checkPrivateKey(secret))
    throw new SepiolaError(
      'EINVAL',
      'the TLS private key does not match the certificate: check that both files belong to the same key pair',
    )
  if (Date.parse(leaf.validTo) < Date.now())
    throw new SepiolaError('EINVAL', `the TLS certificate expired on ${leaf.validTo}: provide a current certificate`)
  read('certificate and key', () => process.getBuiltinModule('node:tls').createSecureContext({ ca, cert, key }))
}
