// S3 users in the dashboard: sign-in with an access key, the limits of such a session, keys for one bucket, and bucket documents.
import { get } from 'node:http'
import { afterAll, beforeAll, describe, expect, test } from 'vitest'
import type { KeyList, NewKey } from '../../../dashboard/contract/access-keys.ts'
import type { BucketEntry, Page } from '../../../dashboard/contract/browse.ts'
import type { CommandOutcome } from '../../../dashboard/contract/commands.ts'
import type { Rights } from '../../../dashboard/contract/rights.ts'
import type { ClusterHost } from '../../../dashboard/server/host.ts'
import { WRONG_MAX } from '../../../dashboard/server/http/attempts.ts'
import { SESSIONS_PER_USER_MAX } from '../../../dashboard/server/http/sessions.ts'
import { apiParts, s3UserRoutes } from '../../../dashboard/server/routes.ts'
import { identityOf } from '../../../dashboard/server/s3/sign-in.ts'
import { silentLogger } from '../../../src/base/mod.ts'
import { Cluster } from '../../../src/entry/library.ts'
import { openStore, type Store } from '../../../src/rgw/mod.ts'
import { type ApiCaller, apiCaller } from '../../support/dashboard.ts'

interface Key {
  readonly accessKey: string
  readonly secretKey: string
}

let cluster: Cluster
let store: Store
let admin: ApiCaller
let alice: ApiCaller

const keyOf = (uid: string): Key => ({ accessKey: `${uid.replace('$', '-')}-key`, secretKey: `${uid}-secret` })
const signIn = ({ accessKey, secretKey }: Key) => apiCaller({ url: cluster.dashboard.url, accessKey, secretKey })
const attempt = (key: object) => fetch(`${cluster.dashboard.url}api/session`, { method: 'POST', body: JSON.stringify(key) })
async function newUser(uid: string, options: Partial<Parameters<Store['users']['create']>[0]> = {}): Promise<ApiCaller> {
  await store.users.create({ uid, displayName: uid, ...keyOf(uid), ...options })
  return signIn(keyOf(uid))
}
/** @param line a method and a path. A path without a leading slash is a route of the bucket browser. */
function send(caller: ApiCaller, line: string, body?: object | string): Promise<Response> {
  const [method, path = ''] = line.split(' ')
  return caller(path.startsWith('/') ? path.slice(1) : `browse/buckets/${path}`, {
    method,
    body: typeof body === 'object' ? JSON.stringify(body) : body,
  })
}
const status = async (...call: Parameters<typeof send>): Promise<number> => (await send(...call)).status
async function ok<T>(...call: Parameters<typeof send>): Promise<T> {
  const response = await send(...call)
  const body = await response.json()
  expect(response.status, JSON.stringify(body)).toBe(200)
  return body as T
}
const bucketsOf = async (caller: ApiCaller) => (await ok<Page<BucketEntry>>(caller, 'GET all')).entries.map(({ name }) => name)

beforeAll(async () => {
  cluster = await Cluster.start({ osds: 1, store: 'memory', dashboard: { rootUser: 'admin', origins: ['*'], s3Url: 'https://s3.example' } })
  const rados = await cluster.connect()
  store = await openStore(rados.env, rados)
  admin = await apiCaller(cluster.dashboard)
  alice = await newUser('alice')
  for (const [caller, bucket] of [
    [admin, 'private'],
    [alice, 'photos'],
    [alice, 'diary'],
  ] as const) {
    await ok(caller, `PUT bucket?bucket=${bucket}`)
    await ok(caller, `PUT content?bucket=${bucket}&key=a`, 'data')
  }
})
afterAll(async () => {
  await store?.stop()
  await cluster?.stop()
})

