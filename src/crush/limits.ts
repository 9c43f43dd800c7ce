// The limits of a CRUSH map that a user supplies. Every monitor, OSD and client walks the hierarchy and runs the rules, so their cost is bounded.
import type { CrushMap } from './map.ts'
import { CrushError, type Rule, RuleOp } from './types.ts'

/** Ceph's own tools assume at most 10 levels. */
const DEPTH_MAX = 64
/** Of a tree, in which an item counts once for each path that leads to it. */
const TREE_ITEMS_MAX = 1 << 21
/** A rule with Ceph's defaults has 51 attempts, and its rule for erasure-coded pools has 500. */
const ATTEMPTS_MAX = 1 << 17

/** The hierarchy must have no cycle. @throws CrushError. */
export function checkHierarchyLimits(map: CrushMap): void {
  const measured = new Map<number, { levels: number; items: number }>()
  function measure(id: number, above: number): { levels: number; items: number } {
    const own = measured.get(id) ?? { levels: 1, items: 1 }
    if (above + own.levels > DEPTH_MAX) throw new CrushError(`the hierarchy is deeper than ${DEPTH_MAX} buckets at '${map.itemName(id)}'`)
    if (measured.has(id)) return own
    for (const item of map.bucket(id)?.items ?? []) {
      const below = item < 0 ? measure(item, above + 1) : { levels: 0, items: 1 }
      own.levels = Math.max(own.levels, below.levels + 1)
      own.items += below.items
    }
    if (own.items > TREE_ITEMS_MAX) throw new CrushError(`the tree below '${map.itemName(id)}' has more than ${TREE_ITEMS_MAX} items`)
    measured.set(id, own)
    return own
  }
  for (const { id } of map.buckets()) measure(id, 0)
}

/** About how often a rule draws for one replica if every draw fails. The retries for a leaf multiply those for its bucket. */
function attemptsOf({ tunables }: CrushMap, { steps }: Rule): number {
  let tries = tunables.chooseTotalTries + 1
  let leafTries = 0
  let localTries = Math.max(tunables.chooseLocalTries, tunables.chooseLocalFallbackTries)
  let attempts = 0
  for (const { op, arg1 } of steps) {
    const count = Math.max(1, arg1)
    if (op === RuleOp.setChooseTries && arg1 > 0) tries = arg1
    else if (op === RuleOp.setChooseleafTries && arg1 > 0) leafTries = arg1
    else if (op === RuleOp.setChooseLocalTries || op === RuleOp.setChooseLocalFallbackTries) localTries = Math.max(localTries, arg1)
    else if (op === RuleOp.chooseIndep) attempts += count * tries
    else if (op === RuleOp.chooseleafIndep) attempts += count * tries * (leafTries || 1)
    else if (op === RuleOp.chooseFirstn) attempts += count * (tries + localTries)
    else if (op === RuleOp.chooseleafFirstn)
      attempts += count * (tries + localTries) * ((leafTries || (tunables.chooseleafDescendOnce ? 1 : tries)) + localTries)
  }
  return attempts
}

/** Maps that a cluster has stored are not checked. @throws CrushError. */
export function checkCrushLimits(map: CrushMap): void {
  checkHierarchyLimits(map)
  for (const [id, rule] of map.rules.entries()) {
    const attempts = rule ? attemptsOf(map, rule) : 0
    if (attempts <= ATTEMPTS_MAX) continue
    const name = map.ruleNames.get(id) ?? id
    throw new CrushError(
      `rule '${name}' may need ${attempts} attempts for a replica, and at most ${ATTEMPTS_MAX} are allowed: lower its tries or the tunables`,
    )
  }
}
