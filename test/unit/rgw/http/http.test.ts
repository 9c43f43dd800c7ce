// The HTTP server: addressing, AWS's error codes and statuses, every form of body, and misbehaving clients.
import { createHash, createHmac, randomBytes } from 'node:crypto'
import { request as httpRequest } from 'node:http'
import { CreateBucketCommand, GetObjectCommand, HeadObjectCommand, PutObjectCommand } from '@aws-sdk/client-s3'
import { getSignedUrl } from '@aws-sdk/s3-request-presigner'
import { Client as MinioClient } from 'minio'
import { afterAll, beforeAll, describe, expect, onTestFinished, test } from 'vitest'
import { sha256Hex } from '../../../../src/s3/signature.ts'
import { MemoryRados } from '../../../support/memory-ioctx.ts'
import { credentials, type Fixture, region, startFixture } from '../harness.ts'
import { type Reply, type SignedRequestArgs, sendRaw, sendSigned } from '../wire.ts'

let fixture: Fixture
const Bucket = 'http-bucket'
beforeAll(async () => {
  fixture = await startFixture()
  await fixture.s3.send(new CreateBucketCommand({ Bucket }))
  await fixture.s3.send(new PutObjectCommand({ Bucket, Key: 'k', Body: 'hello' }))
})
afterAll(() => fixture.stop())

const send = (...args: SignedRequestArgs): Promise<Reply> => sendSigned(fixture, ...args)
const answer = async (...args: SignedRequestArgs): Promise<[number, string | undefined]> => {
  const { status, code } = await send(...args)
  return [status, code]
}
const raw = (bytes: Uint8Array | string, responses?: number): Promise<string> => sendRaw(fixture, bytes, responses)

/** As the SDK for Python signs by default for endpoints like this one. */
function urlV2(method: string, key: string, expires: number, metadata: Record<string, string> = {}): string {
  const signed = Object.entries(metadata).map(([name, value]) => `${name}:${value}\n`)
  const text = `${method}\n\n\n${expires}\n${signed.join('')}/${Bucket}/${key}`
  const Signature = createHmac('sha1', credentials.secretAccessKey).update(text).digest('base64')
  const query = new URLSearchParams({ AWSAccessKeyId: credentials.accessKeyId, Expires: String(expires), Signature, ...metadata })
  return `${fixture.rgw.endpoint}/${Bucket}/${key}?${query}`
}

