// An HTTP client for JSON documents, used for identity providers and Vault.
import type { IncomingMessage } from 'node:http'
import { jsonOrUndefined } from '../../../base/mod.ts'
import type { Routes } from '../../../env/node/http/routes.ts'
import { type Exchange, exchange, lazyRoutes } from './exchange.ts'

export const TIMEOUT_MS = 5000
const BYTES_MAX = 256 << 10

const sharedRoutes = lazyRoutes()

async function readBody(url: string, response: IncomingMessage): Promise<Buffer<ArrayBuffer>> {
  const chunks: Uint8Array[] = []
  let size = 0
  try {
    for await (const chunk of response) {
      size += chunk.byteLength
      if (size > BYTES_MAX) break
      chunks.push(chunk)
    }
  } catch (cause) {
    throw new Error(`the response from ${url} was cut off`, { cause })
  }
  if (size > BYTES_MAX) throw new Error(`the response from ${url} is larger than ${BYTES_MAX} bytes`)
  return Buffer.concat(chunks)
}

type Sent = Partial<Exchange>

function send(url: string, sent: Sent, routes: Routes): Promise<{ response: IncomingMessage; body: Buffer<ArrayBuffer> }> {
  const address = new URL(url)
  if (address.protocol !== 'http:' && address.protocol !== 'https:') throw new Error(`${url} is not an HTTP or HTTPS URL`)
  const request = { timeoutMs: TIMEOUT_MS, ...sent, headers: { accept: 'application/json', ...sent.headers } }
  return exchange(routes.to(address.origin), address, request, async (response) => ({ response, body: await readBody(url, response) }))
}

/**
 * `json` is undefined for an error response that is not JSON.
 * @throws ConnectionError, or Error on a timeout, an oversized response or invalid JSON.
 */
export async function requestJson(url: string, sent: Sent = {}, routes = sharedRoutes()): Promise<{ status: number; json: unknown }> {
  const { response, body } = await send(url, sent, routes)
  const status = response.statusCode ?? 0
  if (status >= 300 && !response.headers['content-type']?.includes('json')) return { status, json: undefined }
  const json = jsonOrUndefined(body.toString())
  // The parser's message quotes the body, which an anonymous caller must not see.
  if (json === undefined) throw new Error(`the response from ${url} is not JSON`)
  return { status, json }
}

/** @throws Error as `requestJson` does, and for any status other than 200. */
export async function fetchJson(url: string, routes?: Routes): Promise<unknown> {
  const { status, json } = await requestJson(url, {}, routes)
  if (status !== 200)
    throw new Error(`${url} returned status ${status}${status >= 300 && status < 400 ? ', and redirects are not followed' : ''}`)
  return json
}

/** Replaces `fetch` in a library, with the proxies and limits of `requestJson`. Redirects are not followed. */
export async function boundedFetch(url: string, init: RequestInit, timeoutMs = TIMEOUT_MS): Promise<Response> {
  const given = new Request(url, init)
  const body = given.body ? new Uint8Array(await given.arrayBuffer()) : undefined
  const sent = { method: given.method, headers: Object.fromEntries(given.headers), body, timeoutMs }
  const { response, body: received } = await send(url, { ...sent, signal: init.signal ?? undefined }, sharedRoutes())
  const headers = Object.entries(response.headersDistinct).flatMap(([name, values = []]) =>
    values.map((value): [string, string] => [name, value]),
  )
  return new Response(received.byteLength > 0 ? received : null, { status: response.statusCode ?? 0, headers })
}
