// Capabilities for the manager's commands, with Ceph's grammar (MgrCap). Grants are separated by commas or semicolons and are additive:
//   allow *|all|[r][w][x] [network CIDR]
//   allow service NAME *|all|[r][w][x] [network CIDR]
//   allow module NAME [with RULE ...] *|all|[r][w][x] [network CIDR]
//   allow command NAME [with RULE ...] [network CIDR]
//   [allow] profile NAME [RULE ...] [network CIDR]
// argument-rules.ts describes a RULE. Import this file directly: base/mod.ts does not export it.
import { type ArgumentRules, type CommandArguments, parseArgumentRules, satisfiesRules, startsArgumentRule } from './argument-rules.ts'
import { isInNetwork, type NetworkRange } from './network.ts'
import { parseNetworkClause, parseRwx, type Rwx, rwx } from './rwx.ts'
import { type CapParse, type CapReader, type CapReview, parseGrants, reviewCaps } from './words.ts'

interface MgrGrant {
  readonly rights: Rwx
  readonly service?: string
  readonly module?: string
  readonly command?: string
  readonly rules?: ArgumentRules
  readonly network?: NetworkRange | undefined
}

/** A request to run one of the manager's commands. */
export interface MgrAccess {
  readonly prefix: string
  readonly permission: 'r' | 'w' | 'rw'
  /** The module that has the command in Ceph, such as rbd_support or volumes. Undefined for a built-in command such as `pg dump`. */
  readonly module?: string | undefined
  readonly args?: CommandArguments
  /**
   * The values against which the rules of a module grant are checked, if they are not the command's arguments. rbd_support uses
   * `{ pool, namespace }`, with '' for "none". With 'any', the rules are skipped, and the caller must ask again for each scope that it uses.
   */
  readonly scope?: CommandArguments | 'any'
  /** The client's host. */
  readonly host?: string | undefined
}

const NO_RULES: ArgumentRules = new Map()
const profiles: Readonly<Record<string, readonly MgrGrant[]>> = {
  'read-only': [{ rights: rwx('r') }],
  'read-write': [{ rights: rwx('rw') }],
  crash: [{ rights: rwx('*'), command: 'crash post' }],
  rbd: [{ rights: rwx('rw'), module: 'rbd_support' }],
  'rbd-read-only': [{ rights: rwx('r'), module: 'rbd_support' }],
  // Ceph's daemons have these profiles, which allow no commands.
  osd: [],
  mds: [],
  rgw: [],
}

function parseProfile(reader: CapReader): readonly MgrGrant[] {
  const name = reader.value()
  const rules = startsArgumentRule(reader) ? parseArgumentRules(reader) : NO_RULES
  const keys = name.startsWith('rbd') ? ['pool', 'namespace'] : []
  const unknownKey = [...rules.keys()].find((key) => !keys.includes(key))
  const grants = Object.hasOwn(profiles, name) ? profiles[name] : undefined
  if (!grants) reader.refuse(`unrecognized profile '${name}'; the profiles are ${Object.keys(profiles).join(', ')}`)
  else if (unknownKey !== undefined) reader.refuse(`profile '${name}' does not recognize key '${unknownKey}'`)
  return unknownKey === undefined ? (grants ?? []).map((grant) => ({ ...grant, rules })) : []
}

function parseAllowance(reader: CapReader): MgrGrant {
  const kind = reader.key('service', 'module', 'command')
  if (!kind) return { rights: parseRwx(reader) }
  const name = reader.value()
  if (kind === 'service') return { service: name, rights: parseRwx(reader) }
  const rules = reader.key('with') ? parseArgumentRules(reader) : NO_RULES
  return kind === 'module' ? { module: name, rules, rights: parseRwx(reader) } : { command: name, rules, rights: rwx('*') }
}

function parseGrant(reader: CapReader): readonly MgrGrant[] {
  const allow = reader.key('allow') !== undefined
  const grants = reader.key('profile') ? parseProfile(reader) : allow ? [parseAllowance(reader)] : reader.fail()
  const network = parseNetworkClause(reader)
  return grants.map((grant) => ({ ...grant, network }))
}

const parse = (text: string): CapParse<readonly MgrGrant[]> => parseGrants(text, parseGrant)
export const reviewMgrCaps = (text: string): CapReview => reviewCaps('mgr', text, parse(text))

/** Parsed manager capabilities. An invalid or missing string grants nothing. */
export class MgrCaps {
  readonly #grants: readonly MgrGrant[]

  constructor(text: string | undefined) {
    const parsed = parse(text ?? '')
    this.#grants = 'grants' in parsed ? parsed.grants.flat() : []
  }

  allows(access: MgrAccess): boolean {
    const grants = this.#grants.filter((grant) => covers(grant, access))
    return (['r', 'w'] as const).every((letter) => !access.permission.includes(letter) || grants.some(({ rights }) => rights[letter]))
  }
}

/** As in Ceph, the commands of all modules form the service "py". A built-in command belongs to the service named by its first word. */
const serviceOf = ({ prefix, module }: MgrAccess): string | undefined => (module === undefined ? prefix.split(' ', 1)[0] : 'py')

function covers({ service, module, command, rules = NO_RULES, network }: MgrGrant, access: MgrAccess): boolean {
  const { args = {}, scope = args } = access
  if (network && !isInNetwork(access.host, network)) return false
  if (service !== undefined) return service === serviceOf(access)
  if (module !== undefined) return module === access.module && (scope === 'any' || satisfiesRules(rules, scope))
  return command === undefined || (command === access.prefix && satisfiesRules(rules, args))
}
