// A client's operation, from when it is accepted until it is answered.

import type { pb } from '../../../proto/mod.ts'
import type { Session } from '../../msg/types.ts'
import type { Span } from '../../trace/mod.ts'
import type { ObjectKey, ReqId, SnapContext } from '../core/mod.ts'
import type { SpacePolicy } from '../disk/disk-space.ts'
import type { Caller } from '../ops/caller.ts'
import type { Dialect } from './dialect.ts'

export interface ClientOp {
  readonly session: Pick<Session, 'closed' | 'send' | 'close'>
  readonly caller: Caller
  readonly reqid: ReqId
  readonly attempt: number
  readonly oid: ObjectKey
  /** What is hashed in place of its name; '' the name. */
  readonly locator: string
  /** Read as of this snapshot; 0: as it is. */
  readonly snap: number
  /** The snapshots that exist, as the client knows them. */
  readonly snapContext: SnapContext
  /** What a write makes the object's modification time; 0: now. */
  readonly mtimeMs: number
  readonly steps: readonly pb.Op.$Properties[]
  readonly data: Uint8Array
  readonly isWrite: boolean
  /** A read that others wait for: it goes ahead of what waits for the object. */
  readonly ahead?: boolean
  /** Monotonic. */
  readonly arrivedMs: number
  /** What it asks of a disk that is full. */
  readonly need: SpacePolicy
  /** Of an operation of one of Ceph's clients. */
  readonly dialect?: Dialect | undefined
  /** Of an operation that is traced. */
  readonly span?: Span | undefined
  /** Called once it is answered or dropped. */
  readonly done: () => void
}
