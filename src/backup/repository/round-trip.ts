// Tests a target with a temporary file, before a command removes anything from it.
import { equalBytes } from '../../base/mod.ts'
import { contradiction, isFull, type ProtectedError, refusalOf } from '../errors.ts'
import { hex } from './keys.ts'
import { ID_BYTES, packPath } from './packs.ts'
import { readExtent } from './reads.ts'
import type { Repository } from './repository.ts'

/** A prime, so that a displaced block differs from the right block. */
const PATTERN_BYTES = 4099

const temporaryPath = ({ env }: Pick<Repository, 'env'>): string => `${packPath(hex(env.random.bytes(ID_BYTES)))}.tmp`

/** Returns the target's refusal to remove a new file, if it protects them. A full target counts as unprotected. Call it under the lock. */
export async function protectionOf(repository: Repository): Promise<ProtectedError | undefined> {
  const path = temporaryPath(repository)
  const isWritten = await repository.target.write(path, Uint8Array.of(0)).then(
    () => true,
    (error: unknown) => (isFull(error) ? false : Promise.reject(error)),
  )
  return isWritten ? refusalOf(repository.target.remove(path)) : undefined
}

/**
 * Distinguishes damaged files from a faulty proxy, cable or driver, which changes the same bytes at every read. It writes a temporary file
 * beside the packs, and reads it back, whole and as a range. Call it under the lock.
 * @param size the size of the largest file that is suspect. A nearly full target gets a small file instead.
 * @throws SepiolaError EAGAIN if the file comes back changed.
 */
export async function checkRoundTrip({ env, target }: Repository, size: number): Promise<void> {
  const path = temporaryPath({ env })
  let written = Buffer.alloc(Math.max(size, PATTERN_BYTES), env.random.bytes(PATTERN_BYTES))
  await target.write(path, written).catch((error: unknown) => {
    if (!isFull(error)) throw error
    written = written.subarray(0, PATTERN_BYTES)
    return target.write(path, written)
  })
  try {
    for (const offset of [undefined, written.length >> 1]) {
      const expected = written.subarray(offset)
      const read = await readExtent(target, { path, offset, length: expected.length })
      if (!read || !equalBytes(read, expected))
        throw contradiction(target, 'a new test file came back damaged too, so the backups may be intact, and nothing was removed')
    }
  } finally {
    await target.remove(path)
  }
}
