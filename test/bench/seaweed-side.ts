// The SeaweedFS side of a comparison: master, volume server, filer and S3 gateway in one process, with one replica, on loopback, without
// telemetry.
import { randomBytes } from 'node:crypto'
import { once } from 'node:events'
import { closeSync, mkdtempSync, openSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { freePorts } from '../../cluster/config/ports.ts'
import { exited, hasProgram, run, type S3Keys, spawn } from '../support/program.ts'
import { sleep } from './cpu.ts'
import { putProbe } from './s3.ts'
import type { Server } from './side.ts'

const HOST = '127.0.0.1'
const SERVICES = ['master', 'volume', 'filer', 's3'] as const
const START_MS_MAX = 60_000

type Ports = Record<(typeof SERVICES)[number], { readonly http: number; readonly grpc: number }>

export interface Seaweed extends Server {
  /** Resolves when it takes objects. @returns a sentence on what a PUT syncs. */
  ready(): Promise<string>
}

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
  const unknown = 'whether it does cannot be seen without strace'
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
    ? `for a PUT it syncs its ${[...files].join(' and ')} (.dat holds the data, .idx its place, .log its name)`
    : 'for a PUT it syncs nothing all the same, and acknowledges what it has in memory'
}

/** `weed` is the program. The caller must call `end`, even if `ready` fails. */
export async function startSeaweed(weed: string): Promise<Seaweed> {
  const version = await run(weed, ['version'])
  if (version.code !== 0) throw new Error(`${weed} does not run: name SeaweedFS's program with --peer-program`)
  const free = await freePorts(HOST, 2 * SERVICES.length)
  const ports = Object.fromEntries(SERVICES.map((name, i) => [name, { http: free[2 * i], grpc: free[2 * i + 1] }])) as Ports
  const dir = mkdtempSync(join(tmpdir(), 'sepiola-seaweed-'))
  const [accessKey, secretKey] = ['bench', randomBytes(16).toString('hex')]
  const s3 = { endpoint: `http://${HOST}:${ports.s3.http}`, region: 'us-east-1', accessKeyId: accessKey, secretAccessKey: secretKey }
  const identity = { name: 'bench', credentials: [{ accessKey, secretKey }], actions: ['Admin', 'Read', 'Write', 'List'] }
  writeFileSync(join(dir, 's3.json'), JSON.stringify({ identities: [identity] }))
  // The user's variables and home could name proxies, or stores on other hosts.
  const place = { cwd: dir, env: { PATH: process.env['PATH'], HOME: dir } }
  const log = openSync(join(dir, 'log'), 'w')
  const server = spawn(weed, serverArguments(dir, ports), { ...place, stdio: ['ignore', log, log] })
  closeSync(log)

  const turnSyncsOn = async (): Promise<void> => {
    const at = (name: 'master' | 'filer'): string => `-${name}=${HOST}:${ports[name].http}.${ports[name].grpc}`
    const shell = spawn(weed, ['-logtostderr', 'shell', at('master'), at('filer')], {
      ...place,
      stdio: ['pipe', 'pipe', 'ignore'],
      timeout: START_MS_MAX,
    })
    shell.stdin.end('fs.configure -locationPrefix=/buckets/ -fsync -apply\n')
    const said = (await shell.stdout.toArray()).join('')
    if (!/"fsync":\s*true/.test(said)) throw new Error(`SeaweedFS does not take the setting fsync: ${said}`)
  }
  const waitUntilItStores = async (): Promise<void> => {
    for (const began = performance.now(); ; await sleep(200)) {
      try {
        return await putProbe(s3)
      } catch (cause) {
        if (server.exitCode === null && server.signalCode === null && performance.now() - began < START_MS_MAX) continue
        throw new Error(`SeaweedFS does not start: ${readFileSync(join(dir, 'log'), 'utf8').slice(-2000)}`, { cause })
      }
    }
  }
  return {
    name: 'seaweedfs',
    pids: new Map([['weed', server.pid as number]]),
    s3,
    async ready() {
      await waitUntilItStores()
      await turnSyncsOn()
      return `SeaweedFS ${/\d+\.\d+/.exec(version.stdout)} is told to sync; ${await whatIsSynced(server.pid as number, s3)}.`
    },
    // It is never stopped: idle it costs next to nothing, and a master that has missed heartbeats gives up its volumes.
    resume: async () => {},
    pause: async () => {},
    async end() {
      server.kill('SIGKILL')
      await exited(server)
      rmSync(dir, { recursive: true, force: true })
      // No option moves these.
      for (const name of SERVICES) rmSync(`/tmp/seaweedfs-${name}-grpc-${ports[name].grpc}.sock`, { force: true })
    },
  }
}
