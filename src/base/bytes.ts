// Helpers for Uint8Array and lists of chunks. Payloads stay as lists, and are joined only where a consumer needs contiguous bytes.
export type Chunks = readonly Uint8Array[]

export const EMPTY_BYTES = new Uint8Array(0)
const encoder = new TextEncoder()
const decoder = new TextDecoder()
/** V8 keeps arrays up to this length on its heap. TextEncoder always allocates outside it, which takes several times longer. */
const ON_HEAP_BYTES = 64

export function utf8(text: string): Uint8Array {
  if (text.length > ON_HEAP_BYTES) return encoder.encode(text)
  const bytes = new Uint8Array(text.length)
  for (let at = 0; at < text.length; at++) {
    const code = text.charCodeAt(at)
    if (code > 127) return encoder.encode(text)
    bytes[at] = code
  }
  return bytes
}
export const fromUtf8 = (bytes: Uint8Array): string => decoder.decode(bytes)

/**
 * Copies bytes that will be kept for long. Bytes that were received, read or encoded are usually a view of a shared buffer of up to 256 KiB,
 * and a view keeps its whole buffer alive. Unlike `slice`, this copies a Buffer too.
 */
export const ownCopy = (bytes: Uint8Array | null | undefined): Uint8Array => (bytes?.length ? new Uint8Array(bytes) : EMPTY_BYTES)

export function chunksLength(chunks: Chunks): number {
  let total = 0
  for (const chunk of chunks) total += chunk.byteLength
  return total
}

/** Concatenates chunks. A single chunk is returned without copying. */
export function joinChunks(chunks: Chunks): Uint8Array {
  if (chunks.length === 1) return chunks[0] as Uint8Array
  const joined = new Uint8Array(chunksLength(chunks))
  copyChunks(chunks, joined)
  return joined
}

/** Copies chunks back to back into a buffer. @returns the position after them. */
export function copyChunks(chunks: Chunks, into: Uint8Array, from = 0): number {
  let at = from
  for (const chunk of chunks) {
    into.set(chunk, at)
    at += chunk.byteLength
  }
  return at
}

/** Returns the range [offset, offset+length) of a chunk list as views, without copying. */
export function sliceChunks(chunks: Chunks, offset: number, length: number): Uint8Array[] {
  const out: Uint8Array[] = []
  let skip = offset
  let left = length
  for (const chunk of chunks) {
    if (left === 0) break
    if (skip >= chunk.byteLength) {
      skip -= chunk.byteLength
      continue
    }
    const take = Math.min(left, chunk.byteLength - skip)
    out.push(chunk.subarray(skip, skip + take))
    skip = 0
    left -= take
  }
  return out
}

/** Compares lexicographically by byte, which is the order of all keys. */
export function compareBytes(a: Uint8Array, b: Uint8Array): number {
  const shared = Math.min(a.length, b.length)
  for (let i = 0; i < shared; i++) {
    const d = (a[i] as number) - (b[i] as number)
    if (d !== 0) return d
  }
  return a.length - b.length
}

export const equalBytes = (a: Uint8Array, b: Uint8Array): boolean => a.length === b.length && compareBytes(a, b) === 0
