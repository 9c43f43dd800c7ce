// Reads the metadata of an object before it is removed, for the notifications that filter by metadata or tags.

import { S3Error } from '../../common/errors.ts'
import type { Bucket } from '../../storage/buckets/layout.ts'
import type { S3Objects } from '../../storage/buckets/objects/objects.ts'
import { notificationsOf } from './configuration.ts'
import { needsMetadata } from './filter.ts'
import type { KeyChange } from './record.ts'

/** Returns undefined if no notification needs the metadata, or if there is no such object. */
export async function metadataToRemove(
  objects: Pick<S3Objects, 'describe'>,
  bucket: Bucket,
  key: string,
  versionId?: string,
): Promise<KeyChange['removedMetadata']> {
  if (!notificationsOf(bucket).some(needsMetadata)) return undefined
  try {
    return (await objects.describe(bucket, key, versionId)).metadata
  } catch (error) {
    if (error instanceof S3Error && error.status < 500) return undefined
    throw error
  }
}
