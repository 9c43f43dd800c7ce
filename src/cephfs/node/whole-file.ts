// The loops of readFile and writeFile, which move a whole file in chunks from the handle's position.
import { Buffer } from 'node:buffer'
import { isBytes, itemsUntilAborted } from '../../base/mod.ts'
import { abortError, throwIfAborted } from '../client/errors.ts'
import { type contentOf, pieceOf, validateReadBuffer } from './args.ts'
import type { ReadFileOptions } from './call-types.ts'
import { invalidArgType, invalidArgValue } from './errors.ts'

/** The maximum size of one write in writeFile and of one read in readFile. It bounds memory and still lets OSDs work in parallel. */
const CHUNK_BYTES = 16 << 20

export interface FileReader {
  size(): Promise<number>
  position(): number
  read(into: Uint8Array): Promise<number>
}

export async function readRest(file: FileReader, signal: AbortSignal | undefined): Promise<Buffer> {
  const parts: Uint8Array[] = []
  for (;;) {
    throwIfAborted(signal)
    const expected = Math.max(0, (await file.size()) - file.position())
    const chunk = Buffer.allocUnsafe(Math.min(Math.max(expected, 1), CHUNK_BYTES))
    const bytes = await file.read(chunk)
    throwIfAborted(signal)
    if (bytes > 0) parts.push(chunk.subarray(0, bytes))
    if (bytes < chunk.byteLength || bytes === expected) break
  }
  return parts.length === 1 ? (parts[0] as Buffer) : Buffer.concat(parts)
}

/** Reads into the caller's buffer. */
export async function readRestInto(
  file: FileReader,
  given: NonNullable<ReadFileOptions['buffer']>,
  signal: AbortSignal | undefined,
): Promise<Buffer> {
  validateReadBuffer(given)
  throwIfAborted(signal)
  const size = await file.size()
  const view = typeof given === 'function' ? given(size) : given
  const name = typeof given === 'function' ? 'options.buffer()' : 'options.buffer'
  if (!ArrayBuffer.isView(view)) throw invalidArgType(name, 'an instance of Buffer, TypedArray, or DataView', view)
  const into = Buffer.from(view.buffer, view.byteOffset, view.byteLength)
  if (size > into.length) throw invalidArgValue(`${name}.byteLength`, into.length, `is smaller than the file size of ${size} bytes`)
  let bytes = 0
  while (bytes < into.length) {
    const read = await file.read(into.subarray(bytes, bytes + CHUNK_BYTES))
    throwIfAborted(signal)
    if (read === 0) break
    bytes += read
  }
  return into.subarray(0, bytes)
}

export async function writeContent(
  write: (data: Uint8Array) => Promise<number>,
  content: ReturnType<typeof contentOf>,
  encoding: BufferEncoding,
  signal: AbortSignal | undefined,
): Promise<void> {
  const pieces = isBytes(content) ? [content] : Symbol.asyncIterator in content ? itemsUntilAborted(signal, content) : content
  try {
    for await (const piece of pieces) {
      throwIfAborted(signal)
      const data = pieceOf(piece, encoding)
      for (let at = 0; at < data.byteLength; throwIfAborted(signal)) at += await write(data.subarray(at, at + CHUNK_BYTES))
    }
  } catch (error) {
    throw signal?.aborted && error === signal.reason ? abortError(error) : error
  }
}
