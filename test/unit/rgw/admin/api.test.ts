// The Admin Operations API: the answers of a real radosgw, who may call it, and a bucket named admin.
import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { afterAll, beforeAll, expect, test } from 'vitest'
import { resources } from '../../../../src/rgw/api/radosgw/mod.ts'
import { changeCaps, setSubuser } from '../../../../src/rgw/mod.ts'
import { type Fixture, startFixture } from '../harness.ts'
import { type SignedRequestArgs, sendSigned } from '../wire.ts'

let fixture: Fixture
const ALL_CAPS = 'users=*;buckets=*;usage=*;metadata=*;info=*;accounts=*;ratelimit=*'
/** Each user's ID is also its access key and its secret key. */
async function addUser(uid: string, caps = '', admin = false): Promise<void> {
  await fixture.rgw.users.create({ uid, displayName: uid, accessKey: uid, secretKey: uid, admin })
  await changeCaps(fixture.rgw.store, uid, caps, true)
}
beforeAll(async () => {
  fixture = await startFixture()
  await addUser('test', ALL_CAPS)
})
afterAll(() => fixture.stop())

/** Sends `METHOD resource?query | body`, or `METHOD /path` for S3. The outcome is the status and any error code. */
async function call(line: string, key = 'test', more: SignedRequestArgs[2] = {}) {
  const [head = '', body = ''] = line.split(' | ')
  const [method, target] = [head.slice(0, head.indexOf(' ')), encodeURI(head.slice(head.indexOf(' ') + 1))]
  const sender = { accessKey: key, secret: key, anonymous: key === '-', body, ...more }
  const reply = await sendSigned(fixture, method, target.startsWith('/') ? target : `/admin/${target}`, sender)
  const json = reply.headers['content-type'] === 'application/json' && reply.body !== '' ? JSON.parse(reply.body) : undefined
  return { ...reply, json, outcome: reply.status < 300 ? String(reply.status) : `${reply.status} ${json?.Code ?? reply.code}` }
}
const outcome = async (...args: Parameters<typeof call>): Promise<string> => (await call(...args)).outcome

/** The path and the type of every field, with the items of a list as one. */
function fieldsOf(value: unknown, path = ''): string[] {
  if (Array.isArray(value)) return [`${path}[]`, ...value.flatMap((item) => fieldsOf(item, `${path}[]`))]
  if (typeof value !== 'object' || value === null) return [`${path}: ${typeof value}`]
  return Object.entries(value).flatMap(([name, inner]) => fieldsOf(inner, `${path}.${name}`))
}

/** The calls that Ceph answers differently, mostly because it ignores a value. */
const differences: Record<string, string> = {
  'PUT user?uid=b&display-name=B&key-type=swift': '400 InvalidKeyType',
  'POST user?uid=b&op-mask=bad': '400 InvalidArgument',
  '<ak GET user?uid=test&format=xml': '501 NotImplemented',
  'PUT user?uid=a&subuser=s&access=read': '409 SubuserExists',
  'PUT user?key&uid=b&access-key=k2&secret-key=s2': '409 KeyExists',
  'GET bucket?uid=no': '404 NoSuchKey',
  'GET bucket?uid=no&stats=true': '404 NoSuchKey',
  'GET bucket?policy&bucket=buck&object=no': '404 NoSuchKey',
  'GET bucket?index&bucket=buck&check-objects=true&fix=false': '400 InvalidArgument',
  'PUT bucket?quota&bucket=buck&max-size-kb=10': '200',
  'GET ratelimit?ratelimit-scope=user&uid=a': '501 NotImplemented',
  'GET ratelimit?global=true': '501 NotImplemented',
  'GET usage?start=bad&show-entries=false&show-summary=false': '400 InvalidArgument',
}
/** Resharding, S3 Select's counters, and fields that keep the format of radosgw-admin 16. */
const absent =
  /reshard|index_generation|read_tracker|bytes_(processed|returned)|^\.objects|^\.data\.(linked|has_bucket_info|keys\[\]\.(active|create))/

