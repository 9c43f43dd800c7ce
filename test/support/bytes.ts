// Generated data for tests.

/** Returns an array with a computed value for each byte. `Uint8Array.from` with a function is many times slower. */
export function bytesFrom(length: number, byteAt: (index: number) => number): Uint8Array<ArrayBuffer> {
  const bytes = new Uint8Array(length)
  for (let i = 0; i < length; i++) bytes[i] = byteAt(i)
  return bytes
}

/** Returns data in which every 8 bytes hold `id` and their offset, so that stale, misplaced or foreign bytes never pass for it. */
export function stamped(id: number, length: number): Buffer<ArrayBuffer> {
  const words = new Uint32Array(2 * Math.ceil(length / 8))
  for (let at = 0; at < words.length; at += 2) {
    words[at] = id
    words[at + 1] = at
  }
  return Buffer.from(words.buffer, 0, length)
}
