// mountVfs: a file system below a path that the whole program's node:fs knows, by node:vfs.
import type { Rados } from '../../librados/mod.ts'
import { FileSystem, type MountOptions } from './file-system.ts'
import { vfsCalls } from './vfs-calls.ts'

export interface VfsMount extends AsyncDisposable {
  /** Node chooses it, and no real file can have such a path. */
  readonly mountPoint: string
  /** The same files by their own paths, with what Node does not have: xattrs and locks. */
  readonly fs: FileSystem
  /** Takes the mount point away. A FileSystem that was handed in stays mounted. */
  unmount(): Promise<void>
}

/**
 * From now on `fs.promises`, the callbacks that take a path, and the streams of node:fs reach the cluster for paths below `mountPoint`, in every
 * module of this thread. Synchronous calls cannot, and fail with ENOTSUP.
 * @throws SepiolaError EOPNOTSUPP where Node has no node:vfs; as `FileSystem.mount`.
 */
export function mountVfs(rados: Rados, options?: MountOptions): Promise<VfsMount>
export function mountVfs(fs: FileSystem): Promise<VfsMount>
export async function mountVfs(source: Rados | FileSystem, options?: MountOptions): Promise<VfsMount> {
  const point = (await import('../../env/node/mod.ts')).mountVfsPoint()
  let fs: FileSystem
  try {
    fs = source instanceof FileSystem ? source : await FileSystem.mount(source, options)
  } catch (error) {
    point.unmount()
    throw error
  }
  point.serve(vfsCalls(fs, point))
  const unmount = async (): Promise<void> => {
    point.unmount()
    if (fs !== source) await fs.unmount()
  }
  return { mountPoint: point.path, fs, unmount, [Symbol.asyncDispose]: unmount }
}
