// Mutations of binary records: extreme numbers in place of lengths and offsets, and bytes that are flipped, missing or repeated.
import type { Draw } from '../engine/draw.ts'

// biome-ignore format: a table
export const EXTREMES = [
  0n, 1n, 2n, 3n, 8n, 64n, 127n, 128n, 255n, 256n, 4095n, 4096n, 65_535n, 65_536n, 1n << 20n, 1n << 24n, 1n << 28n, (1n << 31n) - 1n, 1n << 31n, (1n << 32n) - 1n,
  1n << 32n, 1n << 40n, (1n << 53n) - 1n, 1n << 53n, (1n << 63n) - 1n, 1n << 63n, -2n, -1n, -1n,
]

function mutateOnce(draw: Draw, bytes: Buffer, isBigEndian: boolean): Buffer {
  const at = draw.below(bytes.length)
  const span = 1 + draw.below(draw.pick([4, 32]))
  const spliced = (removed: number, added: Buffer): Buffer => Buffer.concat([bytes.subarray(0, at), added, bytes.subarray(at + removed)])
  const extreme = (): Buffer => {
    const number = Buffer.alloc(8)
    number.writeBigUInt64LE(BigInt.asUintN(64, draw.pick(EXTREMES)))
    const field = number.subarray(0, Math.min(draw.pick([1, 2, 4, 4, 4, 8]), bytes.length - at))
    return spliced(field.length, isBigEndian ? field.reverse() : field)
  }
  const flip = (): Buffer => spliced(1, Buffer.of((bytes[at] ?? 0) ^ (1 << draw.below(8))))
  const resize = (): Buffer =>
    draw.oneOf(
      () => spliced(span, Buffer.alloc(0)),
      () => spliced(0, draw.bytes(span)),
      () => spliced(0, Buffer.concat(Array(draw.pick([1, 2, 100])).fill(bytes.subarray(at, at + span)))),
      () => bytes.subarray(0, at),
    )
  return draw.oneOf(extreme, extreme, extreme, flip, flip, resize)
}

export const mutateBytes = (draw: Draw, bytes: Uint8Array, { isBigEndian = false } = {}): Buffer =>
  draw.repeatedly<Buffer>(Buffer.from(bytes), (current) => mutateOnce(draw, current, isBigEndian))
