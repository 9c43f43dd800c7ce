// The log of refused requests, for every API. Each refusal has one line, with the full reason that the response may have to conceal.
import { isError, type Logger } from '../../base/mod.ts'

export interface RefusedRequest {
  readonly id: string
  /** Undefined if the request was refused before its sender was known. */
  readonly user?: string | undefined
  readonly action: string
  /** An ARN or a path. Never a query string, which can hold secret keys and tokens. */
  readonly resource?: string | undefined
  /** Default: the error's own reason, or else its message. */
  readonly reason?: string | undefined
}

const logged = new WeakSet<Error>()
/** These errors have the status 403, but do not concern the caller's rights. */
const otherCodes: readonly unknown[] = ['QuotaExceeded', 'InvalidObjectState']

/** Logs an error with the status 401 or 403, unless it has been logged already. Ignores other errors. @returns the error. */
export function logRefusal<E>(log: Logger, error: E, request: RefusedRequest): E {
  if (!isError(error) || logged.has(error)) return error
  const { status, code, reason } = error as { status?: number; code?: string; reason?: string }
  if ((status !== 401 && status !== 403) || otherCodes.includes(code)) return error
  logged.add(error)
  log.info({ ...request, reason: request.reason ?? reason ?? error.message }, 'access denied')
  return error
}
