// DELETE /bucket/key?uploadId
import { S3Error } from '../errors.ts'
import { httpTime, type Operation, ownBucket } from './operation.ts'

const INITIATED = 'x-amz-if-match-initiated-time'

export const abortMultipartUpload: Operation = async (call) => {
  const bucket = await ownBucket(call)
  const { multipart } = call.store
  const uploadId = call.query.get('uploadId') ?? ''
  const begun = call.headers.get(INITIATED)
  if (begun !== undefined && httpTime(Date.parse(begun)) !== httpTime((await multipart.get(bucket, call.key, uploadId)).startedMs))
    throw new S3Error('PreconditionFailed', undefined, { Condition: INITIATED })
  await multipart.abort(bucket, call.key, uploadId)
  return { status: 204 }
}
