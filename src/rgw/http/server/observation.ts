// The metrics, the trace and the record of one request, from its head until its response has been passed to the socket.
import type { Env } from '../../../env/mod.ts'
import type { Span, Tracer } from '../../../trace/mod.ts'
import { type FinishedRequest, newNotes } from '../notes.ts'
import type { Exchange } from './connection.ts'
import type { RgwCounters } from './counters.ts'
import { headerOf } from './request-head.ts'

/** Nginx's status for a response that was not sent completely. */
const CUT_OFF = 499

export interface Observers {
  readonly env: Pick<Env, 'clock'>
  readonly counters: RgwCounters
  readonly tracer?: Tracer | undefined
  readonly requests?: { add(request: FinishedRequest): void }
}

export class Observation {
  readonly notes = newNotes()
  readonly #observers: Observers
  readonly #exchange: Exchange
  readonly #startMs: number
  readonly #span: Span | undefined

  constructor(observers: Observers, exchange: Exchange) {
    const { env, counters, tracer } = observers
    this.#observers = observers
    this.#exchange = exchange
    this.#startMs = env.clock.monotonic()
    this.#span = tracer?.isOn ? tracer.begin('server', headerOf(exchange.head, 'traceparent') ?? '') : undefined
    counters.begun()
  }

  /** Runs `serve` so that its cluster operations are part of the trace. */
  around(serve: () => Promise<void>): Promise<void> {
    const { tracer } = this.#observers
    return tracer && this.#span ? tracer.serve(this.#span, serve) : serve()
  }

  end(): void {
    const { env, counters, requests } = this.#observers
    const { head, body, reply, connection } = this.#exchange
    const { error, sentBytes, bucket, key, usage } = this.notes
    const { receivedBytes } = body
    const operation = this.notes.operation || 'Other'
    // A gateway failure is counted as a failure even if the status 200 had already been sent.
    const status = reply.isEnded || (error && error.status >= 500) ? (error?.status ?? reply.status) : CUT_OFF
    const tookMs = env.clock.monotonic() - this.#startMs
    counters.ended({ operation, status, tookMs, receivedBytes, sentBytes })
    const { method, url, rawHeaders } = head
    requests?.add({
      id: reply.id,
      method,
      url,
      rawHeaders,
      address: connection.peer.address,
      notes: this.notes,
      status,
      receivedBytes,
      tookMs,
    })
    usage?.log.add(usage, status < 400, sentBytes, receivedBytes)
    usage?.meter?.(sentBytes, receivedBytes)
    // The query and the headers are omitted, because they contain signatures and keys.
    this.#span?.describe(operation, {
      'http.request.method': head.method,
      'http.response.status_code': status,
      'http.request.body.size': receivedBytes,
      'http.response.body.size': sentBytes,
      'aws.request_id': reply.id,
      'aws.s3.bucket': bucket,
      'aws.s3.key': key,
      's3.error_code': error?.code,
    })
    this.#span?.end(status >= 500 ? (error?.code ?? String(status)) : undefined)
  }
}
