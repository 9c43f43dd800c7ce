// The failure detector. It monitors the OSDs that share PGs with this one and reports heartbeat failures to the monitors.
import type { MessageBody, MessageName } from '../../../../proto/mod.ts'
import { type Chunks, type Options, PACKET_PADDING } from '../../../base/mod.ts'
import type { Env } from '../../../env/mod.ts'
import type { OSDMap } from '../../../maps/mod.ts'
import type { DiskSpace } from '../../disk/disk-space.ts'
import type { Pg } from '../../pg/pg.ts'
import type { MonLink } from '../mon-link.ts'
import { FailureReporter } from './failure-reports.ts'
import { Heartbeats, peersToWatch } from './heartbeat.ts'
import { instanceOf } from './sessions.ts'

export interface FailureDetectorHost {
  readonly env: Env
  readonly options: Options
  readonly whoami: number
  readonly map: OSDMap
  readonly epoch: number
  readonly isActive: boolean
  readonly pgs: ReadonlyMap<string, Pg>
  readonly disk: DiskSpace
  /** @internal */
  readonly links?: { readonly suspects: readonly number[] }
  guard(run: () => void): void
  send<N extends MessageName>(osd: number, type: N, body: MessageBody<N> | object, data?: Chunks): void
}

export class FailureDetector {
  readonly #host: FailureDetectorHost
  readonly #heartbeats: Heartbeats
  readonly #failures = new FailureReporter()
  #mon: MonLink | undefined
  /** Whether an update is scheduled for newly created PGs. */
  #hasNewPgs = false

  /** @param afterTick see `HeartbeatContext`. */
  constructor(host: FailureDetectorHost, afterTick = (): boolean => false) {
    const { env, options } = host
    this.#host = host
    this.#heartbeats = new Heartbeats({
      now: () => env.clock.monotonic(),
      every: (ms, callback) => env.timers.every(ms, callback),
      intervalMs: () => options.get('osd_heartbeat_interval_ms'),
      graceMs: () => options.get('osd_heartbeat_grace_ms'),
      ping: (osd, stamp) => this.#ping(osd, stamp),
      report: (osd, failed, silentMs, immediate) => this.#report(osd, failed, silentMs, immediate),
      afterTick,
    })
  }
  start(mon: MonLink): void {
    this.#mon = mon
    this.#heartbeats.start()
  }
  stop(): void {
    this.#heartbeats.stop()
  }

  get watched(): number[] {
    return this.#heartbeats.peers
  }
  /** Drops obsolete failure reports. Call this before `update`. */
  mapChanged(map: OSDMap): void {
    this.#failures.mapChanged(this.#mon, map, (osd) => this.#heartbeats.isReported(osd))
  }
  /** Recomputes the heartbeat peers after PGs or their members have changed. */
  update(): void {
    const host = this.#host
    this.#heartbeats.setPeers(host.isActive ? peersToWatch(host.map, host.whoami, host.pgs.values()) : new Map())
  }
  /** Schedules one `update` for all PGs created in this event-loop turn. */
  updateSoon(): void {
    if (this.#hasNewPgs) return
    this.#hasNewPgs = true
    this.#host.env.timers.soon(() => {
      this.#hasNewPgs = false
      this.#host.guard(() => this.update())
    })
  }

  heard(osd: number): void {
    this.#heartbeats.heard(osd)
  }
  refused(osd: number): void {
    this.#heartbeats.refused(osd)
  }
  /** The padding reveals a wrong MTU on a link that carries no data, for example because the clients are stuck before it. */
  #ping(osd: number, stamp: number): void {
    const host = this.#host
    const body = { epoch: host.epoch, stamp, reply: false, suspects: host.links?.suspects, ...host.disk.report }
    host.send(osd, 'OsdPing', body, [PACKET_PADDING])
  }
  #report(osd: number, failed: boolean, silentMs: number, immediate: boolean): void {
    const host = this.#host
    // An OSD that is not up may have no map yet.
    if (!host.isActive || !host.map.isUp(osd)) return
    const { map, epoch } = host
    const body = { target: osd, targetAddr: instanceOf(map, osd), epoch, failed, failedForMs: Math.round(silentMs), immediate }
    this.#failures.report(this.#mon, body)
  }
}
