// What differs between owners: TempURL keys among the members of an account, namesakes in tenants, and destinations in other accounts.
import { createHmac } from 'node:crypto'
import { afterAll, beforeAll, describe, expect, test, vi } from 'vitest'
import { SepiolaError } from '../../../../src/base/mod.ts'
import { removeSubuser, setSubuser } from '../../../../src/rgw/mod.ts'
import { signedForm } from '../../../support/signed-form.ts'
import { addAccount, addUser, inline, setPolicy } from '../accounts/harness.ts'
import { type Fixture, startFixture } from '../harness.ts'
import { allow, must, outcome, policy, type Signer, send, textOf } from '../iam/harness.ts'
import { askSigned } from '../wire.ts'

const [RED, BLUE] = ['111111111111', '222222222222']
let fixture: Fixture
let red: Signer
let blue: Signer
beforeAll(async () => {
  fixture = await startFixture({ limits: { replicationSweepMs: 50 } })
  ;[red, blue] = [await addAccount(fixture, RED), await addAccount(fixture, BLUE)]
})
afterAll(() => fixture.stop())

const put = (by: Signer, path: string, body = '') => send(fixture, by, 'PUT', path, { body })
const unsigned = (method: string, path: string, headers = {}) => askSigned(fixture, method, path, { anonymous: true, headers })

describe('TempURLs in an account', () => {
  const [ROOT, MEMBER] = [`${RED}-root`, `${RED}-member`]
  const KEY = { account: 'x-account-meta-temp-url-key', container: 'x-container-meta-temp-url-key-2' }
  async function signUp(uid: string) {
    await setSubuser(fixture.rgw.store, uid, 'swift', { access: 'full', swiftKey: { secretKey: 'secret' } })
    const { headers } = await unsigned('GET', '/auth', { 'x-auth-user': `${uid}:swift`, 'x-auth-key': 'secret' })
    return (method: string, path: string, more = {}) =>
      unsigned(method, `/swift/v1/AUTH_${path}`, { 'x-auth-token': headers['x-auth-token'], ...more })
  }
  async function read(path: string, key: string): Promise<number> {
    const signature = createHmac('sha256', key).update(`GET\n4000000000\n/v1/AUTH_${path}`).digest('hex')
    return (await unsigned('GET', `/swift/v1/AUTH_${path}?temp_url_sig=${signature}&temp_url_expires=4000000000`)).status
  }
  const rights = [allow(['s3:ListAllMyBuckets', 's3:ListBucket', 's3:PutBucketTagging']), allow('s3:GetObject', 'arn:aws:s3:::files/open')]
  beforeAll(async () => {
    await addUser(fixture, 'member', { accountId: RED })
    for (const path of ['/files', '/files/open', '/files/closed']) await must(put(red, path))
  })

  test.each(['account', 'container'] as const)("a member's %s key has the member's rights, for as long as it has them", async (level) => {
    await setPolicy(fixture, MEMBER, ...rights)
    const [member, path, key] = [await signUp(MEMBER), level === 'account' ? MEMBER : `${MEMBER}/files`, `of the member's ${level}`]
    const reads = (uid = MEMBER) => Promise.all(['open', 'closed'].map((name) => read(`${uid}/files/${name}`, key)))
    expect((await member('POST', path, { [KEY[level]]: key })).status).toBe(204)
    expect([await reads(), await reads(ROOT)]).toEqual([[200, 403], level === 'account' ? [401, 401] : [200, 403]])
    await setPolicy(fixture, MEMBER)
    expect(await reads()).toEqual([403, 403])
    await setPolicy(fixture, MEMBER, ...rights)
    await removeSubuser(fixture.rgw.store, MEMBER, 'swift')
    await signUp(MEMBER)
    expect(await reads()).toEqual([401, 401])
  })

  test("nobody else reads the root's keys, or sets a key in its name", async () => {
    await setPolicy(fixture, MEMBER, allow('s3:*'))
    await must(put(red, '/files?policy', policy({ ...allow('s3:*'), Principal: { AWS: BLUE } })))
    const [root, member, stranger] = [await signUp(ROOT), await signUp(MEMBER), await signUp(`${BLUE}-root`)]
    await root('POST', ROOT, { [KEY.account]: 'first' })
    await root('POST', `${ROOT}/files`, { [KEY.container]: 'second' })
    expect([await read(`${ROOT}/files/closed`, 'first'), await read(`${RED}/files/closed`, 'second')]).toEqual([200, 200])
    expect(await read(`${MEMBER}/files/closed`, 'first')).toBe(401)
    for (const other of [member, stranger]) {
      const replies = await Promise.all([ROOT, MEMBER, `${ROOT}/files`].map((path) => other('HEAD', path)))
      expect(replies.at(-1)?.status).toBe(204)
      expect(JSON.stringify(replies)).not.toContain('temp-url-key')
      expect((await other('POST', ROOT, { [KEY.account]: 'mine' })).status).toBe(403)
    }
    expect((await stranger('POST', `${ROOT}/files`, { [KEY.container]: 'mine' })).status).toBe(403)
  })
})

