// More clients than a process has file descriptors for. The ports are not listed here: the test floods every port on which a process of the
// cluster listens, as /proc shows them, so a new listener is covered without a change.
import { spawnSync } from 'node:child_process'
import { once } from 'node:events'
import { existsSync, mkdtempSync, readdirSync, readFileSync, readlinkSync, rmSync } from 'node:fs'
import { connect, type Socket } from 'node:net'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { expect, onTestFinished, test } from 'vitest'
import { Rados } from '../../src/librados/mod.ts'
import { createImage } from '../../src/rbd/mod.ts'
import { exited, program, run, sepiola, sepiolaOk, spawn } from '../support/program.ts'

const LIMIT = 128
/** Of the reserve of 32. The process may use the others itself. */
const FREE_MIN = 16
const hasProc = existsSync('/proc/net/tcp')
const limitedTo = (limit: number, ...args: string[]): string[] => [
  '-c',
  `ulimit -n ${limit}; exec "$@"`,
  'sh',
  process.execPath,
  program,
  ...args,
]
const limited = (...args: string[]): string[] => limitedTo(LIMIT, ...args)

async function up(...args: string[]): Promise<string> {
  const dir = mkdtempSync(join(tmpdir(), 'sepiola-test-'))
  onTestFinished(async () => {
    await sepiola(['down', '--dir', dir])
    rmSync(dir, { recursive: true, force: true })
  })
  const { code, stderr } = await run(
    'sh',
    limited('up', '--detach', '--dir', dir, '--port-base', '0', '--osds', '1', '--size', '1', ...args),
  )
  expect(code, stderr).toBe(0)
  return dir
}

function pidsOf(dir: string): Map<string, number> {
  const files = readdirSync(join(dir, 'run')).filter((file) => /^(mon|osd|mds|rgw|dashboard)\b.*json$/.test(file))
  return new Map(files.map((file) => [file.slice(0, -'.json'.length), JSON.parse(readFileSync(join(dir, 'run', file), 'utf8')).pid]))
}

/** What each open descriptor refers to. @throws if the process has exited. */
function descriptorsOf(pid: number): string[] {
  return readdirSync(`/proc/${pid}/fd`).flatMap((fd) => {
    try {
      return readlinkSync(`/proc/${pid}/fd/${fd}`)
    } catch {
      return []
    }
  })
}

function listeningPorts(pid: number): number[] {
  const own = new Set(descriptorsOf(pid))
  const rows = readFileSync('/proc/net/tcp', 'utf8').trim().split('\n')
  const listening = rows.map((row) => row.trim().split(/\s+/)).filter((row) => row[3] === '0A' && own.has(`socket:[${row[9]}]`))
  return listening.map((row) => Number.parseInt(row[1]!.split(':')[1]!, 16))
}

/** Opens as many connections as the limit, and resolves when the server has turned the last one away. */
async function flood(port: number): Promise<Socket[]> {
  const open = (): Socket =>
    connect(port, '127.0.0.1')
      .on('error', () => {})
      .resume()
  const sockets = Array.from({ length: LIMIT + 1 }, open)
  await new Promise((resolve) => sockets.at(-1)!.on('close', resolve))
  return sockets
}

test.skipIf(!hasProc)('every listener leaves a reserve of descriptors, and existing clients continue', async () => {
  const dir = await up('--mons', '1', '--mds', '1', '--s3-port', '0', '--dashboard-port', '0')
  await using rados = await Rados.connect({ dir })
  await rados.createPool('rbd', { pgNum: 1 })
  const io = await rados.openPool('rbd')
  await createImage(io, 'disk', 1 << 20)
  const pids = pidsOf(dir)
  const servers = { nbd: ['rbd', 'serve', 'disk', '--port', '0'], sftp: ['fs', 'serve', '--sftp', '--port', '0'] }
  for (const [name, args] of Object.entries(servers)) {
    const child = spawn('sh', limited(...args, '--dir', dir), { stdio: ['ignore', 'pipe', 'ignore'] })
    onTestFinished(async () => void (child.kill('SIGKILL') && (await exited(child))))
    await once(child.stdout, 'data')
    pids.set(name, child.pid!)
  }
  expect([...pids.keys()].sort()).toEqual(['dashboard', 'mds.a', 'mon.a', 'nbd', 'osd.0', 'rgw.a', 'sftp'])

  for (const [name, pid] of pids) {
    const ports = listeningPorts(pid)
    expect(ports, name).not.toEqual([])
    for (const port of ports) {
      const sockets = await flood(port)
      try {
        expect(descriptorsOf(pid).length, `${name}, port ${port}`).toBeLessThanOrEqual(LIMIT - FREE_MIN)
        await io.writeFull(`${name} ${port}`, Buffer.from('data'))
      } finally {
        for (const socket of sockets) socket.destroy()
      }
      await expect.poll(() => descriptorsOf(pid).length, { timeout: 20_000 }).toBeLessThan(LIMIT / 2)
    }
  }
})

