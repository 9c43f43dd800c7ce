// A valid call of every S3 operation that the gateway implements, each in a bucket of its own. The tables in this folder vary these calls.
import type { S3 } from '@aws-sdk/client-s3'
import { type ChecksumAlgorithm, startChecksum } from '../../../../../src/rgw/common/checksum/mod.ts'
import { type Call, type Fields, settingsOf, withIds } from '../../../../support/s3-tour.ts'
import type { Fixture } from '../../harness.ts'
import { callsBy, implemented, type Operation } from '../../service-model.ts'

export const Key = 'k'
/** The key that copies read. */
export const SOURCE = 'source'
export const Body = 'hello'
export const Tagging = { TagSet: [{ Key: 'team', Value: 'blue' }] }
export const inDays = (days: number): Date => new Date((Math.floor(Date.now() / 1000) + days * 86_400) * 1000)

export function checksumOf(algorithm: ChecksumAlgorithm, data: string | Uint8Array): string {
  const sum = startChecksum(algorithm)
  sum.update(Buffer.from(data))
  return sum.digest()
}

export interface Example {
  readonly name: string
  readonly bucket: string
  readonly input: Fields
  /** The first version of `Key`, or of `SOURCE` for a copy, if the operation needs that object. */
  readonly versionId: string | undefined
  /** Calls in the bucket as its owner. */
  readonly owner: Call
}
export interface Preparation {
  /** More input for the PutObject or CreateMultipartUpload that creates what the operation works on. */
  readonly object?: Fields
  readonly source?: Fields
}

interface Setup extends Preparation {
  readonly bucket: string
  readonly owner: Call
  /** Stores an object, and returns its key as input. */
  put(key: string, more?: Fields): Promise<Fields>
}
type Prepare = (setup: Setup) => Fields | Promise<Fields>

const policyOf = (bucket: string): string =>
  JSON.stringify({ Statement: { Effect: 'Deny', Principal: '*', Action: 's3:GetObjectTorrent', Resource: `arn:aws:s3:::${bucket}/*` } })
const plain: Prepare = () => ({})
const onObject =
  (input: Fields = {}, stored: Fields = {}): Prepare =>
  async ({ put, object }) => ({ ...(await put(Key, { ...stored, ...object })), ...input })
const after =
  (operation: string, first: Prepare, input: Fields = {}): Prepare =>
  async (setup) => {
    await setup.owner(operation, await first(setup))
    return input
  }
async function upload({ owner, object }: Setup): Promise<Fields> {
  return { Key, UploadId: (await owner('CreateMultipartUpload', { Key, ...object }))['UploadId'] }
}
async function copy({ put, bucket, source }: Setup): Promise<Fields> {
  await put(SOURCE, source)
  return { Key, CopySource: `${bucket}/${SOURCE}` }
}
const customerKeyOf = (input: Fields = {}): Fields =>
  Object.fromEntries(Object.entries(input).filter(([name]) => name.startsWith('SSECustomer')))
async function uploadWithPart(setup: Setup): Promise<{ input: Fields; part: Fields }> {
  const input = await upload(setup)
  const algorithm = setup.object?.['ChecksumAlgorithm'] as ChecksumAlgorithm | undefined
  const checksum = algorithm ? { [`Checksum${algorithm}`]: checksumOf(algorithm, Body) } : {}
  const { ETag } = await setup.owner('UploadPart', { ...input, PartNumber: 1, Body, ...checksum, ...customerKeyOf(setup.object) })
  return { input, part: { PartNumber: 1, ETag, ...checksum } }
}

/** As on AWS, the target invites the logs. */
async function logging({ bucket, owner }: Setup): Promise<Fields> {
  await owner('CreateBucket', { Bucket: `${bucket}-logs`, ACL: 'log-delivery-write' })
  return { BucketLoggingStatus: { LoggingEnabled: { TargetBucket: `${bucket}-logs`, TargetPrefix: 'in/' } } }
}

async function replication({ bucket, owner }: Setup): Promise<Fields> {
  await owner('CreateBucket', { Bucket: `${bucket}-copy`, ObjectLockEnabledForBucket: true })
  return { ReplicationConfiguration: { Role: '', Rules: [{ Status: 'Enabled', Destination: { Bucket: `arn:aws:s3:::${bucket}-copy` } }] } }
}

