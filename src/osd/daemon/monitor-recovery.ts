// An OSD's part in a recovery from one monitor (src/mon/core/recovery/service.ts).
//
// - While the monitor collects maps, the OSD offers the maps that the monitor lacks.
// - Once the OSD has seen a recovery, it never uses the earlier monitors again, even after a restart (from format 3).
// - An OSD that has maps of the earlier monitors with epochs that the recovered monitor has reused stops. Its PGs' history cannot be trusted.
import type { pb } from '../../../proto/mod.ts'
import { isInterruption, logFailure, SepiolaError } from '../../base/mod.ts'
import { type Env, sleep } from '../../env/mod.ts'
import type { MapStore } from '../disk/map-store.ts'
import type { MonLink } from './mon-link.ts'

const OFFER_EVERY_MS = 250
const OFFER_MAPS_MAX = 100
const OFFER_BYTES_MAX = 1 << 20

interface Host {
  readonly env: Env
  readonly whoami: number
  readonly isRunning: boolean
  fatal(error: unknown): void
}
type Recovery = pb.MonRecovery.$Properties

export class MonitorRecovery {
  readonly #host: Host
  readonly #maps: MapStore
  #isCollecting = false
  #isOffering = false
  /** The recovery against which the stored maps have been checked, or are being checked. */
  #check: { readonly epoch: number; hasPassed: boolean } | undefined

  constructor(host: Host, maps: MapStore) {
    this.#host = host
    this.#maps = maps
  }

  /** Whether the OSD may use a monitor with this state now. The monitor is asked again shortly. */
  accepts(recovery: Recovery | undefined, mon: MonLink): boolean {
    const epoch = recovery?.epoch ?? 0
    if (epoch < this.#maps.recoveryEpoch) return false
    // Before format 3, a monitor may still return to a release that does not report the recovery.
    const mayRecord = (this.#maps.recent(this.#maps.newest)?.format ?? 0) >= 3
    if (mayRecord && epoch > this.#maps.recoveryEpoch) this.#maps.recordRecovery(epoch).catch((error) => this.#host.fatal(error))
    this.#isCollecting = epoch > 0 && !recovery?.osdEpoch
    if (this.#isCollecting && !this.#isOffering) void this.#keepOffering(mon)
    if (!recovery?.osdEpoch) return true
    if (this.#check?.epoch !== epoch) {
      const check = { epoch, hasPassed: !this.#maps.has(recovery.osdEpoch) }
      this.#check = check
      if (!check.hasPassed) this.#compare(recovery, check).catch((error) => this.#host.fatal(error))
    }
    return this.#check.hasPassed
  }

  async #compare({ osdEpoch, osdModifiedMs }: Recovery, check: { hasPassed: boolean }): Promise<void> {
    // A damaged map says nothing about the others.
    const own = await this.#maps
      .get(osdEpoch ?? 0)
      .catch(logFailure(this.#host.env.log, `cannot read the OSD map of epoch ${osdEpoch}`, 'ENOENT'))
    check.hasPassed = !own || own.modifiedMs === osdModifiedMs
    if (check.hasPassed) return
    throw new SepiolaError(
      'EINVAL',
      `the cluster was recovered from one monitor without osd.${this.#host.whoami}, which has newer maps from the lost monitors (epoch ${this.#maps.newest}) and cannot rejoin; replace this OSD`,
    )
  }

  async #keepOffering(mon: MonLink): Promise<void> {
    this.#isOffering = true
    while (this.#isCollecting && this.#host.isRunning) {
      // If the monitor is unreachable or a map is damaged, the recovery keeps waiting for this OSD.
      await this.#send(mon).catch(logFailure(this.#host.env.log, 'cannot offer the OSD maps to the monitor; retrying', isInterruption))
      await sleep(this.#host.env.timers, OFFER_EVERY_MS)
    }
    this.#isOffering = false
  }

  async #send(mon: MonLink): Promise<void> {
    const { version } = await mon.getVersion('osdmap')
    const { oldest, newest } = this.#maps
    const maps: Uint8Array[] = []
    let bytes = 0
    for (let epoch = Math.max(version + 1, oldest); epoch <= newest && maps.length < OFFER_MAPS_MAX && bytes < OFFER_BYTES_MAX; epoch++) {
      const encoded = (await this.#maps.get(epoch)).encode()
      maps.push(encoded)
      bytes += encoded.length
    }
    if (this.#isCollecting) mon.send('OsdMapOffer', { osd: this.#host.whoami, oldest, newest, maps })
  }
}
