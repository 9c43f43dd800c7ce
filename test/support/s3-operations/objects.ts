// The rows of the operations on objects and on multipart uploads.
import { type ChecksumAlgorithm, startChecksum } from '../../../src/rgw/common/checksum/mod.ts'
import {
  after,
  Body,
  FAR_DAY,
  type Fields,
  inDays,
  Key,
  type Prepare,
  type Rows,
  type Setup,
  SOURCE,
  StorageClass,
  Tag,
  Tagging,
  XML_TAGS,
} from './row.ts'

export function checksumOf(algorithm: ChecksumAlgorithm, data: string | Uint8Array): string {
  const sum = startChecksum(algorithm)
  sum.update(Buffer.from(data))
  return sum.digest()
}

/** Stores the object `Key` first. @param stored more input for its PutObject. */
export const onObject =
  (input: Fields = {}, stored: Fields = {}): Prepare =>
  async ({ put, object }) => ({ ...(await put(Key, { ...stored, ...object })), ...input })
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

const GOVERNED = { ObjectLockMode: 'GOVERNANCE', ObjectLockRetainUntilDate: inDays(1) }
const CSV = { RecordDelimiter: ';', FieldDelimiter: ',', QuoteCharacter: '|', QuoteEscapeCharacter: '|' }
const QUERY = {
  Expression: 'SELECT * FROM S3Object',
  ExpressionType: 'SQL',
  RequestProgress: { Enabled: true },
  ScanRange: { Start: 0, End: 1 },
}

