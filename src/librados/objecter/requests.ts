// The types of the requests that the Objecter accepts and of the replies that it returns.
import type { MessageBody } from '../../../proto/mod.ts'
import type { Chunks } from '../../base/mod.ts'
import type { Session } from '../../msg/mod.ts'
import type { CallOptions, SnapContext } from '../types.ts'
import type { WireOp } from './ops.ts'

export interface ObjectTarget {
  readonly pool: number
  readonly name: string
  readonly namespace: string
  /** The snapshot ID, or 0 for the head. */
  readonly snap: number
  /** The locator key, which is hashed instead of the name unless it is absent or empty. */
  readonly key?: string
}
export interface OpRequest extends Omit<CallOptions, 'flags' | 'unordered'> {
  readonly target: ObjectTarget
  readonly snapContext: SnapContext
  readonly ops: readonly WireOp[]
  readonly data: Chunks
  readonly flags: number
  /** For a write, the modification time to set. If it is absent or 0, the OSD uses its own clock. */
  readonly mtimeMs?: number
  /** For a read, whether it must not see writes that are submitted after it. */
  readonly isOrderedRead?: boolean
  /** Waits neither for a free slot nor for earlier reads, because other operations depend on it. */
  readonly urgent?: boolean
  /** Whether the operation keeps the process alive until it settles. */
  readonly awaited?: boolean
}
export interface OpReply {
  readonly result: number
  readonly userVersion: number
  /** The epoch of the OSD's map. */
  readonly epoch: number
  readonly results: MessageBody<'OsdOpReply'>['results']
  readonly data: Uint8Array[]
  /** The session that delivered the reply. */
  readonly session: Session | undefined
  readonly placement: string | undefined
  /** The number of times that the operation was sent. */
  readonly attempts: number
}
export interface PgListRequest extends CallOptions {
  readonly pool: number
  /** A position in the order of bit-reversed hashes. The request goes to the PG that contains it. */
  readonly place: number
  readonly cursor: Uint8Array
  readonly max: number
  readonly namespace: string
  readonly allNamespaces: boolean
  readonly snap?: number
}
