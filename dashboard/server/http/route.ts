// Route: a handler of the dashboard's API, with helpers to parse requests and report errors.

import type { IncomingMessage, ServerResponse } from 'node:http'
import type { Client } from '../../../src/rgw/http/proxies.ts'
import type { ErrorResponse } from '../../contract/session.ts'

/** The access key with which an S3 user has signed in. */
export interface UserKey {
  readonly accessKeyId: string
  readonly secretAccessKey: string
  /** Set for the temporary credentials of a single sign-on. */
  readonly session?: { readonly token: string; readonly expiresMs: number } | undefined
}

/** The names under which the request log shows a session. */
export interface Sender {
  readonly user: string
  readonly accessKey?: string | undefined
}

export interface Call {
  readonly request: IncomingMessage
  readonly response: ServerResponse
  /** The browser's end of the connection, as a trusted proxy reports it if there is one. */
  readonly client: Client
  readonly query: URLSearchParams
  /** Aborts when the response closes: the browser has disconnected, the session has ended, or the server is stopping. */
  readonly signal: AbortSignal
  /** Set for the session of an S3 user. The route must act with this key, and never as the administrator. */
  readonly userKey?: UserKey | undefined
  /** Set for the session of an S3 user. It names the user's share of a common limit (shares.ts). */
  readonly party?: string | undefined
  readonly sender?: Sender | undefined
}

/** The result is sent as JSON, unless the route has started the response itself. Only a read-only route may use GET. */
export type Route = (call: Call) => unknown
/** Routes keyed by method and the path after `api/PART/`: 'GET list'. */
export type Routes = Readonly<Record<string, Route>>

export class HttpError extends Error {
  override readonly name = 'HttpError'
  readonly status: number
  constructor(status: number, message: string) {
    super(message)
    this.status = status
  }
}

export const hasStatus = (status: number) => (error: unknown) => error instanceof HttpError && error.status === status

/** Returns the client's IP address. */
export const addressOf = ({ client }: Pick<Call, 'client'>): string => client.address ?? 'unknown'

/** @throws HttpError 400. */
export function required({ query }: Call, name: string): string {
  const value = query.get(name)
  if (value === null) throw new HttpError(400, `the parameter '${name}' is missing`)
  return value
}

const JSON_BYTES_MAX = 1 << 20

/** Parses the body as a JSON object. The caller must validate each field. @throws HttpError 400, 413. */
export async function jsonBody({ request }: Call, bytesMax = JSON_BYTES_MAX): Promise<Readonly<Record<string, unknown>>> {
  const chunks: Buffer[] = []
  let size = 0
  for await (const chunk of request.iterator({ destroyOnReturn: false }) as AsyncIterable<Buffer>) {
    size += chunk.byteLength
    if (size > bytesMax) throw new HttpError(413, `the request body is larger than ${bytesMax} bytes`)
    chunks.push(chunk)
  }
  let body: unknown
  try {
    body = JSON.parse(Buffer.concat(chunks).toString())
  } catch (error) {
    throw new HttpError(400, `the request body is not valid JSON: ${(error as Error).message}`)
  }
  if (typeof body !== 'object' || body === null) throw new HttpError(400, 'the request body must be a JSON object')
  return body as Record<string, unknown>
}

export function sendJson(response: ServerResponse, status: number, value: unknown): void {
  response.writeHead(status, { 'content-type': 'application/json; charset=utf-8' }).end(JSON.stringify(value ?? null))
}

const statusOfCode: Readonly<Record<string, number>> = {
  EINVAL: 400,
  ENAMETOOLONG: 400,
  EISDIR: 400,
  ENOTDIR: 400,
  EPERM: 403,
  EACCES: 403,
  EROFS: 403,
  ENOENT: 404,
  EEXIST: 409,
  EBUSY: 409,
  ENOTEMPTY: 409,
  EFBIG: 413,
  ESHUTDOWN: 503,
  ETIMEDOUT: 504,
  ENOSPC: 507,
  EDQUOT: 507,
}

export function refusalOf(error: unknown): { readonly status: number; readonly refusal: ErrorResponse } {
  if (!(error instanceof Error)) return { status: 500, refusal: { error: String(error) } }
  if (error instanceof HttpError) return { status: error.status, refusal: { error: error.message } }
  if (error.name === 'UsageError') return { status: 400, refusal: { error: error.message } }
  const code = 'code' in error && typeof error.code === 'string' ? error.code : undefined
  return { status: statusOfCode[code ?? ''] ?? 500, refusal: { error: error.message, code } }
}