describe('addressing', () => {
  test('by path and by host', async () => {
    expect((await send('GET', `/${Bucket}/k`)).body).toBe('hello')
    expect((await send('GET', '/k', { host: `${Bucket}.localhost:9000` })).body).toBe('hello')
    const uploadParts = async (host: string, path: string): Promise<string> => {
      const id = /<UploadId>([^<]*)/.exec((await send('POST', `${path}?uploads`, { host })).body)?.[1] ?? ''
      const part = await send('PUT', `${path}?partNumber=1&uploadId=${id}`, { host, body: 'x' })
      const body = `<CompleteMultipartUpload><Part><PartNumber>1</PartNumber><ETag>${part.headers['etag']}</ETag></Part></CompleteMultipartUpload>`
      return /<Location>([^<]*)/.exec((await send('POST', `${path}?uploadId=${id}`, { host, body })).body)?.[1] ?? ''
    }
    expect(await uploadParts(`${Bucket}.localhost:9000`, '/dir/a%20b')).toBe(`http://${Bucket}.localhost:9000/dir/a%20b`)
    expect(await uploadParts('localhost', `/${Bucket}/c`)).toBe(`http://localhost/${Bucket}/c`)
    for (const path of ['dir/a%20b', 'c']) await send('DELETE', `/${Bucket}/${path}`)
    expect((await send('GET', '/?list-type=2', { host: `${Bucket}.localhost` })).body).toContain('<Key>k</Key>')
    const url = await getSignedUrl(fixture.s3, new GetObjectCommand({ Bucket, Key: 'k' }), { expiresIn: 60 })
    expect(await (await fetch(url)).text()).toBe('hello')
    expect((await fetch(url.replace('X-Amz-Expires=60', 'X-Amz-Expires=61'))).status).toBe(403)
    const upload = await getSignedUrl(fixture.s3, new PutObjectCommand({ Bucket, Key: 'presigned' }), { expiresIn: 60 })
    expect((await fetch(upload, { method: 'PUT', body: 'by url' })).status).toBe(200)
    expect((await send('GET', `/${Bucket}/presigned`)).body).toBe('by url')
  })
  test('metadata in signed URLs', async () => {
    const metadata = async (Key: string) => (await fixture.s3.send(new HeadObjectCommand({ Bucket, Key }))).Metadata
    const put = new PutObjectCommand({ Bucket, Key: 'signed', Metadata: { colour: 'dark green' }, ContentType: 'text/x-ignored' })
    const url = await getSignedUrl(fixture.s3, put, { expiresIn: 60 })
    expect(url).toContain('x-amz-meta-colour=dark%20green')
    expect((await fetch(url, { method: 'PUT', body: 'x' })).status).toBe(200)
    expect(await metadata('signed')).toEqual({ colour: 'dark green' })
    expect((await fetch(url.replace('green', 'red'), { method: 'PUT', body: 'x' })).status).toBe(403)
    const old = urlV2('PUT', 'signed-2', Math.floor(Date.now() / 1000) + 60, { 'x-amz-meta-a': '1', 'x-amz-meta-b': 'two words' })
    expect((await fetch(old, { method: 'PUT', body: Buffer.from('x') })).status).toBe(200)
    expect(await metadata('signed-2')).toEqual({ a: '1', b: 'two words' })
    // Some uploaders repeat them.
    expect((await fetch(old, { method: 'PUT', body: Buffer.from('x'), headers: { 'x-amz-meta-a': '1' } })).status).toBe(200)
    expect((await fetch(old, { method: 'PUT', body: Buffer.from('x'), headers: { 'x-amz-meta-a': '2' } })).status).toBe(403)
  })
  test('presigned URLs of version 2', async () => {
    const url = (expires: number): string => urlV2('GET', 'k', expires)
    const soon = Math.floor(Date.now() / 1000) + 60
    expect(await (await fetch(url(soon))).text()).toBe('hello')
    expect((await fetch(url(soon).replace('Signature=', 'Signature=A'))).status).toBe(403)
    expect(await (await fetch(url(soon - 120))).text()).toContain('Request has expired')
  })
})

