// Access to a gateway over TLS, by host name, in any region, and without a signature where that is enabled.
import { randomBytes } from 'node:crypto'
import { request } from 'node:http'
import { CreateBucketCommand, GetObjectCommand, ListBucketsCommand, PutBucketCorsCommand, PutObjectCommand } from '@aws-sdk/client-s3'
import { afterAll, beforeAll, describe, expect, onTestFinished, test, vi } from 'vitest'
import { bucketOfHost } from '../../../../src/rgw/http/request.ts'
import { makeCertificates } from '../../../support/certificates.ts'
import { credentials, type Fixture, refusal, startFixture } from '../harness.ts'

const Bucket = 'photos'
const zoe = { accessKeyId: 'ZOE', secretAccessKey: 'secret' }

test('a host name has its bucket below the nearest domain', () => {
  const domains = ['s3.localhost', 'localhost']
  const buckets = {
    'photos.s3.localhost:9000': 'photos',
    'photos.localhost': 'photos',
    'a.b.localhost.': 'a.b',
    's3.localhost:9000': undefined,
    localhost: undefined,
    '[::1]:9000': undefined,
  }
  for (const [host, bucket] of Object.entries(buckets)) expect([host, bucketOfHost(host, domains)]).toEqual([host, bucket])
  expect(bucketOfHost('s3.localhost', ['localhost'])).toBeUndefined()
})

describe('over TLS', () => {
  const files = makeCertificates('test', ['127.0.0.1'])
  let fixture: Fixture
  beforeAll(async () => {
    const user = { uid: 'zoe', displayName: 'Zoe', accessKey: zoe.accessKeyId, secretKey: zoe.secretAccessKey }
    fixture = await startFixture({ rgw: { tls: files, buckets: [Bucket], users: [user] } })
  })
  afterAll(() => fixture.stop())

  test('clients that trust its authority find the buckets and users that there are from the start', async () => {
    expect(fixture.rgw.endpoint).toMatch(/^https:/)
    const requestHandler = { httpsAgent: { ca: files.ca } }
    const admin = fixture.client({ requestHandler })
    await admin.send(new PutObjectCommand({ Bucket, Key: 'k', Body: 'over TLS' }))
    expect(await (await admin.send(new GetObjectCommand({ Bucket, Key: 'k' }))).Body?.transformToString()).toBe('over TLS')
    const other = fixture.client({ requestHandler, credentials: zoe })
    expect((await other.send(new ListBucketsCommand())).Buckets ?? []).toEqual([])
    expect(await refusal(other.send(new GetObjectCommand({ Bucket, Key: 'k' })))).toMatchObject({ name: 'AccessDenied' })
  })
  test('concurrent downloads reuse their buffers, and arrive intact', async () => {
    const client = fixture.client({ requestHandler: { httpsAgent: { ca: files.ca } }, expectContinueHeader: false })
    const bodies = [0, 1, 2].map((n) => randomBytes((4 << 20) + n * 50_001))
    for (const [n, Body] of bodies.entries()) await client.send(new PutObjectCommand({ Bucket, Key: `large-${n}`, Body }))
    const download = async (body: Buffer, n: number): Promise<void> => {
      const { Body } = await client.send(new GetObjectCommand({ Bucket, Key: `large-${n}` }))
      expect(body.equals((await Body?.transformToByteArray()) as Uint8Array)).toBe(true)
    }
    const allocations = vi.spyOn(Buffer, 'allocUnsafeSlow')
    onTestFinished(() => allocations.mockRestore())
    await Promise.all(bodies.map(download))
    // The bodies are sent in 48 copies of 256 KiB.
    expect(allocations.mock.calls.filter(([size]) => size >> 10 === 256).length).toBeLessThan(12)
  })
  test('a client that uses plain HTTP is disconnected', async () => {
    const plain = fixture.client({ endpoint: fixture.rgw.endpoint.replace('https', 'http') })
    await expect(plain.send(new ListBucketsCommand())).rejects.toThrow()
  })
})

