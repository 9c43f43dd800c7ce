// The lock on a data directory. Only one program at a time may start or change the cluster in it.

import { lstatSync } from 'node:fs'
import { join } from 'node:path'
import { performance } from 'node:perf_hooks'
import { setTimeout as sleep } from 'node:timers/promises'
import { findCause } from '../base/causes.ts'
import { logUnless, processLog, SepiolaError } from '../base/mod.ts'
import type { Disk } from '../env/mod.ts'
import { removeEmptyFolder } from '../env/node/mod.ts'
import { directoryContents } from './contents.ts'
import { assertMayCreateIn } from './creation.ts'
import { isStarting } from './daemon-state.ts'
import { followMovedDisks } from './disks.ts'
import { makeFolderDurably, makePrivateFolder, unwritable } from './files.ts'
import { makeContentsPrivate, markExistingFolders } from './folder-ownership.ts'
import { assertNotInUseElsewhere } from './in-use.ts'
import { hasCluster, paths, readLayout } from './layout.ts'
import { assertLinksNotShared } from './linked-folders.ts'
import { assertPermitted } from './permissions.ts'
import { finishRestore } from './restore-staging.ts'
import { isOfServer } from './server-folder.ts'

export interface DirectoryLock {
  /** Releases the lock. A directory that was created for the lock and is still empty is removed. */
  release(): Promise<void>
}

/** A server's hidden folder counts by its name, because this process may be unable to look into it. */
const isDataDirectory = (dir: string): boolean => hasCluster(dir) || isOfServer(dir)

/** Runs before the lock file is created, so that nothing is written to a directory with foreign files. */
function assertMayLock(dir: string): void {
  try {
    if (!hasCluster(dir)) assertMayCreateIn(dir)
  } catch (error) {
    // Another program may be creating a cluster at this moment.
    if (!isStarting(dir) && !hasCluster(dir)) throw error
  }
}

/**
 * Checks and creates what every daemon needs to start, even in a directory that was copied or restored from a backup. @throws SepiolaError
 * EEXIST.
 */
export function prepareForDaemons(dir: string): void {
  if (!hasCluster(dir)) return
  followMovedDisks(dir, readLayout(dir))
  assertLinksNotShared(dir)
  // Backups often leave these folders out, and users delete them to free space.
  for (const folder of [paths.run(dir), join(dir, 'log')]) if (!lstatSync(folder, { throwIfNoEntry: false })) makePrivateFolder(folder)
}

/** Runs under the lock. Completes work that a crash interrupted, and upgrades a directory from an older release. */
async function takeOver(dir: string): Promise<void> {
  if (!hasCluster(dir)) return assertMayCreateIn(dir)
  await assertNotInUseElsewhere(dir, readLayout(dir))
  prepareForDaemons(dir)
  finishRestore(dir)
  try {
    markExistingFolders(dir, readLayout(dir))
  } catch (error) {
    // A disk is full or failing. The cluster can start without the marks, and the next holder of the lock writes them.
    logUnless(error, processLog, `cannot mark the folders of ${dir}`)
  }
  makeContentsPrivate(dir)
}

/**
 * Locks a data directory, and creates it if necessary.
 * @param patienceMs the time to wait if another program holds the lock.
 * @throws SepiolaError EBUSY (it is locked, or the cluster runs in another container), EEXIST (it contains other files), EACCES, EROFS or
 * similar (it is not writable).
 */
export async function lockDirectory(disk: Disk, dir: string, patienceMs = 0, signal?: AbortSignal): Promise<DirectoryLock> {
  if (isDataDirectory(dir)) assertPermitted(dir, directoryContents)
  let made: string[]
  let lock: { release(): Promise<void> }
  try {
    made = makeFolderDurably(dir, 0o700)
    assertMayLock(dir)
  } catch (cause) {
    throw unwritable(dir, cause)
  }
  const until = performance.now() + patienceMs
  for (;;) {
    try {
      lock = await disk.lock(paths.lock(dir))
      break
    } catch (cause) {
      if ((cause as { code?: unknown }).code !== 'EBUSY') throw unwritable(dir, cause)
      if (performance.now() >= until) {
        const who = findCause(cause, 'locked')?.holder ?? 'another process'
        const text = `${who} is currently starting or changing the cluster in ${dir}: wait for it to finish, or stop it`
        throw new SepiolaError('EBUSY', text, { cause })
      }
      await sleep(100, undefined, { signal })
    }
  }
  const release = async (): Promise<void> => {
    await lock.release()
    for (const folder of made) removeEmptyFolder(folder)
  }
  try {
    await takeOver(dir)
  } catch (error) {
    await release()
    throw error
  }
  return { release }
}