describe('a bucket with a namesake outside its tenant', () => {
  const ORIGINS = ['https://green.example', 'https://plain.example']
  let green: Signer
  let plain: Signer
  beforeAll(async () => {
    ;[green, plain] = [await addUser(fixture, 'green$ann'), await addUser(fixture, 'ann')]
    for (const [n, by] of [green, plain].entries()) {
      const methods = ['GET', 'PUT', 'POST'].map((method) => `<AllowedMethod>${method}</AllowedMethod>`).join('')
      for (const path of ['/shop', '/logs']) await must(put(by, path))
      const rule = `<CORSRule><AllowedOrigin>${ORIGINS[n]}</AllowedOrigin>${methods}</CORSRule>`
      await must(put(by, '/shop?cors', `<CORSConfiguration>${rule}</CORSConfiguration>`))
    }
  })
  const preflight = (query: string) => async (origin: string) =>
    (await unsigned('OPTIONS', `/shop/a?${query}`, { origin, 'access-control-request-method': 'PUT' })).headers
  const credential = (accessKey = '') => `X-Amz-Credential=${accessKey}%2F20260101%2Fus-east-1%2Fs3%2Faws4_request`
  async function post(origin: string, secretAccessKey = green.secret ?? '') {
    const body = new FormData()
    const fields = signedForm({ accessKeyId: green.accessKey ?? '', secretAccessKey, bucket: 'shop' }, [{ key: 'form' }], { key: 'form' })
    for (const [name, value] of Object.entries({ ...fields, file: new Blob(['x']) })) body.append(name, value)
    const response = await fetch(`${fixture.rgw.endpoint}/shop`, { method: 'POST', body, headers: { origin } })
    await response.text()
    return Object.fromEntries(response.headers)
  }
  const signed = async (origin: string, by: Signer) => (await send(fixture, by, 'PUT', '/shop/a', { headers: { origin } })).headers
  async function ofSession(origin: string) {
    const reply = await askSigned(fixture, 'POST', '/?Action=GetSessionToken', { ...green, service: 'sts' })
    const token = encodeURIComponent(textOf(reply, 'SessionToken'))
    return preflight(`${credential(textOf(reply, 'AccessKeyId'))}&X-Amz-Security-Token=${token}`)(origin)
  }

  test.each<[string, (origin: string) => Promise<Record<string, unknown>>]>([
    ['the preflight of a presigned URL', (origin) => preflight(credential(green.accessKey))(origin)],
    ['the preflight of a version 2 URL', (origin) => preflight(`AWSAccessKeyId=${green.accessKey}`)(origin)],
    ["the preflight of a session's URL", ofSession],
    ['a signed request', (origin) => signed(origin, green)],
    ['a wrong signature', (origin) => signed(origin, { ...green, secret: 'wrong' })],
    ['a form', post],
    ['a form with a wrong signature', (origin) => post(origin, 'wrong')],
  ])('has its own CORS rules for %s', async (_, ask) => {
    const allowed = await Promise.all(ORIGINS.map(async (origin) => (await ask(origin))['access-control-allow-origin']))
    expect(allowed).toEqual([ORIGINS[0], undefined])
  })

  test("does not follow the namesake's CORS rules while a Swift token cannot be read", async ({ onTestFinished }) => {
    const { store } = fixture.rgw
    await setSubuser(store, 'green$ann', 'swift', { access: 'full', swiftKey: { secretKey: 'secret' } })
    const { headers } = await unsigned('GET', '/auth', { 'x-auth-user': 'green$ann:swift', 'x-auth-key': 'secret' })
    async function ask(origin: string, token = headers['x-auth-token']) {
      const reply = await unsigned('GET', '/swift/v1/shop', { origin, 'x-auth-token': token })
      return [reply.status < 300 ? 'ok' : reply.status, reply.headers['access-control-allow-origin']]
    }
    const [own = '', other = ''] = ORIGINS
    expect([await ask(own), await ask(other), await ask(other, 'wrong')]).toEqual([
      ['ok', own],
      ['ok', undefined],
      [401, other],
    ])
    // Only the first lookup fails, so the request itself would succeed.
    const lookup = vi.spyOn(store.users, 'byUid').mockRejectedValueOnce(new SepiolaError('EIO', 'the record is unreadable'))
    onTestFinished(() => lookup.mockRestore())
    expect(await ask(other)).toEqual([500, undefined])
  })

  test("does not lend its CORS rules to an unsigned form that carries the tenant's key in a header", async () => {
    const headers = { origin: ORIGINS[0] ?? '', 'content-type': 'multipart/form-data; boundary=b' }
    const body =
      '--b\r\nContent-Disposition: form-data; name="key"\r\n\r\nk\r\n--b\r\nContent-Disposition: form-data; name="file"\r\n\r\nx\r\n--b--\r\n'
    const reply = await send(fixture, green, 'POST', '/shop', { headers, body })
    expect([reply.code, reply.headers['access-control-allow-origin']]).toEqual(['AccessDenied', undefined])
  })

  test('is named with its tenant in an encryption context', async () => {
    const CONTEXT = 'x-amz-server-side-encryption-context'
    const headers = { 'x-amz-server-side-encryption': 'aws:kms', [CONTEXT]: btoa('{"a":"b"}') }
    const reply = await must(send(fixture, green, 'PUT', '/shop/secret', { headers }))
    expect(JSON.parse(atob(String(reply.headers[CONTEXT])))).toEqual({ 'aws:s3:arn': 'arn:aws:s3::green:shop/secret', a: 'b' })
  })

  test("is the bucket that MinIO's admin API finds for an IAM user of the tenant's user", async () => {
    const member = await addUser(fixture, 'of-green', { rootUid: 'green$ann' })
    await setPolicy(fixture, 'of-green', allow('admin:GetBucketQuota'))
    await fixture.rgw.store.usage.setBucketQuota('green/shop', { enabled: true, maxSize: 12_345, maxObjects: -1 })
    expect((await must(send(fixture, member, 'GET', '/minio/admin/v3/get-bucket-quota?bucket=shop'))).body).toContain('12345')
  })

  test.each(['minio/admin/v3/info', 'admin/user'])('can have the object %s, whose path an admin API uses too', async (path) => {
    const member = await addUser(fixture, `for-${path.split('/')[0]}`, { rootUid: 'green$ann' })
    await setPolicy(fixture, `for-${path.split('/')[0]}`, allow('s3:*'))
    await must(put(green, `/${path.split('/')[0]}`))
    await must(put(member, `/${path}`, 'stored'))
    expect((await send(fixture, member, 'GET', `/${path}`)).body).toBe('stored')
  })

  test('has the records of its refused requests in its own log', async () => {
    for (const by of [green, plain]) await must(put(by, '/shop?logging', loggingTo('logs')))
    await put({ ...green, secret: 'wrong' }, '/shop/a')
    await post('', 'wrong')
    const refusals = async (by: Signer) => {
      const key = textOf(await must(send(fixture, by, 'POST', '/shop?logging')), 'FlushedLoggingObject')
      return (await must(send(fixture, by, 'GET', `/logs/${key}`))).body.split('SignatureDoesNotMatch').length - 1
    }
    expect([await refusals(green), await refusals(plain)]).toEqual([2, 0])
  })
})

