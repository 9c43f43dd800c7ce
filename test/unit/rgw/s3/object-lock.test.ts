// Object Lock: a locked version cannot be removed or overwritten, and shortening a retention requires permission.
import {
  CompleteMultipartUploadCommand,
  CopyObjectCommand,
  CreateBucketCommand,
  CreateMultipartUploadCommand,
  DeleteBucketCommand,
  DeleteObjectCommand,
  DeleteObjectsCommand,
  GetObjectLegalHoldCommand,
  GetObjectLockConfigurationCommand,
  GetObjectRetentionCommand,
  HeadObjectCommand,
  type ObjectLockConfiguration,
  type ObjectLockMode,
  PutBucketVersioningCommand,
  PutObjectCommand,
  type PutObjectCommandInput,
  PutObjectLegalHoldCommand,
  PutObjectLockConfigurationCommand,
  PutObjectRetentionCommand,
  UploadPartCommand,
} from '@aws-sdk/client-s3'
import { afterAll, beforeAll, expect, test } from 'vitest'
import { removeBucket } from '../../../../src/rgw/mod.ts'
import { put, scene, uploadOf } from '../crashes.ts'
import { type Fixture, refusal, startFixture } from '../harness.ts'
import { tester } from '../owners/tester.ts'

const DAY_MS = 86_400_000
let fixture: Fixture
beforeAll(async () => {
  fixture = await startFixture()
})
afterAll(() => fixture.stop())

let buckets = 0
async function newBucket(ObjectLockEnabledForBucket = true): Promise<string> {
  const Bucket = `locks-${++buckets}`
  await fixture.s3.send(new CreateBucketCommand({ Bucket, ObjectLockEnabledForBucket }))
  return Bucket
}
const inDays = (days: number): Date => new Date(Math.floor(Date.now() / 1000) * 1000 + days * DAY_MS)
const write = async (Bucket: string, more: Partial<PutObjectCommandInput> = {}): Promise<string> =>
  (await fixture.s3.send(new PutObjectCommand({ Bucket, Key: 'k', Body: 'x', ...more }))).VersionId as string
const remove = (Bucket: string, VersionId?: string, BypassGovernanceRetention?: boolean) =>
  refusal(fixture.s3.send(new DeleteObjectCommand({ Bucket, Key: 'k', VersionId, BypassGovernanceRetention })))
const retain = (Bucket: string, Mode: ObjectLockMode | undefined, days: number, BypassGovernanceRetention?: boolean) => {
  const Retention = Mode && { Mode, RetainUntilDate: inDays(days) }
  return refusal(
    fixture.s3.send(new PutObjectRetentionCommand({ Bucket, Key: 'k', Retention: Retention ?? {}, BypassGovernanceRetention })),
  )
}
const denied = { name: 'AccessDenied', status: 403 }
const accepted = { name: 'accepted', status: undefined }

test("a bucket's configuration is kept, and requires versioning permanently", async () => {
  const Bucket = await newBucket(false)
  const get = async () => (await fixture.s3.send(new GetObjectLockConfigurationCommand({ Bucket }))).ObjectLockConfiguration
  const set = (configuration: ObjectLockConfiguration) =>
    refusal(fixture.s3.send(new PutObjectLockConfigurationCommand({ Bucket, ObjectLockConfiguration: configuration })))
  const rule = (DefaultRetention: object) => ({ ObjectLockEnabled: 'Enabled', Rule: { DefaultRetention } }) as const
  const versioning = (Status: 'Enabled' | 'Suspended') =>
    refusal(fixture.s3.send(new PutBucketVersioningCommand({ Bucket, VersioningConfiguration: { Status } })))
  expect(await refusal(get())).toEqual({ name: 'ObjectLockConfigurationNotFoundError', status: 404 })
  expect(await set({ ObjectLockEnabled: 'Enabled' })).toEqual({ name: 'InvalidBucketState', status: 409 })
  expect(await refusal(write(Bucket, { ObjectLockLegalHoldStatus: 'ON' }))).toEqual({ name: 'InvalidRequest', status: 400 })
  await versioning('Enabled')
  const configuration = rule({ Mode: 'GOVERNANCE', Days: 3 })
  expect(await set(configuration)).toEqual(accepted)
  expect(await get()).toEqual(configuration)
  expect((await versioning('Suspended')).name).toBe('InvalidBucketState')
  expect((await set(rule({ Mode: 'GOVERNANCE', Days: 0 }))).name).toBe('InvalidRetentionPeriod')
  for (const wrong of [{ Mode: 'GOVERNANCE', Days: 1, Years: 1 }, { Days: 1 }, { Mode: 'OTHER', Days: 1 }, { Mode: 'COMPLIANCE' }])
    expect((await set(rule(wrong))).name).toBe('MalformedXML')
  const head = await fixture.s3.send(new HeadObjectCommand({ Bucket, Key: 'k', VersionId: await write(Bucket) }))
  expect(head.ObjectLockMode).toBe('GOVERNANCE')
  expect(Math.abs((head.ObjectLockRetainUntilDate as Date).getTime() - inDays(3).getTime())).toBeLessThan(60_000)
})

