// The content of the swept server: users, versions, multipart objects and a copy. Every line of an object carries the object's number, so the
// block file itself shows whose data a sector holds.
import { setTimeout as sleep } from 'node:timers/promises'
import type { SimRandom } from '../../src/env/sim/mod.ts'
import type { Reply } from '../support/plain-s3.ts'
import { type Keys, ROOT, type Server } from './server.ts'

export interface StoredObject {
  readonly bucket: string
  readonly key: string
  readonly versionId: string | undefined
  readonly keys: Keys
  readonly content: Buffer
  /** False if a later version or a delete marker hides it from a listing. */
  isCurrent: boolean
}

const MARK = '<sweep '
const LINE_BYTES = 64
const PART_BYTES = 5 << 20
/** A server stores an object of up to this size whole in its head. */
const HEAD_BYTES_MAX = 16 << 20

function contentOf(number: number, bytes: number): Buffer {
  const content = Buffer.alloc(bytes, '.')
  for (let at = 0; at < bytes; at += LINE_BYTES) content.write(`${MARK}${number} ${at}>`, at)
  return content
}
/** Returns the numbers of the objects that have lines in these bytes. */
export function ownersOf(bytes: Buffer): Set<number> {
  const owners = new Set<number>()
  for (let at = bytes.indexOf(MARK); at >= 0; at = bytes.indexOf(MARK, at + 1))
    owners.add(Number.parseInt(bytes.toString('latin1', at + MARK.length, at + LINE_BYTES), 10))
  return owners
}
export const nameOf = ({ bucket, key, versionId }: Pick<StoredObject, 'bucket' | 'key' | 'versionId'>): string =>
  `${bucket}/${key}${versionId ? `?versionId=${versionId}` : ''}`
const tagsOf = (xml: Buffer, name: string): string[] =>
  String(xml)
    .split(`<${name}>`)
    .slice(1)
    .map((rest) => rest.slice(0, rest.indexOf('<')))

/**
 * Fills a new server over several starts, so that its stores have tables of several ages. It is left running and idle.
 * @param midway is called in the middle of each start's writes, while the server is paused.
 */
