// Tells a read error that means damage from an error that means an obstacle, such as a missing permission or too many open files.
import { isMissingPath, rethrowUnless } from '../base/expected-errors.ts'
import { isUnnamedDamage } from '../env/node/mod.ts'

export function isBadSector(error: unknown): boolean {
  const { code = '' } = error as NodeJS.ErrnoException
  return ['EIO', 'ENODATA', 'EBADMSG', 'EILSEQ'].includes(code) || isUnnamedDamage(error)
}

/** Returns undefined if the file is missing or has a bad sector. After any other error it may be intact, and must not be replaced. */
export function unlessLost<T>(read: () => T): T | undefined {
  try {
    return read()
  } catch (error) {
    return rethrowUnless(error, isMissingPath, isBadSector)
  }
}