test.skipIf(!hasProc)('a monitor that is full of clients refuses the next one, commits changes, and lets a restarted OSD in', async () => {
  const dir = await up('--mons', '1', '--mds', '0', '--rgw', '0', '--no-dashboard')
  await using rados = await Rados.connect({ dir })
  await rados.createPool('pool', { pgNum: 1 })
  await sepiolaOk(['cluster', 'kill', 'osd.0', '--dir', dir])
  const clients: Rados[] = []
  onTestFinished(async () => void (await Promise.all(clients.map((client) => client[Symbol.asyncDispose]()))))
  for (let isFull = false; !isFull; ) {
    // A refused client keeps trying until its timeout.
    const more = await Promise.allSettled(Array.from({ length: 16 }, () => Rados.connect({ dir, timeoutMs: 3000 })))
    for (const one of more) if (one.status === 'fulfilled') clients.push(one.value)
    isFull = more.some(({ status }) => status === 'rejected') && descriptorsOf(pidsOf(dir).get('mon.a')!).length > LIMIT / 2
  }
  expect(clients.length).toBeLessThan(LIMIT - FREE_MIN)
  const osd = spawn(process.execPath, [program, 'daemon', 'osd.0', '--dir', dir], { stdio: 'ignore' })
  onTestFinished(async () => void (osd.kill('SIGTERM') && (await exited(osd))))
  await rados.createPool('other', { pgNum: 1 })
  const io = await rados.openPool('other')
  await io.writeFull('object', Buffer.from('data'), { timeoutMs: 60_000 })
  expect(Buffer.from(await io.read('object')).toString()).toBe('data')
})

/** Starts a server, and kills it once its output matches. @returns the output. */
async function serverOutput(dir: string, limit: number, awaited: RegExp): Promise<string> {
  const server = spawn('sh', limitedTo(limit, 'server', dir, '--address', '127.0.0.1:0'))
  let said = ''
  for (const stream of [server.stdout, server.stderr]) stream.on('data', (chunk) => (said += chunk))
  try {
    await expect.poll(() => said, { timeout: 30_000, message: `with a limit of ${limit}` }).toMatch(awaited)
    return said
  } finally {
    server.kill('SIGKILL')
    await exited(server)
  }
}

test.skipIf(!hasProc)('a server with too few descriptors names the limit, and starts once the limit is raised', async () => {
  const dir = mkdtempSync(join(tmpdir(), 'sepiola-test-'))
  onTestFinished(() => rmSync(dir, { recursive: true }))
  await serverOutput(dir, LIMIT, /^API: /m)
  for (let limit = 28; limit < 60; limit += 2)
    expect(await serverOutput(dir, limit, /too many (open files|files are open)|^API: /im)).not.toContain('another process')
  await serverOutput(dir, LIMIT, /^API: /m)
})

/** Takes every free descriptor as soon as the process opens a file with the name `exhausting`. */
const EXHAUST = `
  import fs from 'node:fs'
  import { syncBuiltinESMExports } from 'node:module'
  const { readFile } = fs.promises
  fs.promises.readFile = async (path, ...rest) => {
    while (String(path) === 'exhausting') fs.openSync('/dev/null')
    return readFile(path, ...rest)
  }
  syncBuiltinESMExports()`

test.skipIf(!hasProc)('a command that has no descriptor left reports its error without a stack trace', () => {
  const env = { ...process.env, NODE_OPTIONS: `--import=data:text/javascript,${encodeURIComponent(EXHAUST)}` }
  const { status, stderr } = spawnSync('sh', limited('crushtool', '-d', 'exhausting'), { env, encoding: 'utf8' })
  expect(stderr).toMatch(/^sepiola: EMFILE: too many open files[^\n]*\n$/)
  expect(status).toBe(1)
})
