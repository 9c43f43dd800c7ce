// The GitHub Action: its script, run as a runner would, and its metadata under actionlint.
import { copyFileSync, existsSync, mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { delimiter, join } from 'node:path'
import { afterAll, expect, test } from 'vitest'
import { readPage } from '../support/pages.ts'
import { hasProgram, type RunResult, root, run, sepiola } from '../support/program.ts'

const dir = mkdtempSync(join(tmpdir(), 'sepiola action-'))
afterAll(() => rmSync(dir, { recursive: true, force: true }))

const files = { GITHUB_ENV: join(dir, 'env'), GITHUB_OUTPUT: join(dir, 'output'), GITHUB_PATH: join(dir, 'path') }
const script = readFileSync(join(root, 'action.yml'), 'utf8').split('run: |\n')[1] as string
const step = (env: NodeJS.ProcessEnv): Promise<RunResult> =>
  run('bash', ['--noprofile', '--norc', '-eo', 'pipefail', '-c', script], {
    cwd: dir,
    env: { ...files, GITHUB_ACTION_PATH: root, RUNNER_TEMP: dir, ...env },
  })
const valuesIn = (file: string): Record<string, string> =>
  Object.fromEntries([...readFileSync(file, 'utf8').matchAll(/^(\w+)<<(.+)\n([\s\S]*?)\n\2$/gm)].map(([, name, , value]) => [name, value]))
const workflow = /```yaml\n([\s\S]*?)```/.exec(readPage('docs/testing/other-languages.md'))?.[1] as string

test('later steps have the cluster and the command, and the log has no secret', async () => {
  const { code, stdout, stderr } = await step({ INPUT_BUCKETS: 'one,\ntwo', INPUT_ARGS: '--osds 1\n--mds 0', AWS_SESSION_TOKEN: 'of AWS' })
  expect(code, stdout + stderr).toBe(0)
  const env = valuesIn(files.GITHUB_ENV)
  try {
    expect(env['AWS_SESSION_TOKEN']).toBe('')
    expect(valuesIn(files.GITHUB_OUTPUT)).toEqual({ endpoint: env['AWS_ENDPOINT_URL'], dir: env['SEPIOLA_DIR'] })
    const secret = env['AWS_SECRET_ACCESS_KEY'] as string
    expect(`${stdout}${stderr}`.split('\n').filter((line) => line.includes(secret))).toEqual([`::add-mask::${secret}`])
    const PATH = readFileSync(files.GITHUB_PATH, 'utf8').trim() + delimiter + process.env['PATH']
    expect(JSON.parse((await run('sepiola', ['bucket', 'list'], { env: { ...env, PATH } })).stdout)).toEqual(['one', 'two'])
  } finally {
    await sepiola(['down'], { env })
  }
})

test("the steps of the manual's workflow pass", async (context) => {
  if (!(await hasProgram('rbd')) || (await run('/usr/bin/python3', ['-c', 'import cephfs'])).code !== 0)
    context.skip('it needs ceph-common and python3-cephfs')
  expect((await step({ INPUT_ARGS: /args: (.*)/.exec(workflow)?.[1] })).code).toBe(0)
  const env = valuesIn(files.GITHUB_ENV)
  try {
    const { code, stderr } = await run('bash', ['-eo', 'pipefail', '-c', workflow.split('run: |\n')[1] as string], { cwd: dir, env })
    expect(code, stderr).toBe(0)
    expect((await sepiola(['fs', 'ls', '/'], { env })).stdout).toMatch(/made[\s\S]*volumes/)
  } finally {
    await sepiola(['down'], { env })
  }
})

test('the step runs node.exe where the package `node` has installed it, as on Windows', async () => {
  const action = join(dir, 'on windows')
  for (const folder of ['dist', 'node_modules/node/bin']) mkdirSync(join(action, folder), { recursive: true })
  writeFileSync(join(action, 'dist/sepiola.js'), '')
  writeFileSync(join(action, 'node_modules/node/bin/node'), 'This file intentionally left blank', { mode: 0o755 })
  writeFileSync(join(action, 'node_modules/node/bin/node.exe'), '#!/bin/sh\necho "$1"\n', { mode: 0o755 })
  expect(await step({ GITHUB_ACTION_PATH: action })).toEqual({ code: 0, stdout: `${action}/scripts/action.ts\n`, stderr: '' })
})

test('a wrong option fails the step, with its sentence', async () => {
  expect(await step({ INPUT_ARGS: '--osd 3' })).toMatchObject({
    code: 2,
    stdout: expect.stringMatching(/^::error::.*did you mean '--osds'/),
  })
})

test("actionlint takes the manual's workflow and the action", async (context) => {
  const fetched = join(root, '.tmp', 'clients', 'actionlint', 'bin', 'actionlint')
  if (!existsSync(fetched) && !(await hasProgram('actionlint'))) {
    process.stderr.write("the Action's lint is skipped: it needs actionlint\n")
    context.skip('it needs actionlint')
  }
  for (const folder of ['.git', '.github/workflows']) mkdirSync(join(dir, folder), { recursive: true })
  copyFileSync(join(root, 'action.yml'), join(dir, 'action.yml'))
  writeFileSync(join(dir, '.github/workflows/test.yml'), workflow.replace(/uses: OWNER\S+/, 'uses: ./'))
  expect(await run(existsSync(fetched) ? fetched : 'actionlint', [], { cwd: dir })).toEqual({ code: 0, stdout: '', stderr: '' })
})
