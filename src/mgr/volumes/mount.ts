// Mounts a file system for the manager.
import { isInterruption, logUnless, SepiolaError } from '../../base/mod.ts'
import { FileSystem } from '../../cephfs/mod.ts'
import { unmountOnAbort } from '../../cephfs/unmount-on-abort.ts'
import { sleep } from '../../env/mod.ts'
import type { Rados } from '../../librados/mod.ts'
import type { MdsMap } from '../../maps/mod.ts'
import type { Context } from '../context.ts'
import { evictSessions, type MdsSession } from './sessions.ts'
import { Volume } from './volume.ts'

const WAIT_MS = 30_000
const POLL_MS = 100
/** Bounds the memory that a large clone or purge takes in the monitor's process. */
const INODES_MAX = 2048

export const isActive = ({ fsMap }: Context, fscid: number): boolean => fsMap()?.holder(fscid)?.state === 'up:active'

/**
 * Waits until the file system has an active metadata server, and then until `isReady` succeeds.
 * @throws SepiolaError ETIMEDOUT, or ENOENT if the file system is removed.
 */
export async function untilActive(context: Context, map: MdsMap, signal: AbortSignal, isReady = async () => true): Promise<void> {
  const { env, fsMap } = context
  const deadlineMs = env.clock.monotonic() + WAIT_MS
  while (!(isActive(context, map.fscid) && (await isReady()))) {
    signal.throwIfAborted()
    if (!fsMap()?.fs(map.fscid)) throw new SepiolaError('ENOENT', `FS '${map.name}' not found`)
    if (env.clock.monotonic() > deadlineMs)
      throw new SepiolaError('ETIMEDOUT', `file system '${map.name}' has no active metadata server; check it with 'fs status'`)
    await sleep(env.timers, POLL_MS)
  }
}

/** @param closed aborts when the connection closes. The mount then ends too. */
export async function mountVolume(context: Context, map: MdsMap, rados: Rados, closed: AbortSignal): Promise<Volume> {
  // The caps of an earlier manager would block this one, and other clients, until they expire.
  const isEarlier = ({ entity, inst }: MdsSession): boolean => entity === rados.monClient.name && inst !== rados.addr
  await untilActive(context, map, closed, () =>
    evictSessions(rados, map.name, isEarlier, closed).then(
      () => true,
      (error) =>
        logUnless(error, rados.env.log, 'cannot evict the sessions of an earlier manager; retrying', isInterruption, 'EAGAIN', 'ENOENT') ??
        false,
    ),
  )
  await rados.waitForLatestOsdMap()
  const fs = await FileSystem.mount(rados, { fs: map.name, umask: 0, maxInodes: INODES_MAX, signal: closed }).catch((error) => {
    closed.throwIfAborted()
    throw error
  })
  // The manager has all rights, and a client can replace a directory with a link at any time.
  FileSystem.mountOf(fs).client.paths.followsSymlinks = false
  unmountOnAbort(fs, closed)
  return new Volume(map, rados, fs)
}
