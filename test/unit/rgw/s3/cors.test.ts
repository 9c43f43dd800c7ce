// CORS: preflights of browsers, and what a page's script may read of an answer.
import { request } from 'node:http'
import { type CORSRule, CreateBucketCommand, DeleteBucketCorsCommand, GetBucketCorsCommand, PutBucketCorsCommand } from '@aws-sdk/client-s3'
import { afterAll, beforeAll, describe, expect, test } from 'vitest'
import { type Fixture, refusal, startFixture } from '../harness.ts'
import { tester } from '../owners/tester.ts'

const Bucket = 'shared'
let fixture: Fixture
beforeAll(async () => {
  fixture = await startFixture()
  await fixture.s3.send(new CreateBucketCommand({ Bucket }))
})
afterAll(() => fixture.stop())

interface Answer {
  readonly status: number
  readonly headers: Readonly<Record<string, string | string[] | undefined>>
  readonly body: string
}
/** Unsigned, as browsers ask. */
const send = (method: string, path: string, headers: Record<string, string>, to = fixture): Promise<Answer> =>
  new Promise((resolve, reject) => {
    const sent = request(`${to.rgw.endpoint}${path}`, { method, headers }, async (response) => {
      let body = ''
      for await (const chunk of response) body += String(chunk)
      resolve({ status: response.statusCode ?? 0, headers: response.headers, body })
    })
    sent.on('error', reject)
    sent.end()
  })
const ask = (origin: string, method: string, wanted = '', path = `/${tester.addressed(Bucket)}/k`): Promise<Answer> =>
  send('OPTIONS', path, {
    origin,
    'access-control-request-method': method,
    ...(wanted ? { 'access-control-request-headers': wanted } : {}),
  })
const setRules = (CORSRules: CORSRule[]) => fixture.s3.send(new PutBucketCorsCommand({ Bucket, CORSConfiguration: { CORSRules } }))

describe('without rules', () => {
  test('a page of any origin may upload with a signature, and read the ETag', async () => {
    const { status, headers } = await ask(
      'http://localhost:5173',
      'PUT',
      'Content-Type, x-amz-meta-a',
      `/${tester.addressed(Bucket)}/k?X-Amz-Signature=1`,
    )
    expect(status).toBe(200)
    expect(headers).toMatchObject({
      'access-control-allow-origin': '*',
      'access-control-allow-methods': 'PUT',
      'access-control-allow-headers': 'content-type, x-amz-meta-a',
      'access-control-expose-headers': 'ETag, *',
    })
    expect((await ask('http://localhost:5173', 'PUT', 'authorization', '/not-made-yet')).status).toBe(200)
  })
  test('a preflight names at most 1,000 headers', async () => {
    const status = async (count: number) => (await ask('http://a.example', 'PUT', 'authorization,'.repeat(count))).status
    expect([await status(1000), await status(1001)]).toEqual([200, 400])
  })
  test('it reads and writes nothing without one', async () => {
    expect((await ask('http://a.example', 'PUT')).status).toBe(403)
    expect((await send('GET', `/${tester.addressed(Bucket)}/k`, { origin: 'http://a.example' })).headers).not.toHaveProperty(
      'access-control-allow-origin',
    )
  })
  test('an option closes them', async () => {
    const closed = await startFixture({ options: { rgw_cors_any_origin: false } })
    try {
      const asked = { origin: 'http://a.example', 'access-control-request-method': 'GET' }
      const { status, body } = await send('OPTIONS', '/b/k?X-Amz-Signature=1', asked, closed)
      expect([status, body]).toEqual([403, expect.stringContaining('CORS is not enabled for this bucket')])
      expect((await send('GET', '/b/k?X-Amz-Signature=1', asked, closed)).headers['access-control-allow-origin']).toBeUndefined()
    } finally {
      await closed.stop()
    }
  })
})

