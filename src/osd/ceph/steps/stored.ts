// The view of a reading step in Ceph: the object as it is stored. Earlier steps of the operation affect only its existence, its size, and
// whether it has an omap.
import { OpCode } from '../../../../proto/mod.ts'
import { OpContext } from '../../ops/op-context.ts'
import { fail } from '../../ops/result.ts'
import { perform } from '../../ops/run.ts'
import type { Op, StepReturn, StepRun } from './types.ts'

/** Ceph reads an omap only while the object is marked as having one. Clearing removes that mark, and setting restores it. */
const lastOmapWrite = ({ changes }: OpContext): string | undefined =>
  changes.findLast(({ op }) => op === 'omapClear' || op === 'omapSet' || op === 'omapSetHeader')?.op

/** Whether the object has an omap that Ceph's store does not know, because the operation has only just created the object. */
export const hasUnstoredOmap = (run: OpContext): boolean => !run.context.info && (lastOmapWrite(run) ?? 'omapClear') !== 'omapClear'

/** Returns a context without the changes of earlier steps. Changes to it are never applied. */
export function storedView(run: OpContext): OpContext {
  return run.changes.length === 0 ? run : newView(run, run.exists)
}
function newView(run: OpContext, exists: boolean): OpContext {
  const view = new OpContext(run.store, run.cid, run.target, run.context, run.limits, run.origin)
  view.exists = exists
  view.size = Math.min(view.size, run.size)
  if (lastOmapWrite(run) === 'omapClear') view.clearOmap()
  return view
}

/** Runs a step that reads data or the omap. */
export const onStored =
  (step: StepRun = perform): StepRun =>
  (run, op, input, pool, index) =>
    step(storedView(run), op, input, pool, index)

/** Runs a step that reads attributes. It fails for an object that is not stored yet, but not for a removed head that has clones. */
export const onStoredAttributes =
  (step: StepRun): StepRun =>
  (run, op, input, pool, index) => {
    if (run.exists && run.changes.length === 0) return step(run, op, input, pool, index)
    return step(newView(run, run.context.info !== undefined), op, input, pool, index)
  }

/** Runs a step for which an absent object is an empty one. Only a write gets that far, because a read of it fails as a whole. */
export const onStoredOrEmpty =
  (step: StepRun): StepRun =>
  (run, op, input, pool, index) =>
    step(viewForLookup(run, op), op, input, pool, index)

/** Performs a read of a class method. Not even the method's own changes are visible. */
export const readForMethod = (run: OpContext, op: Op, data: Uint8Array): StepReturn => perform(viewForLookup(run, op), op, data)

function viewForLookup(run: OpContext, { code }: Op): OpContext {
  if (code === OpCode.omapGet && hasUnstoredOmap(run)) fail('ENOENT')
  return run.exists ? storedView(run) : newView(run, true)
}
