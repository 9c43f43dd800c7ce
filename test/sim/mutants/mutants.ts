// The mutants: realistic bugs that are planted one at a time. Each replaces text that occurs exactly once in a source file. The simulator
// must detect every mutant. A missed mutant shows a gap in its checks.
//
// Five obvious candidates are left out, because they have no observable effect:
// - The blocklist is not checked again when a write is ordered, or a primary goes active before its own commit. In both cases the
//   subsequent work waits for the object's lock or the store's queue.
// - The log with the highest version is preferred to the newest log. Among the replicas that took part in the last activation, these are
//   the same.
// - The leader, or a peon, does not check whether its lease has expired. The silence that expired the lease has already made it leave the
//   quorum.

import { backupMutants } from './backup.ts'
import { cephMutants } from './ceph.ts'
import { cephFilesMutants } from './ceph-files.ts'
import { intervalsMutants } from './intervals.ts'
import { linkedWritesMutants } from './linked-writes.ts'
import { linksMutants } from './links.ts'
import { loansMutants } from './loans.ts'
import { membershipMutants } from './membership.ts'
import { type Edit, type Mutant, where } from './plant.ts'
import { sharedDataMutants } from './shared-data.ts'
import { statesMutants } from './states.ts'
import { storeMutants } from './store.ts'

const mutant = where({})
const ofFiles = where({ workload: 'cephfs' })
const ofGateways = where({ workload: 's3' })
const ofShards = where({ workload: 'erasure' })
const ofLostPgs = where({ workload: 'lostpgs' })
const inTakeOvers = where({ where: ({ theme }) => theme === 'takeOvers' })
/** PGs move to an acting set in which no OSD has had them before. */
const inMoves = where({ where: ({ theme, size, faults }) => theme === 'takeOvers' && size === 2 && faults.includes('moved') })
const inBackfills = where({ where: ({ theme }) => theme === 'backfills' })
/** A backfill starts while some OSDs have only the log entries of some objects. */
const inHearsay = where({ where: ({ faults }) => faults.includes('hearsay') })
const inFalseStarts = where({ where: ({ faults }) => faults.includes('falseStart') })
const atMonitors = where({ where: ({ theme }) => theme === 'monitors' })
/** Several writes of a PG reach only its primary, which fails and returns. Their clients time out. */
const inHalfDone = where({ where: ({ theme, faults, arrivals }) => theme === 'takeOvers' && faults.includes('halfDone') && arrivals })
/** Leaders change before the leases of their predecessors have expired. */
const inHaste = where({ where: ({ theme, faults }) => theme === 'monitors' && faults.includes('hastyElection') })
const inSplits = where({ where: ({ changePgNum }) => changePgNum })
const withTemps = where({ where: ({ faults }) => faults.includes('temps') })
/** Disks have transient read errors. */
const onPoorDisks = where({ where: ({ theme }) => theme === 'disks' })
/** PGs that a split has just created move to OSDs that never had them. */
const inChases = where({ where: ({ changePgNum, size, osds }) => changePgNum && osds >= 2 * size })
/** Replies are lost, and the clients detect a resent request that is executed twice. */
const inLossySplits = where({ where: ({ changePgNum, rareSites, arrivals }) => changePgNum && rareSites > 0 && arrivals })
const onBlocks = where({ where: ({ store }) => store === 'block' })

/** Recovery ignores which replicas lack an object. */
const anySource: Edit = {
  file: 'src/osd/core/pg-state.ts',
  find: 'if (missing ? missing.has(oid) : compareEversion(info.lastComplete, info.lastUpdate) !== 0 || this.strays.has(osd)) continue',
  put: 'void missing',
}

