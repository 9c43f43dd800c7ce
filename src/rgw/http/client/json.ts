// An HTTP client for JSON documents, used for identity providers and Vault.
import { jsonOrUndefined } from '../../../base/mod.ts'
export const TIMEOUT_MS = 5000
const BYTES_MAX = 256 << 10

async function readText(url: string, body: AsyncIterable<Uint8Array> | null): Promise<string> {
  const chunks: Uint8Array[] = []
  let size = 0
  for await (const chunk of body ?? []) {
    size += chunk.byteLength
    if (size > BYTES_MAX) throw new Error(`the response from ${url} is larger than ${BYTES_MAX} bytes`)
    chunks.push(chunk)
  }
  return Buffer.concat(chunks).toString()
}
/** The parser's message quotes the body, which an anonymous caller must not see. */
function parse(url: string, text: string): unknown {
  const value = jsonOrUndefined(text)
  if (value === undefined) throw new Error(`the response from ${url} is not JSON`)
  return value
}
/** @throws Error if the body is too large or is not JSON. */
export const readJson = async (url: string, body: AsyncIterable<Uint8Array>): Promise<unknown> => parse(url, await readText(url, body))

/** `json` is undefined for an error response that is not JSON. @throws Error on a timeout, an oversized response or invalid JSON. */
export async function requestJson(
  url: string,
  { headers, ...sent }: { method?: string; headers?: Record<string, string>; body?: string } = {},
): Promise<{ status: number; json: unknown }> {
  const response = await fetch(url, {
    ...sent,
    redirect: 'error',
    signal: AbortSignal.timeout(TIMEOUT_MS),
    headers: { accept: 'application/json', ...headers },
  })
  const text = await readText(url, response.body)
  const isJson = response.ok || response.headers.get('content-type')?.includes('json')
  return { status: response.status, json: isJson ? parse(url, text) : undefined }
}

/** @throws Error as `requestJson` does, and for any status other than 200. */
export async function fetchJson(url: string): Promise<unknown> {
  const { status, json } = await requestJson(url)
  if (status !== 200) throw new Error(`${url} returned status ${status}`)
  return json
}
