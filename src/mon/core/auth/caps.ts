// Monitor capabilities, modelled on Ceph's MonCap. Grants are separated by commas or semicolons and are additive:
//   allow *|all|[r][w][x] [network CIDR]
//   allow service NAME *|all|[r][w][x] [network CIDR]
//   allow command NAME [with KEY=VALUE|KEY prefix VALUE|KEY regex VALUE ...] [network CIDR]
//   [allow] profile NAME [network CIDR]
// A regex must match the whole argument. A command belongs to the service named by its first word, or otherwise to `mon`. `auth` commands
// require x in addition to r or w. `config-key` may hold secrets, so it requires `allow *` or a grant that names it.
import { RE2JS } from 're2js'
import { type CapParse, type CapReader, capProblem, isInNetwork, type NetworkRange, parseGrants, parseNetwork } from '../../../base/mod.ts'

interface Rights {
  readonly r: boolean
  readonly w: boolean
  readonly x: boolean
  readonly all: boolean
}
interface ArgumentRule {
  readonly how: '=' | 'prefix' | 'regex'
  readonly value: string
}
interface MonGrant {
  readonly network: NetworkRange | undefined
  readonly profile?: string
  readonly service?: string | undefined
  readonly rights?: Rights
  readonly command?: { readonly prefix: string; readonly rules: ReadonlyMap<string, ArgumentRule> }
}
export interface MonCaps {
  readonly grants: readonly MonGrant[]
}
export interface CommandKind {
  readonly prefix: string
  readonly permission: 'r' | 'rw'
}
/** The attributes of a request, other than its command, that grants can depend on. */
export interface AccessContext {
  readonly args?: Readonly<Record<string, unknown>>
  /** The client's host. Undefined for a request from a monitor. */
  readonly host?: string | undefined
  /** The client's entity name. Each daemon has a private prefix in config-key. */
  readonly who?: string
}

const rights = (letters: string): Rights => ({
  r: letters.includes('r'),
  w: letters.includes('w'),
  x: letters.includes('x'),
  all: false,
})
const ALL: Rights = { r: true, w: true, x: true, all: true }
const R = rights('r')
const command = (prefix: string, rules: Readonly<Record<string, ArgumentRule>> = {}): MonGrant => ({
  network: undefined,
  command: { prefix, rules: new Map(Object.entries(rules)) },
})
const service = (name: string, letters: Rights): MonGrant => ({ network: undefined, service: name, rights: letters })
const equal = (value: string): ArgumentRule => ({ how: '=', value })

// The grants that daemons and clients need for their own operation.
const READ_ALL: MonGrant = { network: undefined, rights: R }
const READ_MAPS = ['mon', 'osd', 'pg', 'mds'].map((name) => service(name, R))
// Applies to every pool. Clients get this right per pool through their OSD capabilities (commands/pool/snapshots.ts).
const SNAPSHOTS = ['osd pool selfmanaged-snap create', 'osd pool selfmanaged-snap rm'].map((prefix) => command(prefix))
// A client that breaks an exclusive lock fences the holder. It may blocklist one client instance but never a whole host, and only an
// administrator may remove the entry.
const FENCE = command('osd blocklist add', { addr: { how: 'regex', value: '^[^/]+/0*[1-9][0-9]*$' } })
const bootstrap = (entity: string, caps: Readonly<Record<string, string>>): MonGrant =>
  command('auth get-or-create', {
    entity: { how: 'prefix', value: entity },
    ...Object.fromEntries(Object.entries(caps).map(([name, value]) => [`caps_${name}`, equal(value)])),
  })
