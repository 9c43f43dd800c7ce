// A suspension closes every way to a standalone user's buckets, stops the user's whole account, and ends when the user is enabled.
import { createHmac } from 'node:crypto'
import { Client } from 'minio'
import { afterAll, beforeAll, expect, onTestFinished, test, vi } from 'vitest'
import { localS3 } from '../../../../src/rgw/gateway/local-client.ts'
import { setSubuser } from '../../../../src/rgw/mod.ts'
import { checkBucketOpen, checkCallerActive } from '../../../../src/rgw/service/calls/suspension.ts'
import { signedForm } from '../../../support/signed-form.ts'
import { commandLine } from '../command-line.ts'
import { type Fixture, openTestStore, refusal, region, startFixture } from '../harness.ts'
import { assume, call, credentialsOf as issued } from '../iam/harness.ts'
import { Admin, keysOf } from '../minio/harness.ts'
import { ruleTo, setRules, statusOf, versionedBucket } from '../replication/harness.ts'
import { exampleOf, outcomeOf } from '../s3/operations/examples.ts'
import { rows } from '../s3/operations/required-actions.ts'
import { callsBy } from '../service-model.ts'
import { headersOf, type Reply, type SignedRequestArgs, sendSigned } from '../wire.ts'

const CLOSED = 'UserSuspended'
let fixture: Fixture
const credentialsOf = (name: string) => ({ accessKeyId: name, secretAccessKey: keysOf(name).secret })
const s3Of = (name: string) => fixture.client({ credentials: credentialsOf(name) })
const send = (...request: SignedRequestArgs): Promise<Reply> => sendSigned(fixture, ...request)
const addUser = (uid: string, more: object = {}) =>
  fixture.rgw.users.create({ uid, displayName: uid, accessKey: uid, secretKey: keysOf(uid).secret, ...more })
const openTo = (owner: string, Bucket: string, Principal: unknown = '*') => {
  const Statement = { Effect: 'Allow', Principal, Action: 's3:*', Resource: [`arn:aws:s3:::${Bucket}`, `arn:aws:s3:::${Bucket}/*`] }
  return s3Of(owner).putBucketPolicy({ Bucket, Policy: JSON.stringify({ Statement }) })
}
async function whileSuspended<T>(uid: string, work: () => Promise<T>): Promise<T> {
  await fixture.rgw.users.modify(uid, { suspended: true })
  try {
    return await work()
  } finally {
    await fixture.rgw.users.modify(uid, { suspended: false })
  }
}
async function swiftToken(uid: string): Promise<Record<string, string>> {
  await setSubuser(fixture.rgw.store, uid, 'swift', { access: 'full', swiftKey: { secretKey: 'secret' } })
  const { headers } = await send('GET', '/auth', { anonymous: true, headers: { 'x-auth-user': `${uid}:swift`, 'x-auth-key': 'secret' } })
  return { 'x-auth-token': String(headers['x-auth-token']) }
}

beforeAll(async () => {
  fixture = await startFixture({ limits: { replicationSweepMs: 50, replicationRetryMs: 5 } })
  for (const uid of ['owner', 'guest']) {
    await addUser(uid)
    await s3Of(uid).createBucket({ Bucket: `of-${uid}` })
    await s3Of(uid).putObject({ Bucket: `of-${uid}`, Key: 'k', Body: 'data' })
    await openTo(uid, `of-${uid}`)
  }
})
afterAll(() => fixture.stop())

test('every S3 operation on the bucket of a suspended user is refused', async () => {
  await fixture.rgw.users.modify('tester', { maxBuckets: 0 })
  const guest = callsBy(s3Of('guest'))
  for (const row of rows.filter(({ name }) => name !== 'CreateBucket' && name !== 'ListBuckets')) {
    const example = await exampleOf(fixture, row.name, row)
    const input = { ...example.input, ...(await row.input(example)) }
    const { name, status } = await whileSuspended('tester', () => refusal(guest(row.name, input)))
    // The response to HEAD has no code.
    expect.soft([status, row.name.startsWith('Head') || name === CLOSED], `${row.name}: ${name}`).toEqual([403, true])
    expect.soft(await outcomeOf(guest(row.name, input)), row.name).not.toBe(CLOSED)
  }
})

