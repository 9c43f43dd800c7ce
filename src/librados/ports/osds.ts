// The port between the Objecter and the OSDs. Each protocol implements it: ../native/osds.ts and ../ceph/osds.ts.

import type { MessageBody } from '../../../proto/mod.ts'
import type { PgId } from '../../base/mod.ts'
import type { MapAddr, OSDMap } from '../../maps/mod.ts'
import type { PathStatus } from '../../msg/mod.ts'
import type { RadosError } from '../types.ts'
import type { CopyRequest, OpRequest, PgListRequest } from './requests.ts'

/** Identifies one transmission of a request, and the PG that it is for. */
export interface Envelope {
  readonly tid: number
  /** The number of earlier transmissions. */
  readonly attempt: number
  /** The map by which the request was placed. */
  readonly map: OSDMap
  readonly pg: PgId | undefined
  /** The unanswered write that the request follows. It was sent on the same session. */
  readonly leader?: { readonly tid: number; readonly pg: PgId | undefined } | undefined
}

interface Reply {
  readonly tid: number
  /** 0 or a negative errno. */
  readonly result: number
  /** The epoch of the OSD's map. */
  readonly epoch: number
  /** The OSD is not the right target, so the request has to be placed again. */
  readonly retarget: boolean
}
export interface OperationReply extends Reply {
  readonly attempt: number
  readonly userVersion: number
  /** Whether a write has created the object. Only Sepiola's protocol reports it. */
  readonly created?: boolean | undefined
  readonly results: MessageBody<'OsdOpReply'>['results']
  /** The data that each step returned. */
  readonly data: Uint8Array[]
}
export type ListReply = Reply & Pick<MessageBody<'PgListReply'>, 'objects' | 'cursor' | 'end' | 'pgNum'>
export type CopyReply = Reply & MessageBody<'CopyReply'>
export interface CommandReply extends Reply {
  readonly text: string
  readonly data: Uint8Array
}
export type QueryReply = ListReply | CopyReply | CommandReply
export type WatchEvent = Pick<MessageBody<'WatchNotify'>, 'cookie' | 'notifyId' | 'notifier' | 'notifierAddr' | 'disconnected' | 'result'>

export type LoanUpdate = Partial<Record<'renewed' | 'returned', readonly number[]>>

/** No event is reported while a method of the session is running. */
export interface OsdEvents {
  onOperationReply(reply: OperationReply): void
  onQueryReply(reply: QueryReply): void
  onWatchEvent(event: WatchEvent, payload: Uint8Array): void
  /** Whether a request that was sent on this session is unanswered. */
  awaitsReply(session: OsdSession): boolean
  /** The session has ended, but not by `close`. With a `refusal`, the OSD does not accept this client, and the session has sent nothing. */
  onReset(session: OsdSession, refusal?: RadosError): void
}

/**
 * A lossy session with one OSD instance. Requests arrive in order, unless the session is reset. A method throws a RadosError, and sends
 * nothing, if the protocol cannot perform the request.
 */
export interface OsdSession {
  readonly closed: boolean
  /** The state of the connection, for the message of a timeout. */
  readonly path?: PathStatus
  /** @param hash the hash of the object's name. */
  operate(request: OpRequest, hash: number, envelope: Envelope, traceparent: string): void
  list(request: PgListRequest, envelope: Envelope): void
  queryCopy(request: CopyRequest, envelope: Envelope): void
  /** @param command a JSON object. */
  command(command: string, envelope: Envelope): void
  /** Absent if the protocol has no loans of blocks. */
  updateLoans?(update: LoanUpdate): void
  /** Reports that the Objecter no longer expects a reply to this request from this session. */
  withdraw(tid: number): void
  close(): void
}

export interface OsdPort {
  /** Whether the protocol transmits `Envelope.leader`. */
  readonly hasLinks?: boolean
  connect(osd: number, addr: MapAddr, events: OsdEvents): OsdSession
  /**
   * Describes the state of a PG that matters to this protocol, beyond its primary and its acting set. When the description changes, the
   * PG's pending requests are sent again.
   */
  resendKey?(map: OSDMap, pg: PgId): string
  close(): Promise<void>
}
