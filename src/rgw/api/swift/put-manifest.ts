// PUT ?multipart-manifest=put: checks the segments of a static large object, and stores their list.
import { forEachLimit, jsonOrUndefined } from '../../../base/mod.ts'
import { quoted, unquoted } from '../../http/response.ts'
import { ownBucket } from '../../service/calls/authorize.ts'
import { parseRange, spanOf } from '../../service/objects/ranges.ts'
import { readText } from './bodies.ts'
import { at, type SwiftCall, type SwiftOperation } from './call.ts'
import { jsonContent, open } from './content.ts'
import { refusalOf, SwiftError } from './errors.ts'
import { listedTime } from './formats.ts'
import { type Segment, totalOf } from './large-objects.ts'
import { contentTypeOf, metadataOf } from './metadata.ts'
import { checkEtag, created, putContent } from './put-object.ts'
import { writingCall } from './write.ts'

export const STATIC_SEGMENTS_MAX = 1000
export const MANIFEST_MAX_BYTES = 2 << 20
const SEGMENTS_AT_A_TIME = 16
/** Well above what the longest list has. Parsed values take many times the memory of their text. */
const VALUES_MAX = 16 * STATIC_SEGMENTS_MAX

const bad = (message: string): SwiftError => new SwiftError(400, message)

/** About how many values a JSON text has, without parsing it. */
function countValues(text: string): number {
  let count = 0
  let isInString = false
  for (let at = 0; at < text.length; at++) {
    const character = text[at]
    if (character === '\\') at++
    else if (character === '"') isInString = !isInString
    else if (!isInString && (character === ',' || character === '[' || character === '{')) count++
  }
  return count
}

function parseList(text: string): unknown[] {
  if (countValues(text) > VALUES_MAX)
    throw new SwiftError(
      413,
      `The manifest is too large. It can have at most ${STATIC_SEGMENTS_MAX} segments and ${VALUES_MAX} JSON values.`,
    )
  const list = jsonOrUndefined(text)
  if (list === undefined) throw bad('The manifest is not valid JSON.')
  if (!Array.isArray(list) || list.length === 0) throw bad('The manifest must be a list of one or more segments.')
  if (list.length > STATIC_SEGMENTS_MAX)
    throw new SwiftError(413, `The manifest has more than the limit of ${STATIC_SEGMENTS_MAX} segments.`)
  return list
}

/** FIRST-LAST; undefined for the whole segment. */
function rangeOf(given: unknown, size: number): string | undefined {
  if (given === null) return undefined
  if (typeof given !== 'string' || !parseRange(`bytes=${given}`))
    throw bad("The segment's range is not valid. Use a byte range such as 0-1023.")
  const { from, to } = spanOf(`bytes=${given}`, size)
  return to - from === size ? undefined : `${from}-${to - 1}`
}

async function segmentOf(call: SwiftCall, given: unknown): Promise<Segment> {
  if (typeof given !== 'object' || given === null) throw bad('The manifest entry is not a JSON object.')
  const { path, etag = null, size_bytes: size = null, range = null, ...others } = given as Record<string, unknown>
  const [other] = Object.keys(others)
  if (other !== undefined) throw bad(`The manifest field ${other} is not implemented.`)
  const place = typeof path === 'string' ? at(call, path) : undefined
  if (!place?.object) throw bad("The segment's path must have the form CONTAINER/OBJECT.")
  if (place.container === call.container && place.object === call.object) throw bad('A manifest cannot include itself as a segment.')
  const { head, close } = await open(place)
  close()
  if (head.metadata?.large) throw bad('Using a large object as a segment is not implemented.')
  if (head.size === 0) throw bad('The segment is empty. Remove it from the manifest.')
  if (etag !== null && (typeof etag !== 'string' || unquoted(etag) !== head.etag))
    throw bad("The etag in the manifest does not match the segment's ETag.")
  if (size !== null && size !== head.size && size !== String(head.size))
    throw bad("The size_bytes in the manifest does not match the segment's size.")
  return {
    name: `/${place.container}/${place.object}`,
    hash: head.etag,
    bytes: head.size,
    range: rangeOf(range, head.size),
    content_type: contentTypeOf(head.metadata),
    last_modified: listedTime(head.mtimeMs),
  }
}

export const putManifest: SwiftOperation = async (call) => {
  // A caller without write permission is rejected before the body is read.
  await ownBucket(await writingCall(call, metadataOf(call)))
  const list = parseList(await readText(call.body, MANIFEST_MAX_BYTES))
  const segments: Segment[] = []
  await forEachLimit(list.entries(), SEGMENTS_AT_A_TIME, async ([n, given]) => {
    segments[n] = await segmentOf(call, given).catch((error: unknown) => {
      throw bad(`Segment ${n + 1}: ${refusalOf(error).message}`)
    })
  })
  const large = totalOf(segments)
  checkEtag(call, large.etag)
  const manifest = jsonContent(segments)
  if (manifest.size > MANIFEST_MAX_BYTES)
    throw new SwiftError(
      413,
      `The manifest would be larger than ${MANIFEST_MAX_BYTES} bytes when stored. Use fewer segments or shorter names.`,
    )
  const { versionId } = await putContent(call, metadataOf(call, { large }), manifest)
  return created(call, { etag: quoted(large.etag), versionId })
}
