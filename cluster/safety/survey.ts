// Asks how well the stored data is protected. The facts come from the monitors alone, so they are available while the data is not.
import type { OSDMap } from '../../src/maps/mod.ts'
import type { DiskRow } from '../../src/mon/core/machines/disk-row.ts'
import { copiesOf, type OsdPlace, type PgReport, scrubsOf } from './summary.ts'
import type { Safety } from './types.ts'

interface Monitors {
  /** Returns the JSON output of a monitor command. */
  ask<T>(command: Readonly<Record<string, unknown>>): Promise<T>
  /** Returns the map of this epoch, or a later map. */
  mapAt(epoch: number): Promise<OSDMap>
}

/** A machine's OSDs that report no file system count as one disk. */
async function placesOf({ ask }: Monitors): Promise<Map<number, OsdPlace>> {
  const [rows, metadata] = await Promise.all([
    ask<DiskRow[]>({ prefix: 'disk ls' }),
    ask<{ id: number; file_system?: string }[]>({ prefix: 'osd metadata' }),
  ])
  const disks = new Map(metadata.map(({ id, file_system }) => [id, file_system]))
  return new Map(rows.filter(({ up }) => up).map(({ osd, machine }) => [osd, { machine, disk: disks.get(osd) ?? machine }]))
}

export async function surveySafety(monitors: Monitors): Promise<Safety> {
  const [places, { pg_map: dump }, damaged] = await Promise.all([
    placesOf(monitors),
    monitors.ask<{ pg_map: { last_osdmap_epoch: number; pg_stats: PgReport[] } }>({ prefix: 'pg dump', dumpcontents: ['pgs', 'osds'] }),
    monitors.ask<{ pgs: unknown[] }>({ prefix: 'pg ls-unreadable' }),
  ])
  const { pools } = await monitors.mapAt(dump.last_osdmap_epoch)
  const copies = damaged.pgs.length > 0 ? undefined : copiesOf(dump.pg_stats, [...pools.values()], places)
  return { copies, scrubs: scrubsOf(dump.pg_stats) }
}
