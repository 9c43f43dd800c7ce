// Explains the failures of file operations that come from the machine and not from the data: a wrong owner, a missing permission, an
// unsuitable file system or a limit of the process. Each explanation ends with the remedy.
import { accessSync, constants, realpathSync, statSync } from 'node:fs'
import { dirname, resolve, sep } from 'node:path'
import { isMissingPath, logUnless, processLog } from '../../base/mod.ts'
import { commandWord } from './shell.ts'
import { codeOf, thisSystem } from './system.ts'

const { R_OK, W_OK, X_OK } = constants

function isDenied(path: string, mode: number): boolean {
  try {
    accessSync(path, mode)
    return false
  } catch (error) {
    return codeOf(error) === 'EACCES'
  }
}

/** Returns the file or folder whose owner or mode keeps this process from using or creating a path. */
function blockerOf(path: string): string | undefined {
  const parents: string[] = []
  for (let at = path; dirname(at) !== at; at = dirname(at)) parents.unshift(dirname(at))
  const closed = parents.find((folder) => isDenied(folder, X_OK))
  if (closed !== undefined) return closed
  const [nearest, parent] = [...parents, path].filter((one) => statSync(one, { throwIfNoEntry: false })).reverse()
  if (nearest === undefined) return undefined
  if (isDenied(nearest, R_OK | W_OK | (statSync(nearest).isDirectory() ? X_OK : 0))) return nearest
  return parent !== undefined && isDenied(parent, W_OK) ? parent : undefined
}

const isWithin = (path: string, folder: string): boolean => `${path}${sep}`.startsWith(`${folder}${sep}`)

/** Returns the folders that a recursive command must name to reach a path below `own`. Such commands do not follow links. */
function treesWith(path: string, own: string): string {
  const trees = [realpathSync(own)]
  let at = path
  while (at !== own && dirname(realpathSync(at)) === realpathSync(dirname(at))) at = dirname(at)
  if (at !== own) trees.push(realpathSync(at))
  return trees.map((tree) => commandWord(tree)).join(' ')
}

/** These calls need access only to the folder that contains the path. */
const CHANGES_FOLDER = ['unlink', 'rmdir']

function explainDenial(path: string, own: string | undefined): string | undefined {
  const blocker = blockerOf(path)
  if (blocker === undefined) return undefined
  const { uid, mode } = statSync(blocker)
  const [user, group] = [process.geteuid?.(), process.getegid?.()]
  const trees = own !== undefined && isWithin(blocker, own) ? treesWith(blocker, own) : undefined
  if (uid === user) {
    const command = `chmod ${trees ? '-R ' : ''}u+rwX ${trees ?? commandWord(blocker)}`
    return `${blocker} has the mode ${(mode & 0o777).toString(8).padStart(4, '0')}, which denies access to its owner. Allow access with: ${command}`
  }
  const remedy = trees ? `change the owner with: chown -R ${user}:${group} ${trees}` : `give user ${user} access to it`
  return `${blocker} is owned by user ${uid}, but Sepiola runs as user ${user}. Run Sepiola as the owner, or ${remedy}`
}

const DENIED = "The system denies access to it. Check its owner and permissions, the mount's options, and rules of SELinux or AppArmor"
const DISCONNECTED = 'Its file system is no longer connected. Mount it again'
const TOO_MANY_FILES = "Too many files are open. Raise the limit, for example with 'ulimit -n'"
const UNSUPPORTED = 'Its file system does not support this operation. Use a folder on another file system, such as ext4, XFS or ZFS'
const EXPLANATIONS: Readonly<Record<string, string>> = {
  EACCES: DENIED,
  EPERM: "The system does not permit this operation. Check the file's owner, its attributes ('lsattr') and the mount's options",
  EROFS:
    'Its file system is read-only. Mount it for writing; if the system has made it read-only after an error, its log gives the reason, and you must unmount and check it first',
  ENODEV:
    'Its file system cannot map files into memory (mmap), which the metadata store needs. Mount mergerfs with cache.files=auto-full, and another FUSE file system without direct_io, or use a folder on the underlying disk',
  ENOLCK: 'Its file system does not support locks. Mount it with locking enabled, or use a folder on a local disk',
  ENOSYS: UNSUPPORTED,
  ENOTSUP: UNSUPPORTED,
  EOPNOTSUPP: UNSUPPORTED,
  EFBIG: "The file has reached the size limit of its file system or of this process. Use another file system, or raise 'ulimit -f'",
  ENOTCONN: DISCONNECTED,
  ESTALE: DISCONNECTED,
  EMFILE: TOO_MANY_FILES,
  ENFILE: TOO_MANY_FILES,
}

/**
 * Returns the cause and the remedy of a system error, or undefined if the error is of another kind.
 * @param own a folder that belongs to Sepiola alone, so that the remedy may change everything in it.
 */
export function explainObstacle(code: string, path: string | undefined, own?: string, syscall = ''): string | undefined {
  if (code !== 'EACCES' || path === undefined || thisSystem === 'windows') return EXPLANATIONS[code]
  try {
    return explainDenial(resolve(path, CHANGES_FOLDER.includes(syscall) ? '..' : '.'), own && resolve(own)) ?? DENIED
  } catch (error) {
    logUnless(error, processLog, `cannot examine ${path}`, isMissingPath, 'EACCES')
    return DENIED // A link on the path leads into a closed folder.
  }
}