export async function fill(server: Server, random: SimRandom, midway?: () => void): Promise<StoredObject[]> {
  const objects: StoredObject[] = []
  const ok = async (...request: Parameters<Server['s3']>): Promise<Reply> => {
    const reply = await server.s3(...request)
    if (reply.status === 0 || reply.status > 299) throw new Error(`${request[0]} ${request[1]} failed: ${reply.status} ${reply.body}`)
    return reply
  }
  const hide = (bucket: string, key: string): void => {
    for (const object of objects) if (object.bucket === bucket && object.key === key) object.isCurrent = false
  }
  const note = (bucket: string, key: string, keys: Keys, content: Buffer, { headers }: Reply): void => {
    hide(bucket, key)
    objects.push({ bucket, key, keys, content, versionId: headers['x-amz-version-id'] as string | undefined, isCurrent: true })
  }
  const put = async (bucket: string, key: string, bytes: number, keys = ROOT): Promise<void> => {
    const content = contentOf(objects.length, bytes)
    note(bucket, key, keys, content, await ok('PUT', `/${bucket}/${key}`, content, keys))
  }
  /** @param source if given, the object is uploaded there and renamed, so that it has the stripes of a deleted object. */
  const putInParts = async (bucket: string, key: string, source?: string): Promise<void> => {
    const url = source ?? `/${bucket}/${key}`
    const content = contentOf(objects.length, PART_BYTES + 10 * 4096)
    const [id] = tagsOf((await ok('POST', `${url}?uploads=`)).body, 'UploadId')
    let parts = ''
    for (const [i, part] of [content.subarray(0, PART_BYTES), content.subarray(PART_BYTES)].entries()) {
      const { headers } = await ok('PUT', `${url}?partNumber=${i + 1}&uploadId=${id}`, part)
      parts += `<Part><PartNumber>${i + 1}</PartNumber><ETag>${headers['etag']}</ETag></Part>`
    }
    const completed = await ok('POST', `${url}?uploadId=${id}`, `<CompleteMultipartUpload>${parts}</CompleteMultipartUpload>`)
    if (!source) return note(bucket, key, ROOT, content, completed)
    const copied = await ok('PUT', `/${bucket}/${key}`, '', ROOT, { 'x-amz-copy-source': source })
    if (!String(copied.body).includes('-2&quot;')) throw new Error(`the copy does not share the parts of its source: ${copied.body}`)
    note(bucket, key, ROOT, content, copied)
    await ok('DELETE', source)
  }
  const size = (): number => LINE_BYTES * (1 + random.below(random.chance(0.1) ? 2000 : 150))

  for (let round = 0; round < 3; round++) {
    await server.stop('SIGTERM')
    if (!(await server.start())) throw new Error(`the server does not start: ${server.errors}`)
    const user = { accessKeyId: `user${round}`, secretAccessKey: `secret-of-user${round}` }
    const { code, stderr } = await server.command(
      ...`user create --uid ${user.accessKeyId} --display-name User --access-key ${user.accessKeyId} --secret-key ${user.secretAccessKey}`.split(
        ' ',
      ),
    )
    if (code !== 0) throw new Error(stderr)
    await ok('PUT', `/of-user${round}`, '', user)
    if (round === 0) {
      await server.command(...'config set global rgw_copy_share_above_bytes 0'.split(' '))
      for (const bucket of ['plain', 'versions']) await ok('PUT', `/${bucket}`)
      await ok('PUT', '/versions?versioning=', '<VersioningConfiguration><Status>Enabled</Status></VersioningConfiguration>')
    }
    for (let i = 0; i < 5; i++) await put(`of-user${round}`, `file-${i}`, size(), user)
    for (let i = 0; i < 20; i++) await put('plain', `round-${round}/${i}`, size())
    if (midway) server.whilePaused(midway)
    for (let i = 0; i < 6; i++) await put('versions', `document-${i}`, size())
    await ok('DELETE', `/versions/document-${round}`)
    hide('versions', `document-${round}`)
    // A deleted object must not return.
    await ok('PUT', `/plain/deleted-${round}`, 'deleted')
    await ok('DELETE', `/plain/deleted-${round}`)
    if (round === 0) await put('plain', 'striped', HEAD_BYTES_MAX + 10 * 4096)
    else if (round === 1) await putInParts('plain', 'multipart')
    else await putInParts('versions', 'multipart', '/plain/renamed')
  }
  await put('plain', 'whole', PART_BYTES + LINE_BYTES)
  if (await server.hasLentNo('staged_bytes')) throw new Error('the server has staged no upload')
  // An OSD checkpoints its write-ahead log after a second without writes.
  await sleep(3000)
  return objects
}

export interface ReadBack {
  /** The numbers of the objects that cannot be read. */
  readonly lost: readonly number[]
  readonly wrongBytes: readonly string[]
  readonly wrongListings: readonly string[]
}

export async function readBack(server: Server, objects: readonly StoredObject[]): Promise<ReadBack> {
  const [lost, wrongBytes, wrongListings] = [[] as number[], [] as string[], [] as string[]]
  await Promise.all(
    objects.map(async (object, number) => {
      const { status, headers, body } = await server.s3('GET', `/${nameOf(object)}`, '', object.keys)
      if (status !== 200) lost.push(number)
      const expected = status === 200 ? object.content : object.content.subarray(0, body.length)
      // A response that was cut off must be right as far as it goes.
      if ((status === 200 || (status === 0 && headers['etag'])) && !body.equals(expected))
        wrongBytes.push(`${nameOf(object)} has wrong bytes`)
    }),
  )
  for (const [bucket, own] of Map.groupBy(objects, (object) => object.bucket)) {
    const listed = tagsOf((await server.s3('GET', `/${bucket}?list-type=2`, '', own[0]?.keys)).body, 'Key')
    const expected = own.flatMap(({ key, isCurrent }) => (isCurrent ? key : [])).sort()
    if (listed.join() !== expected.join()) wrongListings.push(`the listing of ${bucket} has ${listed.length} keys for ${expected.length}`)
  }
  return { lost: lost.sort((a, b) => a - b), wrongBytes, wrongListings }
}
