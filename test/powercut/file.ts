// The model of a file on disk: its durable content, and the later changes, which a power cut may apply in part.
//
// After a failed sync, Linux marks the file's dirty pages clean and keeps their content in its cache (Rebello et al., "Can Applications
// Recover from fsync Failures?"). Such a forgotten page reaches the disk only if a later write makes it dirty again, and then as a whole.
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
  page(number: number): Uint8Array {
    const into = (number * PAGE_BYTES) % PIECE_BYTES
    const held = this.pieces.get(Math.floor((number * PAGE_BYTES) / PIECE_BYTES))
    return held?.slice(into, into + PAGE_BYTES) ?? new Uint8Array(PAGE_BYTES)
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

/** A write, or with the length 0 a truncation. */
interface Change extends Pick<Note, 'at' | 'offset' | 'length' | 'isDirect'> {
  content(): Uint8Array
}

export class RecordedFile {
  readonly #durable = new Content()
  /** Writes and truncations, in order. */
  #unsynced: Change[] = []
  /** The cached content of the pages that a failed sync has left unwritten, by their numbers. */
  readonly #forgotten = new Map<number, Uint8Array>()
  /** When the file was made or last changed its size, unless a sync has covered that. */
  grownAt: number | undefined
  #size = 0

  constructor(madeAt: number) {
    this.grownAt = madeAt
  }
  get unsyncedSince(): number | undefined {
    return this.#unsynced[0]?.at
  }
  get forgottenPages(): number {
    return this.#forgotten.size
  }
  /** A write or a truncation. */
  change(note: Note): void {
    if (this.#forgotten.size > 0) this.#remember(note)
    const { at, offset, length, isDirect } = note
    this.#unsynced.push({ at, offset, length, isDirect, content: () => contentOf(note) })
    const size = sizeAfter(this.#size, note)
    if (size !== this.#size) this.grownAt = note.at
    this.#size = size
  }
  synced(began: number): void {
    const covered = this.#unsynced.findIndex(({ at }) => at > began)
    for (const note of this.#unsynced.splice(0, covered < 0 ? this.#unsynced.length : covered)) apply(this.#durable, note)
    if (this.grownAt !== undefined && this.grownAt <= began) this.grownAt = undefined
  }

  /** Forgets the dirty pages. The file's size, and writes that went past the cache, still become durable with the next sync. */
  syncFailed(at: number): void {
    const cache = this.#durable.copy()
    const dirty = new Set<number>()
    for (const change of this.#unsynced) {
      apply(cache, change)
      for (const page of pagesOf(change)) {
        if (change.isDirect) dirty.delete(page)
        else dirty.add(page)
      }
    }
    for (const page of dirty) if (page * PAGE_BYTES < this.#size) this.#forgotten.set(page, cache.page(page))
    const resize = { at, offset: this.#size, length: 0, isDirect: false, content: () => new Uint8Array() }
    this.#unsynced = [...this.#unsynced.filter(({ isDirect, length }) => isDirect || length === 0), resize]
  }
  /** Makes the forgotten pages that a change touches dirty again. A truncation touches the page in which it ends the file. */
  #remember(note: Note): void {
    const isCut = note.length === 0
    if (isCut) for (const page of this.#forgotten.keys()) if (page * PAGE_BYTES >= note.offset) this.#forgotten.delete(page)
    for (const page of isCut ? [Math.floor(note.offset / PAGE_BYTES)] : pagesOf(note)) {
      const cached = this.#forgotten.get(page)?.subarray(0, this.#size - page * PAGE_BYTES)
      if (!cached) continue
      this.#forgotten.delete(page)
      this.#unsynced.push({ at: note.at, offset: page * PAGE_BYTES, length: cached.length, isDirect: false, content: () => cached })
    }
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
      const bytes = note.content()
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

type Range = Pick<Change, 'offset' | 'length'>
function* pagesOf({ offset, length }: Range): Generator<number> {
  for (let page = Math.floor(offset / PAGE_BYTES); length > 0 && page * PAGE_BYTES < offset + length; page++) yield page
}
const sizeAfter = (size: number, { length, offset }: Range): number => (length === 0 ? offset : Math.max(size, offset + length))
function apply(content: Content, change: Change): void {
  if (change.length === 0) content.cut(change.offset)
  else content.write(change.offset, change.content())
}
