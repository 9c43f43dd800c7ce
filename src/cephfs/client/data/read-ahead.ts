// Read-ahead for large sequential reads. Prefetched data is valid only while the file is unchanged and the client holds fileCache.
import { Cap } from '../../../../proto/mod.ts'
import { isInterruption, logFailure, processLog } from '../../../base/mod.ts'
import { throwIfAborted } from '../errors.ts'
import type { Inode } from '../inode.ts'
import { type Filer, type Piece, place } from './filer.ts'

/** Smaller reads use the page cache. Larger reads span several objects, which are already read in parallel. */
const READ_BYTES_MIN = 512 << 10
const READ_BYTES_MAX = 4 << 20
/** The maximum number of prefetches per reader. */
const AHEAD_MAX = 2
/** The maximum number of readers with prefetches. The least recently used reader loses its prefetches. */
const READERS_MAX = 8

/** A handle's read-ahead state. `next` is the offset of the next sequential read. */
export interface ReadCursor {
  next: number
  ahead: readonly Prefetch[]
}
interface Prefetch {
  readonly from: number
  readonly length: number
  /** The inode's `dataVersion` when the prefetch started. The prefetch is valid only while that is unchanged. */
  readonly version: number
  /** Resolves with undefined if the read failed. */
  readonly pieces: Promise<Piece[] | undefined>
}

export class ReadAhead {
  readonly #filer: Filer
  /** Ordered from least to most recently used. */
  readonly #readers = new Set<ReadCursor>()

  constructor(filer: Filer) {
    this.#filer = filer
  }
  accepts(bytes: number): boolean {
    return bytes >= READ_BYTES_MIN && bytes <= READ_BYTES_MAX
  }
  /** Performs a sequential read and starts the next prefetches. The caller must hold fileCache. */
  async read(inode: Inode, position: number, into: Uint8Array, cursor: ReadCursor, signal?: AbortSignal): Promise<void> {
    const length = into.byteLength
    let [read, ...ahead] = cursor.ahead
    if (!read || read.from !== position || read.length !== length || !isPrefetchValid(inode, read)) {
      read = this.#begin(inode, position, length)
      ahead = []
    }
    for (let from = (ahead.at(-1) ?? read).from + length; ahead.length < AHEAD_MAX && from < inode.size; from += length) {
      ahead.push(this.#begin(inode, from, Math.min(length, inode.size - from)))
    }
    this.#keep(cursor, ahead)
    const pieces = await read.pieces
    throwIfAborted(signal)
    if (pieces && isPrefetchValid(inode, read)) place(pieces, into)
    else await this.#filer.read(inode, position, into, signal)
  }
  #begin(inode: Inode, from: number, length: number): Prefetch {
    const pieces = this.#filer.readPieces(inode, from, length).catch(logFailure(processLog, 'cannot read ahead', isInterruption))
    return { from, length, version: inode.dataVersion, pieces }
  }
  #keep(cursor: ReadCursor, ahead: readonly Prefetch[]): void {
    cursor.ahead = ahead
    this.#readers.delete(cursor)
    if (ahead.length === 0) return
    this.#readers.add(cursor)
    const [oldest] = this.#readers
    if (oldest && this.#readers.size > READERS_MAX) this.forget(oldest)
  }
  forget(cursor: ReadCursor): void {
    this.#keep(cursor, [])
  }
}
const isPrefetchValid = ({ dataVersion, issued }: Inode, read: Prefetch): boolean =>
  read.version === dataVersion && (issued & Cap.fileCache) !== 0
