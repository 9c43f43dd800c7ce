// The source object of a copy_from step, after it has been fetched from its OSD.
import type { Chunks } from '../../base/mod.ts'
import type { Change } from '../../store/mod.ts'
import type { ObjectInfo, ObjectKey } from '../core/mod.ts'

export type Pairs = readonly (readonly [string, Uint8Array])[]

/** An omap that was too large to hold in memory, and is spooled on the members that will apply the write. */
export interface SpooledOmap {
  /** The temporary object, which serves reads until the omap is moved into place. */
  readonly kept: ObjectKey
  /** Whether every member that will apply the write has the spool. */
  readonly isEverywhere: boolean
  /** Returns the changes that replace the target with the spool. */
  placing(target: ObjectKey): Change[]
}
export interface CopiedObject extends Pick<ObjectInfo, 'mtimeMs' | 'mtimeNs'> {
  readonly userVersion: number
  readonly size: number
  readonly data: Chunks
  readonly attrs: ReadonlyMap<string, Uint8Array>
  readonly omap: Pairs
  /** The spool that holds the omap, if it was too large to hold in memory. */
  readonly spool?: SpooledOmap | undefined
  readonly omapHeader: Uint8Array
}
