// Checks the data of a version against the checksums that its source states, for the whole object and for each part.
import type { pb } from '../../../proto/mod.ts'
import {
  type ChecksumAlgorithm,
  checksumAlgorithms,
  checksumHeader,
  combineChecksums,
  S3Error,
  startChecksum,
  supportsType,
} from '../../rgw/for-migration.ts'
import type { Description } from './types.ts'

type Stated = Pick<Description, 'headers' | 'parts'>

export const algorithmOf = ({ headers }: Stated): ChecksumAlgorithm | undefined =>
  checksumAlgorithms.find((one) => headers[checksumHeader(one)])

export class ChecksumCheck {
  /** The checksum to store. `verify` fills it in, because Garage does not say whether a checksum is composite. */
  readonly record: pb.RgwChecksum.$Properties = {}
  /** The stated checksum of each part. */
  readonly ofParts: readonly (string | undefined)[]
  readonly #algorithm: ChecksumAlgorithm
  readonly #stated: string
  /** The sizes of the ranges that are summed separately. */
  readonly #sizes: readonly number[]
  readonly #hasParts: boolean

  /** @returns undefined if there is no checksum, or if it may be composite and the sizes of the parts are unknown. */
  static of(stated: Stated, { size, etag }: { size: number; etag: string }): ChecksumCheck | undefined {
    const algorithm = algorithmOf(stated)
    if (!algorithm) return undefined
    const { [checksumHeader(algorithm)]: value = '', 'x-amz-checksum-type': type } = stated.headers
    const isComposite = value.includes('-') || (etag.includes('-') && type !== 'FULL_OBJECT' && !supportsType(algorithm, 'FULL_OBJECT'))
    return isComposite && !stated.parts ? undefined : new ChecksumCheck(algorithm, value, stated, size)
  }

  private constructor(algorithm: ChecksumAlgorithm, value: string, { parts, headers }: Stated, size: number) {
    this.#algorithm = algorithm
    this.#stated = value
    // A hash of the whole object cannot be derived from the hashes of its parts.
    const isWholeHash = headers['x-amz-checksum-type'] === 'FULL_OBJECT' && !supportsType(algorithm, 'FULL_OBJECT')
    const summed = isWholeHash ? undefined : parts
    this.#hasParts = summed !== undefined
    this.#sizes = summed?.map((part) => part.size) ?? [size]
    // For each part, Garage repeats the checksum of the object.
    this.ofParts = (summed ?? []).map((part) => part.headers[checksumHeader(algorithm)]).map((one) => (one === value ? undefined : one))
  }

  /** Passes the body on. @throws S3Error BadDigest before the body ends, if it does not match. */
  async *verify(body: AsyncIterable<Uint8Array>): AsyncGenerator<Uint8Array> {
    const values: string[] = []
    let [sum, left] = [startChecksum(this.#algorithm), this.#sizes[0] as number]
    for await (const chunk of body) {
      let rest = chunk
      while (rest.byteLength >= left && values.length < this.#sizes.length - 1) {
        sum.update(rest.subarray(0, left))
        rest = rest.subarray(left)
        left = this.#sizes[values.push(sum.digest())] as number
        sum = startChecksum(this.#algorithm)
      }
      sum.update(rest)
      left -= rest.byteLength
      yield chunk
    }
    values.push(sum.digest())
    // Only empty parts can remain.
    while (values.length < this.#sizes.length) values.push(startChecksum(this.#algorithm).digest())
    Object.assign(this.record, this.#compare(values))
  }

  #compare(values: readonly string[]): pb.RgwChecksum.$Properties {
    const algorithm = this.#algorithm
    const mismatch = (what: string, actual: string | undefined, stated: string | undefined): S3Error =>
      new S3Error('BadDigest', `${what} has the ${algorithm} checksum ${actual}, but the source states ${stated}.`)
    const bad = this.ofParts.findIndex((stated, n) => stated !== undefined && stated !== values[n])
    if (bad >= 0) throw mismatch(`Part ${bad + 1}`, values[bad], this.ofParts[bad])
    const parts = values.map((value, n) => ({ value, size: this.#sizes[n] as number }))
    const types = (['FULL_OBJECT', 'COMPOSITE'] as const).filter((type) => supportsType(algorithm, type))
    const candidates = this.#hasParts
      ? types.map((type) => ({ algorithm, type, value: combineChecksums(algorithm, type, parts) }))
      : [{ algorithm, type: 'FULL_OBJECT', value: values[0] }]
    const found = candidates.find(({ value }) => value === this.#stated || value === `${this.#stated}-${parts.length}`)
    if (!found) throw mismatch('The data', candidates.at(this.#stated.includes('-') ? -1 : 0)?.value, this.#stated)
    return found
  }
}
