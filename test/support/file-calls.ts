// The calls that model tests make on a mounted file system, and their form for Sepiola's client. A failed call throws an error with a `code`.
import { createHash } from 'node:crypto'
import type { FileHandle, FileSystem } from '../../src/cephfs/mod.ts'

/** Times are in seconds. A directory has no links, size or content. */
export interface TreeEntry {
  readonly type: 'file' | 'directory' | 'symlink'
  readonly mode: number
  readonly uid: number
  readonly gid: number
  readonly atime: number
  readonly mtime: number
  readonly ctime: number
  readonly xattrs: Readonly<Record<string, string>>
  readonly links?: number
  readonly size?: number
  /** The `digestOf` a file, or the target of a symbolic link. */
  readonly content?: string
}
export interface FileCalls {
  /** Creates the file if it is opened for writing. */
  open(path: string, writes: boolean): Promise<number>
  close(fd: number): Promise<unknown>
  /** Writes `length` copies of one byte. */
  write(fd: number, offset: number, length: number, byte: number): Promise<unknown>
  /** The `digestOf` the first `length` bytes. */
  digest(fd: number, length: number): Promise<string>
  truncate(fd: number, size: number): Promise<unknown>
  sync(fd: number): Promise<unknown>
  stat(path: string): Promise<{ size: number; mode: number; links: number }>
  list(path: string): Promise<string[]>
  mkdir(path: string): Promise<unknown>
  rmdir(path: string): Promise<unknown>
  rename(from: string, to: string): Promise<unknown>
  link(from: string, to: string): Promise<unknown>
  unlink(path: string): Promise<unknown>
  chmod(path: string, mode: number): Promise<unknown>
  setxattr(path: string, name: string, value: string): Promise<unknown>
  getxattr(path: string, name: string): Promise<string>
  removexattr(path: string, name: string): Promise<unknown>
  symlink(target: string, path: string): Promise<unknown>
  chown(path: string, uid: number, gid: number): Promise<unknown>
  utimes(path: string, atime: number, mtime: number): Promise<unknown>
  /** Reads a whole tree. The keys are relative paths: '' for the top, and '/a/f' below it. */
  describe(path: string): Promise<Record<string, TreeEntry>>
}
export interface FileActor extends AsyncDisposable {
  readonly name: string
  readonly calls: FileCalls
}

export const digestOf = (data: Uint8Array): string => createHash('sha1').update(data).digest('hex')

async function entryAt(fs: FileSystem, path: string): Promise<TreeEntry> {
  const stats = await fs.lstat(path)
  const [atime, mtime, ctime] = [stats.atimeMs, stats.mtimeMs, stats.ctimeMs].map((ms) => Math.floor(ms / 1000)) as [number, number, number]
  const xattrs: Record<string, string> = {}
  const common = { mode: stats.mode & 0o777, uid: stats.uid, gid: stats.gid, atime, mtime, ctime, xattrs }
  const sized = { ...common, links: stats.nlink, size: stats.size }
  if (stats.isSymbolicLink()) return { ...sized, type: 'symlink', content: await fs.readlink(path) }
  for (const name of await fs.listxattr(path)) if (name.startsWith('user.')) xattrs[name] = String(await fs.getxattr(path, name))
  return stats.isFile() ? { ...sized, type: 'file', content: digestOf(await fs.readFile(path)) } : { ...common, type: 'directory' }
}

async function describeTree(fs: FileSystem, top: string, path = ''): Promise<Record<string, TreeEntry>> {
  const entry = await entryAt(fs, top + path)
  const tree = { [path]: entry }
  if (entry.type !== 'directory') return tree
  for (const name of await fs.readdir(top + path)) Object.assign(tree, await describeTree(fs, top, `${path}/${name}`))
  return tree
}

/** Disposing of the actor unmounts the file system. */
export function actorOf(fs: FileSystem, name: string): FileActor {
  const handles: FileHandle[] = []
  const calls: FileCalls = {
    open: async (path, writes) => handles.push(await fs.open(path, writes ? fs.constants.O_RDWR | fs.constants.O_CREAT : 'r', 0o644)) - 1,
    close: (fd) => handles[fd]!.close(),
    write: (fd, offset, length, byte) => handles[fd]!.write(Buffer.alloc(length, byte), 0, length, offset),
    async digest(fd, length) {
      const buffer = Buffer.alloc(length)
      return digestOf(buffer.subarray(0, (await handles[fd]!.read(buffer, 0, length, 0)).bytesRead))
    },
    truncate: (fd, size) => handles[fd]!.truncate(size),
    sync: (fd) => handles[fd]!.sync(),
    stat: (path) => fs.stat(path).then(({ size, mode, nlink }) => ({ size, mode: mode & 0o777, links: nlink })),
    list: (path) => fs.readdir(path),
    mkdir: (path) => fs.mkdir(path),
    rmdir: (path) => fs.rmdir(path),
    rename: (from, to) => fs.rename(from, to),
    link: (from, to) => fs.link(from, to),
    unlink: (path) => fs.unlink(path),
    chmod: (path, mode) => fs.chmod(path, mode),
    setxattr: (path, name, value) => fs.setxattr(path, name, value),
    getxattr: async (path, name) => String(Buffer.from(await fs.getxattr(path, name))),
    removexattr: (path, name) => fs.removexattr(path, name),
    symlink: (target, path) => fs.symlink(target, path),
    chown: (path, uid, gid) => fs.chown(path, uid, gid),
    utimes: (path, atime, mtime) => fs.utimes(path, atime, mtime),
    describe: (path) => describeTree(fs, path),
  }
  return { name, calls, [Symbol.asyncDispose]: () => fs.unmount() }
}
