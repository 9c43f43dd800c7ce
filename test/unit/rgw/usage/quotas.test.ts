// Quotas as clients see them: every path that adds data, the kinds of quota, and the figures in responses.
import { request } from 'node:http'
import { expect, test } from 'vitest'
import type { Quota } from '../../../../src/rgw/storage/identities/quota.ts'
import { signedForm } from '../../../support/signed-form.ts'
import { credentials, openTestStore, refusal } from '../harness.ts'
import { tester } from '../owners/tester.ts'
import { account, status, swiftGateway } from '../swift/harness.ts'
import { headersOf, sendSigned } from '../wire.ts'

const { fixture, owner, s3: signed, signUp, setPolicy } = swiftGateway()
const limit = (maxSize: number, maxObjects = -1): Quota => ({ enabled: true, maxSize, maxObjects })
const bytes = (size: number): string => 'x'.repeat(size)
const EXCEEDED = { name: 'QuotaExceeded', status: 403 }
const ACCEPTED = { name: 'accepted' }

let buckets = 0
async function bucketWith(quota?: Quota, s3 = fixture().s3): Promise<string> {
  const Bucket = `quota-${++buckets}`
  await s3.createBucket({ Bucket })
  if (quota) await fixture().rgw.store.usage.setBucketQuota(tester.stored(Bucket), quota)
  return Bucket
}
const put = (Bucket: string, Key: string, size: number, s3 = fixture().s3) =>
  refusal(s3.putObject({ Bucket, Key, Body: Buffer.from(bytes(size)) }))
const stored = async (name: string) => fixture().rgw.store.usage.ofBucket(await fixture().rgw.store.buckets.get(tester.stored(name)))

/** Sends a PUT without a length. */
const streamed = (path: string, headers: Record<string, string>, size: number): Promise<number | undefined> =>
  new Promise((resolve, reject) => {
    const sent = request(fixture().rgw.endpoint + path, { method: 'PUT', headers, agent: false }, (reply) => {
      reply.resume().on('end', () => resolve(reply.statusCode))
    })
    sent.on('error', reject).write(bytes(size))
    sent.end()
  })
const streamedToS3 = (path: string, size: number) =>
  streamed(path, headersOf(fixture(), 'PUT', path, { sha256: 'UNSIGNED-PAYLOAD', headers: { 'content-length': '' } }), size)
const statusOf = async (call: Promise<unknown>): Promise<number> => (await refusal(call)).status ?? 200
const source = async (size: number): Promise<string> => {
  const Bucket = await bucketWith()
  await put(Bucket, 'from', size)
  return `${Bucket}/from`
}
const part = async (Bucket: string) => {
  const { UploadId } = await fixture().s3.createMultipartUpload({ Bucket, Key: 'k' })
  return { Bucket, Key: 'k', UploadId, PartNumber: 1 }
}

const paths: Record<string, (Bucket: string, size: number) => Promise<number | undefined>> = {
  PUT: (Bucket, size) => statusOf(fixture().s3.putObject({ Bucket, Key: 'k', Body: bytes(size) })),
  'PUT without a length': (Bucket, size) => streamedToS3(`/${Bucket}/k`, size),
  'PUT of a version': async (Bucket, size) => {
    await fixture().s3.putBucketVersioning({ Bucket, VersioningConfiguration: { Status: 'Enabled' } })
    return statusOf(fixture().s3.putObject({ Bucket, Key: 'k', Body: bytes(size) }))
  },
  POST: async (bucket, size) => {
    const body = new FormData()
    for (const [name, value] of Object.entries(signedForm({ ...credentials, bucket }, [{ key: 'k' }], { key: 'k' })))
      body.append(name, value)
    body.append('file', new Blob([bytes(size)]), 'a')
    const reply = await fetch(`${fixture().rgw.endpoint}/${bucket}`, { method: 'POST', body })
    await reply.text()
    return reply.status
  },
  copy: async (Bucket, size) => statusOf(fixture().s3.copyObject({ Bucket, Key: 'k', CopySource: await source(size) })),
  part: async (Bucket, size) => statusOf(fixture().s3.uploadPart({ ...(await part(Bucket)), Body: bytes(size) })),
  'part without a length': async (Bucket, size) =>
    streamedToS3(`/${Bucket}/k?partNumber=1&uploadId=${(await part(Bucket)).UploadId}`, size),
  'copy of a part': async (Bucket, size) =>
    statusOf(fixture().s3.uploadPartCopy({ ...(await part(Bucket)), CopySource: await source(size) })),
  'Swift PUT': (Bucket, size) => status(owner(`PUT ${Bucket}/k`, {}, bytes(size))),
  'Swift PUT without a length': async (Bucket, size) => streamed(`${account()}/${Bucket}/k`, await signUp(tester.uid, 'streamer'), size),
  'Swift copy': async (Bucket, size) => status(owner(`PUT ${Bucket}/k`, { 'x-copy-from': await source(size) })),
}