describe('the session of an S3 user', () => {
  test('every route that is not about its own buckets and keys refuses it', async () => {
    // Creating the routes starts nothing if the host has stopped.
    const host = { signal: AbortSignal.abort(), log: silentLogger, onStop() {}, onChanged() {} } as unknown as ClusterHost
    const lines: string[] = []
    for (const [part, load] of Object.entries(apiParts))
      lines.push(...Object.keys((await load()).routes(host)).map((route) => route.replace(' ', ` api/${part}/`)))
    expect(lines).toEqual(expect.arrayContaining([...s3UserRoutes, 'GET api/live/stream', 'POST api/commands/run']))
    for (const line of lines.filter((one) => !s3UserRoutes.has(one)))
      expect([line, await status(alice, line.replace('api', ''))]).toEqual([line, 403])
    expect(await ok(alice, 'GET /session')).toEqual({ hasCluster: true, hasRootUser: true, s3User: { name: 'alice' } })
  })

  test("no route that it may call reaches another user's bucket or key", async () => {
    const adminKey = await ok<NewKey>(admin, 'POST /s3/keys?bucket=private&access=read-only')
    const query = `bucket=private&key=a&prefix=a/&id=a&size=1&search=a&at=1&action=delete&status=Enabled&method=GET&seconds=60&access=read-only&level=write&mode=GOVERNANCE&accessKey=${adminKey.accessKey}`
    const others: Record<string, number> = {}
    for (const line of s3UserRoutes) {
      const response = await send(
        alice,
        `${line.replace('api', '')}?${query}${line.endsWith('restore') ? '&version=null' : ''}`,
        line.endsWith('part') ? 'a' : line.startsWith('P') ? { tags: [], parts: [], document: '', names: 'all' } : undefined,
      )
      const text = await response.text()
      if (response.status !== 403) others[line] = response.status
      if (response.ok) for (const hidden of [adminKey.accessKey, cluster.s3.accessKeyId, '"private"']) expect(text).not.toContain(hidden)
    }
    expect(others).toEqual({
      'GET api/browse/buckets/endpoint': 200,
      'GET api/browse/buckets/all': 200,
      // These report that nothing is allowed.
      'GET api/browse/buckets/rights': 200,
      'GET api/browse/buckets/search': 200,
      'GET api/browse/buckets/space': 200,
      'PUT api/browse/buckets/bucket': 409,
      // public-access.scaled.test.ts sends valid requests to this route.
      'POST api/browse/buckets/public-marks': 400,
      'GET api/browse/buckets/archive': 404,
      // Their streams report the refusal.
      'POST api/browse/buckets/batch': 200,
      'POST api/browse/buckets/past': 200,
      'POST api/browse/buckets/link': 200,
      // identities.long.test.ts sends valid requests to these routes.
      'GET api/identities/actions': 200,
      'POST api/identities/call': 400,
      'POST api/identities/check': 400,
      'GET api/s3/keys': 200,
      'DELETE api/s3/keys': 404,
    })
  })

  test("its rights name its own folders in a bucket's policy, and nobody else's", async () => {
    const [owner, guest] = [await newUser('landlord'), await newUser('lodger')]
    const grant = (uid: string, keys: string, Condition?: object) => ({
      Effect: 'Allow',
      Principal: { AWS: `arn:aws:iam:::user/${uid}` },
      Action: 's3:PutObject',
      Resource: `arn:aws:s3:::rooms/${keys}`,
      Condition,
    })
    const Statement = [
      grant('lodger', `all/\${aws:username}*`, { Null: { 's3:if-none-match': 'false' } }),
      grant('lodger', 'all/*.jpg'),
      grant('lodger', 'far/*', { IpAddress: { 'aws:SourceIp': '192.0.2.0/24' } }),
      grant('alice', 'all/secret/*'),
    ]
    await ok(owner, 'PUT bucket?bucket=rooms')
    await ok(owner, 'PUT policy?bucket=rooms', { document: JSON.stringify({ Version: '2012-10-17', Statement }) })
    expect(await ok<Rights>(guest, 'GET rights?bucket=rooms')).toEqual({ allowed: [], folders: ['all/', 'all/lodger/'] })
    expect((await ok<Rights>(guest, 'GET rights?bucket=rooms&prefix=all/lodger/')).allowed).toEqual(['write'])
    expect(await ok<Rights>(guest, 'GET rights?bucket=private')).toEqual({ allowed: [], folders: [] })
    await ok(owner, 'DELETE bucket?bucket=rooms')
  })

  test('it lists its own buckets, and its links are signed with its own key', async () => {
    expect(await bucketsOf(alice)).toEqual(['diary', 'photos'])
    expect(await bucketsOf(admin)).toEqual(['diary', 'photos', 'private'])
    const { url } = await ok<{ url: string }>(alice, 'POST link?bucket=photos&key=a&method=GET&seconds=60')
    expect(url).toMatch(/^https:\/\/s3\.example\/photos\/a\?.*Credential=alice-key%2F/)
  })

  test('a bucket policy decides what it may do, as it does for any client', async () => {
    const Statement = {
      Effect: 'Allow',
      Principal: { AWS: 'arn:aws:iam:::user/alice' },
      Action: 's3:GetObject',
      Resource: 'arn:aws:s3:::private/*',
    }
    await ok(admin, 'PUT policy?bucket=private', { document: JSON.stringify({ Version: '2012-10-17', Statement }) })
    expect(await (await send(alice, 'GET content?bucket=private&key=a')).text()).toBe('data')
    expect(await status(alice, 'DELETE content?bucket=private&key=a')).toBe(403)
    await ok(admin, 'PUT policy?bucket=private', { document: '' })
    expect(await status(alice, 'GET content?bucket=private&key=a')).toBe(403)
  })

  const changeKeys = (change: object) => (uid: string) =>
    store.users.update(uid, (user) => ({ ...user, keys: user.keys.map((key) => ({ ...key, ...change })) }))
  test.for<[string, (uid: string) => Promise<unknown>]>([
    ['removed', (uid) => store.users.removeKey(uid, keyOf(uid).accessKey)],
    ['rotated', changeKeys({ secretKey: 'another' })],
    ['inactive', changeKeys({ inactive: true })],
    ['expired', changeKeys({ service: { name: 'old', description: '', expiresMs: 1 } })],
    ['suspended', (uid) => store.users.modify(uid, { suspended: true })],
    ['deleted', (uid) => store.users.rm(uid)],
  ])('it ends when the key is %s', async ([uid, change]) => {
    const user = await newUser(uid)
    await ok(user, 'GET endpoint')
    await change(uid)
    await expect.poll(() => status(user, 'GET endpoint')).toBe(401)
  })

  test("its user's sign-ins close only that user's oldest session", async () => {
    const first = await newUser('eager')
    for (let n = 0; n < SESSIONS_PER_USER_MAX; n++) await signIn(keyOf('eager'))
    expect(await Promise.all([first, alice, admin].map((caller) => status(caller, 'GET endpoint')))).toEqual([401, 200, 200])
  })
})