const profiles: Readonly<Record<string, readonly MonGrant[]>> = {
  mon: [READ_ALL],
  mgr: [READ_ALL],
  osd: [READ_ALL, ...['osd crush set-device-class', 'osd crush create-or-move', 'config get'].map((prefix) => command(prefix))],
  mds: [READ_ALL, ...SNAPSHOTS, command('config get'), FENCE],
  rbd: [...READ_MAPS, FENCE],
  'rbd-mirror': [...READ_MAPS, FENCE, command('config-key get', { key: { how: 'prefix', value: 'rbd/mirror/' } })],
  'rbd-mirror-peer': [...READ_MAPS, FENCE, command('config-key get', { key: equal('rbd/mirror/site_name') })],
  'rbd-read-only': READ_MAPS,
  'fs-client': READ_MAPS,
  'simple-rados-client': READ_MAPS,
  'simple-rados-client-with-blocklist': [...READ_MAPS, FENCE],
  'role-definer': [service('mon', R), service('auth', ALL)],
  crash: [],
  'bootstrap-mon': [READ_ALL],
  'bootstrap-mgr': [bootstrap('mgr.', { mon: 'allow profile mgr' })],
  'bootstrap-osd': [READ_ALL, bootstrap('osd.', { mon: 'allow profile osd', osd: 'allow *' })],
  'bootstrap-mds': [READ_ALL, bootstrap('mds.', { mon: 'allow profile mds', osd: 'allow rwx', mds: 'allow' })],
  'bootstrap-rgw': [READ_ALL, bootstrap('client.rgw.', { mon: 'allow rw', osd: 'allow rwx' })],
  'bootstrap-rbd': [READ_ALL, bootstrap('client.', { mon: 'profile rbd' })],
}
const DAEMON_PROFILES: ReadonlySet<string> = new Set(['osd', 'mds', 'mgr', 'mon'])
/** The commands that a daemon may run on its private config-key prefix. A blanket grant does not give other entities this access. */
const PRIVATE = ['get', 'put', 'set', 'exists', 'rm', 'del'].map((verb) => `config-key ${verb}`)
const privateOf = (who: string): MonGrant[] =>
  PRIVATE.map((prefix) => command(prefix, { key: { how: 'prefix', value: `daemon-private/${who}/` } }))
/** Access to the keys with which all S3 gateways encrypt object keys. */
const GATEWAY_KEYS = ['get', 'set'].map((verb) => command(`config-key ${verb}`, { key: { how: 'prefix', value: 'rgw/keys/' } }))
const isGateway = (who: string | undefined): boolean => who?.startsWith('client.rgw.') === true
const SERVICES: ReadonlySet<string> = new Set(['auth', 'config', 'config-key', 'log', 'mds', 'mgr', 'mon', 'osd', 'pg'])
/** Commands whose first word is not their service's name. */
const serviceNames: Readonly<Record<string, string>> = { fs: 'mds' }
const COMMAND_RULES_MAX = 32

function parseGrant(reader: CapReader): MonGrant {
  const allow = reader.key('allow') !== undefined
  if (reader.key('profile')) {
    reader.equals()
    return { profile: reader.key(...Object.keys(profiles)) ?? reader.fail(), network: parseEnd(reader) }
  }
  if (!allow) reader.fail()
  if (reader.key('command')) {
    const prefix = reader.value()
    const rules = parseRules(reader)
    return { command: { prefix, rules }, network: parseEnd(reader) }
  }
  const name = reader.key('service') ? reader.value() : undefined
  if (name !== undefined && !SERVICES.has(name)) reader.fail()
  const letters = reader.key('*', 'all') ? ALL : rights(reader.match(/^[rwx]+$/) ?? reader.fail())
  return { service: name, rights: letters, network: parseEnd(reader) }
}
function parseRules(reader: CapReader): ReadonlyMap<string, ArgumentRule> {
  const rules = new Map<string, ArgumentRule>()
  if (!reader.key('with')) return rules
  do {
    const key = reader.name()
    const how = reader.equals() ? '=' : (reader.key('prefix', 'regex') ?? reader.fail())
    const value = reader.name()
    if (rules.has(key) || rules.size >= COMMAND_RULES_MAX || (how === 'regex' && !isRegex(value))) reader.fail()
    rules.set(key, { how, value })
  } while (!reader.isGrantDone && !reader.sees('network'))
  return rules
}
function parseEnd(reader: CapReader): NetworkRange | undefined {
  if (!reader.key('network')) return undefined
  return parseNetwork(reader.value()) ?? reader.fail()
}
/** RE2 matches in linear time, and rejects the features that would prevent that: backreferences and lookaheads. */
function isRegex(text: string): boolean {
  try {
    return RE2JS.compile(text) !== undefined
  } catch {
    return false
  }
}

const parse = (text: string): CapParse<MonGrant> => parseGrants(text, parseGrant)
export const monCapsProblem = (text: string): string | undefined => capProblem('mon', text, parse(text))
/** Returns undefined for an invalid capability string. A missing or empty string grants nothing. */
export function parseMonCaps(text: string | undefined): MonCaps | undefined {
  const parsed = parse(text ?? '')
  return 'grants' in parsed ? parsed : undefined
}

