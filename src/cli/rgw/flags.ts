// The flag parser of the `radosgw-admin` commands. It derives each command's flags from its usage, and also accepts radosgw-admin's other
// flags.
import { SepiolaError, UsageError } from '../../base/mod.ts'
import type { Description } from '../common/declaration.ts'
import { parseFlags } from '../common/globals.ts'
import { wrongArguments } from '../common/tool.ts'
import { type Command, commandArgs, rgwTool } from './usage.ts'

export interface ParsedFlags {
  /** Returns a flag's value, or undefined if the flag was not given. */
  get(flag: string): string | undefined
  /** Returns the value of a required flag. */
  must(flag: string): string
  has(flag: string): boolean
  /** Returns all values of a repeatable flag. */
  all(flag: string): readonly string[]
  number(flag: keyof typeof ranges): number | undefined
  /** Returns the value of a flag that takes true or false. */
  bool(flag: (typeof booleans)[number]): boolean | undefined
  readonly words: readonly string[]
}

/** Flags that every command accepts for compatibility. Most of them request what is already the default behaviour. */
const ignoredFlags = {
  'gen-access-key': { type: 'boolean' },
  'gen-secret': { type: 'boolean' },
  'allow-unordered': { type: 'boolean' },
  'reset-stats': { type: 'boolean' },
  'purge-keys': { type: 'boolean' },
  'pretty-format': { type: 'boolean' },
  'yes-i-really-mean-it': { type: 'boolean' },
  'bucket-id': { type: 'string' },
  'max-concurrent-ios': { type: 'string' },
  secret: { type: 'string' },
} as const

const repeatableFlags: ReadonlySet<string> = new Set(['condition'])

const LIMIT = [-1, 1_000_000] as const
const RATE = [0, Number.MAX_SAFE_INTEGER] as const
const ranges = {
  'max-buckets': LIMIT,
  'max-users': LIMIT,
  'max-roles': LIMIT,
  'max-groups': LIMIT,
  'max-access-keys': LIMIT,
  'max-objects': [-1, Number.MAX_SAFE_INTEGER],
  'max-read-ops': RATE,
  'max-write-ops': RATE,
  'max-list-ops': RATE,
  'max-delete-ops': RATE,
  'max-entries': [1, 1_000_000],
  'max-concurrent-ios': [1, 1000],
} as const
const booleans = ['generate-key', 'show-log-entries', 'show-log-sum'] as const

/** Each pair of flags contradicts itself. */
const exclusive = [
  ['admin', 'no-admin'],
  ['account-root', 'no-account-root'],
] as const

function integer(flag: string, text: string, [min, max]: readonly [number, number]): number {
  if (/^-?\d+$/.test(text) && Number(text) >= min && Number(text) <= max) return Number(text)
  throw new UsageError(`invalid value '${text}' for --${flag}: expected an integer from ${min} to ${max}`)
}

/** Joins a limit with a negative value, which would otherwise be read as another flag. */
const withNegatives = (args: readonly string[]): string[] =>
  args.flatMap((arg, at) => {
    const isLimit = (index: number): boolean => /^--max-[a-z-]+$/.test(args[index] ?? '') && /^-\d/.test(args[index + 1] ?? '')
    return isLimit(at - 1) ? [] : isLimit(at) ? `${arg}=${args[at + 1]}` : arg
  })

const noZones = "not supported; the cluster has a single zone named 'default'"
/** The message for each radosgw-admin flag that is not supported. */
const unsupportedFlags: Readonly<Record<string, string>> = {
  tenant: 'this flag applies only to commands that name a user, an account or a bucket',
  subuser: "this flag applies only to the 'subuser' and 'key' commands",
  caps: "use 'sepiola caps add' to grant capabilities",
  'generate-key': "use 'sepiola key create' and 'key rm' to change a user's keys",
  'op-mask': "use 'sepiola user modify' to set a user's operation mask",
  'temp-url-key': "set this key as a subuser with 'swift post -m Temp-URL-Key:KEY'",
  'account-id': 'this command does not apply to an account',
  'object-version': 'this command applies only to the current version of an object',
  'placement-id': 'the only placement target is default-placement',
  'default-placement': 'the only placement target is default-placement',
  'storage-class': 'set the storage class in each upload, or change it with lifecycle rules',
  'rgw-realm': 'realms are not supported',
  'rgw-zonegroup': noZones,
  'rgw-zone': noZones,
}
/** Values of the unsupported flags that match the actual behaviour and are therefore accepted. */
const defaultValues: ReadonlySet<string> = new Set(['', 'default', 'default-placement', 'STANDARD', 'null', 'true'])

