// Uploads a stream as an object. Each part is held in memory, so that its request can be repeated.
import { reportedElsewhere } from '../../base/mod.ts'
import { textIn } from '../../s3/client/mod.ts'
import { parseTrustedXml, xmlDocument } from '../../s3/xml/mod.ts'
import type { Target } from './client.ts'

/** With S3's 10,000 parts, an object can have 156 GiB. */
const PART_BYTES = 16 << 20

/** The headers that S3 stores with an object. */
export const STORED_HEADER = /^(content-(type|encoding|disposition|language)$|cache-control$|expires$|x-amz-meta-)/

export interface Content {
  readonly data: AsyncIterable<Uint8Array>
  readonly headers: Readonly<Record<string, string>>
}

/** Only the last part is smaller than PART_BYTES. It may be empty. */
async function* partsOf(data: Content['data']): AsyncGenerator<Buffer> {
  const chunks: Uint8Array[] = []
  let bytes = 0
  for await (const chunk of data) {
    chunks.push(chunk)
    bytes += chunk.byteLength
    if (bytes < PART_BYTES) continue
    yield Buffer.concat(chunks.splice(0))
    bytes = 0
  }
  yield Buffer.concat(chunks)
}

export async function upload({ client, bucket, key }: Target, { data, headers }: Content): Promise<void> {
  const post = async (root: string, request: object) => parseTrustedXml(await client.send('POST', { bucket, key, ...request }), root)
  const Part: { PartNumber: number; ETag: string | undefined }[] = []
  let uploadId: string | undefined
  try {
    for await (const body of partsOf(data)) {
      if (!uploadId && body.length < PART_BYTES) return void (await client.send('PUT', { bucket, key, headers, body }))
      uploadId ??= textIn(await post('InitiateMultipartUploadResult', { headers, query: { uploads: '' } }), 'UploadId')
      const PartNumber = Part.length + 1
      const stored = await client.headersOf('PUT', { bucket, key, query: { uploadId, partNumber: String(PartNumber) }, body })
      Part.push({ PartNumber, ETag: stored['etag'] })
    }
    await post('CompleteMultipartUploadResult', { query: { uploadId }, body: xmlDocument('CompleteMultipartUpload', { Part }) })
  } catch (error) {
    if (uploadId) await client.send('DELETE', { bucket, key, query: { uploadId } }).catch(reportedElsewhere)
    throw error
  }
}
