// MinIO's spellings of operations, paths and headers, for its audit log and its trace.
import { unlessMalformed } from '../../../base/mod.ts'
import type { RequestRecord } from '../../common/request-record.ts'

const OPERATIONS: ReadonlyMap<string, string> = new Map(
  Object.entries({
    CreateBucket: 'PutBucket',
    CreateMultipartUpload: 'NewMultipartUpload',
    DeleteObjects: 'DeleteMultipleObjects',
    ListObjects: 'ListObjectsV1',
    ListParts: 'ListObjectParts',
    UploadPart: 'PutObjectPart',
    UploadPartCopy: 'CopyObjectPart',
    GetBucketLifecycleConfiguration: 'GetBucketLifecycle',
    PutBucketLifecycleConfiguration: 'PutBucketLifecycle',
  }),
)

export const minioOperation = ({ operation }: RequestRecord): string => OPERATIONS.get(operation) ?? operation

/** Returns the decoded path. Control characters stay encoded, because mc prints the path as it is. */
export const minioPath = ({ path }: RequestRecord): string =>
  (unlessMalformed(() => decodeURIComponent(path)) ?? path).replace(/[\p{Cc}\p{Bidi_Control}]/gu, encodeURIComponent)

/** Returns the headers with the names that Go gives them, such as Content-Type. */
export const goHeaders = ({ headers }: RequestRecord): [name: string, value: string][] =>
  Object.entries(headers).map(([name, value]) => [name.replace(/(?<![^-])[a-z]/g, (letter) => letter.toUpperCase()), value])

export const nanoseconds = (ms: number): number => Math.round(ms * 1e6)
