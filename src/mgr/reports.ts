// Read-only commands that present what the monitors know: `osd status`, `service status`, `progress json`, `crash ls` and `device ls`.
import { ask } from '../base/commands/ask.ts'
import { bytesText, textTable } from '../mon/core/common/text.ts'
import type { Arguments } from './arguments.ts'
import type { reportRows } from './commands.ts'
import type { Context, Module } from './context.ts'
import { json, type Output, reworded } from './results.ts'

async function osdStatus({ monitor, osdRates }: Context, args: Arguments): Promise<string> {
  const bucket = args.optional('bucket')
  const [{ osds }, { nodes, stray }, metadata, wanted] = await Promise.all([
    ask(monitor.command, { prefix: 'osd dump' }),
    ask(monitor.command, { prefix: 'osd df' }),
    ask(monitor.command, { prefix: 'osd metadata' }),
    bucket && reworded(ask(monitor.command, { prefix: 'osd ls-tree', name: bucket }), 'ENOENT', `Bucket '${bucket}' not found`),
  ])
  const space = new Map([...nodes, ...stray].map((node) => [node.id, node]))
  const hosts = new Map(metadata.map(({ id, hostname }) => [id, hostname]))
  const rows = osds
    .filter(({ osd }) => !wanted || wanted.includes(osd))
    .map(({ osd: id, state }) => {
      const rates = osdRates(id)
      return {
        id,
        'host name': hosts.get(id) ?? '',
        // Ceph reports bytes under these names.
        'kb used': (space.get(id)?.kb_used ?? 0) * 1024,
        'kb available': (space.get(id)?.kb_avail ?? 0) * 1024,
        'write ops rate': Math.round(rates.writes),
        'write byte rate': Math.round(rates.writeBytes),
        'read ops rate': Math.round(rates.reads),
        'read byte rate': Math.round(rates.readBytes),
        state,
      }
    })
  if (args.format !== 'plain') return json({ OSDs: rows })
  const figures = ['USED', 'AVAIL', 'WR OPS', 'WR DATA', 'RD OPS', 'RD DATA'].map((head) => ({ head, align: 'right' as const }))
  return textTable(
    [{ head: 'ID', align: 'right' }, { head: 'HOST' }, ...figures, { head: 'STATE' }],
    rows.map((row) => [
      String(row.id),
      row['host name'],
      bytesText(row['kb used']),
      bytesText(row['kb available']),
      String(row['write ops rate']),
      bytesText(row['write byte rate']),
      String(row['read ops rate']),
      bytesText(row['read byte rate']),
      row.state.join(','),
    ]),
  )
}

const emptyList = (args: Arguments, why: string): Output => (args.format === 'plain' ? { outs: why } : '[]')
const noCrashes = (_context: Context, args: Arguments): Output =>
  emptyList(args, "crash reports are not collected; 'sepiola cluster ls' shows which daemons have exited, and why")

const reports: Record<keyof typeof reportRows, (context: Context, args: Arguments) => Output | Promise<Output>> = {
  'osd status': osdStatus,
  'service status': ({ serviceStatus }) => json(serviceStatus()),
  'progress json': async ({ monitor }) => json(await ask(monitor.command, { prefix: 'progress' })),
  'crash ls': noCrashes,
  'crash ls-new': noCrashes,
  'device ls': (_context, args) => emptyList(args, "OSDs do not identify physical devices; 'sepiola osd metadata' shows their disks"),
}

export const reportsModule = (context: Context): Module => ({
  isBusy: false,
  run: async ({ prefix, args }) => reports[prefix as keyof typeof reportRows](context, args),
})
