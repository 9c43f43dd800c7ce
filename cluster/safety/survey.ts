// Asks how well the stored data is protected. The facts come from the monitors alone, so they are available while the data is not.
import { type AdminCommand, ask, type Monitors } from '../../src/base/commands/ask.ts'
import { pgTablesOf } from '../../src/base/commands/replies.ts'
import type { OSDMap } from '../../src/maps/mod.ts'
import { copiesOf, type OsdPlace, scrubsOf } from './summary.ts'
import type { Safety } from './types.ts'

/** A machine's OSDs that report no file system count as one disk. */
async function placesOf(monitors: Monitors | AdminCommand): Promise<Map<number, OsdPlace>> {
  const [rows, metadata] = await Promise.all([ask(monitors, { prefix: 'disk ls' }), ask(monitors, { prefix: 'osd metadata' })])
  const disks = new Map(metadata.map(({ id, file_system }) => [id, file_system]))
  return new Map(rows.filter(({ up }) => up).map(({ osd, machine }) => [osd, { machine, disk: disks.get(osd) ?? machine }]))
}

/** @param mapAt returns the map of an epoch, or a later map. */
export async function surveySafety(monitors: Monitors | AdminCommand, mapAt: (epoch?: number) => Promise<OSDMap>): Promise<Safety> {
  const [places, dump, damaged] = await Promise.all([
    placesOf(monitors),
    ask(monitors, { prefix: 'pg dump', dumpcontents: ['pgs', 'osds'] }).then(pgTablesOf),
    ask(monitors, { prefix: 'pg ls-unreadable' }),
  ])
  const { pools } = await mapAt(dump.last_osdmap_epoch)
  const copies = damaged.pgs.length > 0 ? undefined : copiesOf(dump.pg_stats, [...pools.values()], places)
  return { copies, scrubs: scrubsOf(dump.pg_stats) }
}
