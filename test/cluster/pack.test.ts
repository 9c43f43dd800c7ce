// The package that `npm pack` makes, installed into an empty folder: the command, the library and its types work.
// PACK_NODE names the Node that runs it (scripts/test-nodes.ts).
import { once } from 'node:events'
import { globSync, mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync, statSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { delimiter, dirname, join } from 'node:path'
import { build } from 'esbuild'
import { afterAll, beforeAll, expect, test } from 'vitest'
import { entryPoints } from '../../scripts/build.ts'
import { exited, root, run, spawn } from '../support/program.ts'

const node = process.env['PACK_NODE'] ?? process.execPath
const PATH = dirname(node) + delimiter + process.env['PATH']

let dir: string
let tarball: string
let app: string
const must = async (command: string, args: string[], cwd: string): Promise<string> => {
  const { code, stdout, stderr } = await run(command, args, { cwd, timeoutMs: 240_000, env: { SEPIOLA_DIR: '', PATH } })
  if (code !== 0) throw new Error(`${command} ${args.join(' ')} failed with ${code}: ${stderr || stdout}`)
  return stdout
}

beforeAll(async () => {
  dir = mkdtempSync(join(tmpdir(), 'sepiola-pack-'))
  app = join(dir, 'app')
  mkdirSync(app)
  const packed = await run('npm', ['pack', '--pack-destination', dir], { cwd: root, timeoutMs: 240_000 })
  expect(packed.code, packed.stderr).toBe(0)
  tarball = join(dir, readdirSync(dir).find((name) => name.endsWith('.tgz')) as string)
  writeFileSync(join(app, 'package.json'), '{"name":"app","private":true,"type":"module"}')
  await must('npm', ['install', '--no-audit', '--no-fund', '--prefer-offline', '--ignore-scripts', tarball], app)
}, 300_000)
afterAll(() => rmSync(dir, { recursive: true, force: true }))

test('no install script compiles', () => {
  const { packages } = JSON.parse(readFileSync(join(app, 'package-lock.json'), 'utf8')) as {
    packages: Record<string, { hasInstallScript?: boolean }>
  }
  // The first finds its prebuilt binary, the second compares version numbers.
  const harmless = ['node_modules/classic-level', 'node_modules/protobufjs']
  expect(Object.keys(packages).filter((name) => packages[name]?.hasInstallScript && !harmless.includes(name))).toEqual([])
})

test('every bundled library has its licence text in the notices', () => {
  const notices = readFileSync(join(app, 'node_modules/sepiola/dist/NOTICES.txt'), 'utf8')
    .split(/^==== /m)
    .slice(1)
  expect(notices.map((notice) => notice.split(' ')[0])).toContain('xxhash-wasm')
  expect(notices.filter((notice) => notice.length < 500 || /^.*\(undefined\)/.test(notice))).toEqual([])
})

test('npx sepiola up reaches HEALTH_OK, serves its page and SFTP, and down ends it', async () => {
  const common = ['--dir', join(dir, 'data')]
  const out = await must(
    'npx',
    ['sepiola', 'up', ...common, '--mons', '1', '--osds', '1', '--detach', '--port-base', '0', '--s3-port', '0'],
    app,
  )
  const program = join(app, 'node_modules', '.bin', 'sepiola')
  const sftp = spawn(node, [program, 'fs', 'serve', '--sftp', '--port', '0', ...common], { stdio: ['ignore', 'pipe', 'ignore'] })
  try {
    expect(out).toMatch(/^HEALTH_OK/)
    expect(String(await Promise.race([once(sftp.stdout, 'data'), exited(sftp)]))).toMatch(/sftp/i)
    const page = /dashboard +(http:\/\/[^/\s]+)/.exec(out)?.[1]
    for (const file of ['main.js', 'program/lab.js']) expect((await fetch(`${page}/${file}`, { method: 'HEAD' })).status).toBe(200)
  } finally {
    sftp.kill()
    await exited(sftp)
    await must(node, [program, 'down', ...common], app)
  }
})

test('a program embeds a cluster, and its next run has the code that this one has compiled', async () => {
  writeFileSync(
    join(app, 'embed.mjs'),
    `import { Cluster } from 'sepiola'
     const cluster = await Cluster.start({ mons: 1, osds: 3 })
     const rados = await cluster.connect()
     await rados.createPool('data')
     const io = await rados.openPool('data')
     await io.writeFull('a', new TextEncoder().encode('hello'))
     console.log(new TextDecoder().decode(await io.read('a')), cluster.s3.endpoint.startsWith('http://'))
     await rados.close()
     await cluster.stop()`,
  )
  const kept = join(dir, 'compiled')
  const embed = async (): Promise<number[]> => {
    const { stdout, stderr } = await run(node, ['embed.mjs'], { cwd: app, env: { NODE_COMPILE_CACHE: kept } })
    expect(stdout, stderr).toBe('hello true\n')
    return globSync(join(kept, 'compiled-sepiola-*', 'embedded-*')).map((file) => statSync(file).ino)
  }
  const first = await embed()
  expect(first).toHaveLength(1)
  // The second run could use all that the first has left.
  expect(await embed()).toEqual(first)
})

test('a bundle of a program works without the files of the package', async () => {
  const outfile = join(dir, 'bundle.mjs')
  const contents = "import { Rados } from 'sepiola/librados'\nconsole.log(typeof Rados.connect)"
  await build({ stdin: { contents, resolveDir: app }, outfile, bundle: true, platform: 'node', format: 'esm', logLevel: 'silent' })
  expect(await must(node, [outfile], dir)).toBe('function\n')
})

test('CommonJS programs load it with require()', async () => {
  writeFileSync(
    join(app, 'load.cjs'),
    "console.log(typeof require('sepiola').Cluster.start, typeof require('sepiola/librados').Rados.connect)",
  )
  expect(await must(node, ['load.cjs'], app)).toBe('function function\n')
})

test.each([
  ["rados.openPool('nope')", /^RadosError: pool 'nope' does not exist$/m],
  ["rados.openPool('data').then((io) => io.read('nope'))", /^RadosError: data\/nope: \(2\) No such file or directory$/m],
  ["FileSystem.mount(rados).then((fs) => fs.readFile('/nope'))", /^Error: ENOENT: no such file or directory, open '\/nope'$/m],
])('an uncaught error prints a few short lines that include the caller: %s', async (call, said) => {
  writeFileSync(
    join(app, 'uncaught.mjs'),
    `import { Cluster } from 'sepiola'
     import { FileSystem } from 'sepiola/cephfs'
     const cluster = await Cluster.start({ osds: 1, size: 1, mds: 1 })
     const rados = await cluster.connect()
     await rados.createPool('data', { pgNum: 1 })
     async function mine() {
       await ${call}
     }
     await mine()`,
  )
  const { code, stderr } = await run(node, ['uncaught.mjs'], { cwd: app })
  expect(code).toBe(1)
  expect(stderr).toMatch(said)
  expect(stderr).toMatch(/at async mine .*uncaught\.mjs:7/)
  const lines = stderr.trim().split('\n')
  expect(lines.length).toBeLessThanOrEqual(20)
  expect(Math.max(...lines.map((line) => line.length))).toBeLessThan(180)
})

test('every export resolves, with its types', async () => {
  const manifest = JSON.parse(readFileSync(join(root, 'package.json'), 'utf8')) as {
    exports: Record<string, string | { default: string; types: string }>
  }
  const subpaths = Object.entries(manifest.exports).filter(
    (e): e is [string, { default: string; types: string }] => typeof e[1] !== 'string',
  )
  expect(subpaths.map(([, e]) => e.default).sort()).toEqual(
    Object.keys(entryPoints)
      .map((name) => `./dist/${name}.js`)
      .sort(),
  )
  // These need their peer dependencies, and have tests of their own.
  const specifiers = subpaths.map(([name]) => `sepiola${name.slice(1)}`).filter((name) => !/(vitest|testcontainers)$/.test(name))
  await must(
    node,
    [
      '--input-type=module',
      '-e',
      `const require = (await import('node:module')).createRequire(import.meta.url)
    for (const name of ${JSON.stringify(specifiers)}) {
      const [required, imported] = [require(name), await import(name)]
      // Jest's are bound to the context that requires them.
      const isSame = Object.keys(imported).every((key) => (name === 'sepiola/jest' ? key === 'inContext' || key in required : imported[key] === required[key]))
      if (!isSame) throw new Error(name + ' is loaded twice')
    }`,
    ],
    app,
  )
  writeFileSync(join(app, 'types.cts'), "import { Image } from 'sepiola/rbd'\nexport const wrong: number = Image\n")
  writeFileSync(join(app, 'all.ts'), specifiers.map((name, n) => `export * as room${n} from '${name}'\n`).join(''))
  writeFileSync(
    join(app, 'types.ts'),
    `import { Cluster } from 'sepiola'\nimport type { Rados, IoCtx } from 'sepiola/librados'\nconst start: typeof Cluster.start = Cluster.start\nexport async function use(r: Rados): Promise<IoCtx> { void start; return r.openPool('x') }\nexport const wrong: number = Cluster.start\n`,
  )
  const tsc = join(root, 'node_modules', 'typescript', 'bin', 'tsc')
  const { stdout } = await run(
    process.execPath,
    [
      tsc,
      '--noEmit',
      '--strict',
      '--module',
      'node16',
      '--target',
      'es2024',
      '--lib',
      'es2024,esnext.disposable,dom',
      '--skipLibCheck',
      'false',
      'types.ts',
      'types.cts',
      'all.ts',
    ],
    { cwd: app },
  )
  expect(stdout.split('\n').filter((line) => /error TS/.test(line))).toEqual([
    expect.stringMatching(/^types\.cts\(2,14\): error TS2322/),
    expect.stringMatching(/^types\.ts\(5,14\): error TS2322/),
  ])
})
