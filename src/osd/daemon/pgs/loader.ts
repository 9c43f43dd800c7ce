// The timing of PG loading. PGs are normally loaded at startup. If the OSD has lost maps that they need, they are loaded once the monitors
// have sent maps. Maps that arrive during loading are queued.
import type { MessageBody } from '../../../../proto/mod.ts'
import { SepiolaError } from '../../../base/mod.ts'
import type { OSDMap } from '../../../maps/mod.ts'
import type { CommonOptions } from '../../core/mod.ts'
import type { MapStore } from '../../disk/map-store.ts'
import type { PgsHost } from './advance.ts'
import { loadPgs } from './load.ts'
import type { LostRecords } from './lost-records.ts'

interface Host extends PgsHost {
  readonly ofCores: CommonOptions
  readonly lostRecords: LostRecords
}
type Maps = MessageBody<'OsdMaps'>

export class PgLoader {
  readonly #host: Host
  readonly #maps: MapStore
  #waiting: Maps[] | undefined

  constructor(host: Host, maps: MapStore) {
    this.#host = host
    this.#maps = maps
  }
  /** Whether loading is pending or in progress. */
  get isDue(): boolean {
    return this.#waiting !== undefined
  }

  /**
   * Loads the PGs. Returns false if they need maps that are missing, in which case the stored maps are dropped. @throws SepiolaError EIO.
   */
  async atStart(newest: OSDMap | undefined): Promise<boolean> {
    const { lostRecords, log, ofCores } = this.#host
    const flaws = await loadPgs(this.#host, this.#maps, newest, ofCores)
    if (flaws) await lostRecords.check(flaws)
    else {
      log.error(
        { epoch: newest?.epoch ?? 0 },
        "maps required by this OSD's PGs are missing from its store; waiting for maps from the monitors",
      )
      await this.#maps.forget()
      this.#waiting = []
    }
    return flaws !== undefined
  }
  /** Queues maps that arrive during loading. */
  keep(body: Maps): void {
    this.#waiting?.push(body)
  }
  /** Loads the PGs after the first maps have arrived. @returns the maps that arrived meanwhile. @throws SepiolaError EIO. */
  async late(newest: OSDMap): Promise<readonly Maps[]> {
    const flaws = await loadPgs(this.#host, this.#maps, newest, this.#host.ofCores)
    if (!flaws) throw new SepiolaError('EIO', "cannot load this OSD's PGs: their map epoch is newer than the monitors' latest map")
    await this.#host.lostRecords.check(['maps that PGs need were gone', ...flaws])
    const waiting = this.#waiting ?? []
    this.#waiting = undefined
    return waiting
  }
}
