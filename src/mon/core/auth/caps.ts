// Capabilities for the monitors (after Ceph's MonCap). Grants, separated by commas or semicolons, add up; nothing is taken away:
//   allow *|all|[r][w][x] [network CIDR]
//   allow service NAME *|all|[r][w][x] [network CIDR]
//   allow command NAME [with KEY=VALUE|KEY prefix VALUE|KEY regex VALUE ...] [network CIDR]
//   [allow] profile NAME [network CIDR]
// VALUE of regex matches the whole argument. A command belongs to the service that its first word names (`mon` where that names none). Keys
// (`auth`) ask for x beside r or w. What is kept under `config-key` may be secret: only `allow *`, or a grant that names it, opens it.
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
/** What a request says beside its command. */
export interface AccessContext {
  readonly args?: Readonly<Record<string, unknown>>
  /** Where it comes from; undefined: from a monitor. */
  readonly host?: string | undefined
  /** Whose request it is: daemons have keys of their own in config-key. */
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

// What daemons and clients run on their own behalf.
const READ_ALL: MonGrant = { network: undefined, rights: R }
const READ_MAPS = ['mon', 'osd', 'pg', 'mds'].map((name) => service(name, R))
// In every pool. Clients get this right for single pools, from their OSD capabilities (commands/pool/snapshots.ts).
const SNAPSHOTS = ['osd pool selfmanaged-snap create', 'osd pool selfmanaged-snap rm'].map((prefix) => command(prefix))
// Who takes an exclusive lock away fences its holder: one life of one client, never a whole host; nobody but an administrator forgives.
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
/** What a daemon may do with its own part of config-key, and nobody else with a blanket grant. */
const PRIVATE = ['get', 'put', 'set', 'exists', 'rm', 'del'].map((verb) => `config-key ${verb}`)
const privateOf = (who: string): MonGrant[] =>
  PRIVATE.map((prefix) => command(prefix, { key: { how: 'prefix', value: `daemon-private/${who}/` } }))
/** Keys that all S3 gateways seal objects' keys with. */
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
/** RE2 matches in linear time, and refuses what would not: back references and lookaheads. */
function isRegex(text: string): boolean {
  try {
    return RE2JS.compile(text) !== undefined
  } catch {
    return false
  }
}

const parse = (text: string): CapParse<MonGrant> => parseGrants(text, parseGrant)
export const monCapsProblem = (text: string): string | undefined => capProblem('mon', text, parse(text))
/** undefined: not a capability string. None, or an empty one, grants nothing. */
export function parseMonCaps(text: string | undefined): MonCaps | undefined {
  const parsed = parse(text ?? '')
  return 'grants' in parsed ? parsed : undefined
}

const serviceOf = (prefix: string): string => {
  // They make keys.
  if (prefix === 'fs authorize' || (prefix.startsWith('machine ') && prefix !== 'machine ls')) return 'auth'
  const first = prefix.split(' ', 1)[0] as string
  return serviceNames[first] ?? (SERVICES.has(first) ? first : 'mon')
}
const matchesNetwork = ({ network }: MonGrant, { host }: AccessContext): boolean => network === undefined || isInNetwork(host, network)
/** The grants that hold for who asks, profiles spelled out. */
const effectiveGrants = ({ grants }: MonCaps, asked: AccessContext): MonGrant[] =>
  grants
    .filter((grant) => matchesNetwork(grant, asked))
    .flatMap((grant) => {
      if (grant.profile === undefined) return isGateway(asked.who) && grant.rights?.w ? [grant, ...GATEWAY_KEYS] : [grant]
      const own = asked.who !== undefined && DAEMON_PROFILES.has(grant.profile) ? privateOf(asked.who) : []
      return [...(profiles[grant.profile] ?? []), ...own]
    })

/** Whose `r` lets one ask for a topic's versions and follow it. */
export const topicService = (topic: string): string => (topic === 'osdmap' ? 'osd' : topic === 'fsmap' ? 'mds' : 'mon')

export const mayAll = (caps: MonCaps, asked: AccessContext = {}): boolean =>
  effectiveGrants(caps, asked).some(({ rights: r, service: name }) => r?.all === true && name === undefined)
export const mayRead = (caps: MonCaps, asked: AccessContext = {}, of = 'mon'): boolean =>
  effectiveGrants(caps, asked).some((grant) => grant.rights?.r === true && (grant.service === undefined || grant.service === of))

/** Whether it may report as a daemon of this type. */
export const mayReport = (caps: MonCaps, type: string, asked: AccessContext = {}): boolean =>
  mayAll(caps, asked) || caps.grants.some((grant) => grant.profile === type && DAEMON_PROFILES.has(type) && matchesNetwork(grant, asked))

export function mayRun(caps: MonCaps, { prefix, permission }: CommandKind, asked: AccessContext = {}): boolean {
  const name = serviceOf(prefix)
  const open = effectiveGrants(caps, asked)
  for (const [spelled, args] of spellings(prefix, asked.args ?? {})) {
    if (open.some(({ command: own }) => own?.prefix === spelled && matchesRules(own.rules, args))) return true
  }
  const has = (letter: 'r' | 'w' | 'x'): boolean =>
    open.some(
      ({ rights: given, service: of }) => given?.[letter] === true && (of === undefined ? name !== 'config-key' || given.all : of === name),
    )
  return has('r') && (permission === 'r' || has('w')) && (name !== 'auth' || has('x'))
}

type Arguments = NonNullable<AccessContext['args']>
/** A command, and what grants that were written for Ceph call it. */
function spellings(prefix: string, args: Arguments): [prefix: string, args: Arguments][] {
  const all: [string, Arguments][] = [[prefix, args]]
  const op = /^osd blocklist (add|rm)$/.exec(prefix)?.[1]
  if (op) all.push(['osd blocklist', { ...args, blocklistop: op }], ['osd blacklist', { ...args, blacklistop: op }])
  if (prefix.startsWith('osd pool selfmanaged-snap ')) all.push(['osd pool op unmanaged-snap', { poolname: args['pool'] }])
  return all
}

/** Capabilities among a command's arguments are looked at one by one: caps_mon, caps_osd, ... */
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
  // Who may make keys of one kind makes none of another.
  return given.size === 0 || ![...rules.keys()].some((key) => key.startsWith('caps_'))
}
