// PutObject, CopyObject and DeleteObject: PUT and DELETE /bucket/key

import { EMPTY_BYTES } from '../../../base/mod.ts'
import { type ChecksumAlgorithm, checksumElement, checksumHeader } from '../../common/checksum/mod.ts'
import { S3Error } from '../../common/errors.ts'
import { isoTime, quoted, type S3Response } from '../../http/response.ts'
import { xmlDocument } from '../../http/xml/mod.ts'
import type { S3Call } from '../../service/calls/call.ts'
import { newVersionHeaders, versionHeaders } from '../../service/calls/version-ids.ts'
import { copyObject as copy } from '../../service/objects/copy.ts'
import { deleteObject as remove } from '../../service/objects/delete.ts'
import { writtenCryptHeaders } from '../../service/objects/encryption.ts'
import { expirationHeader } from '../../service/objects/expiration.ts'
import { putObject as put, type WrittenObject } from '../../service/objects/put.ts'
import { hasCopySource, type Operation } from './operation.ts'

export const putObject: Operation = {
  name: 'PutObject',
  request: 'PUT /bucket/key',
  action: 's3:PutObject',
  run: (call) => put(call).then((written) => putResponse(call, written)),
}

function putResponse(call: S3Call, { bucket, head }: WrittenObject): S3Response {
  const { checksum } = head
  return {
    status: 200,
    objectBytes: head.size,
    headers: {
      etag: quoted(head.etag),
      ...newVersionHeaders(head.versionId),
      ...writtenCryptHeaders(head.crypt, call),
      ...expirationHeader(bucket, call.key, head),
      ...(checksum?.algorithm
        ? { [checksumHeader(checksum.algorithm as ChecksumAlgorithm)]: checksum.value ?? '', 'x-amz-checksum-type': checksum.type ?? '' }
        : {}),
    },
    body: EMPTY_BYTES,
  }
}

export const copyObject: Operation = {
  name: 'CopyObject',
  request: 'PUT /bucket/key',
  when: hasCopySource,
  action: 's3:PutObject',
  slow: true,
  async run(call) {
    const { bucket, head, sourceVersionId } = await copy(call)
    const { checksum } = head
    return {
      status: 200,
      objectBytes: head.size,
      headers: {
        ...newVersionHeaders(head.versionId),
        ...writtenCryptHeaders(head.crypt, call),
        ...expirationHeader(bucket, call.key, head),
        ...(sourceVersionId === undefined ? {} : { 'x-amz-copy-source-version-id': sourceVersionId }),
      },
      body: xmlDocument('CopyObjectResult', {
        LastModified: isoTime(head.mtimeMs),
        ETag: quoted(head.etag),
        ...(checksum?.algorithm
          ? { [checksumElement(checksum.algorithm as ChecksumAlgorithm)]: checksum.value ?? '', ChecksumType: checksum.type ?? '' }
          : {}),
      }),
    }
  },
}

export const deleteObject: Operation = {
  name: 'DeleteObject',
  request: 'DELETE /bucket/key',
  action: 's3:DeleteObject',
  async run(call) {
    // In MinIO this header deletes all versions of all keys with the prefix.
    if (call.headers.get('x-minio-force-delete') === 'true')
      throw new S3Error('NotImplemented', "x-minio-force-delete is not implemented. Use 'mc rm --recursive --versions --force' instead.")
    const { versionId, marker } = await remove(call)
    return { status: 204, headers: { ...versionHeaders(versionId), ...(marker ? { 'x-amz-delete-marker': 'true' } : {}) } }
  },
}
