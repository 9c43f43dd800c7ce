// Every kind of refusal: what the bucket's own account learns, what a stranger learns, and what the log says.
import { afterAll, beforeAll, describe, expect, test } from 'vitest'
import { silentLogger } from '../../../../src/base/mod.ts'
import { S3Error } from '../../../../src/rgw/common/errors.ts'
import { setSubuser } from '../../../../src/rgw/mod.ts'
import { signedForm } from '../../../support/signed-form.ts'
import { addAccount, addUser, setPolicy } from '../accounts/harness.ts'
import { credentials, type Fixture, startFixture } from '../harness.ts'
import { allow, call, must, type Params, policy, type Signer, send } from '../iam/harness.ts'
import { md5 } from '../swift/harness.ts'
import type { Reply } from '../wire.ts'

const [A, B] = ['111111111111', '222222222222']
const PLAIN = /^Access Denied$/
const NOBODY: Signer = { anonymous: true }
let fixture: Fixture
let owner: Signer
let stranger: Signer
let reasons: string[] = []

beforeAll(async () => {
  const info = (fields: unknown, message?: string) => void (message === 'access denied' && reasons.push((fields as Params)['reason'] ?? ''))
  fixture = await startFixture({ rgw: { log: { ...silentLogger, info, child: () => ({ ...silentLogger, info }) } } })
  ;[owner, stranger] = [await addAccount(fixture, A), await addAccount(fixture, B)]
})
afterAll(() => fixture.stop())

