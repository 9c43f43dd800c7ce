// `ceph status` and `ceph df`: cluster summaries.

import type { Replies } from '../../../base/commands/replies.ts'
import { devicesOf, type OSDMap, type Pool } from '../../../maps/mod.ts'
import type { ServiceMapService } from '../cluster/servicemap.ts'
import { answer, failure, textArg, wantsJson } from '../common/command-output.ts'
import type { Command, CommandRequest, CommandResult, MonContext } from '../common/service.ts'
import { ageText, bytesText, countText, percent, textTable } from '../common/text.ts'
import { fsSummaryJson, fsSummaryText } from '../fsmap/dump.ts'
import type { FsMapService } from '../fsmap/service.ts'
import { visiblePart } from '../fsmap/visible.ts'
import { type Health, type HealthService, healthJson } from '../health/service.ts'
import type { MgrMap } from '../manager/mgrmap.ts'
import type { OsdMapService } from '../osdmap/service.ts'
import { countPgs } from '../pgmap/pg-state.ts'
import { progressJson, progressLines } from '../pgmap/progress.ts'
import type { Io, PgMapService } from '../pgmap/service.ts'
import { doubleCountedBytes, writableBytes } from '../pgmap/shared-disks.ts'
import type { Sums } from '../pgmap/sums.ts'
import type { StateGroup } from '../pgmap/types.ts'
import type { Upgrades } from '../upgrade/commands.ts'

export interface StatusSources {
  readonly osdmap: OsdMapService
  readonly pgmap: PgMapService
  readonly fsmap: Pick<FsMapService, 'map'>
  readonly health: HealthService
  readonly servicemap: ServiceMapService
  readonly upgrades: Upgrades
  readonly mgrmap: MgrMap
}

export interface Space {
  readonly totalBytes: number
  readonly usedBytes: number
  readonly availBytes: number
}
export function spaceOf(map: OSDMap | undefined, pgmap: PgMapService, which: (osd: number) => boolean = () => true): Space {
  const space = { totalBytes: 0, usedBytes: 0, availBytes: 0 }
  const stats = (map ? pgmap.osdStatsIn(map) : []).filter(({ osd }) => which(osd))
  for (const stat of stats) {
    space.totalBytes += stat.totalBytes
    space.usedBytes += stat.usedBytes
    space.availBytes += stat.availBytes
  }
  const twice = doubleCountedBytes(stats)
  space.totalBytes -= twice
  space.availBytes -= twice
  return space
}

/** Returns the number of PGs in each state, most frequent first. */
export function countStates(groups: readonly StateGroup[]): [state: string, count: number][] {
  const counts = new Map<string, number>()
  for (const { state, count } of groups) counts.set(state, (counts.get(state) ?? 0) + count)
  return [...counts].sort((a, b) => b[1] - a[1] || (a[0] < b[0] ? -1 : 1))
}

const ratio = (part: number, whole: number): number => (whole > 0 ? part / whole : 0)

/** The part that `status`, `pg stat` and `pg dump summary` share. */
export function pgSummaryJson(map: OSDMap | undefined, pgmap: PgMapService) {
  const groups = pgmap.groups()
  const sums = pgmap.sum()
  const space = spaceOf(map, pgmap)
  const unknown = countPgs(groups, ({ states }) => states.has('unknown'))
  const inactive = countPgs(groups, ({ states }) => !states.has('active') && !states.has('unknown'))
  return {
    pgs_by_state: countStates(groups).map(([state_name, count]) => ({ state_name, count })),
    num_pgs: countPgs(groups),
    num_pools: map?.pools.size ?? 0,
    num_objects: sums.objects,
    data_bytes: sums.bytes,
    bytes_used: space.usedBytes,
    bytes_avail: space.availBytes,
    bytes_total: space.totalBytes,
    ...(unknown > 0 ? { unknown_pgs_ratio: ratio(unknown, countPgs(groups)) } : {}),
    ...(inactive > 0 ? { inactive_pgs_ratio: ratio(inactive, countPgs(groups)) } : {}),
    ...recoveryJson(sums),
    ...ioJson(pgmap.rates()),
  }
}
function recoveryJson({ degraded, misplaced, unfound, copies, objects }: Sums) {
  return {
    ...(degraded > 0 ? { degraded_objects: degraded, degraded_total: copies, degraded_ratio: ratio(degraded, copies) } : {}),
    ...(misplaced > 0 ? { misplaced_objects: misplaced, misplaced_total: copies, misplaced_ratio: ratio(misplaced, copies) } : {}),
    ...(unfound > 0 ? { unfound_objects: unfound, unfound_total: objects, unfound_ratio: ratio(unfound, objects) } : {}),
  }
}
export function ioJson(io: Io) {
  const recovering = Math.round(io.recovered)
  return {
    ...(recovering > 0 || io.recoveredBytes >= 1
      ? {
          recovering_objects_per_sec: recovering,
          recovering_bytes_per_sec: Math.round(io.recoveredBytes),
          recovering_keys_per_sec: Math.round(io.recoveredKeys),
        }
      : {}),
    ...(io.reads + io.writes > 0
      ? {
          read_bytes_sec: Math.round(io.readBytes),
          write_bytes_sec: Math.round(io.writeBytes),
          read_op_per_sec: Math.round(io.reads),
          write_op_per_sec: Math.round(io.writes),
        }
      : {}),
  }
}

