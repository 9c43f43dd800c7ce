// Whatever a setup file can turn on, it can turn off. Each field of the schema has a row, whose effect is observed through requests.
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterAll, afterEach, beforeEach, expect, test, vi } from 'vitest'
import { runSetup } from '../../../../src/rgw/gateway/setup/apply.ts'
import { loadSetupFile } from '../../../../src/rgw/gateway/setup/file.ts'
import { setupSchema } from '../../../../src/rgw/gateway/setup/format.ts'
import type { Mode } from '../../../../src/rgw/gateway/setup/run.ts'
import { policyArn } from '../../../../src/rgw/storage/identities/managed-policies.ts'
import { credentials, type Fixture, startFixture } from '../harness.ts'
import { Admin, keysOf } from '../minio/harness.ts'
import { askSigned } from '../wire.ts'

const folder = mkdtempSync(join(tmpdir(), 'sepiola-switches-'))
afterAll(() => rmSync(folder, { recursive: true }))
let fixture: Fixture
let uploads = 0
beforeEach(async () => {
  fixture = await startFixture({ rgw: { buckets: ['box'], corsOrigins: [], webhooks: [{ id: 'app', endpoint: 'http://127.0.0.1:1/' }] } })
  await fixture.s3.putObject({ Bucket: 'box', Key: 'a', Body: 'a' })
})
afterEach(() => fixture.stop())

function run(setup: object, mode: Mode) {
  const path = join(folder, 'setup.json')
  writeFileSync(path, JSON.stringify(setup))
  const target = {
    store: fixture.rgw.store,
    monitors: fixture.rados,
    rootKey: credentials.accessKeyId,
    webhooks: ['app'],
    publicBuckets: [],
  }
  return runSetup(target, loadSetupFile(path), mode)
}

/** Also verifies that a check predicts the outcome without writing, and that a second start changes nothing. @returns the warnings. */
async function start(setup: object): Promise<string[]> {
  const { users, groups, policies, buckets } = fixture.rgw.store
  const writers = [users, groups, policies, buckets].flatMap((part) => [vi.spyOn(part, 'create'), vi.spyOn(part, 'update')])
  for (const writer of writers) writer.mockClear()
  const predicted = await run(setup, 'check')
  for (const writer of writers) expect(writer).not.toHaveBeenCalled()
  const outcome = await run(setup, 'apply')
  expect(outcome).toEqual({ ...predicted, problems: [] })
  for (const writer of writers) writer.mockClear()
  expect(await run(setup, 'apply')).toEqual({ changes: [], problems: [], warnings: outcome.warnings })
  for (const writer of writers) expect(writer).not.toHaveBeenCalled()
  return outcome.warnings
}

const reads = (name: string) => async () => (await askSigned(fixture, 'GET', '/box/a', keysOf(name))).status === 200
const isPublic = async (key = 'a') => (await askSigned(fixture, 'GET', `/box/${key}`, { anonymous: true })).status === 200
const has = (subResource: string, text: string) => async () => (await askSigned(fixture, 'GET', `/box?${subResource}`)).body.includes(text)
const preflight = { anonymous: true, headers: { origin: 'https://app.test', 'access-control-request-method': 'PUT' } }
const policyOf = (...Statement: object[]) => ({ Version: '2012-10-17', Statement })
const READ = { Effect: 'Allow', Action: 's3:GetObject', Resource: 'arn:aws:s3:::box/*' }
const NO_READ = { ...READ, Effect: 'Deny' }
const ANN = { name: 'ann', secretKey: 'ann-secret' }
const READER = { ...ANN, policies: ['readonly'] }
const KEY = { accessKey: 'job', secretKey: 'job-secret' }

const ofBucket = (fields: object) => ({ buckets: [{ name: 'box', ...fields }] })
const ofUser = (base: object) => (fields: object) => ({
  groups: [{ name: 'team', policies: ['readonly'] }],
  users: [{ ...base, ...fields }],
})
const ofKey = (fields: object) => ({ users: [{ ...READER, keys: [{ ...KEY, ...fields }] }] })
const ofGroup = (base: object) => (fields: object) => ({
  groups: [{ name: 'team', ...base, ...fields }],
  users: [{ ...ANN, groups: ['team'] }],
})
const not = (isOn: () => Promise<boolean>) => async () => !(await isOn())

