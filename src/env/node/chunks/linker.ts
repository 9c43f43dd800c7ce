// Runs the chunks of the build in place of Node's loader of modules.
import { createRequire } from 'node:module'
import { dirname, join } from 'node:path'
import { pathToFileURL } from 'node:url'
import type { CodeCache } from './code-cache.ts'
import type { ChunkBody, Exports } from './script.ts'

/**
 * Each chunk runs once, after those that it imports. Other modules, such as a user's object classes, are Node's to load.
 * @returns what runs a chunk and gives its exports. `packages` are those that this chunk itself imports, by name.
 */
export function linker(cache: CodeCache): (chunk: string, packages?: Readonly<Record<string, Exports>>) => Exports {
  const linked = new Map<string, Exports>()
  return function link(chunk, packages = {}) {
    // A test runner gives each test file its own copy of its package, and the chunk must run again with that copy.
    const known = Object.keys(packages).length === 0 ? linked.get(chunk) : undefined
    if (known) return known
    const url = pathToFileURL(chunk).href
    const beside = (specifier: string): Exports => packages[specifier] ?? link(join(dirname(chunk), specifier))
    const body = cache.compile(chunk, url).runInThisContext() as ChunkBody
    const exports = body({
      url,
      require: (name) => process.getBuiltinModule(name) ?? createRequire(chunk)(name),
      link: beside,
      import: (specifier) => (specifier.startsWith('.') ? Promise.resolve(specifier).then(beside) : import(specifier)),
    })
    linked.set(chunk, exports)
    return exports
  }
}
