// Automatic replica placement. As hosts join and leave a cluster whose failure domain was initially the OSD, its rules are updated:
//
//   one host                         each replica on a different OSD
//   fewer hosts than replicas        as few replicas per host as the OSDs allow, and never all on one host (2 + 1)
//   at least one host per replica    each replica on a different host
//
// A rule does this for one pool size. The first rule is for the default size. A pool on that rule whose size needs different steps gets a
// rule named after its size. Other rules are never changed, and neither is the first rule once an administrator has edited it.
import { addSimpleRule, type CrushMap, PoolType, type Rule, RuleOp, removeRule } from '../../../maps/mod.ts'
import type { MonContext } from '../common/service.ts'
import type { PendingMap } from '../osdmap/pending.ts'
import type { MachineDependencies } from './dependencies.ts'
import { keepsServing, poolsOfDefaultSize, resize } from './replica-count.ts'

type Steps = Rule['steps']
interface Host {
  /** The weights of the OSDs that have one. */
  readonly osds: readonly number[]
  readonly weight: number
}

const FIRST_RULE = 0
const FOR_SIZE = 'replicated_rule_size_'
/** The size to which pools grow in a cluster that was created with fewer OSDs. */
const USUAL_SIZE = 3
const USUAL_TRIES = 50
const TRIES_MAX = 3200

const step = (op: number, arg1 = 0, arg2 = 0): Steps[number] => ({ op, arg1, arg2 })

/**
 * CRUSH draws hosts or OSDs by weight until it has enough. Returns enough tries that fewer than one PG in a million misses the lightest
 * required item.
 */
function triesFor(weights: readonly number[], needed: number): number {
  const sum = (some: readonly number[]): number => some.reduce((total, weight) => total + weight, 0)
  const share = sum(weights.toSorted((a, b) => b - a).slice(Math.min(needed, weights.length) - 1)) / sum(weights)
  let tries = USUAL_TRIES
  while (tries < TRIES_MAX && (1 - share) ** tries > 1e-6) tries *= 2
  return tries
}
const triesOf = (steps: Steps): number => steps.find(({ op }) => op === RuleOp.setChooseTries)?.arg1 ?? USUAL_TRIES
const osdsOf = (hosts: readonly Host[]): number[] => hosts.flatMap(({ osds }) => osds)

const ruleOf = (root: number, tries: number, ...choices: Steps): Steps => [
  ...(tries > USUAL_TRIES ? [step(RuleOp.setChooseTries, tries)] : []),
  ...[step(RuleOp.take, root), ...choices, step(RuleOp.emit)],
]
const onAnyOsds = (size: number, hosts: readonly Host[], root: number): Steps =>
  ruleOf(root, triesFor(osdsOf(hosts), size), step(RuleOp.chooseFirstn))

function stepsFor(size: number, hosts: readonly Host[], root: number, hostType: number): Steps {
  const forHosts = triesFor(
    hosts.map(({ weight }) => weight),
    size,
  )
  if (hosts.length > 1 && hosts.length >= size) return ruleOf(root, forHosts, step(RuleOp.chooseleafFirstn, 0, hostType))
  for (let each = 2; hosts.length > 1 && each < size; each++) {
    if (hosts.reduce((sum, { osds }) => sum + Math.min(osds.length, each), 0) < size) continue
    const tries = Math.max(forHosts, ...hosts.map(({ osds }) => triesFor(osds, each)))
    return ruleOf(root, tries, step(RuleOp.chooseFirstn, hosts.length, hostType), step(RuleOp.chooseFirstn, each, 0))
  }
  return onAnyOsds(size, hosts, root)
}

/** Until a second machine joins, the first rule only gains the tries that disks of very different sizes need. */
function raiseTries(pending: PendingMap, first: Rule, steps: Steps): void {
  const isOnAnyOsds = first.steps.every(({ arg2 }) => arg2 === 0)
  if (!isOnAnyOsds || triesOf(steps) <= triesOf(first.steps)) return
  pending.editCrush((crush) => {
    crush.rules[FIRST_RULE] = { ...first, steps }
  })
}

/** Returns true if `stepsFor` could have generated these steps. */
function isOwn(steps: Steps, root: number, hostType: number): boolean {
  const text = steps.flatMap(({ op, arg1, arg2 }) => (op === RuleOp.setChooseTries ? [] : `${op} ${arg1} ${arg2}`)).join()
  const { take, chooseFirstn: choose, chooseleafFirstn: leaf, emit } = RuleOp
  const [hosts, osds] = steps.filter(({ op, arg1 }) => op === choose && arg1 > 0).map(({ arg1 }) => arg1)
  const choices = [`${choose} 0 0`, `${leaf} 0 ${hostType}`, `${choose} ${hosts} ${hostType},${choose} ${osds} 0`]
  return choices.some((choice) => text === `${take} ${root} 0,${choice},${emit} 0 0`)
}

