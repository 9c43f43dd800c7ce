// The command `pg PGID query`, which returns the primary's view of a PG in Ceph's format.
import { eversionString, stamp } from '../../base/mod.ts'
import type { PgCommand } from '../common/pg-command.ts'
import {
  countCopies,
  mightHaveUnfound,
  osdOf,
  osdsOf,
  type PgCore,
  type PgInfo,
  type ScrubHistory,
  scrubErrors,
  shardOf,
} from '../core/mod.ts'
import type { Pg } from './pg.ts'

const cursorText = (cursor: PgInfo['lastBackfill']): string =>
  cursor === 'min' ? 'MIN' : cursor === 'max' ? 'MAX' : `${cursor.hash.toString(16)}:${cursor.namespace}:${cursor.name}`

const scrubJson = (scrub: ScrubHistory): object => ({
  last_scrub: eversionString(scrub.lastScrub),
  last_scrub_stamp: stamp(scrub.lastScrubMs),
  last_deep_scrub: eversionString(scrub.lastDeepScrub),
  last_deep_scrub_stamp: stamp(scrub.lastDeepScrubMs),
  last_clean_scrub_stamp: stamp(scrub.lastCleanScrubMs),
})
/** `stats` and `sum` hold the fields that are known only for the local replica. */
const infoJson = (pg: Pg, info: PgInfo, stats: object = {}, sum: object = {}): object => ({
  pgid: pg.cid,
  last_update: eversionString(info.lastUpdate),
  last_complete: eversionString(info.lastComplete),
  log_tail: eversionString(info.logTail),
  last_user_version: info.lastUserVersion,
  last_backfill: cursorText(info.lastBackfill),
  purged_snaps: info.purgedSnaps,
  history: {
    epoch_created: info.history.epochCreated,
    epoch_pool_created: info.history.epochPoolCreated,
    last_epoch_started: info.history.lastEpochStarted,
    last_interval_started: info.history.lastIntervalStarted,
    last_epoch_clean: info.history.lastEpochClean,
    last_interval_clean: info.history.lastIntervalClean,
    same_up_since: info.history.sameUpSince,
    same_interval_since: info.history.sameIntervalSince,
    same_primary_since: info.history.samePrimarySince,
    ...scrubJson(info.history.scrub),
  },
  stats: {
    version: eversionString(info.lastUpdate),
    ...stats,
    stats_invalid: info.statsInvalid,
    stat_sum: { num_bytes: info.bytes, num_objects: info.objects, ...sum, num_scrub_errors: scrubErrors(info.history.scrub) },
  },
  last_epoch_started: info.lastEpochStarted,
  last_interval_started: info.lastIntervalStarted,
})

const stateNames: Readonly<Record<PgCore['phase'], string>> = {
  reset: 'Reset',
  getinfo: 'Started/Primary/Peering/GetInfo',
  getlog: 'Started/Primary/Peering/GetLog',
  getmissing: 'Started/Primary/Peering/GetMissing',
  waitupthru: 'Started/Primary/Peering/WaitUpThru',
  down: 'Started/Primary/Peering/Down',
  incomplete: 'Started/Primary/Peering/Incomplete',
  waitacting: 'Started/Primary/WaitActingChange',
  activating: 'Started/Primary/Active/Activating',
  active: 'Started/Primary/Active',
  replica: 'Started/ReplicaActive',
  stray: 'Started/Stray',
}

/** Formats a member as Ceph does, with osd(shard) in an erasure-coded PG. */
const peerText = ({ pg }: PgCore, member: number): number | string =>
  pg.shard === undefined ? member : `${osdOf(member)}(${shardOf(member)})`

const pastJson = ({ past }: PgCore): object[] => past.map(({ maybeWentRw, ...interval }) => ({ ...interval, maybe_went_rw: maybeWentRw }))

/** Describes the progress of peering and the OSDs that block it. */
function peeringJson(core: PgCore): object {
  const blockedBy = [...new Set(core.blockedBy.map(osdOf))]
  return {
    name: 'Started/Primary/Peering',
    past_intervals: pastJson(core),
    probing_osds: [...core.peerInfo.keys()].map((member) => String(peerText(core, member))),
    ...(blockedBy.length > 0 ? { blocked: 'peering is blocked due to down osds' } : {}),
    down_osds_we_would_probe: blockedBy,
    peering_blocked_by: blockedBy.map((osd) => ({
      osd,
      current_lost_at: core.map.osd(osd)?.lostAt ?? 0,
      comment: 'starting or marking this osd lost may let us proceed',
    })),
    need_up_thru: core.needUpThru,
  }
}

function query(pg: Pg): object {
  const { core, recovery, counters, trimmer } = pg
  const { info } = core
  const [state, up, acting] = [recovery.states().join('+'), osdsOf(core, core.now.up), osdsOf(core, core.now.acting)]
  const stats = {
    reported_seq: pg.reportedSeq,
    state,
    last_change: stamp(pg.lastChangeMs),
    last_active: stamp(pg.lastActiveMs),
    last_clean: stamp(pg.lastCleanMs),
    mapping_epoch: info.history.sameIntervalSince,
    log_start: eversionString(info.logTail),
    created: info.history.epochCreated,
    last_epoch_clean: info.history.lastEpochClean,
    ...scrubJson(info.history.scrub),
    log_size: core.log.size,
    ondisk_log_size: core.log.size,
    up,
    acting,
    up_primary: osdOf(core.now.upPrimary),
    acting_primary: osdOf(core.now.actingPrimary),
    snaptrimq_len: trimmer.queueLength,
  }
  const { copies, degraded, misplaced } = countCopies(core)
  const sum = {
    num_object_copies: copies,
    num_objects_missing_on_primary: core.missing.size,
    num_objects_degraded: degraded,
    num_objects_misplaced: misplaced,
    num_objects_unfound: recovery.unfound,
    num_read: counters.reads,
    num_write: counters.writes,
  }
  const isActive = core.phase === 'active' || core.phase === 'activating'
  return {
    snap_trimq_len: trimmer.queueLength,
    state,
    epoch: core.map.epoch,
    up,
    acting,
    acting_recovery_backfill: core.actingBackfill.map((member) => String(peerText(core, member))),
    backfill_targets: [...core.backfillTargets].map((member) => String(peerText(core, member))),
    info: infoJson(pg, info, stats, sum),
    peer_info: [...core.peerInfo].map(([peer, peerInfo]) => ({
      peer: String(peerText(core, peer)),
      ...infoJson(pg, peerInfo),
      missing: core.peerMissing.get(peer)?.size ?? 0,
    })),
    missing: core.missing.size,
    recovery_state: [
      {
        name: stateNames[core.phase],
        ...(isActive
          ? {
              might_have_unfound:
                recovery.unfound > 0 ? mightHaveUnfound(core).map(({ osd, status }) => ({ osd: String(peerText(core, osd)), status })) : [],
            }
          : {}),
        ...(core.wantActing ? { want_acting: osdsOf(core, core.wantActing) } : {}),
      },
      ...(core.isPrimary && !isActive ? [peeringJson(core)] : []),
      { name: 'Started' },
    ],
  }
}

export const pgCommands: Readonly<Record<string, PgCommand<Pg>>> = {
  query: { permission: 'r', run: (pg) => ({ json: query(pg) }) },
}