interface Switch {
  readonly file: (fields: object) => object
  readonly on: unknown
  readonly off: readonly unknown[]
  readonly isOn: () => Promise<boolean>
  /** The warning of a start whose file has lost the field. There is none if the field opens nothing. */
  readonly warning?: RegExp
}
const status = (kind: string, file: Switch['file'], works: Switch['isOn']): Record<string, Switch> => ({
  [`${kind}.enabled`]: { file, on: false, off: [true], isOn: not(works) },
  [`${kind}.disabled`]: { file, on: true, off: [false], isOn: not(works) },
})

const SWITCHES: Record<string, Switch> = {
  'bucket.versioning': { file: ofBucket, on: true, off: [false, 'Suspended'], isOn: has('versioning', 'Enabled') },
  'bucket.anonymous': {
    file: ofBucket,
    on: 'download',
    off: ['none', 'private', false, 'upload'],
    isOn: isPublic,
    warning: /makes it public/,
  },
  'bucket.policy': {
    file: ofBucket,
    on: policyOf({ ...READ, Principal: '*' }),
    off: ['none', false],
    isOn: isPublic,
    warning: /makes it public/,
  },
  'bucket.quota': {
    ...{ file: ofBucket, on: '1K', off: ['none', 0, false] },
    isOn: async () => (await askSigned(fixture, 'PUT', `/box/${++uploads}`, { body: 'x'.repeat(9000) })).code === 'QuotaExceeded',
  },
  'bucket.lifecycle': {
    ...{ file: ofBucket, on: [{ id: 'old', expireDays: 1 }], off: ['none', [], [{ expireDays: 2 }]] },
    ...{ isOn: has('lifecycle', '<ID>old'), warning: /still deletes data/ },
  },
  'bucket.cors': {
    ...{ file: ofBucket, on: { origins: 'https://app.test', methods: 'put' }, off: ['none', [], { origins: '*', methods: 'GET' }] },
    ...{ isOn: async () => (await askSigned(fixture, 'OPTIONS', '/box/a', preflight)).status === 200, warning: /CORS rules/ },
  },
  'bucket.notifications': {
    file: ofBucket,
    on: ['app'],
    off: ['none', []],
    isOn: has('notification', 'app:webhook'),
    warning: /sends events/,
  },
  'user.secretKey': {
    file: ofUser({ ...READER, secretKey: undefined }),
    on: 'ann-secret',
    off: ['none'],
    isOn: reads('ann'),
    warning: /secret key/,
  },
  'user.policies': {
    file: ofUser(ANN),
    on: ['readonly'],
    off: [[], 'none', ['writeonly']],
    isOn: reads('ann'),
    warning: /policy 'readonly'/,
  },
  'user.groups': { file: ofUser(ANN), on: ['team'], off: [[], 'none'], isOn: reads('ann'), warning: /group 'team'/ },
  'user.keys': { file: ofUser(READER), on: [KEY], off: [[], 'none'], isOn: reads('job'), warning: /key 'job'/ },
  ...status('user', ofUser(READER), reads('ann')),
  'key.policy': { file: ofKey, on: policyOf(NO_READ), off: ['none'], isOn: not(reads('job')) },
  ...status('key', ofKey, reads('job')),
  'group.policies': { file: ofGroup({}), on: ['readonly'], off: [[], 'none'], isOn: reads('ann'), warning: /policy 'readonly'/ },
  ...status('group', ofGroup({ policies: ['readonly'] }), reads('ann')),
  'policy.document': {
    file: (fields) => ({ policies: 'document' in fields ? [{ name: 'own', ...fields }] : [] }),
    ...{ on: policyOf(READ), off: ['none'], isOn: async () => (await new Admin(fixture).code('GET info-canned-policy?name=own')) === 'ok' },
    warning: /no longer has this policy/,
  },
}

const NO_SWITCHES = {
  'They identify an entry, or belong to every entry': 'bucket.name user.name group.name policy.name key.accessKey key.secretKey',
  'They are other forms of policy.document': 'policy.file policy.statements',
  'S3 cannot disable Object Lock': 'bucket.objectLock',
  'A setup file deletes no objects': 'bucket.seed bucket.purge',
  'A webhook ends with its entry (test/unit/cli/setup.test.ts)': 'webhook.name webhook.endpoint webhook.authToken',
}

