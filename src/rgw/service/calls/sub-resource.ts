// Finds the sub-resource that a request addresses, for routing and for the access log.
import { subResources } from '../../common/sub-resources.ts'
import type { Query } from '../../http/request.ts'

/** Whether a parameter looks like a sub-resource, and is not one of the parameters that clients send with an empty value. */
const isBareWord = (query: Query, name: string): boolean =>
  query.get(name) === '' && /^(?!x-|versionId$|partNumber$)[a-z][A-Za-z-]*$/.test(name)

/** Returns the request's sub-resource, or '' if it has none. A HEAD of a part or an upload is a HEAD of the object. */
export function subResourceOf(method: string, query: Query): string {
  // GetPart would otherwise be routed to ListParts.
  if (query.has('uploadId') && query.has('part')) return 'part'
  if (method !== 'HEAD') for (const name of query.names()) if (subResources.has(name)) return name
  // An unknown sub-resource must not be routed to the plain operation, or its DELETE would remove the bucket or the object.
  if (method === 'PUT' || method === 'DELETE') for (const name of query.names()) if (isBareWord(query, name)) return name
  return ''
}
