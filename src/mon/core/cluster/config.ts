import type { Replies } from '../../../base/commands/replies.ts'
import {
  fromUtf8,
  logUnless,
  NEWEST_FORMAT,
  OptionError,
  type OptionName,
  type OptionSpec,
  optionSpecs,
  parseConf,
  parseEntity,
  parseOption,
  processLog,
  requireFormat,
  requireOptionFormat,
  stamp,
  textOf,
  utf8,
} from '../../../base/mod.ts'
import { answer, committed, countArg, failure, table, textArg } from '../common/command-output.ts'
import type { Command, CommandRequest, CommandResult, MonContext, MonService, StoreReader, StoreWrite } from '../common/service.ts'
import { cephDefault, checkCephOption, describeCephOption, isOwnOption } from './ceph-options/rules.ts'

const LOG_KEPT_MAX = 100
const VALUE_BYTES_MAX = 4096
const types = ['mon', 'mgr', 'osd', 'mds', 'client']

interface Change {
  readonly section: string
  readonly name: string
  /** Undefined for a removal. */
  readonly value: string | undefined
  readonly previous: string | undefined
}
interface LogRecord {
  readonly version: number
  readonly timestamp: string
  readonly changes: readonly Change[]
}

export interface ConfigService extends MonService {
  /** Returns the options that apply to an entity. More specific sections override global. */
  valuesFor(who: string): Record<string, string>
  /** Like `valuesFor`, but returns the options that only Ceph has. */
  cephValuesFor(who: string): Record<string, string>
  readonly version: number
}

/** Returns an entity's sections, most specific last. For 'client.rgw.a' they are global, client, client.rgw and client.rgw.a. */
function sectionsOf(who: string): string[] {
  const parts = who.split('.')
  return ['global', ...parts.map((_, i) => parts.slice(0, i + 1).join('.'))]
}

const isSection = (text: string): boolean =>
  text === 'global' || types.includes(text) || parseEntity(text.replace(/^mgr\./, 'mon.')) !== undefined

/** @returns a warning, or '' if the value takes effect. @throws OptionError. */
function checkOwnOption(section: string, name: OptionName, value: string): string {
  const parsed = parseOption(name, value)
  const { isReadAtStart }: OptionSpec = optionSpecs[name]
  if (section.startsWith('mgr'))
    return `warning: ${name} is stored, but the monitors act as the manager and read only the sections mon and global`
  const isRounded = typeof parsed === 'number' && Math.floor(Number(value)) === parsed && Number(value) !== parsed
  if (!isReadAtStart) return isRounded ? `warning: ${name} is a whole number, so daemons round ${value} down to ${parsed}` : ''
  return `warning: this value does not take effect, because daemons read ${name} before they reach the monitors; restart each machine with 'sepiola up --option ${name}=VALUE'`
}