/** Returns "12 KiB/s rd, 13 MiB/s wr, 1 op/s rd, 2 op/s wr", or '' if there is no I/O. */
export function clientIoText(io: Io): string {
  if (io.reads + io.writes === 0) return ''
  const parts = [
    io.readBytes > 0 ? `${bytesText(io.readBytes)}/s rd` : '',
    io.writeBytes > 0 ? `${bytesText(io.writeBytes)}/s wr` : '',
    `${countText(Math.round(io.reads))} op/s rd`,
    `${countText(Math.round(io.writes))} op/s wr`,
  ]
  return parts.filter((part) => part !== '').join(', ')
}
export function recoveryIoText(io: Io): string {
  if (io.recoveredBytes < 1 && io.recovered < 0.5) return ''
  const keys = Math.round(io.recoveredKeys)
  return `${bytesText(io.recoveredBytes)}/s, ${keys > 0 ? `${countText(keys)} keys/s, ` : ''}${countText(Math.round(io.recovered))} objects/s`
}

/** PGs whose up and acting sets differ. */
export function remappedCount(map: OSDMap): number {
  let count = 0
  for (const key of map.pgTemp.keys()) if (map.pools.has(Math.floor(key / 2 ** 32))) count++
  return count
}

function osdSummaryText(map: OSDMap | undefined, osdmap: OsdMapService, nowMs: number): string {
  const osds = map?.osds ?? []
  const since = (ms: number): string => (ms > 0 ? ` (since ${ageText(nowMs - ms)})` : '')
  const remapped = map ? remappedCount(map) : 0
  const up = osds.filter((osd) => osd.up).length
  const inside = osds.filter((osd) => osd.weight > 0).length
  const tail = remapped > 0 ? `; ${remapped} remapped pgs` : ''
  return `${osds.length} osds: ${up} up${since(osdmap.stamps.upMs)}, ${inside} in${since(osdmap.stamps.inMs)}${tail}`
}

function statusJson({ osdmap, pgmap, fsmap, health, servicemap, upgrades, mgrmap }: StatusSources, context: MonContext) {
  const { map, stamps } = osdmap
  const osds = map?.osds ?? []
  const ranks = context.quorum.map((name) => context.mons.find((mon) => mon.name === name)?.rank ?? -1)
  const ageSeconds = context.quorumSinceMs > 0 ? Math.max(0, Math.floor((context.nowMs - context.quorumSinceMs) / 1000)) : 0
  return {
    fsid: context.fsid,
    health: healthJson(health.health(context), false),
    election_epoch: context.electionEpoch,
    quorum: ranks,
    quorum_names: context.quorum,
    quorum_age: ageSeconds,
    monmap: { epoch: context.monmapEpoch, min_mon_release_name: 'pacific', num_mons: context.mons.length },
    osdmap: {
      epoch: map?.epoch ?? 0,
      num_osds: osds.length,
      num_up_osds: osds.filter((osd) => osd.up).length,
      osd_up_since: Math.floor(stamps.upMs / 1000),
      num_in_osds: osds.filter((osd) => osd.weight > 0).length,
      osd_in_since: Math.floor(stamps.inMs / 1000),
      num_remapped_pgs: map ? remappedCount(map) : 0,
    },
    pgmap: pgSummaryJson(map, pgmap),
    fsmap: fsSummaryJson(fsmap.map),
    mgrmap: mgrmap.summary(context),
    servicemap: servicemap.json(),
    progress_events: progressJson(pgmap.progress.events),
    upgrade: map && upgrades.statusSection(context)?.json,
  }
}

