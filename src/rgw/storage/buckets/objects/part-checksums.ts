// The checksum of a multipart object. The checksum that the client sends on completion is verified against the part checksums or the data.
import type { pb } from '../../../../../proto/mod.ts'
import { releaseBuffer } from '../../../../base/mod.ts'
import {
  type ChecksumAlgorithm,
  type ChecksumType,
  checksumMismatch,
  combineChecksums,
  DEFAULT_ALGORITHM,
  startChecksum,
  supportsType,
} from '../../../common/checksum/mod.ts'
import { S3Error } from '../../../common/errors.ts'
import type { StoredChecksum } from '../../../common/upload.ts'

export interface GivenChecksum {
  readonly algorithm: ChecksumAlgorithm
  readonly value: string
}

/** Computes the checksum of a stream, and releases each chunk. */
export async function sumOf(algorithm: ChecksumAlgorithm, chunks: AsyncIterable<Uint8Array>): Promise<string> {
  const sum = startChecksum(algorithm)
  for await (const chunk of chunks) {
    sum.update(chunk)
    releaseBuffer(chunk)
  }
  return sum.digest()
}

/**
 * @param wanted the part checksums that the client sent. @param given the checksum of the whole object.
 * @param sumOfData reads the object, if the part checksums are not enough. @throws S3Error InvalidPart, InvalidRequest, BadDigest.
 */
export async function checksumOf(
  upload: pb.RgwUpload,
  parts: readonly pb.RgwPart[],
  wanted: readonly { readonly checksums: ReadonlyMap<ChecksumAlgorithm, string> }[],
  given: GivenChecksum | undefined,
  sumOfData: (algorithm: ChecksumAlgorithm) => Promise<string>,
): Promise<StoredChecksum | undefined> {
  parts.forEach((part, n) => {
    for (const [algorithm, value] of wanted[n]?.checksums ?? []) {
      if (part.checksum?.algorithm === algorithm && part.checksum.value === value) continue
      const message = part.checksum?.algorithm === algorithm ? undefined : `The part was uploaded without a ${algorithm} checksum.`
      throw new S3Error('InvalidPart', message, { PartNumber: String(part.number) })
    }
  })
  if (upload.checksumAlgorithm === '') return given ? verifiedWhole(given, parts, sumOfData) : defaultChecksum(parts)
  const algorithm = upload.checksumAlgorithm as ChecksumAlgorithm
  const type = upload.checksumType as ChecksumType
  if (given && given.algorithm !== algorithm) throw checksumMismatch(algorithm, given.algorithm)
  const values = valuesOf(algorithm, parts)
  if (!values) {
    throw new S3Error(
      'InvalidRequest',
      `The upload was created using a ${algorithm.toLowerCase()} checksum. The complete request must include the checksum for each part. It was missing for some part in the request.`,
    )
  }
  const value = combineChecksums(algorithm, type, values)
  if (given && given.value !== value && given.value !== value.replace(/-\d+$/, '')) throw badDigest(algorithm)
  return { algorithm, type, value }
}

/** Undefined if the client sent other checksums with the parts. */
function defaultChecksum(parts: readonly pb.RgwPart[]): StoredChecksum | undefined {
  const values = valuesOf(DEFAULT_ALGORITHM, parts)
  return values && { algorithm: DEFAULT_ALGORITHM, type: 'FULL_OBJECT', value: combineChecksums(DEFAULT_ALGORITHM, 'FULL_OBJECT', values) }
}

/** For an upload without a checksum algorithm, a checksum sent on completion covers the full object. */
async function verifiedWhole(
  { algorithm, value }: GivenChecksum,
  parts: readonly pb.RgwPart[],
  sumOfData: (algorithm: ChecksumAlgorithm) => Promise<string>,
): Promise<StoredChecksum> {
  const type = 'FULL_OBJECT'
  if (!supportsType(algorithm, type)) {
    throw new S3Error(
      'InvalidRequest',
      `The ${algorithm} checksum cannot be verified because the upload was created without a checksum algorithm. Specify the algorithm in CreateMultipartUpload.`,
    )
  }
  const values = valuesOf(algorithm, parts)
  const actual = values ? combineChecksums(algorithm, type, values) : await sumOfData(algorithm)
  if (actual !== value) throw badDigest(algorithm)
  return { algorithm, type, value }
}

const valuesOf = (algorithm: ChecksumAlgorithm, parts: readonly pb.RgwPart[]): { value: string; size: number }[] | undefined =>
  parts.every(({ checksum }) => checksum?.algorithm === algorithm && checksum.value)
    ? parts.map(({ checksum, size }) => ({ value: checksum?.value ?? '', size }))
    : undefined

const badDigest = (algorithm: ChecksumAlgorithm): S3Error =>
  new S3Error('BadDigest', `The ${algorithm.toLowerCase()} you specified did not match the calculated checksum.`)