describe('rules', () => {
  test('are kept, and taken away', async () => {
    const CORSRules = [{ ID: 'one', AllowedMethods: ['GET'], AllowedOrigins: ['https://a.example'], MaxAgeSeconds: 5 }]
    await setRules(CORSRules)
    expect((await fixture.s3.send(new GetBucketCorsCommand({ Bucket }))).CORSRules).toEqual(CORSRules)
    await fixture.s3.send(new DeleteBucketCorsCommand({ Bucket }))
    expect(await refusal(fixture.s3.send(new GetBucketCorsCommand({ Bucket })))).toEqual({ name: 'NoSuchCORSConfiguration', status: 404 })
  })

  test('let in whom they name, with what they name', async () => {
    await setRules([
      {
        AllowedMethods: ['GET', 'PUT'],
        AllowedOrigins: ['https://*.a.example'],
        AllowedHeaders: ['X-Amz-*'],
        ExposeHeaders: ['ETag'],
        MaxAgeSeconds: 60,
      },
      { AllowedMethods: ['GET'], AllowedOrigins: ['*'] },
    ])
    expect(await ask('https://x.a.example', 'PUT', 'x-amz-date,X-AMZ-ACL')).toMatchObject({
      status: 200,
      headers: {
        'access-control-allow-origin': 'https://x.a.example',
        'access-control-allow-credentials': 'true',
        'access-control-allow-headers': 'x-amz-date, x-amz-acl',
        'access-control-max-age': '60',
        vary: expect.stringContaining('Origin') as string,
      },
    })
    expect((await ask('https://elsewhere.example', 'GET')).headers['access-control-allow-origin']).toBe('*')
    for (const refused of [
      await ask('https://elsewhere.example', 'PUT'),
      await ask('https://x.a.example', 'PUT', 'authorization'),
      await ask('https://x.a.example', 'DELETE'),
      await ask('https://a.example', 'PUT'),
    ]) {
      expect([refused.status, refused.body]).toEqual([403, expect.stringContaining('This CORS request is not allowed')])
    }
    expect((await ask('https://x.a.example', 'PATCH')).status).toBe(400)
    expect((await send('OPTIONS', `/${tester.addressed(Bucket)}/k`, {})).status).toBe(400)
  })

  test('are sent with errors too, and only to requests from a web page', async () => {
    await setRules([{ AllowedMethods: ['GET'], AllowedOrigins: ['https://a.example'], ExposeHeaders: ['x-amz-request-id'] }])
    const refused = await send('GET', `/${tester.addressed(Bucket)}/k`, { origin: 'https://a.example' })
    expect(refused.status).toBe(403)
    expect(refused.headers).toMatchObject({
      'access-control-allow-origin': 'https://a.example',
      'access-control-expose-headers': 'x-amz-request-id',
    })
    expect(
      (await send('GET', `/${tester.addressed(Bucket)}/k`, { origin: 'https://b.example' })).headers['access-control-allow-origin'],
    ).toBeUndefined()
    expect((await send('GET', `/${tester.addressed(Bucket)}/k`, {})).headers['vary']).toBeUndefined()
  })

  test('that cannot be followed are refused', async () => {
    const rule = { AllowedMethods: ['GET'], AllowedOrigins: ['*'] }
    const cases: [CORSRule[], string][] = [
      [[{ ...rule, AllowedMethods: ['PATCH'] }], 'InvalidRequest'],
      [[{ ...rule, AllowedOrigins: ['*.a.*'] }], 'InvalidRequest'],
      [[{ ...rule, AllowedHeaders: ['*-*'] }], 'InvalidRequest'],
      [[{ ...rule, ExposeHeaders: ['x-*'] }], 'InvalidRequest'],
      [[{ ...rule, AllowedOrigins: [] }], 'MalformedXML'],
      [[], 'MalformedXML'],
      [Array.from({ length: 101 }, () => rule), 'InvalidRequest'],
    ]
    for (const [rules, name] of cases) expect((await refusal(setRules(rules))).name, JSON.stringify(rules[0])).toBe(name)
  })
})
