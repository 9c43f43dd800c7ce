// The test fixtures as users run them: the example projects pass, and programs that do not stop their cluster still exit.
import { cpSync, existsSync, mkdirSync, mkdtempSync, readdirSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterAll, beforeAll, expect, test } from 'vitest'
import { installCopy } from '../support/installed-copy.ts'
import { type RunResult, root, run, sepiola } from '../support/program.ts'

const home = mkdtempSync(join(tmpdir(), 'sepiola-fixtures-'))
const temporary = join(home, 'tmp')
beforeAll(() => {
  installCopy(home)
  for (const name of ['vitest', 'node-test', 'jest']) {
    cpSync(join(root, 'examples', name), join(home, name), { recursive: true, filter: (path) => !path.endsWith('node_modules') })
  }
  mkdirSync(temporary)
})
afterAll(() => rmSync(home, { recursive: true, force: true }))

/** As a developer with a profile for the real AWS would, and outside of this suite's runner. */
const ours = Object.fromEntries(Object.keys(process.env).flatMap((name) => (/^(VITEST|NODE_TEST)/.test(name) ? [[name, undefined]] : [])))
const env = { ...ours, AWS_PROFILE: 'production', AWS_SESSION_TOKEN: 'stale', NO_COLOR: '1', TMPDIR: temporary }
async function node(folder: string, args: string[]): Promise<RunResult> {
  const ran = await run(process.execPath, args, { cwd: join(home, folder), env, timeoutMs: 180_000 })
  expect(ran.code, ran.stdout + ran.stderr).toBe(0)
  expect(readdirSync(temporary).filter((name) => name.startsWith('sepiola-'))).toEqual([])
  return ran
}

test('the example for Vitest passes', async () => {
  expect((await node('vitest', [join(root, 'node_modules', 'vitest', 'vitest.mjs'), 'run'])).stdout).toMatch(/Tests +4 passed/)
})

test('the example for node:test passes', async () => {
  expect((await node('node-test', ['--test', '--test-reporter=tap'])).stdout).toMatch(/^# pass 2$/m)
})

test('the example for Jest passes, and Jest ends by itself', async ({ skip }) => {
  const jest = join(root, '.tmp', 'clients', 'jest', 'node_modules', 'jest', 'bin', 'jest.js')
  if (!existsSync(jest)) {
    process.stderr.write('examples/jest is skipped: .ci/install-clients fetches Jest\n')
    skip('it needs Jest')
  }
  const { stderr } = await node('jest', [jest, '--runInBand'])
  expect(stderr).toMatch(/Tests: +4 passed/)
  expect(stderr).not.toMatch(/did not exit|failed to exit/)
})

test.each(['inline', 'processes'])('a program that forgets its cluster, connection and image does its work and ends: %s', async (mode) => {
  writeFileSync(
    join(home, `${mode}.mjs`),
    `import { Cluster } from 'sepiola'
     import { Image, RBD } from 'sepiola/rbd'
     const cluster = await Cluster.start({ mode: '${mode}', mons: 1, osds: 1, rgw: 0 })
     await cluster.pause('mon.a')
     setTimeout(() => cluster.resume('mon.a'), 1200).unref()
     const rados = await cluster.connect()
     await rados.createPool('rbd', { pgNum: 1 })
     const io = await rados.openPool('rbd')
     await RBD.create(io, 'disk', 1 << 20)
     const image = await Image.open(io, 'disk')
     // Longer than a cluster holds its program after a call.
     await cluster.pause('osd.0')
     setTimeout(() => cluster.resume('osd.0'), 1200).unref()
     await image.write(0, Buffer.from('done'))
     console.log(String(Buffer.from(await image.read(0, 4))), cluster.dir)`,
  )
  const { code, stdout, stderr } = await run(process.execPath, [`${mode}.mjs`], { cwd: home, env, timeoutMs: 60_000 })
  const [said, dir = ''] = stdout.trim().split(' ')
  expect([code, said], stderr).toEqual([0, 'done'])
  await expect.poll(() => existsSync(dir), { timeout: 30_000 }).toBe(false)
})

test('a cluster on a port that others know keeps its program alive, as a server does', async () => {
  writeFileSync(
    join(home, 'server.mjs'),
    `import { Cluster } from 'sepiola'
     const cluster = await Cluster.start({ osds: 1, s3Host: '127.0.0.1' })
     setTimeout(() => cluster.stop().then(() => console.log('was alive')), 2500).unref()`,
  )
  expect((await node('.', ['server.mjs'])).stdout).toBe('was alive\n')
})

test('a command in any language resets its cluster and injects faults over HTTP, which requires the address', async () => {
  const script = `
    const post = async (url, body) => { const answer = await fetch(url, { method: 'POST', body }); console.log(answer.status, (await answer.text()).slice(0, 60).trim()) }
    const control = process.env.SEPIOLA_CONTROL
    await post(control + '/reset')
    await post(control + '/advance', '[1000]')
    await post(control + '/kill', '["osd.9"]')
    await post(control + '/kill', 'osd.0')
    await post(control + '/stop')
    await post(new URL('/reset', control))`
  const { stdout, stderr } = await sepiola(['test', '--osds', '1', '--', process.execPath, '--input-type=module', '-e', script])
  expect(stdout.trim().split('\n'), stderr).toEqual([
    '200 null',
    '200 null',
    expect.stringMatching(/^400 .*osd.9 does not exist/),
    expect.stringMatching(/^400 .*invalid request body/),
    expect.stringMatching(/^400 .*expected a POST/),
    expect.stringMatching(/^403 /),
  ])
})
