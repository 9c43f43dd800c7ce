// Watch events on Ceph's protocol. An OSD names a client only by its global id, and reports the end of a notification as an event.
import { pb } from '../../../proto/mod.ts'
import { decode, EntityKind, type Value } from '../../ceph/encoding/mod.ts'
import { notifyReplies, type receivedWatchEvent, WatchEventKind } from '../../ceph/mod.ts'
import type { WatchEvent } from '../ports/osds.ts'
import { entityName } from './names.ts'

const LOW_BITS = 53n

export class Notifications {
  readonly #self: { readonly globalId: number; readonly addr: string }
  #lastCookie = 0
  /**
   * A notification's id has its epoch in the upper half, so it can exceed what a number holds. These are the bits that are cut off. They
   * change once in two million epochs.
   */
  #highBits = 0n

  constructor(self: { readonly globalId: number; readonly addr: string }) {
    this.#self = self
  }

  newCookie(): number {
    return ++this.#lastCookie
  }
  exactId(notifyId: number): bigint {
    return (this.#highBits << LOW_BITS) | BigInt(notifyId)
  }

  eventOf({ kind, cookie, notifyId, notifier, result }: Value<typeof receivedWatchEvent>): WatchEvent {
    if (kind === WatchEventKind.notify) this.#highBits = notifyId >> LOW_BITS
    const { client, addr } = this.#identityOf(notifier)
    const id = Number(BigInt.asUintN(Number(LOW_BITS), notifyId))
    return { cookie, notifyId: id, notifier: client, notifierAddr: addr, disconnected: kind === WatchEventKind.disconnect, result }
  }
  /** Converts the data of the event that ends a notification. @returns an encoded NotifyResult. */
  resultOf(data: Uint8Array): Uint8Array {
    const { acks, timeouts } = data.length === 0 ? notifyReplies.absent : decode(notifyReplies, data)
    const named = ({ globalId, ...watcher }: { globalId: number; cookie: string }) => ({ ...watcher, ...this.#identityOf(globalId) })
    return pb.NotifyResult.encode({ acks: acks.map(named), timeouts: timeouts.map(named) })
  }

  /** Only this client's own address is known. */
  #identityOf(globalId: number): { client: string; addr: string } {
    return { client: entityName(EntityKind.client, globalId), addr: globalId === this.#self.globalId ? this.#self.addr : '' }
  }
}
