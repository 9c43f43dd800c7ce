// The disks of a data directory's OSDs: what a path holds, whether an OSD's disk is present, and linking an OSD to a disk.
//
// A disk is identified by the osd.json and the ownership mark in its OSD folder, never by its path.

import { existsSync, lstatSync, statSync } from 'node:fs'
import { join } from 'node:path'
import { isMissingPath, logUnless, processLog, SepiolaError } from '../base/mod.ts'
import { commandWord, entriesOf, removeContents } from '../env/node/mod.ts'
import { daemonContents, MARK } from './contents.ts'
import { daemonState, isAlive } from './daemon-state.ts'
import { DISK_FOLDER, isSameFile, link, linkedDisk, linkTarget, unlinkDisk } from './disk-links.ts'
import { isUnmounted, readDiskRecords, rememberDisk } from './disk-records.ts'
import { makeFolderDurably } from './files.ts'
import {
  daemonFoldersIn,
  isOnOwnDisk,
  type OsdIdentity,
  osdIdentity,
  readMark,
  removeDaemonFolder,
  whyNoFolder,
} from './folder-ownership.ts'
import { type ClusterLayout, paths, readLayout } from './layout.ts'
import { isDenied } from './permissions.ts'

type Osd = ClusterLayout['osds'][number]

/** What a disk holds. */
export interface DiskContents {
  readonly path: string
  /** The OSD folder, which may not exist. It is `path` itself for a disk that was once mounted at DIR/osd.N. */
  readonly folder: string
  readonly identity: OsdIdentity | undefined
  /** The name of the OSD for which this data directory last used the disk, if no other directory has used it since. */
  readonly markedAs: string | undefined
}

function markedName(dir: string, folder: string): string | undefined {
  const [id, name] = readMark(folder).split(' ')
  return id === readMark(dir) ? name : undefined
}

/** Returns the folder of the OSD on a disk. Any other path is returned unchanged. */
export const osdFolderOn = (path: string): string => (existsSync(join(path, DISK_FOLDER)) ? join(path, DISK_FOLDER) : path)

export function inspectDisk(dir: string, path: string): DiskContents {
  const folder = osdIdentity(path) ? path : join(path, DISK_FOLDER)
  return { path, folder, identity: osdIdentity(folder), markedAs: markedName(dir, folder) }
}

/** Whether a folder holds this OSD's data, or is about to: a new OSD has only its mark until its first start. */
function holds(dir: string, folder: string, { id, uuid }: Osd): boolean {
  const identity = osdIdentity(folder)
  if (identity && identity.osd_fsid !== uuid) return false
  // Older releases wrote no marks.
  return readMark(folder) === '' ? identity !== undefined : markedName(dir, folder) === `osd.${id}`
}

/** Returns the path of an OSD's disk, or undefined if its data is in a plain folder of the data directory. */
export function diskOf(dir: string, name: string): string | undefined {
  const folder = paths.data(dir, name)
  const isMountPoint = (): boolean => isOnOwnDisk(folder) || (existsSync(folder) && isUnmounted(dir, folder))
  return linkedDisk(folder) ?? linkTarget(folder) ?? (isMountPoint() ? folder : undefined)
}

/** Returns the paths of the disks of a data directory's OSDs, whether they are mounted or not. */
export const diskPathsOf = (dir: string): string[] => readLayout(dir).osds.flatMap(({ id }) => diskOf(dir, `osd.${id}`) ?? [])

/** Returns why an OSD cannot use its disk and what to do, or undefined if the disk is present or the OSD has none. */
export function whyDiskMissing(dir: string, name: string, layout = readLayout(dir)): string | undefined {
  const osd = layout.osds.find(({ id }) => `osd.${id}` === name)
  const disk = osd && diskOf(dir, name)
  const folder = paths.data(dir, name)
  if (!osd || disk === undefined || holds(dir, folder, osd)) return undefined
  const identity = osdIdentity(folder)
  if (!identity) {
    if (isUnmounted(dir, disk) || !existsSync(disk)) return `its disk ${disk} is not mounted`
    return isEmptyOrUnreadable(folder) ? `its disk ${disk} has no OSD data, so it is new, failing or not mounted` : undefined
  }
  if (identity.ceph_fsid !== layout.fsid) return `its disk ${disk} holds data of another cluster (${identity.ceph_fsid})`
  if (identity.osd_fsid !== osd.uuid) return `its disk ${disk} holds another OSD (osd.${identity.whoami}, uuid ${identity.osd_fsid})`
  return `its disk ${disk} was last used by another machine; take it back with 'sepiola cluster add-osd --disk ${commandWord(disk)}'`
}

