// Reads a command's flags as its usage has them, and what else radosgw-admin takes.
import { SepiolaError } from '../../base/mod.ts'
import { parseFlags, wholeNumber } from '../common/globals.ts'
import { wrongArguments } from '../common/tool.ts'
import { type Command, commandArgs, rgwTool } from './usage.ts'

export interface ParsedFlags {
  /** A flag's value; undefined when it was not given. */
  get(flag: string): string | undefined
  /** The value of a flag that the usage demands. */
  must(flag: string): string
  has(flag: string): boolean
  /** The values of a flag that may be given several times. */
  all(flag: string): readonly string[]
  number(flag: keyof typeof ranges): number | undefined
  readonly words: readonly string[]
}

/** Taken everywhere: what they ask for is so anyway. */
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

/** May be given several times. */
const repeatableFlags: ReadonlySet<string> = new Set(['condition'])

const ranges = { 'max-buckets': [0, 1_000_000], 'max-entries': [1, 1_000_000], 'max-concurrent-ios': [1, 1000] } as const

const noZones = 'there is one zone, default'
/** What radosgw-admin takes and this cannot do; by flag, why. An empty value asks for nothing. */
const unsupportedFlags: Readonly<Record<string, string>> = {
  tenant: 'users and buckets have no tenants',
  subuser: "only 'subuser' and 'key' take one",
  caps: "'sepiola caps add' gives them",
  'generate-key': "each user is made with a key; 'sepiola key rm' removes it",
  'op-mask': "a user may read, write and delete; 'sepiola user suspend' takes it all away",
  'temp-url-key': "a subuser sets it, by 'swift post -m Temp-URL-Key:KEY'",
  'account-id': 'users belong to no accounts',
  'object-version': 'this command is about an object as it is now',
  'placement-id': 'there is one placement target, default-placement',
  'default-placement': 'there is one placement target, default-placement',
  'storage-class': 'each upload names its own, and lifecycle rules change it',
  'rgw-realm': 'there are no realms',
  'rgw-zonegroup': noZones,
  'rgw-zone': noZones,
}
/** Values of them that say no more than what is so. */
const defaultValues: ReadonlySet<string> = new Set(['', 'default', 'default-placement', 'STANDARD', 'null', 'true'])

const FLAG = /--([a-z][\w-]*)(?: ([A-Z][A-Z-]*))?/g
const optional = /\[[^[\]]*\]/g
/** What is left of a usage without what is in brackets. */
function requiredPart(way: string): string {
  const rest = way.replace(optional, '')
  return rest === way ? rest : requiredPart(rest)
}
const flagsOf = (text: string): string[] => [...text.matchAll(FLAG)].map(([, name]) => name as string)

/** @throws UsageError; SepiolaError EOPNOTSUPP for what is not here. */
export function readFlags(name: Command, argv: readonly string[]): ParsedFlags {
  // As Ceph's programs: --bucket_id is --bucket-id.
  const plain = argv.map((arg) => arg.replace(/^--[\w-]+/, (flag) => flag.replaceAll('_', '-')))
  // `metadata get` takes its key with or without the flag.
  const args = plain.filter((arg) => arg !== '--metadata-key').map((arg) => arg.replace(/^--metadata-key=/, ''))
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
    if (typeof value === 'string' && !defaultValues.has(value)) throw new SepiolaError('EOPNOTSUPP', `--${flag}: ${why}`)
  }
  const keyType = values['key-type'] ?? 's3'
  if (keyType !== 's3' && keyType !== 'swift') throw wrongArguments(rgwTool, name, '--key-type is s3 or swift')
  if (keyType === 'swift' && (!values['subuser'] || values['access-key'] !== undefined))
    throw wrongArguments(rgwTool, name, 'a Swift key has a --subuser and no --access-key')
  if (values['system']) throw new SepiolaError('EOPNOTSUPP', '--system: there are no other zones whose gateways it would be for')
  if (values['secret'] !== undefined) values['secret-key'] ??= values['secret']
  const isGiven = (flag: string): boolean => values[flag] !== undefined && values[flag] !== ''
  const missing = ways.map((way) => flagsOf(requiredPart(way)).filter((flag) => !isGiven(flag)))
  const least = missing.sort((a, b) => a.length - b.length)[0] ?? []
  if (least.length > 0) throw wrongArguments(rgwTool, name, `--${least[0]} is needed`)
  const get = (flag: string): string | undefined => (typeof values[flag] === 'string' ? (values[flag] as string) : undefined)
  const numbers = new Map(
    Object.entries(ranges).flatMap(([flag, [from, to]]) =>
      isGiven(flag) ? [[flag, wholeNumber(`--${flag}`, get(flag), 0, from, to)]] : [],
    ),
  )
  return {
    get,
    must: (flag) => get(flag) as string,
    has: (flag) => values[flag] === true,
    all: (flag) => (Array.isArray(values[flag]) ? (values[flag] as string[]) : []),
    number: (flag) => numbers.get(flag),
    words: positionals,
  }
}
