// Verified request bodies: decodes aws-chunked encoding, and checks the length and every hash that the client sent.

import { createHash } from 'node:crypto'
import { copyBytes } from '../../base/mod.ts'
import { ChunkedDecoder } from '../access/signatures/aws-chunked.ts'
import type { VerifiedSignature } from '../access/signatures/version-4.ts'
import { BodyDigests, type Digested } from '../common/checksum/body-digests.ts'
import {
  type ChecksumAlgorithm,
  checksumHeader,
  checksumMismatch,
  DEFAULT_ALGORITHM,
  isChecksumValue,
  parseAlgorithm,
  type RunningChecksum,
  startChecksum,
} from '../common/checksum/mod.ts'
import { ChunkList } from '../common/chunk-list.ts'
import { S3Error } from '../common/errors.ts'
import type { StoredChecksum, Upload } from '../common/upload.ts'
import { bufferBody } from './buffer-body.ts'
import type { RawBody } from './request.ts'

const UNSIGNED = 'UNSIGNED-PAYLOAD'
const streaming: Record<string, { signed: boolean; trailers: boolean }> = {
  'STREAMING-AWS4-HMAC-SHA256-PAYLOAD': { signed: true, trailers: false },
  'STREAMING-AWS4-HMAC-SHA256-PAYLOAD-TRAILER': { signed: true, trailers: true },
  'STREAMING-UNSIGNED-PAYLOAD-TRAILER': { signed: false, trailers: true },
}

interface Expectations {
  /** The number of wire bytes. Undefined for Transfer-Encoding: chunked, where the encoding marks the end. */
  readonly wireSize: number | undefined
  /** The number of content bytes after decoding. Undefined if the client does not know it in advance. */
  readonly size: number | undefined
  readonly decoder: ChunkedDecoder | undefined
  readonly sha256: string | undefined
  readonly md5: string | undefined
  readonly checksum: { readonly algorithm: ChecksumAlgorithm; readonly value: string | undefined; readonly trailer: boolean } | undefined
}

/** Parses a content length. @throws S3Error. */
function lengthOf(text: string | undefined): number {
  if (text === undefined) throw new S3Error('MissingContentLength')
  const n = Number(text)
  if (!/^\d{1,15}$/.test(text))
    throw new S3Error('InvalidArgument', 'The declared content length of the request is not a non-negative integer.')
  return n
}

const SINGLE = 'Expecting a single x-amz-checksum- header. Multiple checksum Types are not allowed.'
/** The x-amz-checksum- headers that do not carry a checksum. */
const aboutChecksums = new Set(['algorithm', 'mode', 'type'])

/**
 * Returns the checksum header without validating its value. @throws S3Error InvalidRequest for multiple headers or an unknown algorithm.
 */
export function headerChecksum(headers: ReadonlyMap<string, string>): { algorithm: ChecksumAlgorithm; value: string } | undefined {
  let found: { algorithm: ChecksumAlgorithm; value: string } | undefined
  for (const [header, value] of headers) {
    if (!header.startsWith('x-amz-checksum-')) continue
    const name = header.slice('x-amz-checksum-'.length)
    if (aboutChecksums.has(name)) continue
    const algorithm = parseAlgorithm(name)
    if (!algorithm) throw new S3Error('InvalidRequest', `The checksum algorithm of the ${header} header is not supported.`)
    if (found) throw new S3Error('InvalidRequest', SINGLE)
    found = { algorithm, value }
  }
  return found
}

/** Returns the checksum that a request carries in a header or declares as a trailer. @throws S3Error InvalidRequest, InvalidDigest. */
function declaredChecksum(headers: ReadonlyMap<string, string>, trailers: boolean): Expectations['checksum'] {
  const announced = headers.get('x-amz-trailer')
  const given = headerChecksum(headers)
  if (given && announced !== undefined) throw new S3Error('InvalidRequest', SINGLE)
  if (given && !isChecksumValue(given.algorithm, given.value)) {
    throw new S3Error('InvalidRequest', `Value for ${checksumHeader(given.algorithm)} header is invalid.`)
  }
  if (given) return { ...given, trailer: false }
  if (announced === undefined) return undefined
  if (!trailers)
    throw new S3Error('InvalidRequest', 'The x-amz-trailer header requires an x-amz-content-sha256 value that ends in -TRAILER.')
  const named = parseAlgorithm(announced.toLowerCase().replace(/^x-amz-checksum-/, ''))
  if (!named || !announced.toLowerCase().startsWith('x-amz-checksum-')) {
    throw new S3Error('InvalidRequest', 'The value specified in the x-amz-trailer header is not supported')
  }
  return { algorithm: named, value: undefined, trailer: true }
}

