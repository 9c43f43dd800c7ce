// `ceph osd crush tunables` and related commands. Tunables control how CRUSH retries after a failed draw. They are set individually or by a
// profile named after a Ceph release.
import { bucketAlgName, type CrushMap, legacyTunables, optimalTunables, RuleOp, type Tunables, tunableNames } from '../../../../maps/mod.ts'
import { answer, committed } from '../../common/command-output.ts'
import type { Command, CommandRequest, CommandResult } from '../../common/service.ts'
import type { OsdMapService } from '../../osdmap/service.ts'
import { floatArg, invalid, text } from '../args.ts'
import { CrushCommands, commandsOf } from './access.ts'

const PROFILES: Readonly<Record<string, Readonly<Tunables>>> = {
  legacy: legacyTunables,
  argonaut: legacyTunables,
  bobtail: { ...legacyTunables, chooseLocalTries: 0, chooseLocalFallbackTries: 0, chooseTotalTries: 50, chooseleafDescendOnce: 1 },
  firefly: { ...optimalTunables, chooseleafStable: 0, strawCalcVersion: 0, allowedBucketAlgs: 22 },
  hammer: { ...optimalTunables, chooseleafStable: 0 },
  jewel: optimalTunables,
  optimal: optimalTunables,
  default: optimalTunables,
}

/** Returns the features that a client needs for a map, with Ceph's names, and the oldest release of Ceph that has them. */
function requirements(crush: CrushMap): Record<string, number | string> {
  const { tunables, rules } = crush
  const hasStep = (...ops: number[]): boolean => rules.some((rule) => rule?.steps.some(({ op }) => ops.includes(op)))
  const isChanged = (key: keyof Tunables): boolean => tunables[key] !== legacyTunables[key]
  const needs = {
    require_feature_tunables: isChanged('chooseLocalTries') || isChanged('chooseLocalFallbackTries') || isChanged('chooseTotalTries'),
    require_feature_tunables2: isChanged('chooseleafDescendOnce'),
    has_v2_rules: hasStep(RuleOp.chooseIndep, RuleOp.chooseleafIndep, RuleOp.setChooseTries, RuleOp.setChooseleafTries),
    require_feature_tunables3: isChanged('chooseleafVaryR'),
    has_v3_rules: hasStep(RuleOp.setChooseleafVaryR),
    has_v4_buckets: [...crush.buckets()].some(({ alg }) => bucketAlgName[alg] === 'straw2'),
    require_feature_tunables5: isChanged('chooseleafStable'),
    has_v5_rules: hasStep(RuleOp.setChooseleafStable),
  }
  const releases = {
    jewel: needs.has_v5_rules || needs.require_feature_tunables5,
    hammer: needs.has_v4_buckets,
    firefly: needs.require_feature_tunables3,
    bobtail: needs.require_feature_tunables2 || needs.require_feature_tunables,
  }
  return {
    minimum_required_version: Object.entries(releases).find(([, isNeeded]) => isNeeded)?.[0] ?? 'argonaut',
    ...Object.fromEntries(Object.entries(needs).map(([name, isNeeded]) => [name, Number(isNeeded)])),
  }
}

export function tunablesJson(crush: CrushMap): Record<string, number | string> {
  const { tunables } = crush
  const values = Object.fromEntries(tunableNames.map(([key, name]) => [name, tunables[key]]))
  const same = (name: string): boolean => tunableNames.every(([key]) => PROFILES[name]?.[key] === tunables[key])
  const profile = ['jewel', 'hammer', 'firefly', 'bobtail', 'argonaut'].find(same) ?? 'unknown'
  return { ...values, profile, optimal_tunables: Number(same('optimal')), legacy_tunables: Number(same('legacy')), ...requirements(crush) }
}

export function crushTunableCommands(osdmap: OsdMapService): Command[] {
  const crush = new TunableCommands(osdmap)
  const command = commandsOf(crush)
  return [
    command('osd crush show-tunables', 'r', [], 'show current crush tunables', crush.showTunables),
    command('osd crush get-tunable', 'r', ['tunable'], 'get crush tunable <tunable>', crush.getTunable),
    command('osd crush set-tunable', 'rw', ['tunable', 'value'], 'set crush tunable <tunable> to <value>', crush.setTunable),
    command(
      'osd crush tunables',
      'rw',
      ['profile'],
      `set crush tunables values to <profile> (${Object.keys(PROFILES).join('|')})`,
      crush.tunables,
    ),
  ]
}

class TunableCommands extends CrushCommands {
  showTunables(request: CommandRequest): CommandResult {
    const json = tunablesJson(this.crush)
    return answer(request, json, () => JSON.stringify(json, undefined, 4))
  }
  #tunable(name: string): keyof Tunables {
    const found = tunableNames.find(([, known]) => known === name)
    if (!found) throw invalid(`unknown tunable '${name}': expected one of ${tunableNames.map(([, known]) => known).join(', ')}`)
    return found[0]
  }
  getTunable(request: CommandRequest): CommandResult {
    const name = text(request, 'tunable')
    const value = this.crush.tunables[this.#tunable(name)]
    return answer(request, { [name]: value }, String(value))
  }
  setTunable(request: CommandRequest): CommandResult {
    const name = text(request, 'tunable')
    const key = this.#tunable(name)
    const value = floatArg(request, 'value', { min: 0, max: 1 << 16 })
    if (!Number.isInteger(value)) throw invalid(`invalid value ${value} for ${name}: expected an integer`)
    this.pending.editCrush((crush) => {
      crush.tunables = { ...crush.tunables, [key]: value }
    })
    return committed('adjusted tunable')
  }
  tunables(request: CommandRequest): CommandResult {
    const name = text(request, 'profile')
    const profile = Object.hasOwn(PROFILES, name) ? PROFILES[name] : undefined
    if (!profile) throw invalid(`unknown tunables profile '${name}': expected one of ${Object.keys(PROFILES).join(', ')}`)
    this.pending.editCrush((crush) => {
      crush.tunables = { ...profile }
    })
    return committed(`adjusted tunables profile to ${name}`)
  }
}
