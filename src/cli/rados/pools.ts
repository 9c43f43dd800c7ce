import { forEachLimit } from '../../base/mod.ts'
import { isCode, type Rados, RadosError, type RadosIoCtx } from '../../librados/mod.ts'
import { type CliIo, UsageError } from '../common/io.ts'
import { bytesText, json } from '../common/text.ts'
import { OBJECTS_MAX, POOL, poolCommand, radosCommand } from './command.ts'

const CONCURRENCY = 16

/** Prints the usage of one pool or of all pools. The totals are always those of the cluster. */
async function df(rados: Rados, name: string | undefined, cli: CliIo): Promise<void> {
  const { pools: all, objects, totalBytes, usedBytes, availBytes } = await rados.stats()
  const pools = name === undefined ? all : all.filter((pool) => pool.name === name)
  if (name !== undefined && pools.length === 0) throw new RadosError('ENOENT', `pool '${name}' does not exist`)
  const kib = (bytes: number): number => Math.floor(bytes / 1024)
  if (cli.format !== 'plain') {
    const rows = pools.map((p) => ({
      name: p.name,
      id: p.id,
      size_bytes: p.usedBytes,
      size_kb: kib(p.usedBytes),
      num_objects: p.objects,
      num_object_copies: p.copies,
      num_objects_missing_on_primary: p.missingOnPrimary,
      num_objects_unfound: p.unfound,
      num_objects_degraded: p.degraded,
      read_ops: p.reads,
      read_bytes: p.readBytes,
      write_ops: p.writes,
      write_bytes: p.writeBytes,
    }))
    const total = { total_objects: objects, total_used: kib(usedBytes), total_avail: kib(availBytes), total_space: kib(totalBytes) }
    json(cli, { pools: rows, ...total })
    return
  }
  const heads = ['POOL_NAME', 'USED', 'OBJECTS', 'COPIES', 'MISSING_ON_PRIMARY', 'UNFOUND', 'DEGRADED', 'RD_OPS', 'RD', 'WR_OPS', 'WR']
  const rows = pools.map((p) => [
    p.name,
    bytesText(p.usedBytes),
    ...[p.objects, p.copies, p.missingOnPrimary, p.unfound, p.degraded, p.reads].map(String),
    bytesText(p.readBytes),
    String(p.writes),
    bytesText(p.writeBytes),
  ])
  const widths = heads.map((head, i) => Math.max(head.length, ...rows.map((row) => (row[i] as string).length)))
  for (const row of [heads, ...rows])
    cli.out(`${row.map((cell, i) => (i === 0 ? cell.padEnd(widths[i] as number) : cell.padStart(widths[i] as number))).join('  ')}\n`)
  cli.out(`\ntotal_objects    ${objects}\ntotal_used       ${bytesText(usedBytes)}\n`)
  cli.out(`total_avail      ${bytesText(availBytes)}\ntotal_space      ${bytesText(totalBytes)}\n`)
}

/** Copies the objects of all namespaces. The OSDs copy the data directly. */
async function copyPool(io: RadosIoCtx, from: string, to: string, cli: CliIo): Promise<void> {
  const source = (await io.client.openPool(from)) as RadosIoCtx
  const target = (await io.client.openPool(to)) as RadosIoCtx
  if (source.poolId === target.poolId) throw new UsageError('rados cppool: the source and the target are the same pool')
  let copied = 0
  const place = (at: RadosIoCtx, namespace: string, key = ''): RadosIoCtx => at.withNamespace(namespace).withLocatorKey(key)
  await forEachLimit(source.list({ allNamespaces: true, signal: cli.signal }), CONCURRENCY, async ({ oid, namespace, locatorKey }) => {
    await place(target, namespace, locatorKey).copyFrom(oid, place(source, namespace, locatorKey), oid)
    cli.out(`${from}:${oid} => ${to}:${oid}\n`)
    copied++
  })
  cli.err(`copied ${copied} objects`)
}

async function purge(io: RadosIoCtx, pool: string, cli: CliIo): Promise<void> {
  const target = ((await io.client.openPool(pool)) as RadosIoCtx).withFullTry()
  await forEachLimit(target.list({ allNamespaces: true, signal: cli.signal }), CONCURRENCY, async ({ oid, namespace, locatorKey = '' }) => {
    await target
      .withNamespace(namespace)
      .withLocatorKey(locatorKey)
      .remove(oid)
      .catch((error) => {
        if (!isCode(error, 'ENOENT')) throw error
      })
  })
  cli.out(`successfully purged pool ${pool}\n`)
}

export const POOL_COMMANDS = [
  radosCommand({
    name: 'lspools',
    summary: 'Lists the pools.',
    maxArguments: OBJECTS_MAX,
    async run({ io, connect }) {
      for (const { name } of (await connect()).listPools()) io.out(`${name}\n`)
    },
  }),
  radosCommand({
    name: 'df',
    summary: 'Shows the space usage and I/O statistics of each pool.',
    maxArguments: OBJECTS_MAX,
    run: async ({ flags, io, connect }) => df(await connect(), flags.pool, io),
  }),
  poolCommand({
    name: 'cppool',
    summary: 'Copies all objects from the first pool to the second. The OSDs transfer the data directly.',
    arguments: { POOL: 'the pool to copy from', 'TARGET-POOL': 'the pool to copy to' },
    prefix: 'sepiola rados',
    poolOf: ({ args }) => args[0],
    run: ({ pool, args: [from = '', to = ''], io }) => copyPool(pool, from, to, io),
  }),
  poolCommand({
    name: 'purge',
    summary: 'Removes all objects from a pool.',
    arguments: { POOL },
    prefix: 'sepiola rados',
    poolOf: ({ args }) => args[0],
    flags: { 'yes-i-really-really-mean-it': { isRequired: true, help: 'confirm that the objects will be deleted permanently' } },
    check({ args: [pool], flags }) {
      if (!flags['yes-i-really-really-mean-it'])
        throw new UsageError(
          `WARNING: this will PERMANENTLY DESTROY all objects in pool ${pool}. To confirm, repeat the command with --yes-i-really-really-mean-it`,
        )
    },
    run: ({ pool, args: [name = ''], io }) => purge(pool, name, io),
  }),
]
