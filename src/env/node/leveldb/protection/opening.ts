// Lets LevelDB open a store's folder, so that a failure leaves the folder as it was.
import { statSync } from 'node:fs'
import { nodeDisk } from '../../disk/disk.ts'
import { removeFile } from '../../removal.ts'
import { codeOf } from '../../system.ts'
import { logName, manifestName, tableName } from '../names.ts'
import type { StoreFolder } from './folder.ts'

/** LevelDB needs space for a table that holds its logs, and this much for a new manifest and its smaller files. */
const SPARE_BYTES = 1 << 20

/** LevelDB writes a table and a log before it commits them with a new manifest. After a failure it removes only the manifest. */
async function openOrUndo(folder: StoreFolder, open: () => Promise<void>): Promise<void> {
  const pathsOf = (nameOf: (number: number) => string): string[] => folder.liveNumbers(nameOf).map((number) => folder.live(nameOf(number)))
  const before = new Set([tableName, logName, manifestName].flatMap(pathsOf))
  const isNew = (path: string): boolean => !before.has(path)
  try {
    await open()
  } catch (error) {
    // The files of a store that is open elsewhere belong to the other process.
    if (codeOf(error) !== 'EBUSY' && !pathsOf(manifestName).some(isNew))
      for (const path of [tableName, logName].flatMap(pathsOf).filter(isNew)) removeFile(path)
    throw error
  }
}

/** A thin volume also fails writes with ENOSPC, but its file system has free space, and removing files does not help. */
async function isFull(folder: StoreFolder): Promise<boolean> {
  const logBytes = folder.liveNumbers(logName).reduce((sum, log) => sum + statSync(folder.live(logName(log))).size, 0)
  return (await nodeDisk.space(folder.path)).freeBytes < logBytes + SPARE_BYTES
}

/**
 * Opens a store whose own files are all intact. If they do not fit beside the recovery point, the point gives up its space: a store on a
 * full file system runs without a point anyway, and must open so that something can be deleted.
 * @returns whether the point remains.
 */
export async function openLevelDb(folder: StoreFolder, open: () => Promise<void>): Promise<boolean> {
  try {
    await openOrUndo(folder, open)
    return true
  } catch (error) {
    if (codeOf(error) !== 'ENOSPC' || !(await isFull(folder))) throw error
  }
  await folder.dropPoint()
  await openOrUndo(folder, open)
  return false
}