function isEmptyOrUnreadable(folder: string): boolean {
  try {
    return entriesOf(folder).length === 0
  } catch (error) {
    logUnless(error, processLog, `cannot list ${folder}`, isMissingPath, isDenied)
    return true
  }
}

/** Whether an OSD's folder has its files, so that its keyring may be written. An empty folder may be a mount point without its disk. */
export const isOsdPresent = (dir: string, name: string, layout: ClusterLayout): boolean =>
  whyDiskMissing(dir, name, layout) === undefined && !isEmptyOrUnreadable(paths.data(dir, name))

/** Follows disks that have changed places among the known paths, as happens when mount points are swapped. */
export function followMovedDisks(dir: string, layout: ClusterLayout): void {
  for (const osd of layout.osds) {
    const name = `osd.${osd.id}`
    const folder = paths.data(dir, name)
    try {
      const disk = diskOf(dir, name)
      if (holds(dir, folder, osd)) {
        if (disk !== undefined) rememberDisk(dir, disk)
      } else if ((linkedDisk(folder) !== undefined || !lstatSync(folder, { throwIfNoEntry: false })) && !isAlive(daemonState(dir, name))) {
        const known = readDiskRecords(dir).disks.map(({ path }) => inspectDisk(dir, path))
        const found = known.find((one) => one.identity && holds(dir, one.folder, osd))
        if (found) link(folder, found.folder)
      }
    } catch (error) {
      // A disk is full or failing. The OSD reports that when it starts, and the other daemons can start without it.
      logUnless(error, processLog, `cannot locate the disk of ${name}`)
    }
  }
}

/** Removes the links of OSDs that the directory no longer has, so that a new OSD with the same id does not get the old disk. */
export function unlinkUnusedDisks(dir: string, { osds }: ClusterLayout): void {
  for (const name of daemonFoldersIn(dir)) if (!osds.some(({ id }) => `osd.${id}` === name)) unlinkDisk(paths.data(dir, name))
}

/** Checks that an OSD's folder can become a link to this disk. @throws SepiolaError EEXIST. */
export function assertLinkable(dir: string, name: string, disk: DiskContents): void {
  const folder = paths.data(dir, name)
  if (linkTarget(folder) !== undefined || !existsSync(folder) || isSameFile(folder, disk.folder)) return
  const problem = whyNoFolder(folder) ?? (isOnOwnDisk(folder) ? `${folder} is a mount point. Unmount it, then try again.` : undefined)
  if (problem !== undefined) throw new SepiolaError('EEXIST', `cannot put ${name} on ${disk.path}: ${problem}`)
}

/** Links an OSD to a disk without changing the disk. An earlier disk keeps its data. @throws SepiolaError EEXIST. */
export function linkDisk(dir: string, name: string, disk: DiskContents): void {
  const folder = paths.data(dir, name)
  assertLinkable(dir, name, disk)
  rememberDisk(dir, disk.path)
  if (isSameFile(folder, disk.folder)) return
  if (linkTarget(folder) === undefined) removeDaemonFolder(dir, name)
  if (linkTarget(folder) === undefined && statSync(folder, { throwIfNoEntry: false }))
    throw new SepiolaError('EEXIST', `cannot put ${name} on ${disk.path}: ${folder} is not empty. Move it away, then try again.`)
  link(folder, disk.folder)
}

/**
 * Gives a new OSD an empty folder on a disk. Data that this directory left there for an earlier OSD is deleted, so the caller must have
 * checked that no OSD needs it.
 */
export function formatDisk(dir: string, name: string, path: string): void {
  const disk = inspectDisk(dir, path)
  assertLinkable(dir, name, disk)
  if (disk.markedAs !== undefined) removeOwnData(disk.folder)
  makeFolderDurably(disk.folder, 0o700)
  linkDisk(dir, name, disk)
}

/** The mark goes last, so that the folder is still recognised after a crash. */
function removeOwnData(folder: string): void {
  removeContents(folder, daemonContents.osd, [join(folder, MARK)])
  removeContents(folder, daemonContents.osd)
}
