// `sepiola test`: the command gets a cluster, keeps its own streams and exit status, and leaves nothing behind.
import { once } from 'node:events'
import { mkdtempSync, readdirSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterEach, beforeEach, expect, test } from 'vitest'
import { exited, program, sepiola, spawn } from '../support/program.ts'

const SMALL = ['test', '--osds', '1']
let env: { TMPDIR: string }
beforeEach(() => {
  env = { TMPDIR: mkdtempSync(join(tmpdir(), 'sepiola-command-')) }
})
afterEach(async () => {
  await expect.poll(() => readdirSync(env.TMPDIR).filter((name) => name.startsWith('sepiola')), { timeout: 30_000 }).toEqual([])
  rmSync(env.TMPDIR, { recursive: true })
})

test('the command finds the cluster, has the streams to itself, and gives the status', async () => {
  const script = `cat; "$0" "$1" bucket list --format json; echo "\${AWS_PROFILE-none} $2 $3"; echo oh >&2; exit 7`
  // Without --, and with options that are Sepiola's too.
  const args = [...SMALL, '--bucket', 'photos', 'sh', '-c', script, process.execPath, program, '-k', '--help']
  const ran = await sepiola(args, { env: { ...env, AWS_PROFILE: 'work', SEPIOLA_DIR: 'elsewhere' }, input: 'typed\n' })
  expect(ran).toEqual({ code: 7, stdout: expect.stringMatching(/^typed\n\[\s*"photos"\s*\]\nnone -k --help\n$/), stderr: 'oh\n' })
})

test('a daemon inside the command is not killed from outside, which would end them all', async () => {
  const ran = await sepiola([...SMALL, '--', process.execPath, program, 'cluster', 'kill', 'osd.0'], { env })
  expect(ran).toEqual({ code: 1, stdout: '', stderr: expect.stringContaining("'sepiola test --processes'") })
})

test('a program that is not there is 127', async () => {
  expect(await sepiola([...SMALL, '--', 'pytest -q'], { env })).toEqual({
    code: 127,
    stdout: '',
    stderr: "sepiola: pytest -q: no such program; the command does not run in a shell, so use sh -c '...' for shell syntax\n",
  })
})

test.each([
  ['SIGTERM', 143],
  ['SIGKILL', null],
] as const)('%s takes the cluster away', async (signal, status) => {
  const child = spawn(process.execPath, [program, ...SMALL, '--', 'sh', '-c', 'echo ready; exec cat'], { env: { ...process.env, ...env } })
  await once(child.stdout, 'data')
  child.kill(signal)
  expect(await exited(child)).toBe(status)
  child.stdin.destroy()
})

test.each([
  [['test'], 'missing command to run'],
  [['test', '--osd', '3', '--', 'true'], "did you mean '--osds'?"],
  [['--dir', 'x', 'test', '--', 'true'], 'cannot be used with --dir'],
])('wrong usage starts nothing: %j', async (args, said) => {
  expect(await sepiola(args, { env })).toEqual({ code: 2, stdout: '', stderr: expect.stringContaining(said) })
})
