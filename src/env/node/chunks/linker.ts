// The linker that runs the chunks of the build instead of Node's module loader.
import { createRequire } from 'node:module'
import { dirname, join } from 'node:path'
import { pathToFileURL } from 'node:url'
import type { CodeCache } from './code-cache.ts'
import type { ChunkBody, Exports } from './script.ts'

/**
 * Each chunk runs once, after the chunks that it imports. Node loads all other modules, such as a user's object classes.
 * @returns a function that runs a chunk and returns its exports. `packages` holds the packages that the chunk imports, by name.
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
