// Takes a cluster's directory: one program at a time starts or changes the cluster in it.

import { existsSync, readdirSync, rmdirSync } from 'node:fs'
import { performance } from 'node:perf_hooks'
import { setTimeout as sleep } from 'node:timers/promises'
import { SepiolaError } from '../../src/base/mod.ts'
import type { Disk } from '../../src/env/mod.ts'
import { makeFolderDurably, unwritable } from './files.ts'
import { hasCluster, isLock, paths } from './layout.ts'

export interface Claim {
  /** Lets others have the directory; one that has been made for nothing goes. */
  release(): Promise<void>
}

/** Absent, empty, with a cluster, or left behind by a creation that did not end. */
function assertOurs(dir: string): void {
  if (hasCluster(dir) || existsSync(paths.provisioning(dir)) || readdirSync(dir).every(isLock)) return
  throw new SepiolaError('EEXIST', `${dir} is not empty and holds no Sepiola cluster: name an empty or new directory with --dir`)
}

/** @param patienceMs how long to wait for somebody else. @throws SepiolaError EBUSY (somebody else has it), EEXIST (it holds something else), EACCES, EROFS and the like (it cannot be written to). */
export async function claimDirectory(disk: Disk, dir: string, patienceMs = 0): Promise<Claim> {
  let made: string[]
  let lock: { release(): Promise<void> }
  try {
    made = makeFolderDurably(dir)
    assertOurs(dir)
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
        const who = /by (.*)/.exec((cause as Error).message)?.[1] ?? 'another process'
        const text = `${who} is starting or changing the cluster in ${dir} at this moment: let it finish, or end it`
        throw new SepiolaError('EBUSY', text, { cause })
      }
      await sleep(100)
    }
  }
  return {
    async release(): Promise<void> {
      await lock.release()
      try {
        for (const folder of made) rmdirSync(folder)
      } catch {
        // It is in use.
      }
    },
  }
}