test('the calls that were recorded from radosgw get the same statuses, error codes, fields and types', async () => {
  const recorded = readFileSync(join(import.meta.dirname, '../../../corpus/rgw/admin-api.jsonl'), 'utf8')
  for (const text of recorded.trim().split('\n')) {
    const [line, status, answer] = JSON.parse(text) as [string, number, unknown]
    const [, key = 'test', rest = ''] = /^(?:<(\S+) )?(.*)$/.exec(line) ?? []
    const reply = await call(rest, key, { sha256: 'UNSIGNED-PAYLOAD', isHashImplied: !rest.includes(' /') })
    if (line in differences) expect(reply.outcome, line).toBe(differences[line])
    else if (typeof answer === 'string') expect(reply.outcome, line).toBe(`${status} ${answer}`)
    else {
      expect(reply.status, line).toBe(status)
      const ours = new Set(fieldsOf(reply.json))
      const lacking = answer === null ? [] : fieldsOf(answer).filter((field) => !ours.has(field) && !absent.test(field))
      expect(lacking, line).toEqual([])
    }
  }
})

test('every operation requires its own capability, and refuses an unknown parameter', async () => {
  await addUser('limited')
  await addUser('boss', '', true)
  const { store } = fixture.rgw
  const allow = (Action: string): string => JSON.stringify({ Version: '2012-10-17', Statement: { Effect: 'Allow', Action, Resource: '*' } })
  await store.users.update('limited', (user) => ({ ...user, policies: [{ name: 'all', value: allow('*') }] }))
  await setSubuser(store, 'boss', 'sub', { access: 'readwrite', key: { accessKey: 'sub', secretKey: 'sub' } })
  await store.users.addKey('boss', { accessKey: 'app', secretKey: 'app', service: { name: '', description: '', policy: allow('s3:*') } })
  for (const [resource, operations] of resources) {
    const plain = `GET ${resource}?format=json&unknown=1`
    expect(await outcome(plain, 'boss'), plain).toBe('400 InvalidArgument')
    for (const key of ['sub', 'app', '-']) expect(await outcome(plain, key), `${key}: ${plain}`).toBe('403 AccessDenied')
    for (const [name, { needs }] of Object.entries(operations)) {
      const [method, selector = 'format'] = name.split(' ')
      const line = `${method} ${resource}?${selector}&unknown=1`
      await changeCaps(store, 'limited', ALL_CAPS, true)
      await changeCaps(store, 'limited', needs[0] as string, false)
      expect(await outcome(line, 'limited'), line).toBe('403 AccessDenied')
      expect(method === 'GET' || needs.every((need) => need.endsWith('=write')), line).toBe(true)
      await changeCaps(store, 'limited', ALL_CAPS, false)
      await changeCaps(store, 'limited', needs[0] as string, true)
      expect((await call(line, 'limited')).json.Message, line).toMatch(/'unknown' is not supported/)
    }
  }
})

test('a session cannot call the API, and user-info-without-keys shows no secret', async () => {
  const form = { service: 'sts', headers: { 'content-type': 'application/x-www-form-urlencoded' } }
  const { body } = await call('POST / | Action=GetSessionToken&Version=2011-06-15', 'test', form)
  expect(body).toContain('<SessionToken>')
  const [accessKey, secret, token] = ['AccessKeyId', 'SecretAccessKey', 'SessionToken'].map(
    (name) => body.split(`<${name}>`)[1]?.split('<')[0],
  )
  const refused = await call('GET info', accessKey, { secret: secret as string, headers: { 'x-amz-security-token': token as string } })
  expect(refused.json.Message).toMatch(/temporary credentials cannot/)
  await addUser('viewer', 'user-info-without-keys=read')
  const seen = await call('GET user?uid=test', 'viewer')
  expect(seen.json.user_id).toBe('test')
  expect(seen.body).not.toContain('secret')
})

test('a call without x-amz-content-sha256 can sign UNSIGNED-PAYLOAD or its body, and a signed body cannot change', async () => {
  const quota = 'PUT user?quota&uid=test&quota-type=user | {"enabled":true,"max_size_kb":2}'
  expect(await outcome(quota, 'test', { service: 's3' })).toBe('200')
  expect(await outcome(quota, 'test', { sha256: '0'.repeat(64) })).toBe('400 XAmzContentSHA256Mismatch')
  expect(await outcome(quota, 'test', { service: 's3', secret: 'wrong' })).toBe('403 SignatureDoesNotMatch')
  const { json } = await call('GET user?quota&uid=test&quota-type=user', 'test', { sha256: 'UNSIGNED-PAYLOAD', isHashImplied: true })
  expect(json).toEqual({ enabled: true, check_on_raw: false, max_size: 2048, max_size_kb: 2, max_objects: -1 })
})

