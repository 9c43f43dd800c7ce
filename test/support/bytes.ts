// Generated data for tests.

/** Returns an array with a computed value for each byte. `Uint8Array.from` with a function is many times slower. */
export function bytesFrom(length: number, byteAt: (index: number) => number): Uint8Array<ArrayBuffer> {
  const bytes = new Uint8Array(length)
  for (let i = 0; i < length; i++) bytes[i] = byteAt(i)
  return bytes
}
