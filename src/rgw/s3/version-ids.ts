// Versions of objects, as requests and answers name them.
import { isVersionId } from '../bucket/history.ts'
import { S3Error } from '../common/errors.ts'
import type { Query } from '../request/request.ts'

/** The version that a request is about; undefined: the newest. @throws S3Error InvalidArgument. */
export const versionOf = (query: Query): string | undefined => checkedVersion(query.get('versionId'))

/** @throws S3Error InvalidArgument for what cannot be a version's id. */
export function checkedVersion(id: string | undefined): string | undefined {
  if (id === undefined || id === 'null' || isVersionId(id)) return id
  const message = id === '' ? 'Version id cannot be the empty string' : 'Invalid version id specified'
  throw new S3Error('InvalidArgument', message, { ArgumentName: 'versionId', ArgumentValue: id })
}

export const versionHeaders = (versionId: string | undefined): Record<string, string> =>
  versionId === undefined ? {} : { 'x-amz-version-id': versionId }
/** Of a write: the null version's id goes unsaid. */
export const newVersionHeaders = (versionId: string | undefined): Record<string, string> =>
  versionHeaders(versionId === 'null' ? undefined : versionId)
