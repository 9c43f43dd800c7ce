// Confirms that a server has stored the data of an upload. Status 200 alone does not show that: a proxy or a cache may have sent it, and a
// server may ignore Content-MD5.
//
// The right ETag in the response is enough, so the usual upload costs no further request. Otherwise the version is looked up. If its ETag
// is wrong there too, its data is read back, unless encryption explains the ETag.
import { createHash, hash } from 'node:crypto'
import type { S3Client } from './client.ts'
import { ignoring, isRefusal } from './errors.ts'
import type { HeaderValues, S3Request } from './types.ts'

const SSE = 'x-amz-server-side-encryption'

export interface SentPart {
  readonly size: number
  /** In hexadecimal. */
  readonly md5: string
}

export interface SentData {
  readonly size: number
  /** The ETag that the version should get. */
  readonly etag: string
  /** The bodies of the requests. Without them, the server must keep the ETag. */
  readonly parts?: readonly SentPart[]
}

/** What the server has answered to the request that created the version. */
export interface Receipt {
  readonly versionId: string | undefined
  readonly etag: string | undefined
  readonly headers?: HeaderValues
}

export interface Confirmation {
  /** The version's ETag, as far as it is known. */
  readonly etag: string
  readonly fault?: 'missing' | 'different'
}

export const unquoted = (etag = ''): string => etag.replace(/^(?:W\/)?"(.*)"$/s, '$1')

export function sentDataOf(parts: readonly SentPart[], isMultipart: boolean): SentData {
  const md5s = parts.map(({ md5 }) => md5).join('')
  const etag = isMultipart ? `${hash('md5', Buffer.from(md5s, 'hex'))}-${parts.length}` : md5s
  return { size: parts.reduce((sum, { size }) => sum + size, 0), etag, parts }
}

/** Of the kinds of encryption, only SSE-S3 keeps the MD5 as the ETag, and MinIO does so only for objects without parts. */
const hidesMd5 = ({ etag }: SentData, headers: HeaderValues = {}): boolean =>
  headers[SSE] !== undefined && (headers[SSE] !== 'AES256' || etag.includes('-'))

async function hasParts(body: AsyncIterable<Uint8Array>, parts: readonly SentPart[]): Promise<boolean> {
  const expected = parts.filter(({ size }) => size > 0)
  let md5 = createHash('md5')
  let index = 0
  let filled = 0
  for await (let chunk of body) {
    while (chunk.length > 0) {
      const part = expected[index]
      if (!part) return false
      const piece = chunk.subarray(0, part.size - filled)
      md5.update(piece)
      filled += piece.length
      chunk = chunk.subarray(piece.length)
      if (filled < part.size) continue
      if (md5.digest('hex') !== part.md5) return false
      md5 = createHash('md5')
      index++
      filled = 0
    }
  }
  return index === expected.length
}

async function lookUp(client: S3Client, request: Omit<S3Request, 'method'>, sent: SentData): Promise<Confirmation> {
  const found = await client.send({ ...request, method: 'HEAD' }).catch(ignoring('NoSuchKey', 'NoSuchVersion'))
  if (!found) return { etag: '', fault: 'missing' }
  const { headers } = found
  const etag = unquoted(headers['etag'])
  const isSame = async (): Promise<boolean> => {
    if (Number(headers['content-length'] ?? sent.size) !== sent.size) return false
    if (etag === sent.etag) return true
    if (!sent.parts) return false
    if (hidesMd5(sent, headers) || sent.size === 0) return true
    const { parts } = sent
    return client.retry(async () => hasParts((await client.open({ ...request, method: 'GET' })).body, parts), request.signal)
  }
  return (await isSame()) ? { etag } : { etag, fault: 'different' }
}

/** @param target names the key. @throws the client's errors, if the server cannot be asked. */
export async function confirmUpload(
  client: S3Client,
  target: Pick<S3Request, 'bucket' | 'key' | 'headers' | 'signal'>,
  sent: SentData,
  receipt: Receipt,
): Promise<Confirmation> {
  const etag = unquoted(receipt.etag)
  if (etag === sent.etag) return { etag }
  try {
    return await lookUp(client, { ...target, query: { versionId: receipt.versionId } }, sent)
  } catch (error) {
    if (!(isRefusal(error) && ['AccessDenied', 'InvalidObjectState'].includes(error.s3Code))) throw error
    // The key may only write, or the version is archived. Only an MD5 of other data then speaks against the upload.
    const isOtherMd5 = /^[0-9a-f]{32}$/.test(etag) && !hidesMd5(sent, receipt.headers)
    return isOtherMd5 ? { etag, fault: 'different' } : { etag }
  }
}
