// Paged listings of a pool. Objects are listed in hash order, so a search has to read all names.
import { isCode, type ListedObject, type RadosIoCtx } from '../../../../src/librados/mod.ts'
import { type ObjectEntry, PAGE_ENTRIES, type Page } from '../../../contract/browse.ts'

/** The maximum number of list operations for one request. */
const ROUNDS_MAX = 32
const SEARCH_NAMES = 1000

interface ObjectQuery {
  readonly allNamespaces: boolean
  readonly search: string
  readonly cursor: string | undefined
}

async function entryOf(io: RadosIoCtx, { oid, namespace, locatorKey = '' }: ListedObject, signal: AbortSignal): Promise<ObjectEntry[]> {
  const entry = { kind: 'file', name: oid, namespace, locator: locatorKey } as const
  try {
    const { size, mtime } = await io.withNamespace(namespace).withLocatorKey(locatorKey).stat(oid, { signal, timeoutMs: 3000 })
    return [{ ...entry, size, modifiedMs: mtime.getTime() }]
  } catch (error) {
    // A damaged or unfound object is still listed.
    return isCode(error, 'ENOENT', 'ENAMETOOLONG') ? [] : [entry]
  }
}

export async function listObjects(
  io: RadosIoCtx,
  { allNamespaces, search, cursor }: ObjectQuery,
  signal: AbortSignal,
): Promise<Page<ObjectEntry>> {
  // Look up an exact match directly, wherever it is in the pool.
  const found: ListedObject[] = search !== '' && cursor === undefined ? [{ oid: search, namespace: io.namespace }] : []
  const fits = ({ oid, namespace, locatorKey }: ListedObject): boolean =>
    oid.startsWith(search) && (oid !== search || namespace !== io.namespace || locatorKey !== undefined)
  let next = cursor
  for (let round = 0; round < ROUNDS_MAX && found.length < PAGE_ENTRIES; round++) {
    const remaining = PAGE_ENTRIES - found.length
    const read = (pageSize: number) => io.listPage({ allNamespaces, cursor: next, pageSize, signal })
    let page = await read(search === '' ? remaining : SEARCH_NAMES)
    const tooMany = page.objects.filter(fits)[remaining]
    if (tooMany) page = await read(page.objects.indexOf(tooMany))
    found.push(...page.objects.filter(fits))
    next = page.cursor
    if (next === undefined) break
  }
  const entries = (await Promise.all(found.map((object) => entryOf(io, object, signal)))).flat()
  return { entries: entries.sort((a, b) => (a.name < b.name ? -1 : 1)), next }
}
