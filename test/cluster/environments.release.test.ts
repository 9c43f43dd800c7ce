// The built package where test suites run it: under jsdom, under Jest with ES modules, with several fixtures in one process, and on an old Node.
import { existsSync, mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterAll, beforeAll, expect, type TestContext, test } from 'vitest'
import { installCopy } from '../support/installed-copy.ts'
import { type RunResult, root, run } from '../support/program.ts'

const home = mkdtempSync(join(tmpdir(), 'sepiola-environments-'))
beforeAll(() => {
  installCopy(home)
  writeFileSync(join(home, 'package.json'), '{ "type": "module" }')
})
afterAll(() => rmSync(home, { recursive: true, force: true }))

const ofThisRun = Object.keys(process.env).filter((name) => /^(VITEST|NODE_TEST)/.test(name))
const env = { ...Object.fromEntries(ofThisRun.map((name) => [name, undefined])), NO_COLOR: '1', AWS_EC2_METADATA_DISABLED: 'true' }

/** Runs Node in a new folder that holds these files. */
function node(files: Record<string, string>, args: string[]): Promise<RunResult> {
  const cwd = mkdtempSync(join(home, 'project-'))
  mkdirSync(join(cwd, 'cache'))
  for (const [name, text] of Object.entries({ 'package.json': '{ "type": "module" }', ...files })) writeFileSync(join(cwd, name), text)
  return run(process.execPath, args, { cwd, env, timeoutMs: 180_000 })
}
function passes({ code, stdout, stderr }: RunResult): void {
  expect(code, stdout + stderr).toBe(0)
}
/** The folder of a package that .ci/install-clients fetches. */
function client(name: string, { skip }: TestContext): string {
  const folder = join(root, '.tmp', 'clients', name, 'node_modules', name)
  if (existsSync(folder)) return folder
  process.stderr.write(`a test is skipped: .ci/install-clients --release fetches ${name}\n`)
  return skip(`it needs ${name}`)
}

/** Hands the bytes, dates, URLs and signals of the test's realm to each interface. */
const tour = (runner: string): string => `
import { Cluster } from 'sepiola'
import { FileSystem } from 'sepiola/cephfs'
import { Image, RBD } from 'sepiola/rbd'
import { useCluster } from 'sepiola/${runner}'
const cluster = useCluster({ osds: 1, mds: 1, buckets: ['photos'], isolate: false })
test('values of this realm', async () => {
  expect(process.env.AWS_ENDPOINT_URL).toBe(cluster.s3.endpoint)
  const { signal } = new AbortController()
  const rados = await cluster.connect()
  await rados.createPool('rbd', { pgNum: 1, signal })
  const io = await rados.openPool('rbd')
  await RBD.create(io, 'disk', 1 << 20)
  const image = await Image.open(io, 'disk')
  const fs = await FileSystem.mount(rados, { signal })
  for (const bytes of [new Uint8Array([1, 2]), Buffer.from([3, 4])]) {
    await io.operate('a', (op) => op.writeFull(bytes).setXattr('k', bytes), { mtime: new Date(5000), signal })
    expect([...(await io.read('a')), ...(await io.getXattr('a', 'k')), +(await io.stat('a')).mtime]).toEqual([...bytes, ...bytes, 5000])
    await image.write(0, bytes, { signal })
    expect([...(await image.read(0, 2))]).toEqual([...bytes])
    await fs.writeFile(new URL('file:///file'), bytes, { signal })
    await fs.utimes(new Uint8Array([47, 102, 105, 108, 101]), new Date(5000), new Date(5000))
    expect([...(await fs.readFile('/file')), (await fs.stat('/file')).mtimeMs]).toEqual([...bytes, 5000])
  }
  await expect(fs.readFile('/file', { signal: AbortSignal.abort() })).rejects.toMatchObject({ code: 'ABORT_ERR' })
  await image.close()
  await fs.unmount()
  await rados.close()
  await Cluster.simulate({ mons: 1, osds: 1, faults: 'none', signal }, async (sim) => {
    expect((await sim.fetch(new URL(sim.s3.endpoint), { method: 'PUT', signal })).ok).toBe(false)
    await expect(sim.fetch(sim.s3.endpoint, { signal: AbortSignal.abort() })).rejects.toMatchObject({ name: 'AbortError' })
  })
}, 120_000)`
const VITEST = [join(root, 'node_modules', 'vitest', 'vitest.mjs'), 'run', '--globals']

