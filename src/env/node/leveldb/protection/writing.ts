// Writes the files with which a store is protected and repaired.
//
// After a failed sync, Linux keeps the data readable but never writes it, and the next sync succeeds. A file therefore gets its name only
// after its own sync has succeeded, so that a later start can rely on any file that it finds.
import { closeSync, fsync, ftruncateSync, openSync, writeFileSync } from 'node:fs'
import { dirname } from 'node:path'
import { promisify } from 'node:util'
import { syncFolder } from '../../files.ts'
import { removeFile, renameOverSync } from '../../removal.ts'

/** LevelDB removes a file with such a name when it opens the folder. */
export const TEMPORARY = '000000.dbtmp'
/** These numbers are above those of all tables, because LevelDB keeps a temporary file that has the number of a table. */
const stagedName = (index: number): string => `${1e12 + index}.dbtmp`

/**
 * ext4 packs the blocks of files up to this size together, so one run of bad sectors could hit a file and the copy that protects it. A
 * small copy therefore has the length `SPREAD_BYTES` while its blocks are allocated, which gives it a region of its own.
 */
const PACKED_BYTES_MAX = 64 << 10
export const SPREAD_BYTES = 1 << 20

/** Writes and syncs a new file. The bytes are needed only until the first `await`. @param isCopy whether the file protects another file. */
async function writeNew(path: string, bytes: Uint8Array, isCopy: boolean): Promise<void> {
  const { length } = bytes
  removeFile(path)
  const fd = openSync(path, 'wx', 0o600)
  try {
    writeFileSync(fd, bytes)
    if (isCopy && length <= PACKED_BYTES_MAX) {
      ftruncateSync(fd, SPREAD_BYTES)
      await promisify(fsync)(fd)
      ftruncateSync(fd, length)
    }
    await promisify(fsync)(fd)
  } finally {
    closeSync(fd)
  }
}

/** Creates or replaces a file of the folder `recovery` atomically. Its name is durable once the caller has synced the folder. */
export async function writeKept(path: string, bytes: Uint8Array): Promise<void> {
  const temporary = `${dirname(path)}/${TEMPORARY}`
  try {
    await writeNew(temporary, bytes, true)
    renameOverSync(temporary, path)
  } catch (error) {
    removeFile(temporary)
    throw error
  }
}

/** The new content of one of LevelDB's files. It is computed when it is written, because a repair may replace many large files. */
export interface Replacement {
  readonly path: string
  content(): Uint8Array
}

/**
 * Replaces files of one folder durably and in order. The new files get other sectors than the old files. All of them are written before
 * the first is renamed, so a full or failing disk leaves the folder as it was.
 */
export async function replaceFiles(folder: string, replacements: readonly Replacement[]): Promise<void> {
  const staged = replacements.map((replacement, index) => ({ ...replacement, temporary: `${folder}/${stagedName(index)}` }))
  try {
    for (const { temporary, content } of staged) await writeNew(temporary, content(), false)
    for (const { temporary, path } of staged) {
      renameOverSync(temporary, path)
      await syncFolder(folder)
    }
  } catch (error) {
    for (const { temporary } of staged) removeFile(temporary)
    throw error
  }
}