describe('the root user', () => {
  const run = (caller: ApiCaller) => send(caller, 'POST /commands/run', { words: ['cluster', 'ls'] })

  test('its own keys open the whole dashboard, and revoking one closes its stream', async () => {
    await store.users.addKey('admin', keyOf('root'))
    const root = await signIn(keyOf('root'))
    expect(((await (await run(root)).json()) as CommandOutcome).code).toBe(0)
    const stream = await send(root, 'GET /live/stream')
    await store.users.removeKey('admin', 'root-key')
    await expect.poll(async () => (await run(root)).status).toBe(401)
    await expect(stream.text()).rejects.toThrow()
  })

  test('its service accounts, its subusers and other admin users do not', async () => {
    await store.users.addKey('admin', { ...keyOf('service'), service: { name: 'all', description: '' } })
    await store.users.addKey('admin', { ...keyOf('subuser'), subuser: 'swift' })
    for (const caller of [await signIn(keyOf('service')), await signIn(keyOf('subuser')), await newUser('deputy', { admin: true })])
      expect((await run(caller)).status).toBe(403)
  })

  test('the origin * accepts any host name, but no request from another origin', async () => {
    const statusWith = (headers: Record<string, string>) =>
      new Promise((resolve) => get(`${cluster.dashboard.url}api/session`, { headers }, (response) => resolve(response.resume().statusCode)))
    expect(await statusWith({ host: 'console.example:49001', origin: 'http://console.example:49001' })).toBe(200)
    for (const origin of ['http://console.example:49000', '*'])
      expect(await statusWith({ host: 'console.example:49001', origin })).toBe(403)
  })
})

