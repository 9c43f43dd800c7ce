// The client's internal errors. An `Errno` carries only the code. The node:fs layer adds the name of the call and the paths.
import { isError, SepiolaError } from '../../base/mod.ts'

/** The Linux errno and libuv's message for each code, as Node prints them. Codes that libuv lacks have the Linux message. */
export const errnoTable = {
  EPERM: [1, 'operation not permitted'],
  ENOENT: [2, 'no such file or directory'],
  EINTR: [4, 'interrupted system call'],
  EIO: [5, 'i/o error'],
  ENXIO: [6, 'no such device or address'],
  E2BIG: [7, 'argument list too long'],
  EBADF: [9, 'bad file descriptor'],
  EAGAIN: [11, 'resource temporarily unavailable'],
  ENOMEM: [12, 'not enough memory'],
  EACCES: [13, 'permission denied'],
  EBUSY: [16, 'resource busy or locked'],
  EEXIST: [17, 'file already exists'],
  EXDEV: [18, 'cross-device link not permitted'],
  ENOTDIR: [20, 'not a directory'],
  EISDIR: [21, 'illegal operation on a directory'],
  EINVAL: [22, 'invalid argument'],
  EFBIG: [27, 'file too large'],
  ENOSPC: [28, 'no space left on device'],
  EROFS: [30, 'read-only file system'],
  EMLINK: [31, 'too many links'],
  ERANGE: [34, 'result too large'],
  EDEADLK: [35, 'resource deadlock avoided'],
  ENAMETOOLONG: [36, 'name too long'],
  ENOLCK: [37, 'no locks available'],
  ENOTEMPTY: [39, 'directory not empty'],
  ELOOP: [40, 'too many symbolic links encountered'],
  ENODATA: [61, 'no data available'],
  EOVERFLOW: [75, 'value too large for defined data type'],
  EILSEQ: [84, 'illegal byte sequence'],
  ENOTSUP: [95, 'operation not supported on socket'],
  ENOTCONN: [107, 'socket is not connected'],
  ESHUTDOWN: [108, 'cannot send after transport endpoint shutdown'],
  ETIMEDOUT: [110, 'connection timed out'],
  ECONNREFUSED: [111, 'connection refused'],
  ECONNRESET: [104, 'connection reset by peer'],
  ESTALE: [116, 'stale file handle'],
  EDQUOT: [122, 'disk quota exceeded'],
  ECANCELED: [125, 'operation canceled'],
} as const satisfies Record<string, readonly [number, string]>
export type FsCode = keyof typeof errnoTable

const codeByNumber = new Map<number, FsCode>(Object.entries(errnoTable).map(([code, [n]]) => [n, code as FsCode]))
/** Returns the code of a negative errno from the wire. Unknown values become EIO. */
export const codeOf = (result: number): FsCode => codeByNumber.get(-result) ?? 'EIO'

/** A failed operation inside the client. */
export class Errno extends Error {
  override readonly name = 'Errno'
  readonly code: FsCode
  constructor(code: FsCode, detail?: string, options?: { cause?: unknown }) {
    super(detail ?? errnoTable[code][1], options)
    this.code = code
  }
}
export const isErrno = (error: unknown, ...codes: FsCode[]): error is Errno =>
  isError(error) && codes.includes((error as { code?: unknown }).code as FsCode)

/** Returns the error code for an error from librados or the client, or undefined if it is not an operational error. */
export function operatingCode(error: unknown): FsCode | undefined {
  if (error instanceof Errno) return error.code
  if (error instanceof SepiolaError)
    return error.code === 'EOPNOTSUPP' ? 'ENOTSUP' : error.code in errnoTable ? (error.code as FsCode) : 'EIO'
  return undefined
}

// --- aborted calls ---

class AbortError extends Error {
  override name = 'AbortError'
  code = 'ABORT_ERR'
}
/**
 * Creates the error of an aborted call: Node's AbortError, with the signal's reason as its cause.
 * @param waitedFor what the call was waiting for, if known.
 */
export const abortError = (cause: unknown, waitedFor?: string): Error =>
  new AbortError(`The operation was aborted${waitedFor === undefined ? '' : ` while waiting for ${waitedFor}`}`, { cause })
/** Throws an AbortError if the signal is aborted. Called before and between the steps of a call. */
export function throwIfAborted(signal: AbortSignal | undefined, waitedFor?: string): void {
  if (signal?.aborted) throw abortError(signal.reason, waitedFor)
}
export const isAbort = (error: unknown): boolean => (error as Error | undefined)?.name === 'AbortError'
