// Shared by the scrubs of one OSD: slots, the cluster log, whatever else keeps the OSD busy, and the number of its copies that had to be
// restored.
import type { MessageName } from '../../../proto/mod.ts'
import type { Options } from '../../base/mod.ts'
import type { Env } from '../../env/mod.ts'
import type { OSDMap } from '../../maps/mod.ts'
import type { Message } from '../../msg/types.ts'
import { type ClogLevel, ClusterLog } from '../stats/cluster-log.ts'
import { Throttle } from '../throttling/throttle.ts'
import { onScrubCommand, type ScrubbablePg } from './commands.ts'
import { MachineLoad } from './load.ts'

interface BusyPg extends ScrubbablePg {
  readonly recovery: { readonly recovering: boolean; readonly backfilling: boolean }
  /** Clients' operations that are not answered. */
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
  /** PGs that are scrubbed with this OSD as primary, and as another member. */
  readonly local: Throttle
  readonly remote: Throttle
  /** Copies of this OSD that were bad and have been restored. */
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
  /** Some PG of this OSD is being recovered or backfilled. */
  get recovering(): boolean {
    for (const { recovery } of this.#host.pgs.values()) if (recovery.recovering || recovery.backfilling) return true
    return false
  }
  /** Clients' operations that are not answered. */
  get #clientOps(): number {
    let count = 0
    for (const pg of this.#host.pgs.values()) count += pg.ops.size
    return count
  }
  /** Scrubs that nobody asked for wait. */
  get loaded(): boolean {
    const { options } = this.#host
    return this.load.isHigh(options.get('osd_scrub_load_threshold')) || this.#clientOps > options.get('osd_scrub_client_ops_threshold')
  }
  /** What a monitor says beside maps and options. */
  onMonitor(message: Message): void {
    if (message.type === 'ClusterLogAck') this.#log.acknowledged(message.body.lastSeq)
    else if (message.type === 'OsdScrub') this.#host.guard(() => onScrubCommand(this.#host, message.body))
  }
}
