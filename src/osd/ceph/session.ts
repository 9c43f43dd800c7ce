// A Ceph client as the rest of the OSD sees it: a session like a native one, named after the client's global id.
import type { MessageBody, MessageName } from '../../../proto/mod.ts'
import { assert, type Chunks, clientOfGlobalId, type EntityName, globalIdOf } from '../../base/mod.ts'
import { encode } from '../../ceph/encoding/mod.ts'
import { type CephSession, OSD_MAP, osdMapMessage, WATCH_EVENT, WatchEventKind, watchEvent } from '../../ceph/mod.ts'
import type { Endpoint } from '../../env/mod.ts'
import { parseInstance } from '../../maps/mod.ts'
import type { Session } from '../../msg/types.ts'
import { Backoffs } from './backoffs.ts'
import { SpaceShortage } from './full-pools.ts'
import type { CephHost } from './host.ts'

/** A client that is further behind skips to the newest map and then resends all its pending operations. */
const MAPS_PER_MESSAGE_MAX = 16

export class CephClient implements Session {
  readonly peer: EntityName
  readonly peerNonce: number
  readonly peerAddr: Endpoint
  readonly peerCaps: Readonly<Record<string, string>>
  readonly policy = 'lossy'
  readonly speaksCeph = true
  context: unknown
  readonly host: CephHost
  readonly wire: CephSession
  readonly backoffs: Backoffs
  readonly shortage = new SpaceShortage()
  /** Whether the client has used watch or notify. It must restart these in each interval, so it is sent every map. */
  lingers = false
  /** The newest map epoch that the client has or has been sent, or 0 if unknown. */
  epoch = 0
  readonly #onEnd: () => void

  constructor(host: CephHost, wire: CephSession, onEnd: () => void) {
    const { globalId, nonce, remote, caps } = wire.peer
    this.peer = clientOfGlobalId(globalId)
    this.peerNonce = nonce
    this.peerAddr = remote
    this.peerCaps = caps
    this.host = host
    this.wire = wire
    this.backoffs = new Backoffs(host, wire, () => this.shareMaps())
    this.#onEnd = onEnd
  }

  get closed(): boolean {
    return this.wire.closed
  }
  get pendingBytes(): number {
    return this.wire.pendingBytes
  }
  pause(): void {
    this.wire.pause()
  }
  resume(): void {
    this.wire.resume()
  }
  close(): void {
    this.wire.close()
    this.backoffs.stop()
    this.#onEnd()
  }

  /** Sends a watch event. Replies to operations are sent by CephRequest. */
  send<N extends MessageName>(type: N, body: MessageBody<N> | object, data?: Chunks): void {
    assert(type === 'WatchNotify', `cannot send ${type} to a Ceph client`)
    const { disconnected, cookie, notifyId, notifier, notifierAddr } = body as MessageBody<'WatchNotify'>
    const event = disconnected
      ? { kind: WatchEventKind.disconnect }
      : {
          kind: WatchEventKind.notify,
          notifyId,
          payload: data?.[0],
          notifier: globalIdOf(notifier, parseInstance(notifierAddr)?.nonce ?? 0),
        }
    this.wire.send(WATCH_EVENT, 0, encode(watchEvent, { cookie, ...event }))
  }
  sendEncoded(): void {
    assert(false, 'cannot send a natively encoded message to a Ceph client')
  }

  /** Sends the client the maps that it lacks, up to this OSD's epoch. */
  shareMaps(): void {
    const { map } = this.host
    const behind = map.epoch - this.epoch
    if (behind <= 0 || this.epoch === 0) return
    const maps = [map]
    while (maps.length < behind && behind <= MAPS_PER_MESSAGE_MAX) {
      const older = this.host.recentMap(map.epoch - maps.length)
      if (!older) break
      maps.unshift(older)
    }
    this.epoch = map.epoch
    this.wire.send(OSD_MAP, 0, osdMapMessage(maps, maps[0]!.epoch, map.epoch))
  }
}
