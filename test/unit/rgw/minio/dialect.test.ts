// Policies in MinIO's dialect: their stored forms, public ACLs, and the warnings. test/clients/minio-policies.release.scaled.test.ts
// compares their meaning with MinIO's.
import { describe, expect, onTestFinished, test } from 'vitest'
import { warningsLogger } from '../../../../src/base/log.ts'
import { bucketPolicyFromMinio, policyForMinio, policyFromMinio } from '../../../../src/rgw/service/identities/minio-dialect.ts'
import { startFixture } from '../harness.ts'
import { askSigned } from '../wire.ts'
import { Admin, type Keys, keysOf, ROOT } from './harness.ts'

const on = (Effect: string, actions: string, resource: string, more = {}): object => ({
  ...{ Effect, Action: actions.split(' ').map((action) => `s3:${action}`), Resource: [`arn:aws:s3:::${resource}`] },
  ...more,
})
const textOf = (...Statement: object[]): string => JSON.stringify({ Version: '2012-10-17', Statement })
const TAGGED = { 'x-amz-tagging': 'kind=log' }
const PUBLIC = { 'x-amz-acl': 'public-read' }
const ANYBODY = { Principal: { AWS: ['*'] } }

async function start(options: Record<string, unknown> = {}) {
  const warnings: string[] = []
  const fixture = await startFixture({ options, rgw: { log: warningsLogger((_level, _fields, message) => void warnings.push(message)) } })
  onTestFinished(() => fixture.stop())
  const root = new Admin(fixture)
  /** @param keys undefined for an anonymous request. */
  async function s3(keys: Keys | undefined, line: string, headers: Record<string, string> = {}, body = ''): Promise<string> {
    const [method = '', path = ''] = line.split(' ')
    return (await askSigned(fixture, method, path, { ...(keys ?? { anonymous: true }), headers, body })).code ?? 'ok'
  }
  /** Creates a user with a policy that is stored as given. */
  async function withStored(name: string, document: string): Promise<Keys> {
    await root.addUser(name)
    await fixture.rgw.store.policies.create({ name, rootUid: 'tester', document })
    await root.must('POST idp/builtin/policy/attach', { policies: [name], user: name })
    return keysOf(name)
  }
  const user = (name: string, ...statements: object[]): Promise<Keys> => withStored(name, policyFromMinio(textOf(...statements)))
  await s3(ROOT, 'PUT /data')
  await s3(ROOT, 'PUT /data/doc', TAGGED)
  return { fixture, s3, user, withStored, warnings }
}

describe('stored policies', () => {
  const uploads = on('Allow', 'PutObject GetObject', 'data/*')
  const twin = { ...on('Allow', 'PutObject GetObject GetObjectVersion', 'data/*'), Sid: 'AsInMinio1' }

  test.for([
    ['this release', policyFromMinio(textOf(uploads)), 'ok'],
    ['release 0.1.2', textOf(uploads, twin), 'ok'],
    ['IAM', textOf(uploads), 'AccessDenied'],
    ['IAM, with an edited twin', textOf(uploads, { ...twin, Resource: ['arn:aws:s3:::other/*'] }), 'AccessDenied'],
  ] as const)('an upload with tags and the copy of a tagged object under a policy of %s', async ([, document, expected]) => {
    const { s3, withStored } = await start()
    const keys = await withStored('writer', document)
    expect(await s3(keys, 'PUT /data/plain')).toBe('ok')
    expect(await s3(keys, 'PUT /data/tagged', TAGGED)).toBe(expected)
    expect(await s3(keys, 'PUT /data/copy', { 'x-amz-copy-source': '/data/doc' })).toBe(expected)
    expect(await s3(keys, 'PUT /data/doc?tagging', {}, '<Tagging><TagSet/></Tagging>')).toBe('AccessDenied')
  })

  test('a gateway of format 3 finds what release 0.1.2 stored, apart from the Sid', () => {
    expect(JSON.parse(policyFromMinio(textOf(uploads))).Statement).toEqual([{ ...uploads, Sid: 'FromMinio1' }, twin])
    const except = { Effect: 'Allow', NotAction: ['s3:DeleteObject'], Resource: ['*'] }
    expect(JSON.parse(policyFromMinio(textOf(except))).Statement[0].NotAction).toEqual(['s3:DeleteObject', 's3:DeleteObjectVersion'])
  })

  test('a policy is shown as it was sent, also with repeated Sids', () => {
    const text = textOf({ ...uploads, Sid: 'same' }, on('Deny', 'DeleteObject', '*', { Sid: 'same' }), on('Allow', '*', 'data'))
    expect(policyForMinio(policyFromMinio(text))).toEqual(JSON.parse(text))
  })

  test('an action that MinIO lacks keeps its meaning if a policy names it', async () => {
    const { s3, user } = await start()
    const keys = await user('sharer', on('Allow', 'PutObject PutObjectAcl', 'data/*'))
    expect([await s3(keys, 'PUT /data/shared', PUBLIC), await s3(undefined, 'GET /data/shared')]).toEqual(['ok', 'ok'])
    const denied = await user('denied', on('Allow', '*', '*'), on('Deny', 'PutObjectAcl', 'data/*'))
    expect([await s3(denied, 'PUT /data/other', PUBLIC), await s3(denied, 'PUT /data/doc?acl', PUBLIC)]).toEqual([
      'AccessDenied',
      'AccessDenied',
    ])
  })

  test("a migrated bucket policy applies only to anonymous requests, and a statement added later has AWS's meaning", async () => {
    const { s3, user } = await start()
    const source = textOf(on('Allow', 'GetObject HeadBucket', 'data/*', ANYBODY), on('Deny', 'PutObject', 'data/*', ANYBODY))
    const migrated = JSON.parse(bucketPolicyFromMinio(source, true)).Statement
    await s3(ROOT, 'PUT /data?policy', {}, textOf(...migrated, on('Deny', 'DeleteObject', 'data/*', ANYBODY)))
    const keys = await user('writer', on('Allow', 'PutObject DeleteObject', 'data/*'))
    expect([await s3(undefined, 'GET /data/doc'), await s3(keys, 'GET /data/doc')]).toEqual(['ok', 'AccessDenied'])
    expect([await s3(keys, 'PUT /data/new'), await s3(keys, 'DELETE /data/new')]).toEqual(['ok', 'AccessDenied'])
  })
})

