// The data of the objects. Every 16 bytes name their content and their offset, so any sector of the disk shows whose data it holds.

const MAGIC = 0x5e91_01a5
export const RECORD_BYTES = 16

export interface Content {
  readonly id: number
  /** A multiple of `RECORD_BYTES`. */
  readonly size: number
}

export function bytesOf({ id, size }: Content): Buffer {
  const words = new Uint32Array(size / 4)
  for (let at = 0; at < words.length; at += 4) {
    words[at] = MAGIC
    words[at + 1] = id
    words[at + 2] = at
    words[at + 3] = Math.imul(id + at, 0x9e37_79b1)
  }
  return Buffer.from(words.buffer)
}

/** Returns the ID of the content that begins with these bytes, or that this sector belongs to. */
export function idOf(bytes: Uint8Array): number | undefined {
  const view = new DataView(bytes.buffer, bytes.byteOffset, bytes.length)
  return bytes.length >= RECORD_BYTES && view.getUint32(0, true) === MAGIC ? view.getUint32(4, true) : undefined
}
