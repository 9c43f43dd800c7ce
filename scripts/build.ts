// Bundles the program for shipping into dist/: the `sepiola` command, one entry per public room, and their type declarations.
// Does nothing when dist/ is of the sources as they are. Loading a hundred source files one by one would cost each daemon half a second; shared code goes into chunks loaded when needed.

import { execFileSync } from 'node:child_process'
import { chmodSync, cpSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { basename, join } from 'node:path'
import { build, type Plugin } from 'esbuild'
import { writeCommonJs } from './build-commonjs.ts'
import { buildPage } from './build-page.ts'
import { hashSources, isFresh, noteBuilt } from './fresh.ts'
import { noticesOf } from './notices.ts'

const root = join(import.meta.dirname, '..')
const dist = join(root, 'dist')
const { version } = JSON.parse(readFileSync(join(root, 'package.json'), 'utf8')) as { version: string }

/** Package export -> source. package.json's "exports" names the same; a test compares them. */
export const entryPoints: Readonly<Record<string, string>> = {
  sepiola: 'src/cli/main.ts',
  cluster: 'cluster/mod.ts',
  librados: 'src/librados/mod.ts',
  rbd: 'src/rbd/mod.ts',
  rgw: 'src/rgw/mod.ts',
  cephfs: 'src/cephfs/mod.ts',
  crush: 'src/crush/mod.ts',
  maps: 'src/maps/mod.ts',
  store: 'src/store/mod.ts',
  msg: 'src/msg/mod.ts',
  mon: 'src/mon/mod.ts',
  osd: 'src/osd/mod.ts',
  mds: 'src/mds/mod.ts',
  'env-node': 'src/env/node/mod.ts',
  'env-sim': 'src/env/sim/mod.ts',
}

/** Native, or heavy and needed by few: these stay packages of their own. */
const packages = ['classic-level', '@grpc/grpc-js', 'pino', 'ssh2']
/**
 * What is not in the bundles is required, not imported. To import CommonJS, Node parses each of its files for exports first. To import a module of its
 * own, it reads all its exports, and some load as they are read: `node:http` brings fetch and WebSocket, 50 ms and 14 MiB for every process.
 */
const requireOutside: Plugin = {
  name: 'require-outside',
  setup({ onResolve, onLoad }) {
    onResolve({ filter: /^[^.]/ }, ({ path, namespace }) => {
      if (!path.startsWith('node:') && !packages.includes(path)) return undefined
      return namespace === 'required' ? { path, external: true } : { path, namespace: 'required', sideEffects: false }
    })
    onLoad({ filter: /./, namespace: 'required' }, async ({ path }) => {
      const names = Object.keys((await import(path)) as object).filter((name) => /^(?!default$)[\w$]+$/.test(name))
      // Those that nobody uses fall out of the bundle, and are not read.
      const exported = names.map((name) => `export const ${name} = /* @__PURE__ */ (() => outside.${name})()`)
      return {
        contents: [`const outside = /* @__PURE__ */ require('${path}')`, 'export default outside', ...exported].join('\n'),
      }
    })
  },
}

/** `var X = class _X` is what esbuild makes of a class that speaks of itself; people would see `_X` in errors and in the console. */
function restoreClassNames(file: string): void {
  const code = readFileSync(file, 'utf8')
  const renamed = new Set([...code.matchAll(/\b([A-Za-z]\w*) = class _\1\b/g)].map(([, name]) => `_${name}`))
  if (renamed.size === 0) return
  writeFileSync(
    file,
    code.replace(/(?<![\w$#.])_[A-Za-z]\w*\b/g, (name) => (renamed.has(name) ? name.slice(1) : name)),
  )
}

const withTypes = !process.argv.includes('--no-types')
const sources = import.meta.main ? `${hashSources(root)}${withTypes ? '' : ' without types'}` : ''
if (import.meta.main && !isFresh(dist, sources)) {
  rmSync(dist, { recursive: true, force: true })
  const { metafile } = await build({
    metafile: true,
    absWorkingDir: root,
    entryPoints: Object.fromEntries(Object.entries(entryPoints).map(([name, source]) => [name, join(root, source)])),
    outdir: dist,
    bundle: true,
    splitting: true,
    format: 'esm',
    platform: 'node',
    target: 'node22',
    // Neither white space nor syntax, which joins statements: Node prints the line in which an error that nobody caught was made.
    minify: false,
    keepNames: false,
    legalComments: 'none',
    chunkNames: 'chunks/[name]-[hash]',
    plugins: [requireOutside],
    banner: { js: "import { createRequire as __createRequire } from 'node:module'; const require = __createRequire(import.meta.url);" },
    define: { SEPIOLA_VERSION: JSON.stringify(version) },
    logLevel: 'warning',
  })
  for (const file of readdirSync(dist, { recursive: true, encoding: 'utf8' })) if (file.endsWith('.js')) restoreClassNames(join(dist, file))
  for (const [file, { entryPoint, exports }] of Object.entries(metafile.outputs)) {
    const name = basename(file, '.js')
    if (name !== 'sepiola' && entryPoint && Object.hasOwn(entryPoints, name)) writeCommonJs(dist, name, entryPoint, exports)
  }
  chmodSync(join(dist, 'sepiola.js'), 0o755)
  writeFileSync(join(dist, 'NOTICES.txt'), noticesOf([metafile, ...(await buildPage())]))
  if (withTypes) {
    execFileSync(process.execPath, [join(root, 'node_modules', 'typescript', 'bin', 'tsc'), '-p', join(root, 'tsconfig.build.json')], {
      stdio: 'inherit',
    })
    // Programs that name no types of their own still get Node's, which the declarations speak of.
    for (const source of Object.values(entryPoints)) {
      const types = join(dist, 'types', source.replace(/\.ts$/, '.d.ts'))
      writeFileSync(types, `/// <reference types="node" />\n${readFileSync(types, 'utf8')}`)
    }
    cpSync(join(root, 'proto', 'generated', 'sepiola.d.ts'), join(dist, 'types', 'proto', 'generated', 'sepiola.d.ts'))
  }
  noteBuilt(dist, sources)
}