describe('refusals', () => {
  test('keys, times, signatures', async () => {
    const path = `/${Bucket}/k`
    expect(await answer('GET', path, { anonymous: true })).toEqual([403, 'AccessDenied'])
    expect(await answer('GET', path, { accessKey: 'UNKNOWN' })).toEqual([403, 'InvalidAccessKeyId'])
    expect(await answer('GET', path, { secret: 'wrong' })).toEqual([403, 'SignatureDoesNotMatch'])
    expect(await answer('GET', path, { nowMs: Date.now() - 3_600_000 })).toEqual([403, 'RequestTimeTooSkewed'])
    expect(await answer('GET', path, { anonymous: true, headers: { authorization: 'AWS4-OTHER a' } })).toEqual([400, 'InvalidRequest'])
    expect(await answer('GET', path, { anonymous: true, headers: { authorization: 'AWS a:b' } })).toEqual([403, 'AccessDenied'])
    const old = { authorization: 'AWS a:b', date: new Date().toUTCString() }
    expect(await answer('GET', path, { anonymous: true, headers: old })).toEqual([403, 'InvalidAccessKeyId'])
    const late = { ...old, date: new Date(Date.now() - 3_600_000).toUTCString() }
    expect(await answer('GET', path, { anonymous: true, headers: late })).toEqual([403, 'RequestTimeTooSkewed'])
    const head = await send('HEAD', path, { secret: 'wrong' })
    expect([head.status, head.body]).toEqual([403, ''])
    expect(head.headers['x-amz-request-id']).toMatch(/^[0-9A-F]{16}$/)
  })
  test('bodies', async () => {
    const path = `/${Bucket}/bad`
    expect(await answer('PUT', path, { body: 'abc', sha256: sha256Hex('abd') })).toEqual([400, 'XAmzContentSHA256Mismatch'])
    expect(
      await answer('PUT', path, { body: 'abc', headers: { 'content-md5': createHash('md5').update('abd').digest('base64') } }),
    ).toEqual([400, 'BadDigest'])
    expect(await answer('PUT', path, { body: 'abc', headers: { 'content-md5': 'nonsense' } })).toEqual([400, 'InvalidDigest'])
    expect(await answer('PUT', path, { body: 'abc', headers: { 'x-amz-checksum-crc32': 'AAAAAA==' } })).toEqual([400, 'BadDigest'])
    expect(await answer('PUT', path, { body: 'abc', headers: { 'x-amz-checksum-crc32': 'AAAA' } })).toEqual([400, 'InvalidRequest'])
    expect(await answer('PUT', path, { headers: { 'content-length': String(6 * 2 ** 30), expect: '100-continue' } })).toEqual([
      400,
      'EntityTooLarge',
    ])
    expect(await answer('GET', path)).toEqual([404, 'NoSuchKey'])
    expect(
      await answer('POST', `/${Bucket}?delete`, {
        body: '<Delete><Object>',
        headers: { 'content-md5': createHash('md5').update('<Delete><Object>').digest('base64') },
      }),
    ).toEqual([400, 'MalformedXML'])
    expect(await answer('POST', `/${Bucket}?delete`, { body: '<Delete><Object><Key>k</Key></Object></Delete>' })).toEqual([
      400,
      'InvalidRequest',
    ])
    const entities = '<!DOCTYPE a [<!ENTITY x "y">]><Delete><Object><Key>&x;</Key></Object></Delete>'
    expect(
      await answer('POST', `/${Bucket}?delete`, {
        body: entities,
        headers: { 'content-md5': createHash('md5').update(entities).digest('base64') },
      }),
    ).toEqual([400, 'MalformedXML'])
  })
  test('operations and features that are not there', async () => {
    expect(await answer('PUT', `/${Bucket}?abac`, { body: '<x/>' })).toEqual([501, 'NotImplemented'])
    expect(await answer('GET', `/${Bucket}/k?annotation`)).toEqual([501, 'NotImplemented'])
    expect(await answer('PATCH', `/${Bucket}/k`)).toEqual([405, 'MethodNotAllowed'])
    expect(await answer('PUT', `/${Bucket}/k2`, { headers: { 'x-amz-write-offset-bytes': '0' } })).toEqual([501, 'NotImplemented'])
    expect(await answer('PUT', `/${Bucket}/k2`, { headers: { 'x-amz-acl': 'public' } })).toEqual([400, 'InvalidArgument'])
    expect(await answer('PUT', `/${Bucket}/k2`, { headers: { 'x-amz-meta-big': 'x'.repeat(2049) } })).toEqual([400, 'MetadataTooLarge'])
  })
  test('names that are not UTF-8, which are never taken for others', async () => {
    for (const path of ['%ff', '%zz', 'k%ed%a0%80', '?prefix=%ff', '?list-type=2&start-after=%c3'])
      expect(await raw(`GET /${Bucket}/${path} HTTP/1.1\r\nHost: x\r\n\r\n`), path).toContain('InvalidURI')
    expect(await raw(Buffer.from(`GET /${Bucket}/\xff HTTP/1.1\r\nHost: x\r\n\r\n`, 'latin1'))).toMatch(/^HTTP\/1\.1 400 /)
    const copy = (source: string) => answer('PUT', `/${Bucket}/copy`, { headers: { 'x-amz-copy-source': source } })
    expect(await copy(`${Bucket}/%ff`)).toEqual([400, 'InvalidArgument'])
    const bare = `PUT /${Bucket}/copy HTTP/1.1\r\nHost: x\r\nx-amz-copy-source: ${Bucket}/\xff\r\n\r\n`
    expect(await raw(Buffer.from(bare, 'latin1'))).toContain('InvalidArgument')
    const body = '<Delete><Object><Key>&#xD800;</Key></Object></Delete>'
    const headers = { 'content-md5': createHash('md5').update(body).digest('base64') }
    expect(await answer('POST', `/${Bucket}?delete`, { body, headers })).toEqual([400, 'MalformedXML'])
  })
})

