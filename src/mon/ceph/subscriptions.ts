// The subscriptions of one Ceph client. The monitor's subscription table decides what to send and when. This class converts the updates to
// Ceph's format.
import { type MessageName, pb } from '../../../proto/mod.ts'
import type { Value } from '../../ceph/encoding/mod.ts'
import {
  CONFIG,
  cephFsMap,
  cephFsMapUser,
  cephMdsMap,
  cephMonMap,
  FS_MAP,
  FS_MAP_USER,
  LOG,
  LOG_ACK,
  MDS_MAP,
  MON_MAP,
  type MON_SUBSCRIBE,
  OSD_MAP,
  osdMapMessage,
  SUBSCRIBE_ONCE,
} from '../../ceph/mod.ts'
import { FSMap, MonMap } from '../../maps/mod.ts'
import type { Services } from '../core/services.ts'
import { levelNumber, logForClient } from './cluster-log.ts'
import type { Link } from './link.ts'
import type { RecentMaps } from './recent-maps.ts'

const LOG_TOPIC = 'log-'

const FS_TOPIC = /^(?:fsmap|fsmap\.user|mdsmap|mdsmap\.-?\d{1,10})$/
const FS_TOPICS_MAX = 16

interface FsSubscription {
  readonly start: number
  readonly onetime: boolean
}

const isFsTopic = (topic: string): boolean => FS_TOPIC.test(topic)

/**
 * One Ceph client's subscriptions to the file system maps: `mdsmap`, `mdsmap.FSCID`, `fsmap.user` and `fsmap`. All are views of the FSMap.
 * The client receives the newest epoch and may skip earlier ones. It cannot skip up:reconnect, because a rank stays in that state until
 * each client with a session has answered or has been evicted.
 */
class FsSubscriptions {
  readonly #link: Link
  readonly #topics = new Map<string, FsSubscription>()

  constructor(link: Link) {
    this.#link = link
  }

  /** A subscription beyond the limit replaces the oldest. */
  add(topic: string, subscription: FsSubscription): void {
    this.#topics.delete(topic)
    const [oldest] = this.#topics.keys()
    if (oldest && this.#topics.size >= FS_TOPICS_MAX) this.#topics.delete(oldest)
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

export class CephSubscriptions {
  readonly #link: Link
  readonly #services: Services
  readonly #maps: RecentMaps
  readonly #fileSystems: FsSubscriptions
  #minLevel = 0
  /** The newest OSDMap epoch sent since the client last subscribed. */
  #sentEpoch = 0

  constructor(link: Link, services: Services, maps: RecentMaps) {
    this.#link = link
    this.#services = services
    this.#maps = maps
    this.#fileSystems = new FsSubscriptions(link)
    link.onUpdate = (type, body) => this.#onUpdate(type, body)
  }

  /** Unknown topics are silently ignored, as in Ceph. */
  subscribe({ topics }: Value<typeof MON_SUBSCRIBE.front>): void {
    const wanted = new Map<string, pb.Subscription.$Properties>()
    for (const [topic, { start, flags }] of topics) {
      const onetime = (flags & SUBSCRIBE_ONCE) !== 0
      if (isFsTopic(topic)) {
        this.#fileSystems.add(topic, { start, onetime })
        wanted.set('fsmap', { what: 'fsmap', start: 0, onetime: false })
        continue
      }
      const level = topic.startsWith(LOG_TOPIC) ? levelNumber(topic.slice(LOG_TOPIC.length)) : -1
      if (level >= 0) this.#minLevel = level
      else if (topic === 'osdmap') this.#sentEpoch = 0
      else if (topic !== 'monmap' && topic !== 'config') continue
      const what = level >= 0 ? 'log' : topic
      wanted.set(what, { what, start, onetime })
    }
    this.#link.toMonitor('MonSubscribe', { what: [...wanted.values()] })
    if (wanted.has('fsmap')) {
      this.#link.whenReadable(() => {
        if (!this.#link.mayRead('mds')) this.#sendFsMaps(this.#services.fsmap.map)
      })
    }
    // A client does not start until it receives its configuration, but the configuration has no version until an option is set.
    if (wanted.has('config') && this.#services.config.version === 0) this.#link.whenReadable(() => this.#sendConfig())
  }

  sendMonMap(): void {
    this.#link.toClient(MON_MAP, 0, cephMonMap(MonMap.fromPb(this.#services.monmap.map)))
  }

  #onUpdate(type: MessageName, body: object): void {
    if (type === 'MonMaps') this.sendMonMap()
    else if (type === 'ConfigUpdate') this.#sendConfig()
    else if (type === 'OsdMaps') this.#sendOsdMaps(new pb.OsdMaps(body))
    else if (type === 'FsMaps') this.#sendFsMaps(FSMap.fromPb(new pb.FsMaps(body).map ?? {}))
    else if (type === 'ClusterLog') this.#sendLog(new pb.ClusterLog(body))
    else if (type === 'ClusterLogAck') {
      this.#link.toClient(LOG_ACK, 0, { fsid: this.#services.monmap.map.fsid, lastSeq: new pb.ClusterLogAck(body).lastSeq })
    }
  }
  #sendFsMaps(map: FSMap | undefined): void {
    if (map) this.#fileSystems.publish(map)
  }
  #sendConfig(): void {
    this.#link.toClient(CONFIG, 0, Object.entries(this.#services.config.cephValuesFor(this.#link.peer)))
  }
  /** Declares the first map to be the oldest available, so that a client that lacks earlier maps does not request them. */
  #sendOsdMaps({ full, incremental, newest }: pb.OsdMaps): void {
    const maps = this.#maps.since(Math.max((full[0] ?? incremental[0])?.epoch ?? newest, this.#sentEpoch + 1))
    if (!maps[0]) return
    this.#sentEpoch = newest
    this.#link.encodedToClient(OSD_MAP, 0, osdMapMessage(maps, maps[0].epoch, newest))
  }
  #sendLog(log: pb.ClusterLog): void {
    const { fsid, mons } = MonMap.fromPb(this.#services.monmap.map)
    const names = mons.map(({ name }) => name)
    this.#link.toClient(LOG, 0, { fsid, ...logForClient(log, this.#minLevel, names) })
  }
}
