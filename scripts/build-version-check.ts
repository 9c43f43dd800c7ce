// The first statement of every entry in dist/. It rejects a Node older than `engines` in package.json, in syntax that old versions can
// parse.
import { readFileSync } from 'node:fs'
import { join } from 'node:path'

const { engines } = JSON.parse(readFileSync(join(import.meta.dirname, '..', 'package.json'), 'utf8')) as { engines: { node: string } }
const [major, minor] = engines.node.replace('>=', '').split('.')

/**
 * Returns the check's source. Bun and Deno are exempt, because the Node version that they report is meaningless.
 * @param refuse the statements that report `message`.
 */
export const versionCheck = (refuse = 'throw new Error(message)'): string => `if (!process.versions.bun && !process.versions.deno) {
  const [major, minor] = process.versions.node.split('.').map(Number)
  if (major < ${major} || (major === ${major} && minor < ${minor})) {
    const message = \`Sepiola needs Node ${major}.${minor} or later, but this is Node \${process.versions.node}.\`
    ${refuse}
  }
}`
