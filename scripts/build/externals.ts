// Rolldown plugins for the modules that are not bundled: Node's own modules, and the package's dependencies.
import type { Plugin } from 'rolldown'
import { xxhashBinary } from '../../src/base/checksums/xxhash-binary.ts'
import { manifest } from './manifest.ts'

/** By convention, this prefix marks a module that has no file. */
const VIRTUAL = '\0'

/**
 * Takes Node's modules from `process.getBuiltinModule`, and reads only the exports that the code uses. An import would read all exports,
 * and some of them load more code. It would also fail on a runtime that lacks one export, and in the laboratory.
 */
export const builtins: Plugin = {
  name: 'builtins',
  resolveId: { filter: { id: /^node:/ }, handler: (id, importer) => (importer?.startsWith(VIRTUAL) ? undefined : VIRTUAL + id) },
  load: {
    filter: { id: /^\0node:/ },
    handler(id) {
      const name = id.slice(VIRTUAL.length)
      const ifUsed = (expression: string): string => `/* @__PURE__ */ (() => ${expression})()`
      return [
        // An old Node lacks the function, and must still reach the version check of an entry.
        `const builtin = ${ifUsed(`process.getBuiltinModule?.('${name}') ?? {}`)}`,
        'export default builtin',
        ...Object.keys(process.getBuiltinModule(name) as object).map((key) => `export const ${key} = ${ifUsed(`builtin.${key}`)}`),
      ].join('\n')
    },
  },
}

const isPartOf = (packages: readonly string[], id: string): boolean => packages.some((name) => id === name || id.startsWith(`${name}/`))

/** Whether a dependency consists of ES modules, which any bundler can include. */
const isImported = (id: string): boolean => isPartOf(['@noble/hashes', 're2js', 'vitest'], id)
const installed = Object.keys({ ...manifest.dependencies, ...manifest.peerDependencies })
export const isRequired = (id: string): boolean => !isImported(id) && isPartOf([...installed, 'ssh2'], id)

/**
 * Loads CommonJS and native packages with `require`. A user's bundler then leaves them in node_modules, where they work in every output
 * format. ssh2 comes from a bundle of its own.
 */
export const dependencies: Plugin = {
  name: 'dependencies',
  resolveId: {
    filter: { id: /^[@a-z]/ },
    handler(id, _, { kind }) {
      if (isImported(id)) return { id, external: true }
      if (!isRequired(id)) return undefined
      return kind === 'require-call' ? { id: id === 'ssh2' ? '../ssh2.cjs' : id, external: true } : `${VIRTUAL}require:${id}`
    },
  },
  load: { filter: { id: /^\0require:/ }, handler: (id) => `module.exports = require('${id.split(':')[1]}')` },
}

/** Embeds the WebAssembly of xxhash-wasm. Every client needs it, and a client's bundle must work without node_modules. */
export const embeddedXxhash: Plugin = {
  name: 'embedded-xxhash',
  load: {
    filter: { id: /[\\/]xxhash-binary\.ts$/ },
    handler: () => `export const xxhashBinary = () => Buffer.from('${Buffer.from(xxhashBinary()).toString('base64')}', 'base64')`,
  },
}
