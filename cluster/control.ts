// The control server, through which tests in other processes control a shared cluster. A POST to SEPIOLA_CONTROL/NAME calls that method of
// Cluster, with an optional JSON array of arguments as its body. The server listens on loopback, and its URL contains a secret.
// `sepiola server` offers other calls in the same way.

import { randomBytes, timingSafeEqual } from 'node:crypto'
import { once } from 'node:events'
import type { IncomingMessage } from 'node:http'
import type { AddressInfo } from 'node:net'
import { type ErrorCode, jsonOrUndefined, logFailure, processLog, SepiolaError } from '../src/base/mod.ts'
import { admitClient } from '../src/env/node/descriptors.ts'
import type { Cluster } from './cluster.ts'

export const CONTROL_VARIABLE = 'SEPIOLA_CONTROL'
export const CONTROLLED = [
  'reset',
  'kill',
  'start',
  'pause',
  'resume',
  'partition',
  'cutLink',
  'healLink',
  'heal',
  'inject',
  'waitForClean',
  'waitForHealth',
  'status',
  'requests',
  'clearRequests',
] as const
const BODY_BYTES_MAX = 1 << 20

export interface Control {
  readonly url: string
  close(): void
}

async function argumentsOf(request: IncomingMessage): Promise<unknown[]> {
  const chunks: Buffer[] = []
  let bytes = 0
  for await (const chunk of request as AsyncIterable<Buffer>) {
    bytes += chunk.length
    if (bytes <= BODY_BYTES_MAX) chunks.push(chunk)
  }
  const parsed = bytes === 0 ? [] : jsonOrUndefined(Buffer.concat(chunks).toString())
  if (Array.isArray(parsed) && bytes <= BODY_BYTES_MAX) return parsed
  throw new SepiolaError('EINVAL', 'invalid request body: expected a JSON array of arguments, such as ["osd.1"], of at most 1 MiB')
}

type Calls = Readonly<Record<string, (...args: never[]) => unknown>>

async function call(calls: Calls, name: string, request: IncomingMessage): Promise<unknown> {
  if (request.method !== 'POST' || !Object.hasOwn(calls, name))
    throw new SepiolaError('EINVAL', `invalid request: expected a POST to one of ${Object.keys(calls).join(', ')}`)
  return calls[name]?.(...((await argumentsOf(request)) as never[]))
}

/** Starts the control server of a cluster. The server does not keep the program alive. */
export function serveControl(cluster: Cluster): Promise<Control> {
  const methods = CONTROLLED.map((name) => [name, (...args: unknown[]) => Reflect.apply(cluster[name], cluster, args)])
  return serveCalls({ ...Object.fromEntries(methods), advance: (ms: number) => cluster.clock.advance(ms) })
}

export async function serveCalls(calls: Calls): Promise<Control> {
  const secret = Buffer.from(`/${randomBytes(16).toString('hex')}`)
  const { createServer } = process.getBuiltinModule('node:http')
  const server = createServer({ keepAliveTimeout: 75_000 }, async (request, response) => {
    const answer = (status: number, body: unknown): void =>
      void response.writeHead(status, { 'content-type': 'application/json' }).end(`${JSON.stringify(body ?? null)}\n`)
    const path = Buffer.from(request.url ?? '')
    if (path.length < secret.length || !timingSafeEqual(path.subarray(0, secret.length), secret))
      return answer(403, { code: 'EACCES', message: `access denied: use the URL in ${CONTROL_VARIABLE}` })
    try {
      answer(200, await call(calls, path.subarray(secret.length + 1).toString(), request))
    } catch (error) {
      // Arguments of the wrong type cause a TypeError.
      const code = error instanceof SepiolaError ? error.code : 'EINVAL'
      answer(code === 'EINVAL' || code === 'ENOENT' ? 400 : 500, { code, message: (error as Error).message })
    }
  })
  server.on('connection', (socket) => admitClient(socket) && socket.unref())
  await once(server.listen(0, '127.0.0.1'), 'listening')
  // A failed accept loses that connection only.
  server.on('error', logFailure(processLog, 'cannot accept a connection')).unref()
  return {
    url: `http://127.0.0.1:${(server.address() as AddressInfo).port}${secret}`,
    close(): void {
      server.close()
      server.closeAllConnections()
    },
  }
}

/** Calls a control server. It uses node:http because fetch hangs under fake timers. */
export function callControl<T>(url: string, args: readonly unknown[], whose: string, signal?: AbortSignal): Promise<T> {
  const { request } = process.getBuiltinModule('node:http')
  const { json } = process.getBuiltinModule('node:stream/consumers')
  return new Promise((resolve, reject) => {
    request(url, { method: 'POST', agent: false, signal }, (response) => {
      const settle = (body: unknown): void => {
        const { code, message } = (body ?? {}) as { code: ErrorCode; message: string }
        if (response.statusCode === 200) resolve((body ?? undefined) as T)
        else reject(new SepiolaError(code, message))
      }
      json(response).then(settle, reject)
    })
      .on('error', (cause) =>
        reject(signal?.aborted ? signal.reason : new SepiolaError('ESHUTDOWN', `cannot reach ${whose}: ${cause.message}`, { cause })),
      )
      .end(JSON.stringify(args.slice(0, args.findLastIndex((one) => one !== undefined) + 1)))
  })
}
