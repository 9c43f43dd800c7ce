// Counts and traces one request, from its head until its answer has been handed to the socket.
import type { IncomingMessage, ServerResponse } from 'node:http'
import type { Env } from '../../env/mod.ts'
import type { Tracer } from '../../trace/mod.ts'
import type { RgwCounters } from '../counters.ts'
import type { RequestNotes } from '../request.ts'

/** Nginx's status for an answer that never went out whole. */
const CUT_OFF = 499

export interface Observers {
  readonly env: Pick<Env, 'clock'>
  readonly counters: RgwCounters
  readonly tracer?: Tracer | undefined
}

export async function observe(
  { env, counters, tracer }: Observers,
  request: IncomingMessage,
  response: ServerResponse,
  serve: (notes: RequestNotes) => Promise<void>,
): Promise<void> {
  const startMs = env.clock.monotonic()
  const notes: RequestNotes = { operation: '', bucket: '', key: '', error: undefined, receivedBytes: 0, sentBytes: 0 }
  const span = tracer?.isOn ? tracer.begin('server', String(request.headers['traceparent'] ?? '')) : undefined
  counters.begun()
  try {
    await (tracer && span ? tracer.serve(span, () => serve(notes)) : serve(notes))
  } finally {
    const { error, receivedBytes, sentBytes } = notes
    const operation = notes.operation || 'Other'
    // A failure of the gateway counts as one even where a 200 had gone out before it.
    const status = response.writableEnded || (error && error.status >= 500) ? (error?.status ?? response.statusCode) : CUT_OFF
    counters.ended({ operation, status, tookMs: env.clock.monotonic() - startMs, receivedBytes, sentBytes })
    // Neither the query nor a header: they hold signatures and keys.
    span?.describe(operation, {
      'http.request.method': request.method,
      'http.response.status_code': status,
      'http.request.body.size': receivedBytes,
      'http.response.body.size': sentBytes,
      'aws.request_id': String(response.getHeader('x-amz-request-id')),
      'aws.s3.bucket': notes.bucket,
      'aws.s3.key': notes.key,
      's3.error_code': error?.code,
    })
    span?.end(status >= 500 ? (error?.code ?? String(status)) : undefined)
  }
}
