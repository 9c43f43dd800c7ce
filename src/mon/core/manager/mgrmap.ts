// The MgrMap and `ceph mgr ...`. The map is not stored: the leading monitor is the active manager, and the others in quorum are standbys.
import { refusedFor } from '../../../base/causes.ts'
import { CEPH_RELEASE, SepiolaError, stamp } from '../../../base/mod.ts'
import { answer, failure, textArg } from '../common/command-output.ts'
import type { Command, CommandRequest, CommandResult, MonContext } from '../common/service.ts'
import { ageText, textTable } from '../common/text.ts'
import type { ManagerDescription } from './types.ts'

/** The manager's address is its monitor's address with this nonce. The listener uses the nonce to determine which one a client dialled. */
export const MANAGER_NONCE = 1
/** The modules of Ceph whose work the monitors do. */
const OF_MONITORS = ['balancer', 'pg_autoscaler', 'progress', 'status']
/** The modules that are enabled while the dashboard's server runs. */
const WEB_MODULES = ['dashboard', 'prometheus']

const pretty = (request: CommandRequest, json: unknown): CommandResult => answer(request, json, () => JSON.stringify(json, undefined, 4))
const moduleJson = (name: string): object => ({ name, can_run: true, error_string: '', module_options: {} })
const standbysOf = ({ mons, quorum, leader }: MonContext) => mons.filter(({ name }) => name !== leader && quorum.includes(name))

export class MgrMap {
  readonly #program: ManagerDescription | undefined
  readonly #alwaysOn: readonly string[]

  constructor(program: ManagerDescription | undefined) {
    this.#program = program
    this.#alwaysOn = [...new Set([...OF_MONITORS, ...(program?.commands ?? []).flatMap(({ module }) => module ?? [])])].sort()
  }

  get #services(): Readonly<Record<string, string>> {
    return this.#program?.services?.() ?? {}
  }

  /** The section `mgrmap` of `status`. */
  summary(context: MonContext): object {
    const services = this.#services
    return { available: context.leader !== undefined, num_standbys: standbysOf(context).length, modules: Object.keys(services), services }
  }
  /** The line `mgr` of `status`. */
  summaryText(context: MonContext): string {
    const standbys = standbysOf(context).map(({ name }) => name)
    const active = `${context.leader}(active, since ${ageText(context.nowMs - context.quorumSinceMs)})`
    return standbys.length > 0 ? `${active}, standbys: ${standbys.join(', ')}` : active
  }

  #dump(context: MonContext): object {
    const active = context.mons.find(({ name }) => name === context.leader)
    const addr = active?.addr.split('/')[0]
    const modules = [...this.#alwaysOn, ...WEB_MODULES].sort().map(moduleJson)
    const services = this.#services
    return {
      epoch: context.electionEpoch,
      flags: 0,
      active_gid: active ? active.rank + 1 : 0,
      active_name: active?.name ?? '',
      active_addrs: { addrvec: addr === undefined ? [] : [{ type: 'v2', addr, nonce: MANAGER_NONCE }] },
      active_addr: `${addr ?? ':'}/${MANAGER_NONCE}`,
      active_change: stamp(context.quorumSinceMs),
      active_mgr_features: 0,
      available: active !== undefined,
      standbys: standbysOf(context).map(({ name, rank }) => ({ gid: rank + 1, name, mgr_features: 0, available_modules: modules })),
      modules: Object.keys(services),
      available_modules: modules,
      services,
      always_on_modules: { [CEPH_RELEASE.name]: this.#alwaysOn },
      force_disabled_modules: {},
      last_failure_osd_epoch: 0,
      active_clients: [],
    }
  }

  #listModules(request: CommandRequest): CommandResult {
    const enabled = Object.keys(this.#services)
    const disabled = WEB_MODULES.filter((name) => !enabled.includes(name))
    const json = {
      always_on_modules: this.#alwaysOn,
      force_disabled_modules: [],
      enabled_modules: enabled,
      disabled_modules: disabled.map(moduleJson),
    }
    const rows = (names: readonly string[], state: string): string[][] => names.map((name) => [name, state])
    return answer(request, json, () =>
      textTable(
        [{ head: 'MODULE' }, { head: '' }],
        [...rows(this.#alwaysOn, 'on (always on)'), ...rows(enabled, 'on'), ...rows(disabled, '-')],
      ),
    )
  }

  #enable(request: CommandRequest): CommandResult {
    const name = textArg(request, 'module') ?? ''
    if (this.#alwaysOn.includes(name)) return { rc: 0, outs: `module '${name}' is already enabled (always-on)`, out: '' }
    if (Object.hasOwn(this.#services, name)) return { rc: 0, outs: `module '${name}' is already enabled`, out: '' }
    if (WEB_MODULES.includes(name))
      return failure('EOPNOTSUPP', `module '${name}' is part of the dashboard's server; start that with 'sepiola dashboard'`)
    return failure('ENOENT', `module '${name}' does not exist; 'mgr module ls' lists the modules`)
  }

  #disable(request: CommandRequest): CommandResult {
    const name = textArg(request, 'module') ?? ''
    if (this.#alwaysOn.includes(name))
      throw refusedFor('always-on', new SepiolaError('EINVAL', `module '${name}' cannot be disabled (always-on)`))
    if (!Object.hasOwn(this.#services, name)) return { rc: 0, outs: `module '${name}' is already disabled`, out: '' }
    return failure('EOPNOTSUPP', `module '${name}' is part of the dashboard's server; start the cluster with 'sepiola up --no-dashboard'`)
  }

  get commands(): Command[] {
    const command = (verb: string, args: string[], description: string, run: Command['run']): Command => ({
      prefix: `mgr ${verb}`,
      args,
      permission: args.includes('module') ? 'rw' : 'r',
      description,
      run,
    })
    return [
      command('dump', [], 'dump the map of the managers', (request, context) => pretty(request, this.#dump(context))),
      command('stat', [], 'show the active manager and the number of standbys', (request, context) =>
        pretty(request, {
          epoch: context.electionEpoch,
          available: context.leader !== undefined,
          active_name: context.leader ?? '',
          num_standby: standbysOf(context).length,
        }),
      ),
      command('services', [], 'show the URLs of the dashboard and the metrics', (request) => pretty(request, this.#services)),
      command('module ls', [], "list the manager's modules", (request) => this.#listModules(request)),
      command('module enable', ['module'], 'succeed if a module is enabled, or show how to enable it', (request) => this.#enable(request)),
      command('module disable', ['module'], 'succeed if a module is disabled, or show how to disable it', (request) =>
        this.#disable(request),
      ),
    ]
  }
}
