// The lookup of the clone that an operation needs. A read recovers the clone on the primary, and a rollback recovers it on all members.
import { OpCode } from '../../../proto/mod.ts'
import { SepiolaError } from '../../base/mod.ts'
import type { ClientOp } from '../common/client-op.ts'
import type { PgInterval } from '../common/interval.ts'
import { atSnapshot, cloneKey, NO_SNAPSHOTS, type ObjectContext, type ObjectKey } from '../core/mod.ts'
import type { ClonesHost } from './host.ts'

/** Returns the head or clone that a snapshot read sees. A clone cannot change while the head is locked. */
export async function objectAtSnapshot(
  pg: ClonesHost,
  op: ClientOp,
  head: ObjectContext,
  interval: PgInterval,
): Promise<{ oid: ObjectKey; context: ObjectContext }> {
  // The head holds the list of an object's snapshots.
  if (op.steps.every(({ code }) => code === OpCode.listSnaps)) return { oid: op.oid, context: head }
  const found = pg.isRemovedSnap(op.snap) ? undefined : atSnapshot(head.info?.snapshots ?? NO_SNAPSHOTS, head.exists, op.snap)
  if (found === undefined) return { oid: op.oid, context: { exists: false, info: undefined } }
  if (found === 'head') return { oid: op.oid, context: head }
  const oid = cloneKey(op.oid, found)
  if (pg.core.missing.has(oid)) await pg.recovery.recovered(oid)
  if (interval !== pg.interval) return { oid, context: head }
  const info = await pg.readObjectInfo(oid)
  if (!info) throw new SepiolaError('EIO', `clone ${found.id} of the object is missing from the store`)
  return { oid, context: { exists: true, info } }
}

/** A rollback copies from its clone on every member, so all members must have the clone. */
export async function recoverRollbackSource(pg: ClonesHost, op: ClientOp, context: ObjectContext, interval: PgInterval): Promise<void> {
  for (const { code, snap } of op.steps) {
    if (code !== OpCode.rollback) continue
    const found = atSnapshot(context.info?.snapshots ?? NO_SNAPSHOTS, context.exists, Number(snap ?? 0))
    if (found === undefined || found === 'head') continue
    const oid = cloneKey(op.oid, found)
    if (pg.core.missing.has(oid) || pg.core.missingOn(oid).length > 0) await pg.recovery.recovered(oid)
    if (interval !== pg.interval) return
  }
}
