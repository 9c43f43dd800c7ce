// Requests as they go over the wire: signed by hand, or bytes of any kind.
import { request as httpRequest } from 'node:http'
import { connect } from 'node:net'
import { parseRequest } from '../../../src/rgw/http/request.ts'
import { canonicalRequest, formatAmzDate, sha256Hex, sign, signingKey, stringToSign } from '../../../src/s3/signature.ts'
import { credentials, type Fixture, region } from './harness.ts'

export interface Reply {
  status: number
  headers: Record<string, string | string[] | undefined>
  body: string
  code: string | undefined
}
export type SignedRequestArgs = [
  method: string,
  path: string,
  given?: {
    /** '' leaves one out. */
    headers?: Record<string, string>
    body?: Uint8Array | string
    sha256?: string
    nowMs?: number
    secret?: string
    accessKey?: string
    anonymous?: boolean
    /** Default s3; others do not say what the body hashes to. */
    service?: string
    host?: string
    /** Also signs the headers that need no signature. */
    signsAll?: boolean
    /** Signs `sha256` without sending it, as go-ceph does. */
    isHashImplied?: boolean
  },
]
/** The headers of a request that is signed by hand, so that any part of it can be wrong. */
export function headersOf(
  fixture: { readonly rgw: Pick<Fixture['rgw'], 'endpoint'> },
  ...[method, path, given = {}]: SignedRequestArgs
): Record<string, string> {
  const url = new URL(fixture.rgw.endpoint)
  const body = Buffer.from(given.body ?? '')
  const date = formatAmzDate(given.nowMs ?? Date.now())
  const headers: Record<string, string> = {
    host: given.host ?? url.host,
    ...(given.anonymous
      ? {}
      : {
          'x-amz-date': date,
          ...(given.service || given.isHashImplied ? {} : { 'x-amz-content-sha256': given.sha256 ?? sha256Hex(body) }),
        }),
    ...(method === 'GET' || method === 'HEAD' ? {} : { 'content-length': String(body.byteLength) }),
    ...given.headers,
  }
  for (const name of Object.keys(headers)) if (headers[name] === '') delete headers[name]
  if (!given.anonymous) {
    const scope = { date: date.slice(0, 8), region, service: given.service ?? 's3' }
    const head = parseRequest({ method, url: path, rawHeaders: Object.entries(headers).flat() }, ['localhost'])
    const signed = Object.keys(headers)
      .map((name) => name.toLowerCase())
      .filter((name) => given.signsAll || name === 'host' || name.startsWith('x-amz-'))
      .sort()
    const canonical = canonicalRequest(
      head,
      signed,
      headers['x-amz-content-sha256'] ?? (given.service ? sha256Hex(body) : (given.sha256 ?? '')),
    )
    const key = signingKey(given.secret ?? credentials.secretAccessKey, scope)
    const signature = sign(key, stringToSign(date, scope, canonical))
    headers['authorization'] =
      `AWS4-HMAC-SHA256 Credential=${given.accessKey ?? credentials.accessKeyId}/${scope.date}/${region}/${scope.service}/aws4_request, SignedHeaders=${signed.join(';')}, Signature=${signature}`
  }
  return headers
}

export function sendSigned(fixture: Fixture, ...[method, path, given = {}]: SignedRequestArgs): Promise<Reply> {
  const url = new URL(fixture.rgw.endpoint)
  const headers = headersOf(fixture, method, path, given)
  return new Promise((resolve, reject) => {
    const request = httpRequest({ host: url.hostname, port: url.port, method, path, headers, agent: false }, (response) => {
      const chunks: Buffer[] = []
      response.on('data', (chunk: Buffer) => chunks.push(chunk))
      response.on('end', () => {
        const text = Buffer.concat(chunks).toString()
        resolve({ status: response.statusCode ?? 0, headers: response.headers, body: text, code: /<Code>(.*?)<\/Code>/.exec(text)?.[1] })
      })
      response.on('error', reject)
    })
    request.on('error', reject)
    request.end(Buffer.from(given.body ?? ''))
  })
}

/** How many final responses are complete in what has arrived. */
function completeResponses(text: string): number {
  let count = 0
  for (let at = 0, end = text.indexOf('\r\n\r\n'); end >= 0; end = text.indexOf('\r\n\r\n', at)) {
    const head = text.slice(at, end)
    at = end + 4 + Number(/^content-length: (\d+)/im.exec(head)?.[1] ?? 0)
    if (at <= text.length && !head.startsWith('HTTP/1.1 100')) count++
  }
  return count
}

/** Writes raw bytes, and resolves with the output after the given number of responses or a close. With 0 the client closes immediately. */
export function sendRaw(fixture: Fixture, bytes: Uint8Array | string, responses = 1): Promise<string> {
  const url = new URL(fixture.rgw.endpoint)
  return new Promise((resolve) => {
    const socket = connect(Number(url.port), url.hostname)
    let text = ''
    socket.on('data', (chunk) => {
      text += chunk.toString('latin1')
      if (completeResponses(text) >= responses) socket.destroy()
    })
    socket.on('error', () => {})
    socket.on('close', () => resolve(text))
    if (responses === 0) socket.end(bytes)
    else socket.write(bytes)
  })
}

/** As `sendSigned`, without a connection: for tests that send thousands of requests. */
export async function askSigned(fixture: Fixture, ...[method, url, given = {}]: SignedRequestArgs): Promise<Reply> {
  const request = { method, url, headers: headersOf(fixture, method, url, given), body: Buffer.from(given.body ?? '') }
  const { status, headers, body } = await fixture.rgw.answer({ ...request, signal: new AbortController().signal })
  const text = Buffer.from(body).toString()
  return { status, headers, body: text, code: /<Code>(.*?)<\/Code>/.exec(text)?.[1] }
}
