// Reads a JSON document over HTTP: what a provider of web identities says of itself, and what Vault answers.
const TIMEOUT_MS = 5000
const BYTES_MAX = 256 << 10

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
  const chunks: Uint8Array[] = []
  let size = 0
  for await (const chunk of response.body ?? []) {
    size += chunk.byteLength
    if (size > BYTES_MAX) throw new Error(`${url} answers with more than ${BYTES_MAX} bytes`)
    chunks.push(chunk)
  }
  const isJson = response.ok || response.headers.get('content-type')?.includes('json')
  return { status: response.status, json: isJson ? JSON.parse(Buffer.concat(chunks).toString()) : undefined }
}

/** @throws Error as `requestJson`, and for any answer but 200. */
export async function fetchJson(url: string): Promise<unknown> {
  const { status, json } = await requestJson(url)
  if (status !== 200) throw new Error(`${url} answers ${status}`)
  return json
}
