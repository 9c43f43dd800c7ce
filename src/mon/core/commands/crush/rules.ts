// `ceph osd crush rule ...`: the rules with which CRUSH places a pool's PGs.
import { SepiolaError } from '../../../../base/mod.ts'
import { addSimpleRule, type CrushMap, type Rule, RuleOp, removeRule, renameRule } from '../../../../maps/mod.ts'
import { answer, committed, textArg } from '../../common/command-output.ts'
import type { Command, CommandRequest, CommandResult } from '../../common/service.ts'
import type { OsdMapService } from '../../osdmap/service.ts'
import { invalid, missing, text } from '../args.ts'
import { CrushCommands, commandsOf } from './access.ts'

const STEP_NAMES: Readonly<Record<number, string>> = {
  [RuleOp.noop]: 'noop',
  [RuleOp.take]: 'take',
  [RuleOp.chooseFirstn]: 'choose_firstn',
  [RuleOp.chooseIndep]: 'choose_indep',
  [RuleOp.emit]: 'emit',
  [RuleOp.chooseleafFirstn]: 'chooseleaf_firstn',
  [RuleOp.chooseleafIndep]: 'chooseleaf_indep',
  [RuleOp.setChooseTries]: 'set_choose_tries',
  [RuleOp.setChooseleafTries]: 'set_chooseleaf_tries',
}

const ruleJson = (crush: CrushMap, rule: Rule, id: number) => ({
  rule_id: id,
  rule_name: crush.ruleNames.get(id) ?? '',
  ruleset: rule.ruleset,
  type: rule.type,
  min_size: rule.minSize,
  max_size: rule.maxSize,
  steps: rule.steps.map(({ op, arg1, arg2 }) => {
    const named = STEP_NAMES[op] ?? `opcode_${op}`
    if (op === RuleOp.take) return { op: named, item: arg1, item_name: crush.itemName(arg1) }
    if (named.startsWith('choose')) return { op: named, num: arg1, type: crush.typeName(arg2) }
    return op === RuleOp.emit || op === RuleOp.noop ? { op: named } : { op: named, num: arg1 }
  }),
})
export const rulesJson = (crush: CrushMap) => crush.rules.flatMap((rule, id) => (rule ? [ruleJson(crush, rule, id)] : []))

export function crushRuleCommands(osdmap: OsdMapService): Command[] {
  const crush = new RuleCommands(osdmap)
  const command = commandsOf(crush)
  return [
    command('osd crush rule ls', 'r', [], 'list crush rules', crush.ruleLs),
    command('osd crush rule ls-by-class', 'r', ['class'], 'list all crush rules that reference the same <class>', crush.ruleLsByClass),
    command('osd crush rule dump', 'r', ['name?'], 'dump crush rule <name> (default all)', crush.ruleDump),
    command(
      'osd crush rule create-simple',
      'rw',
      ['name', 'root', 'type', 'mode?'],
      'create crush rule <name> to start from <root>, replicate across buckets of type <type>',
      crush.ruleCreate,
    ),
    command(
      'osd crush rule create-replicated',
      'rw',
      ['name', 'root', 'type', 'class?'],
      'create crush rule <name> for replicated pool',
      crush.ruleCreate,
    ),
    command('osd crush rule rm', 'rw', ['name'], 'remove crush rule <name>', crush.ruleRemove),
    command('osd crush rule rename', 'rw', ['srcname', 'dstname'], 'rename crush rule <srcname> to <dstname>', crush.ruleRename),
  ]
}

class RuleCommands extends CrushCommands {
  ruleLs(request: CommandRequest): CommandResult {
    const names = this.crush.rules.flatMap((rule, id) => (rule ? [this.crush.ruleNames.get(id) ?? String(id)] : []))
    return answer(request, names, names.join('\n'))
  }
  ruleLsByClass(request: CommandRequest): CommandResult {
    const name = text(request, 'class')
    const crush = this.crush
    if (![...crush.classNames.values()].includes(name)) throw missing(`failed to get rules by class '${name}'`)
    const names = crush.rules.flatMap((rule, id) =>
      rule && crush.takesOf(rule).some((take) => crush.itemName(take).endsWith(`~${name}`)) ? [crush.ruleNames.get(id) ?? String(id)] : [],
    )
    return answer(request, names, names.join('\n'))
  }
  ruleDump(request: CommandRequest): CommandResult {
    const name = textArg(request, 'name')
    const id = name === undefined ? undefined : this.crush.ruleId(name)
    if (name !== undefined && id === undefined) throw missing(`unknown crush rule '${name}'`)
    const json = id === undefined ? rulesJson(this.crush) : ruleJson(this.crush, this.crush.rules[id] as Rule, id)
    return answer(request, json, () => JSON.stringify(json, undefined, 4))
  }
  ruleCreate(request: CommandRequest): CommandResult {
    const name = text(request, 'name')
    if (this.pending.crush.ruleId(name) !== undefined) return committed(`rule ${name} already exists`)
    const mode = textArg(request, 'mode') ?? 'firstn'
    if (mode !== 'firstn' && mode !== 'indep') throw invalid(`invalid mode '${mode}': expected firstn or indep`)
    const rule = {
      name,
      root: text(request, 'root'),
      failureDomain: text(request, 'type'),
      deviceClass: textArg(request, 'class'),
      mode,
    } as const
    this.pending.editCrush((crush) => void addSimpleRule(crush, rule))
    return committed('')
  }
  ruleRemove(request: CommandRequest): CommandResult {
    const name = text(request, 'name')
    const id = this.pending.crush.ruleId(name)
    if (id === undefined) return committed(`rule ${name} does not exist`)
    if (this.pending.pools.some(({ crushRule }) => crushRule === id))
      throw new SepiolaError('EBUSY', `crush rule ${name} (${id}) is in use`)
    this.pending.editCrush((crush) => removeRule(crush, name))
    return committed('')
  }
  ruleRename(request: CommandRequest): CommandResult {
    const [from, to] = [text(request, 'srcname'), text(request, 'dstname')]
    this.pending.editCrush((crush) => renameRule(crush, from, to))
    return committed(`rule '${from}' renamed to '${to}'`)
  }
}