function expectationsOf(headers: ReadonlyMap<string, string>, verified: VerifiedSignature): Expectations {
  const declared = verified.claim.payloadHash
  const mode = Object.hasOwn(streaming, declared) ? streaming[declared] : undefined
  // AWS requires Content-Length or the decoded length. Like Ceph, the gateway also accepts Transfer-Encoding alone.
  const streamed = headers.has('transfer-encoding') && !headers.has('content-length')
  const wireSize = streamed ? undefined : lengthOf(headers.get('content-length'))
  const decoded = streamed || mode ? headers.get('x-amz-decoded-content-length') : undefined
  const size = mode || decoded !== undefined ? lengthOf(decoded) : wireSize
  let decoder: ChunkedDecoder | undefined
  let sha256: string | undefined
  if (mode) {
    const { claim, key } = verified
    const { scope, amzDate, signature: seedSignature } = claim
    decoder = new ChunkedDecoder({
      signing: mode.signed && !verified.isUnchecked ? { key, scope, amzDate, seedSignature } : undefined,
      trailers: mode.trailers,
    })
  } else if (/^STREAMING-/.test(declared)) throw new S3Error('NotImplemented', `${declared} is not implemented.`)
  else if (declared !== UNSIGNED) {
    if (!/^[0-9a-f]{64}$/i.test(declared)) {
      throw new S3Error(
        'InvalidArgument',
        'x-amz-content-sha256 must be UNSIGNED-PAYLOAD, STREAMING-AWS4-HMAC-SHA256-PAYLOAD, or a valid sha256 value.',
      )
    }
    sha256 = declared.toLowerCase()
  }
  const md5 = headers.get('content-md5')
  if (md5 !== undefined && (Buffer.from(md5, 'base64').byteLength !== 16 || !/^[A-Za-z0-9+/]{22}==$/.test(md5)))
    throw new S3Error('InvalidDigest')
  return { wireSize, size, decoder, sha256, md5, checksum: declaredChecksum(headers, mode?.trailers ?? false) }
}

interface UploadOptions {
  readonly maxBytes: number
  /** The required checksum algorithm. If the client sends no checksum, the gateway computes this or the default one. */
  readonly algorithm?: ChecksumAlgorithm | undefined
}

/** All encoded bodies are read through this buffer, which is small enough to stay in the CPU cache. */
const encodedBuffer = Buffer.allocUnsafeSlow(256 << 10)

class CheckedBody implements Upload {
  readonly size: number
  readonly mayBeShorter: boolean
  readonly #raw: RawBody
  readonly #expect: Expectations
  readonly #queue = new ChunkList()
  readonly #digests: BodyDigests
  readonly #checksum: RunningChecksum | undefined
  readonly #algorithm: ChecksumAlgorithm | undefined
  #wireBytes = 0
  #bytes = 0
  #ended = false
  #result: { md5: string; checksum: StoredChecksum | undefined } | undefined

  constructor(raw: RawBody, expect: Expectations, options: UploadOptions, algorithm?: ChecksumAlgorithm) {
    this.#raw = raw
    this.#expect = expect
    this.size = expect.size ?? options.maxBytes
    this.mayBeShorter = raw.isPart === true || expect.size === undefined
    this.#algorithm = expect.checksum?.algorithm ?? algorithm
    this.#checksum = this.#algorithm && startChecksum(this.#algorithm)
    this.#digests = new BodyDigests(this.size, expect.sha256 !== undefined)
  }

