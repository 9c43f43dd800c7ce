// The code paths for macOS and Windows, as far as they can run on any system by overriding the platform. `npm run tool -- platforms` runs those for
// Windows under Wine.
import { spawn } from 'node:child_process'
import { once } from 'node:events'
import { existsSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { createInterface } from 'node:readline'
import { ClassicLevel } from 'classic-level'
import { afterAll, describe, expect, onTestFinished, test } from 'vitest'
import { localName, socketPath, syncFolder, syncFolderSync } from '../../../src/env/node/files.ts'
import { engineOf } from '../../../src/env/node/kv.ts'
import { logNumbers } from '../../../src/env/node/leveldb/names.ts'
import { runCommand, windowsLaunch } from '../../../src/env/node/process/command.ts'
import { isRunning, processIdentity } from '../../../src/env/node/process/identity.ts'
import { PsTable } from '../../../src/env/node/process/ps.ts'
import { sendSignal, signalTaken, stateOf } from '../../../src/env/node/process/signals.ts'
import { renameOver, renameOverSync } from '../../../src/env/node/removal.ts'
import { assertRunsDaemons } from '../../../src/env/node/runtime.ts'
import { commandLine, commandWord, setVariables } from '../../../src/env/node/shell.ts'

const dir = mkdtempSync(join(tmpdir(), 'sepiola-systems-'))
afterAll(() => rmSync(dir, { recursive: true, force: true }))
const source = (file: string): string => JSON.stringify(join(import.meta.dirname, '../../../src/env/node/process', file))

describe('macOS', () => {
  test.skipIf(!existsSync('/bin/ps'))('ps tells a process from an earlier one with its pid, and whether it is paused', async () => {
    const child = spawn('sleep', ['600'])
    onTestFinished(() => void child.kill('SIGKILL'))
    const pid = child.pid as number
    const sleeper = { pid, startTime: processIdentity(pid, 'macos')?.startTime ?? '', inbox: '' }
    expect(sleeper.startTime).toMatch(/^\S+:\d\d:\d\d-\d{4}$/)
    expect(stateOf(sleeper, 'macos')).toBe('running')
    expect(isRunning({ pid, startTime: 'Thu-Jan-1-00:00:00-1970' }, 'macos')).toBe(false)
    // As earlier releases wrote it there.
    expect(isRunning({ pid, startTime: '' }, 'macos')).toBe(true)
    sendSignal(sleeper, 'SIGSTOP', 'macos')
    await expect.poll(() => stateOf(sleeper, 'macos')).toBe('paused')
    sendSignal(sleeper, 'SIGKILL', 'macos')
    await once(child, 'exit')
    expect(isRunning(sleeper, 'macos')).toBe(false)
  })

  test('one call of ps answers for all that were asked for, until it is too old', () => {
    const calls: (readonly number[])[] = []
    let now = 0
    const ps = (pids: readonly number[]): string => {
      calls.push(pids)
      return pids.map((pid) => `  ${pid} Ss+  Mon Mar  3 09:00:01 2025    \n`).join('')
    }
    const table = new PsTable(ps, () => now)
    for (const pid of [7, 8, 7, 8]) expect(table.row(pid, 500)).toEqual({ state: 'Ss+', startTime: 'Mon-Mar-3-09:00:01-2025' })
    now = 500
    for (const pid of [7, 8]) table.row(pid, 500)
    expect(calls).toEqual([[7], [8, 7], [7, 8]])
    expect(new PsTable(() => undefined).row(7, 500)).toBeUndefined()
  })

  test("a batch is durable when Node has synced LevelDB's log once more, there alone", async () => {
    const path = join(dir, 'kv')
    const db = new ClassicLevel<Uint8Array, Uint8Array>(path, { keyEncoding: 'view', valueEncoding: 'view' })
    await db.open()
    const synced: string[] = []
    for (const system of ['linux', 'macos', 'windows'] as const) {
      const engine = engineOf(db, path, system, async (_, log) => void synced.push(`${system} ${log}`))
      for (const sync of [false, true]) await engine.write({ type: 'del', key: Uint8Array.of(1) }, [], sync)
    }
    await db.close()
    expect(synced).toEqual([`macos ${logNumbers(path).at(-1)}`])
  })

  test('the path of a socket is refused where the system would cut it off', () => {
    const path = `/${'ü'.repeat(52)}`
    expect(socketPath(path, 'linux')).toBe(path)
    expect(() => socketPath(path, 'macos')).toThrow('the limit on this system is 103 bytes')
  })
})

describe('Windows', () => {
  test('signals reach a process as files: it stands still, hears later what came meanwhile, and nothing meant for another', async () => {
    const inbox = join(dir, 'osd.0')
    const script = `
      const { receiveSignals } = await import(${source('signals.ts')})
      const signals = receiveSignals(${JSON.stringify(inbox)}, 'windows')
      for (const name of ['SIGUSR2', 'SIGHUP']) signals.on(name, () => console.log(name))
      process.stdin.on('data', () => console.log('awake'))
      console.log(JSON.stringify((await import(${source('identity.ts')})).thisProcess()))`
    const child = spawn(process.execPath, ['--input-type=module', '--no-warnings', '-e', script])
    onTestFinished(() => void child.kill('SIGKILL'))
    const said: string[] = []
    const lines = createInterface(child.stdout)
    const to = { ...JSON.parse((await once(lines, 'line'))[0]), inbox }
    lines.on('line', (line) => said.push(line))
    const patiently = { timeout: 20_000 }
    sendSignal({ ...to, startTime: 'earlier' }, 'SIGHUP', 'windows')
    sendSignal(to, 'SIGSTOP', 'windows')
    await expect.poll(() => existsSync(`${inbox}.stopped`), patiently).toBe(true)
    child.stdin.write('x')
    sendSignal(to, 'SIGUSR2', 'windows')
    await signalTaken(to, 'SIGUSR2', 'windows')
    sendSignal(to, 'SIGCONT', 'windows')
    await expect.poll(() => said, patiently).toEqual(['SIGUSR2', 'awake'])
    sendSignal(to, 'SIGTERM', 'windows')
    expect(await once(child, 'close')).toEqual([1, null])
    expect(said).toEqual(['SIGUSR2', 'awake'])
  })

  test('a process whose pipe no longer exists has exited, even if its pid is reused', () => {
    expect(isRunning({ pid: process.ppid, startTime: '0123456789abcdef' }, 'windows')).toBe(false)
  })

  test('a file that another process has open is replaced once it is closed', async () => {
    let tries = 0
    const held = (): void => {
      if (++tries % 3 !== 0) throw Object.assign(new Error('held'), { code: 'EPERM' })
    }
    renameOverSync('a', 'b', 'windows', held)
    await renameOver('a', 'b', 'windows', async () => held())
    expect(tries).toBe(6)
    expect(() => renameOverSync('a', 'b', 'linux', held)).toThrow('held')
  })

  test('a folder that cannot be flushed is not an error, but a missing folder is', async () => {
    syncFolderSync(dir, 'windows')
    await syncFolder(dir, 'windows')
    await expect(syncFolder(join(dir, 'none'), 'windows')).rejects.toMatchObject({ code: 'ENOENT' })
  })

  test('names that would be another file are refused, and so is a socket that is no pipe', () => {
    for (const name of ['..\\up', 'a:b', 'NUL.txt', 'a.', 'a?']) {
      expect(() => localName(name, 'windows')).toThrow('is not a valid file name on Windows')
      expect(localName(name, 'linux')).toBe(name)
    }
    expect(localName('console ü.txt', 'windows')).toBe('console ü.txt')
    expect(socketPath('\\\\.\\pipe\\disk', 'windows')).toBe('\\\\.\\pipe\\disk')
    expect(() => socketPath('disk.sock', 'windows')).toThrow('use a pipe')
  })

  test('a command is found by PATHEXT, and a .cmd file is run by cmd with its arguments as text', () => {
    const there = ['C:\\my tools\\npm', 'C:\\my tools\\npm.CMD', 'C:\\go\\go.EXE']
    const launch = (...command: string[]) =>
      windowsLaunch(command, { Path: '"C:\\my tools";C:\\go', PATHEXT: '.EXE;.JS;.CMD' }, 'C:\\', (path) => there.includes(path))
    expect(launch('go', 'a&b')).toEqual({ program: 'C:\\go\\go.EXE', args: ['a&b'], verbatim: false })
    expect(launch('npm', 'a&b', 'c\\').args).toEqual(['/d', '/s', '/c', '"C:\\my^ tools\\npm.CMD ^^^"a^^^&b^^^" ^^^"c\\\\^^^""'])
    expect(launch('none.cmd').program).toBe('none.cmd')
    expect(() => launch('npm', 'a\nb')).toThrow('contains a line break')
  })

  test("advice is in the words of the user's shell", () => {
    expect(['C:\\data', 'C:\\my data', 'a&b'].map((word) => commandWord(word, 'windows'))).toEqual(['C:\\data', '"C:\\my data"', '"a&b"'])
    expect(setVariables({ A: "it's" }, 'windows', { PROMPT: '$P$G' })).toEqual([`set "A=it's"`])
    expect(setVariables({ A: "it's" }, 'windows', {})).toEqual(["$env:A = 'it''s'"])
    expect(setVariables({ A: "it's", B: 'x' }, 'macos')).toEqual(["export A='it'\\''s' B=x"])
    expect(commandLine({ A: '1' }, ['node', 'a b'], 'macos')).toBe("A=1 node 'a b'")
    expect(commandLine({ A: '1' }, ['node', 'a b'], 'windows', { PROMPT: '$P$G' })).toBe('set "A=1" && node "a b"')
    expect(commandLine({ A: '1' }, ['node', 'a b'], 'windows', {})).toBe(`$env:A = '1'; node "a b"`)
  })
})

test("a user's command ends with its status, hears of SIGTERM, and is named when it cannot be run", async () => {
  expect(await runCommand(['sh', '-c', 'exit $N'], { env: { ...process.env, N: '7' } })).toBe(7)
  const others = process.listeners('SIGTERM')
  const sleeping = runCommand(['sleep', '600'])
  process.listeners('SIGTERM').find((listener) => !others.includes(listener))?.('SIGTERM')
  expect(await sleeping).toBe(143)
  expect(process.listeners('SIGTERM')).toEqual(others)
  await expect(runCommand(['no-such-program'])).rejects.toThrow('no-such-program: no such program')
  writeFileSync(join(dir, 'text'), '')
  await expect(runCommand([join(dir, 'text')])).rejects.toMatchObject({ code: 'EACCES' })
})

test('a runtime that cannot run daemons says what it lacks', () => {
  const on =
    (name: 'Node' | 'Bun' | 'Deno', version: string, confined = false) =>
    () =>
      assertRunsDaemons({ name, version, isConfined: () => confined })
  expect(on('Bun', '1.3.14')).toThrow('use Bun 1.4 or later')
  expect(on('Node', '20.20.2')).toThrow('use Node 22.18 or later')
  expect(on('Deno', '2.9.6', true)).toThrow("use 'deno run -A'")
  for (const runs of [on('Bun', '1.10.0'), on('Bun', '2.0.0'), on('Deno', '2.8.0'), on('Node', '22.18.0')]) expect(runs).not.toThrow()
})
