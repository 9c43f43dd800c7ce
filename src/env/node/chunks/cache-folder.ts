// The folder of the compiled-code cache. It is inside the installed package, so it is removed with the package. It must be private to the
// user, because write access to it allows running code as that user.
import { chmodSync, lstatSync, mkdirSync } from 'node:fs'
import { join } from 'node:path'
import { logUnless } from '../../../base/expected-errors.ts'
import { processLog } from '../../../base/log.ts'
import { removeFile, surveyFolder } from '../removal.ts'

const OTHERS_MAY_WRITE = 0o022
/** KIND-CHECKSUM (loader.ts), and the temporary name under which such a file is written (code-cache.ts). */
const CACHE_FILES = { files: /^[\w.-]+-[0-9a-f]{1,8}(\.\d+\.\d+)?$/ }
const KEPT_MS = 14 * 24 * 3600_000

/** Node searches this `node_modules` for the dependencies, and fails for an account that cannot enter it. */
function cacheIn(packageRoot: string): string {
  const modules = join(packageRoot, 'node_modules')
  if (mkdirSync(modules, { recursive: true })) chmodSync(modules, 0o755)
  return join(modules, '.cache')
}

/** Returns the cache folder, honouring the variables of Node's own compile cache. Returns undefined if there is no trustworthy folder. */
export function cacheFolder(variables: NodeJS.ProcessEnv, packageRoot: string): string | undefined {
  if (variables['NODE_DISABLE_COMPILE_CACHE']) return undefined
  // Windows has no uid.
  const user = process.geteuid?.()
  try {
    const folder = join(variables['NODE_COMPILE_CACHE'] || cacheIn(packageRoot), `compiled-sepiola-${user ?? 'code'}`)
    mkdirSync(folder, { recursive: true, mode: 0o700 })
    const found = lstatSync(folder)
    return found.isDirectory() && (user === undefined || (found.uid === user && (found.mode & OTHERS_MAY_WRITE) === 0)) ? folder : undefined
  } catch (error) {
    return logUnless(error, processLog, 'cannot create the folder of the code cache', 'EACCES', 'EPERM', 'EROFS', 'NotCapable')
  }
}

/**
 * Removes old cache files. Each installation and Node version has its own files, and nothing signals when they become unused. A file that
 * is still needed is written again.
 */
export function removeOld(folder: string): void {
  for (const path of surveyFolder(folder, CACHE_FILES).files) if (Date.now() - lstatSync(path).mtimeMs > KEPT_MS) removeFile(path)
}
