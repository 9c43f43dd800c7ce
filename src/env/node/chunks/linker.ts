// Runs the CommonJS chunks of the build as scripts, because Node exposes V8's lazily compiled code only for scripts.
import { createRequire } from 'node:module'
import { dirname, join } from 'node:path'
import type { CodeCache } from './code-cache.ts'

export type Exports = Readonly<Record<string, unknown>>

/**
 * Each chunk runs once. Node loads all other modules, such as the dependencies.
 * @param usesSourceMaps Node then loads the chunks too, because it reads only the source maps of its own modules.
 * @returns a function that runs a chunk and returns its exports. `packages` holds the packages that cannot be required, by name.
 */
export function linker(cache: CodeCache, usesSourceMaps = false): (chunk: string, packages?: Readonly<Record<string, Exports>>) => Exports {
  const linked = new Map<string, { exports: Exports }>()
  return function link(chunk, packages?) {
    // A test runner gives each test file its own copy of its package, and the chunk must run again with that copy.
    if (!packages) {
      if (usesSourceMaps) return createRequire(chunk)(chunk)
      const known = linked.get(chunk)
      if (known) return known.exports
    }
    const folder = dirname(chunk)
    const load = (name: string): unknown =>
      name.startsWith('./') ? link(join(folder, name)) : (packages?.[name] ?? createRequire(chunk)(name))
    const loading = { exports: {} }
    linked.set(chunk, loading)
    try {
      cache.compile(chunk).runInThisContext()(loading.exports, load, loading, chunk, folder)
    } catch (error) {
      linked.delete(chunk)
      throw error
    }
    return loading.exports
  }
}
