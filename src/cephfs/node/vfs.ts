// mountVfs uses node:vfs to make a file system available to node:fs throughout the program, below a mount point.
import type { Rados } from '../../librados/mod.ts'
import { FileSystem, type MountOptions } from './file-system.ts'
import { vfsCalls } from './vfs-calls.ts'

/** A file system that `mountVfs` has mounted into node:fs. */
export interface VfsMount extends AsyncDisposable {
  /** The path at which the file system appears. Node chooses it, and it cannot collide with a real file. */
  readonly mountPoint: string
  /** The underlying FileSystem. Its paths do not include the mount point, and it also supports extended attributes and locks. */
  readonly fs: FileSystem
  /** Removes the mount point. A FileSystem that was passed to `mountVfs` stays mounted. */
  unmount(): Promise<void>
}

/**
 * Mounts a file system into node:fs. In every module of this thread, `fs.promises`, the callback functions that accept a path, and the
 * streams of node:fs then use the cluster for paths below `mountPoint`. Synchronous calls fail with ENOTSUP.
 * @throws SepiolaError EOPNOTSUPP if this version of Node has no node:vfs, and the errors of `FileSystem.mount`.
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
