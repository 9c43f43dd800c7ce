// The package that `npm pack` makes, installed into an empty folder: the command, the library and its types work.
// PACK_NODE names the Node that runs it (scripts/test-nodes.ts).
import { once } from 'node:events'
import {
  existsSync,
  globSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  renameSync,
  rmSync,
  statSync,
  writeFileSync,
} from 'node:fs'
import { tmpdir } from 'node:os'
import { delimiter, dirname, join, relative } from 'node:path'
import { build } from 'esbuild'
import { afterAll, beforeAll, describe, expect, test } from 'vitest'
import { entryPoints } from '../../scripts/build/manifest.ts'
import { exited, root, run, spawn } from '../support/program.ts'

const node = process.env['PACK_NODE'] ?? process.execPath
const PATH = dirname(node) + delimiter + process.env['PATH']

let dir: string
let tarball: string
let app: string
const installed = (...path: string[]): string => join(app, 'node_modules', 'sepiola', ...path)
const readJson = (path: string) => JSON.parse(readFileSync(path, 'utf8'))
const must = async (command: string, args: string[], cwd: string): Promise<string> => {
  const { code, stdout, stderr } = await run(command, args, {
    cwd,
    timeoutMs: 480_000,
    env: { SEPIOLA_DIR: '', NODE_COMPILE_CACHE: undefined, PATH },
  })
  if (code !== 0) throw new Error(`${command} ${args.join(' ')} failed with ${code}: ${stderr || stdout}`)
  return stdout
}

beforeAll(async () => {
  dir = mkdtempSync(join(tmpdir(), 'sepiola-pack-'))
  app = join(dir, 'app')
  mkdirSync(app)
  const packed = await run('npm', ['pack', '--pack-destination', dir], { cwd: root, timeoutMs: 480_000 })
  expect(packed.code, packed.stderr).toBe(0)
  tarball = join(dir, readdirSync(dir).find((name) => name.endsWith('.tgz')) as string)
  writeFileSync(join(app, 'package.json'), '{"name":"app","private":true,"type":"module"}')
  await must('npm', ['install', '--no-audit', '--no-fund', '--prefer-offline', '--ignore-scripts', tarball], app)
}, 960_000)
afterAll(() => rmSync(dir, { recursive: true, force: true }))

const installedPackages = (): Record<string, { hasInstallScript?: boolean }> => readJson(join(app, 'package-lock.json')).packages

test('each dependency is installed in one version, except for protobufjs', () => {
  // grpc-js needs version 7, which the server must not use, because it decodes a message that ends within a string.
  const second = 'node_modules/@grpc/proto-loader/node_modules/protobufjs'
  expect(Object.keys(installedPackages()).filter((path) => path.includes('/node_modules/') && path !== second)).toEqual([])
})

test('no install script compiles', () => {
  const packages = installedPackages()
  // The first finds its prebuilt binary, the second compares version numbers.
  const harmless = ['node_modules/classic-level', 'node_modules/@grpc/proto-loader/node_modules/protobufjs']
  expect(Object.keys(packages).filter((name) => packages[name]?.hasInstallScript && !harmless.includes(name))).toEqual([])
})

test('every library in the source maps is declared, with its version and the text of its licence', () => {
  // The maps of the browser's code and of ssh2 are built, but not packed.
  const sources: string[] = globSync(join(root, 'dist/**/*.map')).flatMap((map) => readJson(map).sources)
  const folders = sources.flatMap((source) => /node_modules\/(?:.*\/node_modules\/)?(?:@[^/]+\/)?[^/]+/.exec(source) ?? [])
  const nameOf = ({ name, version }: Record<string, string>): string => `${name} ${version}`
  // The WebAssembly of xxhash-wasm is embedded in the chunks for bundlers.
  const bundled = [...new Set(folders), 'node_modules/xxhash-wasm'].map((folder) => nameOf(readJson(join(root, folder, 'package.json'))))
  const declared = readJson(installed('dist/bundled.cdx.json')).components.map(nameOf)
  expect(declared.toSorted()).toEqual(bundled.sort())
  const [, ...notices] = readFileSync(installed('dist/NOTICES.txt'), 'utf8').split(/^==== /m)
  expect(notices.filter((notice) => notice.length > 500).map((notice) => notice.split(' (')[0])).toEqual(declared)
})

/** Returns the sources that the maps of the program hold, with their paths in the checkout. */
const packedSources = (): [path: string, text: string][] =>
  globSync(installed('dist/scripts/*.map')).flatMap((map) => {
    const { sources, sourcesContent } = readJson(map)
    return sources.map((source: string, i: number) => [relative(installed(), join(dirname(map), source)), sourcesContent[i]])
  })

test('the chunks contain no library but mime, and the package has each of their sources exactly once', () => {
  const paths = packedSources().map(([path]) => path)
  expect(paths).toContain('src/entry/program.ts')
  expect(paths.filter((path) => path.startsWith('node_modules/') && !path.startsWith('node_modules/mime/'))).toEqual([])
  expect(packedSources().flatMap(([path, text]) => (text ? [] : [path]))).toEqual([])
  expect(paths.filter((path, i) => paths.indexOf(path) !== i || existsSync(installed(path)))).toEqual([])
})

