// S3's rules hold for Swift: ACLs, policies, the public access block, versions, locks, encryption and events.
import { expect, test } from 'vitest'
import { tester } from '../owners/tester.ts'
import { bobId, status, swiftGateway, text } from './harness.ts'

const events: string[] = []
const { nobody, owner, reader, bob, s3, fill, setPolicy } = swiftGateway({
  onEvent: (event) => void (event.s3.bucket.name === 'heard' && events.push(event.eventName)),
})

test('strangers can do nothing, and a subuser that reads changes nothing', async () => {
  await fill('own', { a: 'A' })
  const reads = ['GET', 'HEAD', 'GET own', 'HEAD own', 'GET own/a', 'HEAD own/a']
  const writes = ['POST', 'PUT new', ...['PUT', 'POST', 'DELETE'].flatMap((method) => [`${method} own`, `${method} own/a`])]
  for (const line of [...reads, ...writes, 'COPY own/a', 'PUT own/b?multipart-manifest=put', 'DELETE own/a?multipart-manifest=delete']) {
    const headers = line.startsWith('COPY') ? { destination: 'own/b' } : undefined
    const answers = await Promise.all([nobody, bob, reader].map((client) => status(client(line, headers))))
    expect(answers, line).toEqual([401, 403, reads.includes(line) ? await status(owner(line)) : 403])
  }
})

test('neither a copy nor a manifest reads what its maker may not', async () => {
  await fill('shut', { a: 'A' })
  await s3('PUT shut?acl', { 'x-amz-acl': 'public-read' })
  await bob('PUT /swift/v1/bobs')
  expect(await status(bob('PUT /swift/v1/bobs/a', { 'x-copy-from': 'shut/a' }))).toBe(403)
  expect(await text(bob('PUT /swift/v1/bobs/a?multipart-manifest=put', {}, '[{"path":"shut/a"}]'))).toContain('Access Denied')
  await bob('PUT /swift/v1/bobs/a', { 'x-object-manifest': 'shut/a' })
  expect(await status(bob('GET /swift/v1/bobs/a'))).toBe(403)
})

test('container ACLs let in whom they name, until an ACL of S3 replaces them', async () => {
  const acl = { 'x-container-read': `.r:*,${bobId()}`, 'x-container-write': bobId() }
  await fill('shared', {}, acl)
  expect((await owner('HEAD shared')).headers).toMatchObject(acl)
  await bob('PUT shared/b', {}, 'B')
  expect([await text(nobody('GET shared/b')), await status(nobody('GET shared')), await text(bob('GET shared'))]).toEqual(['B', 401, 'b\n'])
  expect((await bob('HEAD shared')).headers).not.toHaveProperty('x-container-read')
  expect(await text(s3('GET shared?policyStatus'))).toContain('<IsPublic>true')
  expect(await text(s3('GET shared?acl'))).not.toContain('READ_OBJECTS')
  await owner('POST shared', { 'x-container-read': '.r:*, .rlistings', 'x-remove-container-write': 'x' })
  expect([await status(nobody('GET shared')), await status(bob('PUT shared/c'))]).toEqual([200, 403])
  await s3('PUT shared?acl', { 'x-amz-acl': 'private' })
  // The host's policy does not open Bob's object to a guest.
  expect([await status(nobody('GET shared/b')), await text(owner('GET shared/b'))]).toEqual([
    401,
    tester.isGuest ? expect.stringContaining('Denied') : 'B',
  ])
  const set = (value: string): Promise<number> => status(owner('POST shared', { 'x-container-read': value }))
  expect(await Promise.all(['.r:*,.r:-a.test', 'unknown', `${bobId()}:guest`, '.rlistings'].map(set))).toEqual([501, 400, 400, 400])
})

test('full control of a bucket opens none of its objects, and X-Container-Read none that its owner cannot read', async () => {
  await fill('held', { a: 'A' })
  await s3('PUT held?acl', { 'x-amz-grant-full-control': `id=${bobId()},id=${tester.ownId}` })
  expect([await status(bob('POST held', { 'x-container-read': bobId() })), await status(bob('GET held/a'))]).toEqual([403, 403])
  await s3('PUT held/b', { 'x-amz-grant-read': `id=${bobId()}` })
  await owner('POST held', { 'x-container-read': '.r:*' })
  expect([await status(nobody('GET held/a')), await status(nobody('GET held/b'))]).toEqual([200, 401])
})

