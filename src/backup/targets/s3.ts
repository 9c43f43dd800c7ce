// A repository under a prefix of an S3 bucket.
import { hash } from 'node:crypto'
import { EMPTY_BYTES, equalBytes, SepiolaError } from '../../base/mod.ts'
import { ignoring, isRefusal, listObjects, type S3Client, type S3Request } from '../../s3/client/mod.ts'
import { absent, contradiction } from '../errors.ts'
import type { Target, TargetFile } from './types.ts'

const QUOTA_CODES = ['QuotaExceeded', 'XMinioAdminBucketQuotaExceeded']
/** The bytes of a new file that are read back. Sealed files end with an authentication tag, so two versions of a file differ there. */
const CONFIRMED_BYTES = 1024

/**
 * @param folder the prefix, without a slash at either end.
 * @param cutoff returns the signal that ends a request which starts now.
 */
export function s3Target(client: S3Client, bucket: string, folder: string, cutoff?: () => AbortSignal): Target {
  const keyOf = (path: string): string => (folder ? `${folder}/${path}` : path)
  const send = (request: S3Request) => client.send({ ...request, bucket, signal: cutoff?.() })
  const location = `${client.origin}/${bucket}${folder && `/${folder}`}`
  let hasSeenMarker = false

  /** A key may lack the permission to ask, and some servers have no versioning. A DELETE's answer reveals it as well. */
  async function isVersioned(): Promise<boolean> {
    const settings = await client
      .document('VersioningConfiguration', { method: 'GET', bucket, query: { versioning: '' }, signal: cutoff?.() })
      .catch((error) => {
        if (!isRefusal(error)) throw error
      })
    return ['Enabled', 'Suspended'].includes(settings?.one('Status')?.text ?? '')
  }

  const read: Target['read'] = async (path, range) => {
    const headers: Record<string, string> = range ? { range: `bytes=${range.offset}-${range.offset + range.length - 1}` } : {}
    const response = await send({ method: 'GET', key: keyOf(path), headers }).catch(ignoring('InvalidRange'))
    if (!response) return EMPTY_BYTES
    return range && response.status === 200 ? response.body.subarray(range.offset, range.offset + range.length) : response.body
  }

  /** A server can acknowledge a write that it has lost, and a prune would then remove the only copy of the data. */
  async function confirm(path: string, body: Uint8Array): Promise<void> {
    const end = body.subarray(-CONFIRMED_BYTES)
    const range = end.length < body.length ? { offset: body.length - end.length, length: end.length } : undefined
    const isStored = () => absent(read(path, range)).then((bytes) => bytes !== undefined && equalBytes(bytes, end))
    if (!(await isStored()) && !(await isStored())) throw contradiction({ location }, `${path} was just written, but cannot be read back`)
  }

  return {
    location,
    async list(name) {
      const prefix = keyOf(name && `${name}/`)
      const files: TargetFile[] = []
      for await (const { key, size } of listObjects(client, bucket, prefix, cutoff?.())) {
        if (key !== prefix) files.push({ name: key.slice(prefix.length), size })
        // The top level is listed only to find out whether it is empty.
        if (name === '' && files.length >= 1000) break
      }
      return files
    },
    read,
    async write(path, body) {
      // A bucket with Object Lock requires Content-MD5.
      const headers = { 'content-md5': hash('md5', body, 'base64') }
      await send({ method: 'PUT', key: keyOf(path), headers, body }).catch((cause) => {
        throw QUOTA_CODES.includes(cause?.s3Code) ? new SepiolaError('EDQUOT', cause.message, { cause }) : cause
      })
      await confirm(path, body)
    },
    async remove(path) {
      const response = await send({ method: 'DELETE', key: keyOf(path) }).catch(ignoring('NoSuchKey'))
      hasSeenMarker ||= response?.headers['x-amz-delete-marker'] === 'true'
    },
    // The versions are not removed, because they are the owner's protection against a stolen key.
    async whyNotFreed() {
      if (!hasSeenMarker && !(await isVersioned())) return undefined
      return (
        `bucket ${bucket} has versioning, so removed files stay as noncurrent versions; to free their space, give the bucket a lifecycle rule ` +
        `with NoncurrentVersionExpiration and ExpiredObjectDeleteMarker${folder && ` for the prefix ${folder}/`}. ` +
        'Object Lock keeps each version until its retention ends'
      )
    },
  }
}
