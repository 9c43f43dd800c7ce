// Stored values in Ceph's encoding. A value that cannot be decoded is reported as corrupt, with its location.
import { BadEncoding, type Codec, encode, Reader, str, u64 } from '../../ceph/encoding/mod.ts'
import { RadosError } from '../../librados/types.ts'

export function corrupt(what: string, why: string): never {
  throw new RadosError('EIO', `${what} is corrupt: ${why}`)
}

/** @throws RadosError EIO, naming `what`, if the value cannot be decoded or has trailing bytes. */
export function decodeStored<T>(codec: Pick<Codec<T>, 'read'>, bytes: Uint8Array, what: string): T {
  const reader = new Reader(bytes)
  try {
    const value = codec.read(reader)
    return reader.left > 0 ? corrupt(what, `${reader.left} unexpected trailing bytes`) : value
  } catch (error) {
    if (error instanceof BadEncoding) corrupt(what, error.message)
    throw error
  }
}

export const encodeU64 = (n: number): Uint8Array => encode(u64, n)
export const encodeString = (text: string): Uint8Array => encode(str, text)
