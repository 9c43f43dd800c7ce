// Key derivation for the encrypted bodies of MinIO's admin API. An Argon2id derivation needs 64 MiB, so a process runs one at a time,
// charges it to the memory budget, and limits the number that wait.

import { Lock } from '../../../env/mod.ts'
import { S3Error } from '../../common/errors.ts'
import type { MemoryAccount } from '../../common/memory-account.ts'
import { SINGLE_THREAD, type Threads } from '../../common/threads/mod.ts'
import { privateTally, takePlace } from '../../common/threads/tally.ts'
import { argon2idKey, pbkdf2Key } from './thread-pool-keys.ts'

export type Derivation = 'argon2id' | 'pbkdf2'

/** The client that a key is derived for. */
export interface KeyOwner {
  readonly secret: string
  /** The waiting derivations are counted for each user, so that one user cannot fill the queue. */
  readonly uid: string
  readonly signal: AbortSignal
  /** Absent in a client, which has no budget. */
  readonly memory?: Pick<MemoryAccount, 'reserve' | 'release'>
  /** Absent in a client. */
  readonly threads?: Threads
}

const ARGON2 = { passes: 1, memoryKiB: 64 << 10, lanes: 4 }
const ARGON2_BYTES = ARGON2.memoryKiB << 10
const PBKDF2_ITERATIONS = 8192
const WAITING_MAX = 64
export const WAITING_PER_USER_MAX = 16

/** The running and waiting derivations, in all and by user. The threads of a gateway count them in their shared memory instead. */
const derivations = privateTally()
const deriving = new Lock()

/** Argon2id for runtimes that lack it. It yields to the event loop every few milliseconds. */
export async function portableArgon2id(secret: string, salt: Uint8Array): Promise<Uint8Array> {
  const { argon2idAsync } = await import('@noble/hashes/argon2.js')
  return argon2idAsync(secret, salt, { t: ARGON2.passes, m: ARGON2.memoryKiB, p: ARGON2.lanes, dkLen: 32, asyncTick: 4 })
}

/** @throws S3Error SlowDown. */
export async function deriveKey(derivation: Derivation, owner: KeyOwner, salt: Uint8Array): Promise<Uint8Array> {
  const { secret, uid, signal, memory, threads = SINGLE_THREAD } = owner
  if (derivation === 'pbkdf2') return pbkdf2Key(secret, salt, PBKDF2_ITERATIONS)
  const release = takePlace(threads.shared ? threads.tally('derivations') : derivations, WAITING_MAX, uid, WAITING_PER_USER_MAX)
  if (!release) throw new S3Error('SlowDown', 'Too many encrypted admin requests are in progress. Try again shortly.')
  const derive = async (): Promise<Uint8Array> => {
    signal.throwIfAborted()
    await memory?.reserve(ARGON2_BYTES)
    try {
      return (await argon2idKey(secret, salt, ARGON2)) ?? (await portableArgon2id(secret, salt))
    } finally {
      memory?.release(ARGON2_BYTES)
    }
  }
  return deriving.run(() => threads.exclusively(derive, 'argon2id')).finally(release)
}
