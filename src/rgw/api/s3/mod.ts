// The S3 router: finds the operation (operations.ts) for a request by its path, its method and its sub-resource.

import { assert } from '../../../base/mod.ts'
import { S3Error } from '../../common/errors.ts'
import type { Query } from '../../http/request.ts'
import { actionFor } from '../../service/calls/actions.ts'
import type { Route } from '../../service/calls/call.ts'
import { subResourceOf } from '../../service/calls/sub-resource.ts'
import type { Method, Operation, Path, UnroutedOperation } from './operation.ts'
import * as listed from './operations.ts'
import { checkParameters } from './parameters.ts'

type Declaration = Operation | UnroutedOperation
type Headers = ReadonlyMap<string, string>

export const declarations: readonly Declaration[] = Object.values(listed).flat()
export const operationNames: ReadonlySet<string> = new Set(declarations.flatMap(({ name }) => name ?? []))

/** The declarations by sub-resource, which is '' for none. Those with a condition precede the one without. */
type BySubResource = Map<string, Declaration[]>

const byMethod = (...methods: Method[]): ReadonlyMap<string, BySubResource> => new Map(methods.map((method) => [method, new Map()]))
/** A method that is missing here is not allowed. */
const TABLE: Readonly<Record<Path, ReadonlyMap<string, BySubResource>>> = {
  '/': byMethod('GET'),
  '/bucket': byMethod('GET', 'HEAD', 'PUT', 'POST', 'DELETE'),
  '/bucket/key': byMethod('GET', 'HEAD', 'PUT', 'POST', 'DELETE'),
}
for (const declaration of declarations) {
  const [method = '', path, subResource = ''] = declaration.request.split(/[ ?]/)
  const table = TABLE[path as Path].get(method)
  assert(table !== undefined, 'the method of an S3 operation is allowed for its path')
  const others = table.get(subResource) ?? []
  table.set(subResource, declaration.when ? [declaration, ...others] : [...others, declaration])
}

const tableFor = (method: string, bucket: string, key: string): BySubResource | undefined =>
  (bucket === '' ? TABLE['/'] : key === '' ? TABLE['/bucket'] : TABLE['/bucket/key']).get(method)

function find(table: BySubResource, subResource: string, query: Query, headers: Headers): Declaration | undefined {
  const candidates = table.get(subResource)
  if (candidates) for (const one of candidates) if (!one.when || one.when(query, headers)) return one
  return undefined
}

/** @throws S3Error NotImplemented, MethodNotAllowed, InvalidArgument. */
export function route(method: string, bucket: string, key: string, query: Query, headers: Headers): Route {
  const table = tableFor(method, bucket, key)
  if (!table) throw new S3Error('MethodNotAllowed', undefined, { Method: method })
  const sub = subResourceOf(method, query)
  const found = find(table, sub, query, headers)
  if (!found?.run) throw new S3Error('NotImplemented', sub === '' ? undefined : `${method} ?${sub} is not implemented.`)
  checkParameters(method, key === '' ? undefined : sub, query, headers)
  const { run, action, slow = false, reservedBytes = 0 } = found
  return { run, action: key === '' ? action : actionFor(action, query.get('versionId')), slow, reservedBytes }
}

/**
 * Returns the name of a request's operation, or '' if it has none. Requests that `route` refuses are counted too, so this ignores the
 * parameters that select no named operation.
 */
export function operationName(method: string, bucket: string, key: string, query: Query, headers: Headers): string {
  const table = tableFor(method, bucket, key)
  if (!table) return ''
  if (!query.isEmpty) {
    for (const parameter of query.names()) {
      const name = find(table, parameter, query, headers)?.name
      if (name) return name
    }
  }
  return find(table, '', query, headers)?.name ?? ''
}
