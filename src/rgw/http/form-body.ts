// Reads the small body of an administrative call, whose hash the signature covers.
import { sha256Hex } from '../../s3/signature.ts'
import { S3Error } from '../common/errors.ts'
import { bufferBody } from './buffer-body.ts'
import type { RawBody } from './request.ts'

const BODY_MAX_BYTES = 256 << 10
/** Reads the form body of a call, and computes its SHA-256. @throws S3Error MaxMessageLengthExceeded. */
export async function readParams(body: RawBody): Promise<{ readonly text: string; readonly hash: string }> {
  let size = 0
  const next = async (): Promise<Uint8Array | undefined> => {
    const chunk = await body.next()
    size += chunk?.byteLength ?? 0
    if (size > BODY_MAX_BYTES) throw new S3Error('MaxMessageLengthExceeded')
    return chunk
  }
  const bytes = await bufferBody({ next }, BODY_MAX_BYTES, body)
  return { text: new TextDecoder().decode(bytes), hash: sha256Hex(bytes) }
}
