// Mounts a file system for one command.

import type { FileSystem } from '../../cephfs/mod.ts'
import type { Connect } from '../common/io.ts'

/**
 * Mounts with umask 0 because each command specifies its modes exactly. @throws Error ENOENT if the file system or the root does not exist.
 */
export async function mount(
  connect: Connect,
  { fs, root, signal }: { fs?: string | undefined; root?: string; signal: AbortSignal },
): Promise<FileSystem> {
  const { FileSystem } = await import('../../cephfs/mod.ts')
  return FileSystem.mount(await connect(), { ...(fs !== undefined && { fs }), ...(root !== undefined && { root }), umask: 0, signal })
}
