// Command signatures for the `ceph` program. The monitors' command table only names the arguments, and this file adds Ceph's types.
import type { Signature } from '../../../ceph/mod.ts'

const typed = (type: string, ...names: string[]): [string, string][] => names.map((name) => [name, type])
/** Types by argument name. All other arguments are strings, which the commands validate. */
const TYPES = new Map([
  ...typed('Int', 'epoch', 'num', 'newmax', 'prior_version', 'pg_num', 'pgp_num', 'size', 'snapid', 'oload', 'max_osds'),
  ...typed('Int', 'pg_num_min', 'pg_num_max', 'target_size_bytes'),
  ...typed('Float', 'target_size_ratio', 'weight', 'ratio', 'expire', 'max_change'),
  ...typed('Bool', 'bulk', 'force', 'sticky', 'show_shadow', 'no_increasing', 'yes_i_really_mean_it'),
  ...typed('Poolname', 'pool', 'pool2', 'pools', 'poolstr', 'pool_name', 'srcpool', 'destpool'),
  ['object', 'Objectname'],
  ['pgid', 'Pgid'],
  ['uuid', 'UUID'],
  ['detail', 'detail'],
  ['autoscale_mode', 'on|off|warn'],
  ['pool_type', 'replicated|erasure'],
  ['output_method', 'plain|tree'],
  ['filter_by', 'class|name'],
  ['level', 'debug|info|sec|warn|error'],
])

const SURE = 'yes_i_really_mean_it?'
const VERY_SURE = ['yes_i_really_really_mean_it?:Bool', 'yes_i_really_really_mean_it_not_faking?:Bool']
/** Flags that a command reads but does not list in the table. `ceph` rejects a flag that is not described. */
const FLAGS: Readonly<Record<string, readonly string[]>> = {
  'config set': ['force?'],
  'fs flag set': [SURE],
  'fs set': [SURE],
  'osd destroy': ['force?'],
  'osd purge': ['force?'],
  'osd erasure-code-profile set': ['force?', SURE],
  'osd pool set': [SURE],
  'osd pool rm': VERY_SURE,
  'osd pool delete': VERY_SURE,
  'osd reweight-by-utilization': ['no_increasing?'],
  'osd test-reweight-by-utilization': ['no_increasing?'],
  'osd pool create': [SURE],
}
/** Arguments in the table that Ceph replaces with different arguments. */
const REPLACED: Readonly<Record<string, readonly string[]>> = {
  'sure?': [SURE],
  'size?': ['expected_num_objects?:Int', 'size?'],
  'pg_num_max?': ['pg_num_max?', 'bulk?'],
}

function withType(argument: string): string {
  const type = TYPES.get(argument.replace(/[?*]$/, ''))
  return type === undefined ? argument : `${argument}:${type}`
}

export function signatureOf({ prefix, description, permission, args }: Signature): Signature {
  const all = [...args.flatMap((argument) => REPLACED[argument] ?? argument), ...(FLAGS[prefix] ?? [])]
  // `ceph` uses the type to distinguish `mon add NAME ADDR` from `mon add disallowed_leader NAME`.
  const typeOf = (argument: string): string => (prefix === 'mon add' && argument === 'addr' ? 'addr:IPAddr' : withType(argument))
  return { prefix, description, permission, args: all.map(typeOf) }
}
