// What the parser of the `radosgw-admin` commands adds to their declarations: it accepts or refuses radosgw-admin's other flags, and checks
// numbers and contradictions.
import { SepiolaError, UsageError } from '../../base/mod.ts'
import { type CommandLine, type Flags, HIDDEN_SWITCH, HIDDEN_VALUE } from '../common/declaration.ts'
import { type AdminFlags, CONCURRENCY_RANGE, type Range } from './flags.ts'

export interface ParsedFlags {
  /** Returns a flag's value, or undefined if the flag was not given. */
  get(flag: string): string | undefined
  /** Returns the value of a required flag. */
  must(flag: string): string
  has(flag: string): boolean
  /** Returns all values of a repeatable flag. */
  all(flag: string): readonly string[]
  number(flag: string): number | undefined
  /** Returns the value of a flag that takes true or false. */
  bool(flag: string): boolean | undefined
  readonly words: readonly string[]
}

const NO_ZONES = "not supported; the cluster has a single zone named 'default'"
/** The message for each radosgw-admin flag that is not supported. */
const UNSUPPORTED: Readonly<Record<string, string>> = {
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
  'rgw-zonegroup': NO_ZONES,
  'rgw-zone': NO_ZONES,
}
/** Values of the unsupported flags that match the actual behaviour and are therefore accepted. */
const DEFAULT_VALUES: ReadonlySet<string> = new Set(['', 'default', 'default-placement', 'STANDARD', 'null', 'true'])

/** Flags that every command accepts for compatibility. Most of them request what is already the default behaviour. */
export const COMPATIBILITY_FLAGS: AdminFlags = {
  'gen-access-key': HIDDEN_SWITCH,
  'gen-secret': HIDDEN_SWITCH,
  'allow-unordered': HIDDEN_SWITCH,
  'reset-stats': HIDDEN_SWITCH,
  'purge-keys': HIDDEN_SWITCH,
  'pretty-format': HIDDEN_SWITCH,
  'yes-i-really-mean-it': HIDDEN_SWITCH,
  'bucket-id': HIDDEN_VALUE,
  'max-concurrent-ios': { ...HIDDEN_VALUE, range: CONCURRENCY_RANGE },
  secret: HIDDEN_VALUE,
  'key-type': HIDDEN_VALUE,
  system: HIDDEN_SWITCH,
  ...Object.fromEntries(Object.keys(UNSUPPORTED).map((name) => [name, HIDDEN_VALUE])),
}

/** Each pair of flags contradicts itself. */
const EXCLUSIVE = [
  ['admin', 'no-admin'],
  ['account-root', 'no-account-root'],
] as const

function integer(flag: string, text: string, [min, max]: Range): number {
  if (/^-?\d+$/.test(text) && Number(text) >= min && Number(text) <= max) return Number(text)
  throw new UsageError(`invalid value '${text}' for --${flag}: expected an integer from ${min} to ${max}`)
}

/** Joins a limit with a negative value, which would otherwise be read as another flag. */
const withNegatives = (args: readonly string[]): string[] =>
  args.flatMap((arg, at) => {
    const isLimit = (index: number): boolean => /^--max-[a-z-]+$/.test(args[index] ?? '') && /^-\d/.test(args[index + 1] ?? '')
    return isLimit(at - 1) ? [] : isLimit(at) ? `${arg}=${args[at + 1]}` : arg
  })

/** Rewrites the spellings that radosgw-admin accepts and `parseArgs` does not. */
export function withPlainFlags(argv: readonly string[]): string[] {
  // As in Ceph, --bucket_id is the same as --bucket-id.
  const plain = argv.map((arg) => arg.replace(/^--[\w-]+/, (flag) => flag.replaceAll('_', '-')))
  // `metadata get` accepts its key with or without the flag.
  return withNegatives(plain)
    .filter((arg) => arg !== '--metadata-key')
    .map((arg) => arg.replace(/^--metadata-key=/, ''))
}

/** @param own the flags that the command declares. @throws UsageError; SepiolaError EOPNOTSUPP. */
export function refuseUnsupported(own: Flags, { flags, usage }: CommandLine): void {
  for (const [flag, why] of Object.entries(UNSUPPORTED)) {
    const value = Object.hasOwn(own, flag) ? undefined : flags[flag]
    const isDefault = flag === 'tenant' ? value === '' : DEFAULT_VALUES.has(value as string)
    if (typeof value === 'string' && !isDefault) throw new SepiolaError('EOPNOTSUPP', `--${flag}: ${why}`)
  }
  const keyType = flags['key-type'] ?? 's3'
  if (keyType !== 's3' && keyType !== 'swift')
    throw new UsageError(`invalid value '${keyType}' for --key-type: expected s3 or swift; usage: ${usage}`)
  if (keyType === 'swift' && (!flags['subuser'] || flags['access-key'] !== undefined))
    throw new UsageError(`a Swift key requires --subuser and cannot be used with --access-key; usage: ${usage}`)
  if (flags['system'])
    throw new SepiolaError('EOPNOTSUPP', '--system: system users are not supported because the cluster has a single zone')
  if ((flags['ratelimit-scope'] ?? 'bucket') !== 'bucket')
    throw new SepiolaError('EOPNOTSUPP', '--ratelimit-scope: only buckets have rate limits')
}

/** @param own the flags that the command declares. @throws UsageError. */
export function readFlags(name: string, own: AdminFlags, { args, flags, usage }: CommandLine): ParsedFlags {
  if (flags['secret'] !== undefined) flags['secret-key'] ??= flags['secret']
  const isGiven = (flag: string): boolean => flags[flag] !== undefined && flags[flag] !== ''
  const get = (flag: string): string | undefined => (typeof flags[flag] === 'string' ? (flags[flag] as string) : undefined)
  // Only a command that creates or modifies a user takes both the user and an account.
  for (const [one, other] of [...EXCLUSIVE, ...(name.startsWith('user ') ? [] : [['uid', 'account-id'] as const])]) {
    if (isGiven(one) && isGiven(other)) throw new UsageError(`--${one} cannot be used with --${other}; usage: ${usage}`)
  }
  const numbers = new Map<string, number>()
  for (const [flag, { range, isBoolean }] of Object.entries({ ...COMPATIBILITY_FLAGS, ...own })) {
    const text = get(flag)
    if (range && text) numbers.set(flag, integer(flag, text, range))
    if (isBoolean && !/^(?:true|false|1|0)$/.test(text ?? 'true'))
      throw new UsageError(`invalid value '${text}' for --${flag}: expected true or false`)
  }
  return {
    get,
    must: (flag) => get(flag) as string,
    has: (flag) => flags[flag] === true,
    all: (flag) => (Array.isArray(flags[flag]) ? (flags[flag] as string[]) : []),
    number: (flag) => numbers.get(flag),
    bool: (flag) => (get(flag) === undefined ? undefined : /^(?:true|1)$/.test(get(flag) as string)),
    words: args,
  }
}
