// An S3 server that answers wrongly, as a Transport around a real server or as an HTTP proxy in front of it, and a sweep that gives each
// wrong answer to each request of an action in turn.
import { once } from 'node:events'
import { createServer, request as httpRequest, type IncomingMessage, type ServerResponse } from 'node:http'
import type { AddressInfo } from 'node:net'
import { type HeaderValues, type OpenResponse, S3Outage, type Transport } from '../../src/s3/client/mod.ts'

/** A whole response. If `isCut` is set, the connection breaks after `body`. */
interface Reply {
  readonly status: number
  readonly headers: HeaderValues
  readonly body: Buffer
  readonly isCut?: boolean
}
export interface SeenRequest {
  readonly method: string
  /** The encoded path and query. */
  readonly target: string
}
interface Kind {
  /** Whether the answer can be given to this request. Default: always. */
  readonly fits?: (request: SeenRequest) => boolean
  /** @param forward lets the request take effect. @returns 'reset' to break the connection without a response. */
  readonly give: (forward: () => Promise<Reply>) => Promise<Reply | 'reset'>
}

export const errorDocument = (code: string, more = ''): string => `<Error><Code>${code}</Code><Message>${code}</Message>${more}</Error>`

const replyOf = (status: number, text: string, headers: HeaderValues = {}): Reply => ({
  status,
  headers: { ...headers, 'content-length': String(Buffer.byteLength(text)) },
  body: Buffer.from(text),
})
const fixed = (...given: Parameters<typeof replyOf>): Kind => ({ give: async () => replyOf(...given) })
/** A web server gives its static pages an ETag. */
const webPage = (status: number): Kind =>
  fixed(status, '<!DOCTYPE html><html><body><h1>Maintenance</h1></body></html>', { 'content-type': 'text/html', etag: '"5f3c1a2b-3d"' })

const isListing = ({ method, target }: SeenRequest): boolean => method === 'GET' && /[?&](?:list-type|versions)=/.test(target)
const ENTRY_START = /(?=<(?:Contents|Version|DeleteMarker)>)/
const ENTRY_END = /(?<=<\/(?:Contents|Version|DeleteMarker)>)/
const textOf = (xml: string, name: string): string => xml.split(`<${name}>`)[1]?.split(`</${name}>`)[0] ?? ''
function without(xml: string, ...names: string[]): string {
  return names.reduce((rest, name) => rest.replace(`<${name}>${textOf(rest, name)}</${name}>`, ''), xml)
}

/** Rewrites a listing. `edit` receives its entries and the rest of its text, and returns both. */
const listing = (edit: (entries: string[], frame: string) => [entries: string[], frame: string]): Kind => ({
  fits: isListing,
  async give(forward) {
    const reply = await forward()
    const [start = '', ...pieces] = reply.body.toString().split(ENTRY_START)
    if (reply.status !== 200 || pieces.length === 0) return reply
    const parts = pieces.map((piece) => piece.split(ENTRY_END))
    const [entries, frame] = edit(
      parts.map(([entry = '']) => entry),
      start + parts.map(([, rest = '']) => rest).join(''),
    )
    const end = frame.lastIndexOf('</')
    return replyOf(200, frame.slice(0, end) + entries.join('') + frame.slice(end), reply.headers)
  },
})

/** Ends a page after `count` entries, and says that it is truncated. The client can continue it only with markers. */
function truncated(entries: string[], frame: string, count: number): [string[], string] {
  const kept = entries.slice(0, count)
  const last = kept.at(-1)
  const [key, id] = [textOf(last ?? '', 'Key'), textOf(last ?? '', 'VersionId')]
  const markers = id && `<NextKeyMarker>${key}</NextKeyMarker><NextVersionIdMarker>${id}</NextVersionIdMarker>`
  const bare = without(frame, 'KeyCount', 'NextContinuationToken', 'NextMarker', 'NextKeyMarker', 'NextVersionIdMarker')
  return [kept, bare.replace(/<IsTruncated>\w+<\/IsTruncated>/, () => `<IsTruncated>true</IsTruncated>${markers}`)]
}

