// Converts system errors to SepiolaErrors. A known code is kept, any other becomes EIO, and the original error is the cause.
import { type ErrorCode, errno, SepiolaError } from '../../base/mod.ts'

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

/** @param what as for `systemError`. */
export const guard = async <T>(what: string, action: Promise<T>): Promise<T> => {
  try {
    return await action
  } catch (cause) {
    throw cause instanceof SepiolaError ? cause : systemError(what, cause)
  }
}
