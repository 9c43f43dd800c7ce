// An S3 client whose retries do not wait, a server that answers from a function, and servers on loopback.
import { once } from 'node:events'
import type { AddressInfo, Server, Socket } from 'node:net'
import type { Env } from '../../../../src/env/mod.ts'
import { createNodeEnv } from '../../../../src/env/node/mod.ts'
import { type OpenResponse, S3Client, type S3Endpoint, type SignedRequest, type Transport } from '../../../../src/s3/client/mod.ts'

const real = createNodeEnv()
const after = (_ms: number, act: () => void) => {
  queueMicrotask(act)
  return { cancel() {} }
}
export const env: Env = { ...real, timers: Object.assign(Object.create(real.timers), { after }) }
export const ENDPOINT = { url: 'http://server', accessKey: 'KEY', secretKey: 'secret' }
/** The headers of a right response about an object. */
export const OBJECT = { 'x-amz-request-id': '1', etag: '"1"' }

export const clientOver = (transport: Transport, endpoint: Partial<S3Endpoint> = {}): S3Client =>
  new S3Client(env, { ...ENDPOINT, ...endpoint }, { transport, attempts: 3 })

export function scripted(respond: (request: SignedRequest) => OpenResponse, endpoint: Partial<S3Endpoint> = {}) {
  const sent: SignedRequest[] = []
  const exchange = async (request: SignedRequest): Promise<OpenResponse> => {
    sent.push(request)
    return respond(request)
  }
  return { client: clientOver({ exchange, close() {} }, endpoint), sent }
}

/** Starts a server on a free loopback port. */
export async function listen(server: Server): Promise<{ port: number; host: string } & AsyncDisposable> {
  const sockets: Socket[] = []
  server.on('connection', (socket) => sockets.push(socket))
  await once(server.listen(0, '127.0.0.1'), 'listening')
  const { port } = server.address() as AddressInfo
  async function stop(): Promise<void> {
    for (const socket of sockets) socket.destroy()
    await once(server.close(), 'close')
  }
  return { port, host: `127.0.0.1:${port}`, [Symbol.asyncDispose]: stop }
}
