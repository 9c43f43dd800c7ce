// A server behind real Caddy, nginx and Traefik, with the manual's configurations.
import { randomBytes } from 'node:crypto'
import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { Readable } from 'node:stream'
import { gzipSync } from 'node:zlib'
import { GetObjectCommand, PutObjectCommand, S3 } from '@aws-sdk/client-s3'
import { Upload } from '@aws-sdk/lib-storage'
import { getSignedUrl } from '@aws-sdk/s3-request-presigner'
import { afterAll, beforeAll, describe, expect, test } from 'vitest'
import { TOKEN_HEADER } from '../../dashboard/contract/session.ts'
import { unusedPort } from '../support/ports.ts'
import { hasProgram } from '../support/program.ts'
import { askProxy, CLIENT_ADDRESS, clientAgent, type ProxyName, proxyNames, startProxy, urlsOf } from '../support/reverse-proxies.ts'
import { ROOT_KEY, type RunningServer, runServer } from '../support/server.ts'
import { headersOf } from '../unit/rgw/wire.ts'

const isInstalled = Object.fromEntries(await Promise.all(proxyNames.map(async (name) => [name, await hasProgram(name)])))
const port = await unusedPort()
const LARGE = randomBytes((5 << 20) + 1000)

const rewritingHost: Record<ProxyName, (text: string) => string> = {
  caddy: (text) => text.replace('transport http', 'header_up Host {upstream_hostport}\ntransport http'),
  nginx: (text) => text.replace('proxy_set_header Host $http_host;', ''),
  traefik: (text) => text.replaceAll('loadBalancer: {', 'loadBalancer: { passHostHeader: false,'),
}