test.each(Object.entries(paths))('%s may fill a quota, but not exceed it', async (name, write) => {
  const Bucket = await bucketWith(limit(100))
  expect(await write(Bucket, 101)).toBe(name.startsWith('Swift') ? 413 : 403)
  expect((await stored(Bucket)).size).toBe(0)
  expect(await write(Bucket, 100)).toBeLessThan(300)
  expect((await stored(Bucket)).size).toBe(100)
  expect(await put(Bucket, 'more', 1)).toEqual(EXCEEDED)
})

test('the stripes of an upload that outgrows its quota are removed', async () => {
  const { rados, rgw } = fixture()
  const Bucket = await bucketWith(limit(200 << 10))
  const { id } = await rgw.store.buckets.get(tester.stored(Bucket))
  expect(await streamedToS3(`/${Bucket}/k`, 201 << 10)).toBe(403)
  expect(rados.names('default.rgw.buckets.data').filter((name) => name.includes(id))).toEqual([])
})

test('a completion needs a free object but no more bytes, and an abort frees the parts', async () => {
  const { s3 } = fixture()
  const Bucket = await bucketWith(limit(100, 1))
  const [first, second] = [await part(Bucket), await part(Bucket)]
  await s3.uploadPart({ ...first, Body: bytes(100) })
  expect(await refusal(s3.uploadPart({ ...second, Body: 'x' }))).toEqual(EXCEEDED)
  await s3.abortMultipartUpload(first)
  const { ETag } = await s3.uploadPart({ ...second, Body: bytes(100) })
  const complete = () => refusal(s3.completeMultipartUpload({ ...second, MultipartUpload: { Parts: [{ PartNumber: 1, ETag }] } }))
  await put(Bucket, 'other', 0)
  expect([await complete(), await refusal(part(Bucket))]).toEqual([EXCEEDED, EXCEEDED])
  await s3.deleteObject({ Bucket, Key: 'other' })
  expect([await complete(), await complete()]).toMatchObject([ACCEPTED, ACCEPTED])
  expect(await stored(Bucket)).toEqual({ size: 100, roundedSize: 4096, objects: 1 })
})

test('a bucket that is above a new quota accepts only changes that do not add to it', async () => {
  const { s3, rgw } = fixture()
  const Bucket = await bucketWith()
  await Promise.all([put(Bucket, 'a', 50), put(Bucket, 'b', 50)])
  await rgw.store.usage.setBucketQuota(tester.stored(Bucket), limit(10, 1))
  expect([await put(Bucket, 'a', 51), await put(Bucket, 'c', 0), await put(Bucket, 'a', 40)]).toMatchObject([EXCEEDED, EXCEEDED, ACCEPTED])
  await s3.deleteObjects({ Bucket, Delete: { Objects: [{ Key: 'a' }, { Key: 'b' }] } })
  expect(await put(Bucket, 'c', 10)).toMatchObject(ACCEPTED)
  await rgw.store.usage.setBucketQuota(tester.stored(Bucket), { ...limit(0, 0), enabled: false })
  expect(await put(Bucket, 'd', 1000)).toMatchObject(ACCEPTED)
  await s3.createMultipartUpload({ Bucket, Key: 'open' })
  await s3.deleteObjects({ Bucket, Delete: { Objects: [{ Key: 'c' }, { Key: 'd' }] } })
  await rgw.store.usage.setBucketQuota(tester.stored(Bucket), limit(0, 0))
  await s3.deleteBucket({ Bucket })
})

