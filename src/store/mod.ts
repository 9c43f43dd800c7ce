// The object store: the ObjectStore interface (types.ts), MemoryStore for simulation and temporary clusters, and BlockStore for disks.
/** @internal */
export { expandBlockStore } from './block/expand.ts'
export { fsckBlockStore } from './block/fsck/fsck.ts'
export type { FsckError, FsckKind, FsckReport } from './block/fsck/report.ts'
export { logPlace, type StoreTunables } from './block/layout.ts'
export { type MkfsOptions, mkfsBlockStore } from './block/mkfs.ts'
/** @internal */
export { peekOmap } from './block/peek.ts'
export { BlockStore, type BlockStoreOptions, openBlockStore } from './block/store.ts'
export { type Change, changesFromPb, changesToPb, pairsFromPb, pairsToPb, toStoreOps } from './changes.ts'
export { Damage, isLostCollection } from './damage.ts'
export * from './deprecated.ts'
export { type DiskImage, MemoryDisk } from './memory/disk.ts'
export { MemoryStore, type MemoryStoreOptions } from './memory/store.ts'
export { checkTransaction, compareObjectKeys, describeObject, omapBounds, reverseBits } from './order.ts'
/** @internal */
export { isResolvedByReopening, StoreRepairs, warnOfNoProtection } from './repairs.ts'
/** @internal */
export { isOutOfSpace, MON_RESERVE_BYTES, OSD_RESERVE_BYTES, openWithReserve, releaseReserve, SpaceReserve } from './space-reserve.ts'
export * from './types.ts'

// For other modules of Sepiola only.

/** @internal */
export { type FsckResult, runFsck } from './block/fsck/fsck.ts'
/** @internal */
export { isAcceptedLoss } from './block/fsck/report.ts'
/** @internal */
export { LostSuperblocks } from './block/superblock-copies.ts'
/** @internal */
export { MISSING_OBJECTS, REPAIRED_LOSS, UNRECORDED_LOSS } from './damage.ts'
/** @internal */
export { MAX_ATTR_NAME_BYTES, MAX_ATTR_VALUE_BYTES, MAX_NAME_BYTES, MAX_OMAP_KEY_BYTES, MAX_OMAP_VALUE_BYTES } from './order.ts'
/** @internal */
export { noteSuspects, readSuspects, SUSPECTS_MAX } from './suspects.ts'
