// Posts the record of each request to a receiver, in the format of MinIO's audit log. Records wait in memory, in order, until the receiver
// accepts them. A full queue drops the newest records and counts them, so a slow receiver never delays a request.
import { checkOptions, type Logger, SepiolaError } from '../../../base/mod.ts'
import { type Env, Worker, withDeadline } from '../../../env/mod.ts'
import type { RequestRecord } from '../../common/request-record.ts'
import { push, RefusedPush } from '../../http/client/push.ts'
import { reasonPhrase } from '../../http/server/reply.ts'
import { checkWebhooks } from '../events/webhooks.ts'
import { goHeaders, minioOperation, minioPath, nanoseconds } from './minio-names.ts'

export interface AuditWebhook {
  readonly id: string
  /** An http:// or https:// URL. */
  readonly endpoint: string
  /** The value of the Authorization header. As in MinIO, it is sent unchanged. */
  readonly authToken?: string | undefined
  /** The most records that wait for the receiver. Default: 100,000. They also take at most 32 MiB. */
  readonly queueSize?: number | undefined
  /** The most records in one request, each on its own line. Default: 1. */
  readonly batchSize?: number | undefined
}

interface WebhookHost {
  readonly env: Pick<Env, 'clock' | 'timers'>
  readonly log: Logger
  fsid(): string | undefined
  onDropped(consumer: string, records: number): void
}

const QUEUE_SIZE = 100_000
const QUEUE_CHARACTERS_MAX = 32 << 20
const RETRY_MS = 3000
const WARN_EVERY_MS = 60_000
/** With these statuses a receiver refuses the records themselves, so sending them again would block the queue forever. */
const FINAL_STATUSES = [400, 413, 422]

/** @throws SepiolaError EINVAL. */
export function checkAuditWebhooks(webhooks: readonly AuditWebhook[]): void {
  for (const webhook of webhooks) {
    const types = { id: 'string', endpoint: 'string', authToken: 'string', queueSize: 'number', batchSize: 'number' } as const
    checkOptions(webhook, types, 'audit webhook option')
    for (const name of ['queueSize', 'batchSize'] as const) {
      const size = webhook?.[name] ?? 1
      if (!Number.isSafeInteger(size) || size < 1)
        throw new SepiolaError('EINVAL', `invalid ${name} ${size} of audit webhook '${webhook.id}': expected a positive integer`)
    }
  }
  checkWebhooks(webhooks.map((webhook) => ({ id: webhook?.id, endpoint: webhook?.endpoint, authToken: webhook?.authToken })))
}

function auditEntry(record: RequestRecord, deploymentid: string | undefined): object {
  const { status, headers, error, reason, versionId } = record
  const took = String(nanoseconds(record.durationMs))
  const isSingle = record.objects?.length === 1 && record.objects[0]?.key === record.key
  return {
    version: '1',
    deploymentid,
    time: new Date(record.timeMs).toISOString(),
    event: '',
    trigger: 'incoming',
    api: {
      name: minioOperation(record),
      bucket: record.bucket,
      object: record.key,
      objects: isSingle ? undefined : record.objects?.map((one) => ({ objectName: one.key, versionId: one.versionId })),
      status: reasonPhrase(status),
      statusCode: status,
      rx: record.receivedBytes,
      tx: record.sentBytes,
      timeToResponse: `${took}ns`,
      timeToResponseInNS: took,
    },
    remotehost: record.address,
    requestID: record.id,
    userAgent: headers['user-agent'],
    requestPath: minioPath(record),
    requestHost: headers['host'],
    requestQuery: Object.keys(record.query).length > 0 ? record.query : undefined,
    requestHeader: Object.fromEntries(goHeaders(record).filter(([name]) => name !== 'Host')),
    responseHeader: { 'X-Amz-Request-Id': record.id, 'X-Amz-Version-Id': versionId },
    tags: record.names,
    accessKey: record.accessKey,
    parentUser: record.accessKey === undefined || record.user === record.accessKey ? undefined : record.user,
    error: error && `${error}: ${reason}`,
  }
}

export class AuditWebhookQueue {
  readonly #host: WebhookHost
  readonly #webhook: AuditWebhook
  readonly #sender: Worker
  /** The records that wait, by their numbers. Removing the first element of a long array would copy it. */
  readonly #lines = new Map<number, string>()
  #first = 0
  #characters = 0
  #unreportedDrops = 0
  #warnedMs = Number.NEGATIVE_INFINITY
  #lastError: string | undefined

  constructor(host: WebhookHost, webhook: AuditWebhook) {
    this.#host = host
    this.#webhook = webhook
    this.#sender = new Worker(host.env, () => this.#sendAll())
  }

  add(record: RequestRecord): void {
    const { queueSize = QUEUE_SIZE } = this.#webhook
    if (this.#lines.size >= queueSize || this.#characters >= QUEUE_CHARACTERS_MAX || this.#sender.isStopped) {
      this.#drop(1)
      return
    }
    const line = `${JSON.stringify(auditEntry(record, this.#host.fsid()))}\n`
    this.#lines.set(this.#first + this.#lines.size, line)
    this.#characters += line.length
    // After a failure, the sender keeps its delay.
    if (this.#lines.size === 1) this.#sender.wake()
  }

  /** @returns the delay before the next attempt, if records remain. */
  async #sendAll(): Promise<number | undefined> {
    const { endpoint, authToken: authorization, batchSize = 1 } = this.#webhook
    const { signal } = this.#sender
    while (this.#lines.size > 0 && !signal.aborted) {
      const count = Math.min(batchSize, this.#lines.size)
      const body = Array.from({ length: count }, (_, at) => this.#lines.get(this.#first + at)).join('')
      try {
        await push(endpoint, body, { verifyTls: true, signal, authorization })
        this.#lastError = undefined
      } catch (error) {
        if (signal.aborted) break
        this.#lastError = String(error)
        if (!(error instanceof RefusedPush && FINAL_STATUSES.includes(error.status))) {
          this.#warn()
          return RETRY_MS
        }
        this.#drop(count)
      }
      for (let left = count; left > 0; left--) this.#lines.delete(this.#first++)
      this.#characters -= body.length
    }
    return undefined
  }

  #drop(records: number): void {
    this.#unreportedDrops += records
    this.#host.onDropped('audit_webhook', records)
    this.#warn()
  }

  #warn(isLast = false): void {
    const { env, log } = this.#host
    const nowMs = env.clock.monotonic()
    if (!isLast && nowMs - this.#warnedMs < WARN_EVERY_MS) return
    const fields = { webhook: this.#webhook.id, waiting: this.#lines.size, dropped: this.#unreportedDrops, err: this.#lastError }
    log.warn(fields, this.#unreportedDrops > 0 ? 'audit records were dropped' : 'cannot deliver audit records; delivery will be retried')
    this.#warnedMs = nowMs
    this.#unreportedDrops = 0
  }

  async stop(graceMs: number): Promise<void> {
    if (graceMs > 0 && this.#lines.size > 0) {
      this.#sender.wake()
      await withDeadline(this.#host.env.timers, { ms: graceMs }, this.#sender.finished())
    }
    void this.#sender.stop()
    this.#unreportedDrops += this.#lines.size
    this.#lines.clear()
    if (this.#unreportedDrops > 0) this.#warn(true)
  }
}
