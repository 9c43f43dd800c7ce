// `ceph pg repeer PGID`: forces a PG to peer again, by making another OSD in its acting set the primary for one epoch.
import { pgIdString, SepiolaError } from '../../../../base/mod.ts'
import { committed } from '../../common/command-output.ts'
import type { Command } from '../../common/service.ts'
import type { OsdMapService } from '../../osdmap/service.ts'
import { mapOf, pgArg } from '../args.ts'

export function repeerCommand(osdmap: OsdMapService): Command {
  return {
    prefix: 'pg repeer',
    description: 'force a PG to repeer',
    args: ['pgid'],
    permission: 'rw',
    run: (request) => {
      const map = mapOf(osdmap)
      const pg = pgArg(request, map)
      const { acting, actingPrimary } = map.pgToUpActing(pg)
      const other = acting.find((id) => id !== actingPrimary && map.isUp(id))
      if (other === undefined) {
        const who = actingPrimary >= 0 ? `only osd.${actingPrimary}; run 'osd down ${actingPrimary}' instead` : 'no OSD'
        throw new SepiolaError('EAGAIN', `cannot repeer pg ${pgIdString(pg)}: its acting set has ${who}`)
      }
      osdmap.pending.repeer(pg, other)
      return committed(`instructing pg ${pgIdString(pg)} to repeer`)
    },
  }
}
