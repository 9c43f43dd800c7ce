// Every form of read. Add each new form here, so that the tests change its object while it runs.
import assert from 'node:assert/strict'
import { hash } from 'node:crypto'
import { gzipSync, inflateRawSync } from 'node:zlib'
import type { Kind, Stored } from './objects.ts'
import { type Begun, elementOf, type Given, type Whole, whole } from './site.ts'

export interface Read {
  /** Resolves when the response has begun. */
  begin(stored: Stored): Promise<Begun>
  /** Extracts the object's bytes from a successful response. Default: its body. */
  payload?(answer: Whole, stored: Stored): Buffer | Promise<Buffer>
  /** The bytes that it must deliver. Default: all. */
  expected?(stored: Stored): Buffer
  /** It runs before the read. */
  prepare?(stored: Stored): Promise<unknown>
  /** The bytes that are stored for the CSV. */
  encode?(csv: Buffer): Buffer
  /** Set for Swift. A large object answers 409 if a segment changes between the manifest's read and its own, as Swift does. */
  readonly swift?: 'object' | 'segment'
  /** Whether the client is not sent the data, and so cannot stall it. */
  readonly isCopy?: boolean
  readonly needsConsole?: boolean
}

const EDGE = 3000
const withoutEdges = ({ data }: Stored): Buffer => data.subarray(EDGE, -EDGE)
const withoutStart = ({ data }: Stored): Buffer => data.subarray(EDGE)
const middle = ({ data }: Stored): string => `bytes=${EDGE}-${data.length - EDGE - 1}`
const suffix = ({ data }: Stored): string => `bytes=-${data.length - EDGE}`

type HeadersOf = (stored: Stored) => Record<string, string>
const get =
  (headersOf: HeadersOf, queryOf = (_: Stored) => ''): Read['begin'] =>
  (stored) =>
    stored.site.first.begin(`GET ${stored.path}${queryOf(stored)}`, { headers: headersOf(stored) })
const inSwift = ({ site }: Stored, headers: Record<string, string>): Given => ({
  ...site.swift,
  headers: { ...site.swift.headers, ...headers },
})
const swiftGet =
  (headersOf: HeadersOf, key = 'key'): Read['begin'] =>
  (stored) =>
    stored.site.first.begin(`GET /swift/v1/${stored.bucket}/${key}`, inSwift(stored, headersOf(stored)))
const none: HeadersOf = () => ({})
const copied: Read['payload'] = async (_, { site, bucket }) => (await site.first.must(`GET /${bucket}/copy`)).body

const select =
  (compression: string): Read['begin'] =>
  ({ site, path }) =>
    site.first.begin(`POST ${path}?select&select-type=2`, {
      body:
        '<SelectObjectContentRequest><Expression>select * from s3object</Expression><ExpressionType>SQL</ExpressionType>' +
        `<InputSerialization><CompressionType>${compression}</CompressionType><CSV/></InputSerialization>` +
        '<OutputSerialization><CSV/></OutputSerialization></SelectObjectContentRequest>',
    })

/** Joins the records of an event stream. An error message is included, so that it differs from every content. */
function recordsOf({ body }: Whole): Buffer {
  const records: Buffer[] = []
  for (let at = 0; at < body.length; at += body.readUInt32BE(at)) {
    const payloadAt = at + 12 + body.readUInt32BE(at + 4)
    const headers = body.subarray(at + 12, payloadAt)
    if (headers.includes('Records')) records.push(body.subarray(payloadAt, at + body.readUInt32BE(at) - 4))
    else if (headers.includes(':error-code')) records.push(headers)
  }
  return Buffer.concat(records)
}

function byteRangesOf({ headers, body }: Whole): Buffer {
  const boundary = /boundary=(.*)/.exec(String(headers['content-type']))?.[1]
  const parts = body.toString('latin1').split(`\r\n--${boundary}`).slice(1, -1)
  return Buffer.from(parts.map((part) => part.slice(part.indexOf('\r\n\r\n') + 4)).join(''), 'latin1')
}

async function inConsole({ site }: Stored, route: string, headers: Record<string, string> = {}): Promise<Begun> {
  const response = await site.console!(`browse/buckets/${route}`, { headers })
  // The iterator locks the stream. Otherwise the collection of the response would cancel it, and it would read as empty.
  return { status: response.status, headers: Object.fromEntries(response.headers), body: response.body!.values() }
}

