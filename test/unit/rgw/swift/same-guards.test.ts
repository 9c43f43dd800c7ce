// A differential test: under each guard of a bucket, a Swift request is allowed exactly when the same user's S3 request is.
import { beforeAll, expect, test } from 'vitest'
import { tester } from '../owners/tester.ts'
import { type Reply, sendSigned } from '../wire.ts'
import { account, bobId, status, swiftGateway } from './harness.ts'

const { fixture, nobody, owner, reader, writer, bob, s3, fill, setPolicy } = swiftGateway()
const BOB = { accessKey: 'BOBKEY', secretKey: 'secret' }
beforeAll(async () => void (await fixture().rgw.users.addKey(bobId(), BOB)))

type Headers = Record<string, string>
type Request = readonly [line: string, headers?: Headers]
const principals = {
  owner: { swift: owner, s3: {} },
  bob: { swift: bob, s3: { accessKey: BOB.accessKey, secret: BOB.secretKey } },
  anonymous: { swift: nobody, s3: { anonymous: true } },
}
/** B stands for the bucket. */
const operations: Record<string, { swift: Request; s3: Request }> = {
  read: { swift: ['GET B/a'], s3: ['GET B/a'] },
  head: { swift: ['HEAD B/a'], s3: ['HEAD B/a'] },
  list: { swift: ['GET B'], s3: ['GET B'] },
  write: { swift: ['PUT B/b'], s3: ['PUT B/b'] },
  copy: { swift: ['PUT B/b', { 'x-copy-from': 'B/a' }], s3: ['PUT B/b', { 'x-amz-copy-source': 'B/a' }] },
  delete: { swift: ['DELETE B/c'], s3: ['DELETE B/c'] },
  'open for writing': { swift: ['POST B', { 'x-container-write': '*' }], s3: ['PUT B?acl', { 'x-amz-acl': 'public-read-write' }] },
}

const statement = (bucket: string, Effect: string, Action: string, Condition?: object): object => ({
  Effect,
  Principal: '*',
  Action,
  Resource: [`arn:aws:s3:::${bucket}`, `arn:aws:s3:::${bucket}/*`],
  Condition,
})
const denying =
  (action: string, condition?: object) =>
  (bucket: string): Promise<Reply> =>
    setPolicy(bucket, [statement(bucket, 'Allow', 's3:*'), statement(bucket, 'Deny', action, condition)])
const block = (bucket: string, name: string): Promise<Reply> =>
  s3(`PUT ${bucket}?publicAccessBlock`, {}, `<PublicAccessBlockConfiguration><${name}>true</${name}></PublicAccessBlockConfiguration>`)
const openAcl = (bucket: string): Promise<Reply> => s3(`PUT ${bucket}?acl`, { 'x-amz-acl': 'public-read-write' })
const openPolicy = (bucket: string): Promise<Reply> => setPolicy(bucket, statement(bucket, 'Allow', 's3:*'))

const guards: Record<string, (bucket: string) => Promise<unknown>> = {
  none: async () => {},
  'a public ACL': openAcl,
  'a public policy': openPolicy,
  BlockPublicAcls: (bucket) => block(bucket, 'BlockPublicAcls'),
  IgnorePublicAcls: (bucket) => openAcl(bucket).then(() => block(bucket, 'IgnorePublicAcls')),
  RestrictPublicBuckets: (bucket) => openPolicy(bucket).then(() => block(bucket, 'RestrictPublicBuckets')),
  'a denied GetObject': denying('s3:GetObject'),
  'a denied PutObject': denying('s3:PutObject'),
  'a denied DeleteObject': denying('s3:DeleteObject'),
  'a denied ListBucket': denying('s3:ListBucket'),
  'a denied canned ACL': denying('s3:PutBucketAcl', { StringEquals: { 's3:x-amz-acl': 'public-read-write' } }),
  'a required encryption header': denying('s3:PutObject', { Null: { 's3:x-amz-server-side-encryption': 'true' } }),
  'a required conditional delete': denying('s3:DeleteObject', { Null: { 's3:if-match': 'true' } }),
  'a required address': denying('s3:*Object', { NotIpAddress: { 'aws:SourceIp': '192.0.2.0/24' } }),
  'required TLS': denying('s3:*Object', { Bool: { 'aws:SecureTransport': 'false' } }),
}