const prepare: Record<string, Prepare> = {
  AbortMultipartUpload: upload,
  CompleteMultipartUpload: async (setup) => {
    const { input, part } = await uploadWithPart(setup)
    return { ...input, MultipartUpload: { Parts: [part] } }
  },
  CopyObject: copy,
  CreateBucket: plain,
  CreateMultipartUpload: () => ({ Key }),
  DeleteBucket: plain,
  DeleteBucketPolicy: plain,
  DeleteBucketReplication: plain,
  DeleteObject: onObject(),
  DeleteObjects: async ({ put, object }) => ({ Delete: { Objects: [await put(Key, object)] } }),
  DeleteObjectTagging: onObject(),
  GetBucketAcl: plain,
  GetBucketLocation: plain,
  GetBucketPolicy: after('PutBucketPolicy', ({ bucket }) => ({ Policy: policyOf(bucket) })),
  GetBucketPolicyStatus: plain,
  GetBucketReplication: after('PutBucketReplication', replication),
  GetObject: onObject(),
  GetObjectAcl: onObject(),
  GetObjectAttributes: onObject({ ObjectAttributes: ['ObjectSize'] }),
  GetObjectLegalHold: onObject({}, { ObjectLockLegalHoldStatus: 'ON' }),
  GetObjectRetention: onObject({}, { ObjectLockMode: 'GOVERNANCE', ObjectLockRetainUntilDate: inDays(1) }),
  GetObjectTagging: onObject(),
  HeadBucket: plain,
  HeadObject: onObject(),
  ListBuckets: plain,
  ListMultipartUploads: plain,
  ListObjects: plain,
  ListObjectsV2: plain,
  ListObjectVersions: plain,
  ListParts: async (setup) => (await uploadWithPart(setup)).input,
  PutBucketAcl: () => ({ ACL: 'private' }),
  PutBucketPolicy: ({ bucket }) => ({ Policy: policyOf(bucket) }),
  PutBucketReplication: replication,
  PutObject: () => ({ Key, Body }),
  PutObjectAcl: onObject({ ACL: 'private' }),
  PutObjectLegalHold: onObject({ LegalHold: { Status: 'ON' } }),
  PutObjectRetention: onObject({ Retention: { Mode: 'GOVERNANCE', RetainUntilDate: inDays(1) } }),
  PutObjectTagging: onObject({ Tagging }),
  RestoreObject: onObject({ RestoreRequest: { Days: 1 } }, { StorageClass: 'GLACIER' }),
  SelectObjectContent: onObject({
    Expression: 'select * from s3object',
    ExpressionType: 'SQL',
    InputSerialization: { CSV: {} },
    OutputSerialization: { CSV: {} },
  }),
  UploadPart: async (setup) => ({ ...(await upload(setup)), PartNumber: 1, Body }),
  UploadPartCopy: async (setup) => ({ ...(await upload(setup)), ...(await copy(setup)), PartNumber: 1 }),
}
for (const [name, [member, document, deleted]] of Object.entries(settingsOf(''))) {
  const put: Prepare = name === 'BucketLogging' ? logging : () => ({ [member]: document })
  prepare[`Put${name}`] = put
  // Requester Pays would change the calls of other users.
  prepare[`Get${name}`] = name === 'BucketRequestPayment' ? plain : after(`Put${name}`, put)
  if (deleted) prepare[`Delete${deleted}`] = plain
}
for (const [kind, document] of Object.entries(withIds)) {
  const [name, Id] = [`Bucket${kind}Configuration`, 'one']
  const put: Prepare = () => ({ Id, [`${kind}Configuration`]: { Id, ...document } })
  prepare[`Put${name}`] = put
  for (const verb of ['Get', 'Delete']) prepare[verb + name] = after(`Put${name}`, put, { Id })
  prepare[`List${name}s`] = after(`Put${name}`, put)
}

let buckets = 0

/** Creates a bucket with Object Lock, and what else the operation needs to succeed. */
export async function exampleOf({ s3 }: Fixture, name: string, preparation: Preparation = {}): Promise<Example> {
  const bucket = `example-${++buckets}`
  const owner: Call = (operation, input) => callsBy(s3)(operation, { Bucket: bucket, ...input })
  if (name !== 'CreateBucket') await owner('CreateBucket', { ObjectLockEnabledForBucket: true })
  let versionId: string | undefined
  const put: Setup['put'] = async (key, more) => {
    versionId = (await owner('PutObject', { Key: key, Body, ...more }))['VersionId'] as string
    return { Key: key }
  }
  const own = await prepare[name]?.({ ...preparation, bucket, owner, put })
  if (!own) throw new Error(`${name} has no example`)
  return { name, bucket, input: name === 'ListBuckets' ? own : { Bucket: bucket, ...own }, versionId, owner }
}

/** 'ok', or the error's code. A HEAD response has no code: its status stands in, except for 403. */
export async function outcomeOf(call: Promise<Fields>): Promise<string> {
  try {
    const { Errors } = (await call) as { Errors?: { Code: string }[] }
    return Errors?.[0]?.Code ?? 'ok'
  } catch (error) {
    const { name, $metadata } = error as { name: string; $metadata?: { httpStatusCode?: number } }
    if (!$metadata?.httpStatusCode) throw error
    if (!/^(Unknown|UnknownError|NotFound|\d+)$/.test(name)) return name
    return $metadata.httpStatusCode === 403 ? 'AccessDenied' : String($metadata.httpStatusCode)
  }
}

const modelOf = (name: string): Operation => implemented.find((one) => one.name === name) as Operation
export const hasMember = (name: string, member: string): boolean => modelOf(name).asks.some((ask) => ask.member === member)

/** A user that is no admin. */
export async function newUser(fixture: Fixture, uid: string): Promise<S3> {
  await fixture.rgw.users.create({ uid, displayName: uid, email: `${uid}@example.org`, accessKey: uid, secretKey: uid })
  return fixture.client({ credentials: { accessKeyId: uid, secretAccessKey: uid } })
}
export const anonymousClient = (fixture: Fixture): S3 => fixture.client({ signer: { sign: async (request) => request } })
