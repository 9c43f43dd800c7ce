// Reads a JSON document over HTTP: what a provider of web identities says of itself, and what Vault answers.
export const TIMEOUT_MS = 5000
const BYTES_MAX = 256 << 10

async function readText(url: string, body: AsyncIterable<Uint8Array> | null): Promise<string> {
  const chunks: Uint8Array[] = []
  let size = 0
  for await (const chunk of body ?? []) {
    size += chunk.byteLength
    if (size > BYTES_MAX) throw new Error(`${url} answers with more than ${BYTES_MAX} bytes`)
    chunks.push(chunk)
  }
  return Buffer.concat(chunks).toString()
}
/** @throws Error unless the body is JSON of a sane size. */
export const readJson = async (url: string, body: AsyncIterable<Uint8Array>): Promise<unknown> => JSON.parse(await readText(url, body))

/** `json` is undefined for an error that is told in other words. @throws Error when it does not answer in time, or with JSON of a sane size. */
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
  return { status: response.status, json: isJson ? JSON.parse(text) : undefined }
}

/** @throws Error as `requestJson`, and for any answer but 200. */
export async function fetchJson(url: string): Promise<unknown> {
  const { status, json } = await requestJson(url)
  if (status !== 200) throw new Error(`${url} answers ${status}`)
  return json
}
