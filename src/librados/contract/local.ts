// Loans of blocks, by which large data bypasses the messages if its OSD is on the client's machine (../local). Only Sepiola's gateways use them.

/** A range of an object as it was when it was read. It stays readable after the object has changed. */
export interface Lease {
  /** The offset in the object at which the range ends. */
  readonly end: number
  /** Hands over the first bytes of the range, if they arrived with the lease and match its checksums. */
  takeData(): Uint8Array
  /**
   * Reads and verifies the blocks from `offset` on, as far as they fit.
   * @param into its length is a multiple of 4 KiB.
   * @returns a view of `into` that starts at `offset`. Undefined if the blocks are damaged or the lease was lost, and the OSD must be asked.
   */
  read(offset: number, into: Uint8Array): Promise<Uint8Array | undefined>
  /** May be called more than once. */
  release(): void
}

/** Data that is written to reserved blocks as it arrives. It is neither visible nor durable until it is passed to `WriteOp.writeFull`. */
export interface Staging {
  readonly length: number
  /** Only the last piece may end inside a block of 4 KiB. The bytes must not change until the call settles. */
  append(bytes: Uint8Array): Promise<void>
  /** Frees the blocks, unless an object has them by now. */
  release(): void
}
