// Swift large objects. A static large object lists its segments, and a dynamic one names their prefix. Each segment is opened with the
// reader's permissions, and must be unchanged since it was listed.

import { hash } from 'node:crypto'
import { ALL_DATA, type ExpectedRange, HEAD_MAX_BYTES } from '../../service/objects/object-data.ts'
import { spanOf } from '../../service/objects/ranges.ts'
import { listObjects } from '../../storage/buckets/index/list.ts'
import { bodyOf, readText } from './bodies.ts'
import { at, decodePath, enter, type SwiftCall } from './call.ts'
import { type Content, open, type StoredContent } from './content.ts'
import { refusalOf, SwiftError } from './errors.ts'
import { LISTED_BYTES } from './listing.ts'
import { logged } from './touches.ts'

export const DYNAMIC_SEGMENTS_MAX = 10_000
const FEW_SEGMENTS = 250
/** The memory of a segment, excluding its name. */
const SEGMENT_BYTES = 200

/** A segment as stored in a manifest. */
export interface Segment {
  /** /CONTAINER/OBJECT */
  readonly name: string
  readonly hash: string
  readonly bytes: number
  /** FIRST-LAST, if only this range of the segment is used. */
  readonly range?: string | undefined
  readonly content_type?: string
  readonly last_modified?: string
}

const usedOf = ({ range, bytes }: Segment): { from: number; to: number } => spanOf(range && `bytes=${range}`, bytes)

/** Returns the size and ETag of the concatenated segments. */
export const totalOf = (segments: readonly Segment[]): Omit<Content, 'read'> => ({
  size: segments.map(usedOf).reduce((sum, { from, to }) => sum + to - from, 0),
  etag: hash('md5', segments.map((one) => (one.range ? `${one.hash}:${one.range};` : one.hash)).join('')),
})

export const isStatic = ({ head }: Pick<StoredContent, 'head'>): boolean => Boolean(head.metadata?.large?.etag)

/** The bytes to open for `largeContent`: the given range, or the whole manifest if the object turns out to be a static large object. */
export const orManifest = (range: ExpectedRange): ExpectedRange => ({
  ...range,
  of: (head) => (isStatic({ head }) ? ALL_DATA : range.of?.(head)),
})

export async function staticSegments({ memory }: SwiftCall, manifest: StoredContent): Promise<Segment[]> {
  // The list stays in memory until the request ends.
  await memory.reserve(2 * manifest.size)
  return JSON.parse(await readText(bodyOf(manifest.read(0, manifest.size)), manifest.size)) as Segment[]
}

async function dynamicSegments(call: SwiftCall, path: string): Promise<Segment[]> {
  const { container, object: prefix } = at(call, decodePath(path))
  const bucket = await enter(at(call, container), 's3:ListBucket', { query: { prefix } })
  // Most objects have few segments, and need not wait for the memory of the longest listing.
  for (const max of [FEW_SEGMENTS, DYNAMIC_SEGMENTS_MAX]) {
    await call.memory.reserve(max * LISTED_BYTES)
    const { entries, truncated } = await listObjects(call.store.context, call.store.index, bucket, {
      prefix,
      delimiter: '',
      after: '',
      max,
    })
    call.memory.release(max * LISTED_BYTES)
    if (truncated) continue
    call.memory.charge(entries.reduce((sum, { key }) => sum + SEGMENT_BYTES + key.length, 0))
    return entries.map(({ key, entry }) => ({ name: `/${container}/${key}`, hash: entry.etag, bytes: entry.size }))
  }
  throw new SwiftError(409, `The dynamic large object has more than the limit of ${DYNAMIC_SEGMENTS_MAX} segments.`)
}

async function* readSegment(call: SwiftCall, segment: Segment, from: number, to: number): AsyncGenerator<Uint8Array, void> {
  const place = at(call, segment.name)
  const want = from < HEAD_MAX_BYTES ? { offset: from, length: to - from } : undefined
  const stored = await logged(place, 'SWIFT.GET.SEGMENT', 200, () => open(place, want)).catch((error: unknown) => {
    throw refusalOf(error).status === 404
      ? new SwiftError(409, `The large object cannot be read because its segment ${segment.name} no longer exists.`)
      : error
  })
  if (stored.etag !== segment.hash || stored.size !== segment.bytes)
    throw new SwiftError(
      409,
      `The segment ${segment.name} no longer matches the large object's manifest. Upload the segment or the manifest again.`,
    )
  if (isStatic(stored)) throw new SwiftError(409, `The segment ${segment.name} is itself a large object, which is not supported.`)
  try {
    yield* stored.read(from, to)
  } finally {
    stored.close()
  }
}

/** Returns the concatenated segments, or undefined for a plain object or a request for the manifest. @throws SwiftError, S3Error. */
export async function largeContent(call: SwiftCall, stored: StoredContent): Promise<Content | undefined> {
  const large = stored.head.metadata?.large
  if (!large || call.query.get('multipart-manifest') === 'get') return undefined
  const segments = await (large.prefix ? dynamicSegments(call, large.prefix) : staticSegments(call, stored))
  return {
    ...totalOf(segments),
    async *read(from, to) {
      let start = 0
      for (const segment of segments) {
        const used = usedOf(segment)
        const [begin, end] = [used.from + Math.max(0, from - start), Math.min(used.to, used.from + to - start)]
        if (begin < end) yield* readSegment(call, segment, begin, end)
        start += used.to - used.from
      }
    },
  }
}
