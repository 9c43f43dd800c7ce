// Converts system errors to SepiolaErrors. A known code is kept, any other becomes EIO, and the original error is the cause.
import { type ErrorCode, errno, SepiolaError } from '../../base/mod.ts'
import { explainObstacle } from './obstacles.ts'

/** The nearest codes for failures that are not damage, and that `ErrorCode` lacks. */
const NEAREST: Readonly<Record<string, ErrorCode>> = {
  EMFILE: 'ENOMEM',
  ENFILE: 'ENOMEM',
  ENODEV: 'EOPNOTSUPP',
  ENOLCK: 'EOPNOTSUPP',
  ENOTSUP: 'EOPNOTSUPP',
}

export function systemError(what: string, cause: unknown, as?: ErrorCode): SepiolaError {
  const { code, message } = cause as NodeJS.ErrnoException
  const known = code !== undefined && Object.hasOwn(errno, code) ? (code as ErrorCode) : (NEAREST[code ?? ''] ?? 'EIO')
  return new SepiolaError(as ?? known, `${what}: ${message}`, { cause })
}

/**
 * As `systemError`, for a file. If the machine is the cause, the message says so and gives the remedy.
 * @param own see `explainObstacle`.
 */
export function fileError(what: string, cause: unknown, own?: string): SepiolaError {
  if (cause instanceof SepiolaError) return cause
  const { code = '', path, syscall } = cause as NodeJS.ErrnoException
  const plain = systemError(what, cause)
  const explanation = explainObstacle(code, path, own, syscall)
  return explanation === undefined ? plain : new SepiolaError(plain.code, `${plain.message}. ${explanation}`, { cause })
}

/** @param what as for `fileError`. */
export const guard = async <T>(what: string, action: Promise<T>): Promise<T> => {
  try {
    return await action
  } catch (cause) {
    throw fileError(what, cause)
  }
}