const KINDS = {
  'bare 404': fixed(404, '404 page not found\n', { 'content-type': 'text/plain' }),
  'empty 404': fixed(404, ''),
  'HTML 200': webPage(200),
  'HTML 403': webPage(403),
  'HTML 502': webPage(502),
  'expired token': fixed(400, errorDocument('ExpiredToken'), { 'content-type': 'application/xml', 'x-amz-request-id': '1' }),
  redirect: fixed(302, '', { location: '/login' }),
  'empty 200': fixed(200, ''),
  'cut body': {
    fits: ({ method }) => method === 'GET' || method === 'POST',
    async give(forward) {
      const reply = await forward()
      return { ...reply, body: reply.body.subarray(0, reply.body.length >> 1), isCut: reply.body.length > 0 }
    },
  },
  /** This answer is legal, so the action must succeed. */
  'short page': listing((entries, frame) => truncated(entries, frame, Math.ceil(entries.length / 2))),
  'empty page': listing((entries, frame) => truncated(entries, frame, 0)),
  /** The page is valid but lacks entries. No client can notice that from the listing alone. */
  'lost entries': listing((entries, frame) => [entries.slice(Math.ceil(entries.length / 2)), without(frame, 'KeyCount')]),
  'reset before': { give: async () => 'reset' },
  'reset after': { give: (forward) => forward().then(() => 'reset') },
  /** The answer is valid, but nothing is stored. The ETag is no MD5, as with SSE-KMS. */
  'lost write': { fits: ({ method }) => method === 'PUT', ...fixed(200, '', { etag: '"encrypted"', 'x-amz-request-id': '1' }) },
} satisfies Record<string, Kind>

export type WrongAnswer = keyof typeof KINDS
/** Omits the lost write, which only a client that reads its writes back can notice. */
export const WRONG_ANSWERS: readonly WrongAnswer[] = (Object.keys(KINDS) as WrongAnswer[]).filter((kind) => kind !== 'lost write')
const fits = (kind: WrongAnswer, request: SeenRequest): boolean => (KINDS[kind] as Kind).fits?.(request) ?? true

export interface Fault {
  readonly kind: WrongAnswer
  /** The index of the request that receives the answer, from 0. */
  readonly at: number
  /** Whether all later requests receive it too. */
  readonly lasts?: boolean
}

function opened({ status, headers, body, isCut }: Reply): OpenResponse {
  async function* chunks(): AsyncGenerator<Uint8Array> {
    if (body.length > 0) yield body
    if (isCut) throw new S3Outage('the connection broke within the response')
  }
  return { status, headers, body: chunks(), discard() {} }
}

/** Returns a response for a Transport. */
export const answer = (status: number, text = '', headers: HeaderValues = {}): OpenResponse => opened(replyOf(status, text, headers))

/** Counts the requests that pass through its transports and proxies, and spoils the requests that the current fault names. */
export class WrongAnswers {
  /** The requests since the last call of `set`. */
  requests: SeenRequest[] = []
  /** How many of them were answered wrongly. */
  hits = 0
  #fault: Fault | undefined

  /** Starts to count from 0. Without a fault, all answers are right. */
  set(fault?: Fault): void {
    this.#fault = fault
    this.requests = []
    this.hits = 0
  }

