// Decides whether a daemon's folder belongs to a cluster's directory, and creates, empties and removes such folders.
//
// - A directory has a random id in `directory.id`. Each folder that Sepiola fills gets a file of that name first, with the id and the folder's name.
// - Files are removed only from a folder with this mark, and only if contents.ts lists their names.
// - A folder is used in place. A user's link or a mount point is never replaced.
//
// The fsid cannot be the mark: a restore changes it, a joining machine does not know it yet, and clusters from one snapshot share it.

import { randomUUID } from 'node:crypto'
import { existsSync, lstatSync, readlinkSync, statSync } from 'node:fs'
import { basename, dirname, join, relative, sep } from 'node:path'
import { isMissingPath, logUnless, processLog, SepiolaError } from '../base/mod.ts'
import { entriesOf, type FolderSurvey, makePrivate, removeContents, removeEmptyFolder, removeFile, surveyFolder } from '../env/node/mod.ts'
import { unlessLost } from './bad-sector.ts'
import { daemonContents, directoryContents, HOME, MARK } from './contents.ts'
import { withCopies } from './copies/names.ts'
import { readSmallFile } from './copies/small-files.ts'
import { DAEMON_FOLDER } from './daemon-folder.ts'
import { linkedDisk, linkTarget, unlinkDisk } from './disk-links.ts'
import { isUnmounted } from './disk-records.ts'
import { makeFolderDurably, makePrivateFolder, replaceFile, writeFileDurably } from './files.ts'
import { type ClusterLayout, type DaemonKind, daemonsOf, hasCluster, parseDaemonId, paths, readLayout } from './layout.ts'
import { isDenied } from './permissions.ts'

const NAMES_SHOWN = 5
const WELL_FORMED_MARK = /^[0-9a-f-]{36}( [\w.-]{1,68})?$/

/** Returns the folder's mark, or '' if it has none or the mark was damaged by a power failure or a failing disk. */
function storedMark(folder: string): string {
  const mark = unlessLost(() => readSmallFile(join(folder, MARK)).toString().trim()) ?? ''
  return WELL_FORMED_MARK.test(mark) ? mark : ''
}

/** Also returns '' if the mark cannot be read for another reason, so that one closed folder does not stop the other daemons. */
export function readMark(folder: string): string {
  try {
    return storedMark(folder)
  } catch (error) {
    logUnless(error, processLog, `cannot read ${join(folder, MARK)}`, isDenied)
    return ''
  }
}
const markFor = (dir: string, name: string): string => `${readMark(dir)} ${name}`
export const hasMark = (dir: string, folder: string, name = basename(folder)): boolean => readMark(folder) === markFor(dir, name)

export function writeMark(dir: string, folder: string, name: string, write: Writer): void {
  ensureDirectoryId(dir, write)
  write(join(folder, MARK), `${markFor(dir, name)}\n`)
}
type Writer = (path: string, text: string) => void

export function ensureDirectoryId(dir: string, write: Writer, id: string = randomUUID()): void {
  if (storedMark(dir) === '') write(join(dir, MARK), `${id}\n`)
}

/** Whether a folder is a link or the mount point of another file system. */
export function isOnOwnDisk(folder: string): boolean {
  const found = lstatSync(folder, { throwIfNoEntry: false })
  return found !== undefined && (found.isSymbolicLink() || found.dev !== statSync(dirname(folder)).dev)
}

/** Whether a creation has begun and not finished, as indicated by the empty file `provisioning`. */
export function isUnfinished(dir: string): boolean {
  const found = lstatSync(paths.provisioning(dir), { throwIfNoEntry: false })
  return found?.isFile() === true && found.size === 0
}

/** The contents of osd.json. */
export interface OsdIdentity {
  readonly whoami: number
  readonly ceph_fsid: string
  readonly osd_fsid: string
}
export function osdIdentity(folder: string): OsdIdentity | undefined {
  try {
    return JSON.parse(readSmallFile(join(folder, 'osd.json')).toString()) as OsdIdentity
  } catch (error) {
    return logUnless(error, processLog, `cannot read osd.json in ${folder}`, isMissingPath, isDenied)
  }
}

