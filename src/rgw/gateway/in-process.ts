// In-process requests: calls the gateway without HTTP, with buffered request and response bodies. Simulations use it, because they have no
// sockets.
import { isBytes, isInterruption, logUnless, processLog } from '../../base/mod.ts'
import type { Env } from '../../env/mod.ts'
import { headerValue, isHeaderName } from '../common/header-text.ts'
import { newNotes, noteFailure } from '../http/notes.ts'
import { newRequestId, type WireRequest } from '../http/request.ts'
import type { S3Response } from '../http/response.ts'
import { errorResponse } from '../http/server/handler.ts'
import type { Front } from './front.ts'

/** The body is passed to the gateway in pieces of this size, as a socket would deliver it. */
const PIECE_BYTES = 64 << 10

export interface InProcessRequest extends Pick<WireRequest, 'method' | 'url' | 'signal' | 'signersNowMs'> {
  /** The headers, with lower-case names. */
  readonly headers: Readonly<Record<string, string>>
  readonly body: Uint8Array
}
export interface InProcessResponse {
  readonly status: number
  readonly headers: Readonly<Record<string, string>>
  readonly body: Uint8Array
  /** Set if the connection would have closed: before the response ('whole'), or after the partial `body` ('half'). */
  readonly cut?: 'whole' | 'half' | undefined
}

export async function serveInProcess(
  { handler: gateway, memory: budget, requests }: Pick<Front, 'handler' | 'memory' | 'requests'>,
  { clock, random }: Pick<Env, 'clock' | 'random'>,
  request: InProcessRequest,
): Promise<InProcessResponse> {
  using memory = budget.open()
  const startMs = clock.monotonic()
  const id = newRequestId(random)
  const headers: Record<string, string> = { 'x-amz-request-id': id, 'x-amz-id-2': id, server: 'Sepiola' }
  const addHeaders = (more: S3Response['headers'] = {}): void => {
    for (const [name, value] of Object.entries(more))
      if (value !== undefined && isHeaderName(name)) headers[name.toLowerCase()] = headerValue(value)
  }
  let at = 0
  const next = async (): Promise<Uint8Array | undefined> => {
    if (at >= request.body.length) return undefined
    at += PIECE_BYTES
    return request.body.subarray(at - PIECE_BYTES, at)
  }
  const wire: WireRequest = {
    ...request,
    id,
    rawHeaders: Object.entries(request.headers).flat(),
    body: { next, memory },
    memory,
    addHeaders,
    isBuffered: true,
    peer: { address: '127.0.0.1', secure: false },
    notes: newNotes(),
  }
  let answer: S3Response
  try {
    answer = await (await gateway.handle(wire)).response
  } catch (error) {
    noteFailure(wire.notes, error)
    answer = errorResponse(error, wire)
  }
  const { status, length, cut } = answer
  addHeaders(answer.headers)
  if (typeof answer.body === 'string') headers['content-type'] ??= 'application/xml'
  const { body, isWhole } = await gather(answer)
  const isHead = request.method === 'HEAD'
  wire.notes.sentBytes = isHead || status >= 400 ? 0 : body.length
  requests.add({ ...wire, address: wire.peer.address, status, receivedBytes: request.body.length, tookMs: clock.monotonic() - startMs })
  if (status !== 204 && status !== 304 && (!isHead || length !== undefined)) addHeaders({ 'content-length': length ?? body.length })
  if (isHead) return { status, headers, body: body.subarray(0, 0), cut }
  return { status, headers, body: cut ? body.subarray(0, body.length >> 1) : body, cut: cut ?? (isWhole ? undefined : 'half') }
}

async function gather({ body = '' }: S3Response): Promise<{ body: Uint8Array; isWhole: boolean }> {
  if (typeof body === 'string' || isBytes(body)) return { body: Buffer.from(body), isWhole: true }
  const chunks: Uint8Array[] = []
  let isWhole = true
  try {
    for await (const chunk of body) chunks.push(chunk)
  } catch (error) {
    logUnless(error, processLog, 'cannot complete the body of a response', isInterruption)
    isWhole = false // over HTTP the status would already have been sent, and the connection would close
  }
  return { body: Buffer.concat(chunks), isWhole }
}