const messageIn = ({ body }: Reply): string =>
  (/<Message>([^<]*)|Message: ([^<]*)|"Message":"([^"]*)/.exec(body)?.slice(1).join('') ?? body)
    .replaceAll('&quot;', '"')
    .replace(/&apos;|&#39;/g, "'")

/** Expects a refusal with the message, and exactly one line in the log. */
async function expectRefusal(request: () => Promise<Reply>, message: RegExp, reason: RegExp, status = 403): Promise<void> {
  reasons = []
  const reply = await request()
  expect([reply.status, messageIn(reply), reasons]).toEqual([status, expect.stringMatching(message), [expect.stringMatching(reason)]])
}

type Request = readonly [method: string, path: string, more?: { headers?: Params; body?: string }]
const ask = (by: Signer, bucket: string, [method, path, { headers, body } = {}]: Request): Promise<Reply> => {
  const digest: Params = body ? { 'content-md5': Buffer.from(md5(body), 'hex').toString('base64') } : {}
  return send(fixture, by, method, `/${bucket}${path}`, { headers: { ...digest, ...headers }, ...(body ? { body } : {}) })
}
const statement = (bucket: string, Principal: unknown, Action = 's3:*', Effect = 'Allow'): object => ({
  ...allow(Action, [`arn:aws:s3:::${bucket}`, `arn:aws:s3:::${bucket}/*`]),
  Principal,
  Effect,
})
const withPolicy = (...statements: object[]): Request => ['PUT', '?policy', { body: policy(...statements) }]
const block = (name: string): Request => [
  'PUT',
  '?publicAccessBlock',
  { body: `<PublicAccessBlockConfiguration><${name}>true</${name}></PublicAccessBlockConfiguration>` },
]
const payer = '<RequestPaymentConfiguration><Payer>Requester</Payer></RequestPaymentConfiguration>'
const PAYS: Request = ['PUT', '?requestPayment', { body: payer }]
const enforced = '<OwnershipControls><Rule><ObjectOwnership>BucketOwnerEnforced</ObjectOwnership></Rule></OwnershipControls>'
const READ: Request = ['GET', '/a']
const PUBLIC = { headers: { 'x-amz-acl': 'public-read' } }

let count = 0
/** Returns a new bucket of account A with the object `a`. Until `setup` replaces its policy, account B may do everything in it. */
async function bucketWith(setup: (bucket: string) => readonly Request[] = () => []): Promise<string> {
  const bucket = `bucket-${++count}`
  const first: Request[] = [
    ['PUT', '', { headers: { 'x-amz-bucket-object-lock-enabled': 'true' } }],
    ['PUT', '/a', { body: 'x' }],
    withPolicy(statement(bucket, { AWS: B })),
  ]
  for (const request of [...first, ...setup(bucket)]) await must(ask(owner, bucket, request))
  return bucket
}
const CLOSED: Request = ['DELETE', '?policy']

interface Kind {
  readonly setup?: (bucket: string) => readonly Request[]
  readonly request: (bucket: string) => Request
  /** Undefined if the owner is not refused. */
  readonly owner?: RegExp
  readonly stranger: RegExp
  readonly log: RegExp
}
const blockedAcl = {
  setup: () => [block('BlockPublicAcls')],
  owner: /because .* BlockPublicAcls setting/,
  stranger: PLAIN,
  log: /BlockPublicAcls/,
}
const kinds: Record<string, Kind> = {
  'no Allow': { setup: () => [CLOSED], request: () => READ, stranger: PLAIN, log: /ACL of the object does not grant READ/ },
  'a missing object': { setup: () => [CLOSED], request: () => ['GET', '/none'], stranger: PLAIN, log: /does not exist/ },
  'a Deny in the bucket policy': {
    setup: (bucket) => [withPolicy(statement(bucket, '*', 's3:GetObject', 'Deny'))],
    request: () => READ,
    owner: /with an explicit deny in a resource-based policy$/,
    stranger: PLAIN,
    log: /the bucket policy denies it in statement 1/,
  },
  'an ACL that omits the owner': {
    setup: () => [CLOSED, ['PUT', '/a?acl', { headers: { 'x-amz-grant-read': 'id=tester' } }]],
    request: () => READ,
    owner: /because no resource-based policy allows the s3:GetObject action: the ACL of the object does not grant READ$/,
    stranger: PLAIN,
    log: /does not grant READ/,
  },
  'BlockPublicAcls on an upload': { ...blockedAcl, request: () => ['PUT', '/b', PUBLIC] },
  'BlockPublicAcls on a copy': {
    ...blockedAcl,
    request: (bucket) => ['PUT', '/b', { headers: { ...PUBLIC.headers, 'x-amz-copy-source': `${bucket}/a` } }],
  },
  'BlockPublicAcls on a multipart upload': { ...blockedAcl, request: () => ['POST', '/b?uploads', PUBLIC] },
  "BlockPublicAcls on an object's ACL": { ...blockedAcl, request: () => ['PUT', '/a?acl', PUBLIC] },
  "BlockPublicAcls on the bucket's ACL": { ...blockedAcl, request: () => ['PUT', '?acl', PUBLIC] },
  BlockPublicPolicy: {
    setup: () => [block('BlockPublicPolicy')],
    request: (bucket) => withPolicy(statement(bucket, '*')),
    owner: /because .* BlockPublicPolicy setting/,
    stranger: PLAIN,
    log: /BlockPublicPolicy/,
  },
  RestrictPublicBuckets: {
    setup: (bucket) => [withPolicy(statement(bucket, '*')), block('RestrictPublicBuckets')],
    request: () => READ,
    stranger: PLAIN,
    log: /RestrictPublicBuckets/,
  },
  IgnorePublicAcls: {
    setup: () => [CLOSED, ['PUT', '/a?acl', PUBLIC], block('IgnorePublicAcls')],
    request: () => READ,
    stranger: PLAIN,
    log: /IgnorePublicAcls/,
  },
  'disabled ACLs': {
    setup: () => [CLOSED, ['PUT', '/a?acl', PUBLIC], ['PUT', '?ownershipControls', { body: enforced }]],
    request: () => READ,
    stranger: PLAIN,
    log: /ACLs are disabled/,
  },
  'a guess at the owner': {
    request: () => ['GET', '/a', { headers: { 'x-amz-expected-bucket-owner': '333333333333' } }],
    owner: /because the bucket's owner is not '333333333333', as x-amz-expected-bucket-owner demands$/,
    stranger: PLAIN,
    log: /x-amz-expected-bucket-owner/,
  },
  "the stranger's own account as the expected owner of a source": {
    request: (bucket) => ['PUT', '/b', { headers: { 'x-amz-copy-source': `${bucket}/a`, 'x-amz-source-expected-bucket-owner': B } }],
    owner: /x-amz-source-expected-bucket-owner/,
    stranger: /s3:GetObject .*\/a" because the bucket's owner is not '222222222222'/,
    log: /x-amz-source-expected-bucket-owner/,
  },
  'Requester Pays': { setup: () => [PAYS], request: () => READ, stranger: /x-amz-request-payer: requester/, log: /Requester Pays/ },
  'Requester Pays in a closed bucket': { setup: () => [PAYS, CLOSED], request: () => READ, stranger: PLAIN, log: /Requester Pays/ },
  'an ACL with another owner': {
    request: () => [
      'PUT',
      '?acl',
      { body: '<AccessControlPolicy><Owner><ID>tester</ID></Owner><AccessControlList/></AccessControlPolicy>' },
    ],
    owner: /cannot transfer ownership.* not 'tester'/,
    stranger: /^An ACL cannot transfer ownership\D*$/,
    log: /cannot transfer ownership/,
  },
}

describe.each(Object.entries(kinds))('%s', (_name, kind) => {
  test('tells each caller what it may know', async () => {
    const bucket = await bucketWith(kind.setup)
    if (kind.owner) await expectRefusal(() => ask(owner, bucket, kind.request(bucket)), kind.owner, kind.log)
    await expectRefusal(() => ask(stranger, bucket, kind.request(bucket)), kind.stranger, kind.log)
    await expectRefusal(() => ask(NOBODY, bucket, kind.request(bucket)), PLAIN, /./)
  })
})

test("the bucket's owner learns that another account owns an object", async () => {
  const bucket = await bucketWith()
  await must(ask(stranger, bucket, ['PUT', '/theirs', { body: 'x' }]))
  await must(ask(owner, bucket, withPolicy(statement(bucket, '*'))))
  await expectRefusal(() => ask(owner, bucket, ['GET', '/theirs']), /another account owns the object/, /allows it .* but another account/)
  await expectRefusal(() => ask(NOBODY, bucket, ['GET', '/theirs']), PLAIN, /another account/)
})

test.each([
  ['retention', '<Retention><Mode>GOVERNANCE</Mode><RetainUntilDate>DATE</RetainUntilDate></Retention>', /GOVERNANCE mode until .*Bypass/],
  ['legal-hold', '<LegalHold><Status>ON</Status></LegalHold>', /legal hold/],
])("a %s is in the log, and the message is AWS's", async (name, document, reason) => {
  const body = document.replace('DATE', new Date(Date.now() + 86_400_000).toISOString())
  const bucket = await bucketWith(() => [['PUT', `/a?${name}`, { body }]])
  const version = (await ask(owner, bucket, READ)).headers['x-amz-version-id']
  const many = `<Delete><Object><Key>a</Key><VersionId>${version}</VersionId></Object></Delete>`
  const message = /^Access Denied because object protected by object lock\.$/
  for (const by of [owner, stranger]) {
    await expectRefusal(() => ask(by, bucket, ['DELETE', `/a?versionId=${version}`]), message, reason)
    await expectRefusal(() => ask(by, bucket, ['POST', '?delete', { body: many }]), message, reason, 200)
  }
})

describe.each([A, B])('a caller in account %s learns what its own account refuses', (accountId) => {
  const member = async (name: string, ...statements: object[]): Promise<Signer> => {
    const signer = await addUser(fixture, name, { accountId })
    await setPolicy(fixture, `${accountId}-${name}`, ...statements)
    return signer
  }
  const masked = async (): Promise<Signer> => {
    const signer = await member('masked', allow('s3:*'))
    await fixture.rgw.users.update(`${accountId}-masked`, (user) => ({ ...user, deniedOps: ['read'] }))
    return signer
  }
  const subuser = async (): Promise<Signer> => {
    const key = { accessKey: `sub${accountId}`, secretKey: 'secret' }
    await setSubuser(fixture.rgw.store, `${accountId}-root`, 'writer', { access: 'write', key })
    return { accessKey: key.accessKey, secret: key.secretKey }
  }
  test.each([
    ['no policy', () => member('plain'), /because no identity-based policy allows the s3:GetObject action$/],
    ['a Deny', () => member('denied', { ...allow('s3:*'), Effect: 'Deny' }), /with an explicit deny in an identity-based policy$/],
    ['an operation mask', masked, /because the operation mask 'write, delete' does not allow the s3:GetObject action$/],
    ['an access level', subuser, /because the subuser's 'write' access level does not allow the s3:GetObject action$/],
  ])('%s', async (_name, create, message) => {
    const [by, bucket] = [await create(), await bucketWith()]
    await expectRefusal(() => ask(by, bucket, READ), message, /./)
    await expectRefusal(() => ask(by, bucket, ['GET', '/none']), message, /./)
  })
})

test("a stranger cannot probe an object's tags or the bucket's owner with its own policies", async () => {
  const bucket = await bucketWith(() => [CLOSED, ['PUT', '/a', { body: 'x', headers: { 'x-amz-tagging': 'class=secret' } }]])
  const by = await addUser(fixture, 'curious', { accountId: B })
  for (const StringEquals of [{ 's3:ExistingObjectTag/class': 'secret' }, { 'aws:ResourceAccount': A }]) {
    await setPolicy(fixture, `${B}-curious`, allow('s3:*'), { ...allow('s3:GetObject'), Effect: 'Deny', Condition: { StringEquals } })
    await expectRefusal(() => ask(by, bucket, READ), PLAIN, /denies it in statement 2/)
  }
  await setPolicy(fixture, `${B}-curious`)
  const guess = async (id: string) => messageIn(await ask(by, bucket, ['GET', '/a', { headers: { 'x-amz-expected-bucket-owner': id } }]))
  expect(await guess(A)).toBe(await guess('333333333333'))
})

describe('the other interfaces', () => {
  const wrong = { secret: 'wrong' }
  const swift = async (access: string, method: string, path: string, headers: Params = {}): Promise<Reply> => {
    await setSubuser(fixture.rgw.store, 'tester', access, { access, swiftKey: { secretKey: 'secret' } })
    const signedIn = await send(fixture, NOBODY, 'GET', '/auth', { headers: { 'x-auth-user': `tester:${access}`, 'x-auth-key': 'secret' } })
    return send(fixture, NOBODY, method, `/swift/v1/${path}`, {
      headers: { ...headers, 'x-auth-token': String(signedIn.headers['x-auth-token']) },
    })
  }
  const form = (conditions: Params[], fields: Params): Promise<Reply> => {
    const parts = Object.entries({
      ...signedForm({ ...credentials, bucket: 'box' }, [{ key: 'k' }, ...conditions], { key: 'k', ...fields }),
      file: 'x',
    })
    const body = `${parts.map(([name, value]) => `--b\r\nContent-Disposition: form-data; name="${name}"\r\n\r\n${value}\r\n`).join('')}--b--\r\n`
    return send(fixture, NOBODY, 'POST', '/box', { body, headers: { 'content-type': 'multipart/form-data; boundary=b' } })
  }
  const unsigned = (method: string, path: string, headers: Params = {}) => send(fixture, NOBODY, method, path, { headers })
  const tempUrl = (expires: string) => unsigned('GET', `/swift/v1/box/a?temp_url_sig=${'0'.repeat(64)}&temp_url_expires=${expires}`)
  let member: Signer
  beforeAll(async () => {
    member = await addUser(fixture, 'idle', { accountId: A })
    const site = '<WebsiteConfiguration><IndexDocument><Suffix>a</Suffix></IndexDocument></WebsiteConfiguration>'
    const setup: Request[] = [['PUT', ''], ['PUT', '/a'], block('BlockPublicPolicy'), ['PUT', '?website', { body: site }]]
    for (const request of setup) await must(ask({}, 'box', request))
  })
  const acl = { acl: 'public-read' }
  const blockedForm = async (): Promise<Reply> => {
    await must(ask({}, 'box', block('BlockPublicAcls')))
    const reply = await form([acl], acl)
    await must(ask({}, 'box', block('BlockPublicPolicy')))
    return reply
  }
  const preflight = { origin: 'http://page.example', 'access-control-request-method': 'GET' }

  test.each<[string, () => Promise<Reply>, RegExp, (RegExp | undefined)?, number?]>([
    ['S3 with a wrong secret', () => send(fixture, wrong, 'GET', '/box/a'), /signature/],
    ['a preflight', () => unsigned('OPTIONS', '/box/a', preflight), /CORS is not enabled/],
    ['a website', () => unsigned('GET', '/', { host: 'box.s3-website.localhost' }), PLAIN, /does not grant READ/],
    ['a form with a public ACL', blockedForm, /BlockPublicAcls/],
    [
      'a form against its policy',
      () => form([{ 'x-amz-meta-a': 'confidential' }], {}),
      /confidential/,
      /field x-amz-meta-a does not meet its condition$/,
    ],
    ['Swift without a token', () => unsigned('GET', '/swift/v1/box/a'), /X-Auth-Token/, /does not grant READ/, 401],
    ['Swift with a wrong key', () => unsigned('GET', '/auth', { 'x-auth-user': 'tester:x' }), /X-Auth-Key/, undefined, 401],
    ['an expired TempURL', () => tempUrl('1'), /has expired/, undefined, 401],
    ['a malformed TempURL', () => tempUrl('soon'), /malformed/, undefined, 401],
    ['a TempURL with a wrong signature', () => tempUrl('99999999999'), /not valid/, undefined, 401],
    ["a Swift reader's upload", () => swift('read', 'PUT', 'box/b'), /subuser's 'read' access level/],
    ["a Swift reader's bulk delete", () => swift('read', 'DELETE', 'AUTH_tester?bulk-delete'), /write access/],
    ['another Swift account', () => swift('full', 'GET', `AUTH_${A}-root`), /not the caller's own/],
    ['a public Swift container', () => swift('full', 'POST', 'box', { 'x-container-read': '.r:*' }), /BlockPublicPolicy/],
    ['a TempURL key', () => swift('readwrite', 'POST', 'box', { 'x-container-meta-temp-url-key': 'k' }), /full access/],
    ['IAM without a policy', () => call(fixture, 'ListUsers', {}, member), /no identity-based policy/, /no policy/],
    ['IAM without a signature', () => call(fixture, 'ListUsers', {}, NOBODY), /not signed/],
    ['IAM with a wrong secret', () => call(fixture, 'ListUsers', {}, wrong), /signature/],
    ['the Admin Operations API without a capability', () => send(fixture, member, 'GET', '/admin/user?uid=tester'), /capability/],
    ['the Admin Operations API with a wrong secret', () => send(fixture, wrong, 'GET', '/admin/user?uid=tester'), /signature/],
    [
      "MinIO's admin API without a policy",
      () => send(fixture, member, 'GET', '/minio/admin/v3/list-users'),
      /^Access Denied\.$/,
      /no policy/,
    ],
    ["MinIO's admin API with a wrong secret", () => send(fixture, wrong, 'GET', '/minio/admin/v3/list-users'), /signature/],
  ])('%s', (_name, request, message, reason, status) => expectRefusal(request, message, reason ?? message, status))
})

test('the compiler rejects an AccessDenied without a message', () => {
  // @ts-expect-error The type check fails if this line compiles.
  expect(new S3Error('AccessDenied').status).toBe(403)
})
