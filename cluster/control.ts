// The control server, through which tests in other processes control a shared cluster. A POST to SEPIOLA_CONTROL/NAME calls that method of
// Cluster, with an optional JSON array of arguments as its body. The server listens on loopback, and its URL contains a secret.

import { randomBytes, timingSafeEqual } from 'node:crypto'
import { once } from 'node:events'
import type { IncomingMessage } from 'node:http'
import type { AddressInfo } from 'node:net'
import { jsonOrUndefined, logFailure, processLog, SepiolaError } from '../src/base/mod.ts'
import { admitClient } from '../src/env/node/descriptors.ts'
import type { Cluster } from './cluster.ts'

export const CONTROL_VARIABLE = 'SEPIOLA_CONTROL'
export const CONTROLLED = ['reset', 'kill', 'start', 'pause', 'resume', 'partition', 'heal', 'inject', 'waitForClean', 'status'] as const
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

async function call(cluster: Cluster, name: string, request: IncomingMessage): Promise<unknown> {
  const method = CONTROLLED.find((one) => one === name)
  if (request.method !== 'POST' || (!method && name !== 'advance'))
    throw new SepiolaError('EINVAL', `invalid request: expected a POST to one of ${[...CONTROLLED, 'advance'].join(', ')}`)
  const args = await argumentsOf(request)
  return method ? Reflect.apply(cluster[method], cluster, args) : cluster.clock.advance(args[0] as number)
}

/** Starts the control server of a cluster. The server does not keep the program alive. */
export async function serveControl(cluster: Cluster): Promise<Control> {
  const secret = Buffer.from(`/${randomBytes(16).toString('hex')}`)
  const { createServer } = process.getBuiltinModule('node:http')
  const server = createServer({ keepAliveTimeout: 75_000 }, async (request, response) => {
    const answer = (status: number, body: unknown): void =>
      void response.writeHead(status, { 'content-type': 'application/json' }).end(`${JSON.stringify(body ?? null)}\n`)
    const path = Buffer.from(request.url ?? '')
    if (path.length < secret.length || !timingSafeEqual(path.subarray(0, secret.length), secret))
      return answer(403, { code: 'EACCES', message: `access denied: use the URL in ${CONTROL_VARIABLE}` })
    try {
      answer(200, await call(cluster, path.subarray(secret.length + 1).toString(), request))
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
