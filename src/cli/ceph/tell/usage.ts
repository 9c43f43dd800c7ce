// Usage of the commands that daemons answer themselves (`ceph tell`, `ceph daemon`) and of those that PGs answer (`ceph pg PGID`), and advice for those
// that only Ceph's daemons have.
import {
  type CommandDescriptions,
  forceCommandDescriptions,
  mdsCommandDescriptions,
  monCommandDescriptions,
  osdCommandDescriptions,
  pgCommandDescriptions,
} from '../../../base/mod.ts'
import type { Tool } from '../../common/tool.ts'
import { unknownCommand, wrongArguments } from '../../common/tool.ts'

export const isForce = (word: string): boolean => Object.hasOwn(forceCommandDescriptions, word)

const words: Readonly<Record<string, string>> = {
  VAR: 'an option',
  VAL: 'its value',
  INJECTED_ARGS: 'options and values: --osd-max-backfills 3',
  LOGGER: 'one group: osd',
  COUNTER: 'one counter of it: op_w',
  'bench COUNT': 'how many bytes in all, 1073741824 by default',
  'bench SIZE': 'bytes of each write, 4194304 by default',
  'clear_shards_repaired COUNT': 'how many remain counted',
  POOL: "the pool's name",
  OBJNAME: "the object's name",
  NONCE: 'only operations of the client with this nonce: the number behind the slash of its address',
  ID: 'as the listing shows it',
  NUMBER: "the inode's number",
  PATH: 'where to begin: /',
  SCRUBOPS: 'recursive, repair, force, separated by commas',
  OFFSET: 'go on behind this object',
  MULCMD: 'revert or delete',
}

const shown = (arg: string): string => {
  const name = arg.replace(/[?*]$/, '').toUpperCase()
  return arg.endsWith('?') ? `[${name}]` : arg.endsWith('*') ? `${name}...` : name
}
const toolOf = (name: string, shapes: CommandDescriptions, instead: Readonly<Record<string, string>> = {}): Tool => ({
  name,
  usages: Object.fromEntries(
    Object.entries(shapes).map(([command, [args]]) => [
      command,
      ['sepiola', name, command, ...args.split(' ').filter(Boolean).map(shown)].join(' '),
    ]),
  ),
  does: Object.fromEntries(Object.entries(shapes).map(([command, [, does]]) => [command, does])),
  words,
  instead,
})

const noHeap = "its memory is V8's: 'ps' shows how much it has"
const forAllMds = "'sepiola config set mds OPTION VALUE' reaches all of them"
const mdsOps = "'sepiola tell mds.ID session ls' counts the requests of each client that are under way"
export const tellTools = {
  osd: toolOf('tell osd.N', osdCommandDescriptions, {
    heap: noHeap,
    dump_mempools: noHeap,
    cpu_profiler: 'start the daemon with NODE_OPTIONS=--cpu-prof',
    compact: 'the store compacts by itself',
    'cache drop': 'its caches are small, and bounded by options',
    flush_pg_stats: 'it reports within half a second by itself',
    scrub: "use 'sepiola pg scrub PGID' or 'sepiola osd scrub N'",
    deep_scrub: "use 'sepiola pg deep-scrub PGID' or 'sepiola osd deep-scrub N'",
    dump_watchers: "'sepiola rados -p POOL listwatchers OBJ' shows those of an object",
    dump_blocklist: "use 'sepiola osd blocklist ls'",
    log: 'its log is a file in the directory of the cluster',
    bluestore: "'sepiola objectstore' looks into a store",
    bluefs: "'sepiola objectstore' looks into a store",
    injectfull: "use 'sepiola cluster inject osd.N disk-full'",
    list_devices: "'sepiola osd metadata N' shows where it stores",
    smart: 'ask smartctl on its host',
  }),
  mon: toolOf('tell mon.X', monCommandDescriptions, { heap: noHeap, compact: 'the store compacts by itself' }),
  mds: toolOf('tell mds.ID', mdsCommandDescriptions, {
    heap: noHeap,
    config: forAllMds,
    injectargs: forAllMds,
    'cache drop': "'sepiola config set mds mds_cache_inodes_max N' bounds it",
    perf: "'sepiola tell mds.ID cache status' counts what it holds",
    ops: mdsOps,
    dump_ops_in_flight: mdsOps,
    dump_blocked_ops: mdsOps,
    dump_historic_ops: mdsOps,
    dirfrag: 'directories are split and merged by themselves: options mds_bal_split_size and mds_bal_merge_size',
  }),
  pg: toolOf('pg PGID', pgCommandDescriptions),
} as const

/**
 * The command that a daemon is sent: positional words in order, or NAME=VALUE.
 * @throws UsageError for words that are no command, SepiolaError EOPNOTSUPP for what only Ceph has.
 */
export function daemonCommandOf(
  of: keyof typeof tellTools,
  given: readonly string[],
): { prefix: string } & Record<string, string | string[]> {
  const tool = tellTools[of]
  const shapes = { osd: osdCommandDescriptions, mon: monCommandDescriptions, mds: mdsCommandDescriptions, pg: pgCommandDescriptions }[of]
  const prefix = Object.keys(shapes).find((shape) => shape === given.slice(0, shape.split(' ').length).join(' '))
  if (prefix === undefined) throw unknownCommand(tool, given)
  const args = (shapes[prefix] as readonly [string, string])[0].split(' ').filter(Boolean)
  const names = args.map((arg) => arg.replace(/[?*]$/, ''))
  const command: { prefix: string } & Record<string, string | string[]> = { prefix }
  let next = 0
  for (const word of given.slice(prefix.split(' ').length)) {
    const named = /^([a-z_]+)=(.*)$/s.exec(word)
    if (named && names.includes(named[1] as string)) {
      command[named[1] as string] = named[2] as string
      continue
    }
    const name = names[next]
    if (name === undefined) throw wrongArguments(tool, prefix, `unexpected argument '${word}'`)
    if (args[next]?.endsWith('*')) command[name] = [...((command[name] as string[] | undefined) ?? []), word]
    else {
      command[name] = word
      next++
    }
  }
  const missing = args.find((arg) => !arg.endsWith('?') && command[arg.replace('*', '')] === undefined)
  // What Ceph calls scrubops may be left out as well.
  if (missing !== undefined && of !== 'mds') throw wrongArguments(tool, prefix, `${missing.replace('*', '').toUpperCase()} is missing`)
  return command
}
