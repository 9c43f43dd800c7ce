// `rados ls`: lists the objects of a pool, a namespace or a PG.

import { nameBytes } from '../../base/mod.ts'
import type { RadosIoCtx } from '../../librados/mod.ts'
import { HIDDEN_SWITCH } from '../common/declaration.ts'
import { UsageError } from '../common/io.ts'
import { json } from '../common/text.ts'
import { FILE, poolCommand } from './command.ts'

const PGID = /^(\d+)\.([0-9a-f]+)$/
/** Returns the listing range of a PG. */
function rangeOf(io: RadosIoCtx, pgid: string | undefined): { cursor?: string; end?: string } {
  if (pgid === undefined) return {}
  const found = PGID.exec(pgid)
  if (!found || Number(found[1]) !== io.poolId)
    throw new UsageError(`invalid PG '${pgid}': the PG IDs of pool ${io.poolName} begin with '${io.poolId}.'`)
  const { start, end } = io.listRangeOfPg(Number.parseInt(found[2] as string, 16))
  return { cursor: start, end }
}

export const list = poolCommand({
  name: 'ls',
  summary: 'Lists the objects in the namespace.',
  arguments: { '[FILE]': FILE },
  flags: {
    all: { help: 'list the objects of all namespaces' },
    pgid: { value: 'PG', help: 'list only the objects of this placement group, such as 3.1f' },
    default: HIDDEN_SWITCH,
  },
  poolOf({ flags }) {
    const id = PGID.exec(flags.pgid ?? '')?.[1]
    return flags.pool ?? (id && Number(id))
  },
  async run({ pool, args: [file], flags, io }) {
    const all = flags.all === true && flags.default !== true
    const objects = pool.list({ allNamespaces: all, signal: io.signal, ...rangeOf(pool, flags.pgid) })
    if (io.format !== 'plain') {
      const rows: object[] = []
      for await (const { oid, namespace, locatorKey } of objects)
        rows.push({ namespace, name: oid, ...(locatorKey === undefined ? {} : { locator: locatorKey }) })
      json(io, rows)
      return
    }
    const lines: string[] = []
    for await (const { oid, namespace, locatorKey } of objects) {
      const line = `${[...(all ? [namespace] : []), oid, ...(locatorKey === undefined ? [] : [locatorKey])].join('\t')}\n`
      if (file === undefined || file === '-') io.out(line)
      else lines.push(line)
    }
    if (file !== undefined && file !== '-') await io.writeFile(file, nameBytes(lines.join('')))
  },
})