describe('a key for one bucket', () => {
  test.for([
    ['read-only', 403],
    ['read-write', 200],
  ] as const)('a %s key reaches the objects of its bucket and nothing else', async ([access, onWrite]) => {
    const key = await ok<NewKey>(admin, `POST /s3/keys?bucket=photos&access=${access}`)
    expect(key).toMatchObject({ uid: 'alice', bucket: 'photos', endpoint: 'https://s3.example' })
    const program = await signIn(key)
    expect(await bucketsOf(program)).toEqual(['photos'])
    expect(await (await send(program, 'GET content?bucket=photos&key=a')).text()).toBe('data')
    expect([
      await status(program, 'PUT content?bucket=photos&key=b', 'x'),
      await status(program, 'DELETE content?bucket=photos&key=b'),
    ]).toEqual([onWrite, onWrite])
    for (const line of [
      'GET list?bucket=diary',
      'PUT bucket?bucket=more',
      'GET policy?bucket=photos',
      'PUT versioning?bucket=photos&status=Enabled',
      'POST /s3/keys?bucket=photos&access=read-write',
      `DELETE /s3/keys?accessKey=${key.accessKey}`,
    ])
      expect([line, await status(program, line)]).toEqual([line, 403])
    const entry = { accessKey: key.accessKey, kind: 'service', name: 'photos', access, isActive: true }
    expect(await ok(program, 'GET /s3/keys')).toEqual({ keys: [entry], mayManage: false })
    expect(await ok(admin, 'GET /s3/keys?bucket=photos')).toEqual({ keys: [entry], mayManage: true })
    await ok(admin, `DELETE /s3/keys?bucket=photos&accessKey=${key.accessKey}`)
    await expect.poll(() => status(program, 'GET all')).toBe(401)
  })

  test('a user manages its own service accounts, but no other key, unless a policy denies that', async () => {
    const { accessKey } = await ok<NewKey>(alice, 'POST /s3/keys?bucket=diary&access=read-only')
    expect((await ok<KeyList>(alice, 'GET /s3/keys')).keys.map((key) => key.accessKey)).toEqual(['alice-key', accessKey])
    expect(await status(alice, 'DELETE /s3/keys?accessKey=alice-key')).toBe(404)
    for (const [Action, Resource] of [
      ['admin:CreateServiceAccount', '*'],
      ['iam:CreateAccessKey', 'arn:aws:iam:::user/alice'],
    ]) {
      const value = JSON.stringify({ Version: '2012-10-17', Statement: { Effect: 'Deny', Action, Resource } })
      await store.users.update('alice', (user) => ({ ...user, policies: [{ name: 'no-keys', value }] }))
      expect(await status(alice, 'POST /s3/keys?bucket=diary&access=read-only')).toBe(403)
    }
    await ok(alice, `DELETE /s3/keys?accessKey=${accessKey}`)
  })

  test.for([
    ['an account', 'team-root', 'shared'],
    ['a tenant', 'acme$bob', 'acme:shared'],
  ] as const)('it works for the bucket of %s', async ([, uid, listed]) => {
    const membership = uid === 'team-root' ? { accountId: (await store.accounts.create({ name: 'team' })).id, accountRoot: true } : {}
    await ok(await newUser(uid, membership), 'PUT bucket?bucket=shared')
    expect(await bucketsOf(admin)).toContain(listed)
    const program = await signIn(await ok<NewKey>(admin, `POST /s3/keys?bucket=${listed}&access=read-write`))
    await ok(program, `PUT content?bucket=shared&key=${listed}`, 'x')
    expect(await bucketsOf(program)).toEqual(['shared'])
    expect(await ok(admin, `GET list?bucket=${listed}`)).toMatchObject({ entries: [{ name: listed }] })
  })
})

