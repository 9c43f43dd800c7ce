// The requests that the Objecter accepts and passes to an OSD session.
import type { pb } from '../../../proto/mod.ts'
import type { Chunks } from '../../base/mod.ts'
import type { WriteLink } from '../contract/write-link.ts'
import type { CallOptions, SnapContext } from '../types.ts'

/** A step of an operation. Its payload is the next `dataLen` bytes of the request's data. */
export type WireOp = Partial<pb.Op> & { code: number }

export interface ObjectTarget {
  readonly pool: number
  readonly name: string
  readonly namespace: string
  /** The snapshot ID, or 0 for the head. */
  readonly snap: number
  /** The locator key, which is hashed instead of the name unless it is absent or empty. */
  readonly key?: string
}
export interface OpRequest extends Omit<CallOptions, 'flags' | 'unordered' | 'uncommitted'> {
  readonly target: ObjectTarget
  readonly snapContext: SnapContext
  readonly ops: readonly WireOp[]
  readonly data: Chunks
  readonly flags: number
  /** For a write, whether it has the flag full_force, which only Ceph distinguishes from full_try. */
  readonly isForced?: boolean
  /** For a write, the modification time to set. If it is absent or 0, the OSD uses its own clock. */
  readonly mtimeMs?: number
  readonly mtimeNs?: number | undefined
  /** @internal */
  readonly link?: WriteLink | undefined
  /** For a read, whether it must not see writes that are submitted after it. */
  readonly isOrderedRead?: boolean
  /** Waits neither for a free slot nor for earlier reads, because other operations depend on it. */
  readonly urgent?: boolean
  /** Whether the operation keeps the process alive until it settles. */
  readonly awaited?: boolean
}
export interface PgListRequest extends CallOptions {
  readonly pool: number
  /** A position in the order of bit-reversed hashes. The request goes to the PG that contains it. */
  readonly place: number
  readonly cursor: Uint8Array
  readonly max: number
  readonly namespace: string
  readonly allNamespaces: boolean
  readonly withRemoved?: boolean | undefined
  readonly snap?: number
}
export interface CopyRequest {
  readonly target: ObjectTarget
  /** An offset in the replica whose position on the disk is wanted. */
  readonly byte: number | undefined
}
