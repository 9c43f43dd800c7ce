// The first statement of every entry in dist/: it refuses a Node that is older than `engines` of package.json, in syntax that old versions parse.
import { readFileSync } from 'node:fs'
import { join } from 'node:path'

const { engines } = JSON.parse(readFileSync(join(import.meta.dirname, '..', 'package.json'), 'utf8')) as { engines: { node: string } }
const [major, minor] = engines.node.replace('>=', '').split('.')

/** @param refuse statements that report `message`. Bun and Deno claim a Node version that says nothing about them. */
export const versionCheck = (refuse = 'throw new Error(message)'): string => `if (!process.versions.bun && !process.versions.deno) {
  const [major, minor] = process.versions.node.split('.').map(Number)
  if (major < ${major} || (major === ${major} && minor < ${minor})) {
    const message = \`Sepiola needs Node ${major}.${minor} or later, but this is Node \${process.versions.node}.\`
    ${refuse}
  }
}`
