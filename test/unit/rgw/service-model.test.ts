// S3's service model, as the newest SDK brings it, against the gateway: every operation is there or refused by name, and whatever a header or
// parameter asks for is obeyed or refused, never dropped.
import * as sdk from '@aws-sdk/client-s3'
import { afterAll, beforeAll, describe, expect, test } from 'vitest'
import { S3Error } from '../../../src/rgw/errors.ts'
import { Query } from '../../../src/rgw/request.ts'
import { route } from '../../../src/rgw/s3/mod.ts'
import { type Fixture, startFixture } from './harness.ts'
import { type Reply, sendSigned } from './wire.ts'

interface Operation {
  readonly name: string
  readonly method: string
  /** `/{Key+}?versions` */
  readonly template: string
  /** Headers and parameters that qualify it. */
  readonly asks: readonly { readonly header?: string; readonly query?: string }[]
}

type Schema = readonly [kind: number, space: string, name: string, traits: { http?: string[] }, input: (() => unknown[]) | unknown]
/** Kinds of schemas, as the SDK numbers them. */
const [OPERATION, STRUCTURE] = [9, 3]
const operations: Operation[] = Object.values(sdk as unknown as Record<string, unknown>)
  .filter((one): one is Schema => Array.isArray(one) && one[0] === OPERATION)
  .map(([, , name, { http = [] }, input]) => {
    const schema = typeof input === 'function' ? (input() as unknown[]) : []
    const members = schema[0] === STRUCTURE ? (schema[5] as unknown[]) : []
    const asks = members.flatMap((member): Operation['asks'] => {
      const traits = (Array.isArray(member) ? member[1] : undefined) as { httpHeader?: string; httpQuery?: string } | undefined
      return traits?.httpHeader ? [{ header: traits.httpHeader.toLowerCase() }] : traits?.httpQuery ? [{ query: traits.httpQuery }] : []
    })
    return { name, method: http[0] ?? '', template: http[1] ?? '', asks }
  })

/** Answered 501; docs/s3.md says so. */
const notThere = new Set([
  'CreateBucketMetadataConfiguration',
  'CreateBucketMetadataTableConfiguration',
  'CreateSession',
  'DeleteBucketMetadataConfiguration',
  'DeleteBucketMetadataTableConfiguration',
  'DeleteBucketReplication',
  'DeleteObjectAnnotation',
  'GetBucketAbac',
  'GetBucketMetadataConfiguration',
  'GetBucketMetadataTableConfiguration',
  'GetObjectAnnotation',
  'GetObjectTorrent',
  'ListObjectAnnotations',
  'PutBucketAbac',
  'PutBucketReplication',
  'PutObjectAnnotation',
  'RenameObject',
  'SelectObjectContent',
  'UpdateBucketMetadataAnnotationTableConfiguration',
  'UpdateBucketMetadataInventoryTableConfiguration',
  'UpdateBucketMetadataJournalTableConfiguration',
  'UpdateObjectEncryption',
])
/** Of other endpoints: S3 Express and Object Lambda. */
const elsewhere = new Set(['ListDirectoryBuckets', 'WriteGetObjectResponse'])

describe('operations', () => {
  test('are there, or refused by name', () => {
    const wrong = operations
      .filter(({ name }) => !elsewhere.has(name))
      .filter(({ name, method, template, asks }) => {
        const [path = '', search = ''] = template.split('?')
        const key = path.includes('{Key+}') ? 'k' : ''
        const bucket = name === 'ListBuckets' ? '' : 'bucket'
        const own = [...new URLSearchParams(search)].filter(([one]) => one !== 'x-id')
        // Which upload is meant makes it another operation, too.
        const upload: [string, string][] = asks.some(({ query }) => query === 'uploadId') ? [['uploadId', 'id']] : []
        const chosen = (pairs: [string, string][]): unknown => {
          try {
            return route(method, bucket, key, new Query(pairs), new Map()).operation
          } catch (error) {
            if (!(error instanceof S3Error && error.code === 'NotImplemented')) throw error
            return undefined
          }
        }
        const operation = chosen([...own, ...upload])
        // Taken for another one, it would be dropped.
        const isTaken = own.length + upload.length > 0 && operation !== undefined && operation === chosen([])
        return isTaken || (operation !== undefined) === notThere.has(name)
      })
    expect(wrong.map(({ name }) => name)).toEqual([])
  })
})

