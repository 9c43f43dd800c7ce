// The owner of a directory's daemons: those that a program started (`sepiola up` in the foreground, Cluster.start) end with it, however it ends.
// run/owner.json names it by pid and start time; without that file daemons go on by themselves.
import { readFileSync, realpathSync, statSync } from 'node:fs'
import { clearInterval, setInterval } from 'node:timers'
import { isRunning, type ProcessName, pidNamespace, removeFile, thisProcess } from '../env/node/mod.ts'
import { replaceFile } from './files.ts'
import { paths } from './layout.ts'

interface Owner extends ProcessName {
  /** The directory is of no use to anybody without it. */
  readonly temporary: boolean
  /** The file says nothing in another pid namespace, or in a copy of the directory. Older releases wrote neither field. */
  readonly namespace?: string
  readonly dir?: string
}

export function own(dir: string, temporary: boolean): void {
  const owner: Owner = { ...thisProcess(), temporary, namespace: pidNamespace, dir: realpathSync(dir) }
  replaceFile(paths.owner(dir), JSON.stringify(owner))
}
export const disown = (dir: string): void => removeFile(paths.owner(dir))

function readOwner(dir: string): Owner | undefined {
  try {
    const owner = JSON.parse(readFileSync(paths.owner(dir), 'utf8')) as Owner
    const isForThisPlace = (owner.namespace ?? pidNamespace) === pidNamespace && (owner.dir ?? realpathSync(dir)) === realpathSync(dir)
    return isForThisPlace ? owner : undefined
  } catch {
    return undefined
  }
}
export const isTemporary = (dir: string): boolean => readOwner(dir)?.temporary === true

/** The owner that has ended without stopping its daemons. */
export function lostOwner(dir: string): Owner | undefined {
  const owner = readOwner(dir)
  return owner && !isRunning(owner) ? owner : undefined
}

const POLL_MS = 500

/** A daemon whose directory is gone finds its files no more, and nobody finds the daemon. */
export function isMoved(dir: string): boolean {
  try {
    return statSync(paths.layout(dir), { throwIfNoEntry: false }) === undefined
  } catch {
    return false // it cannot be told
  }
}
export const movedText = (dir: string): string =>
  `${dir} was moved or removed while the cluster ran: start it where it is now, with 'sepiola up --dir'`

/** Tells a daemon once when it should end by itself: its owner has, or its directory is gone. */
export function whenAbandoned(dir: string, end: (owner: { isTemporary: boolean; why: string } | undefined) => void): void {
  const timer = setInterval(() => {
    const owner = lostOwner(dir)
    if (!owner && !isMoved(dir)) return
    clearInterval(timer)
    end(owner && { isTemporary: owner.temporary, why: `the program that started it has ended (process ${owner.pid})` })
  }, POLL_MS).unref()
}
