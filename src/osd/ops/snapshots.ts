// Steps on an object's snapshots.
import { OpCode, pb } from '../../../proto/mod.ts'
import { atSnapshot, cloneKey, NO_SNAPSHOTS } from '../core/mod.ts'
import { type OpContext, type StepTable, valueResult } from './op-context.ts'
import { fail, type StepResult } from './result.ts'

/** `value`: pb.SnapSet. */
function listSnaps(run: OpContext): StepResult {
  const { info, exists } = run.context
  if (run.oid.snap !== 0) fail('EINVAL')
  if (!info) return fail('ENOENT')
  const { seq, clones } = info.snapshots ?? NO_SNAPSHOTS
  const list = clones.map(({ id, snaps, size, overlap }) => ({ id, snaps: [...snaps], size, overlap: [...overlap] }))
  return valueResult({ value: pb.SnapSet.encode({ seq, clones: list, headExists: exists }) })
}

/** Rolls the object back to a snapshot, using the snapset from before this operation. */
function rollback(run: OpContext, snap: number): StepResult {
  // A snapshot that is being trimmed could look as if the object did not exist then, and the rollback would delete the object.
  if (snap === 0 || run.limits.isRemovedSnap(snap)) fail('ENOENT')
  const { info, exists } = run.context
  const found = atSnapshot(info?.snapshots ?? NO_SNAPSHOTS, exists, snap)
  if (found === undefined) {
    if (run.exists) run.remove()
  } else if (found === 'head') run.restart(run.target, info?.size ?? 0)
  else {
    run.restart(cloneKey(run.target, found), found.size)
    run.changes.push({ op: 'clone', oid: run.oid, to: run.target })
    run.dataChanges.push({ rollback: found })
  }
  return undefined
}

export const snapshotSteps: StepTable = {
  [OpCode.listSnaps]: listSnaps,
  [OpCode.rollback]: (run, op) => rollback(run, Number(op.snap ?? 0)),
}
