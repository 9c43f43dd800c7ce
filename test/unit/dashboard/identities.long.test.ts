// The dashboard's routes for users, groups and policies: the rights of a session, and the access check compared with real requests.
import { afterAll, beforeAll, describe, expect, test } from 'vitest'
import type { Safety } from '../../../cluster/safety/types.ts'
import type { AccessAnswer, AccessQuestion, CheckedAction } from '../../../dashboard/contract/identities.ts'
import { Cluster } from '../../../src/entry/library.ts'
import { identityOperations } from '../../../src/rgw/api/minio/identities.ts'
import { openStore, type Store } from '../../../src/rgw/mod.ts'
import type { S3Request } from '../../../src/s3/client/mod.ts'
import { Signer } from '../../../src/s3/client/signer.ts'
import { type ApiCaller, apiCaller } from '../../support/dashboard.ts'

const secretKey = 'the same secret'
let cluster: Cluster
let store: Store
let admin: ApiCaller

const signIn = (accessKey: string) => apiCaller({ url: cluster.dashboard.url, accessKey, secretKey })
const call = (api: ApiCaller, operation: string, query: object = {}, body: object = {}) =>
  api('identities/call', { method: 'POST', body: JSON.stringify({ operation, query, body: JSON.stringify(body) }) })
const check = (api: ApiCaller, question: Partial<Record<keyof AccessQuestion, unknown>>) =>
  api('identities/check', { method: 'POST', body: JSON.stringify({ action: 's3:GetObject', bucket: 'plain', key: 'a', ...question }) })
async function ok<T>(sent: Promise<Response>): Promise<T> {
  const [{ ok }, text] = [await sent, await (await sent).text()]
  expect(ok, text).toBe(true)
  return text && JSON.parse(text)
}

type Request = Omit<S3Request, 'bucket' | 'body'> & { readonly body?: string }
function s3(accessKeyId: string, bucket: string, { body, ...head }: Request): Promise<Response> {
  const { endpoint, region } = cluster.s3
  const address = { origin: endpoint, host: new URL(endpoint).host, region, isVirtual: false }
  const { target, headers } = new Signer().sign({ ...head, bucket, body }, address, { accessKey: accessKeyId, secretKey }, Date.now())
  return fetch(endpoint + target, { method: head.method, body, headers: accessKeyId ? headers : {} })
}

const policyOf = (...Statement: object[]) => ({ Version: '2012-10-17', Statement })
const rule = (Effect: string, Action: string | string[], path = '*', more = {}) => ({
  Effect,
  Action,
  Resource: `arn:aws:s3:::${path}`,
  ...more,
})
const attach = (holder: object, ...policies: string[]) => ok(call(admin, 'POST idp/builtin/policy/attach', {}, { ...holder, policies }))
async function addUser(user: string, ...statements: object[]): Promise<void> {
  await ok(call(admin, 'PUT add-user', { accessKey: user }, { secretKey }))
  if (statements.length === 0) return
  await ok(call(admin, 'PUT add-canned-policy', { name: `of-${user}` }, policyOf(...statements)))
  await attach({ user }, `of-${user}`)
}
const addKey = (accessKey: string, targetUser: string, more: object) =>
  ok(call(admin, 'PUT add-service-account', {}, { accessKey, secretKey, targetUser, ...more }))

const noDeletes = rule('Deny', 's3:DeleteObject', 'plain/*')
const buckets = ['plain', 'ruled', 'granted']
const subjects = [
  '',
  'root',
  'nobody',
  'writer',
  'member',
  'picky',
  'bounded',
  'suspended',
  'narrow-key',
  'off-key',
  'stranger',
  'operator',
]

