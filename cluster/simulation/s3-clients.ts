// A request handler and a retry strategy for the AWS SDK, and a `fetch`. S3 clients use them instead of the network.

import { Readable } from 'node:stream'
import { isAbortSignal } from '../../src/base/mod.ts'
import type { Random } from '../../src/env/mod.ts'
import type { InProcessResponse } from '../../src/rgw/mod.ts'
import type { Driver } from './driver.ts'
import { CREDENTIALS, REGION } from './gateway.ts'
import { type S3Link, socketError } from './s3-link.ts'
import type { SdkRequest, SdkRetryToken, SimulatedS3, SimulatedS3Settings, Simulation } from './types.ts'

/** A name that never resolves, so that a client that was given only the endpoint cannot reach a real server. */
const ENDPOINT = 'http://simulation.invalid'
/** The values of the SDK's standard retry mode. */
const ATTEMPTS = 3
const BACK_OFF_MS: Readonly<Record<string, number>> = { TRANSIENT: 50, THROTTLING: 1000 }
const BACK_OFF_MS_MAX = 20_000

export function sdkSettings(link: S3Link, driver: Driver, random: Random): SimulatedS3 {
  /**
   * The SDK does not pass `maxAttempts` to a custom strategy. It is read from each request's header, and looked up by the error or
   * response.
   */
  const attemptsOf = new WeakMap<object, number>()
  const tokenOf = (retries: number): SdkRetryToken => ({ getRetryCount: () => retries, getRetryDelay: () => 0 })

  const client: SimulatedS3Settings = {
    endpoint: ENDPOINT,
    region: REGION,
    credentials: { ...CREDENTIALS },
    forcePathStyle: true,
    requestHandler: {
      async handle(request, options) {
        const signal = isAbortSignal(options?.abortSignal) ? options.abortSignal : undefined
        const headers = Object.fromEntries(Object.entries(request.headers).map(([name, value]) => [name.toLowerCase(), String(value)]))
        const attempts = Number(/max=(\d+)/.exec(headers['amz-sdk-request'] ?? '')?.[1] ?? ATTEMPTS)
        const known = <T extends object>(outcome: T): T => {
          attemptsOf.set(outcome, attempts)
          return outcome
        }
        const body = await bytesOf(request.body)
        // The SDK leaves the length of an empty body to Node's HTTP client.
        if (body.length === 0 && (request.method === 'PUT' || request.method === 'POST')) headers['content-length'] ??= '0'
        const answer = await link.send({ method: request.method, url: targetOf(request), headers, body, signal }).catch((error: Error) => {
          throw signal?.aborted ? Object.assign(new Error('Request aborted', { cause: error }), { name: 'AbortError' }) : known(error)
        })
        const stream = Readable.from(piecesOf(answer, known), { objectMode: false })
        return { response: known({ statusCode: answer.status, headers: { ...answer.headers }, body: stream }) }
      },
    },
    retryStrategy: {
      acquireInitialRetryToken: async () => tokenOf(0),
      async refreshRetryTokenForRetry(token, { errorType, error }) {
        const { $response = {} } = Object(error) as { $response?: object }
        const attempts = attemptsOf.get(Object(error)) ?? attemptsOf.get($response) ?? ATTEMPTS
        const [retries, baseMs] = [token.getRetryCount(), BACK_OFF_MS[errorType]]
        if (baseMs === undefined || retries + 1 >= attempts) throw new Error('No retry token available')
        await driver.sleep(Math.floor(random.float() * Math.min(baseMs * 2 ** retries, BACK_OFF_MS_MAX)), "the SDK's pause before a retry")
        return tokenOf(retries + 1)
      },
      recordSuccess: () => {},
    },
  }
  return { ...client, client, ...CREDENTIALS }
}

export const fetchOver =
  (link: S3Link): Simulation['fetch'] =>
  async (input, init) => {
    // Request rejects a signal from another realm, such as jsdom's.
    const request = new Request(input, init?.signal ? { ...init, signal: null } : init)
    const { origin, host, pathname, search } = new URL(request.url)
    if (origin !== ENDPOINT) throw new TypeError(`sim.fetch can only reach ${ENDPOINT}, not ${origin}`)
    const { method } = request
    const signal = init?.signal ?? request.signal
    const body = new Uint8Array(await request.arrayBuffer())
    const length = method === 'GET' || method === 'HEAD' ? {} : { 'content-length': String(body.length) }
    const headers = { ...Object.fromEntries(request.headers), host, ...length } as Record<string, string>
    const answer = await link.send({ method, url: pathname + search, headers, body, signal }).catch((cause: unknown) => {
      throw signal.aborted ? cause : new TypeError('fetch failed', { cause })
    })
    const isEmpty = method === 'HEAD' || answer.status === 204 || answer.status === 304
    const pieces = piecesOf(answer, (cause) => new TypeError('terminated', { cause }))
    return new Response(isEmpty ? null : ReadableStream.from(pieces), { status: answer.status, headers: answer.headers })
  }

async function* piecesOf({ body, cut }: InProcessResponse, asThrown: (error: Error) => Error): AsyncGenerator<Uint8Array> {
  if (body.length > 0) yield body
  if (cut) throw asThrown(socketError('ECONNRESET', 'aborted'))
}

function targetOf({ path, query = {} }: SdkRequest): string {
  const pairs = Object.entries(query).flatMap(([name, values]) =>
    [values].flat().map((value) => encodeURIComponent(name) + (value === null ? '' : `=${encodeURIComponent(value)}`)),
  )
  return pairs.length === 0 ? path : `${path}?${pairs.join('&')}`
}

/** Returns a copy of the body. Buffers may come from another realm, as under Jest. */
async function bytesOf(body: unknown): Promise<Uint8Array> {
  if (ArrayBuffer.isView(body)) return Buffer.from(new Uint8Array(body.buffer, body.byteOffset, body.byteLength))
  if (typeof body === 'string' || !body) return Buffer.from((body as string | undefined) ?? '')
  if (!(Symbol.asyncIterator in Object(body))) return bytesOf(new Uint8Array(body as ArrayBuffer))
  const pieces: Uint8Array[] = []
  for await (const piece of body as AsyncIterable<unknown>) pieces.push(await bytesOf(piece))
  return Buffer.concat(pieces)
}