function healthLines({ status, checks }: Health): string[] {
  const muted = checks.filter((check) => check.muted).map(({ code }) => code)
  return [
    `    health: ${status}${muted.length > 0 ? ` (muted: ${muted.join(' ')})` : ''}`,
    ...checks.filter((check) => !check.muted).map(({ summary }) => `            ${summary}`),
  ]
}

function pgLines(groups: readonly StateGroup[], sums: Sums): string[] {
  const unknown = countPgs(groups, ({ states }) => states.has('unknown'))
  const inactive = countPgs(groups, ({ states }) => !states.has('active') && !states.has('unknown'))
  const states = countStates(groups)
  const width = Math.max(0, ...states.map(([, count]) => String(count).length))
  const lines = [
    ...(unknown > 0 ? [`${percent(unknown, countPgs(groups))} pgs unknown`] : []),
    ...(inactive > 0 ? [`${percent(inactive, countPgs(groups))} pgs not active`] : []),
    ...(sums.degraded > 0 ? [`${sums.degraded}/${sums.copies} objects degraded (${percent(sums.degraded, sums.copies)})`] : []),
    ...(sums.misplaced > 0 ? [`${sums.misplaced}/${sums.copies} objects misplaced (${percent(sums.misplaced, sums.copies)})`] : []),
    ...(sums.unfound > 0 ? [`${sums.unfound}/${sums.objects} objects unfound (${percent(sums.unfound, sums.objects)})`] : []),
    ...states.map(([state, count]) => `${String(count).padEnd(width)} ${state}`),
  ]
  return lines.map((line, i) => `${i === 0 ? '    pgs:     ' : '             '}${line}`)
}

/** @param namesManager true for Ceph's clients, whose users expect the manager as a daemon. */
function statusText(sources: StatusSources, context: MonContext, namesManager = false): string {
  const { osdmap, pgmap, fsmap, health, servicemap, upgrades, mgrmap } = sources
  const { map } = osdmap
  const groups = pgmap.groups()
  const sums = pgmap.sum()
  const space = spaceOf(map, pgmap)
  const io = pgmap.rates()
  const age = context.quorumSinceMs > 0 ? ` (age ${ageText(context.nowMs - context.quorumSinceMs)})` : ''
  const missing = context.mons.filter(({ name }) => !context.quorum.includes(name)).map(({ name }) => name)
  const out = missing.length > 0 ? `, out of quorum: ${missing.join(', ')}` : ''
  const client = clientIoText(io)
  const recovery = recoveryIoText(io)
  const lines = [
    '  cluster:',
    `    id:     ${context.fsid}`,
    ...healthLines(health.health(context)),
    ' ',
    '  services:',
    `    mon: ${context.mons.length} daemons, quorum ${context.quorum.join(',')}${age}${out}`,
    ...(namesManager ? [`    mgr: ${mgrmap.summaryText(context)}`] : []),
    ...(fsmap.map && (fsmap.map.filesystems.length > 0 || fsmap.map.daemons.length > 0) ? [`    mds: ${fsSummaryText(fsmap.map)}`] : []),
    `    osd: ${osdSummaryText(map, osdmap, context.nowMs)}`,
    ...servicemap.lines().map(({ service, summary }) => `    ${service}: ${summary}`),
    ' ',
    '  data:',
    `    pools:   ${map?.pools.size ?? 0} pools, ${countPgs(groups)} pgs`,
    `    objects: ${countText(sums.objects)} objects, ${bytesText(sums.bytes)}`,
    `    usage:   ${bytesText(space.usedBytes)} used, ${bytesText(space.availBytes)} / ${bytesText(space.totalBytes)} avail`,
    ...(countPgs(groups) > 0 ? pgLines(groups, sums) : ['    pgs:     ']),
    ' ',
  ]
  if (client || recovery) {
    lines.push('  io:')
    if (client) lines.push(`    client:   ${client}`)
    if (recovery) lines.push(`    recovery: ${recovery}`)
    lines.push(' ')
  }
  const { events } = pgmap.progress
  if (events.length > 0) lines.push('  progress:', ...events.flatMap((event) => progressLines(event).map((line) => `    ${line}`)), ' ')
  if (map) lines.push(...(upgrades.statusSection(context)?.lines ?? []))
  return lines.join('\n')
}