test('the public access block and Object Ownership hold for container ACLs', async () => {
  await fill('blocked', { a: 'A' }, { 'x-container-read': '.r:*' })
  const blocks = '<BlockPublicAcls>true</BlockPublicAcls><IgnorePublicAcls>true</IgnorePublicAcls>'
  await s3('PUT blocked?publicAccessBlock', {}, `<PublicAccessBlockConfiguration>${blocks}</PublicAccessBlockConfiguration>`)
  expect([await status(nobody('GET blocked/a')), await status(owner('POST blocked', { 'x-container-write': '*' }))]).toEqual([401, 403])
  await s3('PUT enforced', { 'x-amz-object-ownership': 'BucketOwnerEnforced' })
  expect(await status(owner('POST enforced', { 'x-container-read': bobId() }))).toBe(400)
})

test('policies deny the owner, and see the prefix that is really listed', async () => {
  await fill('ruled', { 'p/a': 'A' })
  await setPolicy('ruled', [
    { Effect: 'Deny', Principal: '*', Action: 's3:*Object', Resource: 'arn:aws:s3:::ruled/*' },
    {
      Effect: 'Allow',
      Principal: '*',
      Action: 's3:ListBucket',
      Resource: 'arn:aws:s3:::ruled',
      Condition: { StringEquals: { 's3:prefix': 'p/' } },
    },
  ])
  for (const method of ['GET', 'PUT', 'POST', 'DELETE']) expect(await status(owner(`${method} ruled/p/a`))).toBe(403)
  expect(await Promise.all(['prefix=p/', 'path=p', '', 'prefix=p/&path='].map((query) => status(bob(`GET ruled?${query}`))))).toEqual([
    200, 200, 403, 403,
  ])
})

test('a version is locked and encrypted by default, and outlives POST and DELETE unchanged', async () => {
  await s3('PUT vault', { 'x-amz-bucket-object-lock-enabled': 'true' })
  const rule = '<Rule><DefaultRetention><Mode>COMPLIANCE</Mode><Days>1</Days></DefaultRetention></Rule>'
  await s3(
    'PUT vault?object-lock',
    {},
    `<ObjectLockConfiguration><ObjectLockEnabled>Enabled</ObjectLockEnabled>${rule}</ObjectLockConfiguration>`,
  )
  const crypt = '<ApplyServerSideEncryptionByDefault><SSEAlgorithm>AES256</SSEAlgorithm></ApplyServerSideEncryptionByDefault>'
  await s3('PUT vault?encryption', {}, `<ServerSideEncryptionConfiguration><Rule>${crypt}</Rule></ServerSideEncryptionConfiguration>`)
  await owner('PUT vault/a', { 'x-object-meta-n': '1' }, 'secret')
  const first = (await s3('HEAD vault/a')).headers['x-amz-version-id']
  await s3('DELETE vault?encryption')
  await owner('POST vault/a', { 'x-object-meta-n': '2' })
  const guarded = { 'x-amz-object-lock-mode': 'COMPLIANCE', 'x-amz-server-side-encryption': 'AES256' }
  expect((await s3('HEAD vault/a')).headers).toMatchObject({ ...guarded, 'x-amz-meta-n': '2' })
  expect(await text(owner('GET vault/a', { range: 'bytes=2-' }))).toBe('cret')
  expect(await text(owner('GET vault?versions'))).toBe('a\na\n')
  expect(await status(owner('POST vault', { 'x-versions-enabled': 'false' }))).toBe(409)
  expect([await status(owner('DELETE vault/a')), await status(owner('DELETE vault/a')), await status(owner('DELETE vault'))]).toEqual([
    204, 404, 409,
  ])
  expect(await s3(`GET vault/a?versionId=${first}`)).toMatchObject({ body: 'secret', headers: { ...guarded, 'x-amz-meta-n': '1' } })
})

test('changes are announced', async () => {
  await fill('heard', { a: 'A' })
  await owner('POST heard/a')
  await owner('POST ?bulk-delete', {}, 'heard/a')
  await expect.poll(() => events, { timeout: 10_000 }).toEqual(['ObjectCreated:Put', 'ObjectCreated:Copy', 'ObjectRemoved:Delete'])
})

test('an archived object is closed to Swift too, and the access log has the request', async () => {
  for (const name of ['archive', 'archive-logs']) await fill(name, {})
  await s3('PUT archive/a', { 'x-amz-storage-class': 'GLACIER' }, 'A')
  const logging = '<LoggingEnabled><TargetBucket>archive-logs</TargetBucket><ObjectRollTime>3600</ObjectRollTime></LoggingEnabled>'
  await s3('PUT archive?logging', {}, `<BucketLoggingStatus>${logging}</BucketLoggingStatus>`)
  expect(await status(owner('GET archive/a'))).toBe(403)
  await s3('POST archive?logging')
  const key = (await text(owner('GET archive-logs'))).trim()
  expect(await text(owner(`GET archive-logs/${key}`))).toMatch(/SWIFT.GET.OBJECT a ".*" 403 InvalidObjectState/)
})
