// Writes the records of requests to a gateway's log: changes of rights, failed authentications and errors, or else every request.
import { REQUEST_LINE } from '../../../base/log-lines.ts'
import type { Logger } from '../../../base/mod.ts'
import type { RequestKind, RequestSummary } from '../../common/request-record.ts'
import type { FinishedRequest } from '../../http/notes.ts'

export interface OutputSettings {
  /** Whether the log has a line for every request. */
  readonly logRequests?: boolean | undefined
  /** @internal A server prints its log, and only the log's warnings reach it. It omits refusals, which anybody can cause. */
  readonly isServer?: boolean | undefined
}

const MESSAGES: Partial<Record<RequestKind, string>> = {
  rights: 'rights changed',
  'authentication-failure': 'access denied',
  refusal: 'access denied',
  error: 'request failed',
}

export class RequestOutput {
  readonly wantsAll: boolean
  readonly #log: Logger
  readonly #isServer: boolean

  constructor(log: Logger, settings: OutputSettings) {
    const { logRequests = false, isServer = false } = settings
    this.wantsAll = logRequests
    this.#isServer = isServer
    this.#log = isServer ? log.child({ [REQUEST_LINE]: true }) : log
  }

  add(summary: RequestSummary, { notes, method, url }: FinishedRequest): void {
    const { kind } = summary
    const message = kind && MESSAGES[kind]
    if (!this.wantsAll && (!message || (this.#isServer && kind === 'refusal'))) return
    const { timeMs: _start, address, error, ...others } = summary
    // The manual's filter for fail2ban relies on the order of the first three fields.
    const fields = { kind, address, error, ...others, method, url: url.split('?', 1)[0] }
    if (kind === 'error') this.#log.error({ ...fields, code: error, err: notes.failure?.origin }, 'request failed')
    else {
      const failure = notes.objects?.find((one) => one.error === 'AccessDenied')?.failure
      const line = failure ? { ...fields, action: failure.action, resource: failure.resource, reason: failure.reason } : fields
      this.#log[this.#isServer ? 'warn' : 'info'](line, message ?? 'request')
    }
  }
}
