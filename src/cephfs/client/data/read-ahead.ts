// Begins large sequential reads before they are asked for. What was read counts only while the file has not changed and fileCache is held.
import { Cap } from '../../../../proto/mod.ts'
import type { Inode } from '../inode.ts'
import { type Filer, type Piece, place } from './filer.ts'

/** Smaller reads go through pages; larger ones are several objects that are read at a time anyway. */
const READ_BYTES_MIN = 512 << 10
const READ_BYTES_MAX = 4 << 20
/** Reads that are begun ahead of one reader. */
const AHEAD_MAX = 2
/** Readers that have something begun ahead of them; the others begin anew. */
const READERS_MAX = 8

/** Where a handle reads next if it reads on. */
export interface ReadCursor {
  next: number
  ahead: readonly Prefetch[]
}
interface Prefetch {
  readonly from: number
  readonly length: number
  /** Of the data when it was begun: it counts only while that has not changed. */
  readonly version: number
  /** Undefined: it has failed. */
  readonly pieces: Promise<Piece[] | undefined>
}

export class ReadAhead {
  readonly #filer: Filer
  /** The least recently used first. */
  readonly #readers = new Set<ReadCursor>()

  constructor(filer: Filer) {
    this.#filer = filer
  }
  accepts(bytes: number): boolean {
    return bytes >= READ_BYTES_MIN && bytes <= READ_BYTES_MAX
  }
  /** Reads on where the cursor was. The caller holds fileCache. */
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
    if (pieces && isPrefetchValid(inode, read)) place(pieces, into)
    else await this.#filer.read(inode, position, into, signal)
  }
  #begin(inode: Inode, from: number, length: number): Prefetch {
    const pieces = this.#filer.readPieces(inode, from, length).catch(() => undefined)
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
