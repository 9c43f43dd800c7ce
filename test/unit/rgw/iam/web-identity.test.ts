// AssumeRoleWithWebIdentity, with a provider of the test's own that signs tokens and publishes its keys.
import { createHmac, generateKeyPairSync, sign } from 'node:crypto'
import { createServer, type Server } from 'node:http'
import type { AddressInfo } from 'node:net'
import { CreateBucketCommand, ListBucketsCommand, PutObjectCommand } from '@aws-sdk/client-s3'
import { afterAll, beforeAll, expect, test } from 'vitest'
import { commandLine } from '../command-line.ts'
import { type Fixture, refusal, startFixture } from '../harness.ts'
import { type Reply, sendSigned } from '../wire.ts'

const rsa = generateKeyPairSync('rsa', { modulusLength: 2048 })
const curve = generateKeyPairSync('ec', { namedCurve: 'P-256' })
const stranger = generateKeyPairSync('rsa', { modulusLength: 2048 })
let provider: Server
let url = ''
let fixture: Fixture

beforeAll(async () => {
  const keys = [
    { ...rsa.publicKey.export({ format: 'jwk' }), kid: 'r' },
    { ...curve.publicKey.export({ format: 'jwk' }), kid: 'e' },
  ]
  provider = createServer((request, response) => {
    response.end(JSON.stringify(request.url === '/realm/.well-known/openid-configuration' ? { jwks_uri: `${url}/keys` } : { keys }))
  })
  await new Promise<void>((resolve) => provider.listen(0, '127.0.0.1', resolve))
  url = `http://127.0.0.1:${(provider.address() as AddressInfo).port}/realm`
  fixture = await startFixture()
  const { run } = commandLine(fixture.rados)
  await run('oidc-provider', 'create', '--provider-url', url, '--client-id', 'app')
  const Federated = `arn:aws:iam:::oidc-provider/${url.slice('http://'.length)}`
  const Condition = { StringEquals: { [`${url.slice('http://'.length)}:sub`]: ['zoe', 'yan'] } }
  const trust = { Statement: { Effect: 'Allow', Principal: { Federated }, Action: 'sts:AssumeRoleWithWebIdentity', Condition } }
  await run('role', 'create', '--role-name', 'web', '--assume-role-policy-doc', JSON.stringify(trust))
  const policy = { Version: '2012-10-17', Statement: { Effect: 'Allow', Action: 's3:*', Resource: '*' } }
  await run('role-policy', 'put', '--role-name', 'web', '--policy-name', 'p', '--policy-doc', JSON.stringify(policy))
})
afterAll(async () => {
  await fixture.stop()
  provider.closeAllConnections()
  await new Promise((resolve) => provider.close(resolve))
})

const encode = (value: object): string => Buffer.from(JSON.stringify(value)).toString('base64url')
function token(
  claims: object = {},
  head: object = {},
  by: (text: string) => Buffer = (text) => sign('sha256', Buffer.from(text), rsa.privateKey),
): string {
  const now = Math.floor(Date.now() / 1000)
  const said = `${encode({ alg: 'RS256', kid: 'r', ...head })}.${encode({ iss: url, sub: 'zoe', aud: 'app', exp: now + 600, ...claims })}`
  return `${said}.${by(said).toString('base64url')}`
}
const assume = (WebIdentityToken: string): Promise<Reply> => {
  const params = {
    Action: 'AssumeRoleWithWebIdentity',
    Version: '2011-06-15',
    RoleArn: 'arn:aws:iam:::role/web',
    RoleSessionName: 'page',
    WebIdentityToken,
  }
  const headers = { 'content-type': 'application/x-www-form-urlencoded' }
  return sendSigned(fixture, 'POST', '/', { anonymous: true, headers, body: new URLSearchParams(params).toString() })
}

test('a user with a token of a provider acts in a role that trusts the provider', async () => {
  const { status, body } = await assume(token())
  expect(status).toBe(200)
  const text = (name: string): string => new RegExp(`<${name}>([^<]*)<`).exec(body)?.[1] ?? ''
  expect([text('SubjectFromWebIdentityToken'), text('Arn')]).toEqual(['zoe', 'arn:aws:sts:::assumed-role/web/page'])
  const credentials = { accessKeyId: text('AccessKeyId'), secretAccessKey: text('SecretAccessKey'), sessionToken: text('SessionToken') }
  const s3 = fixture.client({ credentials })
  await s3.send(new CreateBucketCommand({ Bucket: 'zoes' }))
  expect((await refusal(s3.send(new PutObjectCommand({ Bucket: 'zoes', Key: 'a', Body: 'x' })))).name).toBe('accepted')
  expect((await s3.send(new ListBucketsCommand({}))).Buckets?.map(({ Name }) => Name)).toEqual(['zoes'])
  const ofCurve = (said: string): Buffer => sign('sha256', Buffer.from(said), { key: curve.privateKey, dsaEncoding: 'ieee-p1363' })
  expect((await assume(token({}, { alg: 'ES256', kid: 'e' }, ofCurve))).status).toBe(200)
})

test('tokens of others, for others, or of another time are refused', async () => {
  const code = async (given: string): Promise<string | undefined> => (await assume(given)).code
  expect(await code(token({ sub: 'mallory' }))).toBe('AccessDenied')
  expect(await code(token({ aud: 'other' }))).toBe('InvalidIdentityToken')
  expect(await code(token({ iss: `${url}/other` }))).toBe('InvalidIdentityToken')
  expect(await code(token({ exp: 1 }))).toBe('ExpiredTokenException')
  expect(await code(token({}, {}, (said) => sign('sha256', Buffer.from(said), stranger.privateKey)))).toBe('InvalidIdentityToken')
  expect(await code(token({}, { alg: 'none' }, () => Buffer.alloc(0)))).toBe('InvalidIdentityToken')
  const secret = rsa.publicKey.export({ format: 'pem', type: 'spki' })
  expect(await code(token({}, { alg: 'HS256' }, (said) => createHmac('sha256', secret).update(said).digest()))).toBe('InvalidIdentityToken')
  expect(await code(token({}, { alg: 'ES256' }))).toBe('InvalidIdentityToken')
  for (const nonsense of ['xxxx', 'a.b.c', `${token()}.x`]) expect(await code(nonsense), nonsense).toBe('InvalidIdentityToken')
})
