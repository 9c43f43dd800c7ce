// Removes the two costs that would take most of the time of a test with many thousand calls.
import crypto from 'node:crypto'
import { vi } from 'vitest'

/** For `beforeAll`. Returns the function that restores both. */
export function makeCallsCheap(): () => void {
  // The client and the gateway both derive the keys of MinIO's encrypted bodies with this function.
  const spy = vi
    .spyOn(crypto, 'pbkdf2')
    .mockImplementation((secret, salt, _rounds, bytes, digest, done) => done(null, crypto.pbkdf2Sync(secret, salt, 1, bytes, digest)))
  // Most calls are refused, and nobody reads the stacks of their errors.
  const { stackTraceLimit } = Error
  Error.stackTraceLimit = 1
  return () => {
    spy.mockRestore()
    Error.stackTraceLimit = stackTraceLimit
  }
}
