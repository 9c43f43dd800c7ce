// Argument rewriting for Ceph clients, for commands whose names or arguments differ between Ceph and Sepiola.
import type { CommandArguments } from '../../../ceph/mod.ts'

type Rewrite = (args: CommandArguments) => CommandArguments

/** Maps alias prefixes to the prefixes that the monitors use. */
export const ALIASES: Readonly<Record<string, string>> = {
  'osd blacklist': 'osd blocklist',
  'osd crush rule list': 'osd crush rule ls',
  'config-key list': 'config-key ls',
}

const forced: Rewrite = (args) => (args['force'] === true ? { ...args, yes_i_really_mean_it: true } : args)
const notFaking: Rewrite = (args) => ({ yes_i_really_really_mean_it: args['yes_i_really_really_mean_it_not_faking'], ...args })
const pgsOfOsd: Rewrite = ({ osd, pool, states, ...rest }) => ({ id: osd, args: [pool ?? [], states ?? []].flat(), ...rest })
/** librbd prefixes an address with its type. */
const plainAddress: Rewrite = (args) =>
  typeof args['addr'] === 'string' ? { ...args, addr: args['addr'].replace(/^(v1|v2|any):/, '') } : args
const inPlain: Rewrite = (args) => ({ ...args, format: 'plain' })
/** Ceph takes each weight as a string that holds a multiple of 1/65536. */
const fractionalWeights: Rewrite = (args) => ({
  ...args,
  weights: String(args['weights']).replaceAll(/: {0,9}"(\d{1,9})"/g, (_, units: string) => `:${Number(units) / 0x10000}`),
})

const REWRITES = new Map<string, Rewrite>([
  [
    'osd blocklist',
    ({ prefix, range, blacklistop, blocklistop = blacklistop, ...rest }) =>
      plainAddress({ ...rest, prefix: [prefix, range && 'range', blocklistop].filter((word) => typeof word === 'string').join(' ') }),
  ],
  ['osd blocklist add', plainAddress],
  ['osd blocklist rm', plainAddress],
  ['osd crush tree', ({ shadow, ...rest }) => ({ show_shadow: shadow, ...rest })],
  ['osd destroy', forced],
  ['osd purge', forced],
  ['osd pool rm', notFaking],
  ['osd pool delete', notFaking],
  // In Ceph, a filter without filter_by is the name of a bucket or an OSD.
  ['osd df', (args) => (args['filter'] === undefined ? args : { filter_by: 'name', ...args })],
  [
    'osd pool create',
    // 0 and '' select the default.
    (args) => ({
      ...(args['pool_type'] === 'erasure' && { erasure_code_profile: 'default' }),
      ...without(args, (value) => value === 0 || value === ''),
    }),
  ],
  ['osd pool set', (args) => (typeof args['var'] === 'string' ? { ...args, var: args['var'].replace(/^(pgp?_num)_actual$/, '$1') } : args)],
  ['fs volume rm', ({ 'yes-i-really-mean-it': sure, ...rest }) => ({ sure, ...rest })],
  ['osd reweightn', fractionalWeights],
  // Ceph prints these in the plain format, whatever format is asked for.
  ['balancer eval', inPlain],
  ['balancer eval-verbose', inPlain],
  ['osd pool application get', (args) => (args['key'] === undefined ? args : inPlain(args))],
  ['pg ls-by-osd', pgsOfOsd],
  ['pg ls-by-primary', pgsOfOsd],
])

const without = (args: CommandArguments, isLeftOut: (value: unknown, name: string) => boolean): CommandArguments =>
  Object.fromEntries(Object.entries(args).filter(([name, value]) => !isLeftOut(value, name))) as CommandArguments

export function ownArguments(given: CommandArguments): CommandArguments {
  const [alias, meant] = Object.entries(ALIASES).find(([words]) => given.prefix.startsWith(words)) ?? ['', '']
  const prefix = meant + given.prefix.slice(alias.length)
  // A false flag is treated as absent.
  const args = without({ ...given, prefix }, (value, name) => value === false && name !== 'val' && name !== 'value')
  return REWRITES.get(prefix)?.(args) ?? args
}
