// A cache of the latest full OSDMaps, so that each is converted to Ceph's format only once for all clients.
import type { OSDMap } from '../../maps/mod.ts'
import type { OsdMapService } from '../core/osdmap/service.ts'

/** A client that is further behind skips to the newest epoch, as if the others were trimmed, because full maps are large. */
export const EPOCHS_BEHIND_MAX = 16

export class RecentMaps {
  readonly #osdmap: OsdMapService
  readonly #maps = new Map<number, OSDMap>()

  constructor(osdmap: OsdMapService) {
    this.#osdmap = osdmap
  }

  /** Returns the maps from `first` to the newest, or only the newest map if `first` is too old. */
  since(first: number): OSDMap[] {
    const { newest, oldest } = this.#osdmap.versions()
    const floor = Math.max(oldest, newest - EPOCHS_BEHIND_MAX + 1)
    for (const epoch of this.#maps.keys()) if (epoch < floor) this.#maps.delete(epoch)
    const maps: OSDMap[] = []
    for (let epoch = first < floor ? newest : first; epoch <= newest; epoch++) {
      const map = this.#maps.get(epoch) ?? this.#osdmap.mapAt(epoch)
      if (!map) continue
      this.#maps.set(epoch, map)
      maps.push(map)
    }
    return maps
  }
}
