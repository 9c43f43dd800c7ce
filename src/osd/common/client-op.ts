// A client operation, from acceptance to reply.

import type { pb } from '../../../proto/mod.ts'
import type { Session } from '../../msg/types.ts'
import type { Span } from '../../trace/mod.ts'
import type { ObjectKey, ReqId, SnapContext } from '../core/mod.ts'
import type { SpacePolicy } from '../disk/disk-space.ts'
import type { Caller } from '../ops/caller.ts'
import type { Lender } from '../ops/op-context.ts'
import type { Dialect } from './dialect.ts'

/** The write that another write follows (clients/leader.ts). */
export interface Leader {
  /** Whether the leader is in this OSD's store, and no other OSD has a part in it. */
  isOrdered(): boolean
  /** The first call returns a promise if the leader may still be ordered. */
  wait(): Promise<void> | undefined
}

export interface ClientOp {
  readonly session: Pick<Session, 'closed' | 'send' | 'close'>
  readonly caller: Caller
  readonly reqid: ReqId
  readonly attempt: number
  readonly oid: ObjectKey
  /** The locator key, which is hashed instead of the name, or '' to hash the name. */
  readonly locator: string
  /** The snapshot to read, or 0 for the head. */
  readonly snap: number
  /** The existing snapshots, as known to the client. */
  readonly snapContext: SnapContext
  /** The modification time that a write sets, or 0 for the current time. */
  readonly mtimeMs: number
  readonly mtimeNs?: number | undefined
  readonly steps: readonly pb.Op.$Properties[]
  readonly data: Uint8Array
  readonly isWrite: boolean
  /** Whether this read goes ahead of the operations queued on the object, because they may be waiting for it. */
  readonly ahead?: boolean
  /** Whether this read may see writes that are not durable yet. */
  readonly isUncommitted?: boolean
  /** The monotonic time of arrival. */
  readonly arrivedMs: number
  /** How the operation is treated on a full disk. */
  readonly need: SpacePolicy
  /** Set for an operation from a Ceph client. */
  readonly dialect?: Dialect | undefined
  /** @internal Set if the client may borrow blocks. */
  readonly lender?: Lender | undefined
  /** Set if the write must not take effect before another write. */
  readonly leader?: Leader | undefined
  /** Set if the operation is traced. */
  readonly span?: Span | undefined
  /** Called when the operation has been answered or dropped. */
  readonly done: () => void
}