test("the policy of AssumeRole without a role has MinIO's meaning", async () => {
  const { fixture, s3 } = await start()
  const Policy = textOf(on('Allow', '*', 'data/*'), on('Deny', 'DeleteObject', 'data/doc'))
  const body = new URLSearchParams({ Action: 'AssumeRole', Version: '2011-06-15', Policy }).toString()
  const answer = await askSigned(fixture, 'POST', '/', {
    service: 'sts',
    body,
    headers: { 'content-type': 'application/x-www-form-urlencoded' },
  })
  const field = (name: string): string => new RegExp(`<${name}>([^<]*)`).exec(answer.body)?.[1] ?? ''
  const keys = { accessKey: field('AccessKeyId'), secret: field('SecretAccessKey') }
  const token = { 'x-amz-security-token': field('SessionToken') }
  expect([await s3(keys, 'GET /data', token), await s3(keys, 'DELETE /data/doc?versionId=null', token)]).toEqual(['ok', 'AccessDenied'])
})

describe('public ACLs', () => {
  test('a caller without s3:PutBucketPolicy can publish nothing, and its uploads succeed', async () => {
    const { s3, user, warnings } = await start()
    const keys = await user('limited', on('Allow', '*', '*'), on('Deny', 'PutBucketPolicy', '*'))
    expect([await s3(keys, 'PUT /data/new', PUBLIC), await s3(keys, 'PUT /more', PUBLIC)]).toEqual(['ok', 'ok'])
    for (const line of ['PUT /data?acl', 'PUT /data/doc?acl', 'PUT /data/doc?acl&versionId=null', 'DELETE /data?publicAccessBlock'])
      expect(await s3(keys, line, PUBLIC), line).toBe('AccessDenied')
    expect(await s3(keys, 'PUT /data', PUBLIC)).toBe('BucketAlreadyOwnedByYou')
    for (const path of ['/data', '/data/new', '/data/doc', '/more']) expect(await s3(undefined, `GET ${path}`), path).toBe('AccessDenied')
    expect(warnings).toEqual([])
  })

  test.for([false, true])('with rgw_ignore_public_acls %s', async (isIgnored) => {
    const { fixture, s3, warnings } = await start({ rgw_ignore_public_acls: isIgnored })
    for (const line of ['PUT /data/new', 'PUT /data/doc?acl', 'PUT /data?acl', 'PUT /more']) expect(await s3(ROOT, line, PUBLIC)).toBe('ok')
    for (const path of ['/data', '/data/new', '/data/doc', '/more'])
      expect(await s3(undefined, `GET ${path}`), path).toBe(isIgnored ? 'AccessDenied' : 'ok')
    expect((await askSigned(fixture, 'GET', '/data?policyStatus')).body).toContain(`<IsPublic>${!isIgnored}<`)
    // There is one warning for each bucket.
    expect(warnings).toEqual(isIgnored ? [] : Array(2).fill(expect.stringContaining('rgw_ignore_public_acls')))
  })
})

test('an address condition names the missing header of a trusted proxy', async () => {
  const { s3, warnings } = await start({ rgw_remote_addr_param: 'HTTP_X_FORWARDED_FOR' })
  const Condition = { IpAddress: { 'aws:SourceIp': '127.0.0.0/8' } }
  await s3(ROOT, 'PUT /data?policy', {}, textOf(on('Allow', 'GetObject', 'data/*', { ...ANYBODY, Condition })))
  for (let n = 0; n < 2; n++) await s3(undefined, 'GET /data/doc', { 'x-real-ip': '192.0.2.7' })
  expect(warnings).toEqual([expect.stringContaining('must set X-Forwarded-For')])
})

test.for(['REMOTE_ADDR', 'HTTP_X_FORWARDED_FOR'])('an address condition warns once about an untrusted proxy, with %s', async (source) => {
  const { s3, warnings } = await start({ rgw_remote_addr_param: source })
  const forwarded = { 'x-forwarded-for': '192.0.2.7' }
  await s3(ROOT, 'GET /data/doc', forwarded)
  const Condition = { IpAddress: { 'aws:SourceIp': '127.0.0.0/8' } }
  await s3(ROOT, 'PUT /data?policy', {}, textOf(on('Allow', 'GetObject', 'data/*', { ...ANYBODY, Condition })))
  await s3(undefined, 'GET /data/doc')
  expect(warnings).toEqual([])
  for (let n = 0; n < 3; n++) await s3(undefined, 'GET /data/doc', forwarded)
  expect(warnings).toEqual(source === 'REMOTE_ADDR' ? [expect.stringContaining('SEPIOLA_TRUSTED_PROXIES')] : [])
})
