// Encryption of object data with AES-256 in counter mode. The ciphertext is as long as the plaintext, so sizes, ranges and stripes do not
// change. Each PUT or part derives its own key from its unique tag, so no key stream is ever reused.

import { createCipheriv, createHmac } from 'node:crypto'
import type { pb } from '../../../../../proto/mod.ts'
import { allocateRounded, copyBytes, discardBuffer, markExclusive, POOLED_BYTES_MIN } from '../../../../base/mod.ts'
import type { OpenedObject } from '../heads.ts'
import type { Piece } from '../layout.ts'
import { partAt, startOfPart } from '../stripes/offsets.ts'

const BLOCK = 16
/** A cipher allocates its output. The allocator reuses buffers of this size, whereas it maps new pages for each large buffer. */
const STEP_BYTES = 64 << 10

/** An object's encryption key, and the encryption record for its head. */
export interface ObjectCrypt {
  readonly key: Uint8Array
  readonly record: pb.RgwCrypt.$Properties
}

/**
 * Returns a function that encrypts or decrypts the data of a tag chunk by chunk, starting at `offset`. The result is in `into`, which may
 * be the chunk itself, or else in a buffer that the caller may release.
 */
export function keyStream(objectKey: Uint8Array, tag: string, offset = 0): (chunk: Uint8Array, into?: Uint8Array) => Uint8Array {
  const key = createHmac('sha256', objectKey).update(`data ${tag}`).digest()
  const counter = Buffer.alloc(BLOCK)
  counter.writeBigUInt64BE(BigInt(Math.floor(offset / BLOCK)), 8)
  const cipher = createCipheriv('aes-256-ctr', key, counter)
  cipher.update(Buffer.alloc(offset % BLOCK))
  return (chunk, into) => {
    if (!into && chunk.length < POOLED_BYTES_MIN) return cipher.update(chunk)
    const result = into ?? markExclusive(allocateRounded(chunk.length))
    for (let at = 0; at < chunk.length; at += STEP_BYTES) {
      const output = cipher.update(chunk.subarray(at, at + STEP_BYTES))
      copyBytes(output, result.subarray(at))
      discardBuffer(output)
    }
    return result
  }
}

/** A range of an object's bytes that has its own key stream. */
interface Run {
  readonly size: number
  readonly tag: string
}
const runsOf = ({ head, parts }: OpenedObject): readonly Piece[] => (head.parts === 0 ? [{ size: head.size, tag: head.tag }] : parts)
export const runsOfPieces = (pieces: readonly Piece[]): Run[] => pieces.map(({ size, tag }) => ({ size: size ?? 0, tag: tag ?? '' }))

/** Decrypts an object's bytes, which start at `from`. @param used called with each encrypted chunk once it is no longer needed. */
export async function* decrypted(
  chunks: AsyncIterable<Uint8Array>,
  object: OpenedObject | readonly Run[],
  from: number,
  objectKey: Uint8Array,
  used?: (chunk: Uint8Array) => void,
): AsyncGenerator<Uint8Array> {
  const runs: readonly Piece[] = 'head' in object ? runsOf(object) : object
  let run = partAt(runs, from)
  let before = startOfPart(runs, run)
  let at = from
  const sizeOf = (index: number): number => (runs[index] ? (runs[index].size ?? 0) : Number.POSITIVE_INFINITY)
  let decrypt: ((chunk: Uint8Array) => Uint8Array) | undefined
  for await (const chunk of chunks) {
    const plain: Uint8Array[] = []
    for (let done = 0; done < chunk.byteLength; ) {
      while (at >= before + sizeOf(run)) {
        before += sizeOf(run++)
        decrypt = undefined
      }
      decrypt ??= keyStream(objectKey, runs[run]?.tag ?? '', at - before)
      const part = chunk.subarray(done, done + before + sizeOf(run) - at)
      plain.push(decrypt(part))
      done += part.byteLength
      at += part.byteLength
    }
    used?.(chunk)
    while (plain.length > 0) yield plain.shift() as Uint8Array
  }
}
