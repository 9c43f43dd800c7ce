// The ServiceMap: the services that run on top of the cluster, such as gateways and programs that register through librados. Every monitor
// in quorum receives each beacon and keeps it in memory. A service that stops sending beacons is removed.
import { pb } from '../../../../proto/mod.ts'
import type { Replies } from '../../../base/commands/replies.ts'
import { fromUtf8, isDrawnGlobalId, jsonOrUndefined, stamp, utf8 } from '../../../base/mod.ts'
import { answer } from '../common/command-output.ts'
import type { Command, DaemonMessage, MonContext, MonService } from '../common/service.ts'

const GRACE_MS = 15_000
const DAEMONS_MAX = 10_000
const COUNTERS_DEPTH_MAX = 16

const isWithinDepth = (value: unknown, levels: number): boolean =>
  typeof value !== 'object' || value === null || (levels > 0 && Object.values(value).every((member) => isWithinDepth(member, levels - 1)))

interface Daemon {
  readonly beacon: pb.ServiceBeacon
  readonly heardMs: number
  readonly epoch: number
}
export interface ServiceLine {
  readonly service: string
  readonly summary: string
}

export class ServiceMapService implements MonService {
  readonly name = 'servicemap'
  readonly messages = ['ServiceBeacon'] as const
  readonly everywhere = ['ServiceBeacon'] as const
  readonly commands: readonly Command[] = [
    {
      prefix: 'service dump',
      description: 'list the gateways and other services that have registered with the monitors',
      args: [],
      permission: 'r',
      run: (request) => answer(request, this.json() satisfies Replies['service dump'], () => JSON.stringify(this.json(), undefined, 4)),
    },
    {
      prefix: 'service perf',
      description: 'dump the counters that gateways have reported',
      args: [],
      permission: 'r',
      run: (request) =>
        answer(request, this.#counters() satisfies Replies['service perf'], () => JSON.stringify(this.#counters(), undefined, 4)),
    },
  ]
  onBeacon: (beacon: pb.ServiceBeacon, from: string) => void = () => {}
  /** By service, then by daemon. */
  readonly #services = new Map<string, Map<string, Daemon>>()
  #epoch = 1
  #modifiedMs = 0

  refresh(): void {}
  hasPending(): boolean {
    return false
  }
  takePending(): [] {
    return []
  }

  handle(message: DaemonMessage, context: MonContext): [] {
    if (message.type !== 'ServiceBeacon') return []
    this.#hear(message.body, context)
    this.onBeacon(message.body, message.from)
    return []
  }
  /** A monitor that has restarted would otherwise know no gateway until its next beacon. */
  exportMemory(): Uint8Array | undefined {
    const beacons = this.gateways().map((beacon) => Buffer.from(pb.ServiceBeacon.encode(beacon)).toString('base64'))
    return beacons.length > 0 ? utf8(JSON.stringify(beacons)) : undefined
  }
  importMemory(bytes: Uint8Array, context: MonContext): void {
    for (const text of JSON.parse(fromUtf8(bytes)) as string[]) {
      const beacon = pb.ServiceBeacon.decode(Buffer.from(text, 'base64'))
      if (beacon.startMs > (this.#services.get(beacon.service)?.get(beacon.daemon)?.beacon.startMs ?? -1)) this.#hear(beacon, context)
    }
  }
  #hear(beacon: pb.ServiceBeacon, context: MonContext): void {
    const { service, daemon, gid } = beacon
    if (service === '' || daemon === '') return
    const known = this.#services.get(service)?.get(daemon)
    if (beacon.stopping) {
      if (known?.beacon.gid === gid) this.#forget(service, daemon, context)
      return
    }
    if (!known && this.#size >= DAEMONS_MAX) return
    const isNew = known?.beacon.gid !== gid
    if (isNew) this.#changed(context)
    const daemons = this.#services.get(service) ?? new Map<string, Daemon>()
    this.#services.set(service, daemons)
    daemons.set(daemon, { beacon, heardMs: context.monotonicMs, epoch: isNew ? this.#epoch : (known?.epoch ?? this.#epoch) })
  }
  tick(context: MonContext): void {
    for (const [service, daemons] of this.#services) {
      for (const [daemon, { heardMs }] of daemons) if (context.monotonicMs - heardMs > GRACE_MS) this.#forget(service, daemon, context)
    }
  }
  get #size(): number {
    return [...this.#services.values()].reduce((sum, { size }) => sum + size, 0)
  }
  #changed({ nowMs }: MonContext): void {
    this.#epoch++
    this.#modifiedMs = nowMs
  }
  #forget(service: string, daemon: string, context: MonContext): void {
    const daemons = this.#services.get(service)
    daemons?.delete(daemon)
    if (daemons?.size === 0) this.#services.delete(service)
    this.#changed(context)
  }

  /** Returns the latest beacon of each S3 gateway. */
  gateways(): pb.ServiceBeacon[] {
    return [...(this.#services.get('rgw')?.values() ?? [])].map(({ beacon }) => beacon)
  }
  /** Returns the metadata that each daemon reports, by service. */
  metadata(): [service: string, daemons: Readonly<Record<string, string>>[]][] {
    return [...this.#services].map(([service, daemons]) => [service, [...daemons.values()].map(({ beacon }) => beacon.metadata)])
  }
  /**
   * Keyed by "SERVICE.DAEMON". Any client can send a beacon, so counters that are invalid JSON or too deeply nested to serialise are
   * omitted.
   */
  #counters() {
    const all = [...this.#services.values()].flatMap((daemons) => [...daemons.values()])
    const rows = all.flatMap(({ beacon: { service, daemon, counters } }) => {
      const parsed = jsonOrUndefined(counters)
      return parsed !== undefined && isWithinDepth(parsed, COUNTERS_DEPTH_MAX) ? [[`${service}.${daemon}`, parsed]] : []
    })
    return Object.fromEntries(rows)
  }
  json() {
    const services = [...this.#services]
      .sort(([a], [b]) => (a < b ? -1 : 1))
      .map(([service, daemons]) => {
        const rows = [...daemons.values()].map(({ beacon, epoch }) => [
          // Ceph clients look for the name that they registered.
          isDrawnGlobalId(beacon.gid) ? beacon.daemon : String(beacon.gid),
          {
            start_epoch: epoch,
            start_stamp: stamp(beacon.startMs),
            gid: beacon.gid,
            addr: beacon.addr,
            metadata: beacon.metadata,
            task_status: beacon.status,
          },
        ])
        return [service, { daemons: { summary: '', ...Object.fromEntries(rows) } }]
      })
    return { epoch: this.#epoch, modified: stamp(this.#modifiedMs), services: Object.fromEntries(services) }
  }
  /** @param offsetMs the wall clock minus the monotonic clock. */
  statuses(offsetMs: number): object {
    const statusOf = ({ beacon, heardMs }: Daemon): object => {
      const heard = stamp(heardMs + offsetMs)
      return { status_stamp: heard, last_beacon: heard, status: beacon.status }
    }
    const byDaemon = (daemons: Map<string, Daemon>): object => Object.fromEntries([...daemons].map(([name, one]) => [name, statusOf(one)]))
    return Object.fromEntries([...this.#services].map(([service, daemons]) => [service, byDaemon(daemons)]))
  }
  /** Returns the summary lines for `ceph status`. */
  lines(): ServiceLine[] {
    return [...this.#services]
      .sort(([a], [b]) => (a < b ? -1 : 1))
      .map(([service, daemons]) => {
        const count = (name: string): number => new Set([...daemons.values()].flatMap(({ beacon }) => beacon.metadata[name] ?? [])).size
        const [hosts, zones] = [count('hostname'), count('zone_name')]
        const where = [...(hosts > 0 ? [`${hosts} hosts`] : []), ...(zones > 0 ? [`${zones} zones`] : [])]
        const tail = where.length > 0 ? ` (${where.join(', ')})` : ''
        return { service, summary: `${daemons.size} daemon${daemons.size === 1 ? '' : 's'} active${tail}` }
      })
  }
}
