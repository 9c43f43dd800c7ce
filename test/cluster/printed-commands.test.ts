// The commands that `doctor` prints work when they are pasted, and a command that finds no cluster names the server beside it.
import { mkdirSync, mkdtempSync, readdirSync, readFileSync, realpathSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterAll, beforeAll, expect, test } from 'vitest'
import type { Globals } from '../../src/cli/common/globals.ts'
import { withPasteableCommands } from '../../src/cli/doctor/commands.ts'
import { ok } from '../../src/cli/doctor/finding.ts'
import { commandWord } from '../../src/env/node/mod.ts'
import { withRepositoryOf } from '../../src/mon/core/backups/commands.ts'
import { program, root, run, sepiola } from '../support/program.ts'
import { runCommandInside } from '../support/run-command.ts'
import { type RunningServer, runServer } from '../support/server.ts'

const parent = realpathSync(mkdtempSync(join(tmpdir(), 'sepiola-printed-')))
const at = (name: string): string => join(parent, name)
const folder = at("Ada's $data")
const settings = { target: at('old backups'), 'passphrase-file': at('pass phrase') }
let server: RunningServer
beforeAll(async () => {
  writeFileSync(settings['passphrase-file'], 'words that nobody guesses')
  server = await runServer(folder, { MINIO_BROWSER: 'off' })
})
afterAll(async () => {
  await server.stop()
  rmSync(parent, { recursive: true })
})

/** The doctor's own files, and the files whose messages it passes on. */
const SOURCES = [
  ...readdirSync(join(root, 'src/cli/doctor'), { recursive: true, encoding: 'utf8' })
    .filter((name) => name.endsWith('.ts'))
    .map((name) => `src/cli/doctor/${name}`),
  ...['src/mon/core/backups/problems.ts', 'src/cli/backup/job.ts', 'src/cli/backup/repository.ts'],
  ...['src/backup/prune.ts', 'src/backup/repository/lock.ts'],
]

function quotedCommands(): string[] {
  const texts = SOURCES.map((path) => readFileSync(join(root, path), 'utf8'))
  return [...new Set(texts.flatMap((text) => text.match(/'sepiola [^'\n]+'/g) ?? []))]
}

test.skipIf(process.platform === 'win32')('every command that the doctor can print succeeds in another directory', async () => {
  const created = await runCommandInside([
    'backup',
    'create',
    settings.target,
    '--passphrase-file',
    settings['passphrase-file'],
    '--dir',
    folder,
    '--format',
    'json',
  ])
  const globals = { dir: join(folder, '.sepiola'), name: 'client.admin' } as Globals
  let disks = 0
  /** What the reader chooses, and the values that the doctor inserts. */
  const chosen = (word: string, command: string): string => {
    if (word.startsWith('$')) return command.includes('schedule') ? 'nightly' : 'osd.1'
    if (word === 'PATH') mkdirSync(at(`disk-${++disks}`))
    const values = {
      TARGET: at('new'),
      FILE: settings['passphrase-file'],
      PATH: at(`disk-${disks}`),
      OSD: 'osd.0',
      ID: JSON.parse(created.stdout).id,
    }
    return commandWord(values[word as keyof typeof values])
  }
  // These commands make what the others need, and the last one removes it.
  const ORDER = ['schedule set', 'add-osd', 'set-replicas']
  const rank = (command: string): number => (command.includes('--backup') ? 9 : ORDER.findIndex((one) => command.includes(one)) + 1 || 8)
  const commands = quotedCommands().sort((a, b) => rank(a) - rank(b))
  expect(commands.length).toBeGreaterThan(15)
  for (const command of commands) {
    const filled = withRepositoryOf(settings, command).replace(/\$\{[\w.]+\}|\b(?:TARGET|FILE|PATH|OSD|ID)\b/g, (word) =>
      chosen(word, command),
    )
    const line = withPasteableCommands(ok('CODE', filled), globals).cause.slice(1, -1)
    const words = (await run('sh', ['-c', `sepiola() { printf '%s\\n' "$@"; }; ${line}`])).stdout.trimEnd().split('\n')
    expect(words.slice(0, 2), line).toEqual(['--dir', folder])
    if (command.includes('cluster start')) await runCommandInside(['cluster', 'kill', 'osd.1', '--dir', folder])
    // A disk can be replaced only once its data has another copy.
    const isPatient = command.includes('replace-osd')
    const outcome = () => runCommandInside(words).then(({ code, stderr }) => (code === 0 ? 'ok' : `${line}: ${stderr}`))
    if (isPatient) await expect.poll(outcome, { timeout: 90_000 }).toBe('ok')
    else expect(await outcome()).toBe('ok')
  }
})

test.for([
  'doctor',
  'status',
  'osd tree',
  'tell osd.0 version',
  'rados lspools',
  'rbd ls',
  'radosgw-admin bucket list',
  'fs ls /',
  'backup status',
  'activity',
  'trace',
  'upgrade status',
  'machine ls',
  'cluster kill osd.0',
  'cluster snapshot state',
  'backup history',
  'user list',
  'cluster ls',
  'down',
  'fs serve --sftp',
  'service print',
  'dashboard',
  'thrash --dir dta',
])("beside a server, '%s' fails, names the server's folder, and advises no new cluster", async (line) => {
  const { code, stdout, stderr } = await run(process.execPath, [program, ...line.split(' ')], { cwd: parent, env: { SEPIOLA_DIR: '' } })
  expect([code !== 0, stdout + stderr]).toEqual([true, expect.stringContaining(`--dir ${commandWord(folder)} for the server there`)])
  expect(stdout + stderr).not.toMatch(/sepiola up|^ok /m)
})

test.for([
  ['the folder above', parent],
  ['a mistyped folder', at('dta')],
])('with --dir and %s, a command in another directory names the server too', async ([, dir = '']) => {
  const { stderr } = await sepiola(['status', '--dir', dir], { cwd: mkdtempSync(at('elsewhere-')) })
  expect(stderr).toContain(`pass --dir ${commandWord(folder)} for`)
})

test("in a folder below the server's, a command names the server too", async () => {
  const cwd = join(folder, 'notes', 'old')
  mkdirSync(cwd, { recursive: true })
  const { stderr } = await sepiola(['status'], { cwd, env: { SEPIOLA_DIR: '' } })
  expect(stderr).toContain(`pass --dir ${commandWord(folder)} for`)
})