describe('bucket documents', () => {
  test('lifecycle rules are read back as they were written', async () => {
    const And = { Prefix: '007', Tags: [{ Key: 'a', Value: '<1>' }], ObjectSizeGreaterThan: 5 }
    const Rules = [
      { ID: '1', Status: 'Enabled', Filter: { And }, Expiration: { Days: 30 }, Transitions: [{ Days: 1, StorageClass: 'STANDARD_IA' }] },
      {
        ID: 'b',
        Status: 'Disabled',
        Filter: {},
        Expiration: { ExpiredObjectDeleteMarker: true },
        AbortIncompleteMultipartUpload: { DaysAfterInitiation: 7 },
      },
      {
        ID: 'c',
        Status: 'Enabled',
        Filter: { Tag: { Key: 'a', Value: '' } },
        NoncurrentVersionExpiration: { NoncurrentDays: 2, NewerNoncurrentVersions: 3 },
      },
      { ID: 'd', Status: 'Disabled', Filter: { ...And, Tags: [...And.Tags, { Key: 'b', Value: '2' }] }, Expiration: { Days: 1 } },
    ]
    expect(await ok(alice, 'GET lifecycle?bucket=diary')).toBe('')
    await ok(alice, 'PUT lifecycle?bucket=diary', { document: JSON.stringify({ Rules }) })
    // Several tags come back inside And, where SDKs expect them.
    const returned = Rules.map((rule) => (rule.ID === 'd' ? { ...rule, Filter: { And: rule.Filter } } : rule))
    expect(JSON.parse(await ok(alice, 'GET lifecycle?bucket=diary'))).toEqual({ Rules: returned })
  })

  const rule = (more: string): string => `{"Rules":[{"Status":"Enabled","Expiration":{"Days":1},${more}}]}`
  test.for<[string, string, string]>([
    ['lifecycle', '{', 'not valid JSON'],
    ['lifecycle', '{"Rules":{}}', '$.Rules must be a list'],
    ['lifecycle', rule('"Filter":{"Prefx":"tmp/"}'), 'cannot contain Prefx'],
    ['lifecycle', rule('"Filter":{"Prefix":null}'), 'must not be null'],
    ['lifecycle', rule('"Filter":{"Prefix":{}}'), 'must not be an object'],
    ['lifecycle', rule('"Filter":{"Tags":[]}'), 'must not be empty'],
    ['lifecycle', rule('"Filter":""'), 'must be an object'],
    ['lifecycle', rule('"Filter":{"Prefix":"tmp/"},"Filter":{}'), 'more than once'],
    ['lifecycle', rule('"Filter/><Prefix":""'), 'cannot contain'],
    ['policy', '{"Statement":{"Effect":"Permit"}}', 'MalformedPolicy'],
  ])('the %s %s is refused with its cause', async ([name, document, cause]) => {
    const response = await send(alice, `PUT ${name}?bucket=photos`, { document })
    expect([response.status, await response.json()]).toMatchObject([400, { error: expect.stringContaining(cause) }])
    expect(await ok(alice, `GET ${name}?bucket=photos`)).toBe('')
  })
})

// Last, because it blocks Alice's key.
test('wrong keys get one answer, and concurrent guesses cannot exceed the limit', async () => {
  const guesses = [keyOf('suspended'), keyOf('unknown'), { accessKey: '', secretKey: '' }, { accessKey: '\0\ud800', secretKey: '' }]
  const others = guesses.length
  while (guesses.length < others + 2 * WRONG_MAX) guesses.push({ accessKey: 'alice-key', secretKey: `guess-${guesses.length}` })
  const responses = await Promise.all(guesses.map(attempt))
  const refused = responses.filter((response) => response.status === 401)
  expect([refused.length, responses.filter((response) => response.status === 429).length]).toEqual([others + WRONG_MAX, WRONG_MAX])
  expect(new Set(await Promise.all(refused.map((response) => response.text()))).size).toBe(1)
  expect((await attempt(keyOf('alice'))).status).toBe(429)
})

test('only the right root key gets 503 instead of 401, and only while the gateway has not stored it yet', async () => {
  await using rados = await cluster.connect()
  const root = { accessKeyId: 'new-root', secretAccessKey: 'new-secret' }
  const layout = () => ({ ...cluster.layout, s3: { ...cluster.layout.s3, ...root } })
  const hostWith = (isStarting: boolean) =>
    ({
      layout,
      rados: async () => rados,
      signal: new AbortController().signal,
      isGatewayStarting: () => isStarting,
    }) as unknown as ClusterHost
  await expect(identityOf(hostWith(true), root)).rejects.toMatchObject({ status: 503, message: expect.stringContaining('still starting') })
  await expect(identityOf(hostWith(true), { ...root, secretAccessKey: 'wrong' })).rejects.toMatchObject({ status: 401 })
  await expect(identityOf(hostWith(false), root)).rejects.toMatchObject({ status: 401 })
})
