// Realistic bugs, planted one at a time: each replaces text that stands exactly once in a source file. The campaign must find every one; a bug that it
// misses is a hole in the simulator.
//
// Five that one would think of are not among them, because nobody could tell:
// - The blocklist is not asked again in the turn that orders a write; a primary goes active before its own commit. In both, what follows waits behind
//   the object's lock or the store's queue.
// - The log with the highest version is preferred to the newest. Among copies that took part in the last activation these are the same.
// - A leading monitor, or another, does not look whether its lease has ended. By then it has left the quorum over the silence that ended the lease.

import { cephMutants } from './ceph.ts'
import { membershipMutants } from './membership.ts'
import { type Edit, type Mutant, where } from './plant.ts'
import { statesMutants } from './states.ts'
import { storeMutants } from './store.ts'

const mutant = where({})
const ofFiles = where({ workload: 'cephfs' })
const ofGateways = where({ workload: 's3' })
const ofShards = where({ workload: 'erasure' })
const ofLostPgs = where({ workload: 'lostpgs' })
const inTakeOvers = where({ where: ({ theme }) => theme === 'takeOvers' })
/** PGs move to OSDs that never had them, and nobody who had them is among those. */
const inMoves = where({ where: ({ theme, size, faults }) => theme === 'takeOvers' && size === 2 && faults.includes('moved') })
const inBackfills = where({ where: ({ theme }) => theme === 'backfills' })
/** Some know of objects only by name when a copy is begun elsewhere. */
const inHearsay = where({ where: ({ faults }) => faults.includes('hearsay') })
const inFalseStarts = where({ where: ({ faults }) => faults.includes('falseStart') })
const atMonitors = where({ where: ({ theme }) => theme === 'monitors' })
/** Several writes of a PG get no further than its primary, which comes back; their clients give them up. */
const inHalfDone = where({ where: ({ theme, faults, arrivals }) => theme === 'takeOvers' && faults.includes('halfDone') && arrivals })
/** Leaders follow one another before leases have ended. */
const inHaste = where({ where: ({ theme, faults }) => theme === 'monitors' && faults.includes('hastyElection') })
const inSplits = where({ where: ({ changePgNum }) => changePgNum })
const withTemps = where({ where: ({ faults }) => faults.includes('temps') })
/** Disks that cannot be read for moments. */
const onPoorDisks = where({ where: ({ theme }) => theme === 'disks' })
/** PGs that a split has made move to OSDs that never had them. */
const inChases = where({ where: ({ changePgNum, size, osds }) => changePgNum && osds >= 2 * size })
/** Answers are lost, and whoever sends again what has been done is told. */
const inLossySplits = where({ where: ({ changePgNum, rareSites, arrivals }) => changePgNum && rareSites > 0 && arrivals })
const onBlocks = where({ where: ({ store }) => store === 'block' })

/** Nobody remembers which copies lack an object. */
const anySource: Edit = {
  file: 'src/osd/core/pg-state.ts',
  find: 'if (missing ? missing.has(oid) : compareEversion(info.lastComplete, info.lastUpdate) !== 0 || this.strays.has(osd)) continue',
  put: 'void missing',
}

