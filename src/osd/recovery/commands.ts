// Recovery commands for a PG's primary, such as `sepiola pg PGID list_unfound`.
import { eversionString, SepiolaError } from '../../base/mod.ts'
import { PoolType } from '../../maps/mod.ts'
import type { PgCommand } from '../common/pg-command.ts'
import { mightHaveUnfound, osdOf, shardOf, unfoundItems } from '../core/mod.ts'
import type { RecoveryHost } from './host.ts'
import type { WorkKind } from './priority.ts'
import type { Recovery } from './recovery.ts'

type RecoveringPg = Pick<RecoveryHost, 'cid' | 'core' | 'host'> & { readonly recovery: Recovery }

const LISTED_MAX = 1000
/** Ceph's snapshot id for a head. */
const HEAD = -2

function listUnfound(pg: RecoveringPg, offset: number): object {
  const { core } = pg
  const items = unfoundItems(core)
  const listed = items.slice(offset, offset + LISTED_MAX)
  const suspects = mightHaveUnfound(core)
  return {
    num_missing: core.missing.size,
    num_unfound: items.length,
    objects: listed.map(({ oid, need, have }) => ({
      oid: {
        oid: oid.name,
        key: '',
        snapid: oid.snap === 0 ? HEAD : oid.snap,
        hash: oid.hash,
        max: 0,
        pool: core.pg.pool,
        namespace: oid.namespace,
      },
      need: eversionString(need),
      have: eversionString(have),
      flags: 'none',
      locations: [],
    })),
    state: pg.recovery.recovering ? 'Recovering' : 'NotRecovering',
    available_might_have_unfound: true,
    might_have_unfound: suspects.map(({ osd, status }) => ({
      osd: core.pg.shard === undefined ? String(osd) : `${osdOf(osd)}(${shardOf(osd)})`,
      status,
    })),
    more: offset + listed.length < items.length,
  }
}

const force = (kind: WorkKind, forced: boolean): PgCommand<RecoveringPg> => ({
  permission: 'rw',
  run: (pg) => {
    const done = pg.recovery.force(kind, forced)
    const what = kind === 'recovery' ? 'recovery' : 'backfill'
    if (done) return { text: `pg ${pg.cid}: ${forced ? '' : 'no longer '}forced ${what}` }
    const why = forced ? `doesn't require ${what}, or ${what} is already forced` : `${what} not forced`
    return { text: `pg ${pg.cid} ${why}` }
  },
})

export const recoveryCommands: Readonly<Record<string, PgCommand<RecoveringPg>>> = {
  list_unfound: {
    permission: 'r',
    run: (pg, { offset }) => {
      const from = Number(offset ?? 0)
      if (!Number.isSafeInteger(from) || from < 0)
        throw new SepiolaError('EINVAL', `invalid value '${offset}' for offset: expected a non-negative integer`)
      return { json: listUnfound(pg, from) }
    },
  },
  mark_unfound_lost: {
    permission: 'rw',
    run: async (pg, { mulcmd }) => {
      if (mulcmd !== 'revert' && mulcmd !== 'delete')
        throw new SepiolaError('EINVAL', `invalid mode '${mulcmd ?? ''}' for mark_unfound_lost: expected 'revert' or 'delete'`)
      const erasure = pg.host.map.pools.get(pg.core.pg.pool)?.type === PoolType.erasure
      if (mulcmd === 'revert' && erasure) throw new SepiolaError('EINVAL', "mode must be 'delete' for ec pool")
      const lost = await pg.recovery.markUnfoundLost(mulcmd)
      return { text: lost === 0 ? 'pg has no unfound objects' : `pg has ${lost} objects unfound and apparently lost marking` }
    },
  },
  'force-create': {
    permission: 'rw',
    run: ({ cid, core }) => {
      if (core.phase !== 'incomplete') return { text: `pg ${cid} exists, and has not been changed` }
      const advice =
        "Start the OSDs that had the rest, or save what is left with 'sepiola objectstore export' and restore a backup into a new pool."
      throw new SepiolaError('EEXIST', `cannot create pg ${cid}: it is incomplete, and some OSDs still have a part of it. ${advice}`)
    },
  },
  'force-recovery': force('recovery', true),
  'force-backfill': force('backfill', true),
  'cancel-force-recovery': force('recovery', false),
  'cancel-force-backfill': force('backfill', false),
}
