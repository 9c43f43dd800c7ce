// `sepiola cluster open`: opens a running server to other machines, and prints the command that joins one.
import { checkHostText } from '../../../cluster/config/addresses.ts'
import { portsOf } from '../../../cluster/config/ports.ts'
import { openSession, ownCaller } from '../../../cluster/machines/session.ts'
import { readLayout } from '../../../cluster/mod.ts'
import { callServer } from '../../../cluster/server/remote.ts'
import { SepiolaError } from '../../base/mod.ts'
import { askMonitors } from '../../datadir/keys.ts'
import { parseFlags } from '../common/globals.ts'
import type { CliIo } from '../common/io.ts'
import type { JoinToken } from '../lifecycle/machines.ts'
import { invitationLines } from '../lifecycle/ready.ts'
import { asUsage, machineFlags, machineOptions, toggleFlag } from '../lifecycle/up.ts'
import { clusterTool } from './usage.ts'

const QUORUM_MS = 30_000
const flags = { 'port-base': machineFlags['port-base'], 'no-tls': machineFlags['no-tls'] }

export async function runOpen(argv: readonly string[], dir: string, io: CliIo): Promise<number> {
  const { values, positionals } = parseFlags(argv, flags, { min: 1, max: 1, usage: clusterTool.usages['open'] as string })
  const host = positionals[0] as string
  await asUsage(() => checkHostText(host))
  const opening = callServer(dir, 'open', { host, portBase: machineOptions(values, 1).portBase, tls: toggleFlag(values, 'tls') })
  if (!opening)
    throw new SepiolaError('ESHUTDOWN', `no server is running in ${dir}: start 'sepiola server' or 'sepiola up' with --host ${host}`)
  await opening
  const layout = readLayout(dir)
  await using session = await openSession(layout.monHosts, ownCaller(dir, layout), QUORUM_MS, io.signal)
  const { token, expires } = await askMonitors<JoinToken>(session.command, { prefix: 'machine token create' })
  const join = { token, expires }
  const ports = portsOf({ ...layout, rgws: [] }).join(', ')
  io.err(`the server's daemons listen on ${host} (ports ${ports}), ${layout.tls ? 'with' : 'without'} TLS; its S3 endpoint is unchanged`)
  if (layout.s3.secretAccessKey === 'minioadmin')
    io.err("warning: other machines' gateways will accept the default root password: set MINIO_ROOT_PASSWORD before they join")
  io.out(io.format === 'plain' ? invitationLines(join).join('\n') : `${JSON.stringify({ mon_hosts: layout.monHosts, join })}\n`)
  return 0
}
