// Selection: the objects and folders that the user has chosen in one folder. Validates it, and enumerates its objects.
import { SELECTED_MAX, type Selection } from '../../../contract/browse.ts'
import { type Call, HttpError, jsonBody } from '../../http/route.ts'
import { bucketOf, optional } from '../../parameters.ts'
import type { SendS3 } from '../../s3/gateways.ts'
import { type ListedObject, objectsBelow } from './listings.ts'

export const isFolder = (key: string): boolean => key === '' || key.endsWith('/')
export const isEntryName = (name: unknown): name is string =>
  typeof name === 'string' && name !== '' && name.isWellFormed() && !name.slice(0, -1).includes('/')

/** @throws HttpError 400. */
export function folderOf(call: Call, parameter: string): string {
  const prefix = optional(call, parameter)
  if (!isFolder(prefix)) throw new HttpError(400, `invalid folder '${prefix}': it must be empty or end with a slash`)
  return prefix
}

/** @throws HttpError 400. */
export async function selectionOf(call: Call): Promise<Selection> {
  const { names } = await jsonBody(call)
  const folder = { bucket: bucketOf(call), prefix: folderOf(call, 'prefix') }
  if (names === 'all') return { ...folder, names }
  if (!Array.isArray(names) || names.length === 0 || names.length > SELECTED_MAX || !names.every(isEntryName))
    throw new HttpError(400, `invalid 'names': expected "all", or the names of 1 to ${SELECTED_MAX} entries of the folder`)
  return { ...folder, names: [...new Set(names)] }
}

/** Returns the keys of the selected objects, and the prefixes of the selected folders. */
export const rootsOf = ({ prefix, names }: Selection): string[] => (names === 'all' ? [prefix] : names.map((name) => prefix + name))

/** An object that was selected by its name is not looked up. The placeholder of the folder that holds the selection is not part of it. */
export async function* objectsOf(ask: SendS3, selection: Selection): AsyncGenerator<ListedObject | { readonly key: string }> {
  const { bucket, prefix } = selection
  for (const key of rootsOf(selection)) {
    if (!isFolder(key)) yield { key }
    else for await (const object of objectsBelow(ask, bucket, key)) if (object.key !== prefix || object.size > 0) yield object
  }
}
