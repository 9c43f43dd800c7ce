// SeaweedFS: master, volume server, filer and S3 gateway in one process, with one replica, without telemetry, and with syncing enabled.
import { once } from 'node:events'
import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { unusedPort } from '../../support/ports.ts'
import { hasProgram, type S3Keys, spawn } from '../../support/program.ts'
import { putProbe } from '../works/s3-requests.ts'
import type { Contender, Server } from './side.ts'
import { findProgram, HOST, SingleServer, versionOf } from './single-server.ts'

const SERVICES = ['master', 'volume', 'filer', 's3'] as const

type Ports = Record<(typeof SERVICES)[number], { readonly http: number; readonly grpc: number }>

function serverArguments(dir: string, ports: Ports): string[] {
  return [
    '-logtostderr',
    'server',
    `-dir=${dir}`,
    `-ip=${HOST}`,
    `-ip.bind=${HOST}`,
    '-master.telemetry=false',
    '-master.peers=none',
    '-master.defaultReplication=000',
    // A bucket allocates seven volumes together, and so do the filer's own logs.
    '-volume.max=64',
    '-filer',
    '-s3',
    `-s3.config=${join(dir, 's3.json')}`,
    '-s3.port.iceberg=0',
    `-filer.localSocket=${join(dir, 'filer.sock')}`,
    `-s3.localSocket=${join(dir, 's3.sock')}`,
    ...SERVICES.flatMap((name) => [`-${name}.port=${ports[name].http}`, `-${name}.port.grpc=${ports[name].grpc}`]),
  ]
}

/** Watches one PUT with strace, for the S3 gateway of 4.18 ignores the setting `fsync`, which its filer obeys. */
async function whatIsSynced(pid: number, s3: S3Keys): Promise<string> {
  const unknown = 'Without strace, the benchmark cannot check that it does.'
  if (!(await hasProgram('strace'))) return unknown
  const calls = 'trace=fsync,fdatasync,msync,sync_file_range'
  const strace = spawn('strace', ['-f', '-y', '-e', calls, '-p', String(pid)], { stdio: ['ignore', 'ignore', 'pipe'] })
  let seen = ''
  strace.stderr.on('data', (text) => {
    seen += text
  })
  const closed = once(strace, 'close')
  try {
    await Promise.race([once(strace.stderr, 'data'), closed])
    if (!seen.includes('attached')) return unknown
    await putProbe(s3)
  } finally {
    strace.kill('SIGINT')
    await closed
  }
  const files = new Set([...seen.matchAll(/\(\d+<[^>]*(\.dat|\.idx|\.log)>/g)].map(([, kind]) => kind))
  return files.size > 0
    ? `For a PUT it syncs its ${[...files].join(' and ')} (.dat holds the data, .idx its place, and .log its name).`
    : 'strace shows that it does not sync during a PUT.'
}

export function seaweedfs(): Contender<Server> {
  const weed = findProgram('seaweedfs', 'weed')
  /** Of the server that was started last. */
  let latest: { server: SingleServer; ports: Ports }
  const launch = async (server: SingleServer): Promise<void> => {
    const ports = {} as Ports
    for (const name of SERVICES) {
      ports[name] = { http: name === 's3' ? Number(new URL(server.s3.endpoint).port) : await unusedPort(), grpc: await unusedPort() }
      // No option moves these.
      server.strayFiles.push(`/tmp/seaweedfs-${name}-grpc-${ports[name].grpc}.sock`)
    }
    const credentials = [{ accessKey: server.s3.accessKeyId, secretKey: server.s3.secretAccessKey }]
    const identity = { name: 'bench', credentials, actions: ['Admin', 'Read', 'Write', 'List'] }
    writeFileSync(join(server.dir, 's3.json'), JSON.stringify({ identities: [identity] }))
    server.spawn(weed, serverArguments(server.dir, ports))
    latest = { server, ports }
  }
  return {
    name: 'seaweedfs',
    start: () => SingleServer.start('seaweedfs', launch),
    async prepare() {
      const { server, ports } = latest
      const at = (name: 'master' | 'filer'): string => `-${name}=${HOST}:${ports[name].http}.${ports[name].grpc}`
      const command = 'fs.configure -locationPrefix=/buckets/ -fsync -apply\n'
      const output = await server.admin(weed, ['-logtostderr', 'shell', at('master'), at('filer')], command)
      if (!/"fsync":\s*true/.test(output)) throw new Error(`SeaweedFS did not accept the setting fsync: ${output}`)
      return `SeaweedFS ${versionOf(weed, 'version', /\d+\.\d+/)} is configured to sync. ${await whatIsSynced(server.pid, server.s3)}`
    },
  }
}
