// `ceph balancer ...`: commands that control the balancer and show how evenly the disks are filled.
import { SepiolaError, stamp } from '../../../base/mod.ts'
import { type Disk, distributionOf, fillOf, RuleScope, scoreOf, spreadOf } from '../balancer/distribution.ts'
import { type BalancerService, pointsText, worstScope } from '../balancer/service.ts'
import { answer, committed, textArg } from '../common/command-output.ts'
import type { Command, CommandRequest, CommandResult, MonContext } from '../common/service.ts'
import { bytesText, textTable } from '../common/text.ts'
import type { OsdMapService } from '../osdmap/service.ts'
import type { PgMapService } from '../pgmap/service.ts'
import { invalid, mapOf, poolNamed, text } from './args.ts'

const OTHER_CEPH_MODES = ['crush-compat', 'read', 'upmap-read']
const percentOf = (fraction: number): number => Math.round(fraction * 10_000) / 100

interface Dependencies {
  readonly balancer: BalancerService
  readonly osdmap: OsdMapService
  readonly pgmap: PgMapService
  /** Sets an option of the monitors in the central configuration. */
  setOption(name: string, value: string, context: MonContext): void
}

export function balancerCommands({ balancer, osdmap, pgmap, setOption }: Dependencies): Command[] {
  const set = (name: string, value: string, context: MonContext): CommandResult => {
    setOption(name, value, context)
    balancer.restart()
    return committed('')
  }
  const setMode = (request: CommandRequest, context: MonContext): CommandResult => {
    const mode = text(request, 'mode')
    if (OTHER_CEPH_MODES.includes(mode))
      throw new SepiolaError('EOPNOTSUPP', `the balancer mode ${mode} is not supported: use upmap or none`)
    if (mode !== 'upmap' && mode !== 'none') throw invalid(`invalid balancer mode '${mode}': use upmap or none`)
    return set('mon_balancer_mode', mode, context)
  }
  const status = (request: CommandRequest, context: MonContext): CommandResult => {
    const { state, text } = balancer.outcome(context)
    const json = {
      active: context.options.get('mon_balancer_active'),
      last_optimize_started: balancer.lastRoundMs === undefined ? '' : stamp(balancer.lastRoundMs),
      mode: context.options.get('mon_balancer_mode'),
      no_optimization_needed: state === 'balanced',
      optimize_result: text,
      plans: [],
      state,
      spread: percentOf(spreadOf(worstScope(distributionOf(mapOf(osdmap), pgmap))?.disks ?? [])),
    }
    // The output is JSON regardless of the requested format, as in Ceph.
    return answer(request, json, () => JSON.stringify(json, undefined, 4))
  }
  const evaluate = (request: CommandRequest, isVerbose: boolean): CommandResult => {
    const [map, pool] = [mapOf(osdmap), textArg(request, 'option')]
    const all = distributionOf(map, pgmap).disks
    const disks = pool === undefined ? all : new RuleScope(map, poolNamed(osdmap, pool).crushRule, all).disks
    const row = (disk: Disk) => ({
      osd: disk.osd,
      capacity: Math.round(disk.capacity),
      used: Math.round(disk.used),
      fill: percentOf(fillOf(disk)),
    })
    const json = { score: scoreOf(disks), spread: percentOf(spreadOf(disks)), osds: disks.map(row) }
    const line = `${pool === undefined ? 'current cluster' : `pool "${pool}"`} score ${json.score.toFixed(6)} (lower is better)`
    const table = (): string =>
      textTable(
        [{ head: 'OSD' }, ...['CAPACITY', 'USED', '%FILL'].map((head) => ({ head, align: 'right' as const, headAlign: 'right' as const }))],
        json.osds.map(({ osd, capacity, used, fill }) => [`osd.${osd}`, bytesText(capacity), bytesText(used), fill.toFixed(2)]),
      )
    return answer(request, json, () => (isVerbose ? `${table()}\nspread ${pointsText(spreadOf(disks))}\n${line}` : line))
  }
  const command = (verb: string, permission: 'r' | 'rw', args: string[], description: string, run: Command['run']): Command => ({
    prefix: `balancer ${verb}`,
    permission,
    args,
    description,
    run,
  })
  return [
    { ...command('status', 'r', [], 'show what the balancer is doing, and why the disks stay unequal if they do', status), leader: true },
    command('on', 'rw', [], 'balance the disks automatically', (_, context) => set('mon_balancer_active', 'true', context)),
    command('off', 'rw', [], 'stop balancing; PGs stay where they are', (_, context) => set('mon_balancer_active', 'false', context)),
    command('mode', 'rw', ['mode'], "set the balancer's mode", setMode),
    command('eval', 'r', ['option?'], 'score how evenly the disks are filled', (request) => evaluate(request, false)),
    command('eval-verbose', 'r', ['option?'], 'show the fill of each disk, and the score', (request) => evaluate(request, true)),
  ]
}
