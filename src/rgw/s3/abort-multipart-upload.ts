// AbortMultipartUpload: DELETE /bucket/key?uploadId
import { S3Error } from '../common/errors.ts'
import { existing, uploadIdOf, uploadToManage } from './multipart-access.ts'
import { httpTime, type Operation } from './operation.ts'

const INITIATED = 'x-amz-if-match-initiated-time'

export const abortMultipartUpload: Operation = async (call) => {
  const { bucket, upload } = await uploadToManage(call)
  const begun = call.headers.get(INITIATED)
  if (begun !== undefined && httpTime(Date.parse(begun)) !== httpTime(existing(call, upload).startedMs))
    throw new S3Error('PreconditionFailed', undefined, { Condition: INITIATED })
  await call.store.multipart.abort(bucket, call.key, uploadIdOf(call))
  return { status: 204 }
}
