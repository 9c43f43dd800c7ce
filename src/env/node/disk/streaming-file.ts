// A file whose streams of bulk data go past the page cache (cache-policy.ts). One sync covers both ways: it is the file's, not a descriptor's.
//
// Writes into the cache take turns with all that goes past it. Linux cannot drop a stale page that is dirty, and where it prevents that by a lock,
// a small write would hold the event loop until the disk has done a large one.
import { performance } from 'node:perf_hooks'
import {
  ARENA_BYTES_MIN,
  allocateForDisk,
  arenaOf,
  type Chunks,
  chunksLength,
  EMPTY_BYTES,
  forEachLimit,
  markExclusive,
  releaseBuffer,
  sliceChunks,
} from '../../../base/mod.ts'
import type { DiskFile } from '../../types.ts'
import { arenaAllowance } from './arena-allowance.ts'
import { CachePolicy, LARGE_BYTES } from './cache-policy.ts'
import type { CachedFile } from './cached-file.ts'
import { ALIGNED_BUFFERS, ALIGNED_BYTES, DIRECT_UNIT, type DirectFile, withAlignedBuffer } from './direct-file.ts'
import { GroupLock } from './group-lock.ts'

export class StreamingFile implements DiskFile {
  readonly #cached: CachedFile
  readonly #direct: DirectFile
  readonly #policy: CachePolicy
  readonly #lock = new GroupLock<'cached' | 'direct' | 'closing'>()
  /** Large reads and writes under way. They may wait for a buffer, and their descriptor must not be another file's by then. */
  readonly #streaming = new Set<Promise<unknown>>()

  constructor(
    cached: CachedFile,
    direct: DirectFile,
    choice = new CachePolicy(() => performance.now(), process.env['SEPIOLA_DIRECT_IO'] === 'always'),
  ) {
    this.#cached = cached
    this.#direct = direct
    this.#policy = choice
  }

  read(offset: number, length: number): Promise<Uint8Array> {
    if (length >= ARENA_BYTES_MIN) arenaAllowance.noteLargeData()
    else if (this.#streaming.size < ALIGNED_BUFFERS) this.#fetch(this.#policy.regionToFetch(offset))
    return this.#policy.bypassesRead(offset, length) ? this.#stream(this.#readDirect(offset, length)) : this.#cached.read(offset, length)
  }
  /** Into the cache. Whoever needs the bytes hears of an error. */
  #fetch(region: number | undefined): void {
    if (region === undefined) return
    const fetched = this.#stream(this.#cached.read(region, LARGE_BYTES))
    fetched.then((bytes) => releaseBuffer(markExclusive(bytes))).catch(() => {})
  }
  async #readDirect(offset: number, length: number): Promise<Uint8Array> {
    const bytes = allocateForDisk(length)
    const isWhole = await inPieces([bytes], async ({ at, own }, buffer) => {
      const moved = await this.#lock.take('direct', () => this.#direct.read(offset + at, own ?? buffer))
      if (!own) bytes.set(buffer, at)
      return moved
    })
    return isWhole ? bytes : this.#cached.read(offset, length)
  }

  write(offset: number, chunks: Chunks, isBulk = false): Promise<void> {
    if (!isBulk) return this.#writeCached(offset, chunks)
    const length = chunksLength(chunks)
    if (length >= ARENA_BYTES_MIN) arenaAllowance.noteLargeData()
    return this.#policy.bypassesWrite(offset, length) ? this.#stream(this.#writeDirect(offset, chunks)) : this.#writeCached(offset, chunks)
  }
  #writeCached(offset: number, chunks: Chunks): Promise<void> {
    return this.#lock.take('cached', () => this.#cached.write(offset, chunks))
  }
  async #writeDirect(offset: number, chunks: Chunks): Promise<void> {
    const isWhole = await inPieces(chunks, ({ at, length, own }, buffer) => {
      let filled = 0
      for (const chunk of own ? [] : sliceChunks(chunks, at, length)) {
        buffer.set(chunk, filled)
        filled += chunk.length
      }
      return this.#lock.take('direct', () => this.#direct.write(offset + at, own ?? buffer))
    })
    this.#cached.noteWritten(chunksLength(chunks))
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
    return this.#lock.take('cached', () => this.#cached.truncate(size))
  }
  size(): Promise<number> {
    return this.#cached.size()
  }
  async close(): Promise<void> {
    await Promise.allSettled(this.#streaming)
    await this.#lock.take('closing', () => this.#direct.close().finally(() => this.#cached.close()))
  }
}

/** What the disk moves in one call. */
interface Piece {
  readonly at: number
  readonly length: number
  /** Its bytes, where they are aligned as they lie. */
  readonly own: Uint8Array | undefined
}
/** A small write waits for no more than a few of these. */
const OWN_BYTES_MAX = 4 << 20

function* piecesOf(chunks: Chunks): Generator<Piece> {
  const [first = EMPTY_BYTES] = chunks
  const aligned = arenaOf(first) && first.byteOffset % DIRECT_UNIT === 0 ? first.length - (first.length % DIRECT_UNIT) : 0
  for (let at = 0; at < aligned; at += OWN_BYTES_MAX) {
    const own = first.subarray(at, Math.min(aligned, at + OWN_BYTES_MAX))
    yield { at, length: own.length, own }
  }
  const end = chunksLength(chunks)
  for (let at = aligned; at < end; at += ALIGNED_BYTES) yield { at, length: Math.min(ALIGNED_BYTES, end - at), own: undefined }
}

/**
 * Each piece has an aligned buffer meanwhile, needed or not: that bounds the calls under way.
 * @param move says how many bytes it has moved. @returns whether all have been.
 */
async function inPieces(chunks: Chunks, move: (piece: Piece, buffer: Uint8Array) => Promise<number>): Promise<boolean> {
  let isWhole = true
  await forEachLimit(piecesOf(chunks), ALIGNED_BUFFERS, async (piece) => {
    if ((await withAlignedBuffer((buffer) => move(piece, buffer.subarray(0, piece.length)))) < piece.length) isWhole = false
  })
  return isWhole
}
