// The recorder's monitor queries. All are read-only, so none appears in the audit log.
import { ask, execute, type Monitors } from '../../../src/base/commands/ask.ts'
import { type PgStat, pgTablesOf, type Replies } from '../../../src/base/commands/replies.ts'
import type { Rados } from '../../../src/librados/mod.ts'
import { OSDMap } from '../../../src/maps/mod.ts'
import type { Health, Pg, Picture, Quorum } from '../../contract/live.ts'
import { LEVELS, LINES_MAX, type Line } from '../../contract/recording.ts'
import { mapParts, members } from './map-picture.ts'

const TIMEOUT_MS = 10_000

/** Avoids `Rados.monCommand`, which would keep the process alive while the monitors do not respond. */
export const monitorsOf = (rados: Rados): Monitors => ({
  monCommand: (args) => rados.monClient.command(args, undefined, { timeoutMs: TIMEOUT_MS }),
})

/** @throws RadosError ENOENT if the monitors have trimmed that epoch. */
export const mapAt = async (rados: Rados, epoch: number = rados.osdMap.epoch): Promise<OSDMap> =>
  rados.osdMap.epoch === epoch ? rados.osdMap : OSDMap.decode(await execute(monitorsOf(rados), { prefix: 'osd getmap', epoch }))

const PRIORITIES = ['[DBG]', '[INF]', '[SEC]', '[WRN]', '[ERR]']
export async function lastLines(rados: Rados): Promise<Line[]> {
  const lines = await ask(monitorsOf(rados), { prefix: 'log last', num: LINES_MAX })
  return lines.map(({ name, stamp, channel, priority, message }) => ({
    atMs: Date.parse(stamp),
    who: name,
    level: LEVELS[PRIORITIES.indexOf(priority)] ?? 'info',
    channel,
    text: message,
  }))
}

const healthOf = ({ status, checks }: Replies['health']): Health => ({
  status,
  checks: Object.entries(checks).map(([code, { severity, summary, detail = [], muted }]) => ({
    code,
    severity,
    summary: summary.message,
    detail: detail.map(({ message }) => message),
    isMuted: muted,
  })),
})
const quorumOf = (json: Replies['quorum_status']): Quorum => ({
  members: json.quorum_names.map((name) => `mon.${name}`),
  leader: json.quorum_leader_name && `mon.${json.quorum_leader_name}`,
  sinceMs: Date.now() - json.quorum_age * 1000,
  electionEpoch: json.election_epoch,
})
const pgOf = ({ pgid, state, up, acting, acting_primary, stat_sum: sum }: PgStat): Pg => ({
  id: pgid,
  pool: Number.parseInt(pgid, 10),
  state,
  up: members(up),
  acting: members(acting),
  primary: acting_primary,
  objects: sum.num_objects,
  bytes: sum.num_bytes,
  degraded: sum.num_objects_degraded,
  misplaced: sum.num_objects_misplaced,
  unfound: sum.num_objects_unfound,
})
const total = <K extends string>(rows: readonly Readonly<Record<K, number>>[], key: K): number =>
  rows.reduce((sum, row) => sum + row[key], 0)

export type MonitorParts = Omit<Picture, 'atMs' | 'daemons' | 'partition' | 'flows'>

/**
 * Queries PGs, OSDs and pools at one epoch. @param known is reused until the next election, because the quorum age has whole seconds and
 * would jitter.
 */
export async function monitorParts(rados: Rados, known: Quorum): Promise<MonitorParts> {
  const [health, quorum, df, dump] = await Promise.all([
    ask(monitorsOf(rados), { prefix: 'health', detail: 'detail' }).then(healthOf),
    ask(monitorsOf(rados), { prefix: 'quorum_status' }).then(quorumOf),
    ask(monitorsOf(rados), { prefix: 'df' }),
    ask(monitorsOf(rados), { prefix: 'pg dump', dumpcontents: ['pgs', 'osds'] }).then(pgTablesOf),
  ])
  const parts = mapParts(await mapAt(rados, dump.last_osdmap_epoch), dump.pg_stats.map(pgOf))
  const disks = new Map(dump.osd_stats.map(({ osd, kb, kb_used }) => [osd, { usedBytes: kb_used * 1024, totalBytes: kb * 1024 }]))
  const contents = new Map(
    df.pools.map(({ id, stats }) => [
      id,
      { objects: stats.objects, storedBytes: stats.stored, usedBytes: stats.bytes_used, availBytes: stats.max_avail },
    ]),
  )
  const pools = parts.pools.map((pool) => ({ ...pool, ...contents.get(pool.id) }))
  return {
    ...parts,
    health,
    quorum: quorum.electionEpoch === known.electionEpoch || !quorum.leader ? known : quorum,
    osds: parts.osds.map((osd) => ({ ...osd, ...disks.get(osd.id) })),
    pools,
    totals: {
      objects: total(pools, 'objects'),
      storedBytes: total(pools, 'storedBytes'),
      usedBytes: df.stats.total_used_bytes,
      totalBytes: df.stats.total_bytes,
      degraded: total(parts.pgs, 'degraded'),
      misplaced: total(parts.pgs, 'misplaced'),
      unfound: total(parts.pgs, 'unfound'),
    },
  }
}
