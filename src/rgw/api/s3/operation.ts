// The declaration of an S3 operation, and the parts that several operations have in common. operations.ts lists the declarations.
import { S3Error } from '../../common/errors.ts'
import type { Query } from '../../http/request.ts'
import type { OperationHandler } from '../../service/calls/call.ts'

export type Method = 'GET' | 'HEAD' | 'PUT' | 'POST' | 'DELETE'
/** What a request addresses: the service, a bucket or an object. */
export type Path = '/' | '/bucket' | '/bucket/key'

export interface Operation {
  /** AWS's name, for metrics, the usage log and injected faults. An extension without a name counts as the request without its sub-resource. */
  readonly name?: string
  /** The requests that the operation serves. A sub-resource after the `?` must be in common/sub-resources.ts. */
  readonly request: `${Method} ${Path}` | `${Method} ${Path}?${string}`
  /** Selects this operation instead of another with the same `request`. */
  readonly when?: (query: Query, headers: ReadonlyMap<string, string>) => boolean
  /** The action as policies name it. A request for a version of an object needs the action's counterpart for versions, if it has one. */
  readonly action: string
  /** Whether the operation may take longer than clients wait for the first byte. */
  readonly slow?: boolean
  /** The memory that is reserved while the operation runs. */
  readonly reservedBytes?: number
  /** It must authorize the call before it reads a body. */
  readonly run: OperationHandler
}

/** An operation that has a name, but that the router refuses. */
export type UnroutedOperation = Pick<Operation, 'name' | 'request' | 'when'> & { readonly run?: undefined }

/** The memory that a page of a listing needs while it is built: 1,000 of the longest keys, as records and as text. */
export const LISTING_BYTES = 4 << 20

export const hasCopySource = (_query: Query, headers: ReadonlyMap<string, string>): boolean => headers.has('x-amz-copy-source')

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
