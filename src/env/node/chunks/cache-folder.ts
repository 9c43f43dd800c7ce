// The place of compiled code: a folder of the user's own within the installed package, with which it goes. Whoever could write there could run
// code as the user.
import { lstatSync, mkdirSync } from 'node:fs'
import { join } from 'node:path'
import { removeFile, surveyFolder } from '../removal.ts'

const OTHERS_MAY_WRITE = 0o022
/** KIND-CHECKSUM (loader.ts), and the temporary name under which such a file is written (code-cache.ts). */
const CACHE_FILES = { files: /^[\w.-]+-[0-9a-f]{1,8}(\.\d+\.\d+)?$/ }
const KEPT_MS = 14 * 24 * 3600_000

/** It follows the variables of Node's own compile cache. undefined: there is none, or none that can be trusted. */
export function cacheFolder(variables: NodeJS.ProcessEnv, packageRoot: string): string | undefined {
  if (variables['NODE_DISABLE_COMPILE_CACHE']) return undefined
  // Windows has none.
  const user = process.geteuid?.()
  try {
    const folder = join(
      variables['NODE_COMPILE_CACHE'] || join(packageRoot, 'node_modules', '.cache'),
      `compiled-sepiola-${user ?? 'code'}`,
    )
    mkdirSync(folder, { recursive: true, mode: 0o700 })
    const found = lstatSync(folder)
    return found.isDirectory() && (user === undefined || (found.uid === user && (found.mode & OTHERS_MAY_WRITE) === 0)) ? folder : undefined
  } catch {
    return undefined
  }
}

/** Each installation and version of Node has files of its own, and nobody tells when one is gone. Those still in use are written again. */
export function removeOld(folder: string): void {
  for (const path of surveyFolder(folder, CACHE_FILES).files) if (Date.now() - lstatSync(path).mtimeMs > KEPT_MS) removeFile(path)
}
