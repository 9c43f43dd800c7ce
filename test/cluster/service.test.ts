// The units, as systemd and Python read them, and `sepiola service run` with real daemons. `npm run tool -- reboot` runs it under a real systemd.
import { once } from 'node:events'
import { existsSync, mkdirSync, mkdtempSync, readdirSync, readFileSync, renameSync, rmSync, statSync, writeFileSync } from 'node:fs'
import { createServer } from 'node:http'
import type { AddressInfo } from 'node:net'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { text } from 'node:stream/consumers'
import { afterAll, beforeAll, expect, onTestFinished, test } from 'vitest'
import { daemonState } from '../../src/datadir/daemon-state.ts'
import { readLayout, writeLayout } from '../../src/datadir/layout.ts'
import { exited, hasProgram, program, run, sepiola, sepiolaOk, spawn } from '../support/program.ts'
import { runCommandInside } from '../support/run-command.ts'
import { Cluster } from '../support/shipped.ts'

const LOG_BYTES = 4096
const folder = mkdtempSync(join(tmpdir(), 'sepiola-service-'))
const dir = join(folder, `a b%n $HOME \${X} "q" 'r' \\ ;<&>é`)
const inside = (...args: string[]) => runCommandInside([...args, '--dir', dir])

beforeAll(async () => {
  const options = { log_max_bytes: LOG_BYTES, log_max_files: 1 }
  await (await Cluster.start({ dir, store: 'block', osds: 1, rgw: 0, dashboard: { port: 0 }, options })).stop()
})
afterAll(() => rmSync(folder, { recursive: true, force: true }))

test.skipIf(!(await hasProgram('systemd-analyze')))('systemd accepts the unit, and reads its paths as they were given', async () => {
  await sepiolaOk(['service', 'install', '--manager', 'systemd', '--dir', dir, '--unit-dir', folder])
  const verify = (env: NodeJS.ProcessEnv) => run('systemd-analyze', ['verify', join(folder, 'sepiola.service')], { env })
  expect(await verify({})).toEqual({ code: 0, stdout: '', stderr: '' })
  expect((await verify({ SYSTEMD_LOG_LEVEL: 'debug' })).stdout).toContain(`RequiresMountsFor: ${dir} `)
})

test.skipIf(!(await hasProgram('python3')))('the launchd job is a property list with the same arguments', async () => {
  const input = await sepiolaOk(['service', 'print', '--manager', 'launchd', '--user', 'nobody', '--dir', dir])
  const script = 'import json, plistlib, sys; print(json.dumps(plistlib.loads(sys.stdin.buffer.read())))'
  expect(JSON.parse((await run('python3', ['-c', script], { input })).stdout)).toMatchObject({
    UserName: 'nobody',
    ProgramArguments: [process.execPath, program, 'service', 'run', '--wait', '90', '--dir', dir],
    KeepAlive: { SuccessfulExit: false },
    StandardErrorPath: join(dir, 'log', 'service.log'),
  })
})