test('every other way to the data is closed, and opens again', async () => {
  const [owner, guest] = [await swiftToken('owner'), await swiftToken('guest')]
  const swift = (method: string, path: string, headers = {}) => send(method, `/swift/v1/AUTH_${path}`, { anonymous: true, headers })
  await swift('POST', 'owner/of-owner', { ...owner, 'x-container-meta-temp-url-key': 'key' })
  await swift('PUT', 'guest/of-guest/large', { ...guest, 'x-object-manifest': 'of-owner/k' })
  const signature = createHmac('sha256', 'key').update('GET\n4000000000\n/v1/AUTH_owner/of-owner/k').digest('hex')
  await s3Of('owner').putBucketWebsite({ Bucket: 'of-owner', WebsiteConfiguration: { IndexDocument: { Suffix: 'k' } } })
  async function form(fields: Record<string, string>) {
    const body = new FormData()
    for (const [name, value] of Object.entries({ ...fields, file: new Blob(['data']) })) body.append(name, value)
    const response = await fetch(`${fixture.rgw.endpoint}/of-owner`, { method: 'POST', body })
    return { status: response.status, body: await response.text() }
  }
  const presigned = (name: string) => async () => {
    const { hostname: endPoint, port } = new URL(fixture.rgw.endpoint)
    const client = new Client({ endPoint, port: Number(port), useSSL: false, region, accessKey: name, secretKey: keysOf(name).secret })
    const response = await fetch(await client.presignedGetObject('of-owner', 'k', 60))
    return { status: response.status, body: await response.text() }
  }
  const ways: Record<string, () => Promise<Pick<Reply, 'status' | 'body'>>> = {
    'unsigned GET': () => send('GET', '/of-owner/k', { anonymous: true }),
    'unsigned PUT': () => send('PUT', '/of-owner/new', { anonymous: true, body: 'data' }),
    "the owner's presigned URL": presigned('owner'),
    "a guest's presigned URL": presigned('guest'),
    'unsigned form': () => form({ key: 'form' }),
    'signed form': () => form(signedForm({ ...credentialsOf('guest'), bucket: 'of-owner' }, [{ key: 'form' }], { key: 'form' })),
    website: () => send('GET', '/', { anonymous: true, host: 'of-owner.s3-website.localhost' }),
    'copy source': () => send('PUT', '/of-guest/copy', { ...keysOf('guest'), headers: { 'x-amz-copy-source': 'of-owner/k' } }),
    'unsigned Swift': () => swift('GET', 'owner/of-owner/k'),
    "the owner's Swift token": () => swift('GET', 'owner', owner),
    "a guest's Swift token": () => swift('GET', 'owner/of-owner', guest),
    'Swift ACL': () => swift('POST', 'owner/of-owner', { ...guest, 'x-container-write': 'guest' }),
    'Swift copy': () => swift('PUT', 'guest/of-guest/copy', { ...guest, 'x-copy-from': 'of-owner/k' }),
    'Swift segments': () => swift('GET', 'guest/of-guest/large', guest),
    TempURL: () => swift('GET', `owner/of-owner/k?temp_url_sig=${signature}&temp_url_expires=4000000000`),
  }
  for (const [name, way] of Object.entries(ways)) {
    const closed = await whileSuspended('owner', way)
    expect.soft(closed, name).toMatchObject({ status: 403, body: expect.stringContaining('is suspended') })
    const open = await way()
    expect.soft(open.status, `${name}: ${open.body}`).toBeLessThan(300)
  }
})

test("a guest's watch ends, and no new one starts", async () => {
  const path = '/of-owner?events=s3%3AObjectCreated%3A%2A&ping=1'
  const watch = () => fetch(fixture.rgw.endpoint + path, { headers: headersOf(fixture, 'GET', path, keysOf('guest')) })
  const running = await watch()
  expect(running.status).toBe(200)
  await whileSuspended('owner', async () => {
    expect(await running.text()).toMatch(/^(\{"Records":null\}\n)+$/)
    expect(await (await watch()).text()).toContain(CLOSED)
  })
})

test('admins, migrations and admin commands still reach the bucket', () =>
  whileSuspended('owner', async () => {
    await fixture.s3.putObject({ Bucket: 'of-owner', Key: 'by-admin', Body: 'data' })
    await fixture.s3.deleteObject({ Bucket: 'of-owner', Key: 'by-admin' })
    const local = localS3(fixture.rgw.store, {})
    onTestFinished(() => local.stop())
    expect(await local.client.send({ method: 'GET', bucket: 'of-owner', key: 'k' })).toMatchObject({ status: 200 })
    const { run } = commandLine(fixture.rados.another())
    expect(await run('bucket stats --bucket of-owner')).toMatchObject({ owner: 'owner' })
    expect(await run('bucket policy test --bucket of-owner --object k --action s3:GetObject --uid guest')).toMatchObject({
      allowed: false,
      reason: expect.stringContaining('is suspended'),
    })
  }))