const FLAG = /--([a-z][\w-]*)(?: ([A-Z][A-Z-]*))?/g
const optional = /\[[^[\]]*\]/g
/** Removes the optional, bracketed parts from a usage line. */
function requiredPart(way: string): string {
  const rest = way.replace(optional, '')
  return rest === way ? rest : requiredPart(rest)
}
const flagsOf = (text: string): string[] => [...text.matchAll(FLAG)].map(([, name]) => name as string)

/** @throws UsageError; SepiolaError EOPNOTSUPP for an unsupported flag. */
export function readFlags(name: Command, argv: readonly string[]): ParsedFlags {
  // As in Ceph, --bucket_id is the same as --bucket-id.
  const plain = argv.map((arg) => arg.replace(/^--[\w-]+/, (flag) => flag.replaceAll('_', '-')))
  // `metadata get` accepts its key with or without the flag.
  const args = withNegatives(plain)
    .filter((arg) => arg !== '--metadata-key')
    .map((arg) => arg.replace(/^--metadata-key=/, ''))
  const command = rgwTool.commands.find((one) => one.name === name) as Description
  const ways = commandArgs(name)
  const options: Record<string, { type: 'string' | 'boolean'; multiple?: boolean }> = {
    ...ignoredFlags,
    'key-type': { type: 'string' },
    system: { type: 'boolean' },
  }
  for (const flag of Object.keys(unsupportedFlags)) options[flag] = { type: 'string' }
  for (const [, flag, value] of ways.join(' ').matchAll(FLAG))
    options[flag as string] = { type: value ? 'string' : 'boolean', multiple: repeatableFlags.has(flag as string) }
  const places =
    ways
      .join(' ')
      .replace(FLAG, '')
      .match(/\[?[A-Z][A-Z-]+\]?/g) ?? []
  const usage = (rgwTool.usages[name] as string).replaceAll('\n', '\n  or: ')
  const min = places.filter((place) => !place.startsWith('[')).length
  const { values, positionals } = parseFlags(args, options, { min, max: places.length, usage })
  const known = new Set(ways.flatMap(flagsOf))
  for (const [flag, why] of Object.entries(unsupportedFlags)) {
    const value = known.has(flag) ? undefined : values[flag]
    const isDefault = flag === 'tenant' ? value === '' : defaultValues.has(value as string)
    if (typeof value === 'string' && !isDefault) throw new SepiolaError('EOPNOTSUPP', `--${flag}: ${why}`)
  }
  const keyType = values['key-type'] ?? 's3'
  if (keyType !== 's3' && keyType !== 'swift')
    throw wrongArguments(rgwTool, command, `invalid value '${keyType}' for --key-type: expected s3 or swift`)
  if (keyType === 'swift' && (!values['subuser'] || values['access-key'] !== undefined))
    throw wrongArguments(rgwTool, command, 'a Swift key requires --subuser and cannot be used with --access-key')
  if (values['system'])
    throw new SepiolaError('EOPNOTSUPP', '--system: system users are not supported because the cluster has a single zone')
  if ((values['ratelimit-scope'] ?? 'bucket') !== 'bucket')
    throw new SepiolaError('EOPNOTSUPP', '--ratelimit-scope: only buckets have rate limits')
  if (values['secret'] !== undefined) values['secret-key'] ??= values['secret']
  const isGiven = (flag: string): boolean => values[flag] !== undefined && values[flag] !== ''
  const missing = ways.map((way) => flagsOf(requiredPart(way)).filter((flag) => !isGiven(flag)))
  const least = missing.sort((a, b) => a.length - b.length)[0] ?? []
  if (least.length > 0) throw wrongArguments(rgwTool, command, `--${least[0]} is required`)
  const get = (flag: string): string | undefined => (typeof values[flag] === 'string' ? (values[flag] as string) : undefined)
  // Only a command that creates or modifies a user takes both the user and an account.
  for (const [one, other] of [...exclusive, ...(name.startsWith('user ') ? [] : [['uid', 'account-id'] as const])]) {
    if (isGiven(one) && isGiven(other)) throw wrongArguments(rgwTool, command, `--${one} cannot be used with --${other}`)
  }
  const numbers = new Map(
    Object.entries(ranges).flatMap(([flag, range]) => (isGiven(flag) ? [[flag, integer(flag, get(flag) as string, range)]] : [])),
  )
  const wrong = booleans.find((flag) => !/^(?:true|false|1|0)$/.test(get(flag) ?? 'true'))
  if (wrong) throw new UsageError(`invalid value '${get(wrong)}' for --${wrong}: expected true or false`)
  return {
    get,
    must: (flag) => get(flag) as string,
    has: (flag) => values[flag] === true,
    all: (flag) => (Array.isArray(values[flag]) ? (values[flag] as string[]) : []),
    number: (flag) => numbers.get(flag),
    bool: (flag) => (get(flag) === undefined ? undefined : /^(?:true|1)$/.test(get(flag) as string)),
    words: positionals,
  }
}
