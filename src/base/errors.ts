// SepiolaError and its error codes. An error has a stable POSIX code, as librados returns, a flag for whether a retry can help, and its
// cause.
/** POSIX errno values with Linux numbering, as in Ceph. They are sent as negative numbers. */
export const errno = {
  EPERM: 1,
  ENOENT: 2,
  EINTR: 4,
  EIO: 5,
  ENXIO: 6,
  E2BIG: 7,
  ENOEXEC: 8,
  EBADF: 9,
  EAGAIN: 11,
  ENOMEM: 12,
  EACCES: 13,
  EBUSY: 16,
  EEXIST: 17,
  EXDEV: 18,
  ENOTDIR: 20,
  EISDIR: 21,
  EINVAL: 22,
  EFBIG: 27,
  ENOSPC: 28,
  EROFS: 30,
  EMLINK: 31,
  EDOM: 33,
  ERANGE: 34,
  EDEADLK: 35,
  ENAMETOOLONG: 36,
  ENOSYS: 38,
  ENOTEMPTY: 39,
  ELOOP: 40,
  ENOMSG: 42,
  ENODATA: 61,
  ENOLINK: 67,
  EBADMSG: 74,
  EOVERFLOW: 75,
  EILSEQ: 84,
  EOPNOTSUPP: 95,
  ENOTCONN: 107,
  ESHUTDOWN: 108,
  ETIMEDOUT: 110,
  ECONNREFUSED: 111,
  ECONNRESET: 104,
  ESTALE: 116,
  EDQUOT: 122,
  ECANCELED: 125,
} as const
/** The upper bound of errno values. A failed byte comparison returns -MAX_ERRNO minus the offset of the first difference. */
export const MAX_ERRNO = 4095
export type ErrorCode = keyof typeof errno

const byNumber = new Map<number, ErrorCode>(Object.entries(errno).map(([code, n]) => [n, code as ErrorCode]))
export const errorCodeOf = (negativeErrno: number): ErrorCode => byNumber.get(-negativeErrno) ?? 'EIO'
export const negativeErrno = (code: ErrorCode): number => -errno[code]

/** The C library's messages, which Ceph's tools print. */
const texts: Readonly<Record<ErrorCode, string>> = {
  EPERM: 'Operation not permitted',
  ENOENT: 'No such file or directory',
  EINTR: 'Interrupted system call',
  EIO: 'Input/output error',
  ENXIO: 'No such device or address',
  E2BIG: 'Argument list too long',
  ENOEXEC: 'Exec format error',
  EBADF: 'Bad file descriptor',
  EAGAIN: 'Resource temporarily unavailable',
  ENOMEM: 'Cannot allocate memory',
  EACCES: 'Permission denied',
  EBUSY: 'Device or resource busy',
  EEXIST: 'File exists',
  EXDEV: 'Invalid cross-device link',
  ENOTDIR: 'Not a directory',
  EISDIR: 'Is a directory',
  EINVAL: 'Invalid argument',
  EFBIG: 'File too large',
  ENOSPC: 'No space left on device',
  EROFS: 'Read-only file system',
  EMLINK: 'Too many links',
  EDOM: 'Numerical argument out of domain',
  ERANGE: 'Numerical result out of range',
  EDEADLK: 'Resource deadlock avoided',
  ENAMETOOLONG: 'File name too long',
  ENOSYS: 'Function not implemented',
  ENOTEMPTY: 'Directory not empty',
  ELOOP: 'Too many levels of symbolic links',
  ENOMSG: 'No message of desired type',
  ENODATA: 'No data available',
  ENOLINK: 'Link has been severed',
  EBADMSG: 'Bad message',
  EOVERFLOW: 'Value too large for defined data type',
  EILSEQ: 'Invalid or incomplete multibyte or wide character',
  EOPNOTSUPP: 'Operation not supported',
  ENOTCONN: 'Transport endpoint is not connected',
  ESHUTDOWN: 'Cannot send after transport endpoint shutdown',
  ETIMEDOUT: 'Connection timed out',
  ECONNREFUSED: 'Connection refused',
  ECONNRESET: 'Connection reset by peer',
  ESTALE: 'Stale file handle',
  EDQUOT: 'Disk quota exceeded',
  ECANCELED: 'Operation canceled',
}
/** Formats an errno as Ceph's tools do: "(2) No such file or directory". */
export function errorText(negative: number): string {
  if (negative <= -MAX_ERRNO) return `the bytes differ at offset ${-MAX_ERRNO - negative}`
  const code = errorCodeOf(negative)
  return `(${errno[code]}) ${texts[code]}`
}

export class SepiolaError extends Error {
  override readonly name: string = 'SepiolaError'
  readonly code: ErrorCode
  /** Whether the same call may succeed later without any change by the caller. */
  readonly retriable: boolean
  constructor(code: ErrorCode, message: string, options: { cause?: unknown; retriable?: boolean } = {}) {
    super(message, options.cause === undefined ? undefined : { cause: options.cause })
    this.code = code
    this.retriable = options.retriable ?? (code === 'EAGAIN' || code === 'ETIMEDOUT' || code === 'ECONNREFUSED' || code === 'ECONNRESET')
  }
}

/** The suffix of an injected error's message. It shows that nothing is really damaged. */
export const INJECTED = '(injected)'

/** An invalid command line or argument. The `sepiola` program prints the message and exits with code 2. */
export class UsageError extends Error {
  override readonly name = 'UsageError'
}