/** @param format returns the cluster's format. */
export function createConfigService(
  initial: Readonly<Record<string, string | number | boolean>>,
  format: () => number = () => NEWEST_FORMAT,
): ConfigService {
  const values = new Map<string, string>() // "section/name"
  let version = 0
  let pending: Change[] = []
  let history: LogRecord[] = []

  const key = (section: string, name: string): string => `${section}/${name}`
  const splitKey = (text: string): { section: string; name: string } => {
    const slash = text.indexOf('/')
    return { section: text.slice(0, slash), name: text.slice(slash + 1) }
  }
  const valuesFor = (who: string): Record<string, string> => {
    const merged: Record<string, string> = {}
    const sections = sectionsOf(who)
    for (const section of sections) {
      for (const [at, value] of values) {
        const { section: own, name } = splitKey(at)
        if (own === section) merged[name] = value
      }
    }
    return merged
  }
  const valuesOfKind = (who: string, ofCeph: boolean): Record<string, string> =>
    Object.fromEntries(Object.entries(valuesFor(who)).filter(([name]) => isOwnOption(name) !== ofCeph))

  const set = (request: CommandRequest): CommandResult => {
    const who = textArg(request, 'who') ?? ''
    const name = (textArg(request, 'name') ?? '').replaceAll(/[- ]/g, '_')
    const value = textArg(request, 'value')
    if (!isSection(who)) return failure('EINVAL', `unrecognized config target '${who}'`)
    if (value === undefined) return failure('EINVAL', 'config set requires a target, an option name and a value')
    if (value.length > VALUE_BYTES_MAX)
      return failure('EINVAL', `the value for ${name} is too long: the limit is ${VALUE_BYTES_MAX} characters`)
    let warning: string
    try {
      const isForced = request.args['force'] === true
      warning = isOwnOption(name)
        ? checkOwnOption(who, name, value)
        : checkCephOption({ section: who, name, value, isFromCeph: request.speaksCeph === true, isForced })
    } catch (error) {
      if (!(error instanceof OptionError)) throw error
      return failure('EINVAL', error.message)
    }
    if (values.get(key(who, name)) === value) return committed(warning)
    requireOptionFormat({ format: format() }, name)
    // A monitor of the previous release would send the option to its daemons.
    if (!isOwnOption(name) && !name.startsWith('rbd_') && warning !== '') requireFormat({ format: format() }, 3, `the option ${name}`)
    pending.push({ section: who, name, value, previous: values.get(key(who, name)) })
    return committed(warning)
  }
  const remove = (request: CommandRequest): CommandResult => {
    const who = textArg(request, 'who') ?? ''
    const name = (textArg(request, 'name') ?? '').replaceAll(/[- ]/g, '_')
    if (!isSection(who)) return failure('EINVAL', `unrecognized config target '${who}'`)
    const previous = values.get(key(who, name))
    if (previous !== undefined) pending.push({ section: who, name, value: undefined, previous })
    return committed('')
  }
  /** Reverts the changes made since a version. */
  const reset = (request: CommandRequest): CommandResult => {
    const num = countArg(request, 'num') ?? Number.NaN
    const since = history.filter((record) => record.version > num)
    // The log is trimmed, and changes that are no longer in it cannot be reverted.
    if (Number.isNaN(num) || num > version || since.length !== version - num)
      return failure('EINVAL', "must specify a valid historical version to revert to; see 'config log' for a list of available versions")
    const before = new Map<string, Change>()
    for (const { changes } of since.reverse())
      for (const change of [...changes].reverse()) before.set(key(change.section, change.name), change)
    for (const [at, { section, name, previous }] of before) {
      const now = values.get(at)
      if (now !== previous) pending.push({ section, name, value: previous, previous: now })
    }
    return committed('')
  }
  /** Sets the options from a file that this version supports, and returns the others as output. */
  const assimilate = (request: CommandRequest): CommandResult => {
    if (request.data.length === 0) return failure('EINVAL', 'config assimilate-conf requires an input file: -i FILE')
    const left: string[] = []
    for (const [section, options] of parseConf(textOf(request.data))) {
      const unknown = [...options].filter(([name, value]) => {
        try {
          if (!isSection(section) || value.length > VALUE_BYTES_MAX) return true
          parseOption(name, value)
          requireOptionFormat({ format: format() }, name)
        } catch (error) {
          logUnless(error, processLog, 'cannot check an option', 'SepiolaError', 'TypeError')
          return true
        }
        if (values.get(key(section, name)) !== value) pending.push({ section, name, value, previous: values.get(key(section, name)) })
        return false
      })
      if (unknown.length > 0) left.push(`[${section}]`, ...unknown.map(([name, value]) => `\t${name} = ${value}`))
    }
    return committed('', left.join('\n'))
  }
  const minimalConf = ({ speaksCeph }: CommandRequest, { fsid, mons }: MonContext): CommandResult => {
    const hosts = mons
      .map(({ addr }) => addr.replace(/\/.*/, ''))
      .map((host) => (speaksCeph ? `[v2:${withBrackets(host)}/0]` : host))
      .join(',')
    return { rc: 0, outs: '', out: `# minimal ceph.conf for ${fsid}\n[global]\n\tfsid = ${fsid}\n\tmon_host = ${hosts}` }
  }
  const row = (section: string, name: string, value: string) => ({
    section,
    name,
    value,
    level: 'advanced',
    can_update_at_runtime: optionSpecs[name as OptionName]?.takesEffect === 'immediately',
    mask: '',
  })
  const asTable = (rows: ReturnType<typeof row>[]): string =>
    table(
      ['WHO', 'MASK', 'LEVEL', 'OPTION', 'VALUE', 'RO'],
      rows.map((r) => [r.section, r.mask, r.level, r.name, r.value, r.can_update_at_runtime ? '' : '*']),
    )
  const dump = (request: CommandRequest): CommandResult => {
    const rows = [...values].map(([at, value]) => ({ ...splitKey(at), value })).map((v) => row(v.section, v.name, v.value))
    return answer(request, rows satisfies Replies['config dump'], () => asTable(rows))
  }
  const get = (request: CommandRequest): CommandResult => {
    const who = textArg(request, 'who') ?? ''
    if (!isSection(who)) return failure('EINVAL', `unrecognized entity '${who}'`)
    const merged = valuesFor(who)
    const name = textArg(request, 'key')?.replaceAll(/[- ]/g, '_')
    if (name !== undefined) {
      const own = (option: OptionName): string => merged[option] ?? String(optionSpecs[option].default)
      const value = isOwnOption(name) ? own(name) : Object.hasOwn(merged, name) ? merged[name] : cephDefault(name, own)
      if (value === undefined) return failure('ENOENT', `unrecognized key '${name}'`)
      // Ceph prints the bare value in every format.
      return request.speaksCeph ? { rc: 0, outs: '', out: `${value}\n` } : answer(request, value, value)
    }
    const sectionOf = (option: string): string => sectionsOf(who).findLast((s) => values.has(key(s, option))) ?? 'global'
    const rows = Object.entries(merged).map(([option, value]) => row(sectionOf(option), option, value))
    return answer(request, Object.fromEntries(rows.map((r) => [r.name, r])) satisfies Replies['config get'], () => asTable(rows))
  }
  const log = (request: CommandRequest): CommandResult => {
    const num = countArg(request, 'num') ?? 10
    if (Number.isNaN(num)) return failure('EINVAL', 'invalid number of log entries: expected a non-negative integer')
    const shown = history.slice(Math.max(0, history.length - num)).reverse()
    return answer(
      request,
      shown.map((r) => ({
        ...r,
        changes: r.changes.map((c) => ({ name: `${c.section}/${c.name}`, previous_value: c.previous, new_value: c.value })),
      })),
      () =>
        shown
          .map(
            (r) =>
              `--- ${r.version} --- ${r.timestamp} ---${r.changes
                .map(
                  (c) =>
                    `${c.previous === undefined ? '' : `\n- ${c.section}/${c.name} = ${c.previous}`}${c.value === undefined ? '' : `\n+ ${c.section}/${c.name} = ${c.value}`}`,
                )
                .join('')}`,
          )
          .join('\n'),
    )
  }
  const help = (request: CommandRequest): CommandResult => {
    const name = (textArg(request, 'key') ?? '').replaceAll(/[- ]/g, '_')
    const ofCeph = isOwnOption(name) ? undefined : describeCephOption(name)
    if (ofCeph) {
      const desc = "An option of Ceph. It is stored and passed to Ceph's clients, but Sepiola's daemons do not act on it."
      return answer(
        request,
        { name, desc, ...ofCeph, can_update_at_runtime: false },
        `${name} - ${desc}\n  (${ofCeph.type}, default ${ofCeph.default})`,
      )
    }
    if (!isOwnOption(name)) return failure('ENOENT', `unrecognized config option '${name}'`)
    const spec = optionSpecs[name as OptionName] as {
      type: string
      default: unknown
      description: string
      min?: number
      max?: number
      takesEffect: string
    }
    const bounds = spec.min === undefined ? '' : `, ${spec.min} to ${spec.max}`
    return answer(
      request,
      {
        name,
        type: spec.type,
        desc: spec.description,
        default: spec.default,
        min: spec.min,
        max: spec.max,
        can_update_at_runtime: spec.takesEffect === 'immediately',
      },
      `${name} - ${spec.description}\n  (${spec.type}${bounds}, default ${String(spec.default)}, takes effect ${spec.takesEffect})`,
    )
  }
  const ls = (request: CommandRequest): CommandResult =>
    answer(request, Object.keys(optionSpecs), () => Object.keys(optionSpecs).join('\n'))

  const commands: Command[] = [
    {
      prefix: 'config set',
      description: 'set an option globally, for a daemon type, or for one entity',
      args: ['who', 'name', 'value'],
      permission: 'rw',
      run: set,
    },
    {
      prefix: 'config rm',
      description: 'remove an option from the central configuration',
      args: ['who', 'name'],
      permission: 'rw',
      run: remove,
    },
    {
      prefix: 'config get',
      description: "show an entity's configuration, or one of its options",
      args: ['who', 'key?'],
      permission: 'r',
      run: get,
    },
    { prefix: 'config dump', description: 'show all options in the central configuration', args: [], permission: 'r', run: dump },
    { prefix: 'config log', description: 'show recent configuration changes', args: ['num?'], permission: 'r', run: log },
    { prefix: 'config help', description: 'describe an option', args: ['key'], permission: 'r', run: help },
    { prefix: 'config reset', description: 'revert the configuration to version <num>', args: ['num'], permission: 'rw', run: reset },
    {
      prefix: 'config assimilate-conf',
      description: 'import the options in a ceph.conf (-i FILE), and print the unsupported ones',
      args: [],
      permission: 'rw',
      run: assimilate,
    },
    {
      prefix: 'config generate-minimal-conf',
      description: 'print a minimal ceph.conf with the monitor addresses, for use with --conf',
      args: [],
      permission: 'r',
      run: minimalConf,
    },
    { prefix: 'config ls', description: 'list all available options', args: [], permission: 'r', run: ls },
  ]

  return {
    name: 'config',
    commands,
    topics: ['config'],
    get version() {
      return version
    },
    valuesFor: (who) => valuesOfKind(who, false),
    cephValuesFor: (who) => valuesOfKind(who, true),
    refresh(store: StoreReader) {
      const stored = store.get('config', 'version')
      const newest = stored ? Number(fromUtf8(stored)) : 0
      if (newest === version) return
      version = newest
      values.clear()
      for (const at of store.keys('config')) {
        if (at.includes('/')) values.set(at, fromUtf8(store.get('config', at) as Uint8Array))
      }
      history = store.keys('config-log').map((at) => JSON.parse(fromUtf8(store.get('config-log', at) as Uint8Array)) as LogRecord)
    },
    createInitial() {
      // An unknown option must not prevent the cluster from starting.
      for (const [name, value] of Object.entries(initial)) {
        if (Object.hasOwn(optionSpecs, name)) pending.push({ section: 'global', name, value: String(value), previous: undefined })
      }
    },
    onDeposed() {
      pending = []
    },
    hasPending: () => pending.length > 0,
    takePending(context: MonContext): StoreWrite[] {
      const next = version + 1
      const writes: StoreWrite[] = [{ op: 'put', prefix: 'config', key: 'version', value: utf8(String(next)) }]
      for (const { section, name, value } of pending) {
        writes.push(
          value === undefined
            ? { op: 'erase', prefix: 'config', key: key(section, name) }
            : { op: 'put', prefix: 'config', key: key(section, name), value: utf8(value) },
        )
      }
      const record: LogRecord = { version: next, timestamp: stamp(context.nowMs), changes: pending }
      const logKey = (n: number): string => String(n).padStart(12, '0')
      writes.push({ op: 'put', prefix: 'config-log', key: logKey(next), value: utf8(JSON.stringify(record)) })
      for (const old of history) {
        if (old.version <= next - LOG_KEPT_MAX) writes.push({ op: 'erase', prefix: 'config-log', key: logKey(old.version) })
      }
      pending = []
      return writes
    },
    versions: () => ({ newest: version, oldest: version }),
    publish(_topic, start, subscriber) {
      if (version === 0 || start > version) return undefined
      return { type: 'ConfigUpdate', body: { version, values: valuesOfKind(subscriber, false) }, next: version + 1 }
    },
  }
}

/** Puts the IPv6 address of HOST:PORT in brackets. */
function withBrackets(address: string): string {
  const host = address.slice(0, address.lastIndexOf(':'))
  return host.includes(':') && !host.startsWith('[') ? `[${host}]${address.slice(host.length)}` : address
}
