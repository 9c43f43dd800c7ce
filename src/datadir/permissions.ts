// Checks that this process may use the files of a data directory. LevelDB opens its tables only when it reads them, and many checks of a
// folder cannot tell a closed file from a missing file. Without this check, a wrong owner would show late, and look like damage.
import { accessSync, constants } from 'node:fs'
import { type FolderContents, fileError, surveyFolder } from '../env/node/mod.ts'

const { R_OK, W_OK, X_OK } = constants
const FULL_ACCESS = R_OK | W_OK | X_OK
/** Other errors, such as a missing folder or a failing disk, are left to the code that opens the files. */
const OBSTACLES = ['EACCES', 'EPERM', 'EROFS', 'ENOTCONN', 'ESTALE']

/**
 * Checks that the folders are writable and that the files are readable.
 * @param own the folder that the remedy names.
 * @throws SepiolaError EACCES, EROFS or similar, with the remedy.
 */
export function assertPermitted(folder: string, contents: FolderContents, own = folder): void {
  try {
    accessSync(folder, FULL_ACCESS)
    const { files, folders } = surveyFolder(folder, contents)
    for (const path of folders) accessSync(path, FULL_ACCESS)
    for (const path of files) accessSync(path, R_OK)
  } catch (cause) {
    if (OBSTACLES.includes((cause as NodeJS.ErrnoException).code ?? '')) throw fileError(`cannot use ${folder}`, cause, own)
  }
}