  async #reply(request: SeenRequest, forward: () => Promise<Reply>): Promise<Reply | 'reset'> {
    const index = this.requests.push(request) - 1
    const fault = this.#fault
    if (!fault || (fault.lasts ? index < fault.at : index !== fault.at) || !fits(fault.kind, request)) return forward()
    this.hits++
    const reply = await KINDS[fault.kind].give(forward)
    return reply !== 'reset' && request.method === 'HEAD' ? { ...reply, body: Buffer.alloc(0) } : reply
  }

  /** It holds each response in memory, and uses no timers, so it also runs in a simulation. */
  transport(inner: Transport): Transport {
    return {
      close: () => inner.close(),
      exchange: async (request) => {
        const reply = await this.#reply({ method: request.method, target: request.target }, async () => {
          const { status, headers, body } = await inner.exchange(request)
          return { status, headers, body: Buffer.concat(await Array.fromAsync(body)) }
        })
        if (reply === 'reset') throw new S3Outage('the connection was reset')
        return opened(reply)
      },
    }
  }

  /** Listens on a free loopback port, and forwards to an HTTP server. The Host header is kept, so signatures stay valid. */
  async proxy(upstream: string): Promise<{ url: string; close(): Promise<void> }> {
    const serve = async (incoming: IncomingMessage, response: ServerResponse): Promise<void> => {
      const { method = '', url: target = '', headers } = incoming
      const content = Buffer.concat(await Array.fromAsync(incoming))
      const reply = await this.#reply({ method, target }, async () => {
        const outgoing = httpRequest(upstream, { method, path: target, headers }).end(content)
        const [received] = (await once(outgoing, 'response')) as [IncomingMessage]
        const { 'transfer-encoding': _, connection: __, ...kept } = received.headers
        return { status: received.statusCode ?? 0, headers: kept as HeaderValues, body: Buffer.concat(await Array.fromAsync(received)) }
      })
      if (reply === 'reset') return void response.socket?.resetAndDestroy()
      response.writeHead(reply.status, reply.headers)
      if (reply.isCut) response.write(reply.body, () => response.destroy())
      else response.end(reply.body)
    }
    const server = createServer((incoming, response) => void serve(incoming, response).catch(() => response.destroy()))
    await once(server.listen(0, '127.0.0.1'), 'listening')
    const close = async (): Promise<void> => {
      const closed = once(server.close(), 'close')
      server.closeAllConnections()
      await closed
    }
    return { url: `http://127.0.0.1:${(server.address() as AddressInfo).port}`, close }
  }
}

export type Outcome<T> = { readonly value: T; readonly error?: undefined } | { readonly error: Error; readonly value?: undefined }

export interface Sweep<State, Result> {
  /** Builds the same starting point for each run. All answers are right meanwhile. */
  prepare(): State | Promise<State>
  act(state: State): Promise<Result>
  /** Throws if the outcome or the state is wrong. All answers are right meanwhile. `fault` is undefined for the first run. */
  check(state: State, outcome: Outcome<Result>, fault: Fault | undefined): void | Promise<void>
  /** Default: WRONG_ANSWERS. */
  readonly kinds?: readonly WrongAnswer[]
  /** Selects the faults to try. Default: all, both for a single request and lasting. */
  readonly only?: (fault: Fault, request: SeenRequest) => boolean
}

/**
 * Runs an action once with right answers, and then once for each of its requests and each wrong answer.
 * @returns the number of runs that received a wrong answer, and a line for each run whose check failed.
 */
export async function sweep<State, Result>(wrong: WrongAnswers, plan: Sweep<State, Result>): Promise<{ runs: number; failures: string[] }> {
  const result = { runs: 0, failures: [] as string[] }
  async function run(fault?: Fault): Promise<SeenRequest[]> {
    wrong.set()
    const state = await plan.prepare()
    wrong.set(fault)
    const outcome: Outcome<Result> = await plan.act(state).then(
      (value) => ({ value }),
      (error: Error) => ({ error }),
    )
    const { requests, hits } = wrong
    wrong.set()
    if (!fault && outcome.error) throw outcome.error
    if (hits > 0) result.runs++
    try {
      await plan.check(state, outcome, fault)
    } catch (error) {
      if (!fault) throw error
      const { method, target } = requests[fault.at] ?? {}
      result.failures.push(`${fault.kind} ${fault.lasts ? 'from' : 'at'} ${fault.at} (${method} ${target}): ${(error as Error).message}`)
    }
    return requests
  }
  for (const [at, request] of (await run()).entries()) {
    const kinds = (plan.kinds ?? WRONG_ANSWERS).filter((kind) => fits(kind, request))
    const faults = kinds.flatMap((kind) => [false, true].map((lasts) => ({ kind, at, lasts })))
    for (const fault of faults) if (plan.only?.(fault, request) ?? true) await run(fault)
  }
  return result
}
