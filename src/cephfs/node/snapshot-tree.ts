// Reads the tree of a snapshot with all stored attributes, and gives a copy its xattrs, for backups, clones and migrations. A directory takes one
// request for each page of entries.
import { Cap, MdsOp } from '../../../proto/mod.ts'
import type { Inode } from '../client/inode.ts'
import { changeXattr } from '../client/xattrs.ts'
import { publicError } from './errors.ts'
import { FileSystem } from './file-system.ts'

export { objectName } from '../client/data/striper.ts'
export type { Inode }

export function snapshotTree(fs: FileSystem) {
  const mount = FileSystem.mountOf(fs)
  async function call<T>(path: string, run: () => Promise<T>, syscall = 'scandir'): Promise<T> {
    const { port, paths } = mount.client
    port.awaited?.begin()
    try {
      return await paths.retryStale(run)
    } catch (error) {
      throw publicError(error, { syscall, path })
    } finally {
      port.awaited?.end()
    }
  }
  return {
    inodeAt: (path: string): Promise<Inode> => call(path, async () => (await mount.client.paths.walk(path)).inode),
    /** @param path names the directory in errors. */
    entriesOf: (directory: Inode, path: string) =>
      call(path, async () => (await Array.fromAsync(mount.client.names.list(directory))).flat()),
    /** Sets an xattr without following a symlink. */
    lsetxattr: (path: string, name: string, value: Uint8Array): Promise<void> =>
      call(path, () => changeXattr(mount.client, path, { op: MdsOp.setxattr, name, value }, false), 'lsetxattr'),
    /** Removes an xattr without following a symlink. */
    lremovexattr: (path: string, name: string): Promise<void> =>
      call(path, () => changeXattr(mount.client, path, { op: MdsOp.rmxattr, name }, false), 'lremovexattr'),
    /** Returns all xattrs without following a symlink. */
    lxattrs: (path: string): Promise<Map<string, Uint8Array>> =>
      call(
        path,
        async () => {
          const { inode } = await mount.client.paths.walk(path, { follow: false })
          if (inode.snapid === 0) await mount.client.getattr(inode, Cap.xattrShared)
          return new Map(inode.xattrs)
        },
        'llistxattr',
      ),
    /** Makes all buffered changes durable. */
    flush: (): Promise<void> => call('/', () => mount.client.flush(), 'syncfs'),
    /** Returns the directory's snapshots, with the time at which each was taken. */
    stampsOf: ({ ino }: Inode, path: string) =>
      call(path, async () =>
        (await mount.client.requests.send({ op: MdsOp.lsSnap, ino })).snaps.map(({ name, stamp }) => ({ name, stamp })),
      ),
    /** Returns the names of the directory's current snapshots. A directory that has been removed has none. */
    snapshotsOf: ({ ino }: Inode): Promise<string[]> =>
      call('', () => mount.client.requests.send({ op: MdsOp.lsSnap, ino })).then(
        ({ snaps }) => snaps.map(({ name }) => name ?? ''),
        () => [],
      ),
  }
}
export type SnapshotTree = ReturnType<typeof snapshotTree>
