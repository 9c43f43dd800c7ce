// ListMultipartUploads: GET /bucket?uploads

import { forEachLimit } from '../../../base/mod.ts'
import { plainBucketName } from '../../access/accounts.ts'
import { wholeNumber } from '../../http/request.ts'
import { encodeKey, isoTime } from '../../http/response.ts'
import { xmlDocument } from '../../http/xml/mod.ts'
import { ownBucket } from '../../service/calls/authorize.ts'
import { initiatorOf } from '../../service/objects/multipart-access.ts'
import { listUploads } from '../../storage/buckets/index/list.ts'
import { classOf } from '../../storage/buckets/storage-classes.ts'
import { ownerNames } from './list-objects.ts'
import { encodingType, LISTING_BYTES, type Operation, ownerNode } from './operation.ts'

const LAST_ID = '\u{10ffff}'
const AT_A_TIME = 16

export const listMultipartUploads: Operation = {
  name: 'ListMultipartUploads',
  request: 'GET /bucket?uploads',
  action: 's3:ListBucketMultipartUploads',
  reservedBytes: LISTING_BYTES,
  async run(call) {
    const { store, query } = call
    const prefix = query.get('prefix') ?? ''
    const delimiter = query.get('delimiter') ?? ''
    const max = wholeNumber('max-uploads', query.get('max-uploads'), 1000, 0, 1000)
    const keyMarker = query.get('key-marker') ?? ''
    const idMarker = query.get('upload-id-marker') ?? ''
    const encoding = encodingType(query)
    const bucket = await ownBucket(call)
    const after = keyMarker === '' ? '' : `${keyMarker}\u0000${idMarker || LAST_ID}`
    const {
      uploads: indexed,
      commonPrefixes,
      truncated,
      last,
    } = await listUploads(store.context, bucket, { prefix, delimiter, after, max })
    // A crash during the creation or the end of an upload can leave its index entry without a record.
    const existing = new Set(indexed)
    await forEachLimit(indexed, AT_A_TIME, async (one) => {
      if (!(await store.multipart.has(bucket, one.key, one.uploadId))) existing.delete(one)
    })
    const uploads = [...existing]
    const encode = (text: string): string => encodeKey(text, encoding)
    const owners = await ownerNames(
      call,
      uploads.flatMap(({ upload }) => [upload.owner, initiatorOf(upload)]),
    )
    const at = last.lastIndexOf('\u0000')
    return {
      status: 200,
      body: xmlDocument('ListMultipartUploadsResult', {
        Bucket: plainBucketName(bucket.name),
        KeyMarker: encode(keyMarker),
        UploadIdMarker: idMarker,
        NextKeyMarker: truncated ? encode(at < 0 ? last : last.slice(0, at)) : undefined,
        NextUploadIdMarker: truncated && at >= 0 ? last.slice(at + 1) : undefined,
        Prefix: encode(prefix),
        Delimiter: delimiter === '' ? undefined : encode(delimiter),
        EncodingType: encoding,
        MaxUploads: max,
        IsTruncated: truncated,
        Upload: uploads.map(({ key, uploadId, upload }) => {
          const initiator = initiatorOf(upload)
          return {
            Key: encode(key),
            UploadId: uploadId,
            Initiator: ownerNode(initiator, owners.get(initiator) ?? ''),
            Owner: ownerNode(upload.owner, owners.get(upload.owner) ?? ''),
            StorageClass: classOf(upload),
            Initiated: isoTime(upload.startedMs),
            ChecksumAlgorithm: upload.checksumAlgorithm || undefined,
            ChecksumType: upload.checksumType || undefined,
          }
        }),
        CommonPrefixes: commonPrefixes.map((one) => ({ Prefix: encode(one) })),
      }),
    }
  },
}
