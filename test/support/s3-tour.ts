// A tour through every S3 operation that the gateway supports. It uses the names of the service model, so that any client can run it.
import { expect } from 'vitest'

export type Fields = Record<string, unknown>
/** Performs one S3 operation. `Body` is text in both directions. */
export type Call = (operation: string, input?: Fields) => Promise<Fields>

const Tagging = { TagSet: [{ Key: 'team', Value: 'blue' }] }
const Id = 'one'

/** Maps the name after Put and Get to the member that holds the document, the document, and the name after Delete. */
export const settingsOf = (bucket: string): Record<string, readonly [member: string, document: Fields, deleted?: string]> => ({
  BucketAccelerateConfiguration: ['AccelerateConfiguration', { Status: 'Enabled' }],
  BucketCors: ['CORSConfiguration', { CORSRules: [{ AllowedMethods: ['GET'], AllowedOrigins: ['*'] }] }, 'BucketCors'],
  BucketEncryption: [
    'ServerSideEncryptionConfiguration',
    { Rules: [{ ApplyServerSideEncryptionByDefault: { SSEAlgorithm: 'AES256' } }] },
    'BucketEncryption',
  ],
  BucketLifecycleConfiguration: [
    'LifecycleConfiguration',
    { Rules: [{ ID: Id, Status: 'Enabled', Filter: { Prefix: 'a' }, Expiration: { Days: 1 } }] },
    'BucketLifecycle',
  ],
  BucketLogging: ['BucketLoggingStatus', { LoggingEnabled: { TargetBucket: `${bucket}-logs`, TargetPrefix: 'in/' } }],
  BucketNotificationConfiguration: ['NotificationConfiguration', {}],
  BucketOwnershipControls: ['OwnershipControls', { Rules: [{ ObjectOwnership: 'ObjectWriter' }] }, 'BucketOwnershipControls'],
  BucketRequestPayment: ['RequestPaymentConfiguration', { Payer: 'Requester' }],
  BucketTagging: ['Tagging', Tagging, 'BucketTagging'],
  BucketWebsite: ['WebsiteConfiguration', { IndexDocument: { Suffix: 'index.html' } }, 'BucketWebsite'],
  PublicAccessBlock: ['PublicAccessBlockConfiguration', { BlockPublicAcls: true }, 'PublicAccessBlock'],
  BucketVersioning: ['VersioningConfiguration', { Status: 'Enabled' }],
  ObjectLockConfiguration: ['ObjectLockConfiguration', { ObjectLockEnabled: 'Enabled' }],
})
export const withIds: Record<string, Fields> = {
  Analytics: { StorageClassAnalysis: {} },
  IntelligentTiering: { Status: 'Enabled', Tierings: [{ Days: 90, AccessTier: 'ARCHIVE_ACCESS' }] },
  Inventory: {
    Destination: { S3BucketDestination: { Bucket: 'arn:aws:s3:::reports', Format: 'CSV' } },
    IsEnabled: true,
    IncludedObjectVersions: 'All',
    Schedule: { Frequency: 'Daily' },
  },
  Metrics: { Filter: { Prefix: 'a' } },
}

/** Puts a document and expects to get it back. */
export async function expectKept(call: Call, name: string, member: string, document: Fields, where: Fields = {}): Promise<void> {
  await call(`Put${name}`, { ...where, [member]: document })
  const answer = await call(`Get${name}`, where)
  expect(answer[member] ?? answer, name).toMatchObject(document)
}

async function tourSettings(call: Call, bucket: string): Promise<void> {
  for (const [name, [member, document, deleted]] of Object.entries(settingsOf(bucket))) {
    await expectKept(call, name, member, document)
    if (deleted) await call(`Delete${deleted}`)
  }
  for (const [kind, document] of Object.entries(withIds)) {
    const name = `${kind}Configuration`
    await expectKept(call, `Bucket${name}`, name, { Id, ...document }, { Id })
    expect(await call(`ListBucket${name}s`)).toMatchObject({ [`${name}List`]: [{ Id }] })
    await call(`DeleteBucket${name}`, { Id })
  }
  const Policy = JSON.stringify({
    Statement: { Effect: 'Allow', Principal: '*', Action: 's3:GetObject', Resource: `arn:aws:s3:::${bucket}/*` },
  })
  await call('PutBucketPolicy', { Policy })
  expect([await call('GetBucketPolicy'), await call('GetBucketPolicyStatus')]).toMatchObject([
    { Policy },
    { PolicyStatus: { IsPublic: true } },
  ])
  await call('DeleteBucketPolicy')
  await call('PutBucketAcl', { ACL: 'public-read' })
  expect((await call('GetBucketAcl'))['Grants']).toHaveLength(2)
  const Destination = { Bucket: `arn:aws:s3:::${bucket}-copy` }
  await call('CreateBucket', { Bucket: `${bucket}-copy`, ObjectLockEnabledForBucket: true })
  const ReplicationConfiguration = { Role: '', Rules: [{ ID: 'one', Status: 'Enabled', Prefix: 'a', Destination }] }
  await call('PutBucketReplication', { ReplicationConfiguration })
  expect(await call('GetBucketReplication')).toMatchObject({ ReplicationConfiguration })
  await call('DeleteBucketReplication')
  await expect(call('GetBucketReplication')).rejects.toThrow(/replication configuration was not found/)
}

