// Responses of IAM: paginated lists, dates and the common errors.
import { ServiceError } from '../../common/service-error.ts'
import type { XmlNode } from '../../http/xml/mod.ts'
import { listOf, type ServiceCall } from './call.ts'

export const time = (ms: number): string => new Date(Math.floor(ms / 1000) * 1000).toISOString().replace('.000Z', 'Z')
export const noSuchEntity = (what: string, name: string): ServiceError =>
  new ServiceError('NoSuchEntity', `The ${what} ${name} cannot be found.`, 404)
export const limitExceeded = (message: string): ServiceError => new ServiceError('LimitExceeded', message, 409)
export const deleteConflict = (message: string): ServiceError => new ServiceError('DeleteConflict', message, 409)

export const PAGING = ['Marker', 'MaxItems'] as const

/** Selects the items of one page. Without MaxItems, the page contains all remaining items. */
export function selectPage<T>(
  { input }: ServiceCall,
  items: readonly T[],
  keyOf: (item: T) => string,
): { shown: readonly T[]; end: XmlNode } {
  const [marker, max] = [input.text('Marker'), input.integer('MaxItems')]
  if (marker === undefined && max === undefined) return { shown: items, end: { IsTruncated: false } }
  const markerOf = (key: string): string => Buffer.from(key).toString('base64url')
  const after = Buffer.from(marker ?? '', 'base64url').toString()
  if (markerOf(after) !== (marker ?? ''))
    throw new ServiceError('InvalidInput', 'The Marker parameter is not valid. Use the value returned with the previous page of results.')
  const rest = items.filter((item) => keyOf(item) > after).sort((a, b) => (keyOf(a) < keyOf(b) ? -1 : 1))
  const shown = rest.slice(0, max)
  const IsTruncated = shown.length < rest.length
  return { shown, end: { IsTruncated, Marker: IsTruncated ? markerOf(keyOf(shown.at(-1) as T)) : undefined } }
}

/** Returns one page of a list in `element`. */
export function page<T>(
  call: ServiceCall,
  element: string,
  items: readonly T[],
  keyOf: (item: T) => string,
  nodeOf: (item: T) => XmlNode | string,
): XmlNode {
  const { shown, end } = selectPage(call, items, keyOf)
  return { [element]: listOf(shown.map(nodeOf)), ...end }
}

/** Returns one page of the entities below the call's PathPrefix, sorted by name without regard to case. */
export function pageByName<T extends { readonly name: string; readonly path?: string | undefined; readonly id?: string }>(
  call: ServiceCall,
  element: string,
  entities: readonly T[],
  nodeOf: (entity: T) => XmlNode,
): XmlNode {
  const keyOf = ({ name, id = name }: T): string => `${name.toLowerCase()} ${id}`
  const sorted = entities.filter((entity) => isBelow(call, entity)).sort((a, b) => (keyOf(a) < keyOf(b) ? -1 : 1))
  return page(call, element, sorted, keyOf, nodeOf)
}

export const isBelow = ({ input }: ServiceCall, { path = '/' }: { readonly path?: string | undefined }): boolean =>
  path.startsWith(input.text('PathPrefix') ?? '/')
