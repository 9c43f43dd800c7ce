// A copy of a directory has the same id and the same symbolic links as the original, so both would take a linked daemon folder for their own. Such a
// folder therefore records the directory from which its daemon last started. Another directory may use it once that one no longer links to it.
import { existsSync, lstatSync, readFileSync, realpathSync, statSync } from 'node:fs'
import { join } from 'node:path'
import { SepiolaError } from '../../src/base/mod.ts'
import { HOME } from './contents.ts'
import { replaceFile } from './files.ts'
import { hasCluster, paths } from './layout.ts'
import { daemonFoldersIn, hasMark } from './ownership.ts'

const isLink = (path: string): boolean => lstatSync(path, { throwIfNoEntry: false })?.isSymbolicLink() === true

function readHome(folder: string): string {
  try {
    return readFileSync(join(folder, HOME), 'utf8').replace(/\n$/, '')
  } catch {
    return ''
  }
}

/** By device and inode, because a directory can be mounted at several paths. */
function isSameFolder(a: string, b: string): boolean {
  if (!existsSync(a) || !existsSync(b)) return false
  const [first, second] = [statSync(a, { bigint: true }), statSync(b, { bigint: true })]
  return first.dev === second.dev && first.ino === second.ino
}

export function recordHome(dir: string, name: string): void {
  const folder = paths.data(dir, name)
  if (!isLink(folder) || !hasMark(dir, folder) || readHome(folder) === realpathSync(dir)) return
  try {
    replaceFile(join(folder, HOME), `${realpathSync(dir)}\n`)
  } catch {
    // The disk is full or fails. The daemon can start without the record, and its next start writes it.
  }
}

/** @throws SepiolaError EEXIST if a linked folder belongs to another directory that still links to it. */
export function assertLinksNotShared(dir: string): void {
  for (const name of daemonFoldersIn(dir)) {
    const folder = paths.data(dir, name)
    const home = isLink(folder) ? readHome(folder) : ''
    if (home === '' || !hasCluster(home) || isSameFolder(home, dir) || !isSameFolder(paths.data(home, name), folder)) continue
    throw new SepiolaError(
      'EEXIST',
      `${folder} is a link to ${realpathSync(folder)}, which holds data of the cluster in ${home}. Replace the link with a copy of that folder. If the cluster has moved here, remove the link ${paths.data(home, name)}.`,
    )
  }
}
