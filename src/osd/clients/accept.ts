// Admission of client operations. Checks that an operation is for this OSD, permitted and well formed, then passes it to its PG.

import { type MessageBody, OpCode, OpFlag } from '../../../proto/mod.ts'
import { errno, type PgId, SepiolaError, ZERO_VERSION } from '../../base/mod.ts'
import type { OSDMap, Pool } from '../../maps/mod.ts'
import type { Session } from '../../msg/types.ts'
import { beginOp } from '../../trace/mod.ts'
import type { ClientOp } from '../common/client-op.ts'
import type { Dialect } from '../common/dialect.ts'
import { sourceOf } from '../copy/sources.ts'
import { type ObjectKey, objectFromPb, pgFromPb, reqIdFromPb, type SnapContext, servedPg } from '../core/mod.ts'
import { checkObjectName, STEPS_MAX } from '../ops/mod.ts'
import { type StepTraits, traitsOf } from '../ops/traits.ts'
import type { PgHost } from '../pg/host.ts'
import type { Pg } from '../pg/pg.ts'
import { checkAccess } from './access.ts'
import type { ClientGate } from './gate.ts'
import { leaderOf } from './leader.ts'
import type { Loans } from './loans.ts'
import { namesUnknownSnaps, type SnapGate } from './snap-gate.ts'
import { serveStage } from './stage.ts'

export interface ClientHost extends PgHost {
  readonly gate: ClientGate
  readonly pgs: ReadonlyMap<string, Pg>
  readonly snapGate: SnapGate
  /** @internal */
  readonly loans: Loans
}

type OpBody = MessageBody<'OsdOp'>
/** A negative errno, or a reason for the client to check for a newer map and resend the operation. */
type Refusal = number | 'wrong PG' | 'not served'

const RETARGET_RESULTS = { 'wrong PG': -errno.EINVAL, 'not served': 0 }
const READING = { read: true, write: false }
const SNAPS_MAX = 65_536

/** Whether the snapshot ids descend from at most `seq` and are few enough to fit into an object info. */
const isSnapContext = ({ seq, snaps }: SnapContext): boolean =>
  Number.isSafeInteger(seq) && snaps.length <= SNAPS_MAX && snaps.every((snap, i) => snap > 0 && snap < (snaps[i - 1] ?? seq + 1))

/**
 * Clients hold the operations that a pause flag stops. A client with an older map is told to retarget, fetches the map and then holds them.
 */
const isPaused = (map: OSDMap, { isWrite, isRead }: StepTraits): boolean =>
  (isWrite && map.hasFlag('pausewr')) || (isRead && map.hasFlag('pauserd'))

/** Accepts a native operation. If it names snapshots that this OSD's map lacks, the newest map is fetched first. */
export function passClientOp(host: ClientHost, session: Session, body: OpBody, data: Uint8Array, done: () => void): void {
  const traits = traitsOf(body.ops)
  const needsNewest =
    traits.isWrite && namesUnknownSnaps(host.map.pools.get(body.pg?.pool ?? 0), body.ops, { seq: body.snapSeq, snaps: body.snaps })
  host.snapGate.pass(session, needsNewest, () => acceptClientOp(host, session, body, traits, data, done))
}

/** Operations of Ceph clients have a `dialect`. Those clients handle pause flags and snapshot ids themselves, and may send more steps. */
export function acceptClientOp(
  host: ClientHost,
  session: Session,
  body: OpBody,
  traits: StepTraits,
  data: Uint8Array,
  done: () => void,
  dialect?: Dialect,
): void {
  if (session.closed) return void done()
  const { map } = host
  const refuse = (refusal: Refusal): void => {
    sendRefusal(map, session, body, refusal, dialect)
    done()
  }
  const reqid = reqIdFromPb(body.reqid)
  if (!reqid || !body.oid || !body.pg || !hasValidStepCount(body, dialect)) return void refuse(-errno.EINVAL)
  const pgid = pgFromPb(body.pg)
  const { hash, namespace, name, snap } = objectFromPb(body.oid)
  const locator = body.oid.key === name ? '' : (body.oid.key ?? '')
  const oid: ObjectKey = { hash, namespace, name, snap: 0 }
  const snapContext = { seq: body.snapSeq, snaps: body.snaps }
  const { isWrite } = traits
  if (!areValidSteps(traits, snap) || !isSnapContext(snapContext)) return void refuse(-errno.EINVAL)
  const pool = map.pools.get(pgid.pool)
  if (!pool) return void refuse(-errno.ENOENT)

  const { read, write, classes } = traits.wanted
  const refusal =
    checkAccess(host, session, pgid.pool, { namespace, object: name, read, write, classes }) ??
    checkSourceAccess(host, session, traits) ??
    checkSnapshots(pool, body, traits, snapContext, dialect) ??
    checkNames(oid, locator, traits) ??
    checkPlacement(map, pool, pgid, oid, locator)
  if (refusal !== undefined) return void refuse(refusal)
  const pg = servingPg(host, pgid, body.epoch)
  if (!pg || (!dialect && isPaused(map, traits))) return void refuse('not served')
  if (body.ops[0]?.code === OpCode.stage) return void serveStage(host, pg, session, body, data).then(done, (error) => host.fatal(error))

  const span = host.tracer.isOn
    ? beginOp(host.tracer, 'server', body.traceparent, { pool: pool.name, object: oid, steps: body.ops, isWrite, bytes: data.length })
    : undefined
  span?.set({ 'rados.pg': pg.cid, 'rados.osd': host.whoami, 'rados.client': session.peer, 'rados.epoch': map.epoch })
  const { caller, mayBorrow } = host.gate.of(session)
  pg.ops.accept({
    session,
    caller,
    lender: mayBorrow ? host.loans : undefined,
    reqid,
    attempt: body.attempt,
    oid,
    locator,
    snap,
    snapContext,
    mtimeMs: body.mtimeMs,
    mtimeNs: body.mtimeNs,
    steps: body.ops,
    data,
    isWrite,
    isUncommitted: !isWrite && snap === 0 && (body.flags & OpFlag.uncommitted) !== 0,
    need: spaceNeed(body, traits, dialect),
    arrivedMs: host.env.clock.monotonic(),
    dialect,
    leader: body.leader ? leaderOf(host, reqid, body.leader) : undefined,
    span,
    done,
  })
}