export const mutants: readonly Mutant[] = [
  // --- disks ---
  onBlocks(
    'a synced batch of an ordered store leaves the older logs unsynced',
    'src/env/kv/writes.ts',
    'await this.#engine.syncLog(older)',
    'void older',
  ),
  // --- file systems ---
  ofFiles(
    'a sync of a file does not wait for the journal',
    'src/cephfs/client/open-files.ts',
    'await this.#session.whenSafe(isVouchedFor ? 0 : unsafeTid)',
    '',
  ),
  ofFiles(
    'the record that vouches for a synced file is ignored',
    'src/mds/core/startup/client-replay.ts',
    'if (msg) this.#replays.push({ session: new Session(NO_CLIENT), msg })',
    'if (msg) this.#purge(ino)',
  ),
  ofFiles(
    'a file is vouched for although its name was freed by a change that can be lost',
    'src/cephfs/client/session/unsafe.ts',
    'if (made === ino || (other.ino === ino && other.path === path) || (other.ino2 === ino && other.path2 === path)) return false',
    '',
  ),
  ofFiles(
    'the next MDS does not replay requests that got an early reply',
    'src/mds/core/startup/client-replay.ts',
    'this.#replays.push({ session, msg })',
    '',
  ),
  ofFiles(
    'lost requests are replayed in the wrong order',
    'src/mds/core/startup/client-replay.ts',
    'this.#replays.sort((a, b) => a.msg.event - b.msg.event)',
    'this.#replays.reverse()',
  ),
  ofFiles(
    'the files of a new file system are treated as lost at its first failover',
    'src/mds/core/startup/startup.ts',
    'core.replay.settle()',
    '',
  ),
  // --- erasure-coded pools ---
  ofShards(
    'the longest log of the shards is authoritative',
    'src/osd/core/choose-shards.ts',
    'findBest(infos, prefer, (a, b) => compareEversion(b, a), needed)',
    'findBest(infos, prefer, compareEversion, needed)',
  ),
  ofShards(
    'shards discard rollback data before all of them have the write',
    'src/osd/pg/writes.ts',
    'const committedTo = this.#stable',
    'const committedTo = entry.version',
  ),
  ofShards(
    'a single shard of a past interval is considered enough',
    'src/osd/core/intervals.ts',
    'needed === 1 ? up.length > 0 : shardCount(up) >= needed',
    'up.length > 0',
  ),
  ofShards(
    'a stripe is re-encoded without its previous content',
    'src/osd/ec/stripes.ts',
    'if (!covered && this.base && start < until)',
    'if (!covered && this.base && start > until)',
  ),
  ofShards(
    'a divergent write is not rolled back on a shard',
    'src/osd/core/log.ts',
    'restore.push({ from: rollbackObjectOf(first), to: oid, snaps: first.snaps ?? [] })',
    'remove.push(rollbackObjectOf(first))',
  ),
  ofShards(
    'shards keep rollback data forever',
    'src/osd/ec/shards.ts',
    "return core.rollForward(to).map((oid) => ({ op: 'remove', cid, oid }))",
    "return core.rollForward(to).slice(0, 0).map((oid) => ({ op: 'remove', cid, oid }))",
  ),
  ofShards(
    'a shard is rebuilt from shards that lack the object',
    'src/osd/ec/reads.ts',
    'if (!info || !sameVersion(info.version, version) || core.missing.has(oid)) return failed(-errno.ENOENT)',
    'if (!info) return failed(-errno.ENOENT)',
    anySource,
  ),
  // --- replication ---
  mutant(
    'a write is acknowledged before the replicas have it',
    'src/osd/pg/writes.ts',
    'waitingFor: core.actingBackfill.slice()',
    'waitingFor: [core.whoami]',
  ),
  inFalseStarts(
    'a replica is assumed to agree with the others up to its last activation as primary',
    'src/osd/core/pg.ts',
    'minVersion(this.log.newestTo(info.lastUpdate), { epoch: info.lastEpochStarted, version: 0 })',
    '{ epoch: info.lastEpochStarted, version: 0 }',
  ),
  mutant(
    'duplicate requests are not detected',
    'src/osd/pg/ops.ts',
    'const logged = pg.core.log.findRequest(op.reqid)',
    'const logged = undefined as LogEntry | undefined',
  ),
  mutant(
    'different incarnations of a client share request ids',
    'src/osd/core/log.ts',
    'const logged =\n      this.#getRequesters().suspect(reqid) && this.entries().findLast((entry) => entry.reqid && isSameRequest(entry.reqid, reqid))',
    'const logged = this.entries().find(({ reqid: known }) => known?.client === reqid.client && known.tid === reqid.tid)',
  ),
  mutant(
    'a request is forgotten with its log entry',
    'src/osd/core/log.ts',
    '{ ...logged, reqid } : this.#dups.find(reqid)',
    '{ ...logged, reqid } : undefined',
  ),
  inTakeOvers(
    'a replica applies what its primary ordered in an earlier interval',
    'src/osd/pg/replicate.ts',
    "if (body.epoch < core.intervalSince || core.phase !== 'replica' || from !== core.now.actingPrimary) return\n  if (compare",
    "if (core.phase === 'reset' || from === host.whoami) return\n  if (compare",
  ),
  mutant(
    'a read does not wait for an object to be recovered',
    'src/osd/pg/ops.ts',
    'if (pg.core.missing.has(op.oid)) await pg.recovery.recovered(op.oid)\n    if (interval',
    'if (interval',
  ),
  mutant(
    'a write does not wait until all replicas of the object are recovered',
    'src/osd/pg/ops.ts',
    'return pg.core.isEverywhere(op.oid) && !op.steps',
    'return !op.steps',
  ),
  mutant(
    'a read does not wait for writes in flight',
    'src/osd/common/object-table.ts',
    'return exclusive ? this.#readers === 0 : isUncommitted === true || this.inFlight === 0',
    'return exclusive ? this.#readers === 0 : true',
  ),
  mutant(
    'min_size is ignored',
    'src/osd/core/pg-state.ts',
    "return this.phase === 'active' && this.now.acting.length >= this.minSize",
    "return this.phase === 'active'",
  ),
  inTakeOvers(
    'the reply to an outdated attempt is accepted',
    'src/librados/objecter/objecter.ts',
    'if (this.#pending.get(reply.tid)?.attempt === reply.attempt + 1) this',
    'if (reply.attempt >= 0) this',
  ),
  // The blocklist is checked when a message arrives and again when a write is ordered. This mutant disables both checks.
  mutant(
    'the blocklist is not enforced',
    'src/maps/osdmap.ts',
    'return instance !== undefined && blocklistHas(this.#parts.blocklist, instance)',
    'return instance === undefined && blocklistHas(this.#parts.blocklist, { host: "", port: 0, nonce: 0 })',
  ),

  // --- leases ---
  mutant(
    'a primary reads without a lease',
    'src/osd/core/pg-state.ts',
    'return this.isWriteable && now < this.readableUntil && now >= this.priorReadableUntil',
    'return this.isWriteable && now >= this.priorReadableUntil',
  ),
  mutant(
    'a new primary does not wait for the lease of its predecessor to expire',
    'src/osd/core/pg.ts',
    'this.priorReadableUntil = earlierLeasesUntil(this, this.#heard)',
    'this.priorReadableUntil = 0',
  ),
  mutant(
    'a replica forgets the lease that it confirmed',
    'src/osd/core/pg-state.ts',
    'this.leaseGiven = Math.max(this.leaseGiven, this.clock() + leaseMs)\n    return true',
    'return true',
  ),

  // --- peering ---
  inTakeOvers(
    'a primary goes active without its up_thru',
    'src/osd/core/pg.ts',
    'if (this.needUpThru) this.#effects.publish()\n    else this.#activate()',
    'this.#activate()',
  ),
  inTakeOvers(
    'an interval whose primary had its up_thru counts as idle',
    'src/osd/core/intervals.ts',
    'primary.upThru >= first && primary.upFrom <= first',
    'primary.upThru > first + 1000 && primary.upFrom <= first',
  ),
  inMoves(
    'a past interval is forgotten',
    'src/osd/core/intervals.ts',
    'for (let i = past.length - 1; i >= 0; i--)',
    'for (let i = past.length - 2; i >= 0; i--)',
  ),
  inTakeOvers(
    'peering does not wait for the down OSDs of a past interval',
    'src/osd/core/intervals.ts',
    'if (!enough && waitFor.length > 0) {',
    'if (waitFor.length > 9) {',
  ),
  ofShards(
    'a replica that missed the last activation may be authoritative',
    'src/osd/core/choose-acting.ts',
    'info.lastEpochStarted >= lastStarted && !isIncompleteInfo(info)',
    '!isIncompleteInfo(info)',
  ),
  inTakeOvers(
    'divergent changes are not rolled back',
    'src/osd/core/log.ts',
    'const repairs = mergeDivergent(divergent, (oid) => this.latest(oid), info, missing)',
    'const repairs = mergeDivergent([], (oid) => this.latest(oid), info, missing)\n    void divergent',
  ),
  inTakeOvers(
    "a peer's divergent changes are not seen",
    'src/osd/core/log.ts',
    'const divergent = peer.entries.filter((e) => compareEversion(e.version, divergentFrom) > 0)',
    'const divergent = peer.entries.filter((e) => compareEversion(e.version, log.head) > 0 && compareEversion(e.version, divergentFrom) < 0)',
  ),
  inTakeOvers(
    'peering messages are sent before the state that they report is durable',
    'src/osd/pg/pg.ts',
    'this.whenDurable(() => {\n            if (!this.removed) host.send(effect.to, effect.type, effect.body)\n          })',
    'if (!this.removed) host.send(effect.to, effect.type, effect.body)',
  ),
  inTakeOvers(
    'an OSD skips maps',
    'src/osd/daemon/daemon.ts',
    'for (const map of fresh) this.#advance(map)',
    'this.#advance(fresh.at(-1) as OSDMap)',
  ),

  inMoves(
    'a stray replica is reported only once, by an OSD that may not be up yet',
    'src/osd/core/replica.ts',
    'if (isStray && this.#notifiedEpoch < map.epoch) this.notifyPrimary()',
    'void isStray',
    {
      file: 'src/osd/core/pg.ts',
      find: 'this.#replica.notifyPrimary()\n        return\n      default:',
      put: 'return\n      default:',
    },
  ),

  // --- recovery ---
  inHalfDone(
    'a log is trimmed beyond what all members have',
    'src/osd/pg/writes.ts',
    'return minVersion(core.log.versionKeeping(keep), this.#stable)',
    'return minVersion(core.log.versionKeeping(0), core.info.lastUpdate)',
  ),
  inTakeOvers(
    'an object is pulled from a replica that lacks its version',
    'src/osd/recovery/pieces.ts',
    'if (!info || !sameVersion(info.version, need) || (core.missing.has(oid) && !old)) return undefined',
    'if (!info) return undefined',
    anySource,
  ),
  inBackfills(
    'backfill advances its cursor before the objects are copied',
    'src/osd/recovery/backfill.ts',
    'if (running.size === 0) return',
    'if (running.size >= 0) return',
  ),
  inBackfills(
    'a write does not reach what has been backfilled already',
    'src/osd/core/pg-state.ts',
    'if (isBackfilled(oid, cursor)) return true\n    const started',
    "if (cursor === 'max') return true\n    const started",
  ),
  inHearsay(
    'a replica with missing objects is used as a backfill source',
    'src/osd/recovery/recovery.ts',
    'if (core.needsRecovery) {',
    'if (core.needsRecovery && this.#objects.hasWork) {',
    {
      file: 'src/osd/recovery/backfill.ts',
      find: 'pg.core.missing.has(oid) ? pg.recovery.recovered(oid) : undefined',
      put: 'void oid as undefined',
    },
  ),
  inBackfills(
    'backfill does not record a write beyond its cursor',
    'src/osd/recovery/backfill.ts',
    'if (!there || compareObjects(there, oid) !== 0) window.splice(at, 0, oid)',
    'void there',
  ),

  // --- snapshots, watches ---
  mutant('a clone forgets its snapshots', 'src/osd/core/snapset.ts', 'snaps, size: head.size', 'snaps: snaps.slice(0, 1), size: head.size'),
  mutant(
    'trimming leaves the clone in the set',
    'src/osd/common/write-plan.ts',
    'const fit = fitting({ ...old, version, priorVersion: old.version }, set)',
    'const fit = fitting({ ...old, version, priorVersion: old.version }, old.snapshots)',
  ),
  mutant(
    "a small write does not reduce a clone's overlap",
    'src/osd/core/snapset.ts',
    'else if (change.length > 0) overlap = differenceOf(overlap, [change.offset, change.length])',
    'else if (change.length > 4096) overlap = differenceOf(overlap, [change.offset, change.length])',
  ),
  mutant(
    'a new primary does not load the watchers',
    'src/osd/pg/watches.ts',
    'for (const record of records) {',
    'for (const record of this.#objects.size > 99 ? records : []) {',
  ),

  // --- stores ---
  ...storeMutants,
  atMonitors("the monitors' store is not synced", 'src/mon/store/store.ts', ': ops, { sync })', ': ops, { sync: sync && false })'),
  onPoorDisks(
    'a block with a transient read error is treated as damaged',
    'src/store/block/block-changes.ts',
    'if (!(error instanceof DamagedBlock)) throw error',
    '',
  ),
  // --- Paxos ---
  atMonitors(
    'a value is committed before any peon has accepted it',
    'src/paxos/paxos.ts',
    'if (!proposing || proposing.accepted.size < this.#host.quorum.length) return',
    'if (!proposing || proposing.accepted.size < 1) return',
  ),
  atMonitors(
    'a new leader does not learn of accepted values',
    'src/paxos/paxos.ts',
    'pending: this.#ownPending(),\n      valuesFrom',
    'pending: undefined,\n      valuesFrom',
  ),
  inHaste(
    'a new leader does not wait for earlier leases',
    'src/paxos/paxos.ts',
    'if (this.#host.now < leading.guardUntil && this.#outside().length > 0) {',
    'if (this.#host.now < 0) {',
  ),
  withTemps(
    'a primary set by primary_temp waits for a pg_temp that is never created',
    'src/osd/core/pg.ts',
    'choice.want[0] !== this.now.acting[0] &&',
    'choice.want[0] !== this.whoami &&',
  ),
  // --- splits and merges ---
  inSplits(
    'a split leaves the log of the children with the parent',
    'src/osd/core/split.ts',
    'const log = parent.log.splitOff((oid) => isOfPg(oid.hash, pg.seed, bits),',
    'const log = parent.log.splitOff(() => false,',
  ),
  inSplits(
    'an operation for an object that a split takes away runs in the parent',
    'src/osd/daemon/pgs/advance.ts',
    'if (children.length > 0) pg.ops.giveUp(',
    'if (children.length > 1000) pg.ops.giveUp(',
  ),
  inSplits(
    'a merged replica is treated as complete even if its two sources were not',
    'src/osd/core/split.ts',
    'if (at && isWholeAt(source, at.source) && isWholeAt(target, at.target)) {',
    'if (at) {',
  ),
  inLossySplits(
    'a merged PG forgets which requests were done',
    'src/osd/core/log.ts',
    'dups: [...answers(this, 0), ...answers(other, 1)]',
    'dups: []',
  ),
  inChases(
    'an OSD creates an empty PG although other OSDs have its parent',
    'src/osd/daemon/pgs/create.ts',
    'if (pool.pgNumEpoch > 0) continue',
    '',
  ),
  // --- lost records ---
  ofLostPgs(
    'OSDs that lost the record of a PG are taken as proof that nothing was written',
    'src/osd/core/interval-coverage.ts',
    'if (isEnough) continue',
    'if (isEnough || !isEnough) continue',
  ),
  // --- S3 ---
  ofGateways(
    "a key's history is updated without checking for concurrent changes",
    'src/rgw/storage/buckets/history.ts',
    'op.assertExists().assertVersion(now.version)',
    'op.assertExists()',
  ),
  ofGateways(
    'a frozen index shard accepts writes while it is copied',
    'src/rgw/storage/buckets/index/shards/rewrite.ts',
    'for (const shard of sources) await freeze(directory, shard, isUrgent)',
    'void [freeze, isUrgent]',
  ),
  ofGateways(
    'a listing trusts an index shard that has been replaced',
    'src/rgw/storage/buckets/index/shards/read.ts',
    'if (!includes(list, shard)) continue',
    'void includes',
  ),
  ofGateways(
    'lifecycle removes an object that was written since it was listed',
    'src/rgw/workers/lifecycle/run.ts',
    '(head) => checkSame(version, head)',
    'undefined',
  ),
  ofGateways(
    'a transition assigns its stripes to the object that replaced the original',
    'src/rgw/storage/buckets/objects/transitions.ts',
    'tagValue(current) !== tagValue(head)',
    'false',
  ),
  ofGateways(
    'an event overtakes a refused event of the same key',
    'src/rgw/workers/events/queue.ts',
    'refused = true\n          return',
    'refused = true\n          continue',
  ),
  ...cephMutants,
  ...cephFilesMutants,
  ...membershipMutants,
  ...backupMutants,
  ...statesMutants,
  ...loansMutants,
  ...intervalsMutants,
  ...linksMutants,
  ...linkedWritesMutants,
  ...sharedDataMutants,
]