export const mutants: readonly Mutant[] = [
  // --- disks ---
  onBlocks(
    'a synced batch of an ordered store leaves the logs before its own unsynced',
    'src/env/kv/writes.ts',
    'await this.#engine.syncLog(older)',
    'void older',
  ),
  // --- file systems ---
  ofFiles(
    'a sync of a file does not wait for the journal to have it',
    'src/cephfs/client/open-files.ts',
    'await this.#session.whenSafe(isVouchedFor ? 0 : unsafeTid)',
    '',
  ),
  ofFiles(
    'what vouches for a file that was synced is not looked at',
    'src/mds/core/startup/client-replay.ts',
    'if (msg) this.#replays.push({ session: new Session(NO_CLIENT), msg })',
    'if (msg) this.#purge(ino)',
  ),
  ofFiles(
    'a file is vouched for whose name is free through a change that can be lost',
    'src/cephfs/client/session/unsafe.ts',
    'if (made === ino || (other.ino === ino && other.path === path) || (other.ino2 === ino && other.path2 === path)) return false',
    '',
  ),
  ofFiles(
    'what a client was told early is not done again by the next MDS',
    'src/mds/core/startup/client-replay.ts',
    'this.#replays.push({ session, msg })',
    '',
  ),
  ofFiles(
    'what was lost is done again in any order',
    'src/mds/core/startup/client-replay.ts',
    'this.#replays.sort((a, b) => a.msg.event - b.msg.event)',
    'this.#replays.reverse()',
  ),
  ofFiles(
    'the files of a new file system pass for lost ones at its first take-over',
    'src/mds/core/startup/startup.ts',
    'core.replay.settle()',
    '',
  ),
  // --- erasure-coded pools ---
  ofShards(
    'the longest log of the shards decides',
    'src/osd/core/choose-shards.ts',
    'findBest(infos, prefer, (a, b) => compareEversion(b, a), needed)',
    'findBest(infos, prefer, compareEversion, needed)',
  ),
  ofShards(
    'shards forget what a write replaced before all have the write',
    'src/osd/pg/writes.ts',
    'const committedTo = this.#stable',
    'const committedTo = entry.version',
  ),
  ofShards(
    'a single shard of a past interval is thought to be enough',
    'src/osd/core/intervals.ts',
    'needed === 1 ? up.length > 0 : shardCount(up) >= needed',
    'up.length > 0',
  ),
  ofShards(
    'a stripe is coded anew without what it held',
    'src/osd/ec/stripes.ts',
    'if (!covered && this.base && start < until)',
    'if (!covered && this.base && start > until)',
  ),
  ofShards(
    'what a divergent write replaced is not put back',
    'src/osd/core/log.ts',
    'restore.push({ from: rollbackObjectOf(first), to: oid, snaps: first.snaps ?? [] })',
    'remove.push(rollbackObjectOf(first))',
  ),
  ofShards(
    'shards keep what writes replaced for ever',
    'src/osd/ec/shards.ts',
    "return core.rollForward(to).map((oid) => ({ op: 'remove', cid, oid }))",
    "return core.rollForward(to).slice(0, 0).map((oid) => ({ op: 'remove', cid, oid }))",
  ),
  ofShards(
    'a shard is made of those that lack the object',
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
    'a copy is thought to agree with all up to where it last began to lead',
    'src/osd/core/pg.ts',
    'minVersion(this.log.newestTo(info.lastUpdate), { epoch: info.lastEpochStarted, version: 0 })',
    '{ epoch: info.lastEpochStarted, version: 0 }',
  ),
  mutant(
    'no check for a request done before',
    'src/osd/pg/ops.ts',
    'const logged = pg.core.log.findRequest(op.reqid)',
    'const logged = undefined as LogEntry | undefined',
  ),
  mutant(
    'requests of different lives of a client share their names',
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
    "if (body.epoch < core.intervalSince || core.phase !== 'replica' || from !== core.now.actingPrimary) return\n  const entry",
    "if (core.phase === 'reset' || from === host.whoami) return\n  const entry",
  ),
  mutant(
    'a read does not wait for an object to be recovered',
    'src/osd/pg/ops.ts',
    'if (pg.core.missing.has(op.oid)) await pg.recovery.recovered(op.oid)\n    if (interval',
    'if (interval',
  ),
  mutant(
    'a write does not wait until all copies of the object are whole',
    'src/osd/pg/ops.ts',
    'return pg.core.isEverywhere(op.oid) && !op.steps',
    'return !op.steps',
  ),
  mutant(
    'a read does not wait for writes that are under way',
    'src/osd/common/object-table.ts',
    'return exclusive ? this.#readers === 0 : this.inFlight === 0',
    'return exclusive ? this.#readers === 0 : true',
  ),
  mutant(
    'min_size is ignored',
    'src/osd/core/pg-state.ts',
    "return this.phase === 'active' && this.now.acting.length >= this.minSize",
    "return this.phase === 'active'",
  ),
  inTakeOvers(
    'the answer to an outdated attempt counts',
    'src/librados/objecter/objecter.ts',
    'if (this.#pending.get(reqid?.tid ?? 0)?.attempt === attempt + 1) this',
    'if (attempt >= 0) this',
  ),
  // Asked where a message comes in, and again where a write is ordered: between the two the object is locked, so that nobody could tell.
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
    'a new primary does not sit out the lease of an earlier one',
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
    'nobody waits for the members of a past interval that are down',
    'src/osd/core/intervals.ts',
    'if (!enough && waitFor.length > 0) {',
    'if (waitFor.length > 9) {',
  ),
  ofShards(
    'a copy that missed the last activation may be the authoritative one',
    'src/osd/core/choose-acting.ts',
    'info.lastEpochStarted >= lastStarted && !isIncompleteInfo(info)',
    '!isIncompleteInfo(info)',
  ),
  inTakeOvers(
    'divergent changes are not taken back',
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
    'peering messages leave before what they promise is durable',
    'src/osd/pg/pg.ts',
    'this.whenDurable(() => {\n            if (!this.removed) host.send(effect.to, effect.type, effect.body)\n          })',
    'if (!this.removed) host.send(effect.to, effect.type, effect.body)',
  ),
  inTakeOvers(
    'an OSD leaves maps out',
    'src/osd/daemon/daemon.ts',
    'for (const map of fresh) this.#advance(map)',
    'this.#advance(fresh.at(-1) as OSDMap)',
  ),

  inMoves(
    'a stray copy is named only once, by an OSD that may not be up yet',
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
    'an object is fetched from a copy that lacks its version',
    'src/osd/recovery/pieces.ts',
    'if (!info || !sameVersion(info.version, need) || (core.missing.has(oid) && !old)) return undefined',
    'if (!info) return undefined',
    anySource,
  ),
  inBackfills(
    'backfill moves its cursor before the objects are there',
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
    'a copy that lacks objects itself is one to backfill from',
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
    'a write behind the backfill cursor is not noted',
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
    'a write says too much of what a clone still shares',
    'src/osd/core/snapset.ts',
    'else if (change.length > 0) overlap = differenceOf(overlap, [change.offset, change.length])',
    'else if (change.length > 4096) overlap = differenceOf(overlap, [change.offset, change.length])',
  ),
  mutant(
    'a new primary knows of no watchers',
    'src/osd/pg/watches.ts',
    'for (const record of records) {',
    'for (const record of this.#objects.size > 99 ? records : []) {',
  ),

  // --- stores ---
  ...storeMutants,
  atMonitors(
    "the monitors' store is not synced",
    'src/mon/store/store.ts',
    'await this.#kv.batch(ops, { sync })',
    'await this.#kv.batch(ops, { sync: sync && false })',
  ),
  onPoorDisks(
    'a block that cannot be read for a moment counts as damaged',
    'src/store/block/block-changes.ts',
    'if (!(error instanceof DamagedBlock)) throw error',
    '',
  ),
  // --- Paxos ---
  atMonitors(
    'a value is committed before anybody else has accepted it',
    'src/paxos/paxos.ts',
    'if (!proposing || proposing.accepted.size < this.#host.quorum.length) return',
    'if (!proposing || proposing.accepted.size < 1) return',
  ),
  atMonitors(
    'a new leader does not hear of values that were accepted',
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
    'a primary that primary_temp names waits for a pg_temp that nobody makes',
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
    'a copy that is merged counts as whole, however far its two sides were',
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
    'an OSD makes a PG from nothing although others have what it came of',
    'src/osd/daemon/pgs/create.ts',
    'if (pool.pgNumEpoch > 0) continue',
    '',
  ),
  // --- lost records ---
  ofLostPgs(
    'members that have lost the record of a PG count as having seen that nothing was written',
    'src/osd/core/interval-coverage.ts',
    'if (isEnough) continue',
    'if (isEnough || !isEnough) continue',
  ),
  // --- S3 ---
  ofGateways(
    "a key's history is changed whatever others have made of it",
    'src/rgw/bucket/history.ts',
    'op.assertExists().assertVersion(now.version)',
    'op.assertExists()',
  ),
  ofGateways(
    'lifecycle removes an object that was written since it was listed',
    'src/rgw/lifecycle/run.ts',
    '(head) => checkSame(version, head)',
    'undefined',
  ),
  ofGateways(
    'a move gives its stripes to the object that has taken the place',
    'src/rgw/bucket/transitions.ts',
    'tagValue(current) !== tagValue(head)',
    'false',
  ),
  ofGateways(
    'an event overtakes one of its key that was refused',
    'src/rgw/events/queue.ts',
    'refused = true\n          return',
    'refused = true\n          continue',
  ),
  ...cephMutants,
  ...membershipMutants,
  ...statesMutants,
]
