// `ceph osd erasure-code-profile ...` and `osd crush rule create-erasure`. A profile defines how a pool splits objects into shards, and a
// rule places the shards.
import { refusedFor } from '../../../../base/causes.ts'
import type { Replies } from '../../../../base/commands/replies.ts'
import { SepiolaError } from '../../../../base/mod.ts'
import { addSimpleRule, CrushError, type OSDMap, type Pool, PoolType } from '../../../../maps/mod.ts'
import { answer, committed, listArg, textArg } from '../../common/command-output.ts'
import type { Command, MonContext } from '../../common/service.ts'
import type { PendingMap } from '../../osdmap/pending.ts'
import type { OsdMapService } from '../../osdmap/service.ts'
import { invalid, isSet, mapOf, missing, parseIntegerArg, text } from '../args.ts'

export const DEFAULT_PROFILE = 'default'
const CHUNKS_MAX = 32
const STRIPE_UNIT_BYTES = 4096
const STRIPE_UNIT_BYTES_MAX = 1 << 20
const PROFILES_MAX = 1000
const FAILURE_DOMAINS = ['osd', 'host', 'chassis', 'rack'] as const

export type Profile = Readonly<Record<string, string>>

/** The default values of a profile (Ceph's osd_pool_default_erasure_code_profile). */
const defaultsOf = (context: MonContext): Profile => ({
  k: '2',
  m: '2',
  plugin: 'jerasure',
  technique: 'reed_sol_van',
  'crush-root': 'default',
  'crush-failure-domain': FAILURE_DOMAINS[context.options.get('osd_crush_chooseleaf_type')] ?? 'host',
  'crush-device-class': '',
})
/** Returns all profiles by name. The default profile exists without being stored. */
export const profilesJson = (map: OSDMap, context: MonContext): Record<string, Profile> => ({
  [DEFAULT_PROFILE]: defaultsOf(context),
  ...Object.fromEntries(map.erasureProfiles),
})
const KEYS: ReadonlySet<string> = new Set([
  ...['k', 'm', 'plugin', 'technique', 'crush-root', 'crush-failure-domain', 'crush-device-class', 'stripe_unit', 'w', 'directory'],
  ...['jerasure-per-chunk-alignment', 'packetsize'],
])

/** @throws SepiolaError EINVAL for an unsupported profile. */
function checked(profile: Profile): Profile {
  for (const key of Object.keys(profile)) {
    if (key.startsWith('ruleset-'))
      throw invalid(`property '${key}' is no longer supported; try 'crush-${key.slice('ruleset-'.length)}' instead`)
    if (!KEYS.has(key)) throw invalid(`unknown erasure code profile property '${key}': expected one of ${[...KEYS].join(', ')}`)
  }
  const k = parseIntegerArg('k', profile['k'] ?? '', { min: 2, max: CHUNKS_MAX - 1 })
  const m = parseIntegerArg('m', profile['m'] ?? '', { min: 1, max: CHUNKS_MAX - 2 })
  if (k + m > CHUNKS_MAX) throw invalid(`k=${k} and m=${m} add up to ${k + m} chunks, but the limit is ${CHUNKS_MAX}`)
  const { plugin = '', technique = '', w = '8' } = profile
  // Both plugins produce identical chunks.
  if (plugin !== 'jerasure' && plugin !== 'isa') throw invalid(`erasure code plugin '${plugin}' is not supported: use jerasure or isa`)
  if (technique !== 'reed_sol_van') throw invalid(`technique '${technique}' is not supported: use reed_sol_van`)
  if (w !== '8') throw invalid(`w=${w} is not supported: use w=8`)
  stripeUnit(profile)
  return profile
}
function stripeUnit(profile: Profile): number {
  const found = /^(\d{1,9})([Kk]?)$/.exec(profile['stripe_unit'] ?? String(STRIPE_UNIT_BYTES))
  const bytes = found ? Number(found[1]) * (found[2] ? 1024 : 1) : 0
  if (bytes < 64 || bytes > STRIPE_UNIT_BYTES_MAX || bytes % 64 !== 0)
    throw invalid(`invalid stripe_unit '${profile['stripe_unit']}': expected a multiple of 64 from 64 to ${STRIPE_UNIT_BYTES_MAX}`)
  return bytes
}

/** @throws SepiolaError ENOENT. */
function profileOf(pending: PendingMap, name: string, context: MonContext): Profile {
  const found = pending.erasureProfile(name) ?? (name === DEFAULT_PROFILE ? defaultsOf(context) : undefined)
  if (!found) throw refusedFor('no-such-profile', missing(`unknown erasure code profile '${name}'`))
  return found
}

/** Returns the pool fields that are derived from a profile. */
export function erasureShape(
  pending: PendingMap,
  profileName: string,
  context: MonContext,
): Pick<Pool, 'type' | 'size' | 'minSize' | 'erasureProfile' | 'stripeWidth'> & { dataChunks: number; codingChunks: number } {
  const profile = profileOf(pending, profileName, context)
  const [k, m] = [Number(profile['k']), Number(profile['m'])]
  return {
    type: PoolType.erasure,
    size: k + m,
    minSize: k + Math.min(1, m - 1),
    erasureProfile: profileName,
    stripeWidth: k * stripeUnit(profile),
    dataChunks: k,
    codingChunks: m,
  }
}

