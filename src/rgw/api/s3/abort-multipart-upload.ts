// AbortMultipartUpload: DELETE /bucket/key?uploadId

import { S3Error } from '../../common/errors.ts'
import { httpTime } from '../../http/response.ts'
import { existing, uploadIdOf, uploadToManage } from '../../service/objects/multipart-access.ts'
import { wasIssued } from '../../storage/buckets/objects/upload-ids.ts'
import type { Operation } from './operation.ts'

const INITIATED = 'x-amz-if-match-initiated-time'

export const abortMultipartUpload: Operation = {
  name: 'AbortMultipartUpload',
  request: 'DELETE /bucket/key?uploadId',
  action: 's3:AbortMultipartUpload',
  async run(call) {
    const { bucket, upload } = await uploadToManage(call)
    const begun = call.headers.get(INITIATED)
    if (begun !== undefined && httpTime(Date.parse(begun)) !== httpTime(existing(call, upload).startedMs))
      throw new S3Error('PreconditionFailed', undefined, { Condition: INITIATED })
    const uploadId = uploadIdOf(call)
    await call.store.multipart.abort(bucket, call.key, uploadId).catch((error: unknown) => {
      // As in AWS, a client may abort an upload that has already been aborted or completed.
      if (!(error instanceof S3Error && error.code === 'NoSuchUpload' && wasIssued(bucket, call.key, uploadId))) throw error
    })
    return { status: 204 }
  },
}
