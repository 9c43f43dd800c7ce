// Compiles assembly/*.ts (AssemblyScript) into src/base/generated/wasm.ts, as base64, and takes over what the xxhash-wasm package has compiled. With --check, fails when that is stale.
import { mkdirSync, readdirSync, readFileSync, writeFileSync } from 'node:fs'
import { basename, dirname, join } from 'node:path'
import { fileURLToPath } from 'node:url'
import asc from 'assemblyscript/asc'

const root = join(import.meta.dirname, '..')
const out = join(root, 'src', 'base', 'generated', 'wasm.ts')
const flags = ['--runtime', 'stub', '-O3', '--noAssert', '--enable', 'simd', '--initialMemory', '5', '--outFile', 'out']

/** In pages of 64 KiB: src/base/memory/arenas.ts keeps data in this one's memory. */
const growth: Record<string, number> = { 'piece-sums.ts': 256 }

const lines = ['// Made by scripts/gen-wasm.ts. Do not edit.']
for (const file of readdirSync(join(root, 'assembly')).sort()) {
  let binary: Uint8Array = new Uint8Array(0)
  const { error, stderr } = await asc.main([file, ...flags, '--maximumMemory', String(5 + (growth[file] ?? 0))], {
    readFile: (name) => (name === file ? readFileSync(join(root, 'assembly', file), 'utf8') : null),
    writeFile: (name, contents) => {
      if (name === 'out') binary = contents as Uint8Array
    },
    listFiles: () => [],
  })
  if (error) throw new Error(`${file}: ${error.message}\n${stderr.toString()}`)
  const name = basename(file, '.ts').replace(/-(.)/g, (_, letter: string) => letter.toUpperCase())
  lines.push(`export const ${name}Wasm =`, `  '${Buffer.from(binary).toString('base64')}'`)
}
const xxhash = join(dirname(fileURLToPath(import.meta.resolve('xxhash-wasm'))), '..', 'workerd', 'xxhash.wasm')
lines.push(
  '/** Of the package xxhash-wasm, (c) Michael Jungo, MIT licence. */',
  'export const xxhashWasm =',
  `  '${readFileSync(xxhash, 'base64')}'`,
)
const text = `${lines.join('\n')}\n`
if (process.argv.includes('--check')) {
  if (text !== readFileSync(out, 'utf8')) throw new Error('src/base/generated/wasm.ts is stale: run npm run gen')
} else {
  mkdirSync(join(out, '..'), { recursive: true })
  writeFileSync(out, text)
}
