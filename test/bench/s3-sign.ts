// A minimal SigV4 signer for the benchmarks and the power cut tests.
import { createHash, createHmac } from 'node:crypto'
import type { S3Keys } from '../support/program.ts'

const hmac = (key: string | Uint8Array, text: string): Buffer => createHmac('sha256', key).update(text).digest()
export const sha256 = (data: string | Uint8Array): string => createHash('sha256').update(data).digest('hex')

export const UNSIGNED = 'UNSIGNED-PAYLOAD'

/**
 * @param path as it goes out, with its query in canonical order.
 * @param payloadHash the SHA-256 of the body in hex. Without it, the body is not signed.
 * @param more further headers to sign, with names in lower case.
 */
export function signedHeaders(
  target: S3Keys,
  method: string,
  path: string,
  now: Date,
  payloadHash = UNSIGNED,
  more: Readonly<Record<string, string>> = {},
) {
  const stamp = now.toISOString().replace(/[-:]|\.\d{3}/g, '')
  const date = stamp.slice(0, 8)
  const { host } = new URL(target.endpoint)
  const [resource, query = ''] = path.split('?')
  const scope = `${date}/${target.region}/s3/aws4_request`
  const headers = { host, 'x-amz-date': stamp, 'x-amz-content-sha256': payloadHash, ...more }
  const sorted = Object.entries(headers).sort(([a], [b]) => (a < b ? -1 : 1))
  const names = sorted.map(([name]) => name).join(';')
  const fields = sorted.map(([name, value]) => `${name}:${value}\n`).join('')
  const toSign = `AWS4-HMAC-SHA256\n${stamp}\n${scope}\n${sha256(`${method}\n${resource}\n${query}\n${fields}\n${names}\n${headers['x-amz-content-sha256']}`)}`
  const key = hmac(hmac(hmac(hmac(`AWS4${target.secretAccessKey}`, date), target.region), 's3'), 'aws4_request')
  const signature = hmac(key, toSign).toString('hex')
  return {
    ...headers,
    authorization: `AWS4-HMAC-SHA256 Credential=${target.accessKeyId}/${scope}, SignedHeaders=${names}, Signature=${signature}`,
  }
}
