// Admission of operations from Ceph clients. Operations that Ceph would reject or drop are rejected or dropped, and the rest enter the same
// path as native operations.
import { OpCode, OpFlag } from '../../../proto/mod.ts'
import { errno, isNameLonger, OMAP_KEYS_PER_OPERATION_MAX, SepiolaError } from '../../base/mod.ts'
import { SNAP_DIR, SNAP_HEAD } from '../../ceph/encoding/mod.ts'
import { OsdErrno, type OsdOp, OsdOpFlag, StepCode } from '../../ceph/mod.ts'
import type { Pool } from '../../maps/mod.ts'
import { acceptClientOp } from '../clients/accept.ts'
import { type PgCore, servedPg } from '../core/mod.ts'
import { findMethod, hasClass } from '../ops/classes/registry.ts'
import { STEPS_MAX } from '../ops/mod.ts'
import { traitsOf } from '../ops/traits.ts'
import { awaitsFullFlag, isFull, isHeldWhileFull, mayHaveBeenFull } from './full-pools.ts'
import { reply } from './reply.ts'
import { CephRequest } from './request.ts'
import type { CephClient } from './session.ts'
import { type Op, parseStep } from './steps/mod.ts'

/** Ceph's osd_max_object_namespace_len. */
const NAMESPACE_BYTES_MAX = 256
/** The classes in Ceph's default osd_class_load_list that Sepiola lacks. Ceph answers EPERM for a class that is not in that list. */
const OTHER_STOCK_CLASSES = new Set(['cephfs', 'otp', 'rgw_gc', 'timeindex', 'user', 'cmpomap', 'queue', '2pc_queue', 'fifo'])

const isUnknownCall = ({ code, name, method }: Op): boolean => code === OpCode.exec && !findMethod(name ?? '', method ?? '')
const copiesItself = ({ name, locator }: OsdOp, { src, srcPool }: Op): boolean =>
  srcPool === locator.pool && src?.name === name && src.namespace === locator.namespace && src.key === locator.key && src.snap === 0
const lingers = ({ code }: Op): boolean => code === OpCode.watch || code === OpCode.notify

/**
 * Whether the PG is waiting for OSDs to return, which may take a long time. Operations queued on it would use up the in-flight budget that
 * other PGs need.
 */
const isStuck = ({ phase, isWriteable }: PgCore): boolean =>
  phase === 'down' || phase === 'incomplete' || (phase === 'active' && !isWriteable)

/** @returns the parsed steps, or a negative errno if the operation cannot run. */
function stepsOf({ host }: CephClient, op: OsdOp): Op[] | number {
  if (op.snap < SNAP_HEAD || (op.flags & OsdOpFlag.parallelExec) !== 0) return -errno.EINVAL
  for (const { code } of op.steps) if ((code === StepCode.listSnaps) !== (op.snap === SNAP_DIR)) return -errno.EINVAL
  if (isNameLonger(op.locator.namespace, NAMESPACE_BYTES_MAX)) return -errno.ENAMETOOLONG
  if (op.data.length > host.options.get('osd_max_write_size_bytes')) return -OsdErrno.writeTooBig
  // librbd reads an image's header with four calls for each snapshot.
  if (op.steps.length > STEPS_MAX && op.steps.filter(({ code }) => code !== StepCode.call).length > STEPS_MAX) return -errno.E2BIG
  try {
    const steps: Op[] = []
    let keys = 0
    for (const step of op.steps) {
      const parsed = parseStep(step)
      keys += (parsed.keys?.length ?? 0) + (parsed.pairs?.length ?? 0)
      if (keys > OMAP_KEYS_PER_OPERATION_MAX) return -errno.E2BIG
      steps.push(parsed)
    }
    for (const step of steps) if (copiesItself(op, step)) return -errno.EINVAL
    const unknown = steps.find(isUnknownCall)?.name
    if (typeof unknown !== 'string') return steps
    return hasClass(unknown) || OTHER_STOCK_CLASSES.has(unknown) ? -errno.EOPNOTSUPP : -errno.EPERM
  } catch (error) {
    if (error instanceof SepiolaError) return -errno[error.code]
    throw error
  }
}

/** Drops a write that the client holds while the pool is full, the writes sent after it, and reads that are ordered as writes. */
function dropIfPoolFull({ host, backoffs }: CephClient, op: OsdOp, pool: Pool): boolean {
  if (!isHeldWhileFull(op)) return false
  if (isFull(host.map, pool)) return true
  if (!awaitsFullFlag(host, pool) && !mayHaveBeenFull(host, op)) return false
  backoffs.block(op)
  return true
}

/** @returns whether the operation was accepted, in which case `done` will be called. */
export function acceptCephOp(client: CephClient, op: OsdOp, pool: Pool, done: () => void): boolean {
  const { host } = client
  const steps = stepsOf(client, op)
  if (typeof steps === 'number') {
    reply(client, op, steps)
    return false
  }
  const traits = traitsOf(steps)
  const pg = servedPg(host, host.map, op.pg)
  if (pg === undefined && (op.flags & (OsdOpFlag.balanceReads | OsdOpFlag.localizeReads)) !== 0 && (op.flags & OsdOpFlag.write) === 0) {
    // Only the primary holds a read lease. EAGAIN makes the client resend the read to the primary.
    reply(client, op, -errno.EAGAIN)
    return false
  }
  if (typeof pg === 'object' && isStuck(pg.core)) {
    client.backoffs.block(op)
    return false
  }
  if ((traits.isWrite || (op.flags & OsdOpFlag.orderedAsWrite) !== 0) && dropIfPoolFull(client, op, pool)) return false
  client.lingers ||= steps.some(lingers)
  const body = {
    reqid: { client: client.peer, incarnation: client.peerNonce, tid: op.tid },
    epoch: op.epoch,
    pg: op.pg,
    oid: { hash: op.hash, namespace: op.locator.namespace, name: op.name, key: op.locator.key, snap: Math.max(0, op.snap) },
    ops: steps,
    // Full pools were handled above, and the request supplies its own mtime.
    flags: OpFlag.fullTry,
    mtimeMs: 0,
    mtimeNs: 0,
    traceparent: '',
    attempt: op.attempt,
    snapSeq: traits.isWrite ? op.snapSeq : 0,
    snaps: traits.isWrite ? op.snaps : [],
  }
  acceptClientOp(host, client, body, traits, op.data, host.pace.timed(done), new CephRequest(client, op, steps, pool, traits.isWrite))
  return true
}
