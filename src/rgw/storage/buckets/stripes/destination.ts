// The common interface of the two ways of storing an upload's pieces: sent-pieces.ts and staged-pieces.ts.
import type { Chunks } from '../../../../base/mod.ts'
import type { Staging } from '../../../../librados/contract/local.ts'
import type { ByteBudget } from '../../../common/byte-budget.ts'
import type { SlowUploads } from './slow-uploads.ts'
import type { UploadBuffer } from './upload-buffer.ts'

export interface StripeWriterOptions {
  readonly bucketId: string
  readonly tag: string
  /** The data pool. Empty or undefined for the default pool. */
  readonly pool?: string | undefined
  readonly stripeSize: number
  /** The number of bytes that the head should hold: 0, or the stripe size. The writer's `headSize` tells how many it does hold. */
  readonly headSize: number
  /** The size of the data, if it is known. */
  readonly expectedBytes?: number | undefined
  readonly budget: ByteBudget
  readonly slow: SlowUploads
  /** Called and awaited once, before the first stripe is written. `headSize` is final by then. */
  readonly beforeStripes: () => Promise<void>
  readonly signal: AbortSignal | undefined
}

/** The bytes of a head, in memory or already on the OSD's disk. */
export type HeadData = Chunks | Staging

/** Registers a write that has started. The writer waits for it, and reports its error. */
export type TrackWrite = (write: Promise<unknown>) => void

export interface Destination {
  /** The maximum size of the head. All other bytes are in stripes. */
  readonly headSize: number
  readonly head: HeadData
  /** Whether the pieces should be collected in slots. */
  readonly takesSlots: boolean
  /** The bytes in memory that `flush` would write. */
  readonly heldBytes: number
  /** Takes over the next piece. It is within one stripe, and only the last piece may end inside a block. */
  add(piece: UploadBuffer): void
  flush(): void
  /** Starts to write all that is not in the head. */
  end(): void
  /** @param isStored the head has been written. */
  close(isStored: boolean): void
}
