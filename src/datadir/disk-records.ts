// disks.json: the paths at which this data directory has had disks, and the replacement that is in progress. The links to the disks do not
// depend on this file. It lets Sepiola find swapped disks, and tell an empty mount point from an empty disk.
import { realpathSync, statSync } from 'node:fs'
import { dirname, join } from 'node:path'
import { isMissingPath, logUnless, processLog, unlessMalformed } from '../base/mod.ts'
import { unlessLost } from './bad-sector.ts'
import { readSmallFile } from './copies/small-files.ts'
import { writeFileDurably } from './files.ts'
import type { ClusterLayout } from './layout.ts'

interface KnownDisk {
  readonly path: string
  /** The mount point of its file system when the path was last used. */
  readonly mount: string
}
export interface Replacement {
  /** The OSD's entry in cluster.json before the replacement. */
  readonly osd: ClusterLayout['osds'][number]
  readonly disk?: string | undefined
}
interface DiskRecords {
  readonly disks: readonly KnownDisk[]
  readonly replacing: readonly Replacement[]
}

const NO_RECORDS: DiskRecords = { disks: [], replacing: [] }
const PATHS_KEPT = 2000
const fileOf = (dir: string): string => join(dir, 'disks.json')

/** A missing or damaged file counts as empty, because the next start records the disks that are in use again. */
function storedRecords(dir: string): DiskRecords {
  const text = unlessLost(() => readSmallFile(fileOf(dir)).toString()) ?? ''
  const records = unlessMalformed(() => {
    const { disks, replacing } = JSON.parse(text) as DiskRecords
    return {
      disks: disks.filter(({ path, mount }) => typeof path === 'string' && typeof mount === 'string'),
      replacing: replacing.filter(({ osd }) => Number.isInteger(osd.id) && typeof osd.uuid === 'string'),
    }
  })
  return records ?? NO_RECORDS
}

/** A cluster can start without the records, so a failure to read them is only logged. */
export function readDiskRecords(dir: string): DiskRecords {
  try {
    return storedRecords(dir)
  } catch (error) {
    logUnless(error, processLog, `cannot read ${fileOf(dir)}`)
    return NO_RECORDS
  }
}

const write = (dir: string, records: DiskRecords): void =>
  writeFileDurably(fileOf(dir), `${JSON.stringify({ formatVersion: 1, ...records }, null, 2)}\n`)

/** Returns the mount point of the file system that holds an existing path. */
export function mountPointOf(path: string): string {
  let at = realpathSync(path)
  const { dev } = statSync(at)
  while (dirname(at) !== at && statSync(dirname(at)).dev === dev) at = dirname(at)
  return at
}

/** Records an existing path. */
export function rememberDisk(dir: string, path: string): void {
  const records = storedRecords(dir)
  const mount = mountPointOf(path)
  if (records.disks.some((disk) => disk.path === path && disk.mount === mount)) return
  write(dir, { ...records, disks: [...records.disks.filter((disk) => disk.path !== path), { path, mount }].slice(-PATHS_KEPT) })
}

/** Whether a path was on a mounted file system when it was last used, and nothing is mounted there now. */
export function isUnmounted(dir: string, path: string): boolean {
  const mount = readDiskRecords(dir).disks.find((disk) => disk.path === path)?.mount
  try {
    return mount !== undefined && mountPointOf(mount) !== mount
  } catch (error) {
    logUnless(error, processLog, `cannot examine ${mount}`, isMissingPath)
    return true
  }
}

/** Records that an OSD is being replaced, or with `undefined` that it no longer is. */
export function recordReplacement(dir: string, id: number, replacement: Replacement | undefined): void {
  const records = storedRecords(dir)
  write(dir, { ...records, replacing: [...records.replacing.filter(({ osd }) => osd.id !== id), ...(replacement ? [replacement] : [])] })
}