beforeAll(async () => {
  cluster = await Cluster.start({ osds: 1, store: 'memory', accessKey: 'root', secretKey, buckets, dashboard: { rootUser: 'admin' } })
  const rados = await cluster.connect()
  store = await openStore(rados.env, rados)
  admin = await apiCaller(cluster.dashboard)

  for (const user of ['nobody', 'member']) await addUser(user)
  for (const user of ['bounded', 'suspended']) await addUser(user, rule('Allow', 's3:*'))
  await addUser('writer', rule('Allow', 's3:*', '*/*'), noDeletes)
  await addUser(
    'picky',
    rule('Allow', 's3:ListBucket', '*', { Condition: { StringEquals: { 's3:prefix': 'home/' } } }),
    rule('Allow', 's3:GetObject', '*', { Condition: { StringEquals: { 's3:ExistingObjectTag/in': 'plain' } } }),
    rule('Allow', 's3:PutObject', '*', { Condition: { IpAddress: { 'aws:SourceIp': '127.0.0.0/8' } } }),
    rule('Allow', 's3:DeleteObject', '*', { Condition: { Bool: { 'aws:SecureTransport': 'true' } } }),
    rule('Allow', 's3:GetBucketLocation', '*', { Condition: { StringEquals: { 's3:authType': 'REST-HEADER' } } }),
  )
  await ok(call(admin, 'PUT update-group-members', {}, { group: 'readers', members: ['member'] }))
  await attach({ group: 'readers' }, 'readonly')
  await ok(call(admin, 'PUT set-user-status', { accessKey: 'suspended', status: 'disabled' }))
  await store.users.update('bounded', (user) => ({ ...user, boundary: 'arn:aws:iam::aws:policy/AmazonS3ReadOnlyAccess' }))
  await addKey('narrow-key', 'writer', { policy: policyOf(rule('Allow', 's3:GetObject', 'plain/*')) })
  await addKey('off-key', 'writer', { status: 'off' })
  for (const uid of ['stranger', 'operator'])
    await store.users.create({ uid, displayName: uid, accessKey: uid, secretKey, admin: uid === 'operator' })

  const signOn = { settings: 'of a removed provider', policies: [], claims: {}, issuedMs: 1, confirmedMs: 1 }
  await store.users.create({ uid: 'departed', displayName: 'departed', keyless: true, signOn })

  const acl = { 'x-amz-acl': 'public-read' }
  for (const bucket of buckets)
    await ok(
      s3('root', bucket, { method: 'PUT', key: 'a', headers: { 'x-amz-tagging': `in=${bucket}`, ...(bucket === 'granted' && acl) } }),
    )
  await ok(s3('root', 'granted', { method: 'PUT', query: { acl: '' }, headers: acl }))
  const rules = [rule('Allow', 's3:GetObject', 'ruled/*', { Principal: '*' }), rule('Deny', 's3:PutObject', 'ruled/*', { Principal: '*' })]
  await ok(s3('root', 'ruled', { method: 'PUT', query: { policy: '' }, body: JSON.stringify(policyOf(...rules)) }))
})
afterAll(async () => {
  await store?.stop()
  await cluster?.stop()
})

