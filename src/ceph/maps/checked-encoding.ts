// Reads a map back before anybody gets it. A client of Ceph that cannot decode a map aborts its process, and one that decodes other numbers
// than were meant sends its operations to the wrong OSDs.
import { equalBytes, isBytes, SepiolaError } from '../../base/mod.ts'
import { type Codec, decode, encode, Reader } from '../encoding/mod.ts'

/** The path of the first field of `meant` that `read` has otherwise. */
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

/** @throws SepiolaError where the bytes would not say what `value` says. */
export function encodeChecked<In>(name: string, codec: Codec<unknown, In>, value: NoInfer<In>): Uint8Array {
  const bytes = encode(codec, value)
  const reader = new Reader(bytes)
  const path = difference(value, codec.read(reader))
  if (path !== undefined || reader.left > 0) throw new SepiolaError('ERANGE', `${name}${path ?? ''} cannot be written in Ceph's form`)
  return bytes
}

/** The one spelling that the encoding has for a value with several: an address, a UUID. */
export const canonical = <T>(codec: Codec<T>, value: T): T => decode(codec, encode(codec, value))
