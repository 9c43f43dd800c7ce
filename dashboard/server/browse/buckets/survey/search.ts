// Finds the objects and folders below a folder whose names contain a text. S3 can only list, so each request reads a limited number of names.
import { textIn } from '../../../../../src/s3/client/mod.ts'
import { PAGE_ENTRIES } from '../../../../contract/browse.ts'
import type { SearchPage } from '../../../../contract/survey.ts'
import { HttpError } from '../../../http/route.ts'
import type { SendS3 } from '../../../s3/gateways.ts'
import { OBJECTS, Walk } from './walk.ts'

const READ_MAX = 5000
/** Each skipped folder costs two requests. */
const SKIPPED_MAX = 100

interface SearchQuery {
  readonly bucket: string
  readonly prefix: string
  readonly text: string
  /** The `next` of the previous step, or ''. */
  readonly cursor: string
}

/** Ignores case, and whether an accent is a character of its own, as in names from macOS. */
const folded = (text: string): string => text.toLowerCase().toUpperCase().normalize()

/**
 * Yields the path itself and the folders on it if a match ends in their own name. The contents of a matching folder would only bury the other
 * results. A text with a slash matches across folders.
 */
function* matchesOn(path: string, wanted: string): Generator<string> {
  if (!folded(path).includes(wanted)) return
  let searched = ''
  for (const { 0: name, index } of path.matchAll(/[^/]*\/|[^/]+/gy)) {
    const from = searched.length - wanted.length + 1
    searched += folded(name)
    if (searched.includes(wanted, from)) yield path.slice(0, index) + name
  }
}

/** @throws HttpError 400. */
export async function searchBelow(ask: SendS3, { bucket, prefix, text, cursor }: SearchQuery): Promise<SearchPage> {
  if (cursor !== '' && !cursor.startsWith(prefix)) throw new HttpError(400, `invalid cursor '${cursor}': it is not below '${prefix}'`)
  const wanted = folded(text)
  const page: SearchPage = { entries: [], read: 0, skipped: 0 }
  let previous = cursor
  for await (const { key, element } of new Walk(ask, bucket, OBJECTS).below(prefix, cursor)) {
    for (const name of matchesOn(key.slice(prefix.length), wanted)) {
      if (element && !name.endsWith('/'))
        page.entries.push({
          kind: 'file',
          name,
          size: Number(textIn(element, 'Size')),
          modifiedMs: Date.parse(textIn(element, 'LastModified')),
        })
      // Only the first key of a folder reports it.
      else if (!previous.startsWith(prefix + name)) page.entries.push({ kind: 'folder', name })
    }
    previous = key
    page[element ? 'read' : 'skipped']++
    if (page.read >= READ_MAX || page.skipped >= SKIPPED_MAX || page.entries.length >= PAGE_ENTRIES) return { ...page, next: key }
  }
  return page
}
