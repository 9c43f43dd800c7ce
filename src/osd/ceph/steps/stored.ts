// The view of a reading step in Ceph: the object as it is stored. Earlier steps of the operation affect only its existence, its size, and
// whether it has an omap.
import { OpContext } from '../../ops/op-context.ts'
import { perform } from '../../ops/run.ts'
import type { StepRun } from './types.ts'

/** Ceph reads an omap only while the object is marked as having one. Clearing removes that mark, and setting restores it. */
export const lastOmapWrite = ({ changes }: OpContext): string | undefined =>
  changes.findLast(({ op }) => op === 'omapClear' || op === 'omapSet' || op === 'omapSetHeader')?.op

/** Returns a context without the changes of earlier steps. Changes to it are never applied. */
export function storedView(run: OpContext): OpContext {
  if (run.changes.length === 0) return run
  const view = new OpContext(run.store, run.cid, run.target, run.context, run.limits, run.origin)
  view.exists = run.exists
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
    const view = new OpContext(run.store, run.cid, run.target, run.context, run.limits, run.origin)
    view.exists = run.context.info !== undefined
    return step(view, op, input, pool, index)
  }