test('every field of every kind of entry has a row', () => {
  const { definitions } = JSON.parse(setupSchema())
  const fieldsOf = (kind: string): string[] => Object.keys(definitions[kind].properties)
  expect(fieldsOf('setup')).toEqual(['buckets', 'policies', 'groups', 'users', 'webhooks', 'svcaccts', '$schema'])
  const fields = ['bucket', 'policy', 'group', 'user', 'key', 'webhook'].flatMap((kind) => fieldsOf(kind).map((name) => `${kind}.${name}`))
  expect(fields.sort()).toEqual([...Object.keys(SWITCHES), ...Object.values(NO_SWITCHES).join(' ').split(' ')].sort())
})

test.each(Object.entries(SWITCHES))(
  '%s stays when it is omitted, and can be turned off',
  async (name, { file, on, off, isOn, warning }) => {
    const withValue = (value: unknown): object => file({ [name.split('.')[1] as string]: value })
    for (const value of off) {
      expect([await start(withValue(on)), await isOn()]).toEqual([[], true])
      expect([await start(file({})), await isOn()]).toEqual([warning ? [expect.stringMatching(warning)] : [], true])
      expect([await start(withValue(value)), await isOn()], JSON.stringify(value)).toEqual([[], false])
    }
  },
)

const FILE = { buckets: ['box'], groups: [{ name: 'team', policies: [] }], users: [{ ...ANN, policies: [], groups: [], keys: [] }] }
const admin = (line: string, document?: unknown) => new Admin(fixture).must(line, document)
const changeAnn = (fields: object) => fixture.rgw.users.update('ann', (user) => ({ ...user, ...fields }))
const putPolicy = (Bucket: string, ...statements: object[]) =>
  fixture.s3.putBucketPolicy({ Bucket, Policy: JSON.stringify(policyOf(...statements)) })

test.each<[string, () => Promise<unknown>]>([
  ['its policy makes it public', () => putPolicy('box', { ...READ, Principal: '*' })],
  ['a policy that grants access', () => putPolicy('box', { ...READ, Principal: { AWS: 'arn:aws:iam:::user/zoe' } })],
  ['its ACL makes it public', () => fixture.s3.putBucketAcl({ Bucket: 'box', ACL: 'authenticated-read' })],
  ["its ACL grants access to 'ann'", () => fixture.s3.putBucketAcl({ Bucket: 'box', GrantRead: 'id=ann' })],
  ["the public bucket 'other'", () => fixture.s3.createBucket({ Bucket: 'other', ACL: 'public-read' })],
  ["user 'ann' .* policy 'readwrite'", () => admin('POST idp/builtin/policy/attach', { policies: ['readwrite'], user: 'ann' })],
  ["group 'team' .* policy 'readwrite'", () => admin('POST idp/builtin/policy/attach', { policies: ['readwrite'], group: 'team' })],
  ["group 'team'", () => admin('PUT update-group-members', { group: 'team', members: ['ann'] })],
  ["key 'job'", () => admin('PUT add-service-account', { targetUser: 'ann', ...KEY })],
  ["policy 'inline'", () => changeAnn({ policies: [{ name: 'inline', value: JSON.stringify(policyOf(READ)) }] })],
  ['rights of an administrator', () => changeAnn({ caps: [{ name: 'users', value: '*' }] })],
])('what an administrator has opened stays, with the warning %j', async (warning, open) => {
  expect(await start(FILE)).toEqual([])
  await open()
  expect(await start(FILE)).toEqual([expect.stringMatching(new RegExp(warning))])
})

test("an administrator's Deny and lifecycle rule outlast shorter lists, and cause no warning", async () => {
  await start({ ...ofBucket({ lifecycle: { expireDays: 1 } }), users: [READER] })
  await admin('PUT add-canned-policy?name=limit', policyOf(NO_READ))
  await admin('POST idp/builtin/policy/attach', { policies: ['limit'], user: 'ann' })
  const { Rules = [] } = await fixture.s3.getBucketLifecycleConfiguration({ Bucket: 'box' })
  const own = { ID: 'own', Status: 'Enabled', Filter: {}, Expiration: { Days: 5 } } as const
  await fixture.s3.putBucketLifecycleConfiguration({ Bucket: 'box', LifecycleConfiguration: { Rules: [...Rules, own] } })
  expect(await start({ ...ofBucket({ lifecycle: [] }), users: [{ ...ANN, policies: ['readwrite'] }] })).toEqual([])
  expect([await reads('ann')(), await has('lifecycle', '<ID>own')(), await has('lifecycle', 'setup:')()]).toEqual([false, true, false])
})

