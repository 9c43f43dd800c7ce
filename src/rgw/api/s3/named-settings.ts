// Bucket configurations that are identified by an ID, such as `?analytics&id=ID`. They are stored and returned, but have no effect. AWS
// would write reports or move objects based on them.

import { compareUtf8 } from '../../../base/mod.ts'
import { S3Error } from '../../common/errors.ts'
import { readDocument } from '../../http/verified-body.ts'
import { contentOf, parseTrustedXml, parseXml, type RequestDocument, xmlDocument } from '../../http/xml/mod.ts'
import { boolean, choice, empty, integer, many, oneOf, required, structure, text } from '../../http/xml/schema.ts'
import { objectFilter } from '../../http/xml/shared-elements.ts'
import { updateBucket } from '../../service/buckets/update.ts'
import { ownBucket } from '../../service/calls/authorize.ts'
import type { OperationHandler, S3Call } from '../../service/calls/call.ts'
import type { Bucket } from '../../storage/buckets/layout.ts'
import { settingOf, withSetting } from '../../storage/buckets/settings.ts'
import { parseToken, tokenOf } from './list-objects.ts'
import { LISTING_BYTES, type Operation } from './operation.ts'

const DOCUMENT_MAX_BYTES = 64 << 10
const PAGE = 100
const EACH_MAX = 1000

interface NamedSetting extends RequestDocument {
  /** The name of the sub-resource. */
  readonly name: string
}

const idsOf = (bucket: Bucket, { name }: NamedSetting): string[] =>
  bucket.settings
    .flatMap((setting) => (setting.name?.startsWith(`${name}:`) ? [setting.name.slice(name.length + 1)] : []))
    .sort(compareUtf8)

const documentOf = (bucket: Bucket, { name }: NamedSetting, id: string): Uint8Array =>
  settingOf(bucket, `${name}:${id}`) ?? new Uint8Array(0)

function idOf({ query }: S3Call): string {
  const id = query.get('id')
  if (!id) throw new S3Error('InvalidArgument', 'Missing required parameter: id', { ArgumentName: 'id' })
  return id
}
const absent = (call: S3Call): S3Error =>
  new S3Error('NoSuchConfiguration', undefined, { BucketName: call.bucket, ConfigurationId: call.query.get('id') ?? '' })

const getNamed =
  (setting: NamedSetting): OperationHandler =>
  async (call) => {
    const bucket = await ownBucket(call)
    const id = call.query.get('id') ?? ''
    if (!idsOf(bucket, setting).includes(id)) throw absent(call)
    return { status: 200, body: new TextDecoder().decode(documentOf(bucket, setting, id)) }
  }

const listNamed =
  (setting: NamedSetting): OperationHandler =>
  async (call) => {
    const bucket = await ownBucket(call)
    const ids = idsOf(bucket, setting)
    const after = call.query.get('continuation-token')
    const last = after ? parseToken(after) : ''
    const left = ids.filter((one) => compareUtf8(one, last) > 0)
    const page = left.slice(0, PAGE)
    const isTruncated = left.length > PAGE
    const list = xmlDocument(`List${setting.root}sResult`, {
      ...(after ? { ContinuationToken: after } : {}),
      IsTruncated: isTruncated,
      ...(isTruncated ? { NextContinuationToken: tokenOf(page.at(-1) ?? '') } : {}),
      [setting.root]: page.map((one) => contentOf(parseTrustedXml(documentOf(bucket, setting, one), setting.root))),
    })
    return { status: 200, body: list }
  }

const putNamed =
  (setting: NamedSetting): OperationHandler =>
  async (call) => {
    await ownBucket(call)
    const id = idOf(call)
    const { body } = await readDocument(call.body, call.headers, call.verified, DOCUMENT_MAX_BYTES)
    const document = parseXml(body, setting)
    if (document.must('Id').text !== id)
      throw new S3Error('InvalidArgument', 'The Id element in the document does not match the id parameter of the request.')
    await updateBucket(call, (bucket) => {
      const ids = idsOf(bucket, setting)
      if (!ids.includes(id) && ids.length >= EACH_MAX) throw new S3Error('TooManyConfigurations')
      return withSetting(bucket, `${setting.name}:${id}`, body)
    })
    return { status: 200 }
  }