describe('misbehaviour', () => {
  test('any byte stream gets an error on its own connection', async () => {
    expect(await raw('NONSENSE\r\n\r\n')).toMatch(/^HTTP\/1\.1 400 /)
    expect(await raw(`GET / HTTP/1.1\r\nHost: x\r\nx: ${'y'.repeat(70_000)}\r\n\r\n`)).toMatch(/^HTTP\/1\.1 400 /)
    expect(await raw('CONNECT x:1 HTTP/1.1\r\nHost: x\r\n\r\n')).not.toContain('200')
    expect(await raw('GET / HTTP/1.1\r\nHost: x\r\nConnection: Upgrade\r\nUpgrade: websocket\r\n\r\n')).toContain('ListAllMyBucketsResult')
    expect(await raw('GET * HTTP/1.1\r\nHost: x\r\n\r\n')).toContain('InvalidURI')
    expect(await raw('GET / HTTP/1.1\r\n\r\n')).toContain('<ID>anonymous</ID>')
    for (let round = 0; round < 6; round++) {
      await Promise.all(
        Array.from({ length: 50 }, (_, n) => {
          const noise = randomBytes(1 + ((n * 37) % 600))
          return raw(
            n % 2 === 0 ? noise : Buffer.concat([Buffer.from(`PUT /${Bucket}/k HTTP/1.1\r\nHost: x\r\nContent-Length: 100\r\n`), noise]),
            0,
          )
        }),
      )
    }
    expect((await send('GET', `/${Bucket}/k`)).body).toBe('hello')
  })
  test('an unwanted body does not cost the response, and a body that never arrives does not block the gateway', async () => {
    expect(await answer('PUT', '/no-such-bucket/k', { body: randomBytes(3 << 20) })).toEqual([404, 'NoSuchBucket'])
    expect(await answer('PUT', `/${Bucket}/k`, { body: randomBytes(3 << 20), secret: 'wrong' })).toEqual([403, 'SignatureDoesNotMatch'])
    const impatient = await startFixture({ rados: fixture.rados.another(), limits: { idleMs: 10 } })
    onTestFinished(() => impatient.stop())
    const url = new URL(await getSignedUrl(impatient.s3, new PutObjectCommand({ Bucket, Key: 'slow' }), { expiresIn: 60 }))
    const reply = await sendRaw(
      impatient,
      `PUT ${url.pathname}${url.search} HTTP/1.1\r\nHost: ${url.host}\r\nContent-Length: 10\r\n\r\nabc`,
    )
    expect(reply).toContain('RequestTimeout')
    expect(await answer('GET', `/${Bucket}/slow`)).toEqual([404, 'NoSuchKey'])
  })
  test('Expect: 100-continue is answered when the body is wanted, and not when it is not', async () => {
    const url = new URL(await getSignedUrl(fixture.s3, new PutObjectCommand({ Bucket, Key: 'expected' }), { expiresIn: 60 }))
    const head = (path: string) => `PUT ${path} HTTP/1.1\r\nHost: ${url.host}\r\nContent-Length: 3\r\nExpect: 100-continue\r\n\r\n`
    expect(await raw(`${head(url.pathname + url.search)}abc`)).toMatch(/^HTTP\/1\.1 100 Continue\r\n\r\nHTTP\/1\.1 200 OK/)
    const refused = await raw(head(url.pathname))
    expect(refused).toMatch(/^HTTP\/1\.1 403/)
    expect(refused.toLowerCase()).toContain('connection: close')
  })
  test('requests on one connection are served in their order', async () => {
    const put = new URL(await getSignedUrl(fixture.s3, new PutObjectCommand({ Bucket, Key: 'pipelined' }), { expiresIn: 60 }))
    const get = new URL(await getSignedUrl(fixture.s3, new GetObjectCommand({ Bucket, Key: 'pipelined' }), { expiresIn: 60 }))
    const line = (method: string, url: URL) => `${method} ${url.pathname}${url.search} HTTP/1.1\r\nHost: ${url.host}\r\n`
    const wrote = ['1', '2', '3'].map((text) => `${line('PUT', put)}Content-Length: 1\r\n\r\n${text}${line('GET', get)}\r\n`)
    const answers = await raw(wrote.join(''), 6)
    expect(answers.match(/\r\n\r\n[123](?=HTTP|$)/g)?.map((end) => end.at(-1))).toEqual(['1', '2', '3'])
  })
  test('a slow copy shows signs of life', async () => {
    const rados = fixture.rados.another()
    const slow = await startFixture({ rados, limits: { patienceMs: 2 } })
    onTestFinished(() => slow.stop())
    // Timers fire in the order of their deadlines, so the first sign of life precedes the first operation.
    rados.delay = () => new Promise((resolve) => setTimeout(resolve, 10))
    const copy = (headers = {}) =>
      sendSigned(slow, 'PUT', `/${Bucket}/copied`, { headers: { 'x-amz-copy-source': `/${Bucket}/k`, ...headers } })
    const reply = await copy()
    expect([reply.status, reply.headers['transfer-encoding']]).toEqual([200, 'chunked'])
    expect(reply.body).toMatch(/^<\?xml[^>]*\?>\n *<CopyObjectResult/)
    expect((await copy({ 'x-amz-copy-source-if-match': '"x"' })).code).toBe('PreconditionFailed')
  })
})

