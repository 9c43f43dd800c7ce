// Notes about a large buffer, kept in a private field of the buffer itself. A WeakMap would do, but each of its entries costs the collector a visit.
import type { Arena } from './arenas.ts'

export class BufferMetadata {
  /** The one whose memory it is. */
  arena: Arena | undefined
  /** Who may give it back (buffer-pool.ts). */
  owner: 'holder' | 'receiver' | undefined
  /** The sums of the pieces of `length` bytes at `from` (checksums/piece-sums.ts). */
  summed: { readonly from: number; readonly length: number; readonly sums: Uint32Array } | undefined
}

/** A class that extends this one adds its fields to the object that it is given. */
class ReturnsArgument {
  constructor(object: object) {
    // biome-ignore lint/correctness/noConstructorReturn: that is its purpose
    return object
  }
}
class MetadataCarrier extends ReturnsArgument {
  readonly #notes = new BufferMetadata()
  static notesOf(buffer: object): BufferMetadata | undefined {
    return #notes in buffer ? buffer.#notes : undefined
  }
  static notesFor(buffer: object): BufferMetadata {
    return (#notes in buffer ? buffer : new MetadataCarrier(buffer)).#notes
  }
}

export const metadataOf: (buffer: ArrayBufferLike) => BufferMetadata | undefined = MetadataCarrier.notesOf
/** Empty ones, if it has none yet. */
export const ensureMetadata: (buffer: ArrayBufferLike) => BufferMetadata = MetadataCarrier.notesFor
