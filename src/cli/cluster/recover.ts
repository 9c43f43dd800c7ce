// `sepiola cluster recover-monitor` and `fetch-admin-key`: the commands for a cluster that has lost machines.
import { fetchAdminKey } from '../../../cluster/machines/monitor-key.ts'
import { recoverMonitor } from '../../../cluster/machines/recover-monitor.ts'
import { endAbandoned, type Runner, readLayout } from '../../../cluster/mod.ts'
import { parseFlags, wholeNumber } from '../common/globals.ts'
import type { CliIo } from '../common/io.ts'
import { progressLine } from '../lifecycle/up.ts'
import { clusterTool } from './usage.ts'

const flags = { 'yes-i-really-mean-it': { type: 'boolean' }, 'lost-osds': { type: 'string' }, wait: { type: 'string' } } as const

/** @param known checks a daemon's name. */
export async function runRecoverMonitor(
  argv: readonly string[],
  dir: string,
  io: CliIo,
  runner: Runner,
  known: (text: string) => string,
): Promise<number> {
  const { values, positionals } = parseFlags(argv, flags, { min: 1, max: 1, usage: clusterTool.usages['recover-monitor'] as string })
  const lostOsds = (values['lost-osds']?.split(',') ?? []).map((id) =>
    wholeNumber('--lost-osds', id.replace(/^osd\./, ''), 0, 0, 1_000_000),
  )
  const waitMs = wholeNumber('--wait', values.wait, 30, 1, 3600) * 1000
  const monitor = known(positionals[0] as string)
  const progress = progressLine(io)
  await endAbandoned(dir, readLayout(dir))
  const request = { monitor, isConfirmed: values['yes-i-really-mean-it'] === true, lostOsds, waitMs, signal: io.signal }
  await recoverMonitor(dir, runner, { ...request, onProgress: progress.show, onWarning: io.err }).finally(progress.clear)
  if (io.format !== 'plain') io.out(`${JSON.stringify({ id: monitor })}\n`)
  io.err(`recovered the cluster; ${monitor} is now its only monitor, so add two more`)
  return 0
}

export async function runFetchAdminKey(argv: readonly string[], dir: string, io: CliIo): Promise<number> {
  parseFlags(argv, {}, { min: 0, max: 0, usage: 'sepiola cluster fetch-admin-key' })
  const keyring = await fetchAdminKey(dir)
  if (io.format !== 'plain') io.out(`${JSON.stringify({ keyring })}\n`)
  io.err(`wrote the key of client.admin to ${keyring}`)
  return 0
}
