// What a command says if its folder holds no cluster. Usually --dir is missing or mistyped, so the advice names the servers and clusters
// nearby. It mentions a new server or cluster only if it has found none.
import { existsSync, opendirSync } from 'node:fs'
import { dirname, join, resolve } from 'node:path'
import { isMissingPath, logUnless, processLog, SepiolaError } from '../base/mod.ts'
import { commandWord } from '../env/node/mod.ts'
import { dataDirectoryIn, holdsCluster, isOfServer } from './server-folder.ts'

const ENTRIES_MAX = 1000
const NAMED_MAX = 5
const PARENTS_MAX = 3
/** The folders that the manual and `sepiola up` use. */
const USUAL_NAMES = ['data', 'sepiola-data']
const UNLISTABLE = [isMissingPath, 'EACCES', 'EPERM', 'NotCapable', 'PermissionDenied', 'ERR_ACCESS_DENIED']

/** Users know a server by its folder, and not by the data directory inside it. */
export const folderOf = (dir: string): string => (isOfServer(dir) ? dirname(resolve(dir)) : resolve(dir))

function withSubfolders(folder: string): string[] {
  const found = [folder]
  try {
    const entries = opendirSync(folder)
    try {
      for (let entry = entries.readSync(), n = 0; entry && n < ENTRIES_MAX; entry = entries.readSync(), n++)
        if (!entry.isFile()) found.push(join(folder, entry.name))
    } finally {
      entries.closeSync()
    }
  } catch (error) {
    logUnless(error, processLog, `cannot look for a server in ${folder}`, ...UNLISTABLE)
  }
  return found.sort()
}

/** The parents are not listed, because their other subfolders belong to other projects or users. */
function aboveWorkingDirectory(): string[] {
  const parents = Array.from({ length: PARENTS_MAX }, (_, n) => resolve('../'.repeat(n + 1)))
  return parents.flatMap((parent) => [parent, ...USUAL_NAMES.map((name) => join(parent, name))])
}

/**
 * Returns a phrase that names the flag for each server or cluster in or directly below the working directory and `dir`, beside a `dir`
 * that does not exist, or shortly above the working directory. Returns undefined if it sees none.
 */
export function nearbyAdvice(dir: string): string | undefined {
  const places = new Set([resolve(), existsSync(dir) ? resolve(dir) : dirname(resolve(dir))])
  const folders = [...[...places].flatMap(withSubfolders), ...aboveWorkingDirectory()]
  const found = [...new Set(folders.map(dataDirectoryIn))].filter(holdsCluster)
  if (found.length === 0) return undefined
  const flags = found
    .slice(0, NAMED_MAX)
    .map((one) => `--dir ${commandWord(folderOf(one))} for the ${isOfServer(one) ? 'server' : 'cluster'} there`)
  return `${flags.join(', or ')}${found.length > NAMED_MAX ? `, or one of ${found.length - NAMED_MAX} more` : ''}`
}

export function noCluster(dir: string, options?: ErrorOptions): SepiolaError {
  const [server, cluster] = isOfServer(dir) ? [folderOf(dir), './sepiola-data'] : ['./data', dir]
  const create = `create a server with 'sepiola server ${commandWord(server)}' or a cluster with 'sepiola up --dir ${commandWord(cluster)}'`
  const otherwise = `the folder of a server or cluster with --dir, or ${create}`
  return new SepiolaError('ENOENT', `no cluster in ${dir}: pass ${nearbyAdvice(dir) ?? otherwise}`, options)
}
