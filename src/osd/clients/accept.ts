// Accepts clients' operations: checks that they are for this OSD, allowed and well formed, and hands them to their PG.

import { type MessageBody, OpFlag } from '../../../proto/mod.ts'
import { errno, SepiolaError, ZERO_VERSION } from '../../base/mod.ts'
import type { OSDMap } from '../../maps/mod.ts'
import type { Session } from '../../msg/types.ts'
import { beginOp } from '../../trace/mod.ts'
import type { Dialect } from '../common/dialect.ts'
import { sourceOf } from '../copy/sources.ts'
import { type ObjectKey, objectFromPb, pgFromPb, reqIdFromPb, type SnapContext, servedPg } from '../core/mod.ts'
import { checkObjectName, STEPS_MAX } from '../ops/mod.ts'
import { type StepTraits, traitsOf } from '../ops/traits.ts'
import type { PgHost } from '../pg/host.ts'
import type { Pg } from '../pg/pg.ts'
import { checkAccess } from './access.ts'
import type { ClientGate } from './gate.ts'
import { namesUnknownSnaps, type SnapGate } from './snap-gate.ts'

export interface ClientHost extends PgHost {
  readonly gate: ClientGate
  readonly pgs: ReadonlyMap<string, Pg>
  readonly snapGate: SnapGate
}

const READING = { read: true, write: false }
const SNAPS_MAX = 65_536

/** Descending from at most seq, and not so many that no record could name them. */
const isSnapContext = ({ seq, snaps }: SnapContext): boolean =>
  Number.isSafeInteger(seq) && snaps.length <= SNAPS_MAX && snaps.every((snap, i) => snap > 0 && snap < (snaps[i - 1] ?? seq + 1))

/** Clients hold what a pause stops; one whose map is older than ours learns of it, and holds. */
const isPaused = (map: OSDMap, { isWrite, isRead }: StepTraits): boolean =>
  (isWrite && map.hasFlag('pausewr')) || (isRead && map.hasFlag('pauserd'))

/** The newest map is fetched first for what our own does not know of. */
export function passClientOp(host: ClientHost, session: Session, body: MessageBody<'OsdOp'>, data: Uint8Array, done: () => void): void {
  const traits = traitsOf(body.ops)
  const needsNewest =
    traits.isWrite && namesUnknownSnaps(host.map.pools.get(body.pg?.pool ?? 0), body.ops, { seq: body.snapSeq, snaps: body.snaps })
  host.snapGate.pass(session, needsNewest, () => acceptClientOp(host, session, body, traits, data, done))
}

/** Ceph's clients, which bring a `dialect`, see to pauses and snapshot ids themselves, and may have more steps. */
export function acceptClientOp(
  host: ClientHost,
  session: Session,
  body: MessageBody<'OsdOp'>,
  traits: StepTraits,
  data: Uint8Array,
  done: () => void,
  dialect?: Dialect,
): void {
  if (session.closed) {
    done()
    return
  }
  const { map } = host
  const reply = (result: number, retarget = false): void => {
    if (!dialect) session.send('OsdOpReply', { reqid: body.reqid, attempt: body.attempt, result, epoch: map.epoch, retarget })
    else if (retarget) dialect.retarget()
    else dialect.answer(result, ZERO_VERSION, 0, [])
    done()
  }
  const reqid = reqIdFromPb(body.reqid)
  if (!reqid || !body.oid || !body.pg || (!dialect && (body.ops.length === 0 || body.ops.length > STEPS_MAX))) {
    reply(-errno.EINVAL)
    return
  }
  const pgid = pgFromPb(body.pg)
  const { hash, namespace, name, snap } = objectFromPb(body.oid)
  const locator = body.oid.key === name ? '' : (body.oid.key ?? '')
  const oid: ObjectKey = { hash, namespace, name, snap: 0 }
  const snapContext = { seq: body.snapSeq, snaps: body.snaps }
  const { isWrite } = traits
  // A notify is answered when others have heard it, a write when it is durable.
  if (traits.isInternal || (isWrite && (traits.notifies || snap !== 0)) || !isSnapContext(snapContext)) {
    reply(-errno.EINVAL)
    return
  }
  const pool = map.pools.get(pgid.pool)
  const { read, write, classes } = traits.wanted
  const denied =
    checkAccess(host, session, pgid.pool, { namespace, object: name, read, write, classes }) ?? checkSourceAccess(host, session, traits)
  if (!pool || denied !== undefined) {
    reply(denied ?? -errno.ENOENT)
    return
  }
  if (isWrite && !dialect && namesUnknownSnaps(pool, body.ops, snapContext)) {
    reply(-errno.EINVAL)
    return
  }
  try {
    checkObjectName(name, namespace)
    if (locator !== '') checkObjectName(locator, '')
    for (const { src } of traits.copies) checkObjectName(src?.name ?? '', src?.namespace ?? '')
  } catch (error) {
    reply(error instanceof SepiolaError ? -errno[error.code] : -errno.EINVAL)
    return
  }
  // The name decides where an object lives, not what the client says of its hash.
  const right = map.objectHash(name, namespace, locator)
  const { seed } = map.hashToPg(pool, right)
  if (right !== hash || seed !== pgid.seed) {
    reply(-errno.EINVAL, seed !== pgid.seed && right === hash)
    return
  }
  const pg = servedPg(host, map, pgid)
  if (pg === undefined || pg === 'wait') {
    // Not ours, or not yet: the client looks at a newer map, or asks again.
    reply(0, true)
    return
  }
  if (body.epoch < pg.core.intervalSince) {
    // From before this interval: the client has sent it again, or will. Were this one to run after that one has failed, it would do what the client knows was not done.
    reply(0, true)
    return
  }
  if (!dialect && isPaused(map, traits)) {
    reply(0, true)
    return
  }
  const span = host.tracer.isOn
    ? beginOp(host.tracer, 'server', body.traceparent, { pool: pool.name, object: oid, steps: body.ops, isWrite, bytes: data.length })
    : undefined
  span?.set({ 'rados.pg': pg.cid, 'rados.osd': host.whoami, 'rados.client': session.peer, 'rados.epoch': map.epoch })
  pg.ops.accept({
    session,
    caller: host.gate.of(session).caller,
    reqid,
    attempt: body.attempt,
    oid,
    locator,
    snap,
    snapContext,
    mtimeMs: body.mtimeMs,
    steps: body.ops,
    data,
    isWrite,
    need: traits.frees ? 'frees' : (body.flags & OpFlag.fullTry) === 0 ? 'room' : dialect ? 'try' : 'cleanup',
    arrivedMs: host.env.clock.monotonic(),
    dialect,
    span,
    done,
  })
}

/** What is copied must be readable for whoever has it copied. */
function checkSourceAccess(host: ClientHost, session: Session, { copies }: StepTraits): number | undefined {
  for (const op of copies) {
    const { pool, namespace, name } = sourceOf(op)
    const denied = checkAccess(host, session, pool, { namespace, object: name, ...READING })
    if (denied !== undefined) return denied
  }
  return undefined
}
