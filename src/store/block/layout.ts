// The layout of a block store: file names, block positions, and bounds. See proto/FORMATS.md, "Object store".
export const blockBytes = 4096
export const shardBlocks = 128
/** Block 0 and 1 hold the superblock; data starts here. Block number 0 in a block map means a hole. */
export const firstDataBlock = 16
/** Where a new store has its log. What an idle OSD keeps fits before it, so that little of the log has to be written at first. */
export const firstLogBlock = 256
export const superblockVersion = 2
export const onodeVersion = 2
export const collectionVersion = 2
export const files = { block: 'block', kv: 'db', lock: 'lock' } as const

export const defaultLogBytes = 16 << 20
/** Where a store that is made now has its log, in bytes of the block file: for whoever damages data on purpose. */
export const logPlace = (logBytes = defaultLogBytes): { from: number; to: number } => ({
  from: firstLogBlock * blockBytes,
  to: firstLogBlock * blockBytes + logBytes,
})
export const minLogBytes = 128 << 10
export const maxLogBytes = 1 << 30
export const minStoreBytes = 1 << 20
/** Block numbers are 32 bits; block maps hold them plus nothing else. */
export const maxStoreBytes = 2 ** 31 * blockBytes

export interface StoreTunables {
  /** A write op up to this size goes through the log; a larger one is written to free blocks at once. */
  readonly deferredMaxBytes: number
  /** The same per transaction: what comes on top is written to free blocks. */
  readonly deferredMaxTransactionBytes: number
  /** A transaction whose metadata and small writes take more is refused. */
  readonly maxTransactionBytes: number
  /** Payload bytes queued and not yet durable; transactions beyond wait in order. */
  readonly maxPendingBytes: number
  /** Transactions gathered into one log frame end here, unless one alone is larger. */
  readonly maxGroupBytes: number
  /** Logged transactions that wait to be worked out together. */
  readonly sliceRecords: number
  /** Changes that lie over the KV store in memory: beyond, a checkpoint takes them there at once. */
  readonly applyBytes: number
  /** A checkpoint begins at the latest when the first change is as old as the smaller of these. So an idle store needs no replay. */
  readonly applyDelayMs: number
  readonly checkpointIdleMs: number
  /** An omap with more keys is shared with a clone, and parted from it behind. */
  readonly omapCopiedKeys: number
  /** Of a range with more keys, what is not in it is carried over behind. */
  readonly omapRemovedKeys: number
  /** Keys that are carried over at a time. */
  readonly omapSliceKeys: number
  /** Onodes kept in memory, weighed by their block maps. */
  readonly cacheBytes: number
}
export const defaultTunables: StoreTunables = {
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
  // With 8 MiB, writes over 20,000 small objects were a fifth slower than with 16.
  cacheBytes: 12 << 20,
}