export const objectRows: Rows = {
  PutObject: { input: () => ({ Key, Body }), effect: ['GetObject', { Body }] },
  CopyObject: { action: 'PutObject', input: copy, effect: ['GetObject', { Body }] },
  GetObject: { input: onObject(), answer: { Body } },
  HeadObject: { action: 'GetObject', input: onObject(), tour: onObject({}, { StorageClass }), answer: { StorageClass } },
  GetObjectAttributes: { input: onObject({ ObjectAttributes: ['ObjectSize'] }), answer: { ObjectSize: Body.length } },
  DeleteObject: { input: onObject(), answer: { DeleteMarker: true } },
  DeleteObjects: {
    action: 'DeleteObject',
    input: async ({ put, object }) => ({ Delete: { Objects: [await put(Key, object)] } }),
    tour: async ({ owner }) => {
      const { VersionId } = await owner('PutObject', { Key, Body, ...GOVERNED })
      return { Delete: { Objects: [{ Key, VersionId }] }, BypassGovernanceRetention: true }
    },
    answer: { Deleted: [{ Key }] },
    documents: [{ Quiet: true, Objects: [{ Key: 'other', VersionId: 'null', ETag: 'a', LastModifiedTime: new Date(0), Size: 1 }] }],
    obeyed: /^(Quiet|Objects\.(Key|VersionId|ETag|LastModifiedTime|Size))$/,
    laterErrors: ['NoSuchKey'],
    fuzz: [
      [
        'POST /BUCKET?delete',
        {
          Delete: {
            Object: [
              { Key: 'key', VersionId: 'VERSIONID' },
              { Key: 'other', ETag: 'ETAG' },
            ],
            Quiet: false,
          },
        },
      ],
    ],
  },
  RestoreObject: {
    input: onObject({ RestoreRequest: { Days: 1 } }, { StorageClass }),
    effect: ['GetObject', { Body }],
    documents: [{ Days: 1, Description: 'a', Tier: 'Bulk', GlacierJobParameters: { Tier: 'Bulk' } }],
    refused: {
      Type: { Days: 1, Type: 'SELECT' },
      SelectParameters: { Days: 1, SelectParameters: {} },
      OutputLocation: { Days: 1, OutputLocation: {} },
    },
    obeyed: /^(Days|Description|(GlacierJobParameters\.)?Tier)$/,
    fuzz: [['POST /BUCKET/archived?restore', { RestoreRequest: { Days: 1, GlacierJobParameters: { Tier: 'Standard' } } }]],
  },
  SelectObjectContent: {
    action: 'GetObject',
    input: onObject({
      Expression: 'select * from s3object',
      ExpressionType: 'SQL',
      InputSerialization: { CSV: {} },
      OutputSerialization: { CSV: {} },
    }),
    // The response is an event stream.
    tour: false,
    documents: [
      {
        ...QUERY,
        InputSerialization: { CSV: { ...CSV, FileHeaderInfo: 'USE' } },
        OutputSerialization: { CSV: { ...CSV, QuoteFields: 'ALWAYS' } },
      },
      {
        ...QUERY,
        InputSerialization: { JSON: { Type: 'LINES' }, CompressionType: 'NONE' },
        OutputSerialization: { JSON: { RecordDelimiter: ';' } },
      },
    ],
    obeyed: /./,
    laterErrors: ['InvalidObjectState', 'JSONParsingError'],
    fuzz: [
      [
        'POST /BUCKET/key?select&select-type=2',
        {
          SelectRequest: {
            Expression: 'SELECT * FROM S3Object',
            ExpressionType: 'SQL',
            InputSerialization: { CSV: {} },
            OutputSerialization: { JSON: { RecordDelimiter: ',' } },
          },
        },
      ],
      [
        'POST /BUCKET/key?select&select-type=2',
        {
          SelectObjectContentRequest: {
            Expression: 'SELECT * FROM S3Object',
            ExpressionType: 'SQL',
            RequestProgress: { Enabled: true },
            InputSerialization: {
              CompressionType: 'NONE',
              CSV: { FileHeaderInfo: 'USE', Comments: '#', FieldDelimiter: ',', QuoteCharacter: '"' },
            },
            OutputSerialization: { CSV: { QuoteFields: 'ALWAYS', QuoteEscapeCharacter: '\\', RecordDelimiter: ';' } },
            ScanRange: { Start: 0, End: 100 },
          },
        },
      ],
    ],
  },

  PutObjectTagging: {
    input: onObject({ Tagging }),
    effect: ['GetObjectTagging', Tagging],
    documents: [{ TagSet: [Tag] }],
    fuzz: [['PUT /BUCKET/key?tagging', { Tagging: { TagSet: { Tag: XML_TAGS } } }]],
  },
  GetObjectTagging: { input: onObject(), tour: after('PutObjectTagging', onObject({ Tagging }), { Key }), answer: Tagging },
  DeleteObjectTagging: { input: onObject(), tour: onObject({}, { Tagging: 'a=b' }), effect: ['GetObjectTagging', { TagSet: [] }] },
  PutObjectLegalHold: {
    input: onObject({ LegalHold: { Status: 'ON' } }),
    effect: ['GetObjectLegalHold', { LegalHold: { Status: 'ON' } }],
    documents: [{ Status: 'ON' }],
    fuzz: [['PUT /BUCKET/key?legal-hold', { LegalHold: { Status: 'ON' } }]],
  },
  GetObjectLegalHold: { input: onObject({}, { ObjectLockLegalHoldStatus: 'ON' }), answer: { LegalHold: { Status: 'ON' } } },
  PutObjectRetention: {
    input: onObject({ Retention: { Mode: 'GOVERNANCE', RetainUntilDate: inDays(1) } }),
    effect: ['GetObjectRetention', ({ Retention }) => ({ Retention })],
    documents: [{ Mode: 'GOVERNANCE', RetainUntilDate: FAR_DAY }],
    refused: { EventHold: { EventHold: 'ON' }, EventHoldDuration: { EventHoldDuration: { Days: 1 } } },
    fuzz: [['PUT /BUCKET/key?retention', { Retention: { Mode: 'GOVERNANCE', RetainUntilDate: FAR_DAY.toISOString() } }]],
  },
  GetObjectRetention: { input: onObject({}, GOVERNED), answer: { Retention: { Mode: 'GOVERNANCE' } } },

  CreateMultipartUpload: { action: 'PutObject', input: () => ({ Key }), effect: ['ListMultipartUploads', { Uploads: [{ Key }] }] },
  UploadPart: {
    action: 'PutObject',
    input: async (setup) => ({ ...(await upload(setup)), PartNumber: 1, Body }),
    effect: ['ListParts', { Parts: [{ Size: Body.length }] }],
  },
  UploadPartCopy: {
    action: 'PutObject',
    input: async (setup) => ({ ...(await upload(setup)), ...(await copy(setup)), PartNumber: 1 }),
    effect: ['ListParts', { Parts: [{ Size: Body.length }] }],
  },
  ListParts: {
    action: 'ListMultipartUploadParts',
    input: async (setup) => (await uploadWithPart(setup)).input,
    answer: { Parts: [{ Size: Body.length }] },
  },
  ListMultipartUploads: {
    action: 'ListBucketMultipartUploads',
    tour: after('CreateMultipartUpload', () => ({ Key })),
    answer: { Uploads: [{ Key }] },
  },
  AbortMultipartUpload: { input: upload, effect: ['ListParts', 'NoSuchUpload'] },
  CompleteMultipartUpload: {
    action: 'PutObject',
    input: async (setup) => {
      const { input, part } = await uploadWithPart(setup)
      return { ...input, MultipartUpload: { Parts: [part] } }
    },
    effect: ['GetObject', { Body }],
    documents: [{ Parts: [{ PartNumber: 1, ETag: 'a', ChecksumCRC32: 'AAAAAA==' }] }],
    obeyed: /^Parts\.(ETag|PartNumber|Checksum(CRC32C?|CRC64NVME|SHA(1|256|512)|MD5|XXHASH(3|64|128)))$/,
    laterErrors: ['InvalidPart'],
    fuzz: [['POST /BUCKET/parts?uploadId=UPLOADID', { CompleteMultipartUpload: { Part: { PartNumber: 1, ETag: 'ETAG' } } }]],
  },
}