const hasValidStepCount = ({ ops }: OpBody, dialect?: Dialect): boolean =>
  dialect !== undefined || (ops.length > 0 && ops.length <= STEPS_MAX)

/**
 * A write cannot change a snapshot. Nor can it notify: a notify completes when the watchers have acknowledged it, and a write when it is
 * durable.
 */
const areValidSteps = ({ isInternal, isWrite, notifies }: StepTraits, snap: number): boolean =>
  !isInternal && !(isWrite && (notifies || snap !== 0))

/** The client must have read permission on every source of a copy. */
function checkSourceAccess(host: ClientHost, session: Session, { copies }: StepTraits): number | undefined {
  for (const op of copies) {
    const { pool, namespace, name } = sourceOf(op)
    const denied = checkAccess(host, session, pool, { namespace, object: name, ...READING })
    if (denied !== undefined) return denied
  }
  return undefined
}

function checkSnapshots(pool: Pool, body: OpBody, traits: StepTraits, context: SnapContext, dialect?: Dialect): number | undefined {
  return traits.isWrite && !dialect && namesUnknownSnaps(pool, body.ops, context) ? -errno.EINVAL : undefined
}

function checkNames({ name, namespace }: ObjectKey, locator: string, { copies }: StepTraits): number | undefined {
  try {
    checkObjectName(name, namespace)
    if (locator !== '') checkObjectName(locator, '')
    for (const { src } of copies) checkObjectName(src?.name ?? '', src?.namespace ?? '')
    return undefined
  } catch (error) {
    return error instanceof SepiolaError ? -errno[error.code] : -errno.EINVAL
  }
}

/** Placement follows from the name. The hash that the client sent is not trusted. */
function checkPlacement(map: OSDMap, pool: Pool, pgid: PgId, oid: ObjectKey, locator: string): Refusal | undefined {
  if (map.objectHash(oid.name, oid.namespace, locator) !== oid.hash) return -errno.EINVAL
  return map.hashToPg(pool, oid.hash).seed === pgid.seed ? undefined : 'wrong PG'
}

/** Returns the PG if this OSD is its primary, and if the client's epoch is in its current interval. */
function servingPg(host: ClientHost, pgid: PgId, epoch: number): Pg | undefined {
  const pg = servedPg(host, host.map, pgid)
  if (pg === undefined || pg === 'wait') return undefined
  // The client resends an operation that predates this interval. If this attempt ran after the resent one had failed, it would apply a
  // change that the client was told had failed.
  return epoch < pg.core.intervalSince ? undefined : pg
}

function spaceNeed({ flags }: OpBody, { frees }: StepTraits, dialect?: Dialect): ClientOp['need'] {
  if (frees) return 'frees'
  if ((flags & OpFlag.fullTry) === 0) return 'room'
  return dialect ? 'try' : 'cleanup'
}

function sendRefusal({ epoch }: OSDMap, session: Session, { reqid, attempt }: OpBody, refusal: Refusal, dialect?: Dialect): void {
  const retarget = typeof refusal === 'string'
  const result = retarget ? RETARGET_RESULTS[refusal] : refusal
  if (!dialect) session.send('OsdOpReply', { reqid, attempt, result, epoch, retarget })
  else if (retarget) dialect.retarget()
  else dialect.answer(result, ZERO_VERSION, 0, [])
}