const loggingTo = (target: string): string =>
  `<BucketLoggingStatus><LoggingEnabled><TargetBucket>${target}</TargetBucket><TargetPrefix/></LoggingEnabled></BucketLoggingStatus>`

describe('a log target', () => {
  const ofService = (more: object) => policy({ ...allow('s3:PutObject'), Principal: { Service: 'logging.s3.amazonaws.com' }, ...more })
  const logTo = async (by: Signer, source: string, target: string) => outcome(await put(by, `/${source}?logging`, loggingTo(target)))
  let clerk: Signer
  beforeAll(async () => {
    clerk = await addUser(fixture, 'clerk', { accountId: RED })
    for (const path of ['/watched', '/closed', '/by-policy', '/by-acl']) await must(put(red, path))
    await must(put(red, '/watched?policy', policy({ ...allow('s3:*'), Principal: { AWS: BLUE } })))
    await must(put(red, '/by-policy?policy', ofService({})))
    await must(send(fixture, red, 'PUT', '/by-acl?acl', { headers: { 'x-amz-acl': 'log-delivery-write' } }))
  })

  test('must invite the logs, or be writable for the caller', async () => {
    await setPolicy(fixture, `${RED}-clerk`, allow('s3:PutBucketLogging'))
    for (const by of [clerk, blue]) {
      const outcomes = await Promise.all(['closed', 'by-policy', 'by-acl'].map((target) => logTo(by, 'watched', target)))
      expect(outcomes).toEqual(['AccessDenied', 'ok', 'ok'])
    }
    await setPolicy(fixture, `${RED}-clerk`, allow('s3:PutBucketLogging'), allow('s3:PutObject', 'arn:aws:s3:::closed/*'))
    expect(await logTo(clerk, 'watched', 'closed')).toBe('ok')
  })

  test("does not take a tenant's bucket for the source that its policy names", async () => {
    const namesake = await addUser(fixture, 'grey$ann')
    await must(put(namesake, '/watched'))
    await must(put(blue, '/named'))
    const outcomes = async (arn: string) => {
      await must(put(blue, '/named?policy', ofService({ Condition: { ArnLike: { 'aws:SourceArn': arn } } })))
      return [await logTo(red, 'watched', 'named'), await logTo(namesake, 'watched', ':named')]
    }
    expect(await outcomes('arn:aws:s3:::watched')).toEqual(['ok', 'AccessDenied'])
    expect(await outcomes('arn:aws:s3::grey:watched')).toEqual(['AccessDenied', 'ok'])
  })

  test('accepts logs without a prefix despite a Deny that covers none of its objects', async () => {
    await must(put(red, '/fenced'))
    await must(put(red, '/fenced?policy', ofService({ Effect: 'Deny', Resource: 'arn:aws:s3:::fenced', Action: 's3:*' })))
    expect(await logTo(red, 'watched', 'fenced')).toBe('ok')
  })
})

