// An HTTP client for JSON documents, used for identity providers and Vault.
import type { IncomingMessage } from 'node:http'
import { jsonOrUndefined } from '../../../base/mod.ts'
import type { Routes } from '../../../env/node/http/routes.ts'
import { type Exchange, exchange, lazyRoutes } from './exchange.ts'

export const TIMEOUT_MS = 5000
const BYTES_MAX = 256 << 10

const sharedRoutes = lazyRoutes()

async function readBody(url: string, response: IncomingMessage): Promise<Buffer> {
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

/** Redirects are not followed. @throws ConnectionError, or Error on a timeout or an oversized response. */
export async function requestText(
  url: string,
  sent: Sent,
  routes = sharedRoutes(),
): Promise<{ status: number; type: string; text: string }> {
  const address = new URL(url)
  if (address.protocol !== 'http:' && address.protocol !== 'https:') throw new Error(`${url} is not an HTTP or HTTPS URL`)
  const request = { timeoutMs: TIMEOUT_MS, ...sent, headers: { accept: 'application/json', ...sent.headers } }
  return exchange(routes.to(address.origin), address, request, async (response) => ({
    status: response.statusCode ?? 0,
    type: response.headers['content-type'] ?? '',
    text: String(await readBody(url, response)),
  }))
}

/**
 * `json` is undefined for an error response that is not JSON.
 * @throws ConnectionError, or Error on a timeout, an oversized response or invalid JSON.
 */
export async function requestJson(url: string, sent: Sent = {}, routes = sharedRoutes()): Promise<{ status: number; json: unknown }> {
  const { status, type, text } = await requestText(url, sent, routes)
  if (status >= 300 && !type.includes('json')) return { status, json: undefined }
  const json = jsonOrUndefined(text)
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
