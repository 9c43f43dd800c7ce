// The results and errors of commands.
import { type ErrorCode, errno, negativeErrno, SepiolaError } from '../base/mod.ts'
import type { ManagerReply } from '../mon/types.ts'

/** What a command returns: its output, its output with a status message, or nothing. */
export type Output = string | { readonly out?: string; readonly outs: string } | undefined

/** As in Ceph, most commands print JSON in every format. */
export const json = (value: unknown): string => JSON.stringify(value, undefined, 4)

/** Returns the POSIX code of an error from librados or the file system, or undefined for a bug. */
export function codeOf(error: unknown): ErrorCode | undefined {
  const code = (error as { code?: unknown } | undefined)?.code
  if (code === 'ENOTSUP') return 'EOPNOTSUPP'
  return typeof code === 'string' && Object.hasOwn(errno, code) ? (code as ErrorCode) : undefined
}

/** The errors of a full pool or an exhausted quota. */
export const NO_SPACE = ['ENOSPC', 'EDQUOT'] as const

export const hasCode = (error: unknown, ...codes: ErrorCode[]): boolean => codes.some((code) => code === codeOf(error))

/** Replaces the message of an error with this code, so that it has the words that drivers look for. */
export const reworded = <T>(call: Promise<T>, code: ErrorCode, message: string): Promise<T> =>
  call.catch((cause) => Promise.reject(hasCode(cause, code) ? new SepiolaError(code, message, { cause }) : cause))

export const success = (output: Output): ManagerReply =>
  typeof output === 'object' ? { rc: 0, out: '', ...output } : { rc: 0, outs: '', out: output ?? '' }

export function failure(error: unknown): ManagerReply {
  const code = codeOf(error)
  const { message } = error as Error
  return { rc: negativeErrno(code ?? 'EIO'), outs: code ? message : `internal error in the manager: ${message}`, out: '' }
}
