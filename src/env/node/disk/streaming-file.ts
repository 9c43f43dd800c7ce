// A file whose streams of large data go past the page cache (cache-choice.ts). One sync covers both ways: it is the file's, not a descriptor's.
//
// Writes into the cache take turns with all that goes past it. Linux cannot drop a stale page that is dirty, and where it prevents that by a lock,
// a small write would hold the event loop until the disk has done a large one.
import { performance } from 'node:perf_hooks'
import { allocateBytes, type Chunks, chunksLength, forEachLimit, range, sliceChunks } from '../../../base/mod.ts'
import type { DiskFile } from '../../types.ts'
import { CacheChoice } from './cache-choice.ts'
import type { CachedFile } from './cached-file.ts'
import { ALIGNED_BUFFERS, ALIGNED_BYTES, type DirectFile, withAlignedBuffer } from './direct-file.ts'
import { Turns } from './turns.ts'

export class StreamingFile implements DiskFile {
  readonly #cached: CachedFile
  readonly #direct: DirectFile
  readonly #choice: CacheChoice
  readonly #turns = new Turns<'cached' | 'direct' | 'closing'>()
  /** Reads and writes past the cache. They may wait for a buffer, and their descriptor must not be another file's by then. */
  readonly #streaming = new Set<Promise<unknown>>()

  constructor(cached: CachedFile, direct: DirectFile, choice = new CacheChoice(() => performance.now())) {
    this.#cached = cached
    this.#direct = direct
    this.#choice = choice
  }

  read(offset: number, length: number): Promise<Uint8Array> {
    return this.#choice.readsPast(offset, length) ? this.#stream(this.#readPast(offset, length)) : this.#cached.read(offset, length)
  }
  async #readPast(offset: number, length: number): Promise<Uint8Array> {
    const bytes = allocateBytes(length)
    const isWhole = await inPieces(length, async (at, piece) => {
      const moved = await this.#turns.take('direct', () => this.#direct.read(offset + at, piece))
      bytes.set(piece, at)
      return moved
    })
    return isWhole ? bytes : this.#cached.read(offset, length)
  }

  write(offset: number, chunks: Chunks): Promise<void> {
    const length = chunksLength(chunks)
    return this.#choice.writesPast(offset, length)
      ? this.#stream(this.#writePast(offset, chunks, length))
      : this.#writeCached(offset, chunks)
  }
  #writeCached(offset: number, chunks: Chunks): Promise<void> {
    return this.#turns.take('cached', () => this.#cached.write(offset, chunks))
  }
  async #writePast(offset: number, chunks: Chunks, length: number): Promise<void> {
    const isWhole = await inPieces(length, (at, piece) => {
      let filled = 0
      for (const chunk of sliceChunks(chunks, at, piece.length)) {
        piece.set(chunk, filled)
        filled += chunk.length
      }
      return this.#turns.take('direct', () => this.#direct.write(offset + at, piece))
    })
    this.#cached.noteWritten(length)
    // The other way does it, or says what stands against it.
    if (!isWhole) await this.#writeCached(offset, chunks)
  }

  #stream<T>(work: Promise<T>): Promise<T> {
    this.#streaming.add(work)
    return work.finally(() => this.#streaming.delete(work))
  }

  sync(): Promise<void> {
    return this.#cached.sync()
  }
  truncate(size: number): Promise<void> {
    return this.#turns.take('cached', () => this.#cached.truncate(size))
  }
  size(): Promise<number> {
    return this.#cached.size()
  }
  async close(): Promise<void> {
    await Promise.allSettled(this.#streaming)
    await this.#turns.take('closing', () => this.#direct.close().finally(() => this.#cached.close()))
  }
}

/** @param move says how many bytes of the piece it has moved. @returns whether all have been. */
async function inPieces(length: number, move: (at: number, piece: Uint8Array) => Promise<number>): Promise<boolean> {
  let moved = 0
  await forEachLimit(range(0, Math.ceil(length / ALIGNED_BYTES)), ALIGNED_BUFFERS, async (i) => {
    const at = i * ALIGNED_BYTES
    const bytes = await withAlignedBuffer((buffer) => move(at, buffer.subarray(0, length - at)))
    moved += bytes
  })
  return moved === length
}
