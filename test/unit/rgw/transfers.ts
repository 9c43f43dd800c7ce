// Every way to upload or download through the gateway, as the bytes of a request, and a client that sends them as a test decides.
// Add each new transfer path here, so that the tests interrupt it at every stage.
import { hash } from 'node:crypto'
import { once } from 'node:events'
import { connect, type Socket } from 'node:net'
import { setTimeout as sleep } from 'node:timers/promises'
import { connect as connectTls } from 'node:tls'
import { gzipSync } from 'node:zlib'
import { expect } from 'vitest'
import { setSubuser } from '../../../src/rgw/mod.ts'
import { signedForm } from '../../support/signed-form.ts'
import { credentials, type Fixture } from './harness.ts'
import { headersOf, type SignedRequestArgs, sendSigned } from './wire.ts'

export const BUCKET = 'transfers'
const SWIFT = `/swift/v1/AUTH_tester/${BUCKET}`

export interface Transfer {
  readonly head: Buffer
  readonly body: Buffer
  /** The status when nothing goes wrong. */
  readonly status: number
  /** The body of the response, where it is an object's data. */
  readonly expected?: Buffer | undefined
}
/** @param isRefused the request has credentials that are wrong or have expired. */
export type Path = (isRefused: boolean) => Transfer

/** CSV, in which no two lines are the same. */
export function csvOf(bytes: number): Buffer {
  const line = (n: number): string => `${String(n).padStart(8, '0')},${'x'.repeat(1014)}\n`
  return Buffer.from(Array.from({ length: bytes / 1024 }, (_, n) => line(n)).join(''))
}

const query = (compression: string): string =>
  '<SelectObjectContentRequest><Expression>select * from s3object</Expression><ExpressionType>SQL</ExpressionType>' +
  `<InputSerialization><CompressionType>${compression}</CompressionType><CSV/></InputSerialization>` +
  '<OutputSerialization><CSV/></OutputSerialization></SelectObjectContentRequest>'

const customerKey = Buffer.alloc(32, 7)
const SSE_S3 = { 'x-amz-server-side-encryption': 'AES256' }
export const SSE_C = {
  'x-amz-server-side-encryption-customer-algorithm': 'AES256',
  'x-amz-server-side-encryption-customer-key': customerKey.toString('base64'),
  'x-amz-server-side-encryption-customer-key-md5': hash('md5', customerKey, 'base64'),
}
const chunked = (data: Buffer): Buffer =>
  Buffer.concat([Buffer.from(`${data.length.toString(16)}\r\n`), data, Buffer.from('\r\n0\r\n\r\n')])

type Given = NonNullable<SignedRequestArgs[2]>

/** @param line the method and the path. */
export function transferOf(fixture: Fixture, status: number, line: string, given: Given, expected?: Buffer): Transfer {
  const [method = '', path = ''] = line.split(' ')
  const lines = Object.entries(headersOf(fixture, method, path, given)).map(([name, value]) => `${name}: ${value}\r\n`)
  return { head: Buffer.from(`${line} HTTP/1.1\r\n${lines.join('')}\r\n`), body: Buffer.from(given.body ?? ''), status, expected }
}

