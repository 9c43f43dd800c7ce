// `node:buffer` for a worker: the `buffer` package, extended with base64url, `utf8Slice` and Uint8Array arguments.
import { Buffer as Packaged } from 'buffer/index.js'

export const Buffer = Packaged as unknown as BufferConstructor

type Bytes = InstanceType<BufferConstructor>
const { from } = Packaged
const { toString: textOf, copy } = Packaged.prototype as unknown as Bytes
const lenient = new TextDecoder('utf-8', { ignoreBOM: true })
const strict = new TextDecoder('utf-8', { fatal: true })

/** The same memory, as a Buffer. */
export const asBuffer = (bytes: Uint8Array): Buffer => Buffer.from(bytes.buffer, bytes.byteOffset, bytes.byteLength)

Object.assign(Packaged, {
  // The package's base64 decoder accepts both alphabets.
  from: (value: unknown, second?: unknown, length?: number): unknown =>
    Reflect.apply(from, Packaged, [value, second === 'base64url' ? 'base64' : second, length]),
})

Object.assign(Packaged.prototype, {
  toString(this: Bytes, encoding?: BufferEncoding, start?: number, end?: number): string {
    if (encoding !== 'base64url') return textOf.call(this, encoding, start, end)
    return textOf.call(this, 'base64', start, end).replaceAll('+', '-').replaceAll('/', '_').replaceAll('=', '')
  },
  utf8Slice(this: Uint8Array, start: number, end: number): string {
    return lenient.decode(new Uint8Array(this.buffer, this.byteOffset + start, end - start))
  },
  equals(this: Bytes, other: Uint8Array): boolean {
    return this.length === other.length && Buffer.compare(this, other) === 0
  },
  copy(this: Bytes, target: Uint8Array, at?: number, start?: number, end?: number): number {
    return copy.call(this, asBuffer(target), at, start, end)
  },
})

export function isUtf8(bytes: Uint8Array): boolean {
  try {
    strict.decode(bytes)
    return true
  } catch (error) {
    if ((error as Error).name !== 'TypeError') throw error
    return false
  }
}
