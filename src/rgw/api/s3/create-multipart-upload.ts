// CreateMultipartUpload: POST /bucket/key?uploads

import { plainBucketName } from '../../access/accounts.ts'
import { type ChecksumType, defaultChecksumType, supportsType, wantedAlgorithm } from '../../common/checksum/mod.ts'
import { S3Error } from '../../common/errors.ts'
import { xmlDocument } from '../../http/xml/mod.ts'
import { ownBucket } from '../../service/calls/authorize.ts'
import { refuseHeaders } from '../../service/calls/call.ts'
import { newCrypt, writtenCryptHeaders } from '../../service/objects/encryption.ts'
import { abortHeaders } from '../../service/objects/expiration.ts'
import { metadataOf } from '../../service/objects/metadata.ts'
import { accessRecord } from '../../service/objects/multipart-access.ts'
import { newObject } from '../../service/objects/new-object.ts'
import type { Operation } from './operation.ts'

export const createMultipartUpload: Operation = {
  name: 'CreateMultipartUpload',
  request: 'POST /bucket/key?uploads',
  action: 's3:PutObject',
  async run(call) {
    const { headers, store, key } = call
    refuseHeaders(headers, { locks: true })
    const metadata = metadataOf(headers)
    const algorithm = wantedAlgorithm(headers)
    const type = headers.get('x-amz-checksum-type')?.toUpperCase() as ChecksumType | undefined
    if (type !== undefined && (!algorithm || (type !== 'FULL_OBJECT' && type !== 'COMPOSITE') || !supportsType(algorithm, type))) {
      throw new S3Error(
        'InvalidRequest',
        `The ${type} checksum type cannot be used with the ${algorithm?.toLowerCase() ?? 'missing'} checksum algorithm.`,
      )
    }
    const checksum = algorithm && { algorithm, type: type ?? defaultChecksumType(algorithm) }
    const bucket = await ownBucket(call)
    const own = await newObject(call, bucket, metadata)
    const crypt = (await newCrypt(call, bucket))?.record
    const uploadId = await store.multipart.create(bucket, key, { metadata, ...own, ...accessRecord(call), checksum, crypt })
    return {
      status: 200,
      headers: {
        ...writtenCryptHeaders(crypt, call),
        ...abortHeaders(bucket, key, store.context.env.clock.now()),
        ...(checksum ? { 'x-amz-checksum-algorithm': checksum.algorithm, 'x-amz-checksum-type': checksum.type } : {}),
      },
      body: xmlDocument('InitiateMultipartUploadResult', { Bucket: plainBucketName(bucket.name), Key: key, UploadId: uploadId }),
    }
  },
}