async function tourObjects(call: Call, bucket: string): Promise<void> {
  const [k, CopySource] = [{ Key: 'k' }, `${bucket}/k`]
  await call('PutObject', { ...k, Body: 'hello', StorageClass: 'GLACIER' })
  await call('RestoreObject', { ...k, RestoreRequest: { Days: 1 } })
  expect([await call('GetObject', k), await call('HeadObject', k)]).toMatchObject([{ Body: 'hello' }, { StorageClass: 'GLACIER' }])
  await call('CopyObject', { Key: 'copy', CopySource })
  await expectKept(call, 'ObjectTagging', 'Tagging', Tagging, k)
  await call('DeleteObjectTagging', k)
  await call('PutObjectAcl', { ...k, ACL: 'public-read' })
  expect((await call('GetObjectAcl', k))['Grants']).toHaveLength(2)
  await expectKept(call, 'ObjectLegalHold', 'LegalHold', { Status: 'OFF' }, k)
  await call('PutObjectRetention', { ...k, Retention: { Mode: 'GOVERNANCE', RetainUntilDate: new Date(Date.now() + 86_400_000) } })
  expect(await call('GetObjectRetention', k)).toMatchObject({ Retention: { Mode: 'GOVERNANCE' } })

  const begin = async () => ({ Key: 'parts', UploadId: (await call('CreateMultipartUpload', { Key: 'parts' }))['UploadId'] })
  await call('AbortMultipartUpload', await begin())
  const upload = await begin()
  const { ETag } = await call('UploadPart', { ...upload, PartNumber: 1, Body: 'abc' })
  await call('UploadPartCopy', { ...upload, PartNumber: 2, CopySource })
  expect([await call('ListParts', upload), await call('ListMultipartUploads')]).toMatchObject([
    { Parts: [{ Size: 3 }, { Size: 5 }] },
    { Uploads: [upload] },
  ])
  await call('CompleteMultipartUpload', { ...upload, MultipartUpload: { Parts: [{ PartNumber: 1, ETag }] } })
  expect(await call('GetObjectAttributes', { Key: 'parts', ObjectAttributes: ['ObjectSize'] })).toMatchObject({ ObjectSize: 3 })

  expect(await call('DeleteObject', { Key: 'copy' })).toMatchObject({ DeleteMarker: true })
  for (const list of ['ListObjects', 'ListObjectsV2']) expect(await call(list)).toMatchObject({ Contents: [k, { Key: 'parts' }] })
  const { Versions, DeleteMarkers } = await call('ListObjectVersions')
  const Objects = ([Versions, DeleteMarkers].flat() as Fields[]).map(({ Key, VersionId }) => ({ Key, VersionId }))
  expect((await call('DeleteObjects', { Delete: { Objects }, BypassGovernanceRetention: true }))['Deleted']).toHaveLength(4)
}

/** Runs every operation except SelectObjectContent, whose response is an event stream. */
export async function tour(send: Call, bucket: string): Promise<void> {
  const call: Call = (operation, input) => send(operation, { Bucket: bucket, ...input })
  for (const Bucket of [bucket, `${bucket}-logs`]) await send('CreateBucket', { Bucket })
  await call('HeadBucket')
  expect((await call('GetBucketLocation'))['LocationConstraint']).toBeFalsy()
  await tourSettings(call, bucket)
  await tourObjects(call, bucket)
  await call('DeleteBucket')
  expect((await send('ListBuckets', {}))['Buckets']).not.toContainEqual(expect.objectContaining({ Name: bucket }))
}
