// The runner's summary, exit status, order and record of durations, on small projects in temporary folders.
import { mkdirSync, mkdtempSync, readFileSync, rmSync, symlinkSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { dirname, join } from 'node:path'
import { expect, onTestFinished, test } from 'vitest'
import { root, run } from '../support/program.ts'

const IMPORTS = "import { afterAll, describe, test } from 'vitest'\n"
const PASSES = "test('passes', () => {})"
const DURATION = /^ *\d+ s {2}/

async function runProject(files: Record<string, string>, ...args: string[]) {
  const cwd = mkdtempSync(join(tmpdir(), 'sepiola-runner-'))
  onTestFinished(() => rmSync(cwd, { recursive: true }))
  symlinkSync(join(root, 'node_modules'), join(cwd, 'node_modules'), 'junction')
  writeFileSync(join(cwd, 'package.json'), '{ "type": "module" }')
  for (const [name, text] of Object.entries(files)) {
    const isTest = !name.endsWith('.json')
    const path = join(cwd, 'test', isTest ? `${name}.test.ts` : name)
    mkdirSync(dirname(path), { recursive: true })
    writeFileSync(path, isTest ? IMPORTS + text : text)
  }
  const { code, stdout, stderr } = await run(process.execPath, [join(import.meta.dirname, 'main.ts'), 'short', ...args], { cwd })
  const lines = stdout.split('== Summary')[1]?.trim().split('\n').slice(1) ?? []
  const slowest = lines.filter((line) => DURATION.test(line)).map((line) => line.replace(DURATION, ''))
  return { cwd, code, stdout, stderr, slowest, summary: lines.slice(slowest.length).join('\n') }
}

test('the summary names skipped tests, and gives the place and the reason of each kind of failure', async () => {
  const { code, stdout, summary } = await runProject({
    a: `${PASSES}
      test('uploads', ({ skip }) => skip('it needs aws'))
      describe.skipIf(true)('rclone', () => { test('syncs', () => {}) })
      test('refills', () => { throw new Error('expected\\n  \\u001b[31m29\\u001b[39m to be 36') })`,
    b: "throw new Error('It printed: ' + 'progress '.repeat(500) + 'EBUSY')",
    c: `describe('suite', () => { afterAll(() => { throw new Error('in a hook') }); ${PASSES} })`,
    d: "test('leaks', () => { Promise.reject(new Error('unhandled')); return new Promise((done) => setTimeout(done)) })",
  })
  for (const expected of [
    /^skipped: test\/a\.test\.ts: rclone > syncs$/m,
    /^skipped: test\/a\.test\.ts: uploads \(it needs aws\)$/m,
    /^failed: test\/a\.test\.ts: refills\n {2}a\.test\.ts:\d+: expected 29 to be 36$/m,
    /^failed: test\/b\.test\.ts\n.*It printed: .{500,600}EBUSY$/m,
    /^failed: test\/c\.test\.ts\n.*in a hook$/m,
    /^failed: an error outside the tests\n.*unhandled$/m,
    /\n3 passed, 4 failed, 2 skipped$/,
  ])
    expect(summary).toMatch(expected)
  expect(stdout, 'the line that reports the failure at once').toMatch(/^failed: test\/b\.test\.ts\n.*It printed: (progress ){500}EBUSY$/m)
  expect(code).toBe(1)
})

test('a worker that dies fails the run', async () => {
  const { code, summary } = await runProject({ a: "test('dies', () => process.kill(process.pid, 'SIGKILL'))" })
  expect(summary).toContain('did not finish: test/a.test.ts')
  expect(code).toBe(1)
})

test.each([['--through=soon'], ['--unknown'], ['--shard=3/2'], ['--shard=0/0'], ['a.test', 'missing']])(
  'the argument %s is refused',
  async (...args) => {
    expect(await runProject({ a: PASSES }, ...args)).toMatchObject({ code: 2, stderr: expect.stringContaining('usage:') })
  },
)

test('several runs have each file once, at its largest size, and record its duration', async () => {
  const notes = (name: string): string => `
    import { appendFileSync } from 'node:fs'
    test('notes', () => appendFileSync('notes', '${name} ' + process.env.SEPIOLA_TEST_SIZE + ' ' + process.env.SEPIOLA_TEST_OWNER + '\\n'))`
  const before = { short: { 'test/removed.test.ts': 5 }, release: { 'test/a.scaled.test.ts': 9 } }
  const files = { 'a.scaled': notes('a'), 'b.release': notes('b'), 'unit/rgw/usage/quotas': notes('quotas') }
  const { cwd, code, slowest } = await runProject(
    { ...files, 'runner/durations.json': JSON.stringify(before) },
    '--through=long',
    '--record',
  )
  expect(code).toBe(0)
  expect(readFileSync(join(cwd, 'notes'), 'utf8').trim().split('\n').sort()).toEqual([
    'a long undefined',
    'quotas long undefined',
    "quotas short an account's IAM user",
  ])
  expect(slowest).toEqual(expect.arrayContaining(['test/a.scaled.test.ts', "as an account's IAM user"]))
  const after = JSON.parse(readFileSync(join(cwd, 'test/runner/durations.json'), 'utf8'))
  expect(after).toMatchObject({ long: { 'test/a.scaled.test.ts': expect.any(Number) }, release: before.release })
  expect(Object.keys(after.short)).toEqual(['test/unit/rgw/usage/quotas.test.ts'])
})
