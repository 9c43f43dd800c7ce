// The lock that lets one command at a time change a repository. A command writes a lock file, and then gives way if it sees another.
// That needs no atomic operation from the target. The lock of a process that has exited, or that has not renewed it, is removed.
import { fromUtf8, isoStamp, jsonOrUndefined, logFailure, processLog, SepiolaError, utf8 } from '../../base/mod.ts'
import { type Env, Lock } from '../../env/mod.ts'
import { absent, contradiction, isFull } from '../errors.ts'
import type { Target } from '../targets/types.ts'
import { hex } from './keys.ts'
import { isRandomName } from './packs.ts'
import { readChecked, settled } from './reads.ts'

const RENEW_MS = 60_000
/** It is also the tolerance for clocks that differ. */
export const LOCK_EXPIRY_MS = 15 * 60_000

interface LockFile {
  readonly command: string
  readonly host: string
  readonly process: string
  readonly renewedMs: number
}

/** Where the lock files are stored. */
export interface LockPlace extends Pick<Target, 'location' | 'write' | 'remove'> {
  list(folder: string): Promise<{ readonly name: string; readonly size?: number }[]>
  read(path: string): Promise<Uint8Array>
  /** Tells the user how to remove a lock file, if it is not an ordinary file. */
  howToRemove?(path: string): string
}

export interface RepositoryLock {
  /** Call it before each step that relies on being alone. @throws SepiolaError EBUSY if another command may have taken the lock. */
  check(): Promise<void>
  release(): Promise<void>
}

function parseLock(bytes: Uint8Array): LockFile | undefined {
  const lock = jsonOrUndefined(fromUtf8(bytes)) as LockFile | null | undefined
  return lock && Number.isFinite(lock.renewedMs) && typeof lock.process === 'string' ? lock : undefined
}

/** Removes the abandoned and the damaged lock files. @throws SepiolaError EBUSY if another lock is held, EAGAIN. */
async function clearOthers(env: Env, target: LockPlace, own: string): Promise<void> {
  const listed = await target.list('locks')
  if (!listed.some(({ name }) => name === own)) throw contradiction(target, `the listing omits locks/${own}, which was just written`)
  for (const { name, size } of listed) {
    if (name === own || !isRandomName(name)) continue
    const path = `locks/${name}`
    const other = await (size === undefined
      ? absent(target.read(path).then(parseLock))
      : readChecked(target, { path, length: size }, parseLock))
    if (other && env.clock.now() - other.renewedMs < LOCK_EXPIRY_MS && !env.processes?.isGone(other.process))
      throw new SepiolaError(
        'EBUSY',
        `'backup ${other.command}' on ${other.host || 'another machine'} is using ${target.location}; wait until it ends. ` +
          `If it was killed, try again after ${isoStamp(other.renewedMs + LOCK_EXPIRY_MS)}, or ` +
          (target.howToRemove?.(path) ?? `delete ${target.location}/${path}`),
      )
    await target.remove(path)
  }
}

/** @throws SepiolaError EBUSY. */
export async function lockRepository(env: Env, target: LockPlace, command: string): Promise<RepositoryLock> {
  // The newest lock sorts last, so a listing that ends too early omits it, and is recognized.
  const own = `ffff${Math.floor(env.clock.now()).toString(16).padStart(12, '0')}${hex(env.random.bytes(8))}`
  const path = `locks/${own}`
  let renewedMs = env.clock.now()
  const write = async (): Promise<void> => {
    const file: LockFile = { command, host: env.machine?.hostname ?? '', process: env.processes?.self ?? '', renewedMs: env.clock.now() }
    await target.write(path, utf8(JSON.stringify(file)))
    renewedMs = file.renewedMs
  }
  const isFresh = (): boolean => env.clock.now() - renewedMs < LOCK_EXPIRY_MS / 2
  const isPresent = async (): Promise<boolean> => (await absent(target.read(path))) !== undefined

  try {
    await write().catch((cause: unknown) => {
      if (!isFull(cause)) throw cause
      throw new SepiolaError(
        'ENOSPC',
        `${target.location} has no free space for a lock file; free 1 MiB or raise its quota, and run 'sepiola backup prune': ${cause.message}`,
      )
    })
    // Two listings must agree that no other lock is held.
    for (let round = 0; round < 2; round++) await settled(() => clearOthers(env, target, own))
  } catch (error) {
    await target.remove(path).catch(logFailure(processLog, 'cannot remove the lock of the repository', 'ENOENT'))
    throw error
  }

  // A lock that has been removed or has lapsed is not renewed. After a failed renewal, `check` fails in time.
  const renewals = new Lock()
  const timer = env.timers.every(RENEW_MS, () => {
    renewals
      .run(async () => (isFresh() && (await isPresent()) ? write() : undefined))
      .catch(logFailure(processLog, 'cannot renew the lock of the repository'))
  })
  return {
    async check() {
      if (!(await isPresent()) || !isFresh())
        throw new SepiolaError('EBUSY', `the lock on ${target.location} was removed or could not be renewed; run the command again`)
    },
    async release() {
      timer.cancel()
      await renewals.idle
      await target.remove(path).catch(logFailure(processLog, 'cannot remove the lock of the repository', 'ENOENT'))
    },
  }
}
