// Limits on user-supplied CRUSH maps. Every monitor, OSD and client walks the hierarchy and runs the rules, so their cost must be bounded.
import type { CrushMap } from './map.ts'
import { CrushError, type Rule, RuleOp } from './types.ts'

/** Ceph's own tools assume at most 10 levels. */
const DEPTH_MAX = 64
/** The maximum number of items in a tree. An item is counted once for each path that leads to it. */
const TREE_ITEMS_MAX = 1 << 21
/** The maximum number of attempts per replica. Ceph's default rule needs 51, and its rule for erasure-coded pools needs 500. */
const ATTEMPTS_MAX = 1 << 17

/** Checks the depth and size of a hierarchy that has no cycles. @throws CrushError. */
export function checkHierarchyLimits(map: CrushMap): void {
  const measured = new Map<number, { levels: number; items: number }>()
  function measure(id: number, above: number): { levels: number; items: number } {
    const own = measured.get(id) ?? { levels: 1, items: 1 }
    if (above + own.levels > DEPTH_MAX)
      throw new CrushError(`the CRUSH hierarchy exceeds the limit of ${DEPTH_MAX} levels at '${map.itemName(id)}'`)
    if (measured.has(id)) return own
    for (const item of map.bucket(id)?.items ?? []) {
      const below = item < 0 ? measure(item, above + 1) : { levels: 0, items: 1 }
      own.levels = Math.max(own.levels, below.levels + 1)
      own.items += below.items
    }
    if (own.items > TREE_ITEMS_MAX)
      throw new CrushError(`the CRUSH tree below '${map.itemName(id)}' exceeds the limit of ${TREE_ITEMS_MAX} items`)
    measured.set(id, own)
    return own
  }
  for (const { id } of map.buckets()) measure(id, 0)
}

/** Estimates the number of draws for one replica if every draw fails. Leaf retries multiply the retries of the enclosing bucket. */
function attemptsOf({ tunables, msrTunables }: CrushMap, { steps }: Rule): number {
  let tries = tunables.chooseTotalTries + 1
  let leafTries = 0
  let localTries = Math.max(tunables.chooseLocalTries, tunables.chooseLocalFallbackTries)
  let { descents, collisionTries } = msrTunables
  let attempts = 0
  for (const { op, arg1 } of steps) {
    const count = Math.max(1, arg1)
    if (op === RuleOp.setChooseTries && arg1 > 0) tries = arg1
    else if (op === RuleOp.setChooseleafTries && arg1 > 0) leafTries = arg1
    else if (op === RuleOp.setChooseLocalTries || op === RuleOp.setChooseLocalFallbackTries) localTries = Math.max(localTries, arg1)
    else if (op === RuleOp.setMsrDescents) descents = arg1
    else if (op === RuleOp.setMsrCollisionTries) collisionTries = arg1
    else if (op === RuleOp.chooseMsr) attempts += descents * collisionTries
    else if (op === RuleOp.chooseIndep) attempts += count * tries
    else if (op === RuleOp.chooseleafIndep) attempts += count * tries * (leafTries || 1)
    else if (op === RuleOp.chooseFirstn) attempts += count * (tries + localTries)
    else if (op === RuleOp.chooseleafFirstn)
      attempts += count * (tries + localTries) * ((leafTries || (tunables.chooseleafDescendOnce ? 1 : tries)) + localTries)
  }
  return attempts
}

/**
 * Checks a user-supplied map against the limits on depth, size and retries. Maps that a cluster has already stored are not checked.
 * @throws CrushError if a limit is exceeded.
 */
export function checkCrushLimits(map: CrushMap): void {
  checkHierarchyLimits(map)
  for (const [id, rule] of map.rules.entries()) {
    const attempts = rule ? attemptsOf(map, rule) : 0
    if (attempts <= ATTEMPTS_MAX) continue
    const name = map.ruleNames.get(id) ?? id
    throw new CrushError(
      `rule '${name}' may need ${attempts} attempts per replica, but the limit is ${ATTEMPTS_MAX}; lower the tries in the rule or in the tunables`,
    )
  }
}
