// An HTTP request as data, its bytes, and its signatures. Signing is independent of the gateway's code, and accepts any text.
import { createHmac, hash } from 'node:crypto'

export type Pairs = [name: string, value: string][]
export interface Request {
  readonly method: string
  /** Not yet percent-encoded. */
  readonly path: string
  readonly query: Pairs
  readonly headers: Pairs
  readonly body: string | Uint8Array
}
export interface Keys {
  readonly accessKey: string
  readonly secretKey: string
}

export const REGION = 'us-east-1'
export const ADMIN: Keys = { accessKey: 'FUZZADMIN', secretKey: 'fuzz/secret+key' }

/** @param line `METHOD /path?name=value&name`. */
export function request(line: string, headers: Record<string, string> = {}, body: Request['body'] = ''): Request {
  const [method = '', target = ''] = line.split(' ')
  const [path = '', search = ''] = target.split('?')
  return { method, path, query: [...new URLSearchParams(search)], headers: Object.entries(headers), body }
}

const encode = (text: string): string =>
  encodeURIComponent(text.toWellFormed()).replace(/[!'()*]/g, (char) => `%${char.charCodeAt(0).toString(16).toUpperCase()}`)
const encodePath = (path: string): string => path.split('/').map(encode).join('/')
export const encodePairs = (pairs: Pairs): string => pairs.map(([name, value]) => `${encode(name)}=${encode(value)}`).join('&')
export const headerOf = ({ headers }: Request, name: string): string | undefined => headers.find(([given]) => given === name)?.[1]
export const withHeaders = (base: Request, defaults: Record<string, string>): Request => ({
  ...base,
  headers: [...base.headers, ...Object.entries(defaults).filter(([name]) => headerOf(base, name) === undefined)],
})

/** Control characters would break the framing, which has a target of its own. */
const fieldValue = (value: string): string =>
  value
    .toWellFormed()
    .replace(/[^\t -~\x80-\u{10ffff}]/gu, '')
    .replace(/^[ \t]+/, '')
    .trimEnd()

export function bytesOf(given: Request): Buffer {
  const body = Buffer.from(given.body)
  const { method, path, query, headers } = withHeaders(given, {
    host: 'localhost',
    'content-length': `${body.length}`,
    connection: 'close',
  })
  const target = encodePath(path) + (query.length > 0 ? `?${encodePairs(query)}` : '')
  const fields = headers.map(([name, value]) => `${name}: ${fieldValue(value)}\r\n`)
  return Buffer.concat([Buffer.from(`${method} ${target} HTTP/1.1\r\n${fields.join('')}\r\n`), body])
}

export const hmac = (key: string | Uint8Array, text: string, digest = 'sha256'): Buffer => createHmac(digest, key).update(text).digest()
const byName = ([a, x]: string[], [b, y]: string[]): number => (a === b ? (x! < y! ? -1 : 1) : a! < b! ? -1 : 1)

function canonicalHeaders({ headers }: Request, isSigned: (name: string) => boolean): Pairs {
  const values = new Map<string, string[]>()
  for (const [name, value] of headers) if (isSigned(name)) values.set(name, [...(values.get(name) ?? []), fieldValue(value)])
  return [...values].map(([name, all]): [string, string] => [name, all.join(',')]).sort(byName)
}

/** Signature Version 4 at the present time. */
export class Signer {
  readonly date = new Date().toISOString().replace(/[-:]|\.\d+/g, '')
  readonly scope: string
  readonly credential: string
  readonly #key: Uint8Array | string

  constructor(keys = ADMIN, service = 's3') {
    this.scope = `${this.date.slice(0, 8)}/${REGION}/${service}/aws4_request`
    this.credential = `${keys.accessKey}/${this.scope}`
    this.#key = this.scope.split('/').reduce<Uint8Array | string>((key, part) => hmac(key, part), `AWS4${keys.secretKey}`)
  }

  sign(text: string): string {
    return hmac(this.#key, text).toString('hex')
  }
  signatureOf(algorithm: string, ...lines: string[]): string {
    return this.sign([algorithm, this.date, this.scope, ...lines].join('\n'))
  }

  inHeader(given: Request): Request {
    const bodyHash = hash('sha256', given.body)
    const own: Record<string, string> = this.scope.includes('/s3/') ? { 'x-amz-content-sha256': bodyHash } : {}
    const full = withHeaders(given, { host: 'localhost', 'x-amz-date': this.date, ...own })
    const { names, signature } = this.#signed(full, headerOf(full, 'x-amz-content-sha256') ?? bodyHash)
    return withHeaders(full, {
      authorization: `AWS4-HMAC-SHA256 Credential=${this.credential}, SignedHeaders=${names}, Signature=${signature}`,
    })
  }

  inQuery(given: Request, expires = '600'): Request {
    const full = withHeaders(given, { host: 'localhost' })
    const claim = { Algorithm: 'AWS4-HMAC-SHA256', Credential: this.credential, Date: this.date, Expires: expires }
    const query = [...full.query]
    for (const [name, value] of Object.entries({ ...claim, SignedHeaders: this.#signed(full, '').names }))
      query.push([`X-Amz-${name}`, value])
    return { ...full, query: [...query, ['X-Amz-Signature', this.#signed({ ...full, query }, 'UNSIGNED-PAYLOAD').signature]] }
  }

  #signed(full: Request, bodyHash: string): { names: string; signature: string } {
    const headers = canonicalHeaders(full, (name) => name === 'host' || name.startsWith('x-amz-'))
    const names = headers.map(([name]) => name).join(';')
    const query = full.query
      .map((pair) => pair.map(encode))
      .sort(byName)
      .map((pair) => pair.join('='))
      .join('&')
    const fields = headers.map(([name, value]) => `${name}:${value.replace(/[ \t]+/g, ' ')}\n`).join('')
    const canonical = [full.method, encodePath(full.path), query, fields, names, bodyHash].join('\n')
    return { names, signature: this.signatureOf('AWS4-HMAC-SHA256', hash('sha256', canonical)) }
  }
}

/** Signature Version 2, for a request whose parameters are all sub-resources. @param expires presigns the request. */
export function signV2(given: Request, expires?: string): Request {
  const full = expires === undefined ? withHeaders(given, { date: new Date().toUTCString() }) : given
  const fields = canonicalHeaders(full, (name) => name.startsWith('x-amz-')).map(([name, value]) => `${name}:${value}\n`)
  const search = full.query
    .toSorted(byName)
    .map(([name, value]) => (value === '' ? name : `${name}=${value}`))
    .join('&')
  const lines = [full.method, headerOf(full, 'content-md5'), headerOf(full, 'content-type'), expires ?? headerOf(full, 'date')]
  const text = `${lines.join('\n')}\n${fields.join('')}${encodePath(full.path)}${search && `?${search}`}`
  const signature = hmac(ADMIN.secretKey, text, 'sha1').toString('base64')
  if (expires === undefined) return withHeaders(full, { authorization: `AWS ${ADMIN.accessKey}:${signature}` })
  return { ...full, query: [...full.query, ['AWSAccessKeyId', ADMIN.accessKey], ['Expires', expires], ['Signature', signature]] }
}
