// `sepiola rados`: the list of its commands, and alternatives for those of Ceph's `rados` that are not supported. The output matches that of
// `rados`. As there, flags may stand anywhere, and a command ignores the flags of the others, except for --dry-run.
import { flagRows } from '../common/declaration.ts'
import { UsageError } from '../common/io.ts'
import { allFlags, findAmongFlags, findCommand, namesOf, type RunnableTool } from '../common/tool.ts'
import { BENCH_COMMANDS } from './bench.ts'
import { SHARED_FLAGS } from './command.ts'
import { COORDINATION_COMMANDS } from './coordination.ts'
import { DUMP_COMMANDS } from './dump.ts'
import { INCONSISTENCY_COMMANDS } from './inconsistent.ts'
import { list } from './listings.ts'
import { OBJECT_COMMANDS } from './objects.ts'
import { POOL_COMMANDS } from './pools.ts'
import { SNAPSHOT_COMMANDS } from './snapshots.ts'
import { STRIPER_COMMANDS } from './striper.ts'

const NO_TIERS =
  "cache tiering is not supported; to put a pool on fast disks, use a CRUSH rule with a device class ('sepiola osd crush rule create-replicated')"

const striperTool = { name: 'rados --striper', commands: STRIPER_COMMANDS }

export const radosTool: RunnableTool = {
  name: 'rados',
  commands: [
    list,
    ...OBJECT_COMMANDS,
    ...COORDINATION_COMMANDS,
    ...SNAPSHOT_COMMANDS,
    ...DUMP_COMMANDS,
    ...BENCH_COMMANDS,
    ...POOL_COMMANDS,
    ...INCONSISTENCY_COMMANDS,
  ],
  instead: {
    mkpool: "use 'sepiola osd pool create POOL'",
    rmpool: "use 'sepiola osd pool rm POOL POOL --yes-i-really-really-mean-it'",
    chown: "pools have no owners; control access with 'sepiola auth caps'",
    'load-gen': "use 'sepiola rados -p POOL bench SECONDS write|seq|rand' to generate load",
    tmap: "tmap is not supported; use the omap commands, such as 'sepiola rados -p POOL listomapvals OBJ'",
    'tmap-to-omap': "tmap is not supported; use the omap commands, such as 'sepiola rados -p POOL listomapvals OBJ'",
    'cache-flush': NO_TIERS,
    'cache-try-flush': NO_TIERS,
    'cache-evict': NO_TIERS,
    'cache-flush-evict-all': NO_TIERS,
    'cache-try-flush-evict-all': NO_TIERS,
    'set-redirect': NO_TIERS,
    'set-chunk': NO_TIERS,
    'unset-manifest': NO_TIERS,
    'tier-promote': NO_TIERS,
    'tier-flush': NO_TIERS,
    'tier-evict': NO_TIERS,
  },
  notes: [{ title: 'The object commands also accept these options', rows: flagRows(SHARED_FLAGS) }],
  async run(argv, session) {
    const { command, args, given } = findAmongFlags(radosTool, argv)
    const isStriped = given.includes('striper') && 'hasPool' in command
    const selected = isStriped ? findCommand(striperTool, [command.name])?.command : command
    if (!selected)
      throw new UsageError(`rados --striper does not support '${command.name}'; it supports ${namesOf(striperTool).join(', ')}`)
    if (given.includes('dry-run') && !Object.hasOwn(selected.flags ?? {}, 'dry-run'))
      throw new UsageError(`--dry-run cannot be used with 'rados ${command.name}', only with import`)
    return selected.run(args, session, allFlags(radosTool))
  },
}
