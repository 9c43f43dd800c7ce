// Writes a file under a temporary name, and then gives it its real name. After a failed sync, a file reads back correctly although the disk
// lacks its content, and a second sync succeeds without writing it. Such a file is therefore removed, and never gets the real name.
import { randomUUID } from 'node:crypto'
import { closeSync, openSync, writeFileSync } from 'node:fs'
import { removeFile, renameOverSync, syncOpenFile } from '../env/node/mod.ts'

/**
 * Only the owner can read the file. The new name is not synced.
 * @param stem the path to which a UUID is appended for the temporary name, which contents.ts must recognise.
 * @param contentOf receives the descriptor of the new file.
 */
export function writeAndRename(stem: string, path: string, contentOf: (fd: number) => string | Buffer, durably: boolean): void {
  const temporary = `${stem}.${randomUUID()}`
  try {
    const fd = openSync(temporary, 'wx', 0o600)
    try {
      writeFileSync(fd, contentOf(fd))
      if (durably) syncOpenFile(fd)
    } finally {
      closeSync(fd)
    }
    renameOverSync(temporary, path)
  } catch (error) {
    removeFile(temporary)
    throw error
  }
}
