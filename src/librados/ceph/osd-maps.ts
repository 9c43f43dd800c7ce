// The OSD map of a client of Ceph. Monitors and OSDs both send maps. The Objecter receives every epoch, because Ceph's OSDs silently drop
// a request that was sent before its PG changed, even if a later epoch has undone the change.
import { applyIncremental, type ClientMap, readOsdMap } from '../../ceph/client.ts'
import { decode } from '../../ceph/encoding/mod.ts'
import { OSD_MAP } from '../../ceph/mod.ts'
import type { OSDMap } from '../../maps/mod.ts'
import type { MonitorEvents } from '../ports/monitors.ts'

export class OsdMaps {
  readonly #events: Pick<MonitorEvents, 'onMap' | 'onRestored'>
  #current: ClientMap | undefined

  constructor(events: Pick<MonitorEvents, 'onMap' | 'onRestored'>) {
    this.#events = events
  }

  get map(): OSDMap | undefined {
    return this.#current?.map
  }
  /** Returns the reason why this client cannot locate the objects of a pool, if there is one. */
  whyUnusable(pool: number): string | undefined {
    return this.#current?.unusablePools.get(pool)
  }

  /** Takes the maps that continue the known epochs. The subscription to the monitor fills any gap. @throws SepiolaError EINVAL. */
  takeFromOsd(front: Uint8Array): void {
    const { incrementals, maps, fsid } = decode(OSD_MAP.front, front)
    if (fsid === this.map?.fsid) this.#continue(new Map(incrementals), new Map(maps))
  }

  /**
   * @returns 'gap' if the message has epochs that cannot be applied, and 'behind' if it has a full map that is older than the known map.
   * @throws SepiolaError EINVAL.
   */
  takeFromMonitor(front: Uint8Array): 'taken' | 'gap' | 'behind' {
    const message = decode(OSD_MAP.front, front)
    const [incrementals, maps] = [new Map(message.incrementals), new Map(message.maps)]
    const sameEpoch = this.map && maps.get(this.map.epoch)
    if (this.map && (message.fsid !== this.map.fsid || (sameEpoch && readOsdMap(sameEpoch).map.modifiedMs !== this.map.modifiedMs)))
      this.forget()
    this.#continue(incrementals, maps)
    for (const [epoch, bytes] of maps) {
      if (epoch <= this.#epoch) continue
      this.#use(readOsdMap(bytes), true)
      this.#continue(incrementals, maps)
    }
    const newest = Math.max(...incrementals.keys(), ...maps.keys())
    return newest > this.#epoch ? 'gap' : newest < this.#epoch && maps.size > 0 ? 'behind' : 'taken'
  }

  /** Discards the map, because the cluster has been restored from a snapshot. Only Sepiola's clusters can be. */
  forget(): void {
    this.#current = undefined
    this.#events.onRestored()
  }

  get #epoch(): number {
    return this.map?.epoch ?? 0
  }
  #continue(incrementals: ReadonlyMap<number, Uint8Array>, maps: ReadonlyMap<number, Uint8Array>): void {
    while (this.#current) {
      const [incremental, full] = [incrementals.get(this.#epoch + 1), maps.get(this.#epoch + 1)]
      if (incremental) this.#use(applyIncremental(this.#current, incremental), false)
      else if (full) this.#use(readOsdMap(full), false)
      else return
    }
  }
  #use(next: ClientMap, hasGap: boolean): void {
    this.#current = next
    this.#events.onMap(next.map, hasGap)
  }
}
