// The model of a file on disk: its durable content, and the later changes, which a power cut may apply in part.
import type { Random } from '../../src/env/mod.ts'
import { contentOf, type Note } from './journal.ts'

const PIECE_BYTES = 64 << 10
const PAGE_BYTES = 4096

/** Sparse content. */
export class Content {
  size = 0
  readonly pieces = new Map<number, Uint8Array>()

  write(offset: number, bytes: Uint8Array): void {
    for (let done = 0; done < bytes.length; ) {
      const piece = Math.floor((offset + done) / PIECE_BYTES)
      const into = (offset + done) % PIECE_BYTES
      const length = Math.min(PIECE_BYTES - into, bytes.length - done)
      let held = this.pieces.get(piece)
      if (!held) this.pieces.set(piece, (held = new Uint8Array(PIECE_BYTES)))
      held.set(bytes.subarray(done, done + length), into)
      done += length
    }
    this.size = Math.max(this.size, offset + bytes.length)
  }
  cut(size: number): void {
    for (const [piece, held] of this.pieces) {
      if (piece * PIECE_BYTES >= size) this.pieces.delete(piece)
      else if ((piece + 1) * PIECE_BYTES > size) held.fill(0, size - piece * PIECE_BYTES)
    }
    this.size = size
  }
  copy(): Content {
    const copy = new Content()
    for (const [piece, held] of this.pieces) copy.pieces.set(piece, held.slice())
    copy.size = this.size
    return copy
  }
}

/** What becomes of changes that no sync has covered: none is there, or any of them are. */
export type Survivors = 'nothing' | 'some'

export class RecordedFile {
  readonly #durable = new Content()
  /** Writes and truncations, in order. */
  #unsynced: Note[] = []
  /** When the file was made or last changed its size, unless a sync has covered that. */
  grownAt: number | undefined
  #size = 0

  constructor(madeAt: number) {
    this.grownAt = madeAt
  }
  get unsyncedSince(): number | undefined {
    return this.#unsynced[0]?.at
  }
  /** A write or a truncation. */
  change(note: Note): void {
    this.#unsynced.push(note)
    const size = sizeAfter(this.#size, note)
    if (size !== this.#size) this.grownAt = note.at
    this.#size = size
  }
  synced(began: number): void {
    const covered = this.#unsynced.findIndex(({ at }) => at > began)
    for (const note of this.#unsynced.splice(0, covered < 0 ? this.#unsynced.length : covered)) apply(this.#durable, note)
    if (this.grownAt !== undefined && this.grownAt <= began) this.grownAt = undefined
  }

  /** What a power cut now leaves. */
  afterCut(survivors: Survivors, random: Random): Content {
    if (survivors === 'nothing' || this.#unsynced.length === 0) return this.#durable
    const content = this.#durable.copy()
    const reached = random.below(this.#unsynced.length + 1)
    const size = this.#unsynced.slice(0, reached).reduce(sizeAfter, content.size)
    // What was there is overwritten page by page, in any order. What is new has mostly come to the disk in order, and at times has holes.
    const grownFrom = random.below(4) === 0 ? Number.POSITIVE_INFINITY : Math.floor(content.size / PAGE_BYTES)
    const pages = new Map<number, number>()
    const reachedOf = (page: number): number => {
      if (page >= grownFrom) return reached
      let own = pages.get(page)
      if (own === undefined) pages.set(page, (own = random.below(2) === 0 ? 0 : random.below(this.#unsynced.length + 1)))
      return own
    }
    for (const [i, note] of this.#unsynced.entries()) {
      if (note.length === 0) {
        if (i < reached) content.cut(note.offset)
        continue
      }
      const bytes = contentOf(note)
      for (let done = 0; done < bytes.length; ) {
        const page = Math.floor((note.offset + done) / PAGE_BYTES)
        const end = Math.min(bytes.length, (page + 1) * PAGE_BYTES - note.offset)
        if (i < reachedOf(page)) content.write(note.offset + done, bytes.subarray(done, end))
        done = end
      }
    }
    content.cut(size)
    return content
  }
}

const sizeAfter = (size: number, { length, offset }: Note): number => (length === 0 ? offset : Math.max(size, offset + length))
function apply(content: Content, note: Note): void {
  if (note.length === 0) content.cut(note.offset)
  else content.write(note.offset, contentOf(note))
}