describe('the access check', () => {
  const folder = { prefix: 'home/', delimiter: '/' }
  /** No request changes a later decision. An allowed request can still fail, for example because its document is invalid. */
  const requestsTo = (bucket: string): Record<CheckedAction, Request> => ({
    's3:GetObject': { method: 'GET', key: 'a' },
    's3:PutObject': { method: 'PUT', key: 'new' },
    's3:DeleteObject': { method: 'DELETE', key: 'new' },
    's3:ListBucket': { method: 'GET', query: folder },
    's3:ListBucketVersions': { method: 'GET', query: { versions: '', ...folder } },
    's3:GetObjectTagging': { method: 'GET', key: 'a', query: { tagging: '' } },
    's3:PutObjectTagging': {
      ...{ method: 'PUT', key: 'a', query: { tagging: '' } },
      body: `<Tagging><TagSet><Tag><Key>in</Key><Value>${bucket}</Value></Tag></TagSet></Tagging>`,
    },
    's3:GetObjectAcl': { method: 'GET', key: 'a', query: { acl: '' } },
    's3:CreateBucket': { method: 'PUT' },
    's3:DeleteBucket': { method: 'DELETE' },
    's3:GetBucketLocation': { method: 'GET', query: { location: '' } },
    's3:GetBucketPolicy': { method: 'GET', query: { policy: '' } },
    's3:PutBucketPolicy': { method: 'PUT', query: { policy: '' }, body: '{}' },
    's3:PutBucketVersioning': { method: 'PUT', query: { versioning: '' }, body: '<no/>' },
    's3:PutLifecycleConfiguration': { method: 'DELETE', query: { lifecycle: '' } },
  })

  test.for(subjects)("for '%s', it agrees with a real request for every action and bucket", async (who) => {
    for (const name of buckets) {
      for (const [action, request] of Object.entries(requestsTo(name))) {
        const bucket = action === 's3:CreateBucket' ? `${name}-${who}-new` : name
        const answer = await ok<AccessAnswer>(check(admin, { who, action, bucket, key: request.key ?? folder.prefix }))
        const real = await s3(who, bucket, request)
        expect(real.status).toBeLessThan(500)
        expect.soft(answer.isAllowed, `${action} on ${bucket}: ${answer.reason}; ${await real.text()}`).toBe(real.status !== 403)
      }
    }
  })

  test.for<[string, string, string, boolean, AccessAnswer['source']]>([
    ['writer', 'GetObject', 'plain', true, 'user'],
    ['member', 'GetObject', 'plain', true, 'group'],
    ['nobody', 'GetObject', 'ruled', true, 'bucket'],
    ['writer', 'PutObject', 'ruled', false, 'bucket'],
    ['bounded', 'PutObject', 'plain', false, 'boundary'],
    ['narrow-key', 'PutObject', 'plain', false, 'key'],
    ['stranger', 'GetObject', 'granted', true, 'acl'],
    ['root', 'GetObject', 'plain', true, 'ownership'],
    ['operator', 'GetObject', 'plain', true, 'admin'],
    ['suspended', 'GetObject', 'plain', false, 'setting'],
    ['departed', 'GetObject', 'ruled', false, 'setting'],
    ['off-key', 'GetObject', 'plain', false, 'setting'],
    ['nobody', 'GetObject', 'plain', false, 'none'],
  ])('%s, %s on %s: allowed is %s, by the source %s', async ([who, action, bucket, isAllowed, source]) => {
    expect(await ok(check(admin, { who, action: `s3:${action}`, bucket }))).toMatchObject({ isAllowed, source })
  })

  test('it quotes and numbers the deciding statement as its author wrote it', async () => {
    const { statement, reason } = await ok<AccessAnswer>(check(admin, { who: 'writer', action: 's3:DeleteObject' }))
    expect([statement, reason]).toEqual([noDeletes, 'policy of-writer of user writer denies it in statement 2'])
  })

  test("conditions see the given address and transport, and the gateway's options apply", async () => {
    expect(await ok(check(admin, { who: 'picky', action: 's3:PutObject', address: '192.0.2.1' }))).toMatchObject({ isAllowed: false })
    expect(await ok(check(admin, { who: 'picky', action: 's3:DeleteObject', isSecure: true }))).toMatchObject({ isAllowed: true })
    await using rados = await cluster.connect()
    await rados.monCommand({ prefix: 'config set', who: 'client.rgw', name: 'rgw_ignore_public_acls', value: 'true' })
    await expect.poll(async () => (await s3('', 'granted', { method: 'HEAD', key: 'a' })).status).toBe(403)
    expect(await ok(check(admin, { bucket: 'granted' }))).toMatchObject({ isAllowed: false })
  })

  test.for<[object, number]>([
    [{ who: 'unknown' }, 404],
    [{ who: 'a/b 名' }, 404],
    [{ bucket: 'absent' }, 404],
    [{ bucket: 'plain/a' }, 400],
    [{ action: 'constructor' }, 400],
    [{ key: '' }, 400],
    [{ who: 7 }, 400],
    [{ address: 'here' }, 400],
  ])('the question %j gets no verdict', async ([question, status]) => {
    expect((await check(admin, question)).status).toBe(status)
  })
})

