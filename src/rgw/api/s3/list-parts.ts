// ListParts: GET /bucket/key?uploadId

import { plainBucketName } from '../../access/accounts.ts'
import { type ChecksumAlgorithm, checksumElement, DEFAULT_ALGORITHM } from '../../common/checksum/mod.ts'
import { wholeNumber } from '../../http/request.ts'
import { isoTime, quoted } from '../../http/response.ts'
import { xmlDocument } from '../../http/xml/mod.ts'
import { checkGivenKey } from '../../service/objects/encryption.ts'
import { abortHeaders } from '../../service/objects/expiration.ts'
import { existing, initiatorOf, uploadIdOf, uploadToManage } from '../../service/objects/multipart-access.ts'
import { classOf } from '../../storage/buckets/storage-classes.ts'
import { ownerNames } from './list-objects.ts'
import { LISTING_BYTES, type Operation, ownerNode } from './operation.ts'

export const listParts: Operation = {
  name: 'ListParts',
  request: 'GET /bucket/key?uploadId',
  action: 's3:ListMultipartUploadParts',
  reservedBytes: LISTING_BYTES,
  async run(call) {
    const { store, key, query } = call
    const uploadId = uploadIdOf(call)
    const max = wholeNumber('max-parts', query.get('max-parts'), 1000, 0, 1000)
    const marker = wholeNumber('part-number-marker', query.get('part-number-marker'), 0, 0, 10_000)
    const { bucket, upload: found } = await uploadToManage(call)
    const upload = existing(call, found)
    await checkGivenKey(call, upload.crypt)
    const { parts, truncated } = await store.multipart.listParts(bucket, key, uploadId, marker, max)
    const initiator = initiatorOf(upload)
    const names = await ownerNames(call, [upload.owner, initiator])
    return {
      status: 200,
      headers: abortHeaders(bucket, key, upload.startedMs),
      body: xmlDocument('ListPartsResult', {
        Bucket: plainBucketName(bucket.name),
        Key: key,
        UploadId: uploadId,
        Initiator: ownerNode(initiator, names.get(initiator) ?? ''),
        Owner: ownerNode(upload.owner, names.get(upload.owner) ?? ''),
        StorageClass: classOf(upload),
        PartNumberMarker: marker,
        // Omitted after the last part, because the JavaScript SDK's paginator continues while it is present, regardless of IsTruncated.
        NextPartNumberMarker: parts.at(-1)?.number ?? (query.has('part-number-marker') ? undefined : 0),
        MaxParts: max,
        IsTruncated: truncated && max > 0,
        ChecksumAlgorithm: upload.checksumAlgorithm || undefined,
        ChecksumType: upload.checksumType || undefined,
        Part: parts.map((part) => ({
          PartNumber: part.number,
          LastModified: isoTime(part.mtimeMs),
          ETag: quoted(part.etag),
          Size: part.size,
          ...(part.checksum?.algorithm && (upload.checksumAlgorithm || part.checksum.algorithm !== DEFAULT_ALGORITHM)
            ? { [checksumElement(part.checksum.algorithm as ChecksumAlgorithm)]: part.checksum.value ?? '' }
            : {}),
        })),
      }),
    }
  },
}
