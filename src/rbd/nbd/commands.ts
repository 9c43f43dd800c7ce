// The rules of the NBD transmission phase, without I/O: request validation, error mapping and extent encoding.
import { SepiolaError } from '../../base/mod.ts'
import type { BlockDevice, BlockExtent } from '../types.ts'
import { command, commandFlag, type NbdError, nbdError } from './protocol.ts'
import type { RequestHeader } from './requests.ts'

export interface NegotiatedFeatures {
  readonly structured: boolean
  /** base:allocation was selected for this export. */
  readonly blockStatus: boolean
}

const { FUA, NO_HOLE, DF, REQ_ONE, FAST_ZERO } = commandFlag
/** The flags that each command allows, in addition to FUA, which is always allowed. */
const flagsOf: ReadonlyMap<number, number> = new Map([
  [command.READ, DF],
  [command.WRITE, 0],
  [command.FLUSH, 0],
  [command.TRIM, 0],
  [command.CACHE, 0],
  [command.WRITE_ZEROES, NO_HOLE | FAST_ZERO],
  [command.BLOCK_STATUS, REQ_ONE],
])
const changes: ReadonlySet<number> = new Set([command.WRITE, command.TRIM, command.WRITE_ZEROES])

export interface Refusal {
  readonly error: NbdError
  readonly message: string
}
const refuse = (error: NbdError, message: string): Refusal => ({ error, message })

/** Validates a request, and returns the error if it is invalid. The device size is read each time, so a resize takes effect immediately. */
export function refusal(
  { type, flags, offset, length, tooLong }: RequestHeader,
  device: Pick<BlockDevice, 'size' | 'readOnly' | 'blockSizes'>,
  { structured, blockStatus }: NegotiatedFeatures,
  requestBytesMax: number,
): Refusal | undefined {
  const allowed = flagsOf.get(type)
  if (allowed === undefined) return refuse(nbdError.EINVAL, `unknown NBD command ${type}`)
  const valid = FUA | (structured ? allowed : allowed & ~DF)
  if ((flags & ~valid) !== 0) return refuse(nbdError.EINVAL, `the flags ${flags} are not valid for NBD command ${type}`)
  if (type === command.FLUSH) {
    return offset === 0 && length === 0 ? undefined : refuse(nbdError.EINVAL, 'the offset and length of a flush must be 0')
  }
  if (changes.has(type) && device.readOnly) return refuse(nbdError.EPERM, 'this export is read-only')
  if (tooLong || ((type === command.READ || type === command.WRITE) && length > requestBytesMax))
    return refuse(nbdError.EINVAL, `the request exceeds the maximum size of ${requestBytesMax} bytes`)
  if (type === command.BLOCK_STATUS && (!blockStatus || length === 0))
    return refuse(
      nbdError.EINVAL,
      blockStatus
        ? 'the length of a block status request must not be 0'
        : 'cannot report the block status: the client did not select a metadata context during the handshake',
    )
  if (offset + length > device.size) {
    const write = type === command.WRITE || type === command.WRITE_ZEROES
    return refuse(write ? nbdError.ENOSPC : nbdError.EINVAL, `the request extends beyond the end of the export (${device.size} bytes)`)
  }
  const { minimum } = device.blockSizes
  if (minimum > 1 && (offset % minimum !== 0 || length % minimum !== 0))
    return refuse(nbdError.EINVAL, `the request is not aligned to the block size of ${minimum} bytes`)
  // With NO_HOLE the zeros are written out, which is no faster than a normal write.
  if (type === command.WRITE_ZEROES && (flags & FAST_ZERO) !== 0 && (flags & NO_HOLE) !== 0)
    return refuse(nbdError.ENOTSUP, 'FAST_ZERO is not supported together with NO_HOLE')
  return undefined
}

const errors: Readonly<Partial<Record<SepiolaError['code'], NbdError>>> = {
  EPERM: nbdError.EPERM,
  EACCES: nbdError.EPERM,
  EROFS: nbdError.EPERM,
  ENOMEM: nbdError.ENOMEM,
  EINVAL: nbdError.EINVAL,
  ERANGE: nbdError.EINVAL,
  ENOSPC: nbdError.ENOSPC,
  EDQUOT: nbdError.ENOSPC,
  EFBIG: nbdError.ENOSPC,
  ESHUTDOWN: nbdError.ESHUTDOWN,
}
/** Maps a device error to one of NBD's error codes. */
export function nbdErrorOf(error: unknown): Refusal {
  if (!(error instanceof SepiolaError))
    return refuse(nbdError.EIO, 'the NBD server failed to access the image because of an internal error')
  return refuse(errors[error.code] ?? nbdError.EIO, `${error.code}: ${error.message}`)
}

export interface Run {
  readonly at: number
  readonly length: number
  readonly zero: boolean
}
/** The granularity of zero detection. Shorter holes are not worth a separate chunk. */
export const HOLE_GRAIN_BYTES = 32 << 10
const zeros = Buffer.alloc(HOLE_GRAIN_BYTES)
const isZero = (bytes: Uint8Array): boolean =>
  bytes[0] === 0 && bytes[bytes.byteLength - 1] === 0 && zeros.compare(bytes, 0, bytes.byteLength, 0, bytes.byteLength) === 0

/** Splits read data into alternating runs of data and zeros. */
export function runsOf(data: Uint8Array): Run[] {
  const runs: { at: number; length: number; zero: boolean }[] = []
  for (let at = 0; at < data.byteLength; at += HOLE_GRAIN_BYTES) {
    const piece = data.subarray(at, at + HOLE_GRAIN_BYTES)
    const zero = isZero(piece)
    const last = runs.at(-1)
    if (last && last.zero === zero) last.length += piece.byteLength
    else runs.push({ at, length: piece.byteLength, zero })
  }
  return runs
}

const DESCRIPTOR_BYTES_MAX = 2 ** 32 - 1
/**
 * Merges adjacent extents of the same kind into at most `count` descriptors, each within the 32-bit length field. The client requests the
 * rest separately.
 */
export function descriptors(extents: readonly BlockExtent[], count: number, minimum: number): Omit<BlockExtent, 'offset'>[] {
  const longest = DESCRIPTOR_BYTES_MAX - (DESCRIPTOR_BYTES_MAX % Math.max(minimum, 512))
  const joined: { length: number; allocated: boolean }[] = []
  for (const { length, allocated } of extents) {
    const last = joined.at(-1)
    if (last && last.allocated === allocated && last.length + length <= longest) last.length += length
    else if (joined.length === count) break
    else joined.push({ length, allocated })
  }
  return joined
}
