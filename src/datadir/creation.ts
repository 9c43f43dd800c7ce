// Creation and removal of a data directory. It checks whether a directory may hold a new cluster, and cleans up after a failed creation,
// when a machine leaves, and when a temporary cluster stops. Only Sepiola's own files are removed (contents.ts, folder-ownership.ts).

import { existsSync } from 'node:fs'
import { basename, join } from 'node:path'
import { causedBy, findCause } from '../base/causes.ts'
import { isExpected, isMissingPath, logUnless, processLog, SepiolaError } from '../base/mod.ts'
import { commandWord, entriesOf, mayBeLockFile, removeContents, removeEmptyFolder, removeFile, surveyFolder } from '../env/node/mod.ts'
import { hasUserSettings } from './ceph-files.ts'
import { directoryContents, MARK } from './contents.ts'
import { removeWithCopy } from './copies/copy-file.ts'
import { DAEMON_FOLDER } from './daemon-folder.ts'
import { makePrivateFolder, replaceFile, syncFolder, writeFileDurably } from './files.ts'
import {
  assertReplaceable,
  daemonFoldersIn,
  ensureDirectoryId,
  isUnfinished,
  listOf,
  removeDaemonFolder,
  whyNoFolder,
} from './folder-ownership.ts'
import { hasCluster, isLock, paths } from './layout.ts'
import { discardRestore, stagingFoldersIn } from './restore-staging.ts'

const isLockFile = (path: string): boolean => isLock(basename(path)) && mayBeLockFile(path)

/**
 * Checks that a cluster may be created in a directory. The directory may contain empty disks for daemons and logs, and the remains of an
 * unfinished creation.
 * @throws SepiolaError EEXIST with the names of any other files.
 */
export function assertMayCreateIn(dir: string): void {
  const { files, foreign } = surveyFolder(dir, directoryContents)
  const remains = isUnfinished(dir) ? [...files, ...stagingFoldersIn(dir)] : []
  const daemons = daemonFoldersIn(dir)
  const isLinkForLogs = (path: string): boolean =>
    path === join(dir, 'log') && whyNoFolder(path) === undefined && (remains.length > 0 || entriesOf(path).length === 0)
  const isDaemon = (path: string): boolean => DAEMON_FOLDER.test(basename(path)) && path === join(dir, basename(path))
  const others = [...files, ...foreign].filter(
    (path) => !remains.includes(path) && !isDaemon(path) && !isLinkForLogs(path) && !isLockFile(path),
  )
  if (others.length > 0) {
    const hasData = !isUnfinished(dir) && daemons.some((name) => existsSync(join(paths.data(dir, name), 'block')))
    const advice = hasData
      ? `It has an OSD's data, so its cluster.json is lost: put that file back, or copy the objects out with 'sepiola salvage ${commandWord(dir)} OUT'.`
      : 'Choose an empty or new directory with --dir.'
    const error = new SepiolaError(
      'EEXIST',
      `${dir} is not empty and holds no Sepiola cluster: it contains ${listOf(dir, others)}. ${advice}`,
    )
    throw hasData ? error : causedBy(error, { kind: 'unusable-value', flag: '--dir' })
  }
  assertReplaceable(dir, daemons)
}

/** @param kept the paths of files to keep. */
function removeClusterFiles(dir: string, kept: readonly string[]): void {
  discardRestore(dir)
  for (const name of daemonFoldersIn(dir)) removeDaemonFolder(dir, name)
  const locks = entriesOf(dir).flatMap(({ name }) => (isLock(name) ? [join(dir, name)] : []))
  const edited = hasUserSettings(dir) ? [paths.cephConf(dir)] : []
  removeContents(dir, directoryContents, [join(dir, MARK), paths.provisioning(dir), ...locks, ...edited, ...kept])
}

/**
 * Begins to create a cluster in a locked directory, and discards any unfinished earlier creation.
 * @param write if this writer does not sync, the caller must.
 * @param kept the paths of files to keep from the earlier creation.
 */
export function beginCreation(dir: string, write: (path: string, text: string) => void = replaceFile, kept: readonly string[] = []): void {
  if (isUnfinished(dir)) removeClusterFiles(dir, kept)
  write(paths.provisioning(dir), '')
  ensureDirectoryId(dir, write)
  for (const folder of [paths.run(dir), join(dir, 'log')]) makePrivateFolder(folder)
}

/** Discards a cluster that has never run, so that the next cluster is created in its place. Its logs are kept until then. */
export function abandonCreation(dir: string): void {
  writeFileDurably(paths.provisioning(dir), '')
  removeWithCopy(paths.layout(dir))
  syncFolder(dir)
}

/** Removes all of Sepiola's files from a directory whose creation was abandoned. @param kept the paths of files to keep. */
export function clearDirectory(dir: string, kept: readonly string[] = []): void {
  removeClusterFiles(dir, kept)
  removeFile(join(dir, MARK))
  removeFile(paths.provisioning(dir))
}

/** Removes the remains of a creation that has failed for lack of space. They would keep the last space, and their logs explain nothing more. */
export function discardIfOutOfSpace(dir: string, failure: unknown): void {
  const exit = findCause(failure, 'exit-code')?.code
  if (!isExpected(failure, 'ENOSPC', 'EDQUOT') && exit !== 'ENOSPC' && exit !== 'EDQUOT') return
  try {
    if (isUnfinished(dir) && !hasCluster(dir)) clearDirectory(dir)
  } catch (error) {
    logUnless(error, processLog, `cannot clear ${dir}`)
  }
}

/** Windows keeps the files that a process has open, such as the stores of a program that exits without stopping its cluster. */
const isHeldOpen = (error: unknown): boolean => isExpected(error, 'EBUSY', 'EPERM')

/** If a store cannot be removed, cluster.json and the administrator's keyrings are removed nevertheless. */
function clearAroundOpenStores(dir: string): void {
  try {
    clearDirectory(dir)
  } catch (error) {
    if (isHeldOpen(error)) removeContents(dir, directoryContents, [join(dir, MARK)])
    throw error
  }
}

/** Removes the directory of a temporary cluster. Foreign files are kept, along with the folders that contain them. */
export function removeTemporaryCluster(dir: string): void {
  try {
    clearAroundOpenStores(dir)
    removeFile(paths.lock(dir))
    removeEmptyFolder(dir)
  } catch (error) {
    // A path is missing if another daemon is removing the directory too.
    logUnless(error, processLog, `cannot remove ${dir}`, isMissingPath, isHeldOpen)
  }
}