/** Any text will do for these, or they ask for nothing that could be missed. */
const free: Readonly<Record<string, string>> = {
  'cache-control': 'kept',
  'content-disposition': 'kept',
  'content-encoding': 'kept',
  'content-language': 'kept',
  'content-type': 'kept',
  expires: 'kept',
  'x-amz-sdk-checksum-algorithm': 'announces a header or trailer, which is verified',
  'x-amz-checksum-mode': 'anything but ENABLED asks for no checksum',
  'x-amz-request-payer': 'whoever does not say requester does not pay',
  'x-amz-optional-object-attributes': 'anything but RestoreStatus asks for nothing',
  'x-amz-bypass-governance-retention': 'anything but true bypasses nothing',
  'x-amz-server-side-encryption-bucket-key-enabled': 'anything but true asks for no bucket key',
  'x-amz-confirm-remove-self-bucket-access': 'an owner always gets at the policy',
  'if-modified-since': 'a date that is none is no condition (RFC 9110)',
  'if-unmodified-since': 'a date that is none is no condition (RFC 9110)',
  'x-amz-copy-source-if-modified-since': 'a date that is none is no condition (RFC 9110)',
  'x-amz-copy-source-if-unmodified-since': 'a date that is none is no condition (RFC 9110)',
  'x-amz-copy-source-if-none-match': 'an ETag that the source does not have',
  'if-none-match': 'for reads: an ETag that the object does not have',
  range: 'a range that is none is no range (RFC 9110)',
  prefix: 'keys that begin so',
  delimiter: 'folders by it',
  marker: 'keys after it',
  'start-after': 'keys after it',
  'key-marker': 'keys after it',
  'upload-id-marker': 'uploads after it',
  'fetch-owner': 'anything but true asks for no owner',
  'bucket-region': 'buckets of that region',
  'response-cache-control': 'answered so',
  'response-content-disposition': 'answered so',
  'response-content-encoding': 'answered so',
  'response-content-language': 'answered so',
  'response-content-type': 'answered so',
  'response-expires': 'answered so',
  'x-amz-tagging': 'a tag of that name',
  'x-amz-mfa': 'refused where it would be needed: no bucket can ask for it',
}

describe('headers and parameters', () => {
  let fixture: Fixture
  const ids = { upload: '', part: '' }
  beforeAll(async () => {
    fixture = await startFixture()
    const send = async (method: string, path: string, body = '') => sendSigned(fixture, method, path, { body })
    await send('PUT', '/bucket')
    await send('PUT', '/bucket/k', 'hello')
    ids.upload = /<UploadId>([^<]*)/.exec((await send('POST', '/bucket/parts?uploads')).body)?.[1] ?? ''
  })
  afterAll(() => fixture.stop())

  /** Requests that are answered well as they are. */
  const samples: Readonly<Record<string, () => readonly [method: string, path: string, headers?: Record<string, string>]>> = {
    CreateBucket: () => ['PUT', '/another'],
    HeadBucket: () => ['HEAD', '/bucket'],
    ListBuckets: () => ['GET', '/'],
    ListObjects: () => ['GET', '/bucket'],
    ListObjectsV2: () => ['GET', '/bucket?list-type=2'],
    ListObjectVersions: () => ['GET', '/bucket?versions'],
    ListMultipartUploads: () => ['GET', '/bucket?uploads'],
    ListParts: () => ['GET', `/bucket/parts?uploadId=${ids.upload}`],
    CreateMultipartUpload: () => ['POST', '/bucket/more?uploads'],
    UploadPart: () => ['PUT', `/bucket/parts?partNumber=1&uploadId=${ids.upload}`],
    UploadPartCopy: () => ['PUT', `/bucket/parts?partNumber=2&uploadId=${ids.upload}`, { 'x-amz-copy-source': 'bucket/k' }],
    PutObject: () => ['PUT', '/bucket/new'],
    CopyObject: () => ['PUT', '/bucket/copy', { 'x-amz-copy-source': 'bucket/k' }],
    GetObject: () => ['GET', '/bucket/k'],
    HeadObject: () => ['HEAD', '/bucket/k'],
    GetObjectAttributes: () => ['GET', '/bucket/k?attributes', { 'x-amz-object-attributes': 'ETag' }],
    GetObjectTagging: () => ['GET', '/bucket/k?tagging'],
    GetObjectAcl: () => ['GET', '/bucket/k?acl'],
    GetBucketLocation: () => ['GET', '/bucket?location'],
    DeleteObject: () => ['DELETE', '/bucket/k'],
  }

  test.each(Object.keys(samples))('%s obeys or refuses each', async (name) => {
    const dropped: string[] = []
    for (const { header, query } of operations.find((one) => one.name === name)?.asks ?? []) {
      const asked = header ?? query ?? ''
      // What makes a request one of these is in the sample; a length is the message's own.
      if (Object.hasOwn(free, asked) || ['content-length', 'content-md5', 'encoding-type'].includes(asked)) continue
      const [method, path, headers = {}] = (samples[name] as (typeof samples)[string])()
      const to = query === undefined ? path : `${path}${path.includes('?') ? '&' : '?'}${query}=nonsense`
      const send = (given: Record<string, string>, where: string): Promise<Reply> => sendSigned(fixture, method, where, { headers: given })
      const plain = await send(headers, path)
      expect(plain.status, `${name}: ${plain.body}`).toBeLessThan(300)
      if (name === 'DeleteObject') await sendSigned(fixture, 'PUT', '/bucket/k', { body: 'hello' })
      // One that is in the sample already says nothing if it is given twice.
      if (query !== undefined && path.includes(`${query}=`)) continue
      const { status } = await send(header === undefined ? headers : { ...headers, [header]: 'nonsense' }, to)
      if (status < 300) dropped.push(asked)
      if (name === 'DeleteObject') await sendSigned(fixture, 'PUT', '/bucket/k', { body: 'hello' })
    }
    expect(dropped).toEqual([])
  })
})
