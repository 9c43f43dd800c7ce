// The entries for `require()`: beside each bundle a file that hands it to Node's own loader, and the declarations that go with it.

import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { versionCheck } from './build-version-check.ts'

/**
 * Node requires an ES module as it is, so a program that both imports and requires the package has it once. Jest has a loader of its own, which
 * takes no ES modules, and a `process` and `createRequire` that lead back to it: the main context still has the real ones. The fixture for
 * Jest is given the context that the test file runs in. Bun and Deno get the chunk itself, as package.json has it for their imports.
 */
const loader = (name: string): string => `// Loads ${name}.js with Node's own loader, also where a test runner has put another in its place.
${versionCheck()}
const { getBuiltinModule, versions } = require('node:vm').runInThisContext('process')
const entry = versions.bun || versions.deno ? './chunks/${name}.js' : './${name}.js'
module.exports = getBuiltinModule('node:module').createRequire(__filename)(entry)${name === 'jest' ? '.inContext(globalThis)' : ''}
`

/** With `module: node16` TypeScript objects to an ES module's types in CommonJS, but takes them. */
const declarations = (source: string, hasDefault: boolean): string =>
  ['*', ...(hasDefault ? ['{ default }'] : [])]
    .map((names) => `// @ts-ignore Node requires ES modules\nexport ${names} from './types/${source.replace(/\.ts$/, '.js')}'\n`)
    .join('')

export function writeCommonJs(dist: string, name: string, source: string, exported: readonly string[]): void {
  writeFileSync(join(dist, `${name}.cjs`), loader(name))
  writeFileSync(join(dist, `${name}.d.cts`), declarations(source, exported.includes('default')))
}
