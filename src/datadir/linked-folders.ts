// Protects symlinked daemon data from being used by two data directories. A copy of a directory has the same id and the same links as the
// original. A daemon's folder that is a link, or whose store or block file is a link, therefore records the directory from which the daemon
// last started. Another directory may use the data only when that directory no longer links to it.

import { lstatSync, realpathSync } from 'node:fs'
import { join, relative } from 'node:path'
import { isMissingPath, logUnless, processLog, SepiolaError } from '../base/mod.ts'
import { HOME } from './contents.ts'
import { readSmallFile } from './copies/small-files.ts'
import { isSameFile } from './disk-links.ts'
import { replaceFile } from './files.ts'
import { daemonFoldersIn, hasMark, readMark, whyNoFolder } from './folder-ownership.ts'
import { hasCluster, paths } from './layout.ts'
import { isDenied } from './permissions.ts'

const isLink = (path: string): boolean => lstatSync(path, { throwIfNoEntry: false })?.isSymbolicLink() === true

/** The paths of a daemon's data that are symbolic links, relative to the directory. */
function linksOf(dir: string, name: string): string[] {
  const folder = paths.data(dir, name)
  if (whyNoFolder(folder) !== undefined) return []
  return [folder, paths.orderedStore(dir, name), join(folder, 'block')].flatMap((path) =>
    path && isLink(path) ? [relative(dir, path)] : [],
  )
}

function readHome(folder: string): string {
  try {
    return readSmallFile(join(folder, HOME)).toString().replace(/\n$/, '')
  } catch (error) {
    logUnless(error, processLog, `cannot read ${join(folder, HOME)}`, isMissingPath, isDenied)
    return ''
  }
}

/** Returns the other data directory that still links to a daemon's folder, if there is one. */
export function otherUserOf(dir: string, folder: string): string | undefined {
  const home = readHome(folder)
  if (home === '' || !hasCluster(home) || isSameFile(home, dir)) return undefined
  // A mark with another id belongs to another machine of the cluster, and the monitors decide who runs that OSD.
  const isCopy = readMark(folder).split(' ')[0] === readMark(dir)
  return isCopy && daemonFoldersIn(home).some((name) => isSameFile(paths.data(home, name), folder)) ? home : undefined
}

export function recordHome(dir: string, name: string): void {
  const folder = paths.data(dir, name)
  try {
    if (linksOf(dir, name).length === 0 || !hasMark(dir, folder) || readHome(folder) === realpathSync(dir)) return
    replaceFile(join(folder, HOME), `${realpathSync(dir)}\n`)
  } catch (error) {
    // The disk is full or fails. The daemon can start without the record, and its next start writes it.
    logUnless(error, processLog, `cannot write ${join(folder, HOME)}`)
  }
}

/** @throws SepiolaError EEXIST if linked data belongs to another directory that still links to it. */
export function assertLinksNotShared(dir: string): void {
  for (const name of daemonFoldersIn(dir)) {
    const home = readHome(paths.data(dir, name))
    if (home === '' || !hasCluster(home) || isSameFile(home, dir) || !hasMark(dir, paths.data(dir, name))) continue
    const shared = linksOf(dir, name).find((link) => isSameFile(join(home, link), join(dir, link)))
    if (shared === undefined) continue
    const link = join(dir, shared)
    throw new SepiolaError(
      'EEXIST',
      `${link} is a link to ${realpathSync(link)}, which holds data of the cluster in ${home}. If this directory is a copy of that cluster, replace the link with a copy of its target. If the cluster has moved here, remove the link ${join(home, shared)}.`,
    )
  }
}
