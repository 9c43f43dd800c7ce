// `sepiola rados ...`: finds the subcommand, opens its pool and runs it. The output matches that of `rados`.
import { parseFlags, wholeNumber } from '../common/globals.ts'
import { type CliIo, type Connect, UsageError } from '../common/io.ts'
import { sepiolaOnly } from '../common/sepiola-only.ts'
import { findCommand, unknownCommand, wrongArguments } from '../common/tool.ts'
import { benchCleanup, runBench } from './bench.ts'
import { coordinationVerbs } from './coordination.ts'
import { dumpVerbs } from './dump.ts'
import { type InconsistentVerb, inconsistentVerbs } from './inconsistent.ts'
import { listVerbs, PGID } from './listings.ts'
import { objectVerbs } from './objects.ts'
import { df, poolVerbs } from './pools.ts'
import { snapshotVerbs } from './snapshots.ts'
import { striperVerbs } from './striper.ts'
import { radosTool } from './usage.ts'
import type { Verb } from './verb.ts'

const radosUsage = "sepiola rados -p POOL COMMAND ...; 'sepiola help rados' lists the commands"

const flags = {
  pool: { type: 'string', short: 'p' },
  namespace: { type: 'string', short: 'N' },
  all: { type: 'boolean' },
  'block-size': { type: 'string', short: 'b' },
  concurrent: { type: 'string', short: 't' },
  'max-objects': { type: 'string' },
  'no-cleanup': { type: 'boolean' },
  prefix: { type: 'string' },
  snapid: { type: 'string' },
  snap: { type: 'string', short: 's' },
  pgid: { type: 'string' },
  default: { type: 'boolean' },
  offset: { type: 'string' },
  striper: { type: 'boolean' },
  'object-locator': { type: 'string' },
  'target-pool': { type: 'string' },
  'target-nspace': { type: 'string' },
  'target-locator': { type: 'string' },
  'force-full': { type: 'boolean' },
  'input-file': { type: 'string' },
  'dry-run': { type: 'boolean' },
  'no-overwrite': { type: 'boolean' },
  'yes-i-really-really-mean-it': { type: 'boolean' },
  'lock-type': { type: 'string' },
  'lock-cookie': { type: 'string' },
  'lock-tag': { type: 'string' },
  'lock-description': { type: 'string' },
  'lock-duration': { type: 'string' },
} as const

const verbs: Readonly<Record<string, Verb>> = {
  ...listVerbs,
  ...objectVerbs,
  ...coordinationVerbs,
  ...snapshotVerbs,
  ...dumpVerbs,
  ...poolVerbs,
}

export async function runRados(argv: readonly string[], cli: CliIo, connect: Connect): Promise<number> {
  const { values, positionals } = parseFlags(argv, flags, { min: 0, max: 1002, usage: radosUsage })
  const [verb = '', ...args] = positionals
  if (verb === 'lspools') {
    for (const { name } of (await connect()).listPools()) cli.out(`${name}\n`)
    return 0
  }
  if (Object.hasOwn(inconsistentVerbs, verb)) {
    const ownOnly = sepiolaOnly(connect, `rados ${verb}`, "use Ceph's 'rados' program instead")
    await (inconsistentVerbs[verb] as InconsistentVerb)(await (verb === 'list-inconsistent-pg' ? connect : ownOnly)(), args, cli)
    return 0
  }
  if (verb === 'df') {
    await df(await connect(), values.pool, cli)
    return 0
  }
  const table = values.striper ? striperVerbs : verbs
  const known = Object.hasOwn(table, verb) ? table[verb] : undefined
  if (values.striper && !known)
    throw new UsageError(`rados --striper does not support '${verb}'; it supports ${Object.keys(striperVerbs).join(', ')}`)
  if (!known && !['bench', 'cleanup'].includes(verb)) throw unknownCommand(radosTool, positionals)
  if (known && (args.length < known.args[0] || args.length > known.args[1])) {
    const found = findCommand(radosTool, positionals)
    if (!found) throw unknownCommand(radosTool, positionals)
    throw wrongArguments(radosTool, found.command, args.length < known.args[0] ? 'missing argument' : 'too many arguments')
  }
  const ofPg = verb === 'ls' ? PGID.exec(values.pgid ?? '')?.[1] : undefined
  const pool = Object.hasOwn(poolVerbs, verb) ? args[0] : (values.pool ?? (ofPg && Number(ofPg)))
  if (pool === undefined) throw new UsageError(`rados ${verb} requires -p POOL`)
  const bench =
    verb === 'bench'
      ? {
          seconds: wholeNumber('bench', args[0], 0, 1, 86_400),
          mode: args[1] ?? '',
          blockBytes: wholeNumber('-b', values['block-size'], 4 << 20, 1, 64 << 20),
          inFlight: wholeNumber('-t', values.concurrent, 16, 1, 4096),
          maxObjects: wholeNumber('--max-objects', values['max-objects'], 0, 0, 2 ** 32),
          cleanup: !values['no-cleanup'],
        }
      : undefined
  if (bench && bench.mode !== 'write' && bench.mode !== 'seq' && bench.mode !== 'rand')
    throw new UsageError('rados bench requires a mode: bench SECONDS write|seq|rand')
  const rados = await connect()
  if (values.snap !== undefined && values.snapid !== undefined) throw new UsageError('-s cannot be used with --snapid')
  const opened = await rados.openPool(pool, { namespace: values.namespace ?? '' })
  const snap =
    values.snap === undefined ? wholeNumber('--snapid', values.snapid, 0, 0, Number.MAX_SAFE_INTEGER) : opened.snapLookup(values.snap)
  const io = opened.withSnap(snap).withLocatorKey(values['object-locator'] ?? '')
  if (bench) return runBench(io, bench as Parameters<typeof runBench>[1], rados.env, cli)
  if (verb === 'cleanup') {
    cli.out(`Removed ${await benchCleanup(io, values.prefix)} objects\n`)
    return 0
  }
  await known?.run(io, args, cli, values)
  return 0
}
