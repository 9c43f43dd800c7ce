// The files that people run and import: dist/sepiola.js and one for each export. They hand a chunk to dist/loader.js (src/env/node/chunks), which runs it
// as a script; every chunk is checked to mean the same as one.

import { readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { Script } from 'node:vm'
import { type BuildOptions, build, type Metafile, transformSync } from 'esbuild'
import { parseSync } from 'rolldown/utils'
import { asScript, IN_BODY } from '../src/env/node/chunks/script.ts'
import { versionCheck } from './build-version-check.ts'

export const LOADER_ENTRY = 'src/env/node/chunks/loader.ts'
export const programEntry = { name: 'program', source: 'src/entry/program.ts' } as const

type Outputs = Metafile['outputs']
const chunkOf = (name: string): string => `dist/chunks/${name}.js`
/** In this form, tools that gather the files of a deployment find the chunk. */
const urlOf = (name: string): string => `new URL('./chunks/${name}.js', import.meta.url)`

/** The loader is evaluated before the version check of an entry, so it must load on a Node without `getBuiltinModule`. */
const LOADER_BANNER = 'const require = (name) => process.getBuiltinModule?.(name) ?? {};'

/** Bun and Deno have caches of their own, and Deno may not be allowed to read files. */
const PROGRAM_FILE = `#!/usr/bin/env node
import { runProgram } from './loader.js'
${versionCheck('console.error(message); process.exit(1)')}
if (process.versions.bun || process.versions.deno) await import('./chunks/${programEntry.name}.js')
else runProgram(${urlOf(programEntry.name)})
`

/** @throws Error saying what the chunk has that a script cannot. */
export function assertLinkable(file: string, chunk: string): void {
  const { staticExports, dynamicImports, importMetas } = parseSync(file, chunk).module
  // The first line has an import.meta, too.
  if (chunk.match(IN_BODY)?.length !== dynamicImports.length + importMetas.length)
    throw new Error(`${file}: a string holds 'import(' or 'import.meta.url', or import.meta is asked for more than its url`)
  // Importers get a copy of each variable. esbuild refuses assignments to constants, so it finds those that change afterwards.
  const exported = new Set(staticExports.flatMap(({ entries }) => entries.map(({ localName }) => localName.name)))
  const constants = chunk.replace(/^(?:var|let) ([\w$]+)( =|;|,)/gm, (declaration, name: string, next: string) =>
    exported.has(name) ? `const ${name}${next === ' =' ? next : ` = 0${next}`}` : declaration,
  )
  try {
    transformSync(constants, { logLevel: 'silent', logOverride: { 'assign-to-constant': 'error' } })
    new Script(asScript(chunk))
  } catch (cause) {
    throw new Error(`${file} exports a variable that changes, or waits while it is loaded: ${(cause as Error).message}`, { cause })
  }
}

function exportFile(name: string, { exports, imports }: Outputs[string], startsClusters: boolean): string {
  const load = startsClusters ? 'cachedLibrary' : 'library'
  const packages = imports.filter(({ external, kind }) => external && kind === 'import-statement').map(({ path }) => path)
  const named = exports.filter((one) => one !== 'default')
  return [
    ...packages.map((one) => `import * as ${one} from '${one}'`),
    `import { ${load} } from './loader.js'`,
    versionCheck(),
    `const chunk = ${load}(${urlOf(name)}${packages.length > 0 ? `, { ${packages.join(', ')} }` : ''})`,
    // Jest evaluates this file in the context of the test file, which has the hooks.
    `const all = ${name === 'jest' ? '{ ...chunk, ...chunk.inContext(globalThis) }' : 'chunk'}`,
    `export const {\n${named.map((one) => `  ${one},\n`).join('')}} = all`,
    ...(exports.includes('default') ? ['export default all.default'] : []),
    '',
  ].join('\n')
}

/** @param exported package export -> source. */
export async function buildEntries(
  root: string,
  exported: readonly [string, string][],
  outputs: Outputs,
  options: BuildOptions,
): Promise<void> {
  const chunks = new Set([programEntry.name, ...exported.map(([name]) => name)].map(chunkOf))
  for (const chunk of chunks) {
    assertLinkable(chunk, readFileSync(join(root, chunk), 'utf8'))
    for (const { path, external } of outputs[chunk]?.imports ?? []) if (!external) chunks.add(path)
  }
  const dist = join(root, 'dist')
  await build({ ...options, banner: { js: LOADER_BANNER }, entryPoints: [LOADER_ENTRY], outfile: join(dist, 'loader.js') })
  writeFileSync(join(dist, 'sepiola.js'), PROGRAM_FILE, { mode: 0o755 })
  for (const [name, source] of exported)
    writeFileSync(join(dist, `${name}.js`), exportFile(name, outputs[chunkOf(name)] as Outputs[string], source.startsWith('cluster/')))
}