/** Whether Sepiola's files in a daemon's folder belong to this directory. */
export function isOwned(dir: string, name: string): boolean {
  const folder = paths.data(dir, name)
  if (readMark(folder) !== '') return hasMark(dir, folder)
  const identity = osdIdentity(folder)
  if (!hasCluster(dir)) {
    const isMarkLost = existsSync(join(folder, MARK)) && !identity
    const isOfOlderRelease = readMark(dir) === '' && !isOnOwnDisk(folder)
    return isUnfinished(dir) && (isMarkLost || isOfOlderRelease)
  }
  // Older releases wrote no marks.
  const layout = readLayout(dir)
  if (identity) return identity.ceph_fsid === layout.fsid && `osd.${String(identity.whoami)}` === name
  const isListed = daemonsOf(layout).some((daemon) => daemon.name === name)
  const hasOwnFiles = existsSync(paths.daemonKeyring(dir, name)) || existsSync(join(folder, MARK))
  return isListed && (hasOwnFiles || survey(dir, name).foreign.length === 0)
}

const contentsOf = (name: string) => daemonContents[parseDaemonId(name).kind]

function survey(dir: string, name: string): FolderSurvey {
  const folder = paths.data(dir, name)
  const found = surveyFolder(folder, contentsOf(name))
  const staging = paths.restoring(folder)
  const isStaging = (path: string): boolean => path === staging && (hasMark(dir, staging) || entriesOf(staging).length === 0)
  return { ...found, foreign: found.foreign.filter((path) => !isStaging(path)) }
}

/** Formats paths as "a, b and 3 more", relative to the folder. */
export function listOf(folder: string, all: readonly string[]): string {
  const names = all.map((path) => relative(folder, path)).sort()
  const more = names.length > NAMES_SHOWN ? [`${names.length - NAMES_SHOWN} more`] : []
  return new Intl.ListFormat('en').format([...names.slice(0, NAMES_SHOWN), ...more])
}

/** Returns the reason why a path is not usable as a folder, or undefined if it is a folder, a link to a folder, or absent. */
export function whyNoFolder(path: string): string | undefined {
  const found = lstatSync(path, { throwIfNoEntry: false })
  if (!found || found.isDirectory()) return undefined
  if (found.isSymbolicLink() && !existsSync(path))
    return `${path} is a symbolic link to ${readlinkSync(path)}, which does not exist. Mount the disk or remove the link, then try again.`
  return statSync(path).isDirectory() ? undefined : `${path} is not a directory. Move it away, then try again.`
}

function whyNotReplaceable(dir: string, name: string): string | undefined {
  const folder = paths.data(dir, name)
  const problem = whyNoFolder(folder)
  if (problem !== undefined) return problem
  const { files, foreign } = survey(dir, name)
  if (files.length === 0 && existsSync(folder) && isUnmounted(dir, linkTarget(folder) ?? folder))
    return `the disk of ${folder} is not mounted. Mount it, or remove ${folder} to use the data directory instead, then try again.`
  if (foreign.length > 0)
    return `${folder} contains files that Sepiola did not create: ${listOf(folder, foreign)}. Move them away, then try again.`
  // A crash can leave the first version of the mark under its temporary name.
  if (files.every((path) => path.startsWith(join(folder, `${MARK}.`))) || isOwned(dir, name)) return undefined
  const top = new Set(files.map((path) => join(folder, relative(folder, path).split(sep)[0] as string)))
  return `${folder} contains data of another cluster or daemon: ${listOf(folder, [...top])}. Move it away, or delete it if it is no longer needed, then try again.`
}

/** Checks that each daemon's folder is absent, is empty, or holds only what this directory has put there. @throws SepiolaError EEXIST. */
export function assertReplaceable(dir: string, names: Iterable<string>): void {
  const problems = [...new Set(names)].flatMap((name) => whyNotReplaceable(dir, name) ?? [])
  if (problems.length > 0) throw new SepiolaError('EEXIST', problems.join('\n'))
}

/** Returns the entries of a directory that are named like daemons. */
export const daemonFoldersIn = (dir: string): string[] => entriesOf(dir).flatMap(({ name }) => (DAEMON_FOLDER.test(name) ? [name] : []))

/** As `assertReplaceable`, for every folder that a new daemon of this kind could get when its id is not known yet. */
export function assertSpareFoldersReplaceable(dir: string, layout: ClusterLayout, kind: DaemonKind): void {
  const used = daemonsOf(layout).map(({ name }) => name)
  const isSpare = (name: string): boolean => name.startsWith(`${kind}.`) && !used.includes(name) && !/^osd\.\d*\D/.test(name)
  assertReplaceable(dir, daemonFoldersIn(dir).filter(isSpare))
}

