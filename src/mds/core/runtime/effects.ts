// Events and effects: all inputs and outputs of the MDS core.
import type { MessageBody } from '../../../../proto/mod.ts'
import type { Layout } from '../format/records.ts'
import type { OmapRead, Writeback } from '../metadata/overlay.ts'
import type { CephClient } from './ceph-messages.ts'
import type { CoreOptions } from './core-options.ts'

/** Messages from clients. */
export type ClientMessage = {
  [N in 'ClientSession' | 'ClientReconnect' | 'ClientRequest' | 'ClientCaps' | 'ClientCapRelease' | 'ClientSnapAck' | 'MdsCommand']: {
    readonly type: N
    readonly body: MessageBody<N>
  }
}['ClientSession' | 'ClientReconnect' | 'ClientRequest' | 'ClientCaps' | 'ClientCapRelease' | 'ClientSnapAck' | 'MdsCommand']

/** The peer of a client connection. The daemon assigns `id`. */
export interface Connection {
  readonly id: number
  /** "client.NAME" */
  readonly peer: string
  readonly nonce: number
  readonly host: string
  /** The peer's process identity for `Env.processes`, or '' if unknown. */
  readonly process: string
  /** The `mds` caps of the peer's key. */
  readonly caps: string
  /** Present if the peer is one of Ceph's clients. */
  readonly ceph?: CephClient
}

export type Event =
  | { readonly type: 'message'; readonly connection: Connection; readonly message: ClientMessage }
  /** A connection has closed permanently. `isLast` means that the client announced the exit of its process. */
  | { readonly type: 'gone'; readonly connection: number; readonly isLast?: boolean }
  /** A connection is interrupted. The client may or may not reconnect. */
  | { readonly type: 'interrupted'; readonly connection: number }
  | { readonly type: 'loaded'; readonly id: number; readonly read: OmapRead }
  | { readonly type: 'loadFailed'; readonly id: number; readonly code: string; readonly text: string }
  /** Every event up to `seq` is durable in the journal. */
  | { readonly type: 'journaled'; readonly seq: number }
  /** The batching delay has passed. `all` means journal immediately, even if an append is in flight. */
  | { readonly type: 'gathered'; readonly all?: boolean }
  | { readonly type: 'written'; readonly writeback: Writeback }
  /**
   * The result of a job, in `value` or `data`. For a probe, `mtimeMs` is the time when the end of the data was written, or 0 if there is no
   * data.
   */
  | {
      readonly type: 'done'
      readonly id: number
      readonly value?: number
      readonly mtimeMs?: number
      readonly data?: Uint8Array
      readonly error?: string
    }
  | { readonly type: 'state'; readonly state: ServingState }
  /** The free space in the data pools. */
  | { readonly type: 'capacity'; readonly availBytes: number }
  /** `fs set` or `fs add_data_pool` has changed the settings. */
  | {
      readonly type: 'settings'
      readonly settings: Pick<CoreOptions, 'dataPools' | 'maxFileSize' | 'sessionTimeoutMs' | 'sessionAutocloseMs'>
    }
  /** There is a new OSDMap, with the cluster's format and its blocklist. */
  | { readonly type: 'osdMap'; readonly epoch: number; readonly format: number; readonly isBlocklisted: (addr: string) => boolean }
  /** A client may have cancelled writes in this OSDMap epoch. The daemon already has that map, so its jobs use it. */
  | { readonly type: 'barrier'; readonly epoch: number }
  /** The metadata pool has become full, or is no longer full. */
  | { readonly type: 'full'; readonly full: boolean }
  | { readonly type: 'tick' }
export type ServingState = 'starting' | 'reconnect' | 'rejoin' | 'clientreplay' | 'active'

/** A long-running operation that the daemon performs for the core. Jobs in the purge queue are resumed after a crash. */
export type Job =
  /** Removes the objects that hold the first `bytes` bytes of a file. */
  | { readonly kind: 'removeData'; readonly ino: number; readonly layout: Layout; readonly bytes: number; readonly snaps: SnapSet }
  | { readonly kind: 'removeObjects'; readonly oids: readonly string[] }
  /** Removes all keys from an object's omap and keeps its header. */
  | { readonly kind: 'clearObject'; readonly oid: string }
  /** Removes a file's data between `size` and `from`. */
  | {
      readonly kind: 'truncate'
      readonly ino: number
      readonly layout: Layout
      readonly size: number
      readonly from: number
      readonly snaps: SnapSet
    }
  /** Finds the end of a file's data, which is between `from` and `to`. */
  | { readonly kind: 'probe'; readonly ino: number; readonly layout: Layout; readonly from: number; readonly to: number }
  /** Reads the size and the voucher of a file's first object. */
  | { readonly kind: 'voucher'; readonly ino: number; readonly layout: Layout }
  /** Blocklists a client and returns the OSDMap epoch that contains the entry. */
  | { readonly kind: 'blocklist'; readonly addr: string }
  /** Returns 1 if the process has definitely exited. */
  | { readonly kind: 'process'; readonly name: string }
  /** The result is the new id, or 0 if a data pool cannot have snapshots of directories. */
  | { readonly kind: 'createSnap' }
  /** Removes a snapshot from the first data pool. */
  | { readonly kind: 'removeSnap'; readonly snapid: number }
  /** Removes every snapshot up to `last` that is not in `kept` from the other data pools. */
  | { readonly kind: 'sweepSnaps'; readonly last: number; readonly kept: readonly number[] }
  /** Writes objects that are not referenced yet, replacing anything that a crash left there. */
  | { readonly kind: 'writeObjects'; readonly objects: readonly NewObject[] }
export interface NewObject {
  readonly oid: string
  readonly header: Uint8Array
  readonly entries: readonly (readonly [string, Uint8Array])[]
}
export interface SnapSet {
  readonly seq: number
  readonly snaps: readonly number[]
}

export type Effect =
  /** Reads the omap of one object: the header and up to `max` keys after `after`, or just `keys`. */
  | {
      readonly type: 'load'
      readonly id: number
      readonly oid: string
      readonly range: { readonly after: string; readonly max: number } | { readonly keys: readonly string[] }
    }
  /** Appends an event to the journal. Events come in order. */
  | { readonly type: 'journal'; readonly seq: number; readonly event: Uint8Array }
  /** There are changes that no client waits for. The daemon must send `gathered` after the batching delay. */
  | { readonly type: 'gather' }
  | { readonly type: 'write'; readonly writeback: Writeback }
  /** All events up to `seq` are in the omaps, so the journal can be trimmed up to there. */
  | { readonly type: 'expire'; readonly seq: number }
  | { readonly type: 'send'; readonly connection: number; readonly message: OutMessage }
  | { readonly type: 'close'; readonly connection: number }
  | { readonly type: 'job'; readonly id: number; readonly job: Job }
  /** The core is ready for the next state. */
  | { readonly type: 'wantState'; readonly state: 'up:reconnect' | 'up:rejoin' | 'up:clientreplay' | 'up:active' }
  | { readonly type: 'damage'; readonly what: string }
  | { readonly type: 'log'; readonly level: 'info' | 'warn'; readonly text: string }

type OutName = 'ClientSession' | 'ClientReply' | 'ClientCaps' | 'ClientSnap' | 'ClientQuota' | 'MdsCommandReply'
export interface OutMessage {
  readonly type: OutName
  readonly body: object
  readonly data?: Uint8Array
}
