// dist/loader.js, through which the command and every export of the package get their chunks. A process has it once, and so each chunk once.
import module from 'node:module'
import { join } from 'node:path'
import { fileURLToPath } from 'node:url'
import { cachedDataVersionTag } from 'node:v8'
import { crc32 } from 'node:zlib'
import { thisRuntime } from '../runtime.ts'
import { cacheFolder } from './cache-folder.ts'
import { CodeCache } from './code-cache.ts'
import { linker } from './linker.ts'
import { type Exports, KEEP_CODE } from './script.ts'

const cache = new CodeCache()
const link = linker(cache)
let isCached = false

/** @param kind processes of one kind run the same code, and share a file. */
function useCache(kind: string): void {
  if (isCached || thisRuntime.name !== 'Node') return
  isCached = true
  const folder = cacheFolder(process.env, fileURLToPath(new URL('..', import.meta.url)))
  if (folder === undefined) return
  // The tag is of V8's version and flags.
  cache.open(join(folder, `${kind}-${crc32(`${import.meta.url} ${process.version} ${cachedDataVersionTag()}`).toString(16)}`))
  process.once(KEEP_CODE, () => cache.close())
}

/** An export of the package that leaves nothing on the disk. */
export const library = (chunk: URL, packages?: Readonly<Record<string, Exports>>): Exports => link(fileURLToPath(chunk), packages)

/** An export that starts clusters: its code is kept once one has started. */
export const cachedLibrary: typeof library = (chunk, packages) => {
  useCache('embedded')
  return library(chunk, packages)
}

export function runProgram(chunk: URL): void {
  const [, , verb, daemon = ''] = process.argv
  // For packages outside the chunks, such as gRPC.
  module.enableCompileCache()
  useCache((verb === 'daemon' && /^(mon|osd|mds|rgw|dashboard)\b/.exec(daemon)?.[0]) || 'command')
  process.once('exit', () => cache.close())
  library(chunk)
}