// ---- df

/** Returns the bytes that can still be written to a pool, allowing for its redundancy. The OSD that would fill first sets the limit. */
export const maxAvail = (map: OSDMap, pgmap: PgMapService, poolId: number): number => {
  const pool = map.pools.get(poolId)
  return pool ? Math.floor(rawAvail(map, pgmap, pool.crushRule) / rawPerByte(pool)) : 0
}
function rawAvail(map: OSDMap, pgmap: PgMapService, ruleId: number): number {
  const rule = map.crush.rules[ruleId]
  if (!rule) return 0
  const devices = devicesOf(map.crush, rule)
  const weighted = [...devices].filter((id) => map.isIn(id)).map((id) => ({ id, weight: map.crush.itemWeight(id) * map.weight(id) }))
  const sum = weighted.reduce((total, { weight }) => total + weight, 0)
  const least = writableBytes(map, pgmap, new Map(weighted.map(({ id, weight }) => [id, weight / sum])))
  return Number.isFinite(least) ? least : 0
}

export function dfRows({ osdmap, pgmap }: StatusSources) {
  const { map } = osdmap
  const classes = new Map<string, Space>()
  const names = new Set((map?.osds ?? []).map(({ id }) => map?.crush.deviceClass(id) ?? ''))
  for (const name of [...names].sort())
    classes.set(
      name,
      spaceOf(map, pgmap, (id) => (map?.crush.deviceClass(id) ?? '') === name),
    )
  const rules = new Set([...(map?.pools.values() ?? [])].map(({ crushRule }) => crushRule))
  const availByRule = new Map([...rules].map((rule) => [rule, map ? rawAvail(map, pgmap, rule) : 0]))
  const pools = [...(map?.pools.values() ?? [])].map((pool) => {
    const sums = pgmap.poolSum(pool.id)
    const copies = (sums.objects > 0 ? sums.copies / sums.objects : pool.size) / (pool.dataChunks ?? 1)
    const [usedDataBytes, usedOmapBytes] = [Math.round(sums.bytes * copies), Math.round(sums.omapBytes * copies)]
    const usedBytes = usedDataBytes + usedOmapBytes
    const avail = Math.floor((availByRule.get(pool.crushRule) ?? 0) / rawPerByte(pool))
    const used = usedBytes + avail * rawPerByte(pool) > 0 ? usedBytes / (usedBytes + avail * rawPerByte(pool)) : 0
    return {
      pool,
      sums,
      stored: sums.bytes + sums.omapBytes,
      pgs: pool.pgNum,
      usedBytes,
      usedDataBytes,
      usedOmapBytes,
      avail,
      used,
    }
  })
  return { total: spaceOf(map, pgmap), classes, pools, osds: map?.osds.length ?? 0 }
}

/** The raw bytes used per byte of data in a pool. */
const rawPerByte = (pool: Pool): number => pool.size / (pool.dataChunks ?? 1)

