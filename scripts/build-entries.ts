// Builds the files that users run and import: dist/sepiola.js and one file per export. Each passes a chunk to dist/loader.js
// (src/env/node/chunks), which runs it as a script. The build checks that every chunk behaves the same as a script and as a module.

import { readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { Script } from 'node:vm'
import { type BuildOptions, build, type Metafile, transformSync } from 'esbuild'
import { parseSync } from 'rolldown/utils'
import { asScript, IN_BODY } from '../src/env/node/chunks/script.ts'
import { versionCheck } from './build-version-check.ts'

export const LOADER_ENTRY = 'src/env/node/chunks/loader.ts'
export const programEntry = { name: 'program', source: 'src/entry/program.ts' } as const
export const threadEntry = { name: 'daemon-thread', source: 'src/entry/daemon-thread.ts' } as const

type Outputs = Metafile['outputs']
const chunkOf = (name: string): string => `dist/chunks/${name}.js`
/** Deployment tools that trace a program's files recognise this form, and include the chunk. */
const urlOf = (name: string): string => `new URL('./chunks/${name}.js', import.meta.url)`

/** The loader is evaluated before the version check of an entry, so it must load on a Node without `getBuiltinModule`. */
const LOADER_BANNER = 'const require = (name) => process.getBuiltinModule?.(name) ?? {};'

/** Bun and Deno bypass the loader. They have their own code caches, and Deno may lack permission to read files. */
const PROGRAM_FILE = `#!/usr/bin/env node
import { runProgram } from './loader.js'
${versionCheck('console.error(message); process.exit(1)')}
if (process.versions.bun || process.versions.deno) await import('./chunks/${programEntry.name}.js')
else runProgram(${urlOf(programEntry.name)})
`

const THREAD_FILE = `import { runThread } from './loader.js'
runThread(${urlOf(threadEntry.name)})
`

/** @throws Error if the chunk uses a feature that would not work in a script. */
export function assertLinkable(file: string, chunk: string): void {
  const { module, program } = parseSync(file, chunk)
  const { staticExports, dynamicImports, importMetas } = module
  // The chunk's first line also uses import.meta.
  if (chunk.match(IN_BODY)?.length !== dynamicImports.length + importMetas.length)
    throw new Error(`${file}: a string holds 'import(' or 'import.meta.url', or the code uses a property of import.meta other than url`)
  // Importers receive a copy of each variable, so exports must not change. Declaring them as constants makes esbuild report assignments.
  const exported = new Set(staticExports.flatMap(({ entries }) => entries.map(({ localName }) => localName.name)))
  const constants = program.body
    .map((statement) => {
      const text = (node: { start: number; end: number }): string => chunk.slice(node.start, node.end)
      if (statement.type !== 'VariableDeclaration') return text(statement)
      const declarations = statement.declarations.map((variable) =>
        exported.has(text(variable.id)) ? `const ${text(variable)}${variable.init ? '' : '=0'};` : `${statement.kind} ${text(variable)};`,
      )
      return declarations.join('')
    })
    .join('\n')
  try {
    transformSync(constants, { logLevel: 'silent', logOverride: { 'assign-to-constant': 'error' } })
    new Script(asScript(chunk))
  } catch (cause) {
    throw new Error(`${file} exports a variable that changes, or uses top-level await: ${(cause as Error).message}`, { cause })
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

/** @param exported pairs of a package export and its source file. */
export async function buildEntries(
  root: string,
  exported: readonly [string, string][],
  outputs: Outputs,
  options: BuildOptions,
): Promise<void> {
  const chunks = new Set([programEntry.name, threadEntry.name, ...exported.map(([name]) => name)].map(chunkOf))
  for (const chunk of chunks) {
    assertLinkable(chunk, readFileSync(join(root, chunk), 'utf8'))
    for (const { path, external } of outputs[chunk]?.imports ?? []) if (!external) chunks.add(path)
  }
  const dist = join(root, 'dist')
  await build({ ...options, banner: { js: LOADER_BANNER }, entryPoints: [LOADER_ENTRY], outfile: join(dist, 'loader.js') })
  writeFileSync(join(dist, 'sepiola.js'), PROGRAM_FILE, { mode: 0o755 })
  writeFileSync(join(dist, `${threadEntry.name}.js`), THREAD_FILE)
  for (const [name, source] of exported)
    writeFileSync(join(dist, `${name}.js`), exportFile(name, outputs[chunkOf(name)] as Outputs[string], source.startsWith('src/entry/')))
}
