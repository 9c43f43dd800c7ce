// The types of the MDS session: requests, replies, and the handlers that the session calls.
import type { MdsOp, MessageBody, pb } from '../../../../proto/mod.ts'
import type { Message } from '../../../msg/mod.ts'
import type { Errno } from '../errors.ts'

export type Request = pb.ClientRequest.$Properties & { op: MdsOp }
export type Reply = MessageBody<'ClientReply'>

export interface SessionHandlers {
  /** Receives cap, snapshot and quota messages, in order with replies. */
  onMessage(message: Message): void
  /** Asks the client to release caps until it holds at most `maxCaps`. */
  onRecall(maxCaps: number): void
  /** All further I/O must use the OSDMap of this epoch or a newer one. */
  onFence(osdEpoch: number): void
  /** Returns the held caps and locks, for the reconnect to a new MDS. */
  reconnectState(): { caps: pb.ReconnectCap.$Properties[]; locks: pb.FileLock.$Properties[] }
  /** The session has moved to a new MDS. Messages other than requests must be sent again. */
  onReconnected(): void
  /** The cap lease is valid again. */
  onTrusted(): void
  /** Another client holds caps on this inode that this client is waiting for. */
  onWait(ino: number, what: string): void
  /** The process is about to exit or the connection to close, so final messages must be sent synchronously. @returns whether the session can be closed cleanly. */
  onExit(): boolean
  /** The session and all its caps are permanently lost. */
  onDead(error: Errno): void
}

/** A request that is queued or waiting for its reply. */
export interface PendingRequest {
  readonly tid: number
  readonly request: Request
  retry: number
  sent: boolean
  /** What the request is blocked on, once the MDS has reported it. */
  waitsFor?: string
  /** Runs synchronously when the reply arrives, before any later message is processed. */
  readonly onReply: (reply: Reply) => void
  readonly resolve: (reply: Reply) => void
  readonly reject: (error: unknown) => void
}