const serviceOf = (prefix: string): string => {
  // These commands create keys.
  if (prefix === 'fs authorize' || (prefix.startsWith('machine ') && prefix !== 'machine ls')) return 'auth'
  // These decide where the monitors send requests.
  if (prefix.startsWith('health webhook ') && prefix !== 'health webhook show') return 'auth'
  const first = prefix.split(' ', 1)[0] as string
  return serviceNames[first] ?? (SERVICES.has(first) ? first : 'mon')
}
const matchesNetwork = ({ network }: MonGrant, { host }: AccessContext): boolean => network === undefined || isInNetwork(host, network)
/** Returns the grants that apply to the request, with profiles expanded. */
const effectiveGrants = ({ grants }: MonCaps, access: AccessContext): MonGrant[] =>
  grants
    .filter((grant) => matchesNetwork(grant, access))
    .flatMap((grant) => {
      if (grant.profile === undefined) return isGateway(access.who) && grant.rights?.w ? [grant, ...GATEWAY_KEYS] : [grant]
      const own = access.who !== undefined && DAEMON_PROFILES.has(grant.profile) ? privateOf(access.who) : []
      return [...(profiles[grant.profile] ?? []), ...own]
    })

/** Returns the service on which `r` is required to query a topic's versions or subscribe to it. */
export const topicService = (topic: string): string => (topic === 'osdmap' ? 'osd' : topic === 'fsmap' ? 'mds' : 'mon')

export const mayAll = (caps: MonCaps, access: AccessContext = {}): boolean =>
  effectiveGrants(caps, access).some(({ rights: r, service: name }) => r?.all === true && name === undefined)
export const mayRead = (caps: MonCaps, access: AccessContext = {}, of = 'mon'): boolean =>
  effectiveGrants(caps, access).some((grant) => grant.rights?.r === true && (grant.service === undefined || grant.service === of))

/** Returns true if the capabilities allow sending reports as a daemon of this type. */
export const mayReport = (caps: MonCaps, type: string, access: AccessContext = {}): boolean =>
  mayAll(caps, access) || caps.grants.some((grant) => grant.profile === type && DAEMON_PROFILES.has(type) && matchesNetwork(grant, access))

export function mayRun(caps: MonCaps, { prefix, permission }: CommandKind, access: AccessContext = {}): boolean {
  const name = serviceOf(prefix)
  const open = effectiveGrants(caps, access)
  for (const [spelled, args] of spellings(prefix, access.args ?? {})) {
    if (open.some(({ command: own }) => own?.prefix === spelled && matchesRules(own.rules, args))) return true
  }
  const has = (letter: 'r' | 'w' | 'x'): boolean =>
    open.some(
      ({ rights: given, service: of }) => given?.[letter] === true && (of === undefined ? name !== 'config-key' || given.all : of === name),
    )
  return has('r') && (permission === 'r' || has('w')) && (name !== 'auth' || has('x'))
}

type Arguments = NonNullable<AccessContext['args']>
/** Returns the command together with the names that grants written for Ceph use for it. */
function spellings(prefix: string, args: Arguments): [prefix: string, args: Arguments][] {
  const all: [string, Arguments][] = [[prefix, args]]
  const op = /^osd blocklist (add|rm)$/.exec(prefix)?.[1]
  if (op) all.push(['osd blocklist', { ...args, blocklistop: op }], ['osd blacklist', { ...args, blacklistop: op }])
  if (prefix.startsWith('osd pool selfmanaged-snap ')) all.push(['osd pool op unmanaged-snap', { poolname: args['pool'] }])
  return all
}

/** The `caps` argument of a command is matched per service, as caps_mon, caps_osd and so on. */
function matchesRules(rules: ReadonlyMap<string, ArgumentRule>, args: Readonly<Record<string, unknown>>): boolean {
  // Commands ignore arguments named caps_mon and the like, so such an argument must not satisfy a rule.
  const flat = Object.fromEntries(Object.entries(args).filter(([key]) => !key.startsWith('caps_')))
  const words = Array.isArray(args['caps']) ? args['caps'].map(String) : []
  for (let i = 0; i + 1 < words.length; i += 2) flat[`caps_${words[i]}`] = words[i + 1]
  const given = new Set(Object.keys(flat).filter((key) => key.startsWith('caps_')))
  for (const [key, { how, value }] of rules) {
    const text = flat[key] === undefined || flat[key] === null ? undefined : String(flat[key])
    if (text === undefined) return false
    if (how === '=' ? text !== value : how === 'prefix' ? !text.startsWith(value) : !RE2JS.matches(value, text)) return false
    given.delete(key)
  }
  // A grant that restricts the capabilities of new keys does not allow capabilities for other services.
  return given.size === 0 || ![...rules.keys()].some((key) => key.startsWith('caps_'))
}