/** Stores the objects that the paths read. @param data what is uploaded and downloaded. */
export async function prepareTransfers(
  fixture: Fixture,
  data: Buffer,
): Promise<{ uploads: Record<string, Path>; downloads: Record<string, Path> }> {
  async function must(...request: SignedRequestArgs): ReturnType<typeof sendSigned> {
    const reply = await sendSigned(fixture, ...request)
    expect(reply.status, reply.body).toBeLessThan(300)
    return reply
  }
  const at = (key: string): string => `/${BUCKET}/${key}`
  const begin = async (key: string): Promise<string> =>
    `${at(key)}?uploadId=${/<UploadId>([^<]*)/.exec((await must('POST', `${at(key)}?uploads`)).body)?.[1]}`
  await must('PUT', `/${BUCKET}`)
  await must('PUT', `/${BUCKET}?website`, {
    body: '<WebsiteConfiguration><IndexDocument><Suffix>plain</Suffix></IndexDocument></WebsiteConfiguration>',
  })
  await must('PUT', at('plain'), { body: data, headers: { 'x-amz-acl': 'public-read' } })
  await must('PUT', at('sse-s3'), { body: data, headers: SSE_S3 })
  await must('PUT', at('sse-c'), { body: data, headers: SSE_C })
  await must('PUT', at('gzip'), { body: gzipSync(data, { level: 1 }) })
  const [parts, open] = [await begin('parts'), await begin('open')]
  const { etag } = (await must('PUT', `${parts}&partNumber=1`, { body: data })).headers
  const completion = `<CompleteMultipartUpload><Part><PartNumber>1</PartNumber><ETag>${etag}</ETag></Part></CompleteMultipartUpload>`
  await must('POST', parts, { body: completion })
  await setSubuser(fixture.rgw.store, 'tester', 'swift', { access: 'full', swiftKey: { secretKey: 'secret' } })
  const signIn = { anonymous: true, headers: { 'x-auth-user': 'tester:swift', 'x-auth-key': 'secret' } }
  const token = { 'x-auth-token': String((await must('GET', '/auth', signIn)).headers['x-auth-token']) }
  const half = data.length / 2
  const manifest = JSON.stringify([`0-${half - 1}`, `${half}-`].map((range) => ({ path: `${BUCKET}/plain`, range })))
  await must('PUT', `${SWIFT}/static?multipart-manifest=put`, { anonymous: true, headers: token, body: manifest })
  await must('PUT', `${SWIFT}/dynamic`, { anonymous: true, headers: { ...token, 'x-object-manifest': `${BUCKET}/plain` } })

  const s3 =
    (status: number, line: string, given: Given = {}, expected?: Buffer): Path =>
    (isRefused) =>
      transferOf(fixture, status, line, { ...given, secret: isRefused ? 'wrong' : undefined }, expected)
  const swift =
    (status: number, line: string, { headers, body }: Given = {}, expected?: Buffer): Path =>
    (isRefused) =>
      transferOf(
        fixture,
        status,
        line,
        { anonymous: true, body, headers: { ...(isRefused ? { 'x-auth-token': 'wrong' } : token), ...headers } },
        expected,
      )
  const form: Path = (isRefused) => {
    const expiration = isRefused ? '2000-01-01T00:00:00Z' : '2100-01-01T00:00:00Z'
    const fields = signedForm({ ...credentials, bucket: BUCKET }, [{ key: 'form' }], { key: 'form' }, expiration)
    const part = (name: string): string => `--edge\r\nContent-Disposition: form-data; name="${name}"\r\n\r\n`
    const before = Object.entries(fields).map(([name, value]) => `${part(name)}${value}\r\n`)
    const body = Buffer.concat([Buffer.from(before.join('') + part('file')), data, Buffer.from(`\r\n${part('submit')}Go\r\n--edge--\r\n`)])
    return transferOf(fixture, 204, `POST /${BUCKET}`, {
      anonymous: true,
      body,
      headers: { 'content-type': 'multipart/form-data; boundary=edge' },
    })
  }
  const website: Path = (isRefused) =>
    transferOf(fixture, 200, `GET /${isRefused ? 'sse-s3' : ''}`, { anonymous: true, host: `${BUCKET}.s3-website.localhost` }, data)

  const sha256 = 'UNSIGNED-PAYLOAD'
  const streamed = { 'content-length': '', 'transfer-encoding': 'chunked' }
  const decoded = { 'x-amz-decoded-content-length': String(data.length) }
  const copied = (key: string): Record<string, string> => ({ 'x-amz-copy-source': at(key) })
  // Large enough for a document to reserve memory.
  const blanks = ' '.repeat(150_000)
  const deletion = `<Delete><Object><Key>absent</Key></Object>${blanks}</Delete>`
  const uploads = {
    PUT: s3(200, `PUT ${at('put')}`, { body: data, sha256 }),
    'PUT with 100-continue': s3(200, `PUT ${at('put')}`, { body: data, sha256, headers: { expect: '100-continue' } }),
    'PUT in HTTP chunks': s3(200, `PUT ${at('put')}`, { body: chunked(data), sha256, headers: { ...streamed, ...decoded } }),
    'PUT in aws-chunked': s3(200, `PUT ${at('put')}`, {
      body: chunked(data),
      sha256: 'STREAMING-UNSIGNED-PAYLOAD-TRAILER',
      headers: decoded,
    }),
    'PUT with SSE-S3': s3(200, `PUT ${at('put')}`, { body: data, sha256, headers: SSE_S3 }),
    'PUT with SSE-C': s3(200, `PUT ${at('put')}`, { body: data, sha256, headers: SSE_C }),
    part: s3(200, `PUT ${open}&partNumber=1`, { body: data, sha256 }),
    copy: s3(200, `PUT ${at('copy')}`, { headers: copied('plain') }),
    'encrypted copy': s3(200, `PUT ${at('copy')}`, { headers: { ...copied('sse-s3'), ...SSE_C } }),
    'part copy': s3(200, `PUT ${open}&partNumber=2`, { headers: copied('parts') }),
    form,
    document: s3(200, `POST /${BUCKET}?delete`, { body: deletion, headers: { 'content-md5': hash('md5', deletion, 'base64') } }),
    'IAM call': s3(200, 'POST /', {
      body: 'Action=ListUsers&Version=2010-05-08',
      service: 'iam',
      headers: { 'content-type': 'application/x-www-form-urlencoded' },
    }),
    'Swift PUT': swift(201, `PUT ${SWIFT}/put`, { body: data }),
    'Swift PUT in chunks': swift(201, `PUT ${SWIFT}/put`, { body: chunked(data), headers: streamed }),
    'Swift manifest': swift(201, `PUT ${SWIFT}/put?multipart-manifest=put`, { body: manifest + blanks }),
    'Swift copy of a large object': swift(201, `COPY ${SWIFT}/static`, { headers: { destination: `${BUCKET}/copy` } }),
    'Swift bulk deletion': swift(200, 'POST /swift/v1/AUTH_tester?bulk-delete', { body: `${BUCKET}/absent\n${blanks}` }),
  }
  const downloads = {
    GET: s3(200, `GET ${at('plain')}`, {}, data),
    'GET of a range': s3(206, `GET ${at('plain')}`, { headers: { range: `bytes=1000-${data.length - 1001}` } }, data.subarray(1000, -1000)),
    'GET of a multipart object': s3(200, `GET ${at('parts')}`, {}, data),
    'GET with SSE-S3': s3(200, `GET ${at('sse-s3')}`, {}, data),
    'GET with SSE-C': s3(200, `GET ${at('sse-c')}`, { headers: SSE_C }, data),
    website,
    Select: s3(200, `POST ${at('plain')}?select&select-type=2`, { body: query('NONE') }),
    'Select in GZIP': s3(200, `POST ${at('gzip')}?select&select-type=2`, { body: query('GZIP') }),
    listing: s3(200, `GET /${BUCKET}?list-type=2`),
    'Swift GET': swift(200, `GET ${SWIFT}/plain`, {}, data),
    'Swift GET of several ranges': swift(206, `GET ${SWIFT}/sse-s3`, { headers: { range: `bytes=0-${half - 1},${half}-` } }),
    'Swift static large object': swift(200, `GET ${SWIFT}/static`, {}, data),
    'Swift dynamic large object': swift(200, `GET ${SWIFT}/dynamic`, {}, data),
    'Swift listing': swift(200, `GET ${SWIFT}?format=json`),
  }
  return { uploads, downloads }
}

