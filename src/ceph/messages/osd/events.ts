// Unsolicited messages from an OSD to a client: watch and notify events, and backoffs.
import { bits64, bytes, type Codec, cookie, list, s32, struct, u8, u32, u64, withDefault } from '../../encoding/mod.ts'
import type { MessageKind } from '../../types.ts'
import { objectPosition, shardedPg } from './object-ids.ts'

export const WATCH_EVENT: MessageKind = { type: 44, version: 3, compat: 1 }
export const WatchEventKind = { notify: 1, complete: 2, disconnect: 3 } as const
const eventWith = <Id>(notifyId: Codec<Id>) =>
  struct({ form: withDefault(u8, 1), kind: u8, cookie, userVersion: u64, notifyId, payload: bytes, result: s32, notifier: u64 })
/** MWatchNotify. */
export const watchEvent = eventWith(u64)
/** The same message from Ceph's OSDs, whose notification ids need all 64 bits. */
export const receivedWatchEvent = eventWith(bits64)
/** The data segment of the event that completes a notify. */
export const notifyReplies = struct({
  acks: list(struct({ globalId: u64, cookie, payload: bytes })),
  timeouts: list(struct({ globalId: u64, cookie })),
})

export const OSD_BACKOFF: MessageKind = { type: 61, version: 1, compat: 1 }
export const BackoffKind = { block: 1, blocked: 2, unblock: 3 } as const
/** MOSDBackoff. */
export const osdBackoff = struct({ target: shardedPg, epoch: u32, kind: u8, id: u64, begin: objectPosition, end: objectPosition })
