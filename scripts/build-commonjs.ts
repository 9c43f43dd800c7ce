// Builds the entries for `require()`: for each export, a file that passes it to Node's own loader, and matching type declarations.

import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { versionCheck } from './build-version-check.ts'

/**
 * Node can require an ES module, so a program that both imports and requires the package loads it only once. Jest has its own loader, which
 * does not support ES modules, and its `process` and `createRequire` lead back to that loader. The real ones are therefore taken from the
 * main context. The Jest fixture receives the context of the test file. Bun and Deno load the chunk directly, as they do for imports.
 */
const loader = (name: string): string => `// Loads ${name}.js with Node's own loader, even if a test runner has replaced the loader.
${versionCheck()}
const { getBuiltinModule, versions } = require('node:vm').runInThisContext('process')
const entry = versions.bun || versions.deno ? './chunks/${name}.js' : './${name}.js'
module.exports = getBuiltinModule('node:module').createRequire(__filename)(entry)${name === 'jest' ? '.inContext(globalThis)' : ''}
`

/** With `module: node16`, TypeScript reports an error for an ES module's types in CommonJS, but still uses the types. */
const declarations = (source: string, hasDefault: boolean): string =>
  ['*', ...(hasDefault ? ['{ default }'] : [])]
    .map((names) => `// @ts-ignore Node requires ES modules\nexport ${names} from './types/${source.replace(/\.ts$/, '.js')}'\n`)
    .join('')

export function writeCommonJs(dist: string, name: string, source: string, exported: readonly string[]): void {
  writeFileSync(join(dist, `${name}.cjs`), loader(name))
  writeFileSync(join(dist, `${name}.d.cts`), declarations(source, exported.includes('default')))
}