test('any region that a client names works', async () => {
  const fixture = await startFixture({ rgw: { region: 'eu-west-1' } })
  try {
    for (const region of ['us-east-1', 'eu-west-1', 'mars-1']) {
      const client = fixture.client({ region })
      const name = `in-${region}`
      await client.send(
        new CreateBucketCommand({
          Bucket: name,
          ...(region === 'us-east-1' ? {} : { CreateBucketConfiguration: { LocationConstraint: region as never } }),
        }),
      )
      await client.send(new PutObjectCommand({ Bucket: name, Key: 'k', Body: region }))
    }
  } finally {
    await fixture.stop()
  }
})

describe('open to unsigned requests', () => {
  let fixture: Fixture
  beforeAll(async () => {
    fixture = await startFixture({ rgw: { unsignedIsInitialUser: true, buckets: [Bucket] } })
  })
  afterAll(() => fixture.stop())
  const send = (method: string, headers: Record<string, string>, path = `/${Bucket}/k`, body = ''): Promise<number> =>
    new Promise((resolve, reject) => {
      const sent = request(`${fixture.rgw.endpoint}${path}`, { method, headers }, (response) => {
        response.resume()
        resolve(response.statusCode ?? 0)
      })
      sent.on('error', reject)
      sent.end(body)
    })
  const own = (): string => new URL(fixture.rgw.endpoint).host

  test('requests are those of the first user', async () => {
    const client = fixture.client({ signer: { sign: async (unsigned) => unsigned } })
    await client.send(new PutObjectCommand({ Bucket, Key: 'k', Body: 'unsigned' }))
    await client.send(new CreateBucketCommand({ Bucket: 'theirs', CreateBucketConfiguration: { LocationConstraint: 'eu-west-1' } }))
    const { Buckets = [] } = await fixture.s3.send(new ListBucketsCommand())
    expect(Buckets.map(({ Name }) => Name)).toEqual([Bucket, 'theirs'])
  })
  test('a signature that is wrong is refused as ever', async () => {
    const client = fixture.client({ credentials: { ...credentials, secretAccessKey: 'wrong' } })
    expect(await refusal(client.send(new ListBucketsCommand()))).toMatchObject({ name: 'SignatureDoesNotMatch' })
  })
  test("the gateway's own pages and links may read", async () => {
    const allowed: Record<string, string>[] = [
      { origin: `http://${own()}` },
      { host: 'localhost:9000', 'sec-fetch-site': 'same-origin' },
      { 'sec-fetch-site': 'cross-site', 'sec-fetch-mode': 'navigate', 'sec-fetch-dest': 'document' },
    ]
    for (const headers of allowed) expect([headers, await send('GET', headers)]).toEqual([headers, 200])
  })
  test('pages from elsewhere may neither read nor write', async () => {
    const form =
      '--b\r\ncontent-disposition: form-data; name="key"\r\n\r\nk\r\n--b\r\ncontent-disposition: form-data; name="file"\r\n\r\nx\r\n--b--\r\n'
    const refused: Record<string, string>[] = [
      { origin: 'https://elsewhere.example' },
      { origin: 'null' },
      { origin: 'http://127.0.0.1:1' },
      { 'sec-fetch-site': 'cross-site', 'sec-fetch-mode': 'no-cors' },
      { 'sec-fetch-site': 'same-site', 'sec-fetch-mode': 'no-cors' },
      // A name of theirs that leads here.
      { host: 'elsewhere.example', origin: 'http://elsewhere.example' },
    ]
    for (const headers of refused) {
      expect([headers, await send('GET', headers)]).toEqual([headers, 403])
      const post = { ...headers, 'content-type': 'multipart/form-data; boundary=b' }
      expect([headers, await send('POST', post, `/${Bucket}`, form)]).toEqual([headers, 403])
    }
    const preflight = { origin: 'https://elsewhere.example', 'access-control-request-method': 'PUT' }
    expect(await send('OPTIONS', preflight)).toBe(403)
  })
  test('a page whose origin the CORS rules name may do what they say, and not one of any', async () => {
    const rules = (AllowedOrigins: string[]) =>
      fixture.s3.send(new PutBucketCorsCommand({ Bucket, CORSConfiguration: { CORSRules: [{ AllowedMethods: ['GET'], AllowedOrigins }] } }))
    await rules(['https://friend.example'])
    expect(await send('GET', { origin: 'https://friend.example' })).toBe(200)
    expect(await send('PUT', { origin: 'https://friend.example' })).toBe(403)
    await rules(['*'])
    expect(await send('GET', { origin: 'https://friend.example' })).toBe(403)
  })
})
