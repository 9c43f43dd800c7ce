// Measures the space that a folder and each of its subfolders use, with the caller's own rights, and streams the progress.
//
// The keys of a subfolder are listed consecutively, so only the current subfolder and the largest ones so far are kept in memory.
import { compareUtf8, unless } from '../../../../../src/base/mod.ts'
import { textIn } from '../../../../../src/s3/client/mod.ts'
import { parseTrustedXml } from '../../../../../src/s3/xml/mod.ts'
import { PAGE_ENTRIES } from '../../../../contract/browse.ts'
import { type Amount, bytesOf, type Space, type SpaceKind, type SpaceReport, spaceKinds } from '../../../../contract/survey.ts'
import { eventStream } from '../../../http/event-stream.ts'
import { type Call, HttpError, hasStatus } from '../../../http/route.ts'
import { OPERATORS, Shares } from '../../../http/shares.ts'
import type { SendS3 } from '../../../s3/gateways.ts'
import { isSo } from '../listings.ts'
import { type Found, OBJECTS, UPLOADS, VERSIONS, Walk } from './walk.ts'

const MEASUREMENTS_MAX = 4
const REPORT_EVERY_MS = 500
const running = new Shares(MEASUREMENTS_MAX)

function add(to: Amount, { bytes, isPartial }: Amount): void {
  to.bytes += bytes
  to.isPartial ||= isPartial
}

const emptySpace = (unknown?: ReadonlySet<SpaceKind>): Space =>
  Object.fromEntries(spaceKinds.map((kind) => [kind, { bytes: 0, isPartial: unknown?.has(kind) === true }])) as Space

async function* merged(first: AsyncIterator<Found>, second: AsyncIterable<Found>): AsyncGenerator<Found> {
  let head = await first.next()
  for await (const found of second) {
    for (; !head.done && compareUtf8(head.value.key, found.key) <= 0; head = await first.next()) yield head.value
    yield found
  }
  for (; !head.done; head = await first.next()) yield head.value
}

async function uploadedBytes(ask: SendS3, bucket: string, key: string, uploadId: string): Promise<number> {
  let bytes = 0
  for (let marker: string | undefined = '0'; marker !== undefined; ) {
    // The upload may have ended since it was listed.
    const answer = await unless(ask({ method: 'GET', bucket, key, query: { uploadId, 'part-number-marker': marker } }), hasStatus(404))
    if (!answer) return 0
    const page = parseTrustedXml(answer.body, 'ListPartsResult')
    for (const part of page.all('Part')) bytes += Number(textIn(part, 'Size'))
    marker = isSo(page, 'IsTruncated') ? textIn(page, 'NextPartNumberMarker') : undefined
  }
  return bytes
}

/** @returns undefined if the caller may not learn it. */
async function sizeOf(ask: SendS3, bucket: string, { key, kind, element }: Found): Promise<number | undefined> {
  if (!element) return undefined
  if (kind !== 'uploads') return Number(textIn(element, 'Size'))
  return unless(uploadedBytes(ask, bucket, key, textIn(element, 'UploadId')), hasStatus(403))
}

function rank({ folders, others }: SpaceReport, folder: SpaceReport['folders'][number]): void {
  folders.splice(folders.findLastIndex(({ space }) => bytesOf(space) >= bytesOf(folder.space)) + 1, 0, folder)
  for (const { space } of folders.splice(PAGE_ENTRIES)) {
    others.count++
    for (const kind of spaceKinds) add(others.space[kind], space[kind])
  }
}

async function measure(ask: SendS3, bucket: string, prefix: string, report: SpaceReport, onProgress: () => void): Promise<void> {
  /** What the caller may not list in the measured folder is also unknown for its subfolders. The walks report that first. */
  const unknown = new Set<SpaceKind>()
  let folder: SpaceReport['folders'][number] | undefined
  const walks = [new Walk(ask, bucket, VERSIONS, OBJECTS).below(prefix), new Walk(ask, bucket, UPLOADS).below(prefix)] as const
  for await (const found of merged(...walks)) {
    const { key, kind, element } = found
    const name = key.slice(prefix.length, key.indexOf('/', prefix.length) + 1)
    if (folder && folder.name !== name) rank(report, folder)
    // A substring would keep the whole response in memory.
    if (folder?.name !== name) folder = name === '' ? undefined : { name: structuredClone(name), space: emptySpace(unknown) }
    if (!element && key === prefix) unknown.add(kind)
    const size = await sizeOf(ask, bucket, found)
    for (const space of [report.total, folder?.space ?? report.files]) add(space[kind], { bytes: size ?? 0, isPartial: size === undefined })
    if (element) report.read++
    onProgress()
  }
  if (folder) rank(report, folder)
}

/** The measurement stops when the browser disconnects. @throws HttpError 503. */
export async function sendSpace(ask: SendS3, call: Call, bucket: string, prefix: string): Promise<void> {
  const { party = OPERATORS } = call
  if (!running.take(party, 1)) throw new HttpError(503, 'too many folders are being measured; try again in a moment')
  const others = { count: 0, space: emptySpace() }
  const report: SpaceReport = { read: 0, total: emptySpace(), files: emptySpace(), folders: [], others, isOver: false }
  const stream = eventStream(call)
  let reportedAt = Number.NEGATIVE_INFINITY
  function onProgress(): void {
    if (performance.now() - reportedAt < REPORT_EVERY_MS) return
    reportedAt = performance.now()
    stream.send('progress', report)
  }
  try {
    await measure(ask, bucket, prefix, report, onProgress)
  } catch (error) {
    if (!(error instanceof HttpError)) throw error
    report.error = error.message
  } finally {
    running.giveBack(party, 1)
  }
  stream.send('progress', { ...report, isOver: true })
  call.response.end()
}