  async next(): Promise<Uint8Array | undefined> {
    for (;;) {
      const ready = this.#queue.shift()
      if (ready) {
        this.#take(ready)
        return ready
      }
      if (this.#ended) return undefined
      const chunk = await this.#raw.next()
      if (!chunk) {
        this.#ended = true
        this.#checkLength()
        this.#checkDigests(this.#digests.end())
        return undefined
      }
      this.#wireBytes += chunk.byteLength
      if (this.#expect.decoder) this.#expect.decoder.push(chunk, this.#queue)
      else this.#queue.push(chunk)
    }
  }

  /** Several chunks of an encoded body share a buffer. */
  releaseChunk(): void {
    if (this.#queue.bytes === 0) this.#raw.releaseChunk?.()
  }

  get hasArrived(): boolean {
    return this.#queue.bytes === 0 && this.#raw.hasArrived === true
  }

  readInto(buffer: Uint8Array): number {
    if (!this.hasArrived) return 0
    const { decoder } = this.#expect
    const wire = decoder ? encodedBuffer.subarray(0, buffer.length) : buffer
    const wireBytes = this.#raw.readInto?.(wire) ?? 0
    this.#wireBytes += wireBytes
    let length = decoder ? 0 : wireBytes
    decoder?.push(wire.subarray(0, wireBytes), {
      push(part): void {
        copyBytes(part, buffer.subarray(length))
        length += part.length
      },
    })
    if (length > 0) this.#take(buffer.subarray(0, length))
    return length
  }

  #take(chunk: Uint8Array): void {
    this.#bytes += chunk.byteLength
    if (this.#bytes > this.size) {
      if (this.#expect.size === undefined) throw new S3Error('EntityTooLarge', undefined, { MaxSizeAllowed: String(this.size) })
      throw new S3Error('IncompleteBody', 'The request body is longer than its declared length.')
    }
    this.#checksum?.update(chunk)
    this.#digests.update(chunk)
  }

  #checkLength(): void {
    const { decoder, wireSize } = this.#expect
    decoder?.end()
    if (!this.mayBeShorter && ((wireSize !== undefined && this.#wireBytes !== wireSize) || this.#bytes !== this.size))
      throw new S3Error('IncompleteBody')
  }

  #checkDigests({ md5: digest, sha256: computed }: Digested): void {
    const { sha256, md5, checksum } = this.#expect
    if (sha256 !== undefined && computed !== sha256) {
      throw new S3Error('XAmzContentSHA256Mismatch', undefined, {
        ClientComputedContentSHA256: sha256,
        S3ComputedContentSHA256: computed ?? '',
      })
    }
    const calculated = md5 && Buffer.from(digest, 'hex').toString('base64')
    if (calculated !== md5) {
      throw new S3Error('BadDigest', 'The Content-MD5 you specified did not match what we received.', {
        ExpectedDigest: md5 ?? '',
        CalculatedDigest: calculated ?? '',
      })
    }
    this.#result = { md5: digest, checksum: this.#checkChecksum(checksum) }
  }

  #checkChecksum(declared: Expectations['checksum']): StoredChecksum | undefined {
    if (!this.#algorithm || !this.#checksum) return undefined
    const value = this.#checksum.digest()
    if (declared) {
      const name = checksumHeader(declared.algorithm)
      const given = declared.trailer ? this.#expect.decoder?.trailers.get(name) : declared.value
      if (given === undefined) throw new S3Error('InvalidRequest', `The trailer ${name} was declared in x-amz-trailer but was not sent.`)
      if (!isChecksumValue(declared.algorithm, given)) throw new S3Error('InvalidRequest', `Value for ${name} trailing header is invalid.`)
      if (given !== value) throw new S3Error('BadDigest', `The ${declared.algorithm} you specified did not match the calculated checksum.`)
    }
    return { algorithm: this.#algorithm, type: 'FULL_OBJECT', value }
  }

  digest(): { md5: string; checksum: StoredChecksum | undefined } {
    if (!this.#result) throw new S3Error('InternalError')
    return this.#result
  }
}

/** Opens a body as object data. @throws S3Error. */
export function openUpload(
  raw: RawBody,
  headers: ReadonlyMap<string, string>,
  verified: VerifiedSignature,
  options: UploadOptions,
): Upload {
  const expect = expectationsOf(headers, verified)
  if ((expect.size ?? 0) > options.maxBytes) {
    throw new S3Error('EntityTooLarge', undefined, { ProposedSize: String(expect.size), MaxSizeAllowed: String(options.maxBytes) })
  }
  if (options.algorithm && expect.checksum && expect.checksum.algorithm !== options.algorithm) {
    throw checksumMismatch(options.algorithm, expect.checksum.algorithm)
  }
  return new CheckedBody(raw, expect, options, options.algorithm ?? DEFAULT_ALGORITHM)
}

/** Wraps bytes in memory as an upload. */
export function uploadOfBytes(data: Uint8Array): Upload {
  const chunks = data.byteLength > 0 ? [data] : []
  return {
    size: data.byteLength,
    next: async () => chunks.pop(),
    digest: () => ({ md5: createHash('md5').update(data).digest('hex'), checksum: undefined }),
  }
}

/** Reads and verifies a whole request document. @throws S3Error. */
export async function readDocument(
  raw: RawBody,
  headers: ReadonlyMap<string, string>,
  verified: VerifiedSignature,
  maxBytes: number,
): Promise<{ body: Uint8Array; verifiedBy: 'md5' | 'checksum' | 'sha256' | undefined }> {
  // A request without a length, such as CreateBucket, has no body.
  const expect: Expectations =
    headers.has('content-length') || headers.has('transfer-encoding')
      ? expectationsOf(headers, verified)
      : expectationsOf(new Map([...headers, ['content-length', '0']]), verified)
  if ((expect.size ?? 0) > maxBytes) throw new S3Error('MaxMessageLengthExceeded', undefined, { MaxMessageLengthBytes: String(maxBytes) })
  const body = new CheckedBody(raw, expect, { maxBytes })
  const verifiedBy = expect.md5 !== undefined ? 'md5' : expect.checksum ? 'checksum' : expect.sha256 !== undefined ? 'sha256' : undefined
  return { body: await bufferBody(body, body.size, raw), verifiedBy }
}
