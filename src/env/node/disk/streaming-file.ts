// A file whose streams of bulk data bypass the page cache (cache-policy.ts). One sync covers both paths, because it applies to the file
// rather than to a descriptor.
//
// Cached writes never overlap with direct I/O. Linux cannot invalidate a stale page that is dirty. Where it prevents that with a lock, a
// small write would block the event loop until a large write has reached the disk.
import { performance } from 'node:perf_hooks'
import {
  ARENA_BYTES_MIN,
  allEnded,
  allocateForDisk,
  arenaOf,
  type Chunks,
  chunksLength,
  forEachLimit,
  isShared,
  logFailure,
  markExclusive,
  processLog,
  releaseBuffer,
  sliceChunks,
} from '../../../base/mod.ts'
import type { DiskFile } from '../../types.ts'
import { arenaAllowance } from './arena-allowance.ts'
import { CachePolicy, LARGE_BYTES } from './cache-policy.ts'
import type { CachedFile } from './cached-file.ts'
import { ALIGNED_BUFFERS, ALIGNED_BYTES, DIRECT_UNIT, type DirectFile, withAlignedBuffer } from './direct-file.ts'
import { isMemoryFree } from './free-memory.ts'
import { GroupLock } from './group-lock.ts'

const RUNNING_WRITES_MAX = 2

interface WaitingWrite extends PromiseWithResolvers<void> {
  readonly offset: number
  end: number
  chunks: Chunks
}

/**
 * A queue that merges waiting writes if they are adjacent. ext4 and XFS run the direct writes that extend a file one at a time, so only
 * larger writes can keep the disk busy.
 */
class WriteQueue {
  readonly #write: (offset: number, chunks: Chunks) => Promise<void>
  readonly #mergedBytesMax: number
  readonly #waiting: WaitingWrite[] = []
  #running = 0

  constructor(write: (offset: number, chunks: Chunks) => Promise<void>, mergedBytesMax: number) {
    this.#write = write
    this.#mergedBytesMax = mergedBytesMax
  }

  /** Merged writes succeed or fail together. */
  add(offset: number, chunks: Chunks): Promise<void> {
    const end = offset + chunksLength(chunks)
    const last = this.#waiting.at(-1)
    if (last?.end === offset && end - last.offset <= this.#mergedBytesMax) {
      last.end = end
      last.chunks = [...last.chunks, ...chunks]
      return last.promise
    }
    const write = { offset, end, chunks, ...Promise.withResolvers<void>() }
    this.#waiting.push(write)
    if (this.#running < RUNNING_WRITES_MAX) void this.#run()
    return write.promise
  }

  async #run(): Promise<void> {
    this.#running++
    for (let next = this.#waiting.shift(); next; next = this.#waiting.shift())
      await this.#write(next.offset, next.chunks).then(next.resolve, next.reject)
    this.#running--
  }
}

export class StreamingFile implements DiskFile {
  readonly #cached: CachedFile
  readonly #direct: DirectFile
  readonly #policy: CachePolicy
  readonly #directWrites = new WriteQueue((offset, chunks) => this.#writeDirect(offset, chunks), OWN_BYTES_MAX)
  readonly #lock = new GroupLock<'cached' | 'direct' | 'closing'>()
  /**
   * The large reads and writes in flight. They may be waiting for a buffer, so their descriptor must not be closed and reused meanwhile.
   */
  readonly #streaming = new Set<Promise<unknown>>()

  constructor(
    cached: CachedFile,
    direct: DirectFile,
    choice = new CachePolicy(() => performance.now(), process.env['SEPIOLA_DIRECT_IO'] === 'always', isMemoryFree),
  ) {
    this.#cached = cached
    this.#direct = direct
    this.#policy = choice
  }

