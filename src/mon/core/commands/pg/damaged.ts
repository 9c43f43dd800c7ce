import type { Replies } from '../../../../base/commands/replies.ts'
import { answer } from '../../common/command-output.ts'
import type { Command } from '../../common/service.ts'
import { textTable } from '../../common/text.ts'
import type { PgMapService } from '../../pgmap/service.ts'
import { type Sums, sumsOf } from '../../pgmap/sums.ts'

const damageOf = ({ unreadable, unreadableOverflows, unfound }: Sums): number => unreadable + unreadableOverflows + unfound

export const unreadablePgsCommand = (pgmap: PgMapService): Command => ({
  prefix: 'pg ls-unreadable',
  args: [],
  permission: 'r',
  description: 'list the PGs that have unreadable or unfound objects',
  run(request) {
    const views = pgmap.firstViews(
      Number.POSITIVE_INFINITY,
      (pool) => damageOf(pgmap.poolSum(pool)),
      ({ report }) => damageOf(sumsOf(report)) > 0,
    )
    const pgs = views.map(({ id, report }) => ({
      pgid: id,
      unreadable: report?.unreadable ?? 0,
      unfound: report?.unfound ?? 0,
      revision: report?.scrub?.unreadableRevision ?? 0,
    }))
    const silent = pgmap.groups().reduce((sum, { states, count }) => sum + (states.has('unknown') ? count : 0), 0)
    const rows = pgs.map(({ pgid, unreadable, unfound }) => [pgid, String(unreadable), String(unfound)])
    return answer(request, { pgs, num_unknown: silent } satisfies Replies['pg ls-unreadable'], () =>
      textTable([{ head: 'PG' }, { head: 'UNREADABLE' }, { head: 'UNFOUND' }], rows),
    )
  },
})
