// The facts of a server's first card. They come from the monitors alone, so they are available while the data is not.
import type { DiskRow } from '../../../src/mon/core/machines/disk-row.ts'
import type { Safety } from '../../contract/safety.ts'
import type { ClusterHost } from '../host.ts'
import type { Routes } from '../http/route.ts'
import { mapParts } from '../live/map-picture.ts'
import { mapAt } from '../live/monitors.ts'
import { copiesOf, type OsdPlace, type PgReport, scrubsOf } from './summary.ts'

/** A machine's OSDs that report no file system count as one disk. */
async function placesOf(host: ClusterHost): Promise<Map<number, OsdPlace>> {
  const [rows, metadata] = await Promise.all([
    host.ask<DiskRow[]>({ prefix: 'disk ls' }),
    host.ask<{ id: number; file_system?: string }[]>({ prefix: 'osd metadata' }),
  ])
  const disks = new Map(metadata.map(({ id, file_system }) => [id, file_system]))
  return new Map(rows.filter(({ up }) => up).map(({ osd, machine }) => [osd, { machine, disk: disks.get(osd) ?? machine }]))
}

export const routes = (host: ClusterHost): Routes => ({
  'GET summary': async (): Promise<Safety> => {
    const [places, { pg_map: dump }] = await Promise.all([
      placesOf(host),
      host.ask<{ pg_map: { last_osdmap_epoch: number; pg_stats: PgReport[] } }>({ prefix: 'pg dump', dumpcontents: ['pgs', 'osds'] }),
    ])
    const { pools } = mapParts(await mapAt(await host.rados(), dump.last_osdmap_epoch), [])
    return { copies: copiesOf(dump.pg_stats, pools, places), scrubs: scrubsOf(dump.pg_stats) }
  },
})
