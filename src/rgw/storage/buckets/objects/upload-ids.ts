// The IDs of multipart uploads: 16 random hexadecimal digits, and 8 digits that bind them to the bucket and the key. The gateway can thus
// distinguish an upload that has ended from an ID that it never issued, without keeping a record. The binding grants no access.
import { hash } from 'node:crypto'
import { newTag, type StoreContext } from '../context.ts'
import type { Bucket } from '../layout.ts'

const RANDOM_DIGITS = 16
const idOf = (bucket: Bucket, key: string, random: string): string => random + hash('sha256', `${bucket.id}/${random}/${key}`).slice(0, 8)

export const newUploadId = (context: Pick<StoreContext, 'env'>, bucket: Bucket, key: string): string =>
  idOf(bucket, key, newTag(context).slice(0, RANDOM_DIGITS))

export const wasIssued = (bucket: Bucket, key: string, uploadId: string): boolean =>
  uploadId === idOf(bucket, key, uploadId.slice(0, RANDOM_DIGITS))
