// The parts that several S3 operations have in common. Each operation is implemented in a file of this folder.
import { S3Error } from '../../common/errors.ts'
import type { Query } from '../../http/request.ts'

export const ownerNode = (uid: string, displayName: string): { ID: string; DisplayName: string } => ({ ID: uid, DisplayName: displayName })
/** @throws S3Error InvalidArgument. */
export function encodingType(query: Query): 'url' | undefined {
  const value = query.get('encoding-type')
  if (value === undefined || value === '') return undefined
  if (value !== 'url')
    throw new S3Error('InvalidArgument', 'Invalid Encoding Method specified in Request', {
      ArgumentName: 'encoding-type',
      ArgumentValue: value,
    })
  return 'url'
}
