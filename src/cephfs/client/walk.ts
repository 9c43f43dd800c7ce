// Path resolution. The walker uses cached dentries while their caps are held. Otherwise it looks up as many components as possible in one
// MDS request.
// The client resolves symlinks and `..` itself, because only it knows the root of its mount.
import { MdsOp } from '../../../proto/mod.ts'
import type { InodeCache } from './caps/inode-cache.ts'
import type { CapTable } from './caps/table.ts'
import { SYMLINKS_MAX } from './constants.ts'
import { Errno, type FsCode, isErrno } from './errors.ts'
import type { Inode } from './inode.ts'
import { checkName, parsePath } from './paths.ts'
import type { Permissions } from './permissions.ts'
import type { Requests } from './requests.ts'
import type { Reply, Request } from './session/types.ts'
import { SNAP_DIR, SNAP_DIR_ID, snapDirectory } from './snap-directory.ts'

/** The result of resolving a path. */
export interface WalkResult {
  readonly inode: Inode
  /** The parent directory. For the root, `parent` is the root itself and `name` is empty. */
  readonly parent: Inode
  readonly name: string
  /** The canonical components from the mount's root, with symlinks and dots resolved. */
  readonly names: readonly string[]
}
/** The directory and name of an entry to create or change. */
export interface NameLocation {
  readonly directory: Inode
  readonly name: string
  /** The directory's canonical components from the mount's root. */
  readonly names: readonly string[]
  /** The path ended in a slash, so it must name a directory. */
  readonly mustBeDirectory: boolean
}
/**
 * The maximum number of times that a call resolves its path. If another client replaces a component, or the MDS fails over, between the
 * lookup and the next request, the inode is stale although the path still exists. That can happen many times in succession. The limit ends
 * the retries when the mount's root was removed or metadata is damaged.
 */
const LOOKUPS_MAX = 100

export class PathWalker {
  /** If false, a symlink that would be followed causes ELOOP, as with the mount option `nosymfollow` of Linux. */
  followsSymlinks = true
  readonly #requests: Requests
  readonly #inodes: InodeCache
  readonly #caps: CapTable
  readonly #permissions: Permissions
  /** The number of retries in progress that bypass the dentry cache. */
  #bypassing = 0

  constructor(requests: Requests, inodes: InodeCache, caps: CapTable, permissions: Permissions) {
    this.#requests = requests
    this.#inodes = inodes
    this.#caps = caps
    this.#permissions = permissions
  }

  /** @throws Errno ENOENT, ENOTDIR, ELOOP, EACCES, ENAMETOOLONG. */
  async walk(path: string, { follow = true, signal }: { follow?: boolean; signal?: AbortSignal | undefined } = {}): Promise<WalkResult> {
    const { names, directory } = parsePath(path)
    const found = await this.#walkFrom(names, { follow: follow || directory, signal })
    if (directory && !found.inode.isDirectory) throw new Errno('ENOTDIR')
    return found
  }
  /** Resolves the parent directory of a path. Throws `dots` if the path ends in '.' or '..', and `root` if it has no components. */
  async place(path: string, dots: FsCode, root: FsCode = dots): Promise<NameLocation> {
    const { names, directory, dot } = parsePath(path)
    const name = names.pop()
    if (name === undefined) throw new Errno(root)
    if (name === '..' || dot) {
      // The directory before the dots must exist.
      await this.placeIn(dot ? [...names, name] : names, name, true)
      throw new Errno(dots)
    }
    checkName(name)
    return this.placeIn(names, name, directory)
  }
  async placeIn(directoryNames: readonly string[], name: string, mustBeDirectory: boolean): Promise<NameLocation> {
    const { inode, names } = await this.#walkFrom(directoryNames, { follow: true })
    if (!inode.isDirectory) throw new Errno('ENOTDIR')
    return { directory: inode, name, names, mustBeDirectory }
  }
  /** Runs an operation on a path. After ESTALE, retries it without the dentry cache. */
  async retryStale<T>(run: () => Promise<T>): Promise<T> {
    for (let attempt = 1; ; attempt++) {
      if (attempt > 1) this.#bypassing++
      try {
        return await run()
      } catch (error) {
        if (!isErrno(error, 'ESTALE') || attempt === LOOKUPS_MAX) throw error
      } finally {
        if (attempt > 1) this.#bypassing--
      }
    }
  }