test('the minio client', async () => {
  const { hostname, port } = new URL(fixture.rgw.endpoint)
  const minio = new MinioClient({
    endPoint: hostname,
    port: Number(port),
    useSSL: false,
    accessKey: credentials.accessKeyId,
    secretKey: credentials.secretAccessKey,
    region,
  })
  await minio.makeBucket('minio-bucket')
  const data = randomBytes(7 << 20)
  await minio.putObject('minio-bucket', 'dir/a b', data, data.byteLength, { 'X-Amz-Meta-Test': 'yes' })
  const stat = await minio.statObject('minio-bucket', 'dir/a b')
  expect([stat.size, stat.metaData['test']]).toEqual([data.byteLength, 'yes'])
  const chunks: Uint8Array[] = []
  for await (const chunk of await minio.getObject('minio-bucket', 'dir/a b')) chunks.push(chunk as Uint8Array)
  expect(Buffer.concat(chunks).equals(data)).toBe(true)
  const names: string[] = []
  for await (const item of minio.listObjectsV2('minio-bucket', '', false)) names.push((item as { prefix?: string }).prefix ?? '')
  expect(names).toEqual(['dir/'])
  await minio.removeObjects('minio-bucket', ['dir/a b'])
  await minio.removeBucket('minio-bucket')
  expect(await minio.bucketExists('minio-bucket')).toBe(false)
})

test('the download equals the upload, although its memory is released during the transfer', async () => {
  for (const size of [40_000, 5_000_000, 9_000_000]) {
    const Body = randomBytes(size)
    await fixture.s3.send(new PutObjectCommand({ Bucket, Key: 'large', Body }))
    for (const [from, to] of [
      [0, size],
      [1000, size - 1],
      [Math.floor(size / 2), size],
    ] as const) {
      const got = await fixture.s3.send(new GetObjectCommand({ Bucket, Key: 'large', Range: `bytes=${from}-${to - 1}` }))
      expect(Buffer.compare((await got.Body?.transformToByteArray()) ?? Buffer.alloc(0), Body.subarray(from, to))).toBe(0)
    }
  }
})

test('an object of 160 MiB up and down in constant memory', async () => {
  const rados = new MemoryRados()
  rados.discard = (pool, oid) => pool === 'default.rgw.buckets.data' && oid.includes('__shadow_')
  const streaming = await startFixture({ rados })
  try {
    await streaming.s3.send(new CreateBucketCommand({ Bucket }))
    const url = new URL(await getSignedUrl(streaming.s3, new PutObjectCommand({ Bucket, Key: 'big' }), { expiresIn: 600 }))
    const total = 160 << 20
    const piece = Buffer.alloc(1 << 20)
    const status = await new Promise<number>((resolve, reject) => {
      const request = httpRequest(url, { method: 'PUT', headers: { 'content-length': total } }, (response) => {
        response.resume()
        response.on('end', () => resolve(response.statusCode ?? 0))
      })
      request.on('error', reject)
      let left = total
      const more = (): void => {
        while (left > 0) {
          left -= piece.byteLength
          if (!request.write(piece)) {
            request.once('drain', more)
            return
          }
        }
        request.end()
      }
      more()
    })
    expect(status).toBe(200)
    const got = await fetch(await getSignedUrl(streaming.s3, new GetObjectCommand({ Bucket, Key: 'big' }), { expiresIn: 600 }))
    let received = 0
    for await (const chunk of got.body ?? []) received += (chunk as Uint8Array).byteLength
    expect(received).toBe(total)
    // The head, a stripe that is being filled, a window of stripes, and what is read ahead of the gateway.
    expect(streaming.rgw.store.memory.peakBytes).toBeLessThanOrEqual(32 << 20)
  } finally {
    await streaming.stop()
  }
})
