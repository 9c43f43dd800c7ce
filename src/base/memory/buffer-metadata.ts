// Metadata about a large buffer, stored in a private field of the buffer itself. A WeakMap would also work, but each of its entries adds
// work for the garbage collector.
import type { Arena } from './arena-type.ts'

export class BufferMetadata {
  /** The arena to which the buffer belongs. */
  arena: Arena | undefined
  /** The party that may release the buffer (buffer-pool.ts). */
  owner: 'holder' | 'receiver' | undefined
  /** The buffer must never be released, because an abandoned message may still refer to it. */
  isPinned = false
  /** The cached checksums of the `length` bytes at `from` (checksums/piece-sums.ts). */
  summed: { readonly from: number; readonly length: number; readonly sums: Uint32Array } | undefined
}

/** A subclass of this class adds its fields to the object passed to the constructor. */
class ReturnsArgument {
  constructor(object: object) {
    // biome-ignore lint/correctness/noConstructorReturn: that is its purpose
    return object
  }
}
class MetadataCarrier extends ReturnsArgument {
  readonly #metadata = new BufferMetadata()
  static metadataOf(buffer: object): BufferMetadata | undefined {
    return #metadata in buffer ? buffer.#metadata : undefined
  }
  static ensureMetadata(buffer: object): BufferMetadata {
    return (#metadata in buffer ? buffer : new MetadataCarrier(buffer)).#metadata
  }
}

export const metadataOf: (buffer: ArrayBufferLike) => BufferMetadata | undefined = MetadataCarrier.metadataOf
/** Returns a buffer's metadata, and creates it if necessary. */
export const ensureMetadata: (buffer: ArrayBufferLike) => BufferMetadata = MetadataCarrier.ensureMetadata
