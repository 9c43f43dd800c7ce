// The lifecycle of programs and the clusters that they start: crashes, closed terminals, moved directories and concurrent starts. The tests
// restart one small cluster repeatedly.
import { closeSync, existsSync, mkdtempSync, openSync, renameSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { dirname, join } from 'node:path'
import { afterAll, beforeAll, expect, onTestFinished, test } from 'vitest'
import { freePorts } from '../../cluster/config/ports.ts'
import { processRunner } from '../../cluster/daemons/process-runner.ts'
import { stopAll } from '../../cluster/daemons/runner.ts'
import { withDirectoryLock } from '../../cluster/provision/osds.ts'
import { restoreDirectory } from '../../cluster/snapshots/commands.ts'
import { daemonState } from '../../src/datadir/daemon-state.ts'
import { paths, readLayout } from '../../src/datadir/layout.ts'
import { findWrappers, processIdentity, startInBackground } from '../../src/env/node/mod.ts'
import { exited, program, run, sepiola, sepiolaOk, spawn } from '../support/program.ts'
import { runCommandInside } from '../support/run-command.ts'

let parent: string
let dir: string
const small = ['--mons', '1', '--osds', '1', '--mds', '0', '--rgw', '0', '--port-base', '0']
beforeAll(() => {
  parent = mkdtempSync(join(tmpdir(), 'sepiola-test-'))
  dir = join(parent, 'cluster')
})
afterAll(async () => {
  await sepiola(['down', '--dir', dir])
  rmSync(parent, { recursive: true, force: true })
})

interface Row {
  readonly id: string
  readonly pid: number | null
  readonly state: string
  readonly ended?: string
}
const daemons = async (): Promise<Row[]> => JSON.parse(await sepiolaOk(['cluster', 'ls', '--dir', dir, '--format', 'json'])) as Row[]
const pidsOf = (rows: readonly Row[]): number[] => rows.flatMap(({ pid }) => (pid === null ? [] : [pid]))
async function allGone(pids: readonly number[]): Promise<void> {
  expect(pids.length).toBeGreaterThan(0)
  await expect.poll(() => pids.filter((pid) => processIdentity(pid)), { timeout: 60_000 }).toEqual([])
}
/** `up` in the foreground, once it says that it runs. */
async function foreground(...flags: string[]): Promise<{ child: ReturnType<typeof spawn>; said: () => string }> {
  const child = spawn(process.execPath, [program, 'up', '--dir', dir, ...flags], { stdio: ['ignore', 'ignore', 'pipe'] })
  let said = ''
  await new Promise<void>((resolve, reject) => {
    child.stderr?.on('data', (chunk) => {
      said += chunk
      if (said.includes('running;')) resolve()
    })
    child.once('exit', (code) => reject(new Error(`up ended with ${code}: ${said}`)))
  })
  return { child, said: () => said }
}

test('a first start that fails spoils nothing, and of two at one moment one wins', async () => {
  const wrong = await sepiola(['up', '--dir', dir, ...small, '--option', 'no_such_option=1', '--detach'])
  expect([wrong.code, wrong.stderr]).toEqual([1, expect.stringContaining("'no_such_option'")])
  expect(existsSync(dir)).toBe(false)
  // What only the daemon itself finds out.
  const classes = join(import.meta.dirname, 'lifecycle.release.test.ts')
  const failed = await sepiola(['up', '--dir', dir, ...small, '--option', `osd_class_modules=${classes}`, '--detach'])
  expect([failed.code, failed.stderr]).toEqual([1, expect.stringMatching(/osd\.0: cannot load object classes from /)])

  const both = await Promise.all([1, 2].map(() => sepiola(['up', '--dir', dir, ...small, '--detach'])))
  expect(both.map(({ code }) => code).sort()).toEqual([0, 1])
  expect(both.find(({ code }) => code === 1)?.stderr).toMatch(/is currently starting or changing the cluster|already running/)
  expect((await daemons()).map(({ id, state }) => `${id} ${state}`)).toEqual(['mon.a running', 'osd.0 running'])
})

test('a daemon that a signal ended is shown with the signal and its folder', async () => {
  await sepiolaOk(['cluster', 'kill', 'osd.0', '--signal', 'SEGV', '--dir', dir])
  const osd = async (): Promise<Row | undefined> => (await daemons()).find(({ id }) => id === 'osd.0')
  await expect.poll(async () => (await osd())?.ended, { timeout: 30_000 }).toMatch(/SIGSEGV/)
  await sepiolaOk(['cluster', 'start', 'osd.0', '--dir', dir])
  const { pid } = (await osd()) as Row
  process.kill(pid as number, 'SIGBUS')
  await expect.poll(async () => (await osd())?.ended, { timeout: 30_000 }).toContain(`SIGBUS: the disk that holds ${join(dir, 'osd.0')}`)
})

test('daemons whose directory moves end, say why, and start where it is now', async () => {
  const pids = pidsOf(await daemons())
  const before = dir
  dir = join(parent, 'moved')
  renameSync(before, dir)
  await allGone(pids)
  expect((await daemons())[0]?.ended).toContain(`${before} was moved or removed`)
})

test('daemons end with `up` when its terminal closes and when it is killed; the next one takes over', async () => {
  const first = await foreground()
  const pids = pidsOf(await daemons())
  first.child.kill('SIGHUP')
  expect(await exited(first.child)).toBe(0)
  expect(pids.filter((pid) => processIdentity(pid))).toEqual([])
  expect((await daemons()).every(({ state }) => state === 'stopped')).toBe(true)

  const second = await foreground()
  const orphans = pidsOf(await daemons())
  second.child.kill('SIGKILL')
  await exited(second.child)
  await sepiolaOk(['up', '--dir', dir, '--detach'])
  expect(orphans.filter((pid) => processIdentity(pid))).toEqual([])
  expect((await daemons()).every(({ state }) => state === 'running')).toBe(true)
  await sepiolaOk(['down', '--dir', dir])
  const status = await sepiola(['status', '--dir', dir], { timeoutMs: 20_000 })
  expect(status.stderr).toMatch(/is not running: start it with 'sepiola up --dir/)
})

test('`down` also stops a daemon that `up --restart` is just restarting, and leaves no process of the directory', async () => {
  const up = await foreground('--restart')
  onTestFinished(() => void up.child.kill())
  const restarting = new Promise((resolve) => up.child.stderr?.on('data', () => up.said().includes('restarting it') && resolve(true)))
  process.kill(daemonState(dir, 'osd.0').pid as number, 'SIGKILL')
  await restarting
  expect(await runCommandInside(['down', '--dir', dir])).toMatchObject({ code: 0 })
  expect(findWrappers((note) => note.startsWith(dir))).toEqual([])
  expect(await exited(up.child)).toBe(0)
  expect(up.said()).toContain('all daemons have been stopped')
})

test('`up --restart` restarts a daemon that died before the supervision began', async () => {
  const stop = new AbortController()
  const onOutput = (line: string): void => {
    if (line.includes('restarting it')) stop.abort()
    if (!line.startsWith('running;')) return
    process.kill(daemonState(dir, 'osd.0').pid as number, 'SIGKILL')
    // `up` runs in this thread, so it waits too.
    while (daemonState(dir, 'osd.0').state !== 'dead');
  }
  const { code, stderr } = await runCommandInside(['up', '--restart', '--dir', dir], { signal: stop.signal, onOutput })
  expect([code, stderr]).toEqual([0, expect.stringMatching(/osd\.0 .*; restarting it/)])
})

test('`up --restart` keeps trying to restart a daemon whose disk is gone for a while', async () => {
  const up = await foreground('--restart')
  onTestFinished(() => void up.child.kill())
  const [block, away] = [join(dir, 'osd.0', 'block'), join(parent, 'block-away')]
  renameSync(block, away)
  process.kill(daemonState(dir, 'osd.0').pid as number, 'SIGKILL')
  await expect.poll(up.said, { timeout: 30_000 }).toContain('cannot start osd.0, and will keep trying')
  renameSync(away, block)
  await expect.poll(up.said, { timeout: 30_000 }).toContain('started osd.0')
  expect(daemonState(dir, 'osd.0').state).toBe('running')
  up.child.kill()
  expect(await exited(up.child)).toBe(0)
})

test('`down` waits for a process that has no pid file', async () => {
  const log = openSync(join(dir, 'log', 'osd.0.log'), 'a')
  const args = ['-e', "process.on('message', () => process.exit())"]
  const { child, giveUp } = startInBackground({ args, nodeOptions: [], env: {}, log, name: 'osd.0', note: paths.ended(dir, 'osd.0') })
  closeSync(log)
  onTestFinished(giveUp)
  const down = runCommandInside(['down', '--dir', dir]).then(() => processIdentity(child.pid as number))
  await daemons()
  child.send('exit')
  expect(await down).toBeUndefined()
})

test('`down` waits for a command that holds the directory, such as a snapshot that will restart the daemons', async () => {
  let isLocked = true
  const { down } = await withDirectoryLock(dir, async () => {
    const down = runCommandInside(['down', '--dir', dir]).then(() => isLocked)
    await daemons()
    isLocked = false
    return { down }
  })
  expect(await down).toBe(false)
})

test('a restore leaves a cluster stopped that was stopped while the restore waited', async () => {
  const [file, { signal }] = [join(parent, 'saved.state'), new AbortController()]
  await sepiolaOk(['cluster', 'snapshot', file, '--dir', dir])
  await sepiolaOk(['up', '--dir', dir, '--detach', '--no-dashboard'])
  const { isRunning } = await withDirectoryLock(dir, async () => {
    const isRunning = restoreDirectory(dir, file, signal)
    await daemons()
    const layout = readLayout(dir)
    await stopAll(
      layout,
      processRunner(dir, () => layout),
    )
    return { isRunning }
  })
  expect(await isRunning).toBe(false)
})

test('a program that crashes leaves neither daemons, though one is paused, nor their directory', async () => {
  const source = `
    const { Cluster } = await import(${JSON.stringify(join(dirname(program), 'cluster.js'))})
    const cluster = await Cluster.start({ mons: 1, osds: 1, rgw: 0, mode: 'processes' })
    const inside = await Cluster.start({ mons: 1, osds: 1, rgw: 0 })
    console.log(JSON.stringify({ dirs: [cluster.dir, inside.dir], pids: cluster.daemons().map(({ pid }) => pid) }))
    await cluster.pause('osd.0')
    throw new Error('a mistake of the program')`
  const { code, stdout, stderr } = await run(process.execPath, ['--input-type=module', '--eval', source])
  expect([code, stderr]).toEqual([1, expect.stringContaining('a mistake of the program')])
  const { dirs, pids } = JSON.parse(stdout) as { dirs: string[]; pids: number[] }
  await allGone(pids)
  await expect.poll(() => dirs.filter((path) => existsSync(path)), { timeout: 30_000 }).toEqual([])
})

test('a program that waits for a cluster does not end before it has been told', async () => {
  const [port] = await freePorts('127.0.0.1', 1)
  const source = `
    const { Rados } = await import(${JSON.stringify(join(dirname(program), 'librados.js'))})
    const connect = () => Rados.connect({ monHosts: ['127.0.0.1:${port}'], key: Buffer.alloc(16), timeoutMs: 1000 })
    connect().catch((error) => console.log(error.code))`
  const { code, stdout } = await run(process.execPath, ['--input-type=module', '--eval', source])
  expect([code, stdout]).toEqual([0, 'ETIMEDOUT\n'])
})