/**
 * Creates a daemon's folder, or marks an existing empty folder.
 * @param write a writer other than the default must do its own syncing.
 * @throws SepiolaError EEXIST.
 */
export function ensureDaemonFolder(dir: string, name: string, write: Writer = writeFileDurably): void {
  const folder = paths.data(dir, name)
  if (hasMark(dir, folder)) return
  assertReplaceable(dir, [name])
  if (write === writeFileDurably) makeFolderDurably(folder, 0o700)
  makePrivateFolder(folder)
  writeMark(dir, folder, name, write)
}

/** @throws SepiolaError EEXIST if the folder does not belong to this directory. */
export function writeDaemonKeyring(dir: string, name: string, keyring: string): void {
  ensureDaemonFolder(dir, name)
  writeFileDurably(paths.daemonKeyring(dir, name), keyring)
}

/**
 * Removes a daemon's files and keeps its folder.
 * @param kept the paths to keep.
 * @throws SepiolaError EEXIST if the folder does not belong to this directory.
 */
export function emptyDaemonFolder(dir: string, name: string, kept: readonly string[] = [], write: Writer = writeFileDurably): void {
  const folder = paths.data(dir, name)
  ensureDaemonFolder(dir, name, write)
  removeContents(folder, contentsOf(name), withCopies([join(folder, MARK), join(folder, HOME), ...kept]))
}

/**
 * Removes a daemon's files if they are this directory's, and then its folder if that is empty and is neither a user's link nor a mount
 * point.
 */
export function removeDaemonFolder(dir: string, name: string): void {
  removeOwnedFolder(dir, name)
  unlinkDisk(paths.data(dir, name))
}
function removeOwnedFolder(dir: string, name: string): void {
  const folder = paths.data(dir, name)
  if (whyNoFolder(folder) !== undefined || !isOwned(dir, name)) return
  if (!hasMark(dir, folder) && survey(dir, name).foreign.length > 0) return
  removeContents(folder, contentsOf(name), [join(folder, MARK)])
  removeFile(join(folder, MARK))
  removeEmptyFolder(linkedDisk(folder) === undefined ? folder : (linkTarget(folder) as string))
}

/** The folders of a cluster's daemons that hold its data. A mount point whose disk is missing is not among them. */
const foldersInUse = (dir: string, layout: ClusterLayout): string[] =>
  daemonsOf(layout).flatMap(({ name }) => (existsSync(paths.daemonKeyring(dir, name)) ? [name] : []))

/** Adds the id and the marks to a directory from an older release. The caller must hold the directory lock. */
export function markExistingFolders(dir: string, layout: ClusterLayout): void {
  const names = foldersInUse(dir, layout)
  // A directory that was copied without its id gets it back from its folders.
  const [known, ...others] = new Set(names.flatMap((name) => readMark(paths.data(dir, name)).split(' ')[0] || []))
  ensureDirectoryId(dir, writeFileDurably, others.length === 0 ? known : undefined)
  // Purged OSDs too: their data is this cluster's, although cluster.json no longer lists them.
  for (const name of daemonFoldersIn(dir).filter((one) => existsSync(paths.daemonKeyring(dir, one)))) {
    const folder = paths.data(dir, name)
    if (storedMark(folder) === '' && isOwned(dir, name)) writeMark(dir, folder, name, replaceFile)
  }
}

/** Removes the access of other users to everything that Sepiola has created in a directory. Older releases created stores with the umask. */
export function makeContentsPrivate(dir: string): void {
  const restrict = ({ files, folders }: FolderSurvey): void => {
    for (const path of [...folders, ...files]) makePrivate(path)
  }
  restrict(surveyFolder(dir, directoryContents))
  for (const name of daemonFoldersIn(dir)) {
    const folder = paths.data(dir, name)
    try {
      if (whyNoFolder(folder) !== undefined) continue
      const found = survey(dir, name)
      // The folder of a monitor that an older release has removed has no mark, and still holds all keys.
      if (found.files.length === 0 || !(isOwned(dir, name) || (readMark(folder) === '' && holdsMonitorStore(folder, found)))) continue
      makePrivate(folder)
      restrict(found)
    } catch (error) {
      // The disk fails, which the daemon reports when it starts. The other daemons can start without it.
      logUnless(error, processLog, `cannot make ${folder} private`, isMissingPath, isDenied)
    }
  }
}
const holdsMonitorStore = (folder: string, { folders, foreign }: FolderSurvey): boolean =>
  foreign.length === 0 && folders.includes(join(folder, 'store.db'))
