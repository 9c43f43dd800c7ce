// The recorder's monitor queries. All are read-only, so none appears in the audit log.
import { fromUtf8 } from '../../../src/base/mod.ts'
import { type Rados, RadosError } from '../../../src/librados/mod.ts'
import { OSDMap } from '../../../src/maps/mod.ts'
import type { Health, Pg, Picture, Quorum, Severity } from '../../contract/live.ts'
import { LEVELS, LINES_MAX, type Line } from '../../contract/recording.ts'
import { mapParts, members } from './map-picture.ts'

const TIMEOUT_MS = 10_000

async function bytesOf(rados: Rados, command: Readonly<Record<string, unknown>>): Promise<Uint8Array> {
  // Avoids monCommand, which would keep the process alive while the monitors do not respond.
  const { rc, outs, out } = await rados.monClient.command(command, undefined, { timeoutMs: TIMEOUT_MS })
  if (rc < 0) throw RadosError.of(rc, outs)
  return out
}
export const ask = async <T>(rados: Rados, prefix: string, args: object = {}): Promise<T> =>
  JSON.parse(fromUtf8(await bytesOf(rados, { prefix, ...args, format: 'json' })))

/** @throws RadosError ENOENT if the monitors have trimmed that epoch. */
export const mapAt = async (rados: Rados, epoch: number): Promise<OSDMap> =>
  rados.osdMap.epoch === epoch ? rados.osdMap : OSDMap.decode(await bytesOf(rados, { prefix: 'osd getmap', epoch }))

const PRIORITIES = ['[DBG]', '[INF]', '[SEC]', '[WRN]', '[ERR]']
export async function lastLines(rados: Rados): Promise<Line[]> {
  const lines = await ask<Record<'name' | 'stamp' | 'channel' | 'priority' | 'message', string>[]>(rados, 'log last', { num: LINES_MAX })
  return lines.map(({ name, stamp, channel, priority, message }) => ({
    atMs: Date.parse(stamp),
    who: name,
    level: LEVELS[PRIORITIES.indexOf(priority)] ?? 'info',
    channel,
    text: message,
  }))
}

interface HealthJson {
  status: Health['status']
  checks: Record<string, { severity: Severity; summary: { message: string }; detail: { message: string }[]; muted: boolean }>
}
interface QuorumJson {
  election_epoch: number
  quorum_names: string[]
  quorum_leader_name: string
  quorum_age: number
}
interface DfJson {
  stats: Record<'total_bytes' | 'total_used_bytes', number>
  pools: { id: number; stats: Record<'stored' | 'objects' | 'bytes_used' | 'max_avail', number> }[]
}
interface PgJson {
  pgid: string
  state: string
  up: number[]
  acting: number[]
  acting_primary: number
  stat_sum: Record<'num_bytes' | 'num_objects' | `num_objects_${'degraded' | 'misplaced' | 'unfound'}`, number>
}
interface DumpJson {
  pg_map: { last_osdmap_epoch: number; pg_stats: PgJson[]; osd_stats: Record<'osd' | 'kb' | 'kb_used', number>[] }
}

const healthOf = ({ status, checks }: HealthJson): Health => ({
  status,
  checks: Object.entries(checks).map(([code, { severity, summary, detail, muted }]) => ({
    code,
    severity,
    summary: summary.message,
    detail: detail.map(({ message }) => message),
    isMuted: muted,
  })),
})
const quorumOf = (json: QuorumJson): Quorum => ({
  members: json.quorum_names.map((name) => `mon.${name}`),
  leader: json.quorum_leader_name && `mon.${json.quorum_leader_name}`,
  sinceMs: Date.now() - json.quorum_age * 1000,
  electionEpoch: json.election_epoch,
})
const pgOf = ({ pgid, state, up, acting, acting_primary, stat_sum: sum }: PgJson): Pg => ({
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
  const [health, quorum, df, { pg_map: dump }] = await Promise.all([
    ask<HealthJson>(rados, 'health', { detail: 'detail' }).then(healthOf),
    ask<QuorumJson>(rados, 'quorum_status').then(quorumOf),
    ask<DfJson>(rados, 'df'),
    ask<DumpJson>(rados, 'pg dump', { dumpcontents: ['pgs', 'osds'] }),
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
