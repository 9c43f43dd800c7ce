// Write replication: sending a submitted write to the other members, and applying it on a member. In a replicated pool all members receive
// the same message. In an erasure-coded pool each receives its own shard. A member only logs the write if the object is missing there or is
// beyond its backfill cursor.
import type { MessageBody, pb } from '../../../proto/mod.ts'
import { compareEversion, isIntervals, POOLED_BYTES_MIN, releaseReceived, SepiolaError, unionOf, ZERO_VERSION } from '../../base/mod.ts'
import { encodeMessage } from '../../msg/mod.ts'
import { type Change, changesFromPb, changesToPb, toStoreOps } from '../../store/mod.ts'
import type { StoreOp, WireBytes } from '../../store/types.ts'
import type { RunningPg } from '../common/running-pg.ts'
import type { WritePlan } from '../common/write-plan.ts'
import { areInOrder, entryFromPb, type LogEntry, LogOp, osdOf, versionFromPb } from '../core/mod.ts'
import { transactionBytes } from '../disk/disk-space.ts'
import { addPersistOps } from '../disk/pg-store.ts'
import type { PgShards } from '../ec/shards.ts'
import type { PgHost } from './host.ts'

/** The parts of a PG that replication uses, on the primary or on another member. */
export interface ReplicatingPg extends Pick<RunningPg, 'cid' | 'core' | 'interval'> {
  readonly host: PgHost
  /** Set in an erasure-coded pool. */
  readonly shards: PgShards | undefined
}

/**
 * Sends a write. `head` has the fields common to all members. @returns the encoded message, if all members that apply the write receive the
 * same one.
 */
export function sendWrite(
  { cid, core, host, interval, shards }: ReplicatingPg,
  plan: WritePlan,
  shardData: readonly (readonly Change[])[],
  head: pb.RepOp,
): WireBytes | undefined {
  const { oid, before, entry, changes } = plan
  if (shards) {
    for (const member of core.actingBackfill) {
      if (member === core.whoami) continue
      const outgoing = shards.outgoing(plan, shardData, member, core.appliesTo(member, oid))
      host.disk.sending(osdOf(member), transactionBytes(outgoing.changes as readonly StoreOp[]))
      const { fields, data } = shards.repOp(outgoing)
      interval.send(member, 'RepOp', { ...head, ...fields }, data)
    }
    return
  }
  if (core.actingBackfill.length === 1) return
  const bytes = transactionBytes(changes as readonly StoreOp[])
  const applying: number[] = []
  for (const osd of core.actingBackfill) {
    if (osd === core.whoami) continue
    const applies = core.appliesTo(osd, oid)
    const lacking = applies && core.peerMissing.get(osd)?.has(oid) ? core.peerMissing.get(osd) : undefined
    if (applies && !lacking) {
      host.disk.sending(osd, bytes)
      applying.push(osd)
      continue
    }
    if (lacking) for (const one of [...before, entry]) lacking.addNextEvent(one)
    interval.send(osd, 'RepOp', { ...head, entry, before, changes: [], logOnly: !!lacking })
  }
  if (applying.length === 0) return
  const encoded = changesToPb(changes)
  head.entry = entry as pb.PgLogEntry.$Properties
  head.before = before as pb.PgLogEntry.$Properties[]
  head.changes = encoded.changes
  const message = encodeMessage('RepOp', head, encoded.data)
  host.outbox.sendAll(applying, message)
  return { header: message.header, ops: changes.length, cid, oid }
}

/** The log entries and the changes of a RepOp message. */
type ReceivedWrite = Pick<WritePlan, 'before' | 'entry' | 'changes'>

/** @throws SepiolaError EINVAL if the write is malformed. */
export function decodeWrite(body: MessageBody<'RepOp'>, data: Uint8Array): ReceivedWrite {
  const entry = entryFromPb(body.entry)
  const before = body.before.map(entryFromPb)
  if (entry.version.epoch > body.epoch || (before.length > 0 && !areInOrder(ZERO_VERSION, entry.version, [...before, entry])))
    throw new SepiolaError('EINVAL', 'the versions of a replicated write are out of order')
  return { before, entry, changes: changesFromPb(body.changes, data) }
}

/** On a member: applies a write from the primary. */
export function applyReplicatedWrite(
  pg: ReplicatingPg,
  from: number,
  body: MessageBody<'RepOp'>,
  { before, entry, changes }: ReceivedWrite,
  header: Uint8Array,
  data: Uint8Array,
): void {
  const { core, host, cid, shards } = pg
  if (body.epoch < core.intervalSince || core.phase !== 'replica' || from !== core.now.actingPrimary) return
  if (compareEversion((before[0] ?? entry).version, core.log.head) <= 0) return
  const mark = host.stopwatch.of(entry)
  const span = host.tracer.follow('server', body.traceparent)
  span?.describe(shards ? 'shard write' : 'replica write', { 'rados.pg': cid, 'rados.osd': host.whoami })
  const log = (one: LogEntry): void => {
    core.logWrite(one, body.objects, body.bytes)
    // An unfound object that is deleted by mark_unfound_lost is no longer missing.
    if (body.logOnly || (one.op === LogOp.delete && core.missing.has(one.oid))) core.missing.addNextEvent(one)
  }
  for (const one of before) log(one)
  log(entry)
  const committedTo = versionFromPb(body.committedTo)
  const ops = shards ? shards.storeOps({ before, entry, changes }, committedTo) : toStoreOps(cid, entry.oid, changes)
  core.trimLog(versionFromPb(body.trimTo))
  const { purgedSnaps, replyWithOthers } = body
  if (purgedSnaps.length > 0 && isIntervals(purgedSnaps)) core.info.purgedSnaps = unionOf(core.info.purgedSnaps, purgedSnaps)
  if (entry.op === LogOp.counted) core.info.statsInvalid = false
  const aside = entry.op === LogOp.purged || entry.op === LogOp.counted
  const { interval } = pg
  const reply = (): void => {
    span?.end()
    if (interval !== pg.interval) return
    mark?.('commit_sent')
    if (interval.permits('RepOpReply'))
      host.outbox.reply(from, { epoch: core.map.epoch, pg: core.pg, version: entry.version }, replyWithOthers)
  }
  // A member does not forward the data, so only the store refers to it.
  const releaseBuffers = !shards && data.length >= POOLED_BYTES_MIN ? () => releaseReceived(data) : undefined
  const wireBytes = shards ? undefined : { header, ops: changes.length, cid, oid: entry.oid }
  interval.queue(addPersistOps(ops, core, core.map.epoch, aside), reply, releaseBuffers, wireBytes)
}
