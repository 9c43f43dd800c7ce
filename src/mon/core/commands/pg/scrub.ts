// `ceph pg scrub PGID`, `ceph osd deep-scrub N`, `ceph osd pool repair POOL` and similar commands. Each is forwarded to the PGs' primaries.
import { type EntityName, type PgId, pgIdString } from '../../../../base/mod.ts'
import { listArg } from '../../common/command-output.ts'
import type { Command, CommandRequest, CommandResult, DaemonReply } from '../../common/service.ts'
import type { OsdMapService } from '../../osdmap/service.ts'
import { invalid, mapOf, missing, osdIds, pgArg, poolNamed } from '../args.ts'

const kinds = {
  scrub: { deep: false, repair: false },
  'deep-scrub': { deep: true, repair: false },
  repair: { deep: true, repair: true },
} as const
type Kind = keyof typeof kinds

export function scrubCommands(osdmap: OsdMapService): Command[] {
  const each = (make: (kind: Kind) => Command): Command[] => (Object.keys(kinds) as Kind[]).map(make)
  return [
    ...each((kind) => ({
      prefix: `pg ${kind}`,
      args: ['pgid'],
      permission: 'rw',
      description: `start ${kind} on <pgid>`,
      run: (request) => ofPg(osdmap, kind, request),
    })),
    ...each((kind) => ({
      prefix: `osd pool ${kind}`,
      args: ['who*'],
      permission: 'rw',
      description: `initiate ${kind} on pool <who>`,
      run: (request) => ofPools(osdmap, kind, request),
    })),
    ...each((kind) => ({
      prefix: `osd ${kind}`,
      args: ['who'],
      permission: 'rw',
      description: `initiate ${kind} on osd <who>, or use <all|any> to ${kind} all`,
      run: (request) => ofOsds(osdmap, kind, request),
    })),
  ]
}

function scrubMessage(osdmap: OsdMapService, osd: number, kind: Kind, pgs: readonly PgId[]): DaemonReply {
  const { fsid, epoch } = mapOf(osdmap)
  return { to: `osd.${osd}` as EntityName, type: 'OsdScrub', body: { fsid, epoch, pgs: [...pgs], ...kinds[kind] } }
}

function ofPg(osdmap: OsdMapService, kind: Kind, request: CommandRequest): CommandResult {
  const map = mapOf(osdmap)
  const pg = pgArg(request, map)
  const osd = map.pgToUpActing(pg).actingPrimary
  const id = pgIdString(pg)
  if (osd < 0) throw missing(`pg ${id} has no primary osd`)
  return { rc: 0, outs: `instructing pg ${id} on osd.${osd} to ${kind}`, out: '', send: [scrubMessage(osdmap, osd, kind, [pg])] }
}

/** Returns one message per primary, listing its PGs in the given pools. */
function scrubMessages(osdmap: OsdMapService, kind: Kind, pools: Iterable<number>, osds: readonly number[]): DaemonReply[] {
  const map = mapOf(osdmap)
  const byPrimary = new Map<number, PgId[]>(osds.map((osd) => [osd, []]))
  for (const pool of pools) for (const pg of map.pgsOfPool(pool)) byPrimary.get(map.pgToUpActing(pg).actingPrimary)?.push(pg)
  return [...byPrimary].flatMap(([osd, pgs]) => (pgs.length > 0 ? [scrubMessage(osdmap, osd, kind, pgs)] : []))
}

function ofPools(osdmap: OsdMapService, kind: Kind, request: CommandRequest): CommandResult {
  const names = listArg(request, 'who')
  if (names.length === 0) throw invalid('no pools given: expected one or more pool names')
  const pools = names.map((name) => poolNamed(osdmap, name).id)
  const up = mapOf(osdmap).osds.filter((osd) => osd.up)
  const send = scrubMessages(
    osdmap,
    kind,
    pools,
    up.map(({ id }) => id),
  )
  return { rc: 0, outs: `pool(s) ${names.join(',')} instructed to ${kind}`, out: '', send }
}

function ofOsds(osdmap: OsdMapService, kind: Kind, request: CommandRequest): CommandResult {
  const map = mapOf(osdmap)
  const wanted = osdIds(request, 'who', map)
  for (const osd of wanted) if (!map.exists(osd)) throw missing(`osd.${osd} does not exist`)
  const up = wanted.filter((osd) => map.isUp(osd))
  const down = wanted.filter((osd) => !map.isUp(osd))
  if (up.length === 0) throw missing(`osd(s) ${down.join(',')} not up`)
  const outs = `osd(s) ${up.join(',')} instructed to ${kind}${down.length > 0 ? `; not up: ${down.join(',')}` : ''}`
  return { rc: 0, outs, out: '', send: scrubMessages(osdmap, kind, map.pools.keys(), up) }
}