test('governance mode can be bypassed on request with permission, and compliance mode cannot', async () => {
  const Bucket = await newBucket()
  const RetainUntil = { ObjectLockRetainUntilDate: inDays(2) }
  const governed = await write(Bucket, { ObjectLockMode: 'GOVERNANCE', ...RetainUntil })
  expect(await remove(Bucket, governed)).toEqual(denied)
  const { Retention } = await fixture.s3.send(new GetObjectRetentionCommand({ Bucket, Key: 'k' }))
  expect(Retention).toEqual({ Mode: 'GOVERNANCE', RetainUntilDate: RetainUntil.ObjectLockRetainUntilDate })
  expect(await retain(Bucket, 'GOVERNANCE', 3)).toEqual(accepted)
  expect(await retain(Bucket, 'GOVERNANCE', 1)).toEqual(denied)
  expect(await retain(Bucket, undefined, 0)).toEqual(denied)
  expect(await retain(Bucket, 'GOVERNANCE', 1, true)).toEqual(accepted)
  expect(await retain(Bucket, 'GOVERNANCE', -1)).toEqual({ name: 'InvalidArgument', status: 400 })
  expect(await remove(Bucket, governed, true)).toEqual(accepted)

  const kept = await write(Bucket, { ObjectLockMode: 'COMPLIANCE', ...RetainUntil })
  expect(await remove(Bucket, kept, true)).toEqual(denied)
  expect(await retain(Bucket, 'COMPLIANCE', 1, true)).toEqual(denied)
  expect(await retain(Bucket, 'GOVERNANCE', 3, true)).toEqual(denied)
  expect(await retain(Bucket, 'COMPLIANCE', 3)).toEqual(accepted)
  const Objects = [{ Key: 'k', VersionId: kept }]
  const { Errors } = await fixture.s3.send(new DeleteObjectsCommand({ Bucket, Delete: { Objects }, BypassGovernanceRetention: true }))
  expect(Errors).toMatchObject([{ Key: 'k', VersionId: kept, Code: 'AccessDenied' }])
  // A delete marker takes nothing away.
  expect(await remove(Bucket)).toEqual(accepted)
  expect(await refusal(fixture.s3.send(new DeleteBucketCommand({ Bucket })))).toEqual({ name: 'BucketNotEmpty', status: 409 })
  await expect(removeBucket(fixture.rgw.store, tester.stored(Bucket), { purge: true })).rejects.toMatchObject({ code: 'EACCES' })
  expect((await fixture.s3.send(new HeadObjectCommand({ Bucket, Key: 'k', VersionId: kept }))).ObjectLockMode).toBe('COMPLIANCE')
})

test('a legal hold lasts until it is taken away, also on copies and uploads in parts', async () => {
  const Bucket = await newBucket()
  const hold = (Status: 'ON' | 'OFF') => fixture.s3.send(new PutObjectLegalHoldCommand({ Bucket, Key: 'k', LegalHold: { Status } }))
  const status = async () => (await fixture.s3.send(new GetObjectLegalHoldCommand({ Bucket, Key: 'k' }))).LegalHold?.Status
  const id = await write(Bucket)
  expect(await refusal(status())).toEqual({ name: 'NoSuchObjectLockConfiguration', status: 404 })
  await hold('ON')
  expect(await status()).toBe('ON')
  expect(await remove(Bucket, id, true)).toEqual(denied)
  await hold('OFF')
  expect(await status()).toBe('OFF')
  expect(await remove(Bucket, id)).toEqual(accepted)

  await write(Bucket, { Key: 'source' })
  const lock = { ObjectLockLegalHoldStatus: 'ON' } as const
  const copy = await fixture.s3.send(new CopyObjectCommand({ Bucket, Key: 'k', CopySource: `${Bucket}/source`, ...lock }))
  expect(await remove(Bucket, copy.VersionId)).toEqual(denied)
  const { UploadId } = await fixture.s3.send(new CreateMultipartUploadCommand({ Bucket, Key: 'k', ...lock }))
  const { ETag } = await fixture.s3.send(new UploadPartCommand({ Bucket, Key: 'k', UploadId, PartNumber: 1, Body: 'x' }))
  const MultipartUpload = { Parts: [{ PartNumber: 1, ETag }] }
  const parts = await fixture.s3.send(new CompleteMultipartUploadCommand({ Bucket, Key: 'k', UploadId, MultipartUpload }))
  expect(await remove(Bucket, parts.VersionId)).toEqual(denied)
})

test('of a hold and a removal at the same time, through two gateways, one comes first', async () => {
  const at = await scene()
  const other = await scene(at.rados)
  let held = 0
  await at.store.buckets.setVersioning('b', 'Enabled')
  const bucket = await at.store.buckets.get('b')
  let turn = 0
  at.rados.delay = async () => {
    for (let i = ++turn % 7; i > 0; i--) await new Promise((resolve) => setImmediate(resolve))
  }
  for (let n = 0; n < 40; n++) {
    const { versionId = '' } = await at.store.objects.put(bucket, 'k', uploadOf(Buffer.from('x')), put)
    const [hold, removal] = await Promise.allSettled([
      at.store.versions.amend(bucket, 'k', versionId, (version) => Object.assign(version, { lock: { legalHold: true } })),
      other.store.objects.remove(bucket, 'k', undefined, { versionId }),
    ])
    const isHeld = hold.status === 'fulfilled' && hold.value
    expect(removal.status).toBe(isHeld ? 'rejected' : 'fulfilled')
    const opened = await refusal(at.store.objects.open(bucket, 'k', undefined, undefined, versionId))
    expect(opened.name === 'accepted').toBe(isHeld)
    if (isHeld) held++
  }
  expect(held).toBeGreaterThan(0)
  await at.store.stop()
  await other.store.stop()
})
