// An object that has been brought here from another one's OSD, for the step that makes a copy of it (copy_from).
import type { Chunks } from '../../base/mod.ts'
import type { Change } from '../../store/mod.ts'
import type { ObjectInfo, ObjectKey } from '../core/mod.ts'

export type Pairs = readonly (readonly [string, Uint8Array])[]

/** An omap that was too large to be brought in memory: kept aside on the members that will carry the write out. */
export interface SpooledOmap {
  /** Where reads find it before it is in place. */
  readonly kept: ObjectKey
  /** Whoever carries the write out has it. */
  readonly isEverywhere: boolean
  /** Puts it in place of the object. */
  placing(target: ObjectKey): Change[]
}
export interface CopiedObject extends Pick<ObjectInfo, 'mtimeMs' | 'mtimeNs'> {
  readonly userVersion: number
  readonly size: number
  readonly data: Chunks
  readonly attrs: ReadonlyMap<string, Uint8Array>
  readonly omap: Pairs
  /** Where its omap is, if that was too large to be brought in memory. */
  readonly spool?: SpooledOmap | undefined
  readonly omapHeader: Uint8Array
}
