// The framing of a replica on the wire (RgwReplica in proto/rgw.proto): a length, the record, and then the object's data.

import { pb } from '../../../../proto/mod.ts'
import { isChecksumValue, parseAlgorithm } from '../../common/checksum/mod.ts'
import { S3Error } from '../../common/errors.ts'
import type { Upload } from '../../common/upload.ts'
import { decodeRecord, encodeRecord } from '../../storage/buckets/layout.ts'
import { RETAIN_UNTIL_MS_MAX } from '../../storage/buckets/locks.ts'
import { MAX_PARTS } from '../../storage/buckets/objects/multipart.ts'

export const RECORD_BYTES_MAX = 2 << 20
export const OBJECT_BYTES_MAX = 5 * 2 ** 40
const LENGTH_BYTES = 4

const invalid = (why: string): S3Error => new S3Error('InvalidRequest', `The replica record is invalid: ${why}.`)

export function encodeReplica(replica: pb.RgwReplica.$Properties): Buffer {
  const record = encodeRecord(pb.RgwReplica, replica)
  const framed = Buffer.concat([Buffer.alloc(LENGTH_BYTES), record])
  framed.writeUInt32BE(record.byteLength)
  return framed
}

/** Checks the values that responses will repeat. @throws S3Error InvalidRequest. */
function decodeReplica(bytes: Uint8Array): pb.RgwReplica {
  let replica: pb.RgwReplica
  try {
    replica = decodeRecord(pb.RgwReplica, bytes, 'the record')
  } catch (error) {
    throw invalid((error as Error).message)
  }
  const { marker, removal, origin, hasData, size, etag, checksum, parts, lock } = replica
  if (marker || removal ? hasData || lock : !/^[\w+/=.-]{1,128}$/.test(etag))
    throw invalid('a version needs an ETag, and a delete marker has no content')
  if (!/^[\w.-]{0,128}$/.test(origin)) throw invalid('the origin is malformed')
  if (size > OBJECT_BYTES_MAX || parts.length > MAX_PARTS) throw invalid('the object is too large or has too many parts')
  const algorithm = parseAlgorithm(checksum?.algorithm ?? '')
  const isSum = (value: string): boolean => algorithm === checksum?.algorithm && !!algorithm && isChecksumValue(algorithm, value)
  const isTyped = checksum?.type === 'FULL_OBJECT' || checksum?.type === 'COMPOSITE'
  const isWhole = !checksum || (isTyped && isSum((checksum.value ?? '').replace(/-\d{1,5}$/, '')))
  if (!isWhole || parts.some((part) => part.checksum && !isSum(part.checksum))) throw invalid('a checksum is malformed')
  const untilMs = lock?.retainUntilMs ?? 0
  if (!['', 'GOVERNANCE', 'COMPLIANCE'].includes(lock?.mode ?? '') || !lock?.mode !== (untilMs === 0) || untilMs > RETAIN_UNTIL_MS_MAX)
    throw invalid('the retention is malformed')
  return replica
}

/** Reads the record at the start of a body. `data` yields the rest, each chunk valid until the next is requested. @throws S3Error InvalidRequest, and any error of the body. */
export async function readReplica(
  body: Pick<Upload, 'next' | 'releaseChunk'>,
): Promise<{ replica: pb.RgwReplica; data: AsyncIterable<Uint8Array> }> {
  let rest: Buffer = Buffer.alloc(0)
  const take = async (length: number): Promise<Buffer> => {
    const chunks: Uint8Array[] = [rest]
    for (let have = rest.byteLength; have < length; ) {
      const chunk = await body.next()
      if (!chunk) throw invalid('the body ends within it')
      chunks.push(chunk)
      have += chunk.byteLength
    }
    const all = chunks.length > 1 ? Buffer.concat(chunks) : rest
    rest = all.subarray(length)
    return all.subarray(0, length)
  }
  const length = (await take(LENGTH_BYTES)).readUInt32BE()
  if (length > RECORD_BYTES_MAX) throw invalid(`it is longer than ${RECORD_BYTES_MAX} bytes`)
  const replica = decodeReplica(await take(length))
  async function* data(): AsyncGenerator<Uint8Array> {
    if (rest.byteLength > 0) yield rest
    for (let chunk = await body.next(); chunk; chunk = await body.next()) {
      yield chunk
      body.releaseChunk?.()
    }
  }
  return { replica, data: data() }
}