/** Returns undefined if an OSD is not inside a host bucket. */
function hostsUnder(crush: CrushMap, root: number, hostType: number): Host[] | undefined {
  const hosts: Host[] = []
  const todo = [root]
  for (let id = todo.pop(); id !== undefined; id = todo.pop()) {
    const bucket = crush.bucket(id)
    if (!bucket) return undefined
    if (bucket.type !== hostType) todo.push(...bucket.items)
    else if (bucket.weight > 0) hosts.push({ osds: [...bucket.weights].filter((weight) => weight > 0), weight: bucket.weight })
  }
  return hosts
}

/** Leader only. Updates rules and pool sizes in the pending map to match the current hosts. */
export function spreadReplicas(parts: MachineDependencies, context: MonContext): void {
  const { records, osdmap } = parts
  const [spread, charter] = [records.get('spread'), records.get('charter')?.charter]
  if (!charter || Number(charter.options['osd_crush_chooseleaf_type'] ?? 0) > 0) return
  const { pending } = osdmap
  const [root, hostType, first] = [pending.crush.itemId('default'), pending.crush.typeId('host'), pending.crush.rules[FIRST_RULE]]
  if (root === undefined || hostType === undefined || !first || !isOwn(first.steps, root, hostType)) return
  const hosts = hostsUnder(pending.crush, root, hostType)
  if (!hosts) return
  let defaultSize = context.options.get('osd_pool_default_size')
  if (!spread) return void raiseTries(pending, first, onAnyOsds(defaultSize, hosts, root))
  const isOfOwnName = (rule: number): boolean => pending.crush.ruleNames.get(rule)?.startsWith(FOR_SIZE) === true
  const isManaged = ({ type, crushRule }: (typeof pending.pools)[number]): boolean =>
    type === PoolType.replicated && (crushRule === FIRST_RULE || isOfOwnName(crushRule))

  // The size grows by one at a time, and not at all once an administrator has lowered it.
  const grown = defaultSize + 1
  const mayGrow = charter.sizeGrows && defaultSize >= spread.size && grown <= Math.min(USUAL_SIZE, hosts.length)
  const growing = mayGrow ? poolsOfDefaultSize(pending, context).filter(isManaged) : []
  if (mayGrow && keepsServing(parts, growing, grown, context)) {
    resize(parts, growing, grown, context)
    records.set('spread', { size: grown })
    context.clog('info', `increased the default pool size to ${grown} because ${hosts.length} hosts now have OSDs`)
    defaultSize = grown
  }

  const same = (a: Steps | undefined, b: Steps): boolean => JSON.stringify(a) === JSON.stringify(b)
  const give = (rule: number, steps: Steps): void => {
    if (same(pending.crush.rules[rule]?.steps, steps)) return
    pending.editCrush((crush) => {
      crush.rules[rule] = { ...(crush.rules[rule] as Rule), steps }
    })
    context.clog(
      'info',
      `rule ${pending.crush.ruleNames.get(rule)} now spreads replicas across ${hosts.length} host${hosts.length === 1 ? '' : 's'}`,
    )
  }
  const usual = stepsFor(defaultSize, hosts, root, hostType)
  give(FIRST_RULE, usual)
  for (const { id, size, crushRule } of pending.pools.filter(isManaged)) {
    const steps = stepsFor(size, hosts, root, hostType)
    // A smaller pool can use the first rule, because extra tries do not change its placement.
    const fitsFirst = size === 1 || same(steps, usual) || (size < defaultSize && defaultSize <= hosts.length)
    const name = `${FOR_SIZE}${size}`
    if (!fitsFirst && pending.crush.ruleId(name) === undefined)
      pending.editCrush((crush) => void addSimpleRule(crush, { name, root: 'default', failureDomain: 'osd' }))
    const rule = fitsFirst ? FIRST_RULE : (pending.crush.ruleId(name) as number)
    if (!fitsFirst) give(rule, steps)
    if (rule !== crushRule) pending.editPool(id, { crushRule: rule })
  }
  for (const rule of [...pending.crush.ruleNames.keys()].filter(isOfOwnName)) {
    if (!pending.pools.some(({ crushRule }) => crushRule === rule)) pending.editCrush((crush) => removeRule(crush, rule))
  }
}
