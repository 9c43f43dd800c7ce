// The runner's summary, exit status and time limit, on small projects in temporary folders.
import { existsSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { expect, onTestFinished, test } from 'vitest'
import { run } from '../support/program.ts'

async function runProject(files: Record<string, string>, ...args: string[]) {
  const cwd = mkdtempSync(join(tmpdir(), 'sepiola-runner-'))
  onTestFinished(() => rmSync(cwd, { recursive: true }))
  const config = { test: { maxWorkers: 1, projects: [{ test: { name: 'long', globals: true, testTimeout: 0 } }] } }
  writeFileSync(join(cwd, 'vitest.config.mjs'), `export default ${JSON.stringify(config)}`)
  for (const [name, text] of Object.entries(files)) writeFileSync(join(cwd, `${name}.test.ts`), text)
  const { code, stdout, stderr } = await run(process.execPath, [join(import.meta.dirname, 'main.ts'), 'long', ...args], { cwd })
  return { cwd, code, stderr, summary: stdout.split('== Summary')[1]?.trim().split('\n').slice(1) }
}

const PASSES = "test('passes', () => {})"

test('the summary names skipped tests, and gives the place and the reason of each kind of failure', async () => {
  const { cwd, code, summary } = await runProject(
    {
      a: `${PASSES}
        test('uploads', ({ skip }) => skip('it needs aws'))
        describe.skipIf(true)('rclone', () => { test('syncs', () => {}) })
        test('refills', () => { throw new Error('expected\\n  \\u001b[31m29\\u001b[39m to be 36') })`,
      b: "throw new Error('It printed: ' + 'progress '.repeat(500) + 'EBUSY')",
      c: `describe('suite', () => { afterAll(() => { throw new Error('in a hook') }); ${PASSES} })`,
      d: "test('leaks', () => { Promise.reject(new Error('unhandled')); return new Promise((done) => setTimeout(done)) })",
    },
    '--first=0',
    '--failures=failures.txt',
  )
  expect(summary?.slice(0, 2).sort()).toEqual(['skipped: a.test.ts: rclone > syncs', 'skipped: a.test.ts: uploads (it needs aws)'])
  expect(summary?.slice(2)).toEqual([
    'failed: a.test.ts: refills',
    expect.stringMatching(/^ {2}a\.test\.ts:\d+: expected 29 to be 36$/),
    'failed: b.test.ts',
    expect.stringMatching(/It printed: .{500,600}EBUSY$/),
    'failed: c.test.ts',
    expect.stringContaining('in a hook'),
    'failed: an error outside the tests',
    expect.stringContaining('unhandled'),
    '3 passed, 4 failed, 2 skipped',
  ])
  expect(readFileSync(join(cwd, 'failures.txt'), 'utf8').trimEnd().split('\n')).toEqual(summary?.slice(2, -1))
  expect(code).toBe(1)
})

test('a worker that dies fails the run', async () => {
  expect(await runProject({ a: "test('dies', () => process.kill(process.pid, 'SIGKILL'))" })).toMatchObject({ code: 1 })
})

test.each([['--seconds=soon'], ['--unknown'], ['a.test', 'missing']])('the argument %s is refused', async (...args) => {
  expect(await runProject({ a: PASSES }, ...args)).toMatchObject({ code: 2, stderr: expect.stringContaining('usage:') })
})

test.runIf(process.platform === 'linux')('a time limit names the unfinished files, and ends what they have started', async () => {
  const hangs = `
    import { spawn } from 'node:child_process'
    import { writeFileSync } from 'node:fs'
    test('hangs', () => {
      const { pid } = spawn('sleep', ['600'], { detached: true, stdio: 'ignore' })
      writeFileSync('left.json', JSON.stringify({ pid, folder: process.env.TMPDIR }))
      return new Promise(() => {})
    })`
  const { cwd, code, summary } = await runProject({ a: PASSES, b: PASSES, c: hangs }, '--first=4', '--seconds=30')
  expect(summary).toEqual(['interrupted: c.test.ts', 'not reached: a.test.ts', '1 passed, 0 failed, 0 skipped'])
  expect(code).toBe(0)
  const { pid, folder } = JSON.parse(readFileSync(join(cwd, 'left.json'), 'utf8')) as { pid: number; folder: string }
  expect(existsSync(folder)).toBe(false)
  await expect.poll(() => existsSync(`/proc/${pid}/exe`)).toBe(false)
})
