// dist/loader.js, through which the command and every export of the package load their chunks. A process has one loader, so it loads each
// chunk once.

import module from 'node:module'
import { join } from 'node:path'
import { fileURLToPath } from 'node:url'
import { cachedDataVersionTag } from 'node:v8'
import { runInThisContext } from 'node:vm'
import { crc32 } from 'node:zlib'
import { thisRuntime } from '../runtime.ts'
import { cacheFolder } from './cache-folder.ts'
import { CodeCache } from './code-cache.ts'
import { KEEP_CODE } from './keep-code.ts'
import { type Exports, linker } from './linker.ts'

const cache = new CodeCache()
const link = linker(cache, process.sourceMapsEnabled)
let isCached = false

/** @param kind processes of the same kind run the same code and share a cache file. */
function useCache(kind: string): void {
  if (isCached || thisRuntime.name !== 'Node') return
  isCached = true
  const folder = cacheFolder(process.env, fileURLToPath(new URL('..', import.meta.url)))
  if (folder === undefined) return
  // The tag depends on V8's version and flags.
  cache.open(join(folder, `${kind}-${crc32(`${import.meta.url} ${process.version} ${cachedDataVersionTag()}`).toString(16)}`))
  process.once(KEEP_CODE, () => cache.close())
}

type Library = (chunk: URL, packages?: Readonly<Record<string, Exports>>) => Exports

/**
 * Jest and Vitest's vm pools evaluate this file again in the context of each test file, with their own `process` and `createRequire`. Such a copy
 * delegates to the copy in Node's main context. undefined: this is that copy.
 */
function mainLoader(): { library: Library; cachedLibrary: Library } | undefined {
  const main = runInThisContext('globalThis') as typeof globalThis
  if (main === globalThis) return undefined
  const path = fileURLToPath(import.meta.url)
  return main.process.getBuiltinModule('node:module').createRequire(path)(path)
}

/** Loads an export of the package without writing a cache to disk. */
export const library: Library = (chunk, packages) => mainLoader()?.library(chunk, packages) ?? link(fileURLToPath(chunk.href), packages)

/** Loads an export that starts clusters. Its compiled code is cached once a cluster has started. */
export const cachedLibrary: Library = (chunk, packages) => {
  const main = mainLoader()
  if (main) return main.cachedLibrary(chunk, packages)
  useCache('embedded')
  return library(chunk, packages)
}

export function runProgram(chunk: URL): void {
  const [, , verb, daemon = ''] = process.argv
  // For the dependencies, which Node loads.
  module.enableCompileCache()
  useCache((verb === 'daemon' && /^(mon|osd|mds|rgw|dashboard)\b/.exec(daemon)?.[0]) || 'command')
  process.once('exit', () => cache.close())
  library(chunk)
}

/** Runs the script of a gateway's thread, which has a loader and a cache of its own. */
export function runThread(chunk: URL): void {
  useCache('thread')
  library(chunk)
}