/** One connection, which reads nothing until `response` is called. */
export class RawClient {
  readonly socket: Socket
  readonly #closed: Promise<unknown>

  /** @param ca for a gateway that speaks TLS. */
  constructor({ rgw }: Fixture, ca?: string) {
    const to = { host: '127.0.0.1', port: Number(new URL(rgw.endpoint).port) }
    this.socket = ca === undefined ? connect(to) : connectTls({ ...to, ca })
    this.socket.on('error', () => {}).pause()
    this.#closed = new Promise((resolve) => this.socket.on('close', resolve))
  }

  /** Sends a transfer, or its first bytes. The gateway closes the connection after its response. */
  async send({ head, body }: Transfer, bodyBytes = body.length): Promise<void> {
    if (this.socket.connecting) await once(this.socket, 'connect')
    this.socket.write(Buffer.concat([head.subarray(0, -2), Buffer.from('connection: close\r\n\r\n'), body.subarray(0, bodyBytes)]))
  }

  /** All that arrives until the connection closes. The status is NaN if nothing does. */
  async response(): Promise<{ status: number; body: Buffer }> {
    const chunks: Buffer[] = []
    this.socket.on('data', (chunk: Buffer) => chunks.push(chunk)).resume()
    await this.#closed
    const all = Buffer.concat(chunks)
    const final = all.toString('latin1', 9, 12) === '100' ? all.subarray(all.indexOf('\r\n\r\n') + 4) : all
    return { status: Number.parseInt(final.toString('latin1', 9, 12), 10), body: final.subarray(final.indexOf('\r\n\r\n') + 4) }
  }
}

export async function perform(fixture: Fixture, transfer: Transfer): ReturnType<RawClient['response']> {
  const client = new RawClient(fixture)
  await client.send(transfer)
  return client.response()
}

/** Much cheaper than `expect.poll`, which makes an error for each attempt. */
export async function until(condition: () => boolean, what: string): Promise<void> {
  for (let attempts = 0; !condition(); attempts++) {
    if (attempts === 10_000) throw new Error(`timed out waiting until ${what}`)
    await sleep(2)
  }
}

/** Waits until no request is active, and the memory budget has no reservation, waiter or watched client left. */
export const untilIdle = ({ rgw }: Fixture, what: string): Promise<void> =>
  until(() => rgw.counters.dump().qactive === 0 && rgw.store.memory.isIdle, `everything is released after ${what}`)