test('every relative link in the README and the manual leads to a file of the package', () => {
  const targets = globSync([installed('*.md'), installed('docs/**/*.md')]).flatMap((page) => {
    const prose = readFileSync(page, 'utf8').replace(/```[\s\S]*?```|`[^`\n]*`/g, '')
    return [...prose.matchAll(/(?:\]\(|\bsrc(?:set)?=")(?!https?:)([^#)"\s]+)/g)].map(([, path = '']) => join(dirname(page), path))
  })
  expect(targets).toContain(installed('docs/README.md'))
  expect(targets.filter((target) => !existsSync(target))).toEqual([])
})

/** Returns the source lines that a stack trace names in the package's TypeScript files. */
function typeScriptLinesOf(stack: string): (string | undefined)[] {
  const sources = new Map(packedSources())
  return [...stack.matchAll(/node_modules\/sepiola\/([\w/-]+\.ts):(\d+)/g)].map(
    ([, file = '', line]) => sources.get(file)?.split('\n')[Number(line) - 1],
  )
}

test('with --enable-source-maps, a stack trace leads to the TypeScript line, in a program and in its daemons', async () => {
  writeFileSync(
    join(app, 'classes.mjs'),
    `import { writeFileSync } from 'node:fs'
     await Promise.resolve()
     export default { get traced() {
       if (process.argv.includes('daemon')) writeFileSync(new URL('daemon-stack.txt', import.meta.url), new Error().stack)
       return { read: { write: false, run: () => {} } }
     } }`,
  )
  writeFileSync(
    join(app, 'traced.mjs'),
    `import { Cluster } from 'sepiola'
     const cluster = await Cluster.start({ mode: 'processes', mons: 1, osds: 1, size: 1, classes: ['./classes.mjs'] })
     const rados = await cluster.connect()
     await rados.openPool('nope').catch((error) => console.log(error.stack))
     await rados.close()
     await cluster.stop()`,
  )
  const stack = await must(node, ['--enable-source-maps', 'traced.mjs'], app)
  expect(typeScriptLinesOf(stack), stack).toContainEqual(expect.stringContaining('does not exist'))
  const daemonStack = readFileSync(join(app, 'daemon-stack.txt'), 'utf8')
  expect(typeScriptLinesOf(daemonStack), daemonStack).toContainEqual(expect.stringContaining('registerModule(path'))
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
    for (const file of ['main.js', 'lab/main.js']) expect((await fetch(`${page}/${file}`, { method: 'HEAD' })).status).toBe(200)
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

describe.each([
  ["esbuild's default format", 'bundle.cjs', {}],
  ['an ES module', 'bundle.mjs', { format: 'esm' }],
] as const)('a bundle as %s', (_, name, format) => {
  async function runBundled(contents: string, folder: string): Promise<string> {
    const outfile = join(folder, name)
    const stdin = { contents, resolveDir: app }
    const { warnings } = await build({ stdin, outfile, bundle: true, platform: 'node', logLevel: 'silent', ...format })
    expect(warnings).toEqual([])
    return must(node, [outfile], folder)
  }

  test.each(["import { Rados } from 'sepiola/librados'", "const { Rados } = require('sepiola/librados')"])(
    'loads a client without the files of the package: %s',
    async (load) => expect(await runBundled(`${load}\nconsole.log(typeof Rados.connect)`, dir)).toBe('function\n'),
  )

  test.each(['inline', 'processes'])("starts a cluster with the package's dependencies and dashboard, in the mode %s", async (mode) => {
    const program = `import { Cluster } from 'sepiola'
      Cluster.start({ mode: '${mode}', store: 'block', osds: 1, size: 1, dashboard: true }).then(async (cluster) => {
        for (const url of [cluster.s3.endpoint + '/absent', new URL('main.js', cluster.dashboard.url)]) console.log(String((await fetch(url)).status))
        await cluster.stop()
      })`
    expect(await runBundled(program, join(app, 'out'))).toBe('404\n200\n')
  })
})

test.each(['scripts/*.cjs', 'chunks/*.js'])('every chunk finds its dependencies: %s', async (pattern) => {
  // The program would run, and the others need their peer dependencies.
  const chunks = globSync(installed('dist', pattern)).filter((chunk) => !/\/(program|vitest|testcontainers)\.c?js$/.test(chunk))
  const load = 'for (const chunk of process.argv.slice(1)) Object.values(require(chunk)); console.log(Object.keys(require.cache).join())'
  const loaded = await must(node, ['-e', load, ...chunks], app)
  for (const scope of ['@aws-sdk', '@grpc', '@opentelemetry']) expect(loaded).toContain(join('app', 'node_modules', scope))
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

test('a missing dependency is named, and does not pass for a damaged store', async ({ onTestFinished }) => {
  const library = join(app, 'node_modules', 'classic-level')
  const start = ['-e', "require('sepiola').Cluster.start({ dir: 'intact', store: 'block', osds: 1, size: 1 }).then((it) => it.stop())"]
  await must(node, start, app)
  renameSync(library, `${library}.away`)
  onTestFinished(() => renameSync(`${library}.away`, library))
  const { stderr } = await run(node, start, { cwd: app })
  expect(stderr).toContain('install Sepiola again')
  expect(stderr).not.toContain('fsck')
})

test('a missing native module gets the commands that compile it', async ({ onTestFinished }) => {
  const binaries = join(app, 'node_modules', 'classic-level', 'prebuilds')
  renameSync(binaries, `${binaries}.away`)
  onTestFinished(() => renameSync(`${binaries}.away`, binaries))
  const { stderr } = await run(node, ['-e', "require('sepiola').Cluster.start({ store: 'block', osds: 1, size: 1 })"], { cwd: app })
  expect(stderr).toContain('npm rebuild classic-level')
})
