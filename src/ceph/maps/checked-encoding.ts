// Map encoding with a round-trip check. A Ceph client aborts if it cannot decode a map, and sends operations to the wrong OSDs if it
// decodes wrong values.
import { equalBytes, isBytes, SepiolaError } from '../../base/mod.ts'
import { type Codec, decode, encode, Reader } from '../encoding/mod.ts'

/** Returns the path of the first field of `meant` that differs in `read`. */
function difference(meant: unknown, read: unknown): string | undefined {
  if (meant === undefined || meant === read) return undefined
  if (typeof meant !== 'object' || typeof read !== 'object' || !meant || !read) return ''
  if (isBytes(meant)) return equalBytes(meant, read as Uint8Array) ? undefined : ''
  for (const [key, value] of Object.entries(meant)) {
    const below = difference(value, (read as Record<string, unknown>)[key])
    if (below !== undefined) return `.${key}${below}`
  }
  return undefined
}

/** @throws SepiolaError if the bytes do not decode to `value`. */
export function encodeChecked<In>(name: string, codec: Codec<unknown, In>, value: NoInfer<In>): Uint8Array {
  const bytes = encode(codec, value)
  const reader = new Reader(bytes)
  const path = difference(value, codec.read(reader))
  if (path !== undefined || reader.left > 0)
    throw new SepiolaError('ERANGE', `internal error: ${name}${path ?? ''} cannot be represented in Ceph's encoding`)
  return bytes
}

/** Returns the canonical form of a value that has several spellings, such as an address or a UUID. */
export const canonical = <T>(codec: Codec<T>, value: T): T => decode(codec, encode(codec, value))
