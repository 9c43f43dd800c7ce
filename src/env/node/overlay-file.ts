// A file that can be written although its original is only read. The changed pages stay in memory.
import type { DiskFile } from '../types.ts'

const PAGE = 4096
const ZEROS = Buffer.alloc(PAGE)

/** Closing the result does not close the original, and keeps the changes. */
export async function overlayOn(original: DiskFile): Promise<DiskFile> {
  const pages = new Map<number, Uint8Array>()
  /** The bytes of the original from here on count as zeros. */
  let originalEnd = await original.size()
  let size = originalEnd

  async function read(offset: number, length: number): Promise<Uint8Array> {
    const end = Math.min(size, offset + length)
    const bytes = Buffer.alloc(Math.max(0, end - offset))
    for (let at = offset; at < end; ) {
      const page = pages.get(Math.floor(at / PAGE))
      let next = Math.min(end, at - (at % PAGE) + PAGE)
      while (!page && next < end && !pages.has(next / PAGE)) next = Math.min(end, next + PAGE)
      if (page) bytes.set(page.subarray(at % PAGE, (at % PAGE) + next - at), at - offset)
      else if (at < originalEnd) bytes.set(await original.read(at, Math.min(next, originalEnd) - at), at - offset)
      at = next
    }
    return bytes
  }

  async function writeChunk(offset: number, chunk: Uint8Array): Promise<void> {
    for (let done = 0; done < chunk.length; ) {
      const [number, skipped] = [Math.floor((offset + done) / PAGE), (offset + done) % PAGE]
      const piece = chunk.subarray(done, done + PAGE - skipped)
      const page = Buffer.alloc(PAGE)
      if (piece.length < PAGE) page.set(await read(number * PAGE, PAGE))
      page.set(piece, skipped)
      // A store fills its file with zeros ahead of its data.
      if (!page.equals(ZEROS)) pages.set(number, page)
      else if (number * PAGE < originalEnd) pages.set(number, ZEROS)
      else pages.delete(number)
      done += piece.length
      size = Math.max(size, offset + done)
    }
  }

  return {
    read,
    async write(offset, chunks) {
      let at = offset
      for (const chunk of chunks) {
        await writeChunk(at, chunk)
        at += chunk.length
      }
    },
    async truncate(length) {
      if (length < size && length % PAGE > 0) await writeChunk(length, ZEROS.subarray(length % PAGE))
      for (const number of pages.keys()) if (number * PAGE >= length) pages.delete(number)
      originalEnd = Math.min(originalEnd, length)
      size = length
    },
    size: async () => size,
    sync: async () => {},
    close: async () => {},
  }
}
