// The pool settings that Sepiola stores and reports, but does not act on. They tune features of Ceph that change no result of an operation.
import { refusedFor } from '../../../../base/causes.ts'
import type { Pool } from '../../../../maps/mod.ts'
import { invalid, parseBooleanArg, parseFloatArg, parseIntegerArg } from '../args.ts'
import { parseBytes } from './autoscale-options.ts'

interface StoredOption {
  /** A result of 0 removes the option. */
  parse(name: string, value: string): string | number
  /** What Sepiola does instead. */
  readonly instead: string
  /** The value that describes Sepiola's behaviour, and so needs no warning. */
  readonly actual?: string
}

const oneOf =
  (...choices: string[]): StoredOption['parse'] =>
  (name, value) => {
    if (value === 'unset') return 0
    if (!choices.includes(value)) throw invalid(`unrecognized ${name} '${value}': expected ${choices.join(', ')} or unset`)
    return value
  }
const integer =
  (max: number): StoredOption['parse'] =>
  (name, value) =>
    parseIntegerArg(name, value, { max })
const flag: StoredOption['parse'] = (_name, value) => Number(parseBooleanArg(value))

const UNCOMPRESSED = 'data is not compressed'
const CHECKSUMS = 'the store always uses its own checksums'
const PRIORITIES = 'all pools share one priority for this work'

const OPTIONS = new Map<string, StoredOption>([
  ['compression_mode', { parse: oneOf('none', 'passive', 'aggressive', 'force'), instead: UNCOMPRESSED, actual: 'none' }],
  ['compression_algorithm', { parse: oneOf('none', 'snappy', 'zlib', 'zstd', 'lz4'), instead: UNCOMPRESSED, actual: 'none' }],
  ['compression_required_ratio', { parse: (name, value) => parseFloatArg(name, value, { min: 0, max: 1 }), instead: UNCOMPRESSED }],
  ['compression_min_blob_size', { parse: parseBytes, instead: UNCOMPRESSED }],
  ['compression_max_blob_size', { parse: parseBytes, instead: UNCOMPRESSED }],
  ['csum_type', { parse: oneOf('none', 'crc32c', 'crc32c_16', 'crc32c_8', 'xxhash32', 'xxhash64'), instead: CHECKSUMS }],
  ['csum_min_block', { parse: parseBytes, instead: CHECKSUMS }],
  ['csum_max_block', { parse: parseBytes, instead: CHECKSUMS }],
  ['recovery_op_priority', { parse: integer(255), instead: PRIORITIES }],
  ['scrub_priority', { parse: integer(255), instead: PRIORITIES }],
  ['read_ratio', { parse: integer(100), instead: 'the balancer does not move primaries' }],
  ['fast_read', { parse: flag, instead: 'a read asks only the shards that it needs' }],
  ['allow_ec_optimizations', { parse: flag, instead: 'all erasure-coded pools use the same layout' }],
])
export const STORED_OPTIONS = [...OPTIONS.keys()]
const ERASURE_ONLY = ['fast_read', 'allow_ec_optimizations']

/** @param name One of STORED_OPTIONS. @throws SepiolaError EINVAL. */
export function withStoredOption(pool: Pick<Pool, 'options' | 'erasureProfile'>, name: string, value: string): Pool['options'] {
  if (ERASURE_ONLY.includes(name) && pool.erasureProfile === '') throw invalid(`${name} can be set only on an erasure-coded pool`)
  const { [name]: _former, ...others } = pool.options
  const parsed = OPTIONS.get(name)?.parse(name, value)
  return parsed ? { ...others, [name]: String(parsed) } : others
}

/** Returns the warning for a setting that was just changed, or '' if Sepiola behaves as the setting says. */
export function storedOptionWarning(options: Pool['options'] | undefined, name: string): string {
  const [option, value] = [OPTIONS.get(name), options?.[name]]
  if (!option || value === undefined || value === option.actual) return ''
  return `warning: ${name} is stored, but Sepiola does not act on it: ${option.instead}`
}

const OF_CACHE_TIERS = /^(?:hit_set_|cache_|target_max_|min_(?:read|write)_recency_for_promote$|use_gmt_hitset$)/
const OF_ERASURE_CODES = ['erasure_code_profile', 'allow_ec_overwrites', 'allow_ec_optimizations']

/** @throws SepiolaError EINVAL for a variable that only another kind of pool has. */
export function checkApplicable(pool: Pick<Pool, 'name' | 'erasureProfile'>, name: string): void {
  if (OF_CACHE_TIERS.test(name))
    throw refusedFor('inapplicable-variable', invalid(`variable '${name}' is not applicable: cache tiers are not supported`))
  if (OF_ERASURE_CODES.includes(name) && pool.erasureProfile === '')
    throw refusedFor('inapplicable-variable', invalid(`variable '${name}' is not applicable: pool '${pool.name}' is not erasure-coded`))
}
