// The request log of a gateway: passes the record of each request to the consumers that want it, and builds no record if there is none.
// No consumer can delay or fail a request, because the response has been sent by then. Each thread of a gateway has its own log.
import { type Logger, logFailure } from '../../base/mod.ts'
import type { Env } from '../../env/mod.ts'
import type { RequestKind, RequestRecord, RequestSummary } from '../common/request-record.ts'
import type { FinishedRequest } from '../http/notes.ts'
import type { ActivityHistory } from '../workers/activity/history.ts'
import { type AuditWebhook, AuditWebhookQueue } from '../workers/requests/audit-webhook.ts'
import { kindOf } from '../workers/requests/kinds.ts'
import type { LiveRequests } from '../workers/requests/live.ts'
import { type OutputSettings, RequestOutput } from '../workers/requests/output.ts'
import { recordOf, summaryOf } from '../workers/requests/record.ts'

export interface RequestLogSettings extends OutputSettings {
  /** The receivers of a record of each request, in the format of MinIO's audit log. */
  readonly auditWebhooks?: readonly AuditWebhook[] | undefined
  /** Receives the record of each request, after the response has been sent. */
  readonly onRequest?: ((record: RequestRecord) => void) | undefined
}

interface RequestLogHost {
  readonly env: Pick<Env, 'clock' | 'timers'>
  readonly log: Logger
  readonly name: string
  /** Returns the consumers that need the cluster, or undefined while the gateway is not ready. */
  stored(): { readonly activity: ActivityHistory; readonly live: LiveRequests } | undefined
  fsid(): string | undefined
  onDropped(consumer: string, records: number): void
}

/** The history's share of the records that arrive while the gateway is not ready, such as failed sign-ins at the dashboard. */
const EARLY_MAX = 1000

export class RequestLog {
  readonly #host: RequestLogHost
  readonly #output: RequestOutput
  readonly #webhooks: readonly AuditWebhookQueue[]
  readonly #listener: RequestLogSettings['onRequest']
  readonly #failed: (error: unknown) => void
  readonly #early: ((history: ActivityHistory) => void)[] = []

  constructor(host: RequestLogHost, settings: RequestLogSettings) {
    this.#host = host
    this.#output = new RequestOutput(host.log, settings)
    this.#webhooks = (settings.auditWebhooks ?? []).map((webhook) => new AuditWebhookQueue(host, webhook))
    this.#listener = settings.onRequest
    this.#failed = logFailure(host.log, 'cannot record a request')
  }

  /** Never throws. */
  add(request: FinishedRequest): void {
    if (request.notes.operation === 'Health' || request.notes.operation === 'ConsoleReport') return
    try {
      this.#distribute(request, kindOf(request.notes, request.method, request.status))
    } catch (error) {
      this.#failed(error)
    }
  }

  #distribute(request: FinishedRequest, kind: RequestKind | undefined): void {
    const { notes } = request
    const stored = this.#host.stored()
    if (stored && this.#early.length > 0) for (const add of this.#early.splice(0)) add(stored.activity)
    const isFollowed = stored?.live.mayBeFollowed() === true
    const isStreamed = this.#webhooks.length > 0 || this.#listener !== undefined
    if (!kind && !notes.objects && !notes.readers && !isFollowed && !isStreamed && !this.#output.wantsAll) return
    const summary = summaryOf(request, kind, this.#host.name, this.#host.env.clock.now())
    if (notes.readers) for (const read of notes.readers) read(summary)
    this.#output.add(summary, request)
    if (stored) stored.activity.addRequest(summary, request)
    else if (kind !== 'error') this.#keepForHistory(summary, request)
    if (isFollowed) stored?.live.add(() => recordOf(request, summary))
    if (!isStreamed) return
    const record = recordOf(request, summary)
    for (const webhook of this.#webhooks) webhook.add(record)
    this.#listener?.(record)
  }

  #keepForHistory(summary: RequestSummary, request: FinishedRequest): void {
    if (!summary.kind || this.#early.length > EARLY_MAX) return
    if (this.#early.length < EARLY_MAX) this.#early.push((history) => history.addRequest(summary, request))
    else this.#early.push((history) => history.addGap('dropped', summary.timeMs))
  }

  /** Gives the webhooks some time to deliver their records. */
  async stop(graceMs: number): Promise<void> {
    await Promise.all(this.#webhooks.map((webhook) => webhook.stop(graceMs)))
  }
}
