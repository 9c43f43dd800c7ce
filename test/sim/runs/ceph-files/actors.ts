// One interface to a directory for both kinds of client, so that any of them can make the next step of a history.
import type { FileSystem } from '../../../../src/cephfs/mod.ts'
import type { CephFiles } from '../../cephfs-client/client.ts'
import type { CachedInode } from '../../cephfs-client/inode.ts'

interface FileState {
  readonly size: number
  readonly mode: number
  readonly nlink: number
}
export interface OpenFile {
  readonly ino: number
  readonly writes: boolean
  read(): Promise<Buffer>
  write(offset: number, data: Buffer): Promise<unknown>
  truncate(size: number): Promise<void>
  chmod(mode: number): Promise<void>
  stat(): Promise<FileState>
  /** Only for Ceph's clients. */
  reserve?(size: number): Promise<void>
  close(): Promise<void>
}
export interface Actor {
  readonly name: string
  readonly ceph?: CephFiles
  /** Returns the inode number of a name, or 0. */
  find(name: string): Promise<number>
  /** Returns the permission bits of an existing name. */
  modeOf(name: string): Promise<number>
  create(name: string): Promise<OpenFile>
  open(name: string, writes: boolean): Promise<OpenFile>
  mkdir(name: string): Promise<unknown>
  remove(name: string, isDir: boolean): Promise<void>
  rename(from: string, to: string): Promise<void>
  snapshot(name: string): Promise<unknown>
}

export function nativeActor(fs: FileSystem, dir: string): Actor {
  const open = async (name: string, flags: string): Promise<OpenFile> => {
    const handle = await fs.open(`${dir}/${name}`, flags, 0o644)
    const stat = async (): Promise<FileState> => {
      const { size, mode, nlink } = await handle.stat()
      return { size, mode: mode & 0o777, nlink }
    }
    return {
      ino: (await handle.stat()).ino,
      writes: flags !== 'r',
      async read() {
        const { buffer, bytesRead } = await handle.read(Buffer.alloc(1 << 16), 0, 1 << 16, 0)
        return buffer.subarray(0, bytesRead)
      },
      write: (offset, data) => handle.write(data, 0, data.length, offset),
      truncate: (size) => handle.truncate(size),
      chmod: (mode) => handle.chmod(mode),
      stat,
      close: () => handle.close(),
    }
  }
  return {
    name: 'the native client',
    find: (name) =>
      fs.stat(`${dir}/${name}`).then(
        ({ ino }) => ino,
        (error: NodeJS.ErrnoException) => (error.code === 'ENOENT' ? 0 : Promise.reject(error)),
      ),
    modeOf: async (name) => (await fs.stat(`${dir}/${name}`)).mode & 0o777,
    create: (name) => open(name, 'wx+'),
    open: (name, writes) => open(name, writes ? 'r+' : 'r'),
    mkdir: (name) => fs.mkdir(`${dir}/${name}`),
    remove: (name, isDir) => (isDir ? fs.rmdir(`${dir}/${name}`) : fs.unlink(`${dir}/${name}`)),
    rename: (from, to) => fs.rename(`${dir}/${from}`, `${dir}/${to}`),
    snapshot: (name) => fs.mkdir(`${dir}/.snap/${name}`),
  }
}

export function cephActor(name: string, ceph: CephFiles, dir: number): Actor {
  const opened = (inode: CachedInode, writes: boolean): OpenFile => ({
    ino: inode.ino,
    writes,
    read: () => ceph.read(inode),
    write: (offset, data) => ceph.write(inode, offset, data),
    truncate: (size) => ceph.truncate(inode, size),
    chmod: (mode) => ceph.chmod(inode, mode),
    stat: () => ceph.stat(inode),
    reserve: (size) => ceph.reserve(inode, size),
    async close() {
      ceph.close(inode, writes)
      ceph.put(inode)
    },
  })
  return {
    name,
    ceph,
    async find(entry) {
      const inode = await ceph.lookup(dir, entry)
      if (inode) ceph.put(inode)
      return inode?.ino ?? 0
    },
    async modeOf(entry) {
      const inode = await ceph.lookup(dir, entry)
      if (!inode) throw new Error(`${name} does not find ${entry}`)
      const { mode } = await ceph.stat(inode)
      ceph.put(inode)
      return mode
    },
    create: async (entry) => opened(await ceph.create(dir, entry), true),
    async open(entry, writes) {
      const inode = await ceph.lookup(dir, entry)
      if (!inode) throw new Error(`${name} does not find ${entry}`)
      await ceph.open(inode, writes)
      return opened(inode, writes)
    },
    mkdir: (entry) => ceph.mkdir(dir, entry),
    remove: (entry, isDir) => ceph.remove(dir, entry, isDir),
    rename: (from, to) => ceph.rename(dir, from, to),
    snapshot: (entry) => ceph.snapshot(dir, entry),
  }
}
