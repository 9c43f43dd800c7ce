// Classifies LevelDB's errors. Only damage gets the code EIO, because callers answer that code with a repair.
import { type ErrorCode, isError, SepiolaError } from '../../../base/mod.ts'
import { fileError } from '../errors.ts'
import { codeOf } from '../system.ts'

/** LevelDB reports only the system's text. These are the texts of glibc, musl, macOS and Windows, in lower case. */
const SYSTEM_TEXTS: Readonly<Record<string, readonly string[]>> = {
  EIO: [
    'input/output error',
    'i/o error',
    'bad message',
    'structure needs cleaning',
    'cyclic redundancy check',
    'corrupted and unreadable',
  ],
  ENOENT: ['no such file or directory', 'cannot find the file'],
  ENOSPC: ['no space left on device', 'quota exceeded', 'not enough space on the disk'],
  EACCES: ['permission denied', 'access is denied'],
  EPERM: ['operation not permitted'],
  EROFS: ['read-only file system', 'write protected'],
  ENODEV: ['no such device', 'operation not supported by device'],
  EOPNOTSUPP: ['not supported', 'function not implemented'],
  ENOLCK: ['no locks available'],
  EMFILE: ['too many open files', 'no file descriptors available'],
  ENOMEM: ['cannot allocate memory', 'out of memory'],
  ESTALE: ['stale file handle', 'stale nfs file handle'],
  ENOTCONN: ['not connected'],
  EFBIG: ['file too large'],
  EISDIR: ['is a directory'],
  ENOTDIR: ['not a directory'],
  EINVAL: ['invalid argument'],
}

/** Splits "IO error: PATH: TEXT". The path is the user's, so only the text after it decides. */
function parseIoError(message: string): { path: string; code: string | undefined } {
  const end = message.lastIndexOf(': ')
  const text = message.slice(end + 2).toLowerCase()
  const path = message.slice(message.indexOf(': ') + 2, end)
  const code = Object.keys(SYSTEM_TEXTS).find((one) => SYSTEM_TEXTS[one]?.some((known) => text.includes(known)))
  return { path: path.startsWith('lock ') ? path.slice('lock '.length) : path, code }
}

const isTable = (path: string): boolean => path.endsWith('.ldb') || path.endsWith('.sst')

/** @param what the operation that failed, such as "cannot read PATH". */
export function kvError(what: string, cause: unknown): SepiolaError {
  if (cause instanceof SepiolaError) return cause
  const inner = isError((cause as Error).cause) ? ((cause as Error).cause as Error) : (cause as Error)
  const failure = (code: ErrorCode, text = inner.message): SepiolaError =>
    new SepiolaError(code, `${what}: ${text}`, { cause, retriable: false })
  if (inner.message.startsWith('Corruption: ')) return failure('EIO')
  if (inner.message.startsWith('IO error: ')) {
    const { path, code } = parseIoError(inner.message)
    // A lock that another process holds fails with EAGAIN or EACCES.
    if (codeOf(inner) === 'LEVEL_LOCKED' && (code === undefined || code === 'EACCES'))
      return failure('EBUSY', 'it is already open in this or another process')
    // A file that the store refers to is lost, or a table is shorter than its recorded size.
    if (code === 'EIO' || code === 'ENOENT' || (code === 'EINVAL' && isTable(path))) return failure('EIO')
    if (code === undefined) return failure('EOPNOTSUPP')
    return fileError(what, Object.assign(new Error(inner.message, { cause }), { code: code === 'EINVAL' ? 'EOPNOTSUPP' : code, path }))
  }
  // A damaged manifest can name another comparator, and a missing file is also reported as "NotFound".
  if (inner.message.startsWith('NotFound: ') || inner.message.includes('does not match existing comparator')) return failure('EIO')
  if (codeOf(inner).endsWith('_NOT_OPEN')) return failure('ESHUTDOWN')
  return codeOf(inner).startsWith('E') ? fileError(what, inner) : failure('EINVAL')
}

export async function guard<T>(what: string, action: Promise<T>): Promise<T> {
  try {
    return await action
  } catch (cause) {
    throw kvError(what, cause)
  }
}
