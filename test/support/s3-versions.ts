// Writes and reads the versions of a bucket with AWS's SDK, to compare two servers.
import { hash } from 'node:crypto'
import type { S3 } from '@aws-sdk/client-s3'

export async function putParts(s3: S3, Bucket: string, Key: string, parts: readonly Buffer[]): Promise<void> {
  const { UploadId } = await s3.createMultipartUpload({ Bucket, Key })
  const Parts = []
  for (const [n, Body] of parts.entries())
    Parts.push({ PartNumber: n + 1, ETag: (await s3.uploadPart({ Bucket, Key, UploadId, PartNumber: n + 1, Body })).ETag })
  await s3.completeMultipartUpload({ Bucket, Key, UploadId, MultipartUpload: { Parts } })
}

/** Lists up to 1,000 versions, and then the delete markers. */
export async function versionsOf(s3: S3, Bucket: string) {
  const { Versions = [], DeleteMarkers = [] } = await s3.listObjectVersions({ Bucket })
  const all: typeof Versions = [...Versions, ...DeleteMarkers.map((marker) => ({ ...marker, ETag: undefined, Size: undefined }))]
  return all.map(({ Key = '', VersionId, IsLatest, LastModified, ETag, Size }) => ({
    key: Key,
    id: VersionId,
    isLatest: IsLatest,
    date: LastModified?.toISOString(),
    etag: ETag,
    size: Size,
  }))
}

/** Returns everything about the versions that any server can keep: not their IDs and dates. */
export async function contentsOf(s3: S3, Bucket: string): Promise<object[]> {
  const read = async ({ key, id, isLatest, etag }: Awaited<ReturnType<typeof versionsOf>>[number]): Promise<object> => {
    if (etag === undefined) return { key, isLatest }
    const named = { Bucket, Key: key, VersionId: id }
    const object = await s3.getObject(named)
    const data = hash('sha256', (await object.Body?.transformToByteArray()) ?? '')
    const tags = object.TagCount ? (await s3.getObjectTagging(named)).TagSet?.map(({ Key, Value }) => `${Key}=${Value}`).sort() : []
    const lock = [object.ObjectLockMode, object.ObjectLockRetainUntilDate, object.ObjectLockLegalHoldStatus]
    return { key, isLatest, etag, data, tags, lock, metadata: object.Metadata, type: object.ContentType }
  }
  return Promise.all((await versionsOf(s3, Bucket)).map(read))
}