describe("an S3 user's session", () => {
  test('without admin: actions, no operation works on another user', async () => {
    const api = await signIn('nobody')
    const values = { user: 'writer', users: 'writer', group: 'readers', name: 'of-writer', status: 'disabled', listType: 'all' }
    for (const [name, { takes }] of Object.entries(identityOperations)) {
      // Another user's key is reported as missing.
      const isOfKey = takes.includes('accessKey') && !name.includes('user')
      const query = Object.entries({ ...values, accessKey: isOfKey ? 'narrow-key' : 'writer' }).filter(([one]) => takes.includes(one))
      const body = name.includes('group') ? { group: 'readers' } : { targetUser: 'writer' }
      expect.soft((await call(api, name, Object.fromEntries(query), body)).status, name).toBe(isOfKey ? 404 : 403)
    }
    for (const who of ['', 'nobody', 'unknown']) expect((await check(api, { who })).status).toBe(403)
    expect(await ok(api('identities/actions'))).toEqual([])
  })

  test('it has exactly the actions of its policies, and loses them at once', async () => {
    await addUser('auditor', rule('Allow', ['admin:ListUsers', 'admin:GetUser', 'admin:GetPolicy']), rule('Allow', 's3:*', 'plain'))
    const api = await signIn('auditor')
    expect(await ok(api('identities/actions'))).toEqual(['ListUsers', 'GetUser', 'GetPolicy'])
    expect(await ok(call(api, 'GET list-users'))).toMatchObject({ member: { memberOf: ['readers'] } })
    expect(await (await call(api, 'DELETE remove-user', { accessKey: 'member' })).text()).toContain('admin:DeleteUser')
    const questions = [{ who: 'writer' }, { who: 'writer', bucket: 'ruled' }, { who: 'narrow-key' }, { who: 'stranger' }]
    expect(await Promise.all(questions.map(async (one) => (await check(api, one)).status))).toEqual([200, 403, 403, 404])
    await ok(call(admin, 'POST idp/builtin/policy/detach', {}, { user: 'auditor', policies: ['of-auditor'] }))
    expect((await call(api, 'GET list-users')).status).toBe(403)
  })

  test('consoleAdmin manages users, but gets no key of the root user, and its limited key cannot widen itself', async () => {
    await addUser('deputy')
    await attach({ user: 'deputy' }, 'consoleAdmin')
    await addKey('deputy-key', 'deputy', { policy: policyOf(rule('Allow', 'admin:*')) })
    const api = await signIn('deputy')
    await ok(call(api, 'PUT add-user', { accessKey: 'hired' }, { secretKey }))
    await signIn('hired')
    expect((await call(api, 'PUT add-service-account', {}, { targetUser: 'root' })).status).toBe(403)
    expect((await call(await signIn('deputy-key'), 'PUT add-service-account')).status).toBe(403)
    expect((await call(api, 'GET info')).status).toBe(400)
    expect((await call(api, 'GET list-users', { other: '' })).status).toBe(400)
  })
})

test('the access check names a key whose mapping is lost', async () => {
  await addUser('unmapped')
  await store.context.pools.keys.remove('unmapped')
  expect((await ok<AccessAnswer>(check(admin, { who: 'unmapped' }))).reason).toContain('key create --uid unmapped')
})

test('the safety summary counts no copies while an object is unreadable', async () => {
  const copies = async () => (await ok<Safety>(admin('safety/summary'))).copies?.count
  await expect.poll(copies).toBe(1)
  const [{ data }, rados] = [store.context.pools, await cluster.connect()]
  await data.writeFull('damaged', Buffer.from('data'))
  await rados.tellOsd(0, { prefix: 'injectdataerr', pool: data.poolName, objname: 'damaged' })
  await expect(data.read('damaged')).rejects.toMatchObject({ code: 'EIO' })
  await expect.poll(copies).toBeUndefined()
})