test('replicas wait for the end of the suspension, and access logs are not written', async () => {
  const [source, copy] = [await versionedBucket(s3Of('guest')), await versionedBucket(s3Of('owner'))]
  await openTo('owner', copy)
  await setRules(s3Of('guest'), source, [ruleTo(copy)])
  await openTo('owner', 'of-owner', { Service: 'logging.s3.amazonaws.com' })
  onTestFinished(() => openTo('owner', 'of-owner').then(() => {}))
  const LoggingEnabled = { TargetBucket: 'of-owner', TargetPrefix: 'logs/' }
  await s3Of('guest').putBucketLogging({ Bucket: source, BucketLoggingStatus: { LoggingEnabled } })
  const flush = async () => (await send('POST', `/${source}?logging`, keysOf('guest'))).code
  const { run } = commandLine(fixture.rados.another())
  await whileSuspended('owner', async () => {
    await s3Of('guest').putObject({ Bucket: source, Key: 'k', Body: 'data' })
    await vi.waitFor(async () => expect(JSON.stringify(await run(`replication status --bucket ${source}`))).toContain('is suspended'), {
      timeout: 10_000,
    })
    expect(await statusOf(s3Of('guest'), source, 'k')).toBe('PENDING')
    expect((await send('PUT', `/${copy}/k?replication`, keysOf('guest'))).code).toBe(CLOSED)
    expect(await flush()).toBe(CLOSED)
  })
  await vi.waitFor(async () => expect(await statusOf(s3Of('guest'), source, 'k')).toBe('COMPLETED'), { timeout: 10_000 })
  expect(await flush()).toBeUndefined()
  expect((await s3Of('owner').listObjectsV2({ Bucket: 'of-owner', Prefix: 'logs/' })).KeyCount).toBe(1)
})

test("the users, service accounts, sessions and roles of a standalone user's account stop with it", async () => {
  await addUser('member', { rootUid: 'owner' })
  await new Admin(fixture, keysOf('member')).addKey('member-key')
  const trust = JSON.stringify({ Statement: { Effect: 'Allow', Principal: { AWS: '*' }, Action: 'sts:AssumeRole' } })
  await fixture.rgw.store.roles.create({ name: 'owned', trust, rootUid: 'owner' })
  await fixture.rgw.store.roles.create({ name: 'common', trust })
  async function session(name: string, role?: string) {
    const opened = role ? assume(fixture, keysOf(name), `arn:aws:iam:::role/${role}`) : call(fixture, 'GetSessionToken', {}, keysOf(name))
    const { accessKey: accessKeyId = '', secret: secretAccessKey = '', token: sessionToken = '' } = await issued(opened)
    return fixture.client({ credentials: { accessKeyId, secretAccessKey, sessionToken } })
  }
  const callers = {
    user: s3Of('member'),
    'service account': s3Of('member-key'),
    session: await session('member'),
    "a member's session of another role": await session('member', 'common'),
    "a guest's session of the account's role": await session('guest', 'owned'),
  }
  for (const [name, s3] of Object.entries(callers)) {
    const read = () => outcomeOf(s3.listObjectsV2({ Bucket: 'of-guest' }).then(() => ({})))
    expect.soft([await whileSuspended('owner', read), await read()], name).toEqual([CLOSED, 'ok'])
  }
  const token = await swiftToken('member')
  await whileSuspended('owner', async () => {
    expect(await new Admin(fixture, keysOf('member')).code('PUT add-service-account', {})).toBe(CLOSED)
    expect((await send('GET', '/swift/v1/AUTH_guest/of-guest/k', { anonymous: true, headers: token })).status).toBe(403)
  })
})

test('the buckets of an account stay open when its member or its root user is suspended', async () => {
  const { id: accountId } = await fixture.rgw.store.accounts.create({ name: 'team' })
  await addUser('team-root', { accountId, accountRoot: true })
  await s3Of('team-root').createBucket({ Bucket: 'of-team' })
  await openTo('team-root', 'of-team')
  await addUser('disabled', { rootUid: 'owner' })
  const list = (bucket: string) => async () => (await send('GET', `/${bucket}`, { anonymous: true })).status
  expect([await whileSuspended('team-root', list('of-team')), await whileSuspended('disabled', list('of-owner'))]).toEqual([200, 200])
})

test('another gateway follows each command within 5 seconds, and looks an owner up once in that time', async () => {
  let nowMs = 1e12
  const { users, buckets, requesters } = await openTestStore(fixture.rados.another(), { now: () => nowMs })
  const [bucket, owner] = [await buckets.get('of-owner'), await users.info('owner')]
  const requester = await requesters.ofUser(owner)
  const find = vi.spyOn(users, 'find')
  expect([checkCallerActive(users, owner, requester), checkBucketOpen(users, bucket, requester)]).toEqual([undefined, undefined])
  expect(find).not.toHaveBeenCalled()
  await checkBucketOpen(users, bucket)
  expect(checkBucketOpen(users, bucket)).toBeUndefined()
  expect(find).toHaveBeenCalledOnce()

  const { run } = commandLine(fixture.rados.another())
  const commands = [
    (suspended: boolean) => run(`user ${suspended ? 'suspend' : 'enable'} --uid owner`),
    (suspended: boolean) => send('POST', `/admin/user?suspended=${suspended}&uid=owner`),
  ]
  const isClosed = async () => checkBucketOpen(users, bucket)
  for (const command of commands) {
    for (const suspended of [true, false]) {
      await command(suspended)
      nowMs += 5000
      expect(await isClosed().catch(({ code }) => code)).toBe(suspended ? CLOSED : undefined)
    }
  }
})
