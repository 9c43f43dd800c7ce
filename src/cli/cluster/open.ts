// `sepiola cluster open`: opens a running server to other machines, and prints the command that joins one.
import { requestOpen } from '../../../cluster/server/remote.ts'
import { parseFlags } from '../common/globals.ts'
import type { CliIo } from '../common/io.ts'
import { invitationLines } from '../lifecycle/ready.ts'
import { checkUsage } from '../lifecycle/up.ts'
import { flagOptions, toggleFlag } from '../settings/read.ts'
import { clusterTool } from './usage.ts'

const flags = { 'port-base': { type: 'string' }, 'no-tls': { type: 'boolean' } } as const

export async function runOpen(argv: readonly string[], dir: string, io: CliIo): Promise<number> {
  const { values, positionals } = parseFlags(argv, flags, { min: 1, max: 1, usage: clusterTool.usages['open'] as string })
  const host = positionals[0] as string
  await checkUsage({ host, machine: true })
  const request = { host, portBase: flagOptions('server', values).portBase, tls: toggleFlag(values, 'tls') }
  const { layout, ports, join } = await requestOpen(dir, request, io.signal)
  io.err(
    `the server's daemons listen on ${host} (ports ${ports.join(', ')}), ${layout.tls ? 'with' : 'without'} TLS; its S3 endpoint is unchanged`,
  )
  if (layout.s3.secretAccessKey === 'minioadmin')
    io.err("warning: other machines' gateways will accept the default root password: set MINIO_ROOT_PASSWORD before they join")
  io.out(io.format === 'plain' ? invitationLines(join).join('\n') : `${JSON.stringify({ mon_hosts: layout.monHosts, join })}\n`)
  return 0
}
