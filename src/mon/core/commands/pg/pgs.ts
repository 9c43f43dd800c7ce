import type { Replies } from '../../../../base/commands/replies.ts'
import { pgIdString, stamp } from '../../../../base/mod.ts'
import type { OSDMap } from '../../../../maps/mod.ts'
import { answer, listArg, textArg } from '../../common/command-output.ts'
import type { Command, CommandRequest, CommandResult, MonContext } from '../../common/service.ts'
import { bytesText, percent, setText, textTable } from '../../common/text.ts'
import type { OsdMapService } from '../../osdmap/service.ts'
import { countPgs } from '../../pgmap/pg-state.ts'
import type { PgMapService } from '../../pgmap/service.ts'
import { type Sums, sumsOf } from '../../pgmap/sums.ts'
import type { PgView } from '../../pgmap/types.ts'
import { invalid, mapOf, missing, optionalIntegerArg, osdIdOf, parseIntegerArg, pgArg, text } from '../args.ts'
import { clientIoText, countStates, pgSummaryJson, recoveryIoText, spaceOf } from '../status.ts'
import { briefJson, osdStatJson, osdSumJson, pgJson, pgSumJson, scrubTimes, versionOf } from './json.ts'

const STUCK_SECONDS = 60
const STUCK: Readonly<Record<string, (view: PgView) => boolean>> = {
  inactive: ({ states }) => !states.has('active'),
  unclean: ({ states }) => !states.has('clean'),
  undersized: ({ states }) => states.has('undersized'),
  degraded: ({ states }) => states.has('degraded'),
  stale: ({ states }) => states.has('stale'),
}
const DUMPS = ['all', 'summary', 'sum', 'delta', 'pools', 'osds', 'pgs', 'pgs_brief'] as const

export function pgCommands(osdmap: OsdMapService, pgmap: PgMapService): Command[] {
  const pgs = new PgCommands(osdmap, pgmap)
  const command = (
    prefix: string,
    args: readonly string[],
    description: string,
    run: (this: PgCommands, request: CommandRequest, context: MonContext) => CommandResult,
  ): Command => ({ prefix, permission: 'r', args, description, run: run.bind(pgs) })
  return [
    command('pg stat', [], 'show placement group status', pgs.stat),
    command('pg dump', ['dumpcontents*'], `show human-readable versions of pg map (${DUMPS.join('|')})`, pgs.dump),
    command(
      'pg dump_stuck',
      ['stuckops*'],
      `show PGs that have been stuck (${Object.keys(STUCK).join('|')}) for at least --threshold seconds`,
      pgs.dumpStuck,
    ),
    command('pg ls', ['args*'], 'list PGs, optionally filtered by pool, OSD or state', pgs.list),
    command('pg ls-by-pool', ['poolstr', 'states*'], 'list the PGs of a pool', pgs.listByPool),
    command('pg ls-by-osd', ['id', 'args*'], 'list the PGs on an OSD', pgs.listByOsd),
    command('pg ls-by-primary', ['id', 'args*'], 'list the PGs whose primary is this OSD', pgs.listByPrimary),
    command('pg map', ['pgid'], 'show mapping of pg to osds', pgs.map),
  ]
}

class PgCommands {
  readonly #osdmap: OsdMapService
  readonly #pgmap: PgMapService

  constructor(osdmap: OsdMapService, pgmap: PgMapService) {
    this.#osdmap = osdmap
    this.#pgmap = pgmap
  }
  get #map(): OSDMap {
    return mapOf(this.#osdmap)
  }

