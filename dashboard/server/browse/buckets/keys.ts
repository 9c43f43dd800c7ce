// Operations on S3 objects: details, downloads, uploads and the deletion of a whole folder.
import type { IncomingHttpHeaders } from 'node:http'
import { type HeaderValues, textIn } from '../../../../src/s3/client/mod.ts'
import { parseTrustedXml, xmlDocument } from '../../../../src/s3/xml/mod.ts'
import { type KeyDetails, type Pair, partBytesFor } from '../../../contract/browse.ts'
import { HttpError } from '../../http/route.ts'
import type { OpenS3, S3Target, SendS3 } from '../../s3/gateways.ts'
import { WRITE_MS } from '../../timeouts.ts'
import type { Content } from '../download.ts'
import type { Upload } from '../upload.ts'
import { keysBelow } from './listings.ts'
import { conditionOf, putInParts, type Senders } from './multipart.ts'
import { ObjectReader, spanOf } from './object-reader.ts'

const METADATA =
  /^(cache-control|expires|content-(disposition|encoding|language)|x-amz-(meta-|storage-class|server-side-|object-lock-|expiration|restore|website-))/

/** Decodes the RFC 2047 encoded word in which S3 returns user metadata that is not ASCII. */
function headerText(value: string): string {
  const word = /^=\?UTF-8\?B\?([^?]*)\?=$/.exec(value)?.[1]
  return word ? Buffer.from(word, 'base64').toString() : value
}

export async function headOf(ask: SendS3, target: S3Target): Promise<HeaderValues> {
  const { headers } = await ask({ method: 'HEAD', ...target }).catch(async (error: HttpError) => {
    // A HEAD response has no error body, so a GET fetches the cause.
    if (error.status < 500) await ask({ method: 'GET', ...target, headers: { range: 'bytes=0-0' } })
    throw error
  })
  return headers
}

export const statOf = (headers: HeaderValues) => ({
  size: Number(headers['content-length']),
  modifiedMs: Date.parse(headers['last-modified'] ?? ''),
  etag: headers.etag ?? '',
})

export async function tagsOf(ask: SendS3, target: S3Target): Promise<Pair[]> {
  const { body } = await ask({ method: 'GET', ...target, query: { tagging: '' } })
  const tags = parseTrustedXml(body, 'Tagging').must('TagSet').all('Tag')
  return tags.map((tag) => [textIn(tag, 'Key'), textIn(tag, 'Value')])
}

export async function keyDetails(ask: SendS3, target: S3Target): Promise<KeyDetails> {
  const headers = await headOf(ask, target)
  return {
    ...statOf(headers),
    type: headerText(headers['content-type'] ?? ''),
    metadata: Object.entries(headers).flatMap(([name, value]): Pair[] => (METADATA.test(name) ? [[name, headerText(value)]] : [])),
    tags: headers['x-amz-tagging-count'] ? await tagsOf(ask, target) : [],
  }
}

/** Opens the range that the browser asks for. The size and the ETag come with the data, so all three belong to one version. */
export async function keyContent(open: OpenS3, target: S3Target & { key: string }, asked: IncomingHttpHeaders): Promise<Content> {
  const request = { method: 'GET', ...target, waitMs: WRITE_MS } as const
  const headers = Object.fromEntries(['range', 'if-range'].flatMap((name) => (asked[name] ? [[name, String(asked[name])]] : [])))
  // `download` refuses a range that is outside the object, and needs the size for that.
  const response = await open({ ...request, headers }).catch((error: HttpError) =>
    error.status === 416 ? open(request) : Promise.reject(error),
  )
  const etag = response.headers.etag ?? ''
  const reader = new ObjectReader(open, target, etag, response)
  return { name: target.key, size: spanOf(response.headers).size, etag, read: (offset, length) => reader.read(offset, length) }
}

export async function putKey(senders: Senders, target: S3Target, type: string, { size, mayReplace, pieces }: Upload): Promise<void> {
  const headers = { 'content-type': type }
  async function* parts() {
    for await (const body of pieces(partBytesFor(size))) yield { body }
  }
  if (size > partBytesFor(size)) return putInParts(senders, { target, headers, mayReplace }, parts())
  for await (const part of parts())
    await senders.ask({ method: 'PUT', ...target, headers: { ...headers, ...conditionOf(mayReplace) }, ...part })
}

export async function removeFolder(ask: SendS3, bucket: string, prefix: string): Promise<void> {
  if (!prefix.endsWith('/'))
    throw new HttpError(400, `invalid folder '${prefix}': it must end with a slash, or it would match every key with that prefix`)
  for (let cursor: string | undefined = ''; cursor !== undefined; ) {
    const { keys, next } = await keysBelow(ask, bucket, prefix, cursor)
    cursor = next
    if (keys.length === 0) continue
    const body = xmlDocument('Delete', { Quiet: true, Object: keys.map((Key) => ({ Key })) })
    const [refused] = parseTrustedXml((await ask({ method: 'POST', bucket, query: { delete: '' }, body })).body, 'DeleteResult').all(
      'Error',
    )
    if (refused) throw new HttpError(409, `cannot delete ${textIn(refused, 'Key')}: ${textIn(refused, 'Message')}`)
  }
}