/** Returns the id of the named rule, creating the rule if it does not exist. */
export function erasureRule(pending: PendingMap, name: string, profileName: string, context: MonContext): number {
  const known = pending.crush.ruleId(name)
  if (known !== undefined) {
    if (pending.crush.rules[known]?.type !== PoolType.erasure)
      throw invalid(`cannot use CRUSH rule '${name}' for an erasure-coded pool: it is a replicated rule`)
    return known
  }
  const profile = profileOf(pending, profileName, context)
  const rule = {
    name,
    root: profile['crush-root'] ?? 'default',
    failureDomain: profile['crush-failure-domain'] ?? 'host',
    deviceClass: profile['crush-device-class'] || undefined,
    mode: 'indep',
  } as const
  try {
    pending.editCrush((crush) => void addSimpleRule(crush, rule))
  } catch (error) {
    if (error instanceof CrushError) throw invalid(`cannot create a rule from profile '${profileName}': ${error.message}`)
    throw error
  }
  return pending.crush.ruleId(name) as number
}

export function erasureCommands(osdmap: OsdMapService): Command[] {
  const namesIn = (pending: PendingMap): string[] => [...new Set([DEFAULT_PROFILE, ...pending.erasureProfiles.keys()])].sort()
  return [
    {
      prefix: 'osd erasure-code-profile set',
      description:
        'create erasure code profile <name> with [<key[=value]> ...] pairs. Add a --force at the end to override an existing profile',
      args: ['name', 'profile*'],
      permission: 'rw',
      run(request, context) {
        mapOf(osdmap)
        const { pending } = osdmap
        const name = text(request, 'name')
        if (!/^[A-Za-z0-9_.-]{1,128}$/.test(name)) throw invalid(`invalid profile name '${name}': use letters, digits, '_', '-' and '.'`)
        const words = listArg(request, 'profile')
        const force = isSet(request, 'force') || words.includes('--force')
        const given = words
          .filter((word) => !word.startsWith('--'))
          .map((word): [string, string] => {
            const at = word.indexOf('=')
            return at < 0 ? [word, ''] : [word.slice(0, at), word.slice(at + 1)]
          })
        const profile = checked({ ...defaultsOf(context), ...Object.fromEntries(given) })
        const known = pending.erasureProfile(name)
        if (known && JSON.stringify(sorted(known)) === JSON.stringify(sorted(profile))) return committed('')
        if (known && !force)
          throw new SepiolaError(
            'EPERM',
            `will not override erasure code profile ${name} because the existing profile ${shown(known)} is different from the proposed profile ${shown(profile)}`,
          )
        if (pending.erasureProfiles.size >= PROFILES_MAX)
          throw invalid(
            `cannot add an erasure code profile: the limit of ${PROFILES_MAX} has been reached; remove one with 'osd erasure-code-profile rm'`,
          )
        pending.setErasureProfile(name, profile)
        return committed('')
      },
    },
    {
      prefix: 'osd erasure-code-profile get',
      description: 'get erasure code profile <name>',
      args: ['name'],
      permission: 'r',
      run(request, context) {
        mapOf(osdmap)
        const profile = sorted(profileOf(osdmap.pending, text(request, 'name'), context))
        return answer(request, profile, () =>
          Object.entries(profile)
            .map(([key, value]) => `${key}=${value}`)
            .join('\n'),
        )
      },
    },
    {
      prefix: 'osd erasure-code-profile ls',
      description: 'list all erasure code profiles',
      args: [],
      permission: 'r',
      run(request) {
        mapOf(osdmap)
        const names = namesIn(osdmap.pending)
        return answer(request, names satisfies Replies['osd erasure-code-profile ls'], names.join('\n'))
      },
    },
    {
      prefix: 'osd erasure-code-profile rm',
      description: 'remove erasure code profile <name>',
      args: ['name'],
      permission: 'rw',
      run(request) {
        mapOf(osdmap)
        const { pending } = osdmap
        const name = text(request, 'name')
        const users = pending.pools.filter(({ erasureProfile }) => erasureProfile === name)
        if (users.length > 0)
          throw new SepiolaError(
            'EBUSY',
            `${users.map((pool) => pool.name).join(', ')} pool(s) are using the erasure code profile '${name}'`,
          )
        if (!pending.erasureProfile(name)) return committed(`erasure-code-profile ${name} does not exist`)
        pending.setErasureProfile(name, undefined)
        return committed('')
      },
    },
    {
      prefix: 'osd crush rule create-erasure',
      description: 'create a CRUSH rule for erasure-coded pools from a profile (default: the profile named default)',
      args: ['name', 'profile?'],
      permission: 'rw',
      run(request, context) {
        mapOf(osdmap)
        const name = text(request, 'name')
        if (osdmap.pending.crush.ruleId(name) !== undefined) return committed(`rule ${name} already exists`)
        const id = erasureRule(osdmap.pending, name, textArg(request, 'profile') ?? DEFAULT_PROFILE, context)
        return committed(`created rule ${name} at ${id}`)
      },
    },
  ]
}

const sorted = (profile: Profile): Profile => Object.fromEntries(Object.entries(profile).sort(([a], [b]) => (a < b ? -1 : 1)))
const shown = (profile: Profile): string =>
  `{${Object.entries(sorted(profile))
    .map(([key, value]) => `${key}=${value}`)
    .join(',')}}`