  stat(request: CommandRequest): CommandResult {
    const map = this.#map
    const groups = this.#pgmap.groups()
    const states = countStates(groups)
    const summary = pgSummaryJson(map, this.#pgmap) as Record<string, unknown>
    const { pgs_by_state: _, ...rest } = summary
    const sums = this.#pgmap.sum()
    const space = spaceOf(map, this.#pgmap)
    const bytes = {
      num_bytes: sums.bytes,
      total_bytes: space.totalBytes,
      total_avail_bytes: space.availBytes,
      total_used_bytes: space.usedBytes,
      total_used_raw_bytes: space.usedBytes,
    }
    const json = { pg_ready: true, pg_summary: { num_pg_by_state: states.map(([name, num]) => ({ name, num })), ...rest, ...bytes } }
    return answer(request, json, () => {
      const io = this.#pgmap.rates()
      const parts = [
        `${countPgs(groups)} pgs: ${states.map(([state, count]) => `${count} ${state}`).join(', ')}`,
        `${bytesText(sums.bytes)} data, ${bytesText(space.usedBytes)} used, ${bytesText(space.availBytes)} / ${bytesText(space.totalBytes)} avail`,
        clientIoText(io),
        sums.degraded > 0 ? `${sums.degraded}/${sums.copies} objects degraded (${percent(sums.degraded, sums.copies)})` : '',
        sums.misplaced > 0 ? `${sums.misplaced}/${sums.copies} objects misplaced (${percent(sums.misplaced, sums.copies)})` : '',
        recoveryIoText(io) && `${recoveryIoText(io)} recovering`,
      ]
      return parts.filter((part) => part !== '').join('; ')
    })
  }

  dump(request: CommandRequest, context: MonContext): CommandResult {
    const what = listArg(request, 'dumpcontents')
    for (const word of what) {
      if (!(DUMPS as readonly string[]).includes(word)) throw invalid(`invalid section '${word}': expected one of ${DUMPS.join(', ')}`)
    }
    const has = (...words: string[]): boolean => what.length === 0 || what.includes('all') || words.some((word) => what.includes(word))
    const views = has('pgs', 'pgs_brief') ? this.#pgmap.views() : []
    const map = this.#map
    const osds = this.#pgmap.osdStatsIn(map)
    const head = { version: this.#pgmap.version, stamp: stamp(context.nowMs), last_osdmap_epoch: map.epoch, last_pg_scan: map.epoch }
    const part = {
      ...(has('summary', 'sum') && {
        pg_stats_sum: { ...pgSumJson(this.#pgmap.sum(), this.#pgmap.members()), num_store_stats: map.osds.length },
        osd_stats_sum: osdSumJson(osds, spaceOf(map, this.#pgmap)),
      }),
      ...(has('pgs') ? { pg_stats: views.map(pgJson) } : what.includes('pgs_brief') ? { pg_stats: views.map(briefJson) } : {}),
      ...(has('pools') ? { pool_stats: this.#poolStats() } : {}),
      ...(has('osds') ? { osd_stats: osds.map((stat) => osdStatJson(stat, map.osd(stat.osd)?.upFrom ?? 0)) } : {}),
    }
    const json = { pg_ready: true, pg_map: { ...head, ...part } }
    return answer(request, json satisfies Replies['pg dump'], () => {
      const tables = [
        has('pgs') ? pgTable(views) : what.includes('pgs_brief') ? briefTable(views) : '',
        has('pools') ? this.#poolTable() : '',
        has('summary', 'sum') ? `sum  ${sumCells(this.#pgmap.sum()).join('  ')}` : '',
        has('osds') ? this.#osdTable() : '',
      ]
      const version = [
        `version ${head.version}`,
        `stamp ${head.stamp}`,
        `last_osdmap_epoch ${head.last_osdmap_epoch}`,
        `last_pg_scan ${head.last_pg_scan}`,
      ]
      const note = has('pgs', 'pools', 'summary', 'sum') ? OMAP_NOTE : ''
      return [what.includes('pgs_brief') ? '' : version.join('\n'), ...tables, note].filter((lines) => lines !== '').join('\n\n')
    })
  }
  #osdTable(): string {
    const primaries = new Map<number, number>()
    for (const { placed } of this.#pgmap.views()) primaries.set(placed.actingPrimary, (primaries.get(placed.actingPrimary) ?? 0) + 1)
    const rows = this.#pgmap
      .osdStatsIn(this.#map)
      .map((s) => [
        String(s.osd),
        bytesText(s.usedBytes),
        bytesText(s.availBytes),
        bytesText(s.usedBytes),
        bytesText(s.totalBytes),
        setText(s.hbPeers),
        String(s.numPgs),
        String(primaries.get(s.osd) ?? 0),
      ])
    const heads = ['OSD_STAT', 'USED', 'AVAIL', 'USED_RAW', 'TOTAL', 'HB_PEERS', 'PG_SUM', 'PRIMARY_PG_SUM']
    return textTable(
      heads.map((head) => ({ head, align: 'right' })),
      rows,
    )
  }
  #poolStats() {
    const pools = [...this.#map.pools.values()].sort((a, b) => a.id - b.id)
    return pools.map(({ id, pgNum }) => ({ poolid: id, num_pg: pgNum, ...pgSumJson(this.#pgmap.poolSum(id), this.#pgmap.members(id)) }))
  }
  #poolTable(): string {
    const rows = [...this.#map.pools.keys()].sort((a, b) => a - b).map((id) => [String(id), ...sumCells(this.#pgmap.poolSum(id))])
    return textTable(
      ['POOLID', ...SUM_HEADS].map((head) => ({ head, align: 'right' })),
      rows,
    )
  }

  dumpStuck(request: CommandRequest, context: MonContext): CommandResult {
    const kinds = listArg(request, 'stuckops').filter((word) => !/^\d+$/.test(word))
    const number = listArg(request, 'stuckops').find((word) => /^\d+$/.test(word)) ?? textArg(request, 'threshold')
    const threshold = number === undefined ? STUCK_SECONDS : parseIntegerArg('threshold', number)
    for (const kind of kinds)
      if (!Object.hasOwn(STUCK, kind)) throw invalid(`invalid stuck state '${kind}': expected one of ${Object.keys(STUCK).join(', ')}`)
    const wanted = kinds.length > 0 ? kinds : ['unclean']
    const views = this.#pgmap
      .views()
      .filter((view) => wanted.some((kind) => STUCK[kind]?.(view)) && context.nowMs - view.sinceMs >= threshold * 1000)
    const result = answer(request, { pg_ready: true, stuck_pg_stats: views.map(pgJson) }, () => (views.length > 0 ? briefTable(views) : ''))
    return { ...result, outs: 'ok' }
  }

  #listed(request: CommandRequest, states: readonly string[], which: (view: PgView) => boolean): CommandResult {
    // "active+clean" requires both states, as in Ceph.
    const wanted = states.flatMap((state) => state.split('+'))
    const views = this.#pgmap.views().filter((view) => which(view) && wanted.every((word) => view.states.has(word)))
    const json = { pg_ready: true, pg_stats: views.map(pgJson) }
    return answer(request, json satisfies Replies['pg ls-by-pool'], () => `${lsTable(views)}\n\n${OMAP_NOTE}`)
  }
  #poolId(word: string): number {
    const pool = this.#map.poolByName(word) ?? (/^\d+$/.test(word) ? this.#map.pools.get(Number(word)) : undefined)
    if (!pool) throw missing(`pool ${word} does not exist`)
    return pool.id
  }
  list(request: CommandRequest): CommandResult {
    const words = [...listArg(request, 'args'), ...listArg(request, 'states')]
    const first = words[0]
    // If the first word is a number, it is a pool id.
    const named = first !== undefined && /^\d+$/.test(first)
    const pool = named ? this.#poolId(first) : optionalIntegerArg(request, 'pool')
    return this.#listed(request, named ? words.slice(1) : words, ({ pg }) => pool === undefined || pg.pool === pool)
  }
  listByPool(request: CommandRequest): CommandResult {
    const pool = this.#poolId(text(request, 'poolstr'))
    return this.#listed(request, listArg(request, 'states'), ({ pg }) => pg.pool === pool)
  }
  #byOsd(request: CommandRequest, which: (view: PgView, osd: number) => boolean): CommandResult {
    const osd = osdIdOf(text(request, 'id') === 'osd' ? '' : text(request, 'id'))
    if (!this.#map.exists(osd)) throw missing(`osd ${osd} does not exist`)
    const words = listArg(request, 'args')
    const pool = words[0] !== undefined && /^\d+$/.test(words[0]) ? this.#poolId(words[0]) : undefined
    return this.#listed(
      request,
      pool === undefined ? words : words.slice(1),
      (view) => which(view, osd) && (pool === undefined || view.pg.pool === pool),
    )
  }
  listByOsd(request: CommandRequest): CommandResult {
    return this.#byOsd(request, ({ placed }, osd) => placed.up.includes(osd) || placed.acting.includes(osd))
  }
  listByPrimary(request: CommandRequest): CommandResult {
    return this.#byOsd(request, ({ placed }, osd) => placed.actingPrimary === osd)
  }

  map(request: CommandRequest): CommandResult {
    const map = this.#map
    const pg = pgArg(request, map)
    const { up, acting } = map.pgToUpActing(pg)
    const id = pgIdString(pg)
    const json = { epoch: map.epoch, raw_pgid: id, pgid: id, up, acting }
    return answer(request, json, `osdmap e${map.epoch} pg ${id} (${id}) -> up ${setText(up)} acting ${setText(acting)}`)
  }
}

const OMAP_NOTE = '* NOTE: Omap statistics are gathered during deep scrub and may be inaccurate soon afterwards depending on utilization.'

const SUM_HEADS = ['OBJECTS', 'MISSING_ON_PRIMARY', 'DEGRADED', 'MISPLACED', 'UNFOUND', 'BYTES', 'OMAP_BYTES*', 'OMAP_KEYS*'] as const
const sumCells = (s: Sums): string[] =>
  [s.objects, s.missingOnPrimary, s.degraded, s.misplaced, s.unfound, s.bytes, s.omapBytes, s.omapKeys].map(String)

const reportedOf = ({ report }: PgView): string => `${report?.reportedEpoch ?? 0}:${report?.reportedSeq ?? 0}`

const left = (head: string) => ({ head })
const right = (head: string) => ({ head, align: 'right' as const })
const cellsOf = ({ report }: PgView): string[] => sumCells(sumsOf(report))

function pgTable(views: readonly PgView[]): string {
  const columns = [
    left('PG_STAT'),
    ...SUM_HEADS.map(right),
    right('LOG'),
    ...['STATE', 'STATE_STAMP', 'VERSION', 'REPORTED', 'UP', 'UP_PRIMARY', 'ACTING', 'ACTING_PRIMARY'].map(right),
    ...['LAST_SCRUB', 'SCRUB_STAMP', 'LAST_DEEP_SCRUB', 'DEEP_SCRUB_STAMP'].map(right),
  ]
  return textTable(
    columns,
    views.map((view) => [
      view.id,
      ...cellsOf(view),
      String(view.report?.logSize ?? 0),
      view.state,
      stamp(view.sinceMs),
      versionOf(view),
      reportedOf(view),
      setText(view.placed.up),
      String(view.placed.upPrimary),
      setText(view.placed.acting),
      String(view.placed.actingPrimary),
      ...scrubTimes(view.report),
    ]),
  )
}
function briefTable(views: readonly PgView[]): string {
  return textTable(
    ['PG_STAT', 'STATE', 'UP', 'UP_PRIMARY', 'ACTING', 'ACTING_PRIMARY'].map((head, i) => (i === 0 ? left(head) : right(head))),
    views.map(({ id, state, placed }) => [
      id,
      state,
      setText(placed.up),
      String(placed.upPrimary),
      setText(placed.acting),
      String(placed.actingPrimary),
    ]),
  )
}
function lsTable(views: readonly PgView[]): string {
  const heads = [
    'PG',
    'OBJECTS',
    'DEGRADED',
    'MISPLACED',
    'UNFOUND',
    'BYTES',
    'OMAP_BYTES*',
    'OMAP_KEYS*',
    'LOG',
    'STATE',
    'VERSION',
    'REPORTED',
    'UP',
    'ACTING',
  ]
  return textTable(
    heads.map((head, i) => (i === 0 ? left(head) : right(head))),
    views.map((view) => {
      const [objects = '', , ...more] = cellsOf(view)
      const { up, upPrimary, acting, actingPrimary } = view.placed
      return [
        view.id,
        objects,
        ...more,
        String(view.report?.logSize ?? 0),
        view.state,
        versionOf(view),
        reportedOf(view),
        `${setText(up)}p${upPrimary}`,
        `${setText(acting)}p${actingPrimary}`,
      ]
    }),
  )
}
