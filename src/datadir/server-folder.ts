// The folder of `sepiola server DIR`, and how other commands find its cluster. The cluster is in a hidden subfolder, so that the other
// names in DIR remain free for buckets. Every command loads this file, so it imports almost nothing.
import { existsSync, readFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { basename, join } from 'node:path'
import { rethrowUnless } from '../base/expected-errors.ts'
import { copyPathOf } from './copies/names.ts'

export const SERVER_FOLDER = '.sepiola'
/** Whether a data directory is that of a server. */
export const isOfServer = (dir: string): boolean => basename(dir) === SERVER_FOLDER

/** Deno throws if it lacks permission to read. Commands that need no files must still run, and the others explain what is missing. */
function isVisible(path: string): boolean {
  try {
    return existsSync(path)
  } catch (error) {
    rethrowUnless(error, 'NotCapable', 'PermissionDenied', 'ERR_ACCESS_DENIED')
    return false
  }
}

/** A lost cluster.json counts while its copy exists, unless the creation of the cluster has been abandoned. */
export function holdsCluster(dir: string): boolean {
  const layout = join(dir, 'cluster.json')
  return isVisible(layout) || (isVisible(copyPathOf(layout)) && !isVisible(join(dir, 'provisioning')))
}

/** Returns the data directory of the server in `dir` if there is one, and otherwise `dir` itself. */
export const dataDirectoryIn = (dir: string): string =>
  !holdsCluster(dir) && isVisible(join(dir, SERVER_FOLDER)) ? join(dir, SERVER_FOLDER) : dir

export const isInImage = (environment: NodeJS.ProcessEnv): boolean => environment['SEPIOLA_IN_IMAGE'] === '1'

/** The file in which a container's server records its data directory. It is not used elsewhere, because other users could write it. */
export const serverRecordPath = (): string => join(tmpdir(), 'sepiola-server')

/** Returns the data directory of the container's server, unless `dir` holds a cluster. */
export function orImageServer(dir: string, environment: NodeJS.ProcessEnv): string {
  if (!isInImage(environment) || holdsCluster(dir) || !existsSync(serverRecordPath())) return dir
  return readFileSync(serverRecordPath(), 'utf8') || dir
}