test.each(['user', 'account'])("the quotas of a bucket's %s cover all its buckets, regardless of who writes", async (kind) => {
  const { rgw, client } = fixture()
  const { users, accounts } = rgw.store
  const quotas = { quota: limit(150), bucketQuota: limit(100, 7) }
  const accountId = kind === 'account' ? (await accounts.create({ tenant: tester.tenant })).id : undefined
  await users.create({
    uid: tester.neighbour(kind),
    displayName: kind,
    accessKey: kind,
    secretKey: 'a-secret',
    ...(accountId && { accountId, accountRoot: true }),
  })
  await (accountId
    ? accounts.update(accountId, (one) => ({ ...one, ...quotas }))
    : users.update(tester.neighbour(kind), (one) => ({ ...one, ...quotas })))
  const s3 = client({ credentials: { accessKeyId: kind, secretAccessKey: 'a-secret' } })
  const [byDefault, ownQuota] = [await bucketWith(undefined, s3), await bucketWith(limit(1000), s3)]
  expect([await put(byDefault, 'k', 101, s3), await put(ownQuota, 'k', 120, s3)]).toMatchObject([EXCEEDED, ACCEPTED])
  const Statement = { Effect: 'Allow', Principal: '*', Action: ['s3:PutObject', 's3:ListBucket'], Resource: [`arn:aws:s3:::${byDefault}*`] }
  await s3.putBucketPolicy({ Bucket: byDefault, Policy: JSON.stringify({ Statement }) })
  expect([await put(byDefault, 'k', 31), await put(byDefault, 'k', 30)]).toMatchObject([EXCEEDED, ACCEPTED])

  const as = { accessKey: kind, secret: 'a-secret' }
  const statsOf = async (who: object) => {
    const { headers } = await sendSigned(fixture(), 'HEAD', `/${byDefault}?read-stats=true`, who)
    return Object.fromEntries(Object.entries(headers).filter(([name]) => name.startsWith('x-rgw-')))
  }
  const figures = { 'x-rgw-object-count': '1', 'x-rgw-bytes-used': '30' }
  expect(await statsOf({})).toEqual(figures)
  expect(await statsOf(as)).toEqual({
    ...figures,
    'x-rgw-quota-max-buckets': '1000',
    'x-rgw-quota-user-size': '150',
    'x-rgw-quota-user-objects': '-1',
    'x-rgw-quota-bucket-size': '100',
    'x-rgw-quota-bucket-objects': '7',
  })
  const { body } = await sendSigned(fixture(), 'GET', '/?usage', as)
  expect(body, 'as in Ceph, the root has no namespace').toContain('<Usage><Entries>')
  const element = (name: string): string | undefined => new RegExp(`<${name}>([^<]*)`).exec(body)?.[1]
  const names = ['QuotaMaxBytes', 'QuotaMaxObjCountPerBucket', 'TotalBytes', 'TotalBytesRounded', 'TotalEntries']
  expect(names.map(element)).toEqual(['150', '7', '150', '8192', '2'])
  expect(body).toContain(`<Bucket>${ownQuota}</Bucket><Bytes>120</Bytes>`)
  expect(body).toContain(`<Bucket>${ownQuota}</Bucket><Time>`)
  expect(body).toMatch(
    /<Summary>.*<Category>put_obj<\/Category><BytesSent>0<\/BytesSent><BytesReceived>\d+<\/BytesReceived><Ops>4<\/Ops><SuccessfulOps>2</,
  )
})

