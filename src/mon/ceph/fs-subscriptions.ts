// One Ceph client's subscriptions to the file system maps: `mdsmap`, `mdsmap.FSCID`, `fsmap.user` and `fsmap`. All are views of the FSMap.
// The client receives the newest epoch and may skip earlier ones. It cannot skip up:reconnect, because a rank stays in that state until
// each client with a session has answered or has been evicted.
import { cephFsMap, cephFsMapUser, cephMdsMap, FS_MAP, FS_MAP_USER, MDS_MAP } from '../../ceph/mod.ts'
import { FSMap } from '../../maps/mod.ts'
import type { Link } from './link.ts'

const TOPIC = /^(?:fsmap|fsmap\.user|mdsmap|mdsmap\.-?\d{1,10})$/
const TOPICS_MAX = 16

interface Subscription {
  readonly start: number
  readonly onetime: boolean
}

export const isFsTopic = (topic: string): boolean => TOPIC.test(topic)

export class FsSubscriptions {
  readonly #link: Link
  readonly #topics = new Map<string, Subscription>()

  constructor(link: Link) {
    this.#link = link
  }

  /** A subscription beyond the limit replaces the oldest. */
  add(topic: string, subscription: Subscription): void {
    this.#topics.delete(topic)
    const [oldest] = this.#topics.keys()
    if (oldest && this.#topics.size >= TOPICS_MAX) this.#topics.delete(oldest)
    this.#topics.set(topic, subscription)
  }

  publish(whole: FSMap): void {
    const map = this.#visiblePart(whole)
    for (const [topic, { start, onetime }] of this.#topics) {
      if (map.epoch < start) continue
      if (onetime) this.#topics.delete(topic)
      else this.#topics.set(topic, { start: map.epoch + 1, onetime })
      this.#send(topic, map)
    }
  }

  /** A client that may not read the map receives an empty one. It then fails with ENOENT, where silence would make it wait forever. */
  #visiblePart(map: FSMap): FSMap {
    return this.#link.mayRead('mds') ? map : new FSMap({ ...map, filesystems: [], daemons: [] })
  }

  #send(topic: string, map: FSMap): void {
    const { epoch, fsid } = map
    if (topic === 'fsmap') this.#link.toClient(FS_MAP, 0, { epoch, map: cephFsMap(map) })
    else if (topic === 'fsmap.user') this.#link.toClient(FS_MAP_USER, 0, { epoch, map: cephFsMapUser(map) })
    else {
      const [, fscid] = topic.split('.')
      const fs = fscid === undefined ? map.filesystems[0] : map.fs(Number(fscid))
      this.#link.toClient(MDS_MAP, 0, { fsid, epoch, map: cephMdsMap(map, fs), name: fs?.name })
    }
  }
}
