// `npm run bench -- idle`: what `sepiola server` costs without requests, beside the previous release in the same run. It needs Linux.
// The calls to the file system are counted in a second period, because strace adds CPU time.
import { type ChildProcess, spawn } from 'node:child_process'
import { once } from 'node:events'
import { mkdtempSync, readdirSync, readFileSync, realpathSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { setTimeout as sleep } from 'node:timers/promises'
import { parseArgs } from 'node:util'
import { freePorts } from '../../cluster/config/ports.ts'
import { signedHeaders } from './s3-sign.ts'
import { type Build, checkoutBuild, releaseBuild } from './sides/builds.ts'

const { values } = parseArgs({
  options: { release: { type: 'string' }, settle: { type: 'string', default: '150' }, seconds: { type: 'string', default: '120' } },
})
const seconds = Number(values.seconds)
const folder = realpathSync(mkdtempSync(join(tmpdir(), 'sepiola-bench-')))
const children: ChildProcess[] = []
const OBJECTS = 50
/** The calls that only ask for what the kernel has in memory. */
const LOOKS = /^(?:statx|newfstatat|fstat|f?statfs|access|faccessat2?)$/

interface Side {
  readonly name: string
  readonly dir: string
  readonly pid: number
}

async function start(build: Build): Promise<Side> {
  const [port = 0] = await freePorts('127.0.0.1', 1)
  const dir = join(folder, build.name)
  const keys = { endpoint: `http://127.0.0.1:${port}`, region: 'us-east-1', accessKeyId: 'benchmark', secretAccessKey: 'benchmark-secret' }
  const env = { ...process.env, MINIO_ROOT_USER: keys.accessKeyId, MINIO_ROOT_PASSWORD: keys.secretAccessKey }
  const server = spawn(process.execPath, [build.program, 'server', dir, '--address', `127.0.0.1:${port}`], { env, stdio: 'ignore' })
  children.push(server)
  const isReady = (): Promise<boolean> =>
    fetch(`${keys.endpoint}/minio/health/ready`).then(
      ({ ok }) => ok,
      () => false,
    )
  while (!(await isReady())) {
    if (server.exitCode !== null) throw new Error(`${build.name} exited with ${server.exitCode}`)
    await sleep(100)
  }
  for (const path of ['/idle', ...Array.from({ length: OBJECTS }, (_, n) => `/idle/${n}`)]) {
    const headers = signedHeaders(keys, 'PUT', path, new Date())
    const { status } = await fetch(keys.endpoint + path, { method: 'PUT', headers, body: path === '/idle' ? null : path.repeat(1000) })
    if (status !== 200) throw new Error(`${build.name} answered PUT ${path} with ${status}`)
  }
  return { name: build.name, dir, pid: server.pid as number }
}

/** Sums over the threads. A thread gives up its core voluntarily once for each wake-up. */
function usageOf({ pid }: Side): { cpuMs: number; wakeUps: number } {
  const usage = { cpuMs: 0, wakeUps: 0 }
  for (const thread of readdirSync(`/proc/${pid}/task`)) {
    const read = (name: string): string => readFileSync(`/proc/${pid}/task/${thread}/${name}`, 'utf8')
    usage.cpuMs += Number.parseInt(read('schedstat'), 10) / 1e6
    usage.wakeUps += Number(/^voluntary_ctxt_switches:\s(\d+)/m.exec(read('status'))?.[1])
  }
  return usage
}

/** @returns the names of the calls that concern the server's folder. */
async function callsOf({ name, dir, pid }: Side): Promise<string[]> {
  const log = join(folder, `${name}.strace`)
  const strace = spawn('strace', ['-fyqq', '-e', 'trace=%file,%desc', '-o', log, '-p', String(pid)], { stdio: 'inherit' })
  children.push(strace)
  await once(strace, 'spawn')
  await sleep(seconds * 1000)
  if (strace.exitCode !== null) throw new Error(`strace exited with ${strace.exitCode}`)
  strace.kill()
  await once(strace, 'exit')
  const lines = readFileSync(log, 'utf8').split('\n')
  return lines.flatMap((line) => (line.includes(dir) ? (/^\d+ +(\w+)\(/.exec(line)?.[1] ?? []) : []))
}

try {
  const sides = [await start(checkoutBuild()), await start(await releaseBuild(values.release))]
  await sleep(Number(values.settle) * 1000)
  const before = sides.map(usageOf)
  await sleep(seconds * 1000)
  const after = sides.map(usageOf)
  const calls = await Promise.all(sides.map(callsOf))
  const used = (key: 'cpuMs' | 'wakeUps'): number[] => after.map((usage, i) => usage[key] - (before[i]?.[key] ?? 0))
  const rows = {
    'CPU time in ms': used('cpuMs'),
    'Wake-ups': used('wakeUps'),
    'Calls that open, read or write a file': calls.map((names) => names.filter((name) => !LOOKS.test(name)).length),
    'Calls of stat and statfs': calls.map((names) => names.filter((name) => LOOKS.test(name)).length),
  }
  process.stdout.write(`| Per minute | ${sides.map(({ name }) => name).join(' | ')} |\n|---|---|---|\n`)
  for (const [title, counts] of Object.entries(rows))
    process.stdout.write(`| ${title} | ${counts.map((count) => Math.round((count * 60) / seconds)).join(' | ')} |\n`)
} finally {
  const running = children.filter(({ pid, exitCode, signalCode }) => pid !== undefined && exitCode === null && signalCode === null)
  await Promise.all(running.map((child) => child.kill() && once(child, 'exit')))
  rmSync(folder, { recursive: true })
}