const deleteNamed =
  (setting: NamedSetting): OperationHandler =>
  async (call) => {
    const name = `${setting.name}:${idOf(call)}`
    if (!settingOf(await ownBucket(call), name)) throw absent(call)
    await updateBucket(call, (bucket) => withSetting(bucket, name, undefined))
    return { status: 204 }
  }

/** AWS names the four operations and their actions after the document's root, as in GetBucketMetricsConfiguration and s3:GetMetricsConfiguration. */
function operationsOf(setting: NamedSetting): Operation[] {
  const { root } = setting
  const target = `/bucket?${setting.name}` as const
  return [
    {
      name: `GetBucket${root}`,
      request: `GET ${target}`,
      when: (query) => query.has('id'),
      action: `s3:Get${root}`,
      run: getNamed(setting),
    },
    {
      name: `ListBucket${root}s`,
      request: `GET ${target}`,
      action: `s3:Get${root}`,
      reservedBytes: LISTING_BYTES,
      run: listNamed(setting),
    },
    { name: `PutBucket${root}`, request: `PUT ${target}`, action: `s3:Put${root}`, run: putNamed(setting) },
    { name: `DeleteBucket${root}`, request: `DELETE ${target}`, action: `s3:Put${root}`, run: deleteNamed(setting) },
  ]
}

const reportDestination = (members: Parameters<typeof structure>[0]) =>
  required(structure({ S3BucketDestination: required(structure({ Bucket: required(text), Prefix: text, ...members })) }))
const inventoryField = oneOf(
  'BucketKeyStatus',
  'ChecksumAlgorithm',
  'ETag',
  'EncryptionStatus',
  'IntelligentTieringAccessTier',
  'IntelligentTieringReferenceDate',
  'IsMultipartUploaded',
  'LastModifiedDate',
  'LifecycleExpirationDate',
  'ObjectAccessControlList',
  'ObjectLockEventHoldDuration',
  'ObjectLockEventHoldStatus',
  'ObjectLockLegalHoldStatus',
  'ObjectLockMode',
  'ObjectLockRetainUntilDate',
  'ObjectOwner',
  'ReplicationStatus',
  'Size',
  'StorageClass',
)

export const analytics = operationsOf({
  name: 'analytics',
  root: 'AnalyticsConfiguration',
  schema: structure({
    Id: required(text),
    Filter: objectFilter(),
    StorageClassAnalysis: required(
      structure({
        DataExport: structure({
          OutputSchemaVersion: required(oneOf('V_1')),
          Destination: reportDestination({ Format: required(oneOf('CSV')), BucketAccountId: text }),
        }),
      }),
    ),
  }),
})

export const intelligentTiering = operationsOf({
  name: 'intelligent-tiering',
  root: 'IntelligentTieringConfiguration',
  schema: structure({
    Id: required(text),
    Status: required(oneOf('Enabled', 'Disabled')),
    Filter: objectFilter(),
    Tiering: required(many(structure({ Days: required(integer), AccessTier: required(oneOf('ARCHIVE_ACCESS', 'DEEP_ARCHIVE_ACCESS')) }))),
  }),
})

export const inventory = operationsOf({
  name: 'inventory',
  root: 'InventoryConfiguration',
  schema: structure({
    Id: required(text),
    IsEnabled: required(boolean),
    IncludedObjectVersions: required(oneOf('All', 'Current')),
    Schedule: required(structure({ Frequency: required(oneOf('Daily', 'Weekly')) })),
    Filter: structure({ Prefix: required(text) }),
    OptionalFields: structure({ Field: many(inventoryField) }),
    Destination: reportDestination({
      Format: required(oneOf('CSV', 'ORC', 'Parquet')),
      AccountId: text,
      Encryption: choice({ 'SSE-S3': empty, 'SSE-KMS': structure({ KeyId: required(text) }) }),
    }),
  }),
})

export const metrics = operationsOf({
  name: 'metrics',
  root: 'MetricsConfiguration',
  schema: structure({ Id: required(text), Filter: objectFilter({ AccessPointArn: text }) }),
})