let buckets = 0
test.each(Object.entries(guards))('with %s', async (_name, guard) => {
  for (const [who, principal] of Object.entries(principals)) {
    const allowed: Record<string, Record<string, boolean>> = { swift: {}, s3: {} }
    for (const api of ['swift', 's3'] as const) {
      const bucket = `guarded-${buckets++}`
      await fill(bucket, { a: 'A', c: 'C' })
      await guard(bucket)
      for (const [operation, requests] of Object.entries(operations)) {
        const name = api === 's3' && who === 'anonymous' ? tester.addressed(bucket) : bucket
        const [line, headers] = JSON.parse(JSON.stringify(requests[api]).replaceAll('B', name)) as Request
        const [method = '', path] = line.split(' ')
        const reply =
          api === 'swift' ? principal.swift(line, headers) : sendSigned(fixture(), method, `/${path}`, { ...principal.s3, headers })
        allowed[api]![operation] = (await status(reply)) < 300
      }
    }
    expect(allowed['swift'], who).toEqual(allowed['s3'])
  }
})

test('a public read ACL opens all objects as a policy does, and BlockPublicPolicy refuses it', async () => {
  await fill('no-public-policy')
  await block('no-public-policy', 'BlockPublicPolicy')
  const set = (value: string): Promise<number> => status(owner('POST no-public-policy', { 'x-container-read': value }))
  expect([await set('.r:*'), await set('*:*'), await set(bobId())]).toEqual([403, 403, 204])
})

test('a subuser that may only write cannot open existing objects to readers', async () => {
  await fill('drop-box', { a: 'A' })
  await fixture().rgw.users.addKey(tester.uid, { accessKey: 'WRITERKEY', secretKey: 'secret', subuser: 'writer' })
  const send = (method: string, path: string, headers: Headers = {}, body?: string): Promise<number> =>
    status(sendSigned(fixture(), method, `/drop-box${path}`, { accessKey: 'WRITERKEY', secret: 'secret', headers, body }))
  const open = { 'x-amz-acl': 'public-read' }
  const refused = [
    status(writer('POST drop-box', { 'x-container-read': '.r:*' })),
    send('PUT', '?policy', {}, JSON.stringify({ Statement: statement('drop-box', 'Allow', 's3:GetObject') })),
    ...['?acl', '/a?acl'].map((path) => send('PUT', path, open)),
    ...['?policy', '?publicAccessBlock', '?ownershipControls'].map((path) => send('DELETE', path)),
  ]
  expect(new Set(await Promise.all(refused))).toEqual(new Set([403]))
  const allowed = [send('PUT', '/b', open), send('POST', '/c?uploads', open), send('DELETE', '/a'), status(writer('PUT drop-box/d'))]
  expect(await Promise.all(allowed)).toEqual([200, 200, 204, 201])
})

test('a caller who may not write is refused before a manifest or a bulk deletion is read', async () => {
  await fill('unread')
  for (const line of ['PUT unread/a?multipart-manifest=put', `POST ${account()}?bulk-delete`]) {
    // The body never comes.
    const headers = { 'content-length': '1000', expect: '100-continue' }
    expect([await status(nobody(line, headers)), await status(reader(line, headers))], line).toEqual([401, 403])
  }
})

test('without CORS rules, a page of another origin reads only what it has credentials for', async () => {
  await fill('pages', { a: 'A' }, { 'x-container-read': '.r:*,.rlistings' })
  const origin = { origin: 'https://example.org' }
  const isShared = async (reply: Promise<Reply>): Promise<boolean> => 'access-control-allow-origin' in (await reply).headers
  for (const line of ['GET pages/a', 'HEAD pages/a', 'GET pages', 'GET pages/absent', 'GET absent', `GET ${account()}`]) {
    const [method = '', path] = line.split(' ')
    const ask = (names: string) =>
      nobody(`OPTIONS ${path}`, { ...origin, 'access-control-request-method': method, 'access-control-request-headers': names })
    const replies = [nobody(line, origin), ask('range'), owner(line, origin), ask('range, X-Auth-Token')]
    expect(await Promise.all(replies.map(isShared)), line).toEqual([false, false, true, true])
  }
  const forged = [nobody('GET pages/a?temp_url_sig=', origin), nobody('GET pages/a', { ...origin, 'x-auth-token': 'wrong' })]
  expect(await Promise.all(forged.map(status))).toEqual([401, 401])
})

test('a Deny on the ACL of a new bucket applies to a new container', async () => {
  const Condition = { StringEquals: { 's3:x-amz-acl': 'public-read' } }
  const value = JSON.stringify({ Statement: { Effect: 'Deny', Action: 's3:CreateBucket', Resource: 'arn:aws:s3:::new-*', Condition } })
  await fixture().rgw.users.update(tester.uid, (user) => ({ ...user, policies: [...user.policies, { name: 'private', value }] }))
  expect(await status(owner('PUT new-public', { 'x-container-read': '.r:*' }))).toBe(403)
  expect(await status(owner('PUT new-shared', { 'x-container-read': bobId() }))).toBe(201)
})
