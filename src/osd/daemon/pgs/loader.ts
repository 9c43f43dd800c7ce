// Decides when an OSD loads its PGs: at its start, or, where it has lost maps that they need, once the monitors have sent theirs. Maps that
// come meanwhile wait.
import type { MessageBody } from '../../../../proto/mod.ts'
import { SepiolaError } from '../../../base/mod.ts'
import type { OSDMap } from '../../../maps/mod.ts'
import type { MapStore } from '../../disk/map-store.ts'
import type { PgsHost } from './advance.ts'
import { type CommonOptions, loadPgs } from './load.ts'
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
  /** PGs are yet to be loaded, or being so. */
  get isDue(): boolean {
    return this.#waiting !== undefined
  }

  /** False: it takes newer maps than there are, which have been dropped. @throws SepiolaError EIO. */
  async atStart(newest: OSDMap | undefined): Promise<boolean> {
    const { lostRecords, log, ofCores } = this.#host
    const flaws = await loadPgs(this.#host, this.#maps, newest, ofCores)
    if (flaws) await lostRecords.check(flaws)
    else {
      log.error({ epoch: newest?.epoch ?? 0 }, 'maps that PGs of this OSD need are gone: it waits for those of the monitors')
      await this.#maps.forget()
      this.#waiting = []
    }
    return flaws !== undefined
  }
  /** Maps that come while PGs are being loaded. */
  keep(body: Maps): void {
    this.#waiting?.push(body)
  }
  /** The first maps are there. @returns those that came meanwhile. @throws SepiolaError EIO. */
  async late(newest: OSDMap): Promise<readonly Maps[]> {
    const flaws = await loadPgs(this.#host, this.#maps, newest, this.#host.ofCores)
    if (!flaws) throw new SepiolaError('EIO', 'the PGs of this OSD are of later maps than the monitors have')
    await this.#host.lostRecords.check(['maps that PGs need were gone', ...flaws])
    const waiting = this.#waiting ?? []
    this.#waiting = undefined
    return waiting
  }
}
