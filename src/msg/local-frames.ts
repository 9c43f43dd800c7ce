// The frame encoder for local connections, which keep the chunks that they are given. The frames have no checksum of header and data,
// because they never leave the process's memory.
import { allocateBytes, allocateForDisk, chunksLength, copyChunks, isInSlot, takeExclusive } from '../base/mod.ts'
import { BadFrame, LARGE_BYTES, type OutFrame, PREAMBLE_BYTES, writePreamble } from './frame.ts'

/**
 * Returns a frame's large data in a buffer that the receiver may own. Exclusive data that its sender was going to release is moved, a
 * slot is shared until the reply, and any other data is copied.
 */
function dataForReceiver({ message: { data, dataBytes }, sent }: OutFrame): Uint8Array {
  const [only] = data
  if (only?.byteLength === dataBytes && (isInSlot(only) || (sent && takeExclusive(only)))) return only
  const copy = allocateForDisk(dataBytes)
  copyChunks(data, copy)
  sent?.()
  return copy
}

/**
 * Encodes frames into chunks that the sender no longer refers to. Each frame's large data is a chunk of its own.
 * @throws BadFrame in the cases in which the receiver of a socket would find a wrong checksum.
 */
export function encodeLocalFrames(frames: readonly OutFrame[], ack: number): Uint8Array[] {
  let length = 0
  for (const { message } of frames)
    length += PREAMBLE_BYTES + message.header.byteLength + (message.dataBytes > LARGE_BYTES ? 0 : message.dataBytes)
  const bytes = allocateBytes(length)
  const view = new DataView(bytes.buffer, bytes.byteOffset, length)
  const chunks: Uint8Array[] = []
  let at = 0
  let start = 0
  for (const frame of frames) {
    const { header, data, dataBytes } = frame.message
    if (chunksLength(data) !== dataBytes) throw new BadFrame('its data was released before it was sent')
    writePreamble(view, at, frame, ack, 0n)
    bytes.set(header, at + PREAMBLE_BYTES)
    at += PREAMBLE_BYTES + header.byteLength
    if (dataBytes > LARGE_BYTES) {
      chunks.push(bytes.subarray(start, at), dataForReceiver(frame))
      start = at
      continue
    }
    at = copyChunks(data, bytes, at)
    frame.sent?.()
  }
  if (at > start) chunks.push(start === 0 ? bytes : bytes.subarray(start))
  return chunks
}
