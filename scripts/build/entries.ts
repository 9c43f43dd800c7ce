// Writes the files that users run, import and require: dist/sepiola.js, and three files per export. They check Node's version, and pass a
// chunk to dist/loader.js (src/env/node/chunks).
import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import type { OutputChunk } from 'rolldown'
import { dist, entryPoints, manifest } from './manifest.ts'

const [major, minor] = manifest.engines.node.replace('>=', '').split('.')

/**
 * Returns a statement that rejects an old Node, in syntax that it can parse. The Node version that Bun and Deno report is meaningless.
 * @param refuse the statements that report `message`.
 */
const versionCheck = (refuse = 'throw new Error(message)'): string => `if (!process.versions.bun && !process.versions.deno) {
  const [major, minor] = process.versions.node.split('.').map(Number)
  if (major < ${major} || (major === ${major} && minor < ${minor})) {
    const message = \`Sepiola needs Node ${major}.${minor} or later, but this is Node \${process.versions.node}. \` +
      "Install a newer Node. In a project, 'npm install --save-dev node@24' does that for npx and npm's scripts."
    ${refuse}
  }
}`

/** Deployment tools that trace a program's files recognise this form, and include the chunk. */
const urlOf = (name: string): string => `new URL('./scripts/${name}.cjs', import.meta.url)`

/** Bun and Deno bypass the loader. They have their own code caches, and Deno may lack permission to read files. */
const PROGRAM_FILE = `#!/usr/bin/env node
import { runProgram } from './loader.js'
${versionCheck('console.error(message); process.exit(1)')}
if (process.versions.bun || process.versions.deno) await import('./chunks/program.js')
else runProgram(${urlOf('program')})
`

const THREAD_FILE = `import { runThread } from './loader.js'
runThread(${urlOf('daemon-thread')})
`

function importedFile({ name, exports }: OutputChunk, startsClusters: boolean): string {
  const load = startsClusters ? 'cachedLibrary' : 'library'
  const named = exports.filter((key) => key !== 'default')
  // Vitest cannot be required.
  const isVitest = name === 'vitest'
  return [
    ...(isVitest ? ["import * as vitest from 'vitest'"] : []),
    `import { ${load} } from './loader.js'`,
    versionCheck(),
    `const chunk = ${load}(${urlOf(name)}${isVitest ? ', { vitest }' : ''})`,
    // Jest evaluates this file in the context of the test file, which has the hooks.
    `const all = ${name === 'jest' ? '{ ...chunk, ...chunk.inContext(globalThis) }' : 'chunk'}`,
    `export const {\n${named.map((key) => `  ${key},\n`).join('')}} = all`,
    ...(exports.includes('default') ? ['export default all.default'] : []),
    '',
  ].join('\n')
}

/**
 * Node can require an ES module, so a program that both imports and requires the package loads it only once. Jest has its own loader, which
 * does not support ES modules, and its `process` and `createRequire` lead back to that loader. The real ones are therefore taken from the
 * main context. The Jest fixture receives the context of the test file. Bun and Deno load the chunk directly, as they do for imports.
 */
const requiredFile = (name: string): string => `// Loads ${name}.js with Node's own loader, even if a test runner has replaced the loader.
${versionCheck()}
const { getBuiltinModule, versions } = require('node:vm').runInThisContext('process')
const entry = versions.bun || versions.deno ? './chunks/${name}.js' : './${name}.js'
module.exports = getBuiltinModule('node:module').createRequire(__filename)(entry)${name === 'jest' ? '.inContext(globalThis)' : ''}
`

/** With `module: node16`, TypeScript reports an error for an ES module's types in CommonJS, but still uses the types. */
const declarations = (name: string, hasDefault: boolean): string =>
  ['*', ...(hasDefault ? ['{ default }'] : [])]
    .map((names) => `// @ts-ignore Node requires ES modules\nexport ${names} from './types/${name}.js'\n`)
    .join('')

export function writeEntries(chunks: readonly OutputChunk[]): void {
  writeFileSync(join(dist, 'sepiola.js'), PROGRAM_FILE, { mode: 0o755 })
  writeFileSync(join(dist, 'daemon-thread.js'), THREAD_FILE)
  for (const [name, source] of Object.entries(entryPoints)) {
    const chunk = chunks.find(({ fileName }) => fileName === `${name}.js`) as OutputChunk
    writeFileSync(join(dist, `${name}.js`), importedFile(chunk, source.startsWith('src/entry/')))
    writeFileSync(join(dist, `${name}.cjs`), requiredFile(name))
    writeFileSync(join(dist, `${name}.d.cts`), declarations(name, chunk.exports.includes('default')))
  }
}
