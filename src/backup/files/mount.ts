// Mounts a file system for a backup or a restore.
import { SepiolaError } from '../../base/mod.ts'
import { FileSystem } from '../../cephfs/mod.ts'
import type { Rados } from '../../librados/mod.ts'

const MOUNT_SECONDS_MAX = 120

/** Runs an action on a mounted file system. @throws SepiolaError ETIMEDOUT if no metadata server serves it. */
export async function withFileSystem<T>(
  rados: Rados,
  name: string,
  signal: AbortSignal,
  action: (fs: FileSystem) => Promise<T>,
): Promise<T> {
  const late = new AbortController()
  const timer = rados.env.timers.after(MOUNT_SECONDS_MAX * 1000, () => late.abort())
  const fs = await FileSystem.mount(rados, { fs: name, umask: 0, signal: AbortSignal.any([signal, late.signal]) })
    .catch((cause: unknown) => {
      if (!late.signal.aborted) throw cause
      throw new SepiolaError(
        'ETIMEDOUT',
        `no metadata server has served file system ${name} for ${MOUNT_SECONDS_MAX} seconds; start one with 'sepiola cluster add-mds'`,
      )
    })
    .finally(() => timer.cancel())
  try {
    return await action(fs)
  } finally {
    await fs.unmount()
  }
}
