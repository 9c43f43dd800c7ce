// Framing in crc mode. A frame is the preamble, the head and its checksum. If there are further segments, they follow with a late status
// and their checksums.
import { type Chunks, chunksLength, crc32c, EMPTY_BYTES, joinChunks } from '../../base/mod.ts'
import { LargeData } from '../../msg/mod.ts'
import { BadEncoding, Reader, type Writer } from '../encoding/mod.ts'
import {
  COMPLETE,
  type Frame,
  type FrameInput,
  type Framing,
  isComplete,
  LARGE_BYTES,
  PREAMBLE_BYTES,
  type Preamble,
  readPreamble,
  writePreamble,
} from './frames.ts'

const EPILOGUE_BYTES = 13
/** Data up to this size is copied into the send buffer, which is cheaper than passing more buffers to the system call. */
const GATHER_BYTES = 32 << 10

const segmentSum = (bytes: Uint8Array): number => ~crc32c(bytes) >>> 0
/** @param crc the CRC of the segment, if it is already known. */
function check(segment: Uint8Array, sum: number, crc?: number): void {
  if (segment.length > 0 && ~(crc ?? crc32c(segment)) >>> 0 !== sum) throw new BadEncoding('checksum mismatch in a frame segment')
}

/** @param large the frame's data, if it was read separately. */
function readSegments(preamble: Preamble, reader: Reader, large?: LargeFrame): Frame | undefined {
  const { tag } = preamble
  const head = reader.raw(preamble.head)
  if (head.length > 0) check(head, reader.u32())
  if (preamble.segments === 1) return { tag, head, front: EMPTY_BYTES, data: EMPTY_BYTES }
  const front = reader.raw(preamble.front)
  const middle = preamble.middle === 0 ? undefined : reader.raw(preamble.middle)
  const data = large?.whole ?? (preamble.data === 0 ? EMPTY_BYTES : reader.raw(preamble.data))
  if (!isComplete(reader.u8())) return undefined
  check(front, reader.u32())
  check(middle ?? EMPTY_BYTES, reader.u32())
  check(data, reader.u32(), large?.crc)
  return { tag, head, front, middle, data, sums: large?.coming.isSummed ? large.coming.sums : undefined }
}

/** The state of a frame with a large data segment, after the preceding segments have arrived. */
interface LargeFrame {
  readonly before: Uint8Array
  readonly coming: LargeData
  crc: number
  whole: Uint8Array | undefined
}

export class CrcMode implements Framing {
  /** The preamble of a partly received frame. */
  #preamble: Preamble | undefined
  #large: LargeFrame | undefined
  readonly #withSums: boolean

  /** `withSums` also computes the piece checksums of large data, which only a daemon that stores the data needs. */
  constructor({ withSums = true } = {}) {
    this.#withSums = withSums
  }

  read(input: FrameInput, bytesMax: number): Frame | undefined {
    for (;;) {
      if (!this.#preamble) {
        const bytes = input.take(PREAMBLE_BYTES)
        if (!bytes) return undefined
        this.#preamble = readPreamble(bytes, bytesMax)
      }
      const { segments, head, front, middle, data } = this.#preamble
      const beforeData = (head > 0 ? head + 4 : 0) + front + middle
      const body =
        data > LARGE_BYTES ? this.#takeAround(input, beforeData, data) : input.take(beforeData + data + (segments > 1 ? EPILOGUE_BYTES : 0))
      if (!body) return undefined
      const frame = readSegments(this.#preamble, new Reader(body), this.#large)
      this.#preamble = this.#large = undefined
      if (frame) return frame
    }
  }
  /** Returns the frame without its large data segment, once the whole frame has arrived. */
  #takeAround(input: FrameInput, beforeData: number, dataBytes: number): Uint8Array | undefined {
    if (!this.#large) {
      const before = input.take(beforeData)
      if (!before) return undefined
      this.#large = { before, coming: new LargeData(dataBytes, this.#withSums), crc: 0, whole: undefined }
    }
    const large = this.#large
    large.whole = large.coming.read(input, (part) => {
      large.crc = crc32c(part, large.crc)
    })
    const epilogue = large.whole && input.take(EPILOGUE_BYTES)
    return epilogue && joinChunks([large.before, epilogue])
  }

  write(frames: readonly Frame<Chunks>[], buffer: Writer): Chunks {
    const chunks: Uint8Array[] = []
    let start = 0
    for (const frame of frames) {
      const segments = writePreamble(buffer, frame, chunksLength(frame.data))
      if (frame.head.length > 0) buffer.raw(frame.head).u32(segmentSum(frame.head))
      if (segments === 1) continue
      buffer.raw(frame.front)
      if (frame.middle) buffer.raw(frame.middle)
      let dataSum = 0
      for (const piece of frame.data) {
        dataSum = crc32c(piece, dataSum)
        if (piece.length <= GATHER_BYTES) buffer.raw(piece)
        else {
          if (buffer.length > start) chunks.push(buffer.finish(start))
          chunks.push(piece)
          start = buffer.length
        }
      }
      buffer.u8(COMPLETE).u32(segmentSum(frame.front))
      buffer.u32(segments > 2 ? segmentSum(frame.middle ?? EMPTY_BYTES) : 0).u32(segments > 3 ? ~dataSum : 0)
    }
    chunks.push(buffer.finish(start))
    return chunks
  }
}
