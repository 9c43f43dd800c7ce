// Notes about a large buffer, kept in a private field of the buffer itself. A WeakMap would do, but each of its entries costs the collector a visit.
import type { Arena } from './arenas.ts'

export class BufferNotes {
  /** The one whose memory it is. */
  arena: Arena | undefined
  /** Who may give it back (give-back.ts). */
  owner: 'holder' | 'receiver' | undefined
  /** The sums of the pieces of `length` bytes at `from` (checksums/piece-sums.ts). */
  summed: { readonly from: number; readonly length: number; readonly sums: Uint32Array } | undefined
}

/** A class that extends this one adds its fields to the object that it is given. */
class Given {
  constructor(object: object) {
    // biome-ignore lint/correctness/noConstructorReturn: that is its purpose
    return object
  }
}
class Noted extends Given {
  readonly #notes = new BufferNotes()
  static notesOf(buffer: object): BufferNotes | undefined {
    return #notes in buffer ? buffer.#notes : undefined
  }
  static notesFor(buffer: object): BufferNotes {
    return (#notes in buffer ? buffer : new Noted(buffer)).#notes
  }
}

export const notesOf: (buffer: ArrayBufferLike) => BufferNotes | undefined = Noted.notesOf
/** Empty ones, if it has none yet. */
export const notesFor: (buffer: ArrayBufferLike) => BufferNotes = Noted.notesFor
