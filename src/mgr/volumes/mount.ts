// Mounts a file system for the manager.
import { SepiolaError } from '../../base/mod.ts'
import { FileSystem } from '../../cephfs/mod.ts'
import { unmountOnAbort } from '../../cephfs/unmount-on-abort.ts'
import type { Rados } from '../../librados/mod.ts'
import type { MdsMap } from '../../maps/mod.ts'
import type { Context } from '../context.ts'
import { evictSessions, type MdsSession } from './sessions.ts'
import { Volume } from './volume.ts'

const WAIT_MS = 30_000
const POLL_MS = 100
/** Bounds the memory that a large clone or purge takes in the monitor's process. */
const INODES_MAX = 2048

/**
 * @param closed aborts when the connection closes. The mount then ends too.
 * @throws SepiolaError ETIMEDOUT if no metadata server becomes active.
 */
export async function mountVolume({ env, fsMap }: Context, map: MdsMap, rados: Rados, closed: AbortSignal): Promise<Volume> {
  const deadlineMs = env.clock.monotonic() + WAIT_MS
  // The caps of an earlier manager would block this one, and other clients, until they expire.
  const isEarlier = ({ entity, inst }: MdsSession): boolean => entity === rados.monClient.name && inst !== rados.addr
  const isReady = async (): Promise<boolean> =>
    fsMap()?.holder(map.fscid)?.state === 'up:active' &&
    evictSessions(rados, map.name, isEarlier, closed).then(
      () => true,
      () => false,
    )
  while (!(await isReady())) {
    closed.throwIfAborted()
    if (env.clock.monotonic() > deadlineMs)
      throw new SepiolaError('ETIMEDOUT', `file system '${map.name}' has no active metadata server; check it with 'fs status'`)
    await new Promise<void>((resolve) => env.timers.after(POLL_MS, resolve))
  }
  await rados.waitForLatestOsdMap()
  const fs = await FileSystem.mount(rados, { fs: map.name, umask: 0, maxInodes: INODES_MAX, signal: closed }).catch((error) => {
    closed.throwIfAborted()
    throw error
  })
  unmountOnAbort(fs, closed)
  return new Volume(map, rados, fs)
}