test("every interface works in Vitest's jsdom environment", async (context) => {
  // Vitest imports jsdom from its own folder, where it is not installed.
  const hook = `import { registerHooks } from 'node:module'
    import { pathToFileURL } from 'node:url'
    const jsdom = pathToFileURL(${JSON.stringify(join(client('jsdom', context), 'lib', 'api.js'))}).href
    registerHooks({ resolve: (name, context, next) => next(name === 'jsdom' ? jsdom : name, context) })`
  const environment = `import './hook.js'
    import { builtinEnvironments } from 'vitest/runtime'
    export default builtinEnvironments.jsdom`
  passes(await node({ 'a.test.js': tour('vitest'), 'hook.js': hook, 'jsdom.js': environment }, [...VITEST, '--environment', './jsdom.js']))
})

test("every interface works in a context of Vitest's vm pool", async () => {
  passes(await node({ 'a.test.js': tour('vitest') }, [...VITEST, '--pool', 'vmForks']))
})

test.for(['node', 'jsdom'])('every interface works under Jest with ES modules, in the %s environment', async (name, context) => {
  const testEnvironment = name === 'node' ? name : client('jest-environment-jsdom', context)
  const config = JSON.stringify({ transform: {}, testEnvironment, cacheDirectory: 'cache' })
  const jest = join(client('jest', context), 'bin', 'jest.js')
  passes(await node({ 'a.test.js': tour('jest'), 'jest.config.json': config }, ['--experimental-vm-modules', jest, '--runInBand']))
})

test('one S3 client serves successive fixtures, and the variables follow nested and awaited fixtures', async () => {
  const suite = `
    import assert from 'node:assert'
    import { describe, test } from 'node:test'
    import { S3 } from '@aws-sdk/client-s3'
    import { useCluster } from 'sepiola/node-test'
    const s3 = new S3({})
    const options = { osds: 1, buckets: ['photos'], isolate: false }
    const isCurrent = (cluster) => test('variables', () => assert.equal(process.env.AWS_ENDPOINT_URL, cluster.s3.endpoint))
    const put = () => test('put', async () => void (await s3.putObject({ Bucket: 'photos', Key: 'a', Body: 'x' })))
    if (process.env.AWAITED) {
      for (const name of ['first', 'second']) describe(name, async () => isCurrent(await useCluster(options)))
    } else {
      describe('first', () => { useCluster(options); put() })
      describe('second', () => {
        const outer = useCluster(options)
        describe('nested', () => isCurrent(useCluster(options)))
        isCurrent(outer)
        put()
      })
    }
    test('nothing is left', () => assert.equal(process.env.AWS_ENDPOINT_URL, undefined))`
  passes(await node({ 'suite.js': suite }, ['suite.js']))
  passes(await node({ 'suite.js': suite.replace('process.env.AWAITED', 'true') }, ['suite.js']))
})

test('an old Node gets the same short message from the command and from every entry', async () => {
  const message =
    "Sepiola needs Node 22.18 or later, but this is Node 20.11.0. Install a newer Node. In a project, 'npm install --save-dev node@24' does that for npx and npm's scripts."
  const { exports } = JSON.parse(readFileSync(join(root, 'package.json'), 'utf8')) as { exports: object }
  const entries = Object.keys(exports).flatMap((path) => (path === './package.json' ? [] : [`sepiola${path.slice(1)}`]))
  const files = {
    'old.cjs': "Object.defineProperty(process.versions, 'node', { value: '20.11.0' }); delete process.getBuiltinModule",
    'load.js': `import { createRequire } from 'node:module'
      const require = createRequire(import.meta.url)
      for (const entry of ${JSON.stringify(entries)})
        for (const load of [() => import(entry), async () => require(entry)]) console.log(await load().then(() => entry, (error) => error.message))`,
  }
  const { stdout } = await node(files, ['--require', './old.cjs', 'load.js'])
  expect(stdout.trim().split('\n')).toEqual(Array(2 * entries.length).fill(message))
  const command = await node(files, ['--require', './old.cjs', join(root, 'dist', 'sepiola.js'), '--version'])
  expect([command.code, command.stderr]).toEqual([1, `${message}\n`])
})
