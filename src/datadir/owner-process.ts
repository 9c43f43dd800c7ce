// The process that owns a directory's daemons. Daemons started by `sepiola up` in the foreground or by Cluster.start exit when that process
// exits, for any reason. run/owner.json identifies it by pid and start time. Without that file the daemons keep running independently.
import { accessSync, constants, readFileSync, realpathSync, statSync } from 'node:fs'
import { clearInterval, setInterval } from 'node:timers'
import { isMissingPath, logUnless, processLog } from '../base/mod.ts'
import { isRunning, type ProcessName, pidNamespace, removeFile, stateOf, thisProcess } from '../env/node/mod.ts'
import { replaceFile } from './files.ts'
import { hasCluster, paths } from './layout.ts'
import { isOfServer } from './server-folder.ts'

interface Owner extends ProcessName {
  /** The directory is removed when the owner exits. */
  readonly temporary: boolean
  /** The file is ignored in another pid namespace and in a copy of the directory. Older releases wrote neither field. */
  readonly namespace?: string
  readonly dir?: string
  /** The secret URL at which a server accepts commands. */
  readonly control?: string | undefined
  /** The owner restarts daemons that fail, until it sees that all have been stopped. */
  readonly supervises?: boolean
}

export function own(dir: string, temporary: boolean, control?: string): void {
  const owner: Owner = { ...thisProcess(), temporary, namespace: pidNamespace, dir: realpathSync(dir), control }
  replaceFile(paths.owner(dir), JSON.stringify(owner))
}
export const disown = (dir: string): void => removeFile(paths.owner(dir))

function readOwner(dir: string): Owner | undefined {
  try {
    const owner = JSON.parse(readFileSync(paths.owner(dir), 'utf8')) as Owner
    const isForThisPlace = (owner.namespace ?? pidNamespace) === pidNamespace && (owner.dir ?? realpathSync(dir)) === realpathSync(dir)
    return isForThisPlace ? owner : undefined
  } catch (error) {
    return logUnless(error, processLog, `cannot read ${paths.owner(dir)}`, isMissingPath)
  }
}

/** Records that the owner restarts daemons, so that `down` waits until it has given them up with `disown`. */
export function markSupervised(dir: string): void {
  try {
    const owner = readOwner(dir)
    if (owner) replaceFile(paths.owner(dir), JSON.stringify({ ...owner, supervises: true }))
  } catch (error) {
    // The disk is full, and the daemons must run nevertheless.
    logUnless(error, processLog, `cannot update ${paths.owner(dir)}`)
  }
}
export function isSupervised(dir: string): boolean {
  const owner = readOwner(dir)
  return owner?.supervises === true && stateOf({ ...owner, inbox: paths.owner(dir) }) === 'running'
}

export const isTemporary = (dir: string): boolean => readOwner(dir)?.temporary === true

/** Returns undefined unless the owner is a running server. @throws Error EACCES for another account's server. */
export function controlUrlOf(dir: string): string | undefined {
  if (statSync(paths.owner(dir), { throwIfNoEntry: false })) accessSync(paths.owner(dir), constants.R_OK)
  const owner = readOwner(dir)
  return owner && isRunning(owner) ? owner.control : undefined
}

/** Returns the owner if it has exited without stopping its daemons. */
export function lostOwner(dir: string): Owner | undefined {
  const owner = readOwner(dir)
  return owner && !isRunning(owner) ? owner : undefined
}

const POLL_MS = 500

/** Whether the directory was moved or removed. Its daemons then cannot find their files, and commands cannot find the daemons. */
export function isMoved(dir: string): boolean {
  try {
    return statSync(paths.layout(dir), { throwIfNoEntry: false }) === undefined && !hasCluster(dir)
  } catch (error) {
    logUnless(error, processLog, `cannot examine ${dir}`)
    return false // unknown
  }
}
export const movedText = (dir: string): string =>
  `${dir} was moved or removed while the cluster was running: start it at its new location with ${isOfServer(dir) ? "'sepiola server'" : "'sepiola up --dir'"}`

/** Calls `end` once, when the owner has exited or the directory no longer exists. */
export function whenAbandoned(dir: string, end: (owner: { isTemporary: boolean; why: string } | undefined) => void): void {
  const timer = setInterval(() => {
    const owner = lostOwner(dir)
    if (!owner && !isMoved(dir)) return
    clearInterval(timer)
    end(owner && { isTemporary: owner.temporary, why: `the program that started it has exited (process ${owner.pid})` })
  }, POLL_MS).unref()
}
