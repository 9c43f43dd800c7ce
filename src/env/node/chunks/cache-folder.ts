// The place of compiled code: a folder of the user's own among the temporary files. Whoever could write there could run code as the user.
import { lstatSync, mkdirSync, readdirSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'

const OTHERS_MAY_WRITE = 0o022
const KEPT_MS = 14 * 24 * 3600_000

/** It follows the variables of Node's own compile cache. undefined: there is none, or none that can be trusted. */
export function cacheFolder(variables: NodeJS.ProcessEnv): string | undefined {
  if (variables['NODE_DISABLE_COMPILE_CACHE']) return undefined
  // Windows has none, and temporary files for each user.
  const user = process.geteuid?.()
  try {
    const folder = join(variables['NODE_COMPILE_CACHE'] || tmpdir(), `compiled-sepiola-${user ?? 'code'}`)
    mkdirSync(folder, { recursive: true, mode: 0o700 })
    const found = lstatSync(folder)
    return found.isDirectory() && (user === undefined || (found.uid === user && (found.mode & OTHERS_MAY_WRITE) === 0)) ? folder : undefined
  } catch {
    return undefined
  }
}

/** Each installation and version of Node has files of its own, and nobody tells when one is gone. Those still in use are written again. */
export function removeOld(folder: string): void {
  for (const name of readdirSync(folder)) {
    const path = join(folder, name)
    if (Date.now() - lstatSync(path).mtimeMs > KEPT_MS) rmSync(path)
  }
}
