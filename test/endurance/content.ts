// Content that is derived from a name, so that a check needs no copy of what was written.
import { createCipheriv, createHash } from 'node:crypto'

/** Returns bytes that differ for each name and do not compress. */
export function contentOf(name: string, length: number): Buffer {
  const seed = createHash('sha256').update(name).digest()
  return createCipheriv('aes-128-ctr', seed.subarray(0, 16), seed.subarray(16)).update(Buffer.alloc(length))
}

export const md5 = (bytes: Buffer | string): string => createHash('md5').update(bytes).digest('hex')