function df(sources: StatusSources, request: CommandRequest): CommandResult {
  const wanted = textArg(request, 'detail')
  if (wanted !== undefined && wanted !== 'detail' && wanted !== 'true')
    return failure('EINVAL', `invalid argument '${wanted}' for df: expected 'detail'`)
  const detail = wanted !== undefined
  const { total, classes, pools, osds } = dfRows(sources)
  const raw = (space: Space) => ({
    total_bytes: space.totalBytes,
    total_avail_bytes: space.availBytes,
    total_used_bytes: space.usedBytes,
    total_used_raw_bytes: space.usedBytes,
    total_used_raw_ratio: ratio(space.usedBytes, space.totalBytes),
  })
  const json = {
    stats: { ...raw(total), num_osds: osds, num_per_pool_osds: osds, num_per_pool_omap_osds: osds },
    stats_by_class: Object.fromEntries([...classes].map(([name, space]) => [name, raw(space)])),
    pools: pools.map(({ pool, sums, stored, usedBytes, usedDataBytes, usedOmapBytes, avail, used }) => ({
      name: pool.name,
      id: pool.id,
      stats: {
        stored,
        ...(detail ? { stored_data: sums.bytes, stored_omap: sums.omapBytes } : {}),
        objects: sums.objects,
        kb_used: Math.ceil(usedBytes / 1024),
        bytes_used: usedBytes,
        ...(detail ? { data_bytes_used: usedDataBytes, omap_bytes_used: usedOmapBytes } : {}),
        percent_used: used,
        max_avail: avail,
        ...(detail
          ? {
              quota_objects: pool.quotaMaxObjects,
              quota_bytes: pool.quotaMaxBytes,
              dirty: 0,
              rd: sums.reads,
              rd_bytes: sums.readBytes,
              wr: sums.writes,
              wr_bytes: sums.writeBytes,
              compress_bytes_used: 0,
              compress_under_bytes: 0,
              stored_raw: usedBytes,
              avail_raw: avail * rawPerByte(pool),
            }
          : {}),
      },
    })),
  }
  return answer(request, json satisfies Replies['df'], () => {
    const rawRow = (name: string, s: Space): string[] => [
      name,
      bytesText(s.totalBytes),
      bytesText(s.availBytes),
      bytesText(s.usedBytes),
      bytesText(s.usedBytes),
      (100 * ratio(s.usedBytes, s.totalBytes)).toFixed(2),
    ]
    const right = (head: string) => ({ head, align: 'right' as const, headAlign: 'right' as const })
    const rawTable = textTable(
      [{ head: 'CLASS' }, ...['SIZE', 'AVAIL', 'USED', 'RAW USED', '%RAW USED'].map(right)],
      [...[...classes].map(([name, space]) => rawRow(name, space)), rawRow('TOTAL', total)],
    )
    const parts = detail ? ['(DATA)', '(OMAP)'] : []
    const quota = (n: number, text: (n: number) => string): string => (n > 0 ? text(n) : 'N/A')
    const poolTable = textTable(
      [
        { head: 'POOL' },
        ...['ID', 'PGS', 'STORED', ...parts, 'OBJECTS', 'USED', ...parts, '%USED', 'MAX AVAIL'].map(right),
        ...(detail ? ['QUOTA OBJECTS', 'QUOTA BYTES'].map(right) : []),
      ],
      pools.map(({ pool, sums, stored, pgs, usedBytes, usedDataBytes, usedOmapBytes, avail, used }) => [
        pool.name,
        String(pool.id),
        String(pgs),
        bytesText(stored),
        ...(detail ? [sums.bytes, sums.omapBytes].map(bytesText) : []),
        countText(sums.objects),
        bytesText(usedBytes),
        ...(detail ? [usedDataBytes, usedOmapBytes].map(bytesText) : []),
        (100 * used).toFixed(2),
        bytesText(avail),
        ...(detail ? [quota(pool.quotaMaxObjects, countText), quota(pool.quotaMaxBytes, bytesText)] : []),
      ]),
    )
    return ['--- RAW STORAGE ---', rawTable, ' ', '--- POOLS ---', poolTable].join('\n')
  })
}

export function statusCommands(sources: StatusSources): Command[] {
  return [
    {
      prefix: 'status',
      description: 'show cluster status',
      args: [],
      permission: 'r',
      run: (request, context) => {
        const { map } = sources.fsmap
        const shown = { ...sources, fsmap: { map: map && visiblePart(map, request.maySeeFs) } }
        return answer(request, wantsJson(request) && (statusJson(shown, context) satisfies Replies['status']), () =>
          statusText(shown, context, request.speaksCeph),
        )
      },
    },
    {
      prefix: 'df',
      description: 'show cluster free space stats',
      args: ['detail?'],
      permission: 'r',
      run: (request) => df(sources, request),
    },
    {
      prefix: 'progress',
      description: 'show progress of recovery operations',
      args: [],
      permission: 'r',
      run: (request) => {
        const { events } = sources.pgmap.progress
        const json = { events: events.map((event) => ({ id: event.id, message: event.message, progress: event.progress })), completed: [] }
        return answer(request, json satisfies Replies['progress'], () => events.flatMap(progressLines).join('\n') || 'Nothing in progress')
      },
    },
  ]
}
