// Settings of a bucket, as clients make, read and remove them.
import {
  CreateBucketCommand,
  DeleteBucketMetricsConfigurationCommand,
  DeleteBucketTaggingCommand,
  GetBucketAccelerateConfigurationCommand,
  GetBucketMetricsConfigurationCommand,
  GetBucketRequestPaymentCommand,
  GetBucketTaggingCommand,
  GetObjectCommand,
  ListBucketAnalyticsConfigurationsCommand,
  ListBucketMetricsConfigurationsCommand,
  PutBucketAccelerateConfigurationCommand,
  PutBucketMetricsConfigurationCommand,
  PutBucketRequestPaymentCommand,
  PutBucketTaggingCommand,
  PutObjectCommand,
  type S3Client,
  type Tag,
} from '@aws-sdk/client-s3'
import { afterAll, beforeAll, expect, test } from 'vitest'
import { type Fixture, refusal, startFixture } from '../harness.ts'

const Bucket = 'settings'
let fixture: Fixture
beforeAll(async () => {
  fixture = await startFixture()
  await fixture.s3.send(new CreateBucketCommand({ Bucket }))
})
afterAll(() => fixture.stop())

test("a bucket's tags are what was last set, and none after they are deleted", async () => {
  const set = (TagSet: Tag[]) => fixture.s3.send(new PutBucketTaggingCommand({ Bucket, Tagging: { TagSet } }))
  const get = () => fixture.s3.send(new GetBucketTaggingCommand({ Bucket }))
  expect(await refusal(get())).toEqual({ name: 'NoSuchTagSet', status: 404 })
  await set([{ Key: 'team', Value: 'a + b' }])
  await set([{ Key: 'größe', Value: '' }])
  expect((await get()).TagSet).toEqual([{ Key: 'größe', Value: '' }])
  expect((await refusal(set(Array.from({ length: 51 }, (_, n) => ({ Key: `k${n}`, Value: '' }))))).name).toBe('InvalidTag')
  await fixture.s3.send(new DeleteBucketTaggingCommand({ Bucket }))
  expect((await refusal(get())).name).toBe('NoSuchTagSet')
})

test('settings with ids are kept one by one, and listed by pages', async () => {
  const { s3 } = fixture
  const put = (Id: string, Prefix: string) =>
    s3.send(new PutBucketMetricsConfigurationCommand({ Bucket, Id, MetricsConfiguration: { Id, Filter: { Prefix } } }))
  const get = (Id: string) => s3.send(new GetBucketMetricsConfigurationCommand({ Bucket, Id }))
  for (let n = 0; n < 120; n++) await put(`id-${n}`, 'a/')
  await put('id-7', 'b & c/')
  expect((await get('id-7')).MetricsConfiguration).toEqual({ Id: 'id-7', Filter: { Prefix: 'b & c/' } })
  const ids: (string | undefined)[] = []
  let ContinuationToken: string | undefined
  do {
    const page = await s3.send(new ListBucketMetricsConfigurationsCommand({ Bucket, ...(ContinuationToken ? { ContinuationToken } : {}) }))
    ids.push(...(page.MetricsConfigurationList ?? []).map(({ Id }) => Id))
    ContinuationToken = page.IsTruncated ? page.NextContinuationToken : undefined
  } while (ContinuationToken)
  expect(ids).toEqual(Array.from({ length: 120 }, (_, n) => `id-${n}`).sort())
  await s3.send(new DeleteBucketMetricsConfigurationCommand({ Bucket, Id: 'id-7' }))
  expect(await refusal(get('id-7'))).toEqual({ name: 'NoSuchConfiguration', status: 404 })
  expect((await s3.send(new ListBucketAnalyticsConfigurationsCommand({ Bucket }))).AnalyticsConfigurationList).toBeUndefined()
})

test('where the requester pays, others must say that they would', async () => {
  const { s3 } = fixture
  await fixture.rgw.users.create({ uid: 'other', displayName: 'Other', accessKey: 'OTHER', secretKey: 'other-secret' })
  const other = fixture.client({ credentials: { accessKeyId: 'OTHER', secretAccessKey: 'other-secret' } })
  await s3.send(new PutObjectCommand({ Bucket, Key: 'open', Body: 'x', ACL: 'public-read' }))
  const read = (client: S3Client, about = {}) => refusal(client.send(new GetObjectCommand({ Bucket, Key: 'open', ...about })))
  expect((await s3.send(new GetBucketRequestPaymentCommand({ Bucket }))).Payer).toBe('BucketOwner')
  expect((await read(other)).name).toBe('accepted')
  await s3.send(new PutBucketRequestPaymentCommand({ Bucket, RequestPaymentConfiguration: { Payer: 'Requester' } }))
  expect([(await read(other)).name, (await read(other, { RequestPayer: 'requester' })).name, (await read(s3)).name]).toEqual([
    'AccessDenied',
    'accepted',
    'accepted',
  ])
})

test('acceleration is kept', async () => {
  const status = async () => (await fixture.s3.send(new GetBucketAccelerateConfigurationCommand({ Bucket }))).Status
  expect(await status()).toBeUndefined()
  await fixture.s3.send(new PutBucketAccelerateConfigurationCommand({ Bucket, AccelerateConfiguration: { Status: 'Enabled' } }))
  expect(await status()).toBe('Enabled')
})

test('MfaDelete is returned once it has been given, and outlasts a change that omits it', async () => {
  const where = { Bucket: 'mfa-delete' }
  await fixture.s3.createBucket(where)
  const seen = []
  for (const VersioningConfiguration of [
    { Status: 'Enabled' },
    { Status: 'Enabled', MFADelete: 'Disabled' },
    { Status: 'Suspended' },
  ] as const) {
    await fixture.s3.putBucketVersioning({ ...where, VersioningConfiguration })
    const { Status, MFADelete } = await fixture.s3.getBucketVersioning(where)
    seen.push([Status, MFADelete])
  }
  expect(seen).toEqual([
    ['Enabled', undefined],
    ['Enabled', 'Disabled'],
    ['Suspended', 'Disabled'],
  ])
})
