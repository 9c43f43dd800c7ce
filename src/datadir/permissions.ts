// Checks that this process may use the files of a data directory. LevelDB opens its tables only when it reads them, and many checks of a
// folder cannot tell a closed file from a missing file. Without this check, a wrong owner would show late, and look like damage.

import { accessSync, constants } from 'node:fs'
import { causedBy } from '../base/causes.ts'
import { isExpected } from '../base/mod.ts'
import { type FolderContents, fileError, surveyFolder } from '../env/node/mod.ts'

const { R_OK, W_OK, X_OK } = constants
const FULL_ACCESS = R_OK | W_OK | X_OK
/** Other errors, such as a missing folder or a failing disk, are left to the code that opens the files. */
const OBSTACLES = ['EACCES', 'EPERM', 'EROFS', 'ENOTCONN', 'ESTALE']

/** Whether access was denied. `assertPermitted` reports that with its remedy when the daemon starts, so earlier steps need not log it. */
export const isDenied = (error: unknown): boolean => isExpected(error, 'EACCES')

/**
 * Checks that the folders are writable and that the files are readable.
 * @param own the folder that the remedy names.
 * @throws SepiolaError EACCES, EROFS or similar, with the remedy.
 */
export function assertPermitted(folder: string, contents: FolderContents, own = folder): void {
  assertAccess(folder, contents, own, FULL_ACCESS)
}
/** Like `assertPermitted`, for a folder that is only read. */
export function assertReadable(folder: string, contents: FolderContents, own: string): void {
  assertAccess(folder, contents, own, R_OK | X_OK)
}

function assertAccess(folder: string, contents: FolderContents, own: string, ofFolders: number): void {
  try {
    accessSync(folder, ofFolders)
    const { files, folders } = surveyFolder(folder, contents)
    for (const path of folders) accessSync(path, ofFolders)
    for (const path of files) accessSync(path, R_OK)
  } catch (cause) {
    if (OBSTACLES.includes((cause as NodeJS.ErrnoException).code ?? ''))
      throw causedBy(fileError(`cannot use ${folder}`, cause, own), { kind: 'folder-denied' })
  }
}