test('anonymous: none also closes objects with a public ACL, and keeps a Deny of the bucket policy', async () => {
  await fixture.s3.putObject({ Bucket: 'box', Key: 'open', Body: '', ACL: 'public-read' })
  await putPolicy('box', { ...READ, Principal: '*' }, { ...NO_READ, Principal: '*', Resource: 'arn:aws:s3:::box/secret' })
  expect(await start(ofBucket({ anonymous: 'none' }))).toEqual([])
  expect([await isPublic(), await isPublic('open'), await has('policy', 'box/secret')()]).toEqual([false, false, true])
})

test('a user that has left the file causes a warning until it is disabled, unlike a user that was never in it', async () => {
  await new Admin(fixture).addUser('zoe')
  await start({ users: [READER] })
  expect([await start({}), await reads('ann')()]).toEqual([[expect.stringMatching(/'ann'.*no longer has this user/)], true])
  await start({ users: [{ name: 'ann', enabled: false }] })
  expect([await start({}), await reads('ann')()]).toEqual([[], false])
})

test('a group or a policy that has left the file causes a warning, and its list is remembered', async () => {
  const users = [{ ...ANN, groups: ['team'] }]
  await start({ policies: [{ name: 'reader', document: policyOf(READ) }], groups: [{ name: 'team', policies: ['reader'] }], users })
  expect(await start({ users })).toEqual([
    expect.stringContaining('no longer has this policy'),
    expect.stringContaining('no longer has this group'),
  ])
  await run({ policies: [{ name: 'reader', document: 'none' }], groups: [{ name: 'team', policies: [] }], users }, 'apply')
  expect([await start({ users }), await reads('ann')()]).toEqual([[], false])
})

test('a shorter list withdraws what a start has granted before it was killed', async () => {
  const stalled = vi.spyOn(fixture.rgw.store.buckets, 'create').mockReturnValue(new Promise(() => {}))
  void run({ users: [READER], buckets: ['never'] }, 'apply')
  await expect.poll(() => stalled.mock.calls.length).toBe(1)
  stalled.mockRestore()
  expect([await start({ users: [{ ...ANN, policies: [] }] }), await reads('ann')()]).toEqual([[], false])
})

test('a policy from a claim is removed, and its holder loses all rights of that sign-in', async () => {
  const { store } = fixture.rgw
  await start({ policies: [{ name: 'limit', document: policyOf(NO_READ) }] })
  const policies = [policyArn((await store.policies.list(''))[0] ?? expect.unreachable()), 'arn:minio:iam:::policy/readwrite']
  const signOn = { settings: '', policies, claims: {}, issuedMs: 0, confirmedMs: 0 }
  await store.users.create({ uid: 'sso-a', displayName: 'A', rootUid: 'tester', keyless: true, signOn })
  expect((await run({ policies: [{ name: 'limit', document: 'none' }] }, 'apply')).problems).toEqual([])
  expect([(await store.users.info('sso-a')).signOn?.policies, await store.policies.list('')]).toEqual([[], []])
})

test('a policy that is attached is not removed', async () => {
  const users = [{ ...ANN, policies: ['readonly', 'limit'] }]
  await start({ policies: [{ name: 'limit', document: policyOf(NO_READ) }], users })
  const { problems } = await run({ policies: [{ name: 'limit', document: 'none' }], users }, 'apply')
  expect([problems, await reads('ann')()]).toEqual([[expect.stringMatching(/'limit'.*line 1.*still attached.*'ann'/)], false])
})

test('a notification of mc is adopted if the file declares the same, and stays otherwise', async () => {
  const queue = (event: 's3:ObjectCreated:*' | 's3:ObjectRemoved:*') => ({ QueueArn: 'arn:minio:sqs::app:webhook', Events: [event] })
  const QueueConfigurations = [queue('s3:ObjectCreated:*'), queue('s3:ObjectRemoved:*')]
  await fixture.s3.putBucketNotificationConfiguration({ Bucket: 'box', NotificationConfiguration: { QueueConfigurations } })
  expect(await start(ofBucket({ notifications: { webhook: 'app', events: 'put' } }))).toEqual([expect.stringContaining('sends events')])
  const stored = await fixture.s3.getBucketNotificationConfiguration({ Bucket: 'box' })
  expect(stored.QueueConfigurations?.map(({ Id, Events }) => `${Id} ${Events}`)).toEqual([
    ' s3:ObjectRemoved:*',
    'setup:1 s3:ObjectCreated:*',
  ])
  expect((await run(ofBucket({ notifications: 'typo' }), 'check')).problems).toEqual([expect.stringContaining("webhook 'typo'")])
})
