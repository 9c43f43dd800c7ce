// Creates an event for each OSD map epoch, starting with the recent epochs that the monitors still store.
import { absent, type Rados } from '../../../src/librados/mod.ts'
import type { OSDMap } from '../../../src/maps/mod.ts'
import type { ClusterEvent } from '../../contract/recording.ts'
import { mapChanges } from './map-changes.ts'
import { mapAt } from './monitors.ts'

const EPOCHS_BACK_MAX = 200

export class Epochs {
  #last: OSDMap | undefined

  /** Returns the events of the unreported epochs up to `newest`. After a failure, the next call returns all of them again. */
  async upTo(rados: Rados, newest: number): Promise<ClusterEvent[]> {
    const events: ClusterEvent[] = []
    let last = this.#last
    for (let epoch = Math.max(last?.epoch ?? 0, newest - EPOCHS_BACK_MAX) + 1; epoch <= newest; epoch++) {
      const map = await absent(mapAt(rados, epoch))
      if (!map) continue
      events.push({ atMs: map.modifiedMs, kind: 'epoch', epoch, changes: mapChanges(last, map) })
      last = map
    }
    this.#last = last
    return events
  }
}
