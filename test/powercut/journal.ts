// Reads the journal of record.c: the file operations of a cluster's processes, in the order in which they happened.
import { fstatSync, openSync, readdirSync, readSync } from 'node:fs'
import { join } from 'node:path'

/** The same in record.c. */
export const Kind = {
  create: 1,
  write: 2,
  truncate: 3,
  sync: 4,
  syncFolder: 5,
  rename: 6,
  unlink: 7,
  mkdir: 8,
  rmdir: 9,
  link: 10,
  failedSync: 11,
} as const

export interface Note {
  /** Nanoseconds of the monotonic clock, as in all that is measured here. */
  readonly at: number
  readonly kind: number
  readonly inode: number
  /** Where a write begins; the size that a file was cut to. */
  readonly offset: number
  /** When a sync began: what had been noted by then is durable at `at`. */
  readonly began: number
  /** A write that went past the page cache. */
  readonly isDirect: boolean
  readonly path: string
  readonly to: string
  /** Bytes of a write, which stay in the journal. */
  readonly length: number
  readonly journal: number
  readonly position: number
}

const HEAD_BYTES = 48
const WINDOW_BYTES = 1 << 20

/** Reads a file front to back, in windows. */
class Reader {
  readonly fd: number
  readonly size: number
  #window = Buffer.alloc(0)
  #from = 0
  constructor(path: string) {
    this.fd = openSync(path, 'r')
    this.size = fstatSync(this.fd).size
  }
  take(position: number, length: number): Buffer {
    if (position < this.#from || position + length > this.#from + this.#window.length) {
      this.#window = Buffer.allocUnsafe(Math.min(Math.max(length, WINDOW_BYTES), this.size - position))
      readSync(this.fd, this.#window, 0, this.#window.length, position)
      this.#from = position
    }
    return this.#window.subarray(position - this.#from, position - this.#from + length)
  }
}

function readJournal(path: string, notes: Note[]): void {
  const reader = new Reader(path)
  for (let position = 0; position + HEAD_BYTES <= reader.size; ) {
    const head = reader.take(position, HEAD_BYTES)
    const long = (i: number): number => Number(head.readBigUInt64LE(i * 8))
    const short = (i: number): number => head.readUInt32LE(32 + i * 4)
    const [at, inode, offset, began] = [long(0), long(1), long(2), long(3)]
    const [kind, pathBytes, toBytes, length] = [short(0), short(1), short(2), short(3)]
    const end = position + HEAD_BYTES + pathBytes + toBytes + length
    if (end > reader.size) return // the process was killed while it wrote this
    const names = pathBytes > 0 ? reader.take(position + HEAD_BYTES, pathBytes + toBytes) : undefined
    notes.push({
      at,
      kind,
      inode,
      offset,
      began,
      isDirect: kind === Kind.write && began === 1,
      path: names?.toString('utf8', 0, pathBytes) ?? '',
      to: names?.toString('utf8', pathBytes) ?? '',
      length,
      journal: reader.fd,
      position: end - length,
    })
    position = end
  }
}

export function readJournals(folder: string): Note[] {
  const notes: Note[] = []
  for (const name of readdirSync(folder)) readJournal(join(folder, name), notes)
  return notes.sort((a, b) => a.at - b.at)
}

export function contentOf(note: Note): Buffer {
  const bytes = Buffer.allocUnsafe(note.length)
  readSync(note.journal, bytes, 0, note.length, note.position)
  return bytes
}
