// Version IDs in requests and responses.

import { S3Error } from '../../common/errors.ts'
import type { Query } from '../../http/request.ts'
import { isForeignId } from '../../storage/buckets/history.ts'

/** Returns the requested version ID, or undefined for the current version. @throws S3Error InvalidArgument. */
export const versionOf = (query: Query): string | undefined => checkedVersion(query.get('versionId'))

/** @throws S3Error InvalidArgument for an ID that no bucket can have. The store checks it against the bucket. */
export function checkedVersion(id: string | undefined): string | undefined {
  if (id === undefined || isForeignId(id)) return id
  const message = id === '' ? 'Version id cannot be the empty string' : 'Invalid version id specified'
  throw new S3Error('InvalidArgument', message, { ArgumentName: 'versionId', ArgumentValue: id })
}

export const versionHeaders = (versionId: string | undefined): Record<string, string> =>
  versionId === undefined ? {} : { 'x-amz-version-id': versionId }
/** Returns the version header for a write. It is omitted for the null version. */
export const newVersionHeaders = (versionId: string | undefined): Record<string, string> =>
  versionHeaders(versionId === 'null' ? undefined : versionId)