  async #walkFrom(
    start: readonly string[],
    { follow, signal }: { follow: boolean; signal?: AbortSignal | undefined },
  ): Promise<WalkResult> {
    const stack: { inode: Inode; name: string }[] = [{ inode: this.#inodes.root as Inode, name: '' }]
    const rest = [...start]
    let links = 0
    const expand = (link: Inode, after: readonly string[]): void => {
      if (!this.followsSymlinks || ++links > SYMLINKS_MAX) throw new Errno('ELOOP')
      const target = parsePath(link.symlink)
      if (target.absolute) stack.length = 1
      rest.splice(0, rest.length, ...target.names, ...(target.directory && after.length === 0 ? ['.'] : []), ...after)
    }
    while (rest.length > 0) {
      const { inode: here } = stack.at(-1) as { inode: Inode }
      if (!here.isDirectory) throw new Errno('ENOTDIR')
      const name = rest[0] as string
      if (name === '..' || name === '.') {
        rest.shift()
        if (name === '..' && stack.length > 1) stack.pop()
        continue
      }
      checkName(name)
      if (name === SNAP_DIR && here.snapid === 0) {
        rest.shift()
        stack.push({ inode: snapDirectory(here), name })
        continue
      }
      this.#permissions.mustSearch(here)
      const known = this.#permissions.isKnown(here) && this.#bypassing === 0 ? this.#caps.name(here, name) : undefined
      if (known === null) throw new Errno('ENOENT')
      if (known) {
        rest.shift()
        if (known.isSymlink && (rest.length > 0 || follow)) expand(known, [...rest])
        else stack.push({ inode: known, name })
        continue
      }
      const until = rest.findIndex((n) => n === '..' || n === '.' || n === SNAP_DIR)
      const run = here.snapid === SNAP_DIR_ID ? [name] : rest.slice(0, until < 0 ? rest.length : until)
      for (const n of run) checkName(n)
      const steps = await this.#lookup(here, run, signal)
      for (const { name: stepName, inode } of steps) {
        rest.shift()
        if (inode.isSymlink && (rest.length > 0 || follow)) {
          expand(inode, [...rest])
          break
        }
        stack.push({ inode, name: stepName })
      }
    }
    const last = stack.at(-1) as { inode: Inode; name: string }
    return { inode: last.inode, name: last.name, parent: stack.at(-2)?.inode ?? last.inode, names: stack.slice(1).map(({ name }) => name) }
  }
  /** Looks up the components in `run` and returns their inodes. Stops after the first symlink. */
  async #lookup(here: Inode, run: readonly string[], signal?: AbortSignal): Promise<{ name: string; inode: Inode }[]> {
    const path = here.snapid === SNAP_DIR_ID ? `${SNAP_DIR}/${run[0]}` : run.join('/')
    const request: Request = { op: MdsOp.lookup, ino: here.ino, snapid: Math.max(0, here.snapid), path, noFollow: true }
    let answer: Reply | undefined
    const onAnswer = (reply: Reply): void => {
      answer = reply
    }
    try {
      await this.#requests.send(request, { onAnswer, signal })
    } catch (error) {
      // The path contains a symlink, so look up only the components up to it.
      const left = answer?.stoppedAt.split('/').filter((name) => name !== '').length ?? 0
      if (!isErrno(error, 'ELOOP') || left === 0 || left >= run.length) throw error
      return this.#lookup(here, run.slice(0, run.length - left), signal)
    }
    const { children, target } = this.#requests.inodesOf(answer as Reply)
    if (here.snapid === SNAP_DIR_ID) {
      if (!target) throw new Errno('EIO', 'internal error: the MDS reply does not contain an inode')
      return [{ name: run[0] as string, inode: target }]
    }
    if (children.length !== run.length)
      throw new Errno('EIO', 'internal error: the MDS reply to a lookup does not contain every component of the path')
    return children.map((inode, i) => {
      if (!inode) throw new Errno('ENOENT')
      return { name: run[i] as string, inode }
    })
  }
}