describe('replication to another account', () => {
  const trust = policy({ Effect: 'Allow', Principal: { Service: 's3.amazonaws.com' }, Action: 'sts:AssumeRole' })
  const ROLE = `arn:aws:iam::${RED}:role/copier`
  async function versioned(by: Signer, bucket: string): Promise<void> {
    await must(put(by, `/${bucket}`))
    await must(put(by, `/${bucket}?versioning`, '<VersioningConfiguration><Status>Enabled</Status></VersioningConfiguration>'))
  }
  const replicate = (by: Signer, source: string, destination: string, role: string, prefix = '') => {
    const rule = `<Status>Enabled</Status><Prefix>${prefix}</Prefix><Destination><Bucket>arn:aws:s3:::${destination}</Bucket></Destination>`
    return put(
      by,
      `/${source}?replication`,
      `<ReplicationConfiguration><Role>${role}</Role><Rule>${rule}</Rule></ReplicationConfiguration>`,
    )
  }
  beforeAll(async () => {
    await fixture.rgw.store.roles.create({ name: 'copier', trust, accountId: RED })
    await fixture.rgw.store.roles.update('copier', (role) => ({ ...role, policies: inline(allow('s3:*')) }), RED)
    await versioned(red, 'source')
    await versioned(blue, 'copy')
  })
  const grant = (keys: string, more = {}) =>
    must(
      put(blue, '/copy?policy', policy({ ...allow('s3:ReplicateObject', `arn:aws:s3:::copy/${keys}`), Principal: { AWS: ROLE }, ...more })),
    )

  test.each([
    ['*', '', 'ok'],
    ['*', 'in/', 'ok'],
    ['in/*', 'in/', 'ok'],
    ['in/*', '', 'AccessDenied'],
    ['in/*', 'out/', 'AccessDenied'],
  ])("a policy for the keys %s and a rule for the prefix '%s': %s", async (keys, prefix, expected) => {
    await grant(keys)
    expect(outcome(await replicate(red, 'source', 'copy', ROLE, prefix))).toBe(expected)
  })

  test('only a caller that can pass a role of its own account chooses what replication acts as', async () => {
    await grant('*')
    const member = await addUser(fixture, 'replicator', { accountId: RED })
    const outcomes = async (by: Signer) => [
      outcome(await replicate(by, 'source', 'copy', ROLE)),
      outcome(await replicate(by, 'source', 'copy', '')),
    ]
    await must(put(red, '/source?policy', policy({ ...allow('s3:*'), Principal: { AWS: BLUE } })))
    await setPolicy(fixture, `${RED}-replicator`, allow('s3:*'))
    expect([await outcomes(member), await outcomes(blue)].flat()).toEqual(Array(4).fill('AccessDenied'))
    await setPolicy(fixture, `${RED}-replicator`, allow('s3:*'), allow('iam:PassRole', ROLE))
    expect(await outcomes(member)).toEqual(['ok', 'AccessDenied'])
  })

  test("a policy does not pass another standalone user's role", async () => {
    const [eve, members] = [await addUser(fixture, 'eve'), [] as Signer[]]
    await fixture.rgw.store.roles.create({ name: 'of-eve', trust, rootUid: 'eve' })
    for (const name of ['eve-source', 'eve-copy']) await versioned(eve, name)
    for (const rootUid of ['eve', 'tester']) {
      members.push(await addUser(fixture, `of-${rootUid}`, { rootUid }))
      await setPolicy(fixture, `of-${rootUid}`, allow(['s3:*', 'iam:PassRole']))
    }
    const replies = await Promise.all(members.map((by) => replicate(by, 'eve-source', 'eve-copy', 'arn:aws:iam:::role/of-eve')))
    expect(replies.map(outcome)).toEqual(['ok', 'AccessDenied'])
  })

  test('a whole bucket arrives, also where the policy demands encryption', async () => {
    await grant('*', { Condition: { StringEquals: { 's3:x-amz-server-side-encryption': 'AES256' } } })
    await must(replicate(red, 'source', 'copy', ROLE))
    await must(send(fixture, red, 'PUT', '/source/a', { body: 'x', headers: { 'x-amz-server-side-encryption': 'AES256' } }))
    await expect.poll(async () => (await send(fixture, blue, 'GET', '/copy/a')).body).toBe('x')
  })
})