test('an operation mask limits a user and its subusers to the kinds that it names', async () => {
  await addUser('masked')
  await call('PUT user?uid=masked&subuser=full&access=full&access-key=masked-sub&secret-key=masked-sub')
  await call('PUT /masked', 'masked')
  const attempts = { write: 'PUT /masked/a', read: 'GET /masked', delete: 'DELETE /masked/a' }
  for (const mask of ['read', 'write', 'delete', 'read, delete', '<none>', 'read, write, delete']) {
    expect((await call(`POST user?uid=masked&op-mask=${mask}`)).json.op_mask).toBe(mask)
    for (const [kind, line] of Object.entries(attempts))
      for (const key of ['masked', 'masked-sub']) expect((await call(line, key)).status < 300, `${mask}: ${line}`).toBe(mask.includes(kind))
  }
  // A new secret leaves the key with its subuser.
  const { json } = await call('PUT user?key&uid=masked&access-key=masked-sub&secret-key=new')
  expect(json).toContainEqual({ user: 'masked:full', access_key: 'masked-sub', secret_key: 'new', active: true })
})

test('a quota that is read and sent back stays the same', async () => {
  const quota = 'user?quota&uid=test&quota-type=bucket'
  for (const size of [-1, 0, 4096]) {
    await call(`PUT ${quota}&max-size=${size}`)
    const { json } = await call(`GET ${quota}`)
    await call(`PUT ${quota}&max-size=${json.max_size}&max-size-kb=${json.max_size_kb}&max-objects=${json.max_objects}`)
    expect((await call(`GET ${quota}`)).json).toEqual(json)
  }
})

test('a user keeps its placement tags, and its default storage class applies to its new buckets', async () => {
  const settings = 'placement-tags=ssd,fast&default-storage-class=STANDARD_IA'
  await call(`PUT user?uid=placed&display-name=P&access-key=placed&secret-key=placed&${settings}`)
  const { json } = await call('GET user?uid=placed')
  expect(json).toMatchObject({ placement_tags: ['ssd', 'fast'], default_storage_class: 'STANDARD_IA' })
  await call('PUT /placed', 'placed')
  expect(await outcome('POST user?uid=placed&default-storage-class=NONE')).toBe('400 InvalidArgument')
  expect((await call('POST user?uid=placed&placement-tags=&default-storage-class=STANDARD')).json.placement_tags).toEqual([])
  await call('PUT /placed/a | data', 'placed')
  await call('PUT /placed/b | data', 'placed', { headers: { 'x-amz-storage-class': 'STANDARD' } })
  expect((await call('GET /placed', 'placed')).body.match(/(?<=<StorageClass>)\w+/g)).toEqual(['STANDARD_IA', 'STANDARD'])
  expect((await call('GET bucket?bucket=placed')).json.placement_rule).toBe('default-placement/STANDARD_IA')
})

test("a bucket's rate limit refuses requests with SlowDown while it is enabled", async () => {
  await addUser('hasty')
  await call('PUT /hasty', 'hasty')
  const limit = 'POST ratelimit?ratelimit-scope=bucket&bucket=hasty'
  await call(`${limit}&max-read-ops=1&max-write-bytes=2&enabled=true`)
  for (const line of ['PUT /hasty/a | data', 'GET /hasty/a'])
    expect([await outcome(line, 'hasty'), await outcome(line, 'hasty')], line).toEqual(['200', '503 SlowDown'])
  await call(`${limit}&enabled=false`)
  expect(await outcome('GET /hasty/a', 'hasty')).toBe('200')
})

test("the objects of a bucket named admin stay accessible, also in a tenant, and the API's calls still reach the API", async () => {
  await call('PUT user?uid=t$keeper&display-name=K&access-key=tenant&secret-key=tenant')
  await addUser('keeper')
  for (const owner of ['tenant', 'keeper']) {
    await call('PUT /admin', owner)
    for (const key of ['user', 'info', 'metadata/user', 'report.json?format=json']) {
      expect(await outcome(`PUT /admin/${key} | ${owner}`, owner), key).toBe('200')
      expect((await call(`GET /admin/${key}`, owner)).body, key).toBe(owner)
    }
  }
  expect((await call('GET metadata/user?format=json')).json).toContain('keeper')
  expect((await call('GET metadata/user', 'test', { service: 's3' })).json).toContain('keeper')
  expect(await outcome('GET config?format=json')).toBe('501 NotImplemented')
})
