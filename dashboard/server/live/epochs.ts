// Goes through the OSD maps one by one, and makes an event of each. It begins with the last that the monitors still keep.
import { absent, type Rados } from '../../../src/librados/mod.ts'
import type { OSDMap } from '../../../src/maps/mod.ts'
import type { ClusterEvent } from '../../contract/recording.ts'
import { mapChanges } from './map-changes.ts'
import { mapAt } from './monitors.ts'

const EPOCHS_BACK_MAX = 200

export class Epochs {
  #last: OSDMap | undefined

  /** Those not yet told of, up to `newest`. After a failure the next call has them all again. */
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
