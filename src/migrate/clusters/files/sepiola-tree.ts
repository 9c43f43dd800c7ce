// A file system of Sepiola as a side of a migration.
import { mapAhead } from '../../../base/mod.ts'
import type { FileSystem } from '../../../cephfs/mod.ts'
import { snapshotTree } from '../../../cephfs/node/snapshot-tree.ts'
import type { MdsMap } from '../../../maps/mod.ts'
import { FILES_AT_A_TIME, ifPresent, QUOTAS, SNAP_DIRECTORY, type Tree, type Xattrs } from './tree.ts'

export function sepiolaTree(fs: FileSystem, { name, fscid }: Pick<MdsMap, 'name' | 'fscid'>): Tree {
  const inner = snapshotTree(fs)
  async function xattrsOf({ path, isDirectory }: { path: string; isDirectory: boolean }): Promise<Xattrs> {
    const xattrs = await inner.lxattrs(path || '/')
    for (const quota of isDirectory && !path.includes(`/${SNAP_DIRECTORY}/`) ? QUOTAS : []) {
      const value = await fs.getxattr(path || '/', quota).catch((error) => (error.code === 'ENODATA' ? undefined : Promise.reject(error)))
      if (value) xattrs.set(quota, value)
    }
    return xattrs
  }
  return {
    label: `${name}:`,
    identity: String(fscid),
    root: '',
    fs,
    xattrsOf: (entries) =>
      Array.fromAsync(mapAhead(entries, FILES_AT_A_TIME, async (entry) => (await ifPresent(xattrsOf(entry))) ?? new Map())),
    setXattr: (path, xattr, value) => (value ? inner.lsetxattr(path || '/', xattr, value) : inner.lremovexattr(path || '/', xattr)),
    async snapshotsOf(path) {
      const snapshots = await inner.stampsOf(await inner.inodeAt(path || '/'), path)
      return snapshots.map(({ name, stamp }) => ({ name: name ?? '', takenMs: (stamp?.sec ?? 0) * 1000 + (stamp?.nsec ?? 0) / 1e6 }))
    },
    flush: inner.flush,
  }
}
