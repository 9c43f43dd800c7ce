// Spreads copies over hosts as these come and go, in a cluster that was born keeping them apart by OSD alone.
//
//   one host                   every copy on an OSD of its own
//   fewer hosts than copies    as few copies on one host as the OSDs allow, and never all: 2 + 1
//   as many hosts as copies    every copy on a host of its own
//
// A rule does that for one size. The first rule follows the default size; a pool of that rule whose size needs other steps gets a rule named after
// them. Rules of other names, and the first one once somebody has given it other steps, are left alone.
import { addSimpleRule, type CrushMap, PoolType, type Rule, RuleOp, removeRule } from '../../../maps/mod.ts'
import type { MonContext } from '../common/service.ts'
import { type MachineDependencies, run } from './dependencies.ts'

type Steps = Rule['steps']
interface Host {
  /** Those with a weight. */
  readonly osds: number
  readonly weight: number
}

const FIRST_RULE = 0
const FOR_SIZE = 'replicated_rule_size_'
/** Pools of a cluster that was born with fewer OSDs grow to this. */
const USUAL_SIZE = 3
const USUAL_TRIES = 50
const TRIES_MAX = 3200

const step = (op: number, arg1 = 0, arg2 = 0): Steps[number] => ({ op, arg1, arg2 })

/** CRUSH draws hosts by their weights until it has enough: the lightest that is needed must be missed in less than one PG of a million. */
function triesFor(hosts: readonly Host[], needed: number): Steps {
  const weights = hosts.map(({ weight }) => weight).sort((a, b) => b - a)
  const sum = (some: readonly number[]): number => some.reduce((total, weight) => total + weight, 0)
  const share = sum(weights.slice(needed - 1)) / sum(weights)
  let tries = USUAL_TRIES
  while (tries < TRIES_MAX && (1 - share) ** tries > 1e-6) tries *= 2
  return tries > USUAL_TRIES ? [step(RuleOp.setChooseTries, tries)] : []
}

function stepsFor(size: number, hosts: readonly Host[], root: number, hostType: number): Steps {
  const rule = (...choices: Steps): Steps => [step(RuleOp.take, root), ...choices, step(RuleOp.emit)]
  if (hosts.length > 1 && hosts.length >= size) return [...triesFor(hosts, size), ...rule(step(RuleOp.chooseleafFirstn, 0, hostType))]
  for (let each = 2; hosts.length > 1 && each < size; each++) {
    if (hosts.reduce((sum, { osds }) => sum + Math.min(osds, each), 0) < size) continue
    return [
      ...triesFor(hosts, hosts.length),
      ...rule(step(RuleOp.chooseFirstn, hosts.length, hostType), step(RuleOp.chooseFirstn, each, 0)),
    ]
  }
  return rule(step(RuleOp.chooseFirstn))
}

/** Whether `stepsFor` could have made them. */
function isOwn(steps: Steps, root: number, hostType: number): boolean {
  const text = steps.flatMap(({ op, arg1, arg2 }) => (op === RuleOp.setChooseTries ? [] : `${op} ${arg1} ${arg2}`)).join()
  const { take, chooseFirstn: choose, chooseleafFirstn: leaf, emit } = RuleOp
  const [hosts, osds] = steps.filter(({ op, arg1 }) => op === choose && arg1 > 0).map(({ arg1 }) => arg1)
  const choices = [`${choose} 0 0`, `${leaf} 0 ${hostType}`, `${choose} ${hosts} ${hostType},${choose} ${osds} 0`]
  return choices.some((choice) => text === `${take} ${root} 0,${choice},${emit} 0 0`)
}

/** undefined: an OSD stands in no host. */
function hostsUnder(crush: CrushMap, root: number, hostType: number): Host[] | undefined {
  const hosts: Host[] = []
  const todo = [root]
  for (let id = todo.pop(); id !== undefined; id = todo.pop()) {
    const bucket = crush.bucket(id)
    if (!bucket) return undefined
    if (bucket.type !== hostType) todo.push(...bucket.items)
    else if (bucket.weight > 0) hosts.push({ osds: bucket.weights.filter((weight) => weight > 0).length, weight: bucket.weight })
  }
  return hosts
}

/** On the leader; changes what is pending where it is not as it should be. */
export function spreadReplicas(parts: MachineDependencies, context: MonContext): void {
  const { records, osdmap } = parts
  const [spread, charter] = [records.get('spread'), records.get('charter')?.charter]
  if (!spread || !charter || Number(charter.options['osd_crush_chooseleaf_type'] ?? 0) > 0) return
  const { pending } = osdmap
  const [root, hostType, first] = [pending.crush.itemId('default'), pending.crush.typeId('host'), pending.crush.rules[FIRST_RULE]]
  if (root === undefined || hostType === undefined || !first || !isOwn(first.steps, root, hostType)) return
  const hosts = hostsUnder(pending.crush, root, hostType)
  if (!hosts) return
  const isOfOwnName = (rule: number): boolean => pending.crush.ruleNames.get(rule)?.startsWith(FOR_SIZE) === true
  const pools = (): typeof pending.pools =>
    pending.pools.filter(({ type, crushRule }) => type === PoolType.replicated && (crushRule === FIRST_RULE || isOfOwnName(crushRule)))

  let defaultSize = context.options.get('osd_pool_default_size')
  const grown = Math.min(USUAL_SIZE, hosts.length)
  if (charter.sizeGrows && grown > spread.size && defaultSize === spread.size) {
    for (const { name, size } of pools())
      if (size === defaultSize) run(parts, context, { prefix: 'osd pool set', pool: name, var: 'size', val: grown })
    run(parts, context, { prefix: 'config set', who: 'global', name: 'osd_pool_default_size', value: String(grown) })
    records.set('spread', { size: grown })
    context.clog('info', `pools have ${grown} copies now that ${hosts.length} hosts have OSDs`)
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
      `rule ${pending.crush.ruleNames.get(rule)} now spreads copies over ${hosts.length} host${hosts.length === 1 ? '' : 's'}`,
    )
  }
  const usual = stepsFor(defaultSize, hosts, root, hostType)
  give(FIRST_RULE, usual)
  for (const { id, size, crushRule } of pools()) {
    const steps = stepsFor(size, hosts, root, hostType)
    // More tries than it needs change nothing for it.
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