test("a Swift container's quota also binds S3, and cannot raise the administrator's", async () => {
  const Bucket = await bucketWith(limit(100))
  const set = (name: string, value: string) => status(owner(`POST ${Bucket}`, { [`x-container-meta-quota-${name}`]: value }))
  expect([await set('bytes', '1k'), await set('count', '-1'), await set('bytes', '500'), await set('count', '1')]).toEqual([
    400, 400, 204, 204,
  ])
  expect([await put(Bucket, 'a', 101), await put(Bucket, 'a', 60), await put(Bucket, 'b', 1)]).toMatchObject([EXCEEDED, ACCEPTED, EXCEEDED])
  await Promise.all([set('count', ''), set('bytes', '70')])
  await owner(`POST ${Bucket}`, { 'x-remove-container-meta-quota-count': 'x' })
  expect([await put(Bucket, 'b', 11), await put(Bucket, 'b', 10)]).toMatchObject([EXCEEDED, ACCEPTED])
})

test("the usage log counts S3 and Swift requests under the bucket's owner, in Ceph's categories", async () => {
  const { rgw } = fixture()
  const bucket = await bucketWith()
  await setPolicy(bucket, { Effect: 'Allow', Principal: '*', Action: 's3:GetObject', Resource: `arn:aws:s3:::${bucket}/*` })
  await signed(`PUT ${bucket}/a`, { 'x-amz-acl': 'public-read' }, 'hello')
  await owner(`PUT ${bucket}/b`, {}, 'abc')
  for (const key of ['a', 'missing']) await sendSigned(fixture(), 'GET', `/${tester.addressed(bucket)}/${key}`, { anonymous: true })
  await signed(`GET ${bucket}/a?tagging`)
  await sendSigned(fixture(), 'GET', '/invented-name')
  const rows = await Array.fromAsync(rgw.store.usage.log.read({ bucket: tester.stored(bucket) }))
  const sum = (category: string, field: 'ops' | 'successfulOps' | 'bytesSent' | 'bytesReceived'): number =>
    rows.filter((row) => row.category === category).reduce((total, row) => total + row[field], 0)
  expect(new Set(rows.map((row) => `${row.owner} ${row.category}`))).toEqual(
    new Set([
      `${tester.ownId} create_bucket`,
      ...['get_obj', 'get_obj_tags', 'put_bucket_policy', 'put_obj'].map((name) => `${tester.bucketOwner} ${name}`),
    ]),
  )
  expect([sum('put_obj', 'ops'), sum('put_obj', 'bytesReceived')]).toEqual([2, 8])
  expect([sum('get_obj', 'ops'), sum('get_obj', 'successfulOps'), sum('get_obj', 'bytesSent')]).toEqual([2, 1, 5])
  expect(await Array.fromAsync(rgw.store.usage.log.read({ bucket: 'invented-name' }))).toEqual([])
  expect((await Array.fromAsync(rgw.store.usage.log.read({ bucket: '-' }))).map(({ category }) => category)).toContain('list_bucket')
})

test('GET /?usage hides the entries from before its sender was created', async () => {
  const { rados, rgw } = fixture()
  const earlier = await openTestStore(rados.another(), { now: () => Date.now() - 86_400_000 })
  earlier.usage.log.add({ log: earlier.usage.log, owner: tester.ownId, bucket: 'of-a-removed-user', operation: 'PutObject' }, true, 0, 0)
  await earlier.stop()
  expect(await Array.fromAsync(rgw.store.usage.log.read({ bucket: 'of-a-removed-user' }))).toHaveLength(1)
  expect((await sendSigned(fixture(), 'GET', '/?usage&start-date=2020-01-01')).body).not.toContain('of-a-removed-user')
})

test('GET /?usage needs a signature and valid dates', async () => {
  const ask = (query: string, given = {}) => sendSigned(fixture(), 'GET', `/?usage${query}`, given)
  expect((await ask('', { anonymous: true })).code).toBe('AccessDenied')
  for (const date of ['yesterday', '2025-02-30', '2025-01-01T25:00:00'])
    expect((await ask(`&start-date=${date}`)).code).toBe('InvalidArgument')
  expect((await ask('&end-date=2020-01-01%2012:00:00')).body).toContain('<Entries></Entries>')
})