test('the service reports readiness, restarts processes, bounds logs, calls the webhook, and prints no secret', async () => {
  const [bin, notified] = [join(folder, 'bin'), join(folder, 'notified')]
  mkdirSync(bin)
  writeFileSync(join(bin, 'systemd-notify'), '#!/bin/sh\necho "$1" >> "$NOTIFY_SOCKET"\n', { mode: 0o755 })
  const env = { ...process.env, NOTIFY_SOCKET: notified, PATH: `${bin}:${process.env['PATH']}` }
  const service = spawn(process.execPath, [program, 'service', 'run', '--dir', dir], { env, stdio: ['ignore', 'pipe', 'pipe'] })
  onTestFinished(() => void service.kill())
  const output = Promise.all([text(service.stdout), text(service.stderr)])
  await expect.poll(() => existsSync(notified) && readFileSync(notified, 'utf8')).toBe('READY=1\n')

  const names = ['osd.0', 'dashboard']
  const pids = () => names.map((name) => daemonState(dir, name)).map(({ state, pid }) => state === 'running' && pid)
  const killed = pids()
  for (const pid of killed) process.kill(pid as number, 'SIGKILL')
  // This bypasses the logger, as text on standard error does.
  writeFileSync(join(dir, 'log', 'mon.a.log'), 'a warning\n'.repeat(1000), { flag: 'a' })

  const calls: [string | undefined, string | undefined, string][] = []
  const receiver = createServer(async (request, response) => {
    calls.push([request.url, request.headers.authorization, JSON.parse(await text(request)).type])
    response.writeHead(request.url === '/moved' ? 307 : 204, { location: '/elsewhere' }).end()
  }).listen(0, '127.0.0.1')
  onTestFinished(() => void receiver.close())
  await once(receiver, 'listening')
  const origin = `http://127.0.0.1:${(receiver.address() as AddressInfo).port}`
  writeFileSync(join(folder, 'token'), 'TOKEN\n')
  await inside('health', 'webhook', 'set', `${origin}/moved`)
  expect(await inside('health', 'webhook', 'test')).toMatchObject({ code: 5, stderr: expect.stringContaining('HTTP status 307') })
  await inside('health', 'webhook', 'set', `${origin}/hook`, '-i', join(folder, 'token'))
  expect(await inside('health', 'webhook', 'test')).toMatchObject({ code: 0, stdout: expect.stringContaining(`${origin} accepted`) })
  expect(calls).toContainEqual(['/hook', 'Bearer TOKEN', 'test'])
  expect(calls.map(([url]) => url)).not.toContain('/elsewhere')

  await expect.poll(() => pids().map((pid, i) => pid !== false && pid !== killed[i])).toEqual([true, true])
  const logs = () => readdirSync(join(dir, 'log')).map((name) => statSync(join(dir, 'log', name)).size)
  await expect.poll(() => Math.max(...logs())).toBeLessThanOrEqual(LOG_BYTES)
  expect(readFileSync(join(dir, 'log', 'mon.a.log.old1'), 'utf8')).toContain('a warning\n')

  service.kill('SIGTERM')
  expect(await exited(service)).toBe(0)
  expect(['mon.a', ...names].map((name) => daemonState(dir, name).state)).toEqual(['stopped', 'stopped', 'stopped'])
  const printed = (await output).join('')
  expect(printed).toContain('started osd.0')
  const { password } = JSON.parse(readFileSync(join(dir, 'dashboard.json'), 'utf8'))
  for (const secret of [password, readLayout(dir).s3.secretAccessKey]) expect(printed).not.toContain(secret)
})

test('a service ends without an error if its directory disappears directly after `down`', async () => {
  const service = spawn(process.execPath, [program, 'service', 'run', '--dir', dir], { stdio: ['ignore', 'ignore', 'pipe'] })
  onTestFinished(() => void service.kill())
  let said = ''
  service.stderr.on('data', (chunk) => (said += chunk))
  await expect.poll(() => said).toContain('state at start')
  await inside('down')
  renameSync(dir, `${dir}.away`)
  onTestFinished(() => renameSync(`${dir}.away`, dir))
  expect(await exited(service), said).toBe(0)
})

test('a service whose address never appears fails, so that its manager starts it again', async () => {
  const layout = readLayout(dir)
  // An address for documentation, which no machine has. The service only tries to listen on it.
  writeLayout(dir, { ...layout, mons: layout.mons.map((mon) => ({ ...mon, host: '192.0.2.1' })) })
  const { code, stderr } = await sepiola(['service', 'run', '--wait', '0', '--dir', dir])
  expect([code, stderr]).toEqual([1, expect.stringMatching(/cannot listen on 192\.0\.2\.1.*waited 0 s/)])
})

test.skipIf(process.arch !== 'x64')('a processor without SSE 4.1 is named as the cause', async () => {
  const { code, stderr } = await run(process.execPath, ['--no-enable-sse4-1', program, 'service', 'run', '--dir', dir])
  expect([code, stderr]).toEqual([1, expect.stringMatching(/^sepiola: Sepiola needs a processor .* SSE 4\.1 .*\n$/)])
})