describe.each([false, true])('with path prefixes: %s', (hasPrefixes) => {
  const site = { port, hasPrefixes }
  const { MINIO_SERVER_URL: endpoint, MINIO_BROWSER_REDIRECT_URL: consoleUrl } = urlsOf(site)
  const config = { endpoint, region: 'us-east-1', forcePathStyle: true, maxAttempts: 1, credentials: ROOT_KEY }
  const s3 = new S3({ ...config, requestChecksumCalculation: 'WHEN_REQUIRED', requestHandler: { httpsAgent: clientAgent() } })
  let folder: string
  let server: RunningServer
  beforeAll(async () => {
    folder = mkdtempSync(join(tmpdir(), 'sepiola-proxied-'))
    server = await runServer(join(folder, 'data'), { ...urlsOf(site), SEPIOLA_TRUSTED_PROXIES: '127.0.0.1' })
  })
  afterAll(async () => {
    await server?.stop()
    rmSync(folder, { recursive: true })
  })

  async function checkObjects(Bucket: string): Promise<void> {
    await s3.createBucket({ Bucket })
    expect((await s3.listBuckets()).Buckets?.map(({ Name }) => Name)).toContain(Bucket)
    const { Location } = await new Upload({ client: s3, params: { Bucket, Key: 'large', Body: LARGE } }).done()
    expect(Location).toBe(`${endpoint}/${Bucket}/large`)
    expect((await askProxy(await getSignedUrl(s3, new GetObjectCommand({ Bucket, Key: 'large' })))).body).toEqual(LARGE)
    const object = { Bucket, Key: 'a//b c+ü%;?#.txt' }
    await s3.putObject({ ...object, Body: Readable.from(['abc']), ContentLength: 3, ChecksumAlgorithm: 'CRC32', Metadata: { a_b: '1' } })
    expect(await s3.headObject(object)).toMatchObject({ ContentLength: 3, Metadata: { a_b: '1' } })
    expect((await askProxy(await getSignedUrl(s3, new PutObjectCommand(object)), { method: 'PUT' }, 'presigned')).status).toBe(200)
    expect(await (await s3.getObject(object)).Body?.transformToString()).toBe('presigned')
  }

  async function checkRemovedHeaders(bucket: string): Promise<void> {
    const url = new URL(`${endpoint}/${bucket}/signed`)
    const signer = { accessKey: ROOT_KEY.accessKeyId, secret: ROOT_KEY.secretAccessKey, host: url.host, signsAll: true }
    for (const [method, signed, body] of [
      ['PUT', { expect: '100-continue' }, 'abc'],
      ['GET', { 'content-length': '0', 'accept-encoding': 'identity', connection: 'keep-alive' }, undefined],
    ] as const) {
      const headers = headersOf({ rgw: { endpoint } }, method, url.pathname, { ...signer, headers: signed, body })
      expect(await askProxy(url.href, { method, headers }, body)).toMatchObject({ status: 200, text: body ? '' : 'abc' })
    }
  }

  async function checkClient(Bucket: string): Promise<void> {
    const from = (address: string, key: string) => ({
      ...{ Effect: 'Allow', Principal: '*', Action: 's3:GetObject', Resource: `arn:aws:s3:::${Bucket}/${key}` },
      Condition: { IpAddress: { 'aws:SourceIp': address }, Bool: { 'aws:SecureTransport': true } },
    })
    const Statement = [from(CLIENT_ADDRESS, 'signed'), from('192.0.2.7', 'large')]
    await s3.putBucketPolicy({ Bucket, Policy: JSON.stringify({ Version: '2012-10-17', Statement }) })
    const headers = { 'x-forwarded-for': '192.0.2.7', origin: 'https://shop.example' }
    const answer = await askProxy(`${endpoint}/${Bucket}/signed`, { headers })
    expect(answer).toMatchObject({ status: 200, headers: { 'access-control-allow-origin': '*' } })
    expect(answer.headers['content-security-policy']).toEqual(hasPrefixes ? expect.stringContaining('sandbox') : undefined)
    expect((await askProxy(`${endpoint}/${Bucket}/large`, { headers })).status).toBe(403)
  }

  async function checkConsole(bucket: string): Promise<void> {
    const browser = { 'user-agent': 'Mozilla/5.0', accept: 'text/html', origin: new URL(consoleUrl).origin }
    expect((await askProxy(`${endpoint}/`, { headers: browser })).headers.location).toBe(consoleUrl)
    expect((await askProxy(`${consoleUrl}metrics`)).status).toBe(404)
    const key = JSON.stringify({ accessKey: ROOT_KEY.accessKeyId, secretKey: ROOT_KEY.secretAccessKey })
    const session = await askProxy(`${consoleUrl}api/session`, { method: 'POST', headers: browser }, key)
    const headers = {
      ...browser,
      cookie: session.headers['set-cookie']?.[0]?.split(';')[0],
      [TOKEN_HEADER]: JSON.parse(session.text).token,
    }
    const call = (method: string, path: string, body?: string) =>
      askProxy(`${consoleUrl}api/browse/buckets/${path}&bucket=${bucket}&key=uploaded`, { method, headers }, body)
    expect((await call('PUT', 'content?', 'from the console')).status).toBe(200)
    const { url } = JSON.parse((await call('POST', 'link?method=GET&seconds=600')).text)
    expect(url).toContain(`${endpoint}/${bucket}/uploaded?`)
    expect((await askProxy(url)).text).toBe('from the console')
  }

  describe.each(proxyNames)('%s', (name) => {
    test.skipIf(!isInstalled[name]).each(['kept', 'rewritten'])('S3 and the console work if Host is %s', async (host) => {
      await using _proxy = await startProxy(name, site, server, host === 'kept' ? undefined : rewritingHost[name])
      const Bucket = `${name}-${host}`
      for (const check of [checkObjects, checkRemovedHeaders, checkClient, checkConsole]) await check(Bucket)
      const Body = gzipSync('packed')
      await s3.putObject({ Bucket, Key: 'packed', Body, ContentEncoding: 'gzip' })
      expect((await askProxy(await getSignedUrl(s3, new GetObjectCommand({ Bucket, Key: 'packed' })))).body).toEqual(Body)
    })
  })
})