export const READS: Record<string, Read> = {
  GET: { begin: get(none) },
  'a range': { begin: get((stored) => ({ range: middle(stored) })), expected: withoutEdges },
  'an open-ended range': { begin: get(() => ({ range: `bytes=${EDGE}-` })), expected: withoutStart },
  'a suffix': { begin: get((stored) => ({ range: suffix(stored) })), expected: withoutStart },
  'a short suffix': { begin: get(() => ({ range: 'bytes=-1500' })), expected: ({ data }) => data.subarray(-1500) },
  'a part': { begin: get(none, () => '?partNumber=1'), expected: ({ firstPart }) => firstPart },
  'If-Match': { begin: get(({ etag }) => ({ 'if-match': etag })) },
  'If-None-Match': { begin: get(() => ({ 'if-none-match': '"another"' })) },
  'If-Range': { begin: get((stored) => ({ 'if-range': stored.etag, range: suffix(stored) })), expected: withoutStart },
  'a version': { begin: get(none, ({ versionId }) => `?versionId=${versionId}`) },
  'a website': { begin: ({ site, bucket }) => site.first.begin('GET /', { anonymous: true, host: `${bucket}.s3-website.localhost` }) },
  Select: { begin: select('NONE'), payload: recordsOf },
  'Select in GZIP': { begin: select('GZIP'), payload: recordsOf, encode: (csv) => gzipSync(csv, { level: 0 }) },
  CopyObject: {
    isCopy: true,
    begin: ({ site, bucket, path }) => site.first.begin(`PUT /${bucket}/copy`, { headers: { 'x-amz-copy-source': path } }),
    payload: copied,
  },
  UploadPartCopy: {
    isCopy: true,
    async begin({ site: { first }, bucket, path }) {
      const upload = `/${bucket}/copy?uploadId=${elementOf(await first.must(`POST /${bucket}/copy?uploads`), 'UploadId')}`
      const headers = { 'x-amz-copy-source': path, 'x-amz-copy-source-range': 'bytes=70000-99999' }
      const part = await first.send(`PUT ${upload}&partNumber=1`, { headers })
      if (part.status !== 200) return { ...part, body: ReadableStream.from([part.body]) }
      const list = `<Part><PartNumber>1</PartNumber><ETag>${elementOf(part, 'ETag')}</ETag></Part>`
      return first.begin(`POST ${upload}`, { body: `<CompleteMultipartUpload>${list}</CompleteMultipartUpload>` })
    },
    payload: copied,
    expected: ({ data }) => data.subarray(70_000, 100_000),
  },
  'a Swift GET': { swift: 'object', begin: swiftGet(none) },
  'a Swift range': { swift: 'object', begin: swiftGet((stored) => ({ range: middle(stored) })), expected: withoutEdges },
  'a Swift suffix': { swift: 'object', begin: swiftGet((stored) => ({ range: suffix(stored) })), expected: withoutStart },
  'several Swift ranges': {
    swift: 'object',
    begin: swiftGet(() => ({ range: `bytes=${2 * EDGE}-,0-${EDGE - 1}` })),
    payload: byteRangesOf,
    expected: ({ data }) => Buffer.concat([data.subarray(2 * EDGE), data.subarray(0, EDGE)]),
  },
  'a Swift copy': {
    swift: 'object',
    isCopy: true,
    begin: (stored) => stored.site.first.begin(`COPY /swift/v1${stored.path}`, inSwift(stored, { destination: `${stored.bucket}/copy` })),
    payload: copied,
  },
  'the segment of a static large object': {
    swift: 'segment',
    prepare: ({ site, bucket, path }) =>
      site.first.must(`PUT /swift/v1/${bucket}/static?multipart-manifest=put`, { ...site.swift, body: JSON.stringify([{ path }]) }),
    begin: swiftGet(none, 'static'),
  },
  'the segment of a dynamic large object': {
    swift: 'segment',
    prepare: (stored) =>
      stored.site.first.must(`PUT /swift/v1/${stored.bucket}/dynamic`, inSwift(stored, { 'x-object-manifest': stored.path.slice(1) })),
    begin: swiftGet(none, 'dynamic'),
  },
  "the console's download": { needsConsole: true, begin: (stored) => inConsole(stored, `content?bucket=${stored.bucket}&key=key`) },
  "a suffix of the console's download": {
    needsConsole: true,
    begin: (stored) => inConsole(stored, `content?bucket=${stored.bucket}&key=key`, { range: suffix(stored) }),
    expected: withoutStart,
  },
  "the console's ZIP archive": {
    needsConsole: true,
    async begin(stored) {
      const prepared = await stored.site.console!(`browse/buckets/archive?bucket=${stored.bucket}`, {
        method: 'POST',
        body: '{"names":["key"]}',
      })
      const begun = await inConsole(stored, `archive?id=${((await prepared.json()) as { id: string }).id}`)
      // The headers precede the read of the first entry, so this waits for bytes of that entry.
      const chunks = begun.body[Symbol.asyncIterator]()
      const start: Uint8Array[] = []
      while (Buffer.concat(start).length < EDGE) start.push((await chunks.next()).value)
      async function* body(): AsyncGenerator<Uint8Array> {
        yield* start
        yield* { [Symbol.asyncIterator]: () => chunks }
      }
      return { ...begun, body: body() }
    },
    payload: ({ body }) => inflateRawSync(body.subarray(30 + body.readUInt16LE(26) + body.readUInt16LE(28))),
  },
}

export const canRead = (read: Read, kind: Kind): boolean => !kind.isSwiftOnly || read.swift === 'object'

/** Describes the data of a successful read. */
const describeData = (data: Buffer): string => `${data.length} bytes with the hash ${hash('sha1', data)}`
export const expectedOf = (read: Read, stored: Stored): string => describeData(read.expected?.(stored) ?? stored.data)

/** Reads a response to its end. @returns a description of its data, or its error status. */
export async function outcomeOf(read: Read, stored: Stored, begun: Begun): Promise<string> {
  const answer = await whole(begun).catch(() => undefined)
  if (!answer) return 'a response that was cut off'
  if (answer.status >= 300) return `status ${answer.status}`
  const [, first, last] = /(\d+)-(\d+)/.exec(String(answer.headers['content-range'])) ?? []
  if (first !== undefined) assert.equal(Number(last) + 1 - Number(first), answer.body.length)
  return describeData(read.payload ? await read.payload(answer, stored) : answer.body)
}