  read(offset: number, length: number, into?: Uint8Array): Promise<Uint8Array> {
    if (length >= ARENA_BYTES_MIN) arenaAllowance.noteLargeData()
    else if (this.#streaming.size < ALIGNED_BUFFERS) this.#fetch(this.#policy.regionToFetch(offset))
    if (!this.#policy.bypassesRead(offset, length)) return this.#cached.read(offset, length, into)
    return this.#stream(this.#readDirect(offset, into ?? allocateForDisk(length)))
  }
  /** Prefetches a region into the cache. Errors are left to the read that needs the bytes. */
  #fetch(region: number | undefined): void {
    if (region === undefined) return
    const fetched = this.#stream(this.#cached.read(region, LARGE_BYTES))
    fetched.then((bytes) => releaseBuffer(markExclusive(bytes))).catch(logFailure(processLog, 'cannot read ahead'))
  }
  async #readDirect(offset: number, bytes: Uint8Array): Promise<Uint8Array> {
    const isWhole = await inPieces([bytes], async ({ at, own }, buffer) => {
      const moved = await this.#lock.take('direct', () => this.#direct.read(offset + at, own?.[0] ?? buffer))
      if (!own) bytes.set(buffer, at)
      return moved
    })
    return isWhole ? bytes : this.#cached.read(offset, bytes.length, bytes)
  }

  write(offset: number, chunks: Chunks, isBulk = false): Promise<void> {
    if (!isBulk) return this.#writeCached(offset, chunks)
    const length = chunksLength(chunks)
    if (length >= ARENA_BYTES_MIN) arenaAllowance.noteLargeData()
    // Only a server with one OSD writes from slots.
    return this.#policy.bypassesWrite(offset, length, chunks.some(isShared))
      ? this.#stream(this.#directWrites.add(offset, chunks))
      : this.#writeCached(offset, chunks)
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
      return this.#lock.take('direct', () => this.#direct.write(offset + at, own ?? [buffer]))
    })
    this.#cached.noteWritten(chunksLength(chunks))
    // The cached path either completes the write or reports the error.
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
  isDetached(): Promise<boolean> {
    return this.#cached.isDetached()
  }
  async close(): Promise<void> {
    await allEnded(this.#streaming)
    await this.#lock.take('closing', () => this.#direct.close().finally(() => this.#cached.close()))
  }
}

/** The data of one system call. */
interface Piece {
  readonly at: number
  readonly length: number
  /** The piece's own bytes, if they are already aligned. */
  readonly own: Chunks | undefined
}
/** The maximum piece size. A small write waits for at most a few such pieces. */
const OWN_BYTES_MAX = 8 << 20

/** Returns the length of the leading bytes that need no copy. */
function alignedBytes(chunks: Chunks): number {
  let bytes = 0
  for (const chunk of chunks) {
    if (bytes % DIRECT_UNIT !== 0 || chunk.byteOffset % DIRECT_UNIT !== 0 || !(arenaOf(chunk) || isShared(chunk))) break
    bytes += chunk.length
  }
  return bytes - (bytes % DIRECT_UNIT)
}

function* piecesOf(chunks: Chunks): Generator<Piece> {
  const aligned = alignedBytes(chunks)
  for (let at = 0; at < aligned; at += OWN_BYTES_MAX) {
    const length = Math.min(OWN_BYTES_MAX, aligned - at)
    yield { at, length, own: sliceChunks(chunks, at, length) }
  }
  const end = chunksLength(chunks)
  for (let at = aligned; at < end; at += ALIGNED_BYTES) yield { at, length: Math.min(ALIGNED_BYTES, end - at), own: undefined }
}

/**
 * Each piece holds an aligned buffer, even if it needs none, which bounds the calls in flight.
 * @param move returns the number of bytes transferred.
 * @returns whether all bytes were transferred.
 */
async function inPieces(chunks: Chunks, move: (piece: Piece, buffer: Uint8Array) => Promise<number>): Promise<boolean> {
  let isWhole = true
  await forEachLimit(piecesOf(chunks), ALIGNED_BUFFERS, async (piece) => {
    if ((await withAlignedBuffer((buffer) => move(piece, buffer.subarray(0, piece.length)))) < piece.length) isWhole = false
  })
  return isWhole
}
