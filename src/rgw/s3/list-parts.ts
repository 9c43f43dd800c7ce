// ListParts: GET /bucket/key?uploadId

import { plainBucketName } from '../access/accounts.ts'
import { classOf } from '../bucket/storage-classes.ts'
import { type ChecksumAlgorithm, checksumElement, DEFAULT_ALGORITHM } from '../checksum/mod.ts'
import { wholeNumber } from '../request/request.ts'
import { xmlDocument } from '../xml/mod.ts'
import { checkGivenKey } from './encryption.ts'
import { abortHeaders } from './lifecycle.ts'
import { ownerNames } from './list-objects.ts'
import { existing, initiatorOf, uploadIdOf, uploadToManage } from './multipart-access.ts'
import { isoTime, type Operation, ownerNode, quoted } from './operation.ts'

export const listParts: Operation = async (call) => {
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
}
