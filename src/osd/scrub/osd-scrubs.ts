// The state that all scrubs of one OSD share: slots, the cluster log, the OSD's load, and the number of replicas that have been repaired.
import type { MessageBody, MessageName } from '../../../proto/mod.ts'
import type { Options } from '../../base/mod.ts'
import type { Env } from '../../env/mod.ts'
import type { OSDMap } from '../../maps/mod.ts'
import type { Message } from '../../msg/types.ts'
import { pgFromPb, servedPg } from '../core/mod.ts'
import { type ClogLevel, ClusterLog } from '../stats/cluster-log.ts'
import { Throttle } from '../throttling/throttle.ts'
import { MachineLoad } from './load.ts'

interface BusyPg {
  readonly scrubber: { request(kind: 'scrub' | 'deep-scrub' | 'repair'): void }
  readonly recovery: { readonly recovering: boolean; readonly backfilling: boolean }
  /** The pending client operations. */
  readonly ops: { readonly size: number }
}
interface Host {
  readonly env: Env
  readonly options: Options
  readonly pgs: ReadonlyMap<string, BusyPg>
  readonly whoami: number
  readonly map: OSDMap
  guard(run: () => void): void
  report(type: MessageName, body: object, options: { keep: string }): void
  forgetReport(slot: string): void
}

export class OsdScrubs {
  /** The scrub slots for PGs in which this OSD is the primary (local) or another member (remote). */
  readonly local: Throttle
  readonly remote: Throttle
  /** The number of bad replicas on this OSD that have been repaired. */
  repaired = 0
  readonly load: MachineLoad
  readonly #host: Host
  readonly #log: ClusterLog

  constructor(host: Host) {
    const { env, options } = host
    this.#host = host
    this.load = new MachineLoad(() => env.loadPerCpu?.())
    this.local = new Throttle(() => options.get('osd_max_scrubs'))
    this.remote = new Throttle(() => options.get('osd_max_scrubs'))
    this.#log = new ClusterLog(
      env,
      (...what) => host.report(...what),
      (slot) => host.forgetReport(slot),
    )
  }

  clog(level: ClogLevel, text: string): void {
    this.#log.add(level, text)
  }
  /** Whether any PG on this OSD is recovering or backfilling. */
  get recovering(): boolean {
    for (const { recovery } of this.#host.pgs.values()) if (recovery.recovering || recovery.backfilling) return true
    return false
  }
  /** The number of pending client operations. */
  get #clientOps(): number {
    let count = 0
    for (const pg of this.#host.pgs.values()) count += pg.ops.size
    return count
  }
  /** Whether the load is too high for scheduled scrubs. */
  get loaded(): boolean {
    const { options } = this.#host
    return this.load.isHigh(options.get('osd_scrub_load_threshold')) || this.#clientOps > options.get('osd_scrub_client_ops_threshold')
  }
  /** Handles monitor messages other than maps and options. */
  onMonitor(message: Message): void {
    if (message.type === 'ClusterLogAck') this.#log.acknowledged(message.body.lastSeq)
    else if (message.type === 'OsdScrub') this.#host.guard(() => onScrubCommand(this.#host, message.body))
  }
}

/** Handles `pg scrub PGID` or `osd scrub N`, which a monitor has forwarded. */
function onScrubCommand(host: Host, body: MessageBody<'OsdScrub'>): void {
  for (const pgid of body.pgs) {
    const pg = servedPg(host, host.map, pgFromPb(pgid))
    if (pg && pg !== 'wait') pg.scrubber.request(body.repair ? 'repair' : body.deep ? 'deep-scrub' : 'scrub')
  }
}
