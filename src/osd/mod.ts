// The object storage daemon (OSD). `mkfsOsd` creates a data directory, `startOsd` runs an OSD on it, and `registerClass` adds an object
// class.
export { OsdDaemon } from './daemon/daemon.ts'
export { initializeStore, type MkfsOsdOptions, mkfsOsd } from './daemon/data-dir.ts'
export type { MonLink } from './daemon/mon-link.ts'
export { type OsdContents, Rewinder } from './daemon/rewind.ts'
export { type Osd, type StartOsdOptions, startOsd } from './daemon/start.ts'
export type { OsdDaemonOptions, OsdIdentity } from './daemon/types.ts'
export { mkfsMetaOps } from './disk/map-store.ts'
export { registerClass, registerModule } from './ops/classes/registry.ts'
export type { ClassMethod, ClassObject, ObjectClass } from './ops/classes/types.ts'
export type { OpEvent } from './stats/stopwatch.ts'

// For other modules of Sepiola only.

/** @internal */
export { Catalog, type StoppedOsd } from './offline/catalog.ts'
/** @internal */
export { fsckOsd, hasLoss, isFatal, type Losses } from './offline/fsck.ts'
/** @internal */
export { openCopy } from './offline/open-copy.ts'
/** @internal */
export type { StoredObject } from './offline/stored-object.ts'
