// CompleteMultipartUpload: POST /bucket/key?uploadId

import { plainBucketName } from '../../access/accounts.ts'
import { type ChecksumAlgorithm, checksumAlgorithms, checksumElement } from '../../common/checksum/mod.ts'
import { S3Error } from '../../common/errors.ts'
import { endpointOf, quoted, unquoted } from '../../http/response.ts'
import { headerChecksum, readDocument } from '../../http/verified-body.ts'
import { parseXml, type RequestDocument, type XmlElement, xmlDocument } from '../../http/xml/mod.ts'
import { integer, many, structure, texts } from '../../http/xml/schema.ts'
import { announceWrite } from '../../service/calls/announce.ts'
import { bucketNow } from '../../service/calls/authorize.ts'
import { journalOf } from '../../service/calls/journal.ts'
import { newVersionHeaders } from '../../service/calls/version-ids.ts'
import { checkGivenKey, cryptHeaders, objectKey } from '../../service/objects/encryption.ts'
import { expirationHeader } from '../../service/objects/expiration.ts'
import { completedLock } from '../../service/objects/locks.ts'
import { uploadIdOf, uploadToWrite } from '../../service/objects/multipart-access.ts'
import { writeCondition } from '../../service/objects/preconditions.ts'
import { type CompletePart, MAX_PARTS } from '../../storage/buckets/objects/multipart.ts'
import type { Operation } from './operation.ts'

const DOCUMENT_MAX_BYTES = 4 << 20

function partOf(part: XmlElement): CompletePart {
  const number = Number(part.must('PartNumber').text.trim())
  if (!Number.isInteger(number) || number < 1 || number > MAX_PARTS)
    throw new S3Error('InvalidArgument', 'PartNumber must be >= 1 and <= 10000')
  const checksums = new Map<ChecksumAlgorithm, string>()
  for (const algorithm of checksumAlgorithms) {
    const value = part.one(checksumElement(algorithm))?.text.trim()
    if (value) checksums.set(algorithm, value)
  }
  return { number, etag: unquoted(part.must('ETag').text), checksums }
}

export const PART_LIST: RequestDocument = {
  root: 'CompleteMultipartUpload',
  schema: structure({
    // Programs send back the entries of ListParts, whose ETag already identifies the data that Size and LastModified describe.
    Part: many(
      structure({ PartNumber: integer, Size: integer, ...texts('ETag', 'LastModified', ...checksumAlgorithms.map(checksumElement)) }),
    ),
  }),
}

export const completeMultipartUpload: Operation = {
  name: 'CompleteMultipartUpload',
  request: 'POST /bucket/key?uploadId',
  action: 's3:PutObject',
  slow: true,
  async run(call) {
    const { store, key, headers } = call
    const { bucket: seen } = await uploadToWrite(call)
    // The checksum headers describe the object, not this document.
    const own = new Map([...headers].filter(([name]) => !name.startsWith('x-amz-checksum-')))
    const { body } = await readDocument(call.body, own, call.verified, DOCUMENT_MAX_BYTES)
    const parts = parseXml(body, PART_LIST).all('Part').map(partOf)
    if (parts.length > MAX_PARTS) throw new S3Error('MalformedXML')
    const size = headers.get('x-amz-mp-object-size')
    if (size !== undefined && !/^\d{1,15}$/.test(size))
      throw new S3Error('InvalidRequest', 'The x-amz-mp-object-size header is not a non-negative integer.')
    const bucket = await bucketNow(call, seen)
    if (bucket !== seen) await uploadToWrite(call)
    const head = await store.multipart.complete(bucket, key, uploadIdOf(call), parts, {
      condition: writeCondition(call, bucket),
      beforeCommit: journalOf(call, bucket, 'REST.POST.UPLOAD'),
      checksum: headerChecksum(headers),
      checksumType: headers.get('x-amz-checksum-type')?.toUpperCase(),
      size: size === undefined ? undefined : Number(size),
      lock: (upload) => completedLock(call, bucket, upload),
      check: ({ crypt }) => checkGivenKey(call, crypt),
      cryptKey: ({ crypt }) => objectKey(call, crypt),
    })
    await announceWrite(call, bucket, 'CompleteMultipartUpload', head)
    const { checksum } = head
    return {
      status: 200,
      objectBytes: head.size,
      headers: { ...newVersionHeaders(head.versionId), ...cryptHeaders(head.crypt), ...expirationHeader(bucket, key, head) },
      body: xmlDocument('CompleteMultipartUploadResult', {
        // The URL of this request, in virtual-hosted style or path style.
        Location: `${endpointOf(headers, call.access.peer)}${call.rawPath}`,
        Bucket: plainBucketName(bucket.name),
        Key: key,
        ETag: quoted(head.etag),
        ...(checksum?.algorithm
          ? { [checksumElement(checksum.algorithm as ChecksumAlgorithm)]: checksum.value ?? '', ChecksumType: checksum.type ?? '' }
          : {}),
      }),
    }
  },
}
