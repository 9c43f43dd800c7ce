// Why a request has failed, for its record. A response may have to conceal the reason for a refusal, so the reason travels beside the error.
import { isError } from '../../base/mod.ts'
import { isCode, S3Error, s3ErrorOf } from './errors.ts'

interface Refusal {
  /** The action as policies name it. */
  readonly action: string
  /** An ARN. */
  readonly resource?: string | undefined
  readonly reason: string
}

export interface Failure extends Partial<Refusal> {
  readonly code: string
  readonly reason: string
  /** For a failure of the gateway or the cluster: the original error, with its stack if it is unexpected. */
  readonly origin?: string | undefined
}

const refusals = new WeakMap<Error, Refusal>()

/** Attaches the full reason to the error of a refusal. @returns the error. */
export function withRefusal<E extends Error>(error: E, refusal: Refusal): E {
  refusals.set(error, refusal)
  return error
}

function originOf(error: unknown): string {
  const cause = error instanceof S3Error ? error.cause : error
  const isExpected = isCode(cause, 'ENOSPC', 'EDQUOT', 'EROFS', 'EPERM', 'EACCES', 'ETIMEDOUT')
  return isError(cause) && !isExpected ? (cause.stack ?? String(cause)) : String(cause ?? error)
}

/** The errors of all interfaces have a status. Any other error is described as S3 would report it. */
export function failureOf(error: unknown, reportedCode?: string): Failure {
  const known = isError(error) && 'status' in error ? error : s3ErrorOf(error)
  const { status, code, reason } = known as { status: number; code?: string; reason?: string }
  // Another interface has translated the error, and reports its message.
  const message = reportedCode !== undefined && isError(error) ? error.message : known.message
  return {
    code: reportedCode ?? code ?? String(status),
    reason: reason ?? message,
    origin: status >= 500 ? originOf(error) : undefined,
    ...refusals.get(known),
  }
}
