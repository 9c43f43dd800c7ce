// `rados ls`: lists the objects of a pool, a namespace or a PG.

import { nameBytes } from '../../base/mod.ts'
import type { RadosIoCtx } from '../../librados/mod.ts'
import { type CliIo, UsageError } from '../common/io.ts'
import { json } from '../common/text.ts'
import type { Args, Flags, Verb } from './verb.ts'

export const PGID = /^(\d+)\.([0-9a-f]+)$/
/** Returns the listing range of a PG. */
function rangeOf(io: RadosIoCtx, pgid: Flags[string]): { cursor?: string; end?: string } {
  if (pgid === undefined) return {}
  const found = PGID.exec(String(pgid))
  if (!found || Number(found[1]) !== io.poolId)
    throw new UsageError(`invalid PG '${pgid}': the PG IDs of pool ${io.poolName} begin with '${io.poolId}.'`)
  const { start, end } = io.listRangeOfPg(Number.parseInt(found[2] as string, 16))
  return { cursor: start, end }
}

async function list(io: RadosIoCtx, [file]: Args, cli: CliIo, flags: Flags): Promise<void> {
  const all = flags['all'] === true && flags['default'] !== true
  const objects = io.list({ allNamespaces: all, signal: cli.signal, ...rangeOf(io, flags['pgid']) })
  if (cli.format !== 'plain') {
    const rows: object[] = []
    for await (const { oid, namespace, locatorKey } of objects)
      rows.push({ namespace, name: oid, ...(locatorKey === undefined ? {} : { locator: locatorKey }) })
    json(cli, rows)
    return
  }
  const lines: string[] = []
  for await (const { oid, namespace, locatorKey } of objects) {
    const line = `${[...(all ? [namespace] : []), oid, ...(locatorKey === undefined ? [] : [locatorKey])].join('\t')}\n`
    if (file === undefined || file === '-') cli.out(line)
    else lines.push(line)
  }
  if (file !== undefined && file !== '-') await cli.writeFile(file, nameBytes(lines.join('')))
}

export const listVerbs: Readonly<Record<string, Verb>> = { ls: { args: [0, 1], run: list } }
