// Measures what a cluster's size costs a monitor, on the services of a simulated cluster's leader at the end of the run.
import { type MessageName, messageTypes } from '../../../proto/mod.ts'
import { EMPTY_BYTES, type EntityName, silentLogger } from '../../../src/base/mod.ts'
import type { DaemonMessage, MonContext, StoreReader, StoreWrite } from '../../../src/mon/core/common/service.ts'
import { SlicedWork } from '../../../src/mon/core/common/sliced.ts'
import type { PendingMap } from '../../../src/mon/core/osdmap/pending.ts'
import { Subscriptions } from '../../../src/mon/sessions/subscriptions.ts'
import type { Session } from '../../../src/msg/mod.ts'
import { median } from '../report.ts'
import { FSID, PGS_PER_OSD, REPLICAS, type ScaleCluster } from './cluster.ts'

const REPORTS = 1000
const ROUNDS = 5
/** A host's OSDs fall silent together. */
const TARGETS = 10
const EPOCHS = 60

export interface MonitorFigures {
  /** CPU, milliseconds: 1,000 reports that an OSD is silent. */
  readonly failureReportsMs: number
  /** For the leader to make the epoch that has an OSD down; for every monitor to go by it, to tell those who wait for it, and to tell everybody. */
  readonly makeEpochMs: number
  readonly followMs: number
  readonly tellWaitingMs: number
  readonly tellAllMs: number
}

function cpuMs(run: () => void): number {
  const before = process.cpuUsage()
  run()
  const { user, system } = process.cpuUsage(before)
  return (user + system) / 1000
}

export function measureMonitor(cluster: ScaleCluster): MonitorFigures {
  const context = contextOf(cluster)
  return { failureReportsMs: measureReports(cluster, context), ...measureEpochs(cluster, context) }
}

function measureReports({ leader, map }: ScaleCluster, context: MonContext): number {
  const up = map.osds.filter((osd) => osd.up).map(({ id }) => id)
  const { codec } = messageTypes.OsdFailure
  const tell = (failed: boolean): void => {
    for (let i = 0; i < REPORTS; i++) {
      const target = up[i % Math.min(TARGETS, up.length - 1)] as number
      const reporter = up[(i * 13 + TARGETS) % up.length] as number
      const { host, port, nonce } = map.addrOf(target) as { host: string; port: number; nonce: number }
      const said = { target, targetAddr: `${host}:${port}/${nonce}`, epoch: map.epoch, failed, failedForMs: 0, immediate: false }
      const from = `osd.${reporter === target ? up.at(-1) : reporter}`
      leader.services.osdmap.handle(messageOf('OsdFailure', codec.decode(codec.encode(said)), from), context)
    }
  }
  const round = (): number => {
    const ms = cpuMs(() => tell(true))
    tell(false)
    return ms
  }
  return Math.min(...Array.from({ length: ROUNDS }, round))
}

/** An OSD goes down and comes back, time and again; medians. */
function measureEpochs(cluster: ScaleCluster, context: MonContext): Omit<MonitorFigures, 'failureReportsMs'> {
  const { map, monitors, osds, clients } = cluster
  const { osdmap } = cluster.leader.services
  const store = new Overlay(cluster.leaderStore)
  const subscriptions = new Subscriptions([osdmap])
  const followers = Array.from({ length: Math.ceil((osds.length + clients.length) / monitors.length) }, (_, i) => listener(i))
  for (const session of followers) subscriptions.subscribe(session, 'osdmap', map.epoch, false)
  const pushAll = (): void => new SlicedWork(subscriptions.push(() => context)).finish()
  pushAll()
  // Its share of the OSDs that have PGs in common with the failing OSD, and a client.
  const peers = Math.min(osds.length, PGS_PER_OSD * REPLICAS * (REPLICAS - 1))
  const waiting = followers.slice(0, 1 + Math.ceil(peers / monitors.length))
  const epoch = (edit: (pending: PendingMap) => void): number[] => {
    edit(osdmap.pending)
    let writes: StoreWrite[] = []
    const make = cpuMs(() => {
      writes = osdmap.takePending(context)
    })
    store.commit(writes)
    const follow = cpuMs(() => osdmap.refresh(store, context))
    for (const session of waiting) subscriptions.markWaiting(session)
    const tellWaiting = cpuMs(() => subscriptions.pushToWaiting(context))
    return [make, follow, tellWaiting, cpuMs(pushAll)]
  }
  const target = map.osds.find((osd) => osd.up)?.id as number
  const epochs = Array.from({ length: EPOCHS }, (_, i) =>
    epoch((pending) => (i % 2 === 0 ? pending.markDown(target, context.nowMs, true) : pending.editOsd(target, { up: true }))),
  )
  const [makeEpochMs, followMs, tellWaitingMs, tellAllMs] = [0, 1, 2, 3].map((step) => median(epochs.map((ms) => ms[step] as number))) as [
    number,
    number,
    number,
    number,
  ]
  return { makeEpochMs, followMs, tellWaitingMs, tellAllMs }
}

const messageOf = (type: MessageName, body: object, from: string): DaemonMessage =>
  ({ type, body, data: EMPTY_BYTES, from }) as unknown as DaemonMessage

/** The monitor's store, with additional epochs that only this measurement sees. */
class Overlay implements StoreReader {
  readonly #below: StoreReader
  readonly #written = new Map<string, Uint8Array | undefined>()
  constructor(below: StoreReader) {
    this.#below = below
  }
  commit(writes: readonly StoreWrite[]): void {
    for (const write of writes) this.#written.set(`${write.prefix} ${write.key}`, write.op === 'put' ? write.value : undefined)
  }
  get(prefix: string, key: string): Uint8Array | undefined {
    const own = `${prefix} ${key}`
    return this.#written.has(own) ? this.#written.get(own) : this.#below.get(prefix, key)
  }
  keys(prefix: string): string[] {
    return this.#below.keys(prefix)
  }
}

/** A session as far as subscriptions go: it takes encoded messages, and drops them. */
const listener = (i: number): Session =>
  ({
    peer: `osd.${i}` as EntityName,
    pendingBytes: 0,
    closed: false,
    sendEncoded: () => {},
  }) as unknown as Session

function contextOf({ world, options, leader }: ScaleCluster): MonContext {
  return {
    nowMs: world.nowMs,
    monotonicMs: world.nowMs,
    name: leader.name,
    machine: {},
    fsid: FSID,
    isLeader: true,
    leader: leader.name,
    quorum: leader.quorum,
    mons: [],
    monmapEpoch: 1,
    electionEpoch: leader.electionEpoch,
    quorumSinceMs: 0,
    options,
    log: silentLogger,
    randomBytes: (length) => new Uint8Array(length),
    clog: () => {},
  }
}
