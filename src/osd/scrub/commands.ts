// Commands that start scrubs and return their results: `pg PGID scrub|deep-scrub|repair` and `rados list-inconsistent-obj`.
import { SepiolaError } from '../../base/mod.ts'
import type { PgCommand } from '../common/pg-command.ts'
import type { PgCore } from '../core/mod.ts'
import { objectsJson, snapsetsJson } from './report.ts'
import type { Scrubber, ScrubKind } from './scrubber.ts'

/** The parts of a PG that scrub commands use. */
export interface ScrubbablePg {
  readonly cid: string
  readonly core: PgCore
  readonly scrubber: Scrubber
}

function begin(pg: ScrubbablePg, kind: ScrubKind): { text: string } {
  pg.scrubber.request(kind)
  return { text: `${pg.cid} ${kind} scheduled` }
}
const command = (kind: ScrubKind): PgCommand<ScrubbablePg> => ({ permission: 'rw', run: (pg) => begin(pg, kind) })
function found(pg: ScrubbablePg, json: (pg: ScrubbablePg) => object | undefined): { json: object } {
  const answer = json(pg)
  if (!answer) throw new SepiolaError('ENOENT', `No scrub information available for pg ${pg.cid}`)
  return { json: answer }
}

export const scrubCommands: Readonly<Record<string, PgCommand<ScrubbablePg>>> = {
  scrub: command('scrub'),
  'deep-scrub': command('deep-scrub'),
  repair: command('repair'),
  'list-inconsistent-obj': {
    permission: 'r',
    run: (pg) => found(pg, ({ scrubber, core }) => scrubber.report && objectsJson(scrubber.report, core.whoami)),
  },
  'list-inconsistent-snapset': {
    permission: 'r',
    run: (pg) => found(pg, ({ scrubber }) => scrubber.report && snapsetsJson(scrubber.report)),
  },
}
