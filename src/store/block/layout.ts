// The layout of a block store: file names, block positions and limits. See proto/FORMATS.md, "Object store".
export const BLOCK_BYTES = 4096
export const SHARD_BLOCKS = 128
/** The first data block. Blocks 0 and 1 hold the superblock. In a block map, block number 0 means a hole. */
export const FIRST_DATA_BLOCK = 16
/** The first log block of a new store. An idle OSD's data fits before it, so little of the log has to be written at first. */
export const FIRST_LOG_BLOCK = 256
/** The longest run of damaged blocks that loses no metadata: 128 KiB. */
export const TOLERATED_RUN_BLOCKS = 32
export const SUPERBLOCK_VERSION = 2
export const ONODE_VERSION = 2
export const COLLECTION_VERSION = 2
export const FILES = { block: 'block', kv: 'db', lock: 'lock' } as const

export const DEFAULT_LOG_BYTES = 16 << 20
/** Returns the byte range of the log in the block file of a newly created store. Fault injection uses it when it corrupts data. */
export const logPlace = (logBytes = DEFAULT_LOG_BYTES): { from: number; to: number } => ({
  from: FIRST_LOG_BLOCK * BLOCK_BYTES,
  to: FIRST_LOG_BLOCK * BLOCK_BYTES + logBytes,
})
export const MIN_LOG_BYTES = 128 << 10
export const MAX_LOG_BYTES = 1 << 30
export const MIN_STORE_BYTES = 1 << 20
/** Block numbers must fit into 32 bits. */
export const MAX_STORE_BYTES = 2 ** 31 * BLOCK_BYTES

export interface StoreTunables {
  /** A write op up to this size goes through the log. A larger one is written directly to free blocks. */
  readonly deferredMaxBytes: number
  /** The maximum data of one transaction that goes through the log. The rest is written directly to free blocks. */
  readonly deferredMaxTransactionBytes: number
  /** The maximum size of a transaction's metadata and small writes. A larger transaction is rejected. */
  readonly maxTransactionBytes: number
  /** The maximum payload bytes that are queued but not yet durable. Further transactions wait in order. */
  readonly maxPendingBytes: number
  /** The size at which a log frame stops accepting more transactions. */
  readonly maxGroupBytes: number
  /** The number of logged transactions that are applied together in one batch. */
  readonly sliceRecords: number
  /** The size of in-memory changes that triggers a checkpoint immediately. */
  readonly applyBytes: number
  /** A checkpoint starts at most min(applyDelayMs, checkpointIdleMs) after the first change, so an idle store needs no replay. */
  readonly applyDelayMs: number
  readonly checkpointIdleMs: number
  /** An omap with more keys than this is shared with a clone, and is copied later in the background. */
  readonly omapCopiedKeys: number
  /** When a range with more keys than this is removed, the remaining keys are instead copied to a new omap in the background. */
  readonly omapRemovedKeys: number
  /** The number of keys that the background copy handles at a time. */
  readonly omapSliceKeys: number
  /** The size of the onode cache in bytes, including block maps. The cache of omap pages gets a third as much. */
  readonly cacheBytes: number
  /** The free space in the block file that is never worth a shrink. The KV store may hold half as much garbage. */
  readonly shrinkMinBytes: number
  /** How long space must stay unused before it is returned to the file system. */
  readonly shrinkDelayMs: number
}
export const DEFAULT_TUNABLES: StoreTunables = {
  deferredMaxBytes: 32 << 10,
  deferredMaxTransactionBytes: 256 << 10,
  maxTransactionBytes: 512 << 20,
  maxPendingBytes: 64 << 20,
  maxGroupBytes: 2 << 20,
  sliceRecords: 128,
  applyBytes: 8 << 20,
  applyDelayMs: 500,
  checkpointIdleMs: 1000,
  omapCopiedKeys: 1024,
  omapRemovedKeys: 32_768,
  omapSliceKeys: 256,
  // With 8 MiB, overwrites of 20,000 small objects are about 20% slower than with 16 MiB.
  cacheBytes: 12 << 20,
  shrinkMinBytes: 16 << 20,
  shrinkDelayMs: 2000,
}
