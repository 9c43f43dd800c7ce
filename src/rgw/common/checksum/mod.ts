// S3 object checksums: computes them on streamed data, and combines the checksums of parts.
import { createHash, type Hash } from 'node:crypto'
import { crc32 as zlibCrc32 } from 'node:zlib'
import { crc32c, crc64nvme, createXxh64, Xxh3 } from '../../../base/mod.ts'
import { S3Error } from '../errors.ts'
import { CRC32, CRC32C, CRC64NVME, type CrcShape, combineCrcs } from './combine.ts'

export const checksumAlgorithms = [
  'CRC32',
  'CRC32C',
  'CRC64NVME',
  'SHA1',
  'SHA256',
  'SHA512',
  'MD5',
  'XXHASH64',
  'XXHASH3',
  'XXHASH128',
] as const
export type ChecksumAlgorithm = (typeof checksumAlgorithms)[number]
/** As in AWS, data that arrives without a checksum gets this one. */
export const DEFAULT_ALGORITHM = 'CRC64NVME'
export type ChecksumType = 'FULL_OBJECT' | 'COMPOSITE'

const lengths: Record<ChecksumAlgorithm, number> = {
  CRC32: 4,
  CRC32C: 4,
  CRC64NVME: 8,
  SHA1: 20,
  SHA256: 32,
  SHA512: 64,
  MD5: 16,
  XXHASH64: 8,
  XXHASH3: 8,
  XXHASH128: 16,
}

export const parseAlgorithm = (name: string): ChecksumAlgorithm | undefined => checksumAlgorithms.find((a) => a === name.toUpperCase())
/** Returns the algorithm that x-amz-checksum-algorithm requests. @throws S3Error InvalidRequest. */
export function wantedAlgorithm(headers: ReadonlyMap<string, string>): ChecksumAlgorithm | undefined {
  const name = headers.get('x-amz-checksum-algorithm')
  const algorithm = name === undefined ? undefined : parseAlgorithm(name)
  if (name === undefined || algorithm) return algorithm
  throw new S3Error(
    'InvalidRequest',
    `Checksum algorithm provided is unsupported. Please try again with any of the valid types: [${checksumAlgorithms.join(', ')}]`,
  )
}
const headerNames = Object.fromEntries(checksumAlgorithms.map((name) => [name, `x-amz-checksum-${name.toLowerCase()}`]))
export const checksumHeader = (algorithm: ChecksumAlgorithm): string => headerNames[algorithm] as string
/** Returns the name of the algorithm's element in S3's XML documents. */
export const checksumElement = (algorithm: ChecksumAlgorithm): string => `Checksum${algorithm}`

/** Whether a value is Base64 of the right length for the algorithm. */
export function isChecksumValue(algorithm: ChecksumAlgorithm, value: string): boolean {
  const bytes = Buffer.from(value, 'base64')
  return bytes.byteLength === lengths[algorithm] && bytes.toString('base64') === value
}

export interface RunningChecksum {
  update(data: Uint8Array): void
  /** Finishes the computation and returns the checksum in Base64. */
  digest(): string
}

const scratch = Buffer.alloc(8)
const big = (value: bigint, length: number): string => {
  scratch.writeBigUInt64BE(value)
  return scratch.toString('base64', 8 - length)
}

class Crc32Sum implements RunningChecksum {
  readonly #step: (data: Uint8Array, previous: number) => number
  #value = 0
  constructor(step: (data: Uint8Array, previous: number) => number) {
    this.#step = step
  }
  update(data: Uint8Array): void {
    this.#value = this.#step(data, this.#value)
  }
  digest(): string {
    return big(BigInt(this.#value), 4)
  }
}
class Crc64Sum implements RunningChecksum {
  #value = 0n
  update(data: Uint8Array): void {
    this.#value = crc64nvme(data, this.#value)
  }
  digest(): string {
    return big(this.#value, 8)
  }
}
class HashSum implements RunningChecksum {
  readonly #hash: Hash
  constructor(name: 'sha1' | 'sha256' | 'sha512' | 'md5') {
    this.#hash = createHash(name)
  }
  update(data: Uint8Array): void {
    this.#hash.update(data)
  }
  digest(): string {
    return this.#hash.digest('base64')
  }
}

export function startChecksum(algorithm: ChecksumAlgorithm): RunningChecksum {
  switch (algorithm) {
    case 'CRC32':
      return new Crc32Sum((data, previous) => zlibCrc32(data, previous))
    case 'CRC32C':
      return new Crc32Sum(crc32c)
    case 'CRC64NVME':
      return new Crc64Sum()
    case 'SHA1':
      return new HashSum('sha1')
    case 'SHA256':
      return new HashSum('sha256')
    case 'SHA512':
      return new HashSum('sha512')
    case 'MD5':
      return new HashSum('md5')
    case 'XXHASH64': {
      const sum = createXxh64()
      return { update: (data) => sum.update(data), digest: () => big(sum.digest(), 8) }
    }
    case 'XXHASH3':
    case 'XXHASH128': {
      const sum = new Xxh3(algorithm === 'XXHASH3' ? 64 : 128)
      return { update: (data) => sum.update(data), digest: () => sum.digest().toString('base64') }
    }
  }
}

const shapes: Partial<Record<ChecksumAlgorithm, CrcShape>> = { CRC32, CRC32C, CRC64NVME }

/** Returns the type that S3 uses if the client specifies only an algorithm. */
export const defaultChecksumType = (algorithm: ChecksumAlgorithm): ChecksumType => (algorithm === 'CRC64NVME' ? 'FULL_OBJECT' : 'COMPOSITE')
export const supportsType = (algorithm: ChecksumAlgorithm, type: ChecksumType): boolean =>
  type === 'FULL_OBJECT' ? shapes[algorithm] !== undefined : algorithm !== 'CRC64NVME'

/** The checksum of an object from those of its parts (base64), in order. */
export function combineChecksums(
  algorithm: ChecksumAlgorithm,
  type: ChecksumType,
  parts: readonly { readonly value: string; readonly size: number }[],
): string {
  const shape = shapes[algorithm]
  if (type === 'FULL_OBJECT' && shape) {
    const pieces = parts.map(({ value, size }) => ({ crc: BigInt(`0x${Buffer.from(value, 'base64').toString('hex')}`), size }))
    return big(combineCrcs(shape, pieces), lengths[algorithm])
  }
  const sum = startChecksum(algorithm)
  for (const { value } of parts) sum.update(Buffer.from(value, 'base64'))
  return `${sum.digest()}-${parts.length}`
}

/** The error for a checksum whose algorithm differs from that of its upload. */
export const checksumMismatch = (expected: ChecksumAlgorithm, given: ChecksumAlgorithm): S3Error =>
  new S3Error(
    'InvalidRequest',
    `Checksum Type mismatch occurred, expected checksum Type: ${expected.toLowerCase()}, actual checksum Type: ${given.toLowerCase()}`,
  )
