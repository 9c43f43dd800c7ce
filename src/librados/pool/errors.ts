// Error helpers: tests for error codes, and a wrapper for calls in which a missing object is an expected result.
import { nameProblem } from '../../base/mod.ts'
import { type ErrorCode, RadosError } from '../types.ts'

export const isCode = (error: unknown, ...codes: ErrorCode[]): error is RadosError =>
  error instanceof RadosError && codes.includes(error.code)

/** Returns the call's result, or undefined if it fails with ENOENT or one of `codes`. */
export async function absent<T>(call: Promise<T>, ...codes: ErrorCode[]): Promise<T | undefined> {
  try {
    return await call
  } catch (error) {
    if (isCode(error, 'ENOENT', ...codes)) return undefined
    throw error
  }
}

/** @throws RadosError EINVAL if a name or key is not valid text. */
export function checkText(what: string, text: string): void {
  const problem = nameProblem(what, text)
  if (problem !== undefined) throw new RadosError('EINVAL', problem)
}
