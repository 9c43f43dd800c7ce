// The dashboard's port. With a certificate it serves both HTTPS and HTTP, so that proxies and metrics scrapers that use HTTP keep working.
import { once } from 'node:events'
import { createServer, type RequestListener } from 'node:http'
import { createServer as createHttpsServer } from 'node:https'
import { type AddressInfo, createServer as createTcpServer, type Server, type Socket } from 'node:net'
import { logFailure, processLog, SepiolaError } from '../../../src/base/mod.ts'
import { type KeyPair, withRenewal } from '../../../src/env/node/certificate-renewal.ts'
import { admitClient } from '../../../src/env/node/descriptors.ts'
import { listenFailure } from '../../../src/env/node/ports.ts'

/** The idle timeout of a connection. An upload has no overall time limit. */
const SILENT_MS = 600_000
/** A query can hold two names of 4 KiB, and percent-encoding triples their size. */
const LIMITS = { requestTimeout: 0, headersTimeout: 60_000, maxHeaderSize: 64 << 10 }
const TLS_HANDSHAKE = 0x16

export interface Listener {
  readonly address: AddressInfo
  close(): void
}

/** Returns a server that passes each connection to the server for its protocol. */
function byProtocol(plain: Server, secure: Server): Server {
  const server = createTcpServer({ noDelay: true }, (socket) => {
    const drop = (): void => void socket.destroy()
    socket.on('error', drop).setTimeout(LIMITS.headersTimeout, drop)
    socket.once('data', (first: Buffer) => {
      socket.setTimeout(0, drop).pause().unshift(first)
      if (first[0] === TLS_HANDSHAKE) secure.emit('connection', socket)
      else plain.emit('connection', socket.resume())
    })
  })
  // Node enforces `headersTimeout` between these two events.
  for (const inner of [plain, secure]) server.once('listening', () => inner.emit('listening')).once('close', () => inner.close())
  return server
}

/** @throws SepiolaError EBUSY, EINVAL. */
export async function listen(host: string, port: number, serve: RequestListener, certificate?: () => KeyPair): Promise<Listener> {
  const plain = createServer(LIMITS, serve).setTimeout(SILENT_MS)
  const server = certificate
    ? byProtocol(
        plain,
        withRenewal(createHttpsServer({ ...LIMITS, ALPNProtocols: ['http/1.1', 'http/1.0'] }, serve).setTimeout(SILENT_MS), certificate),
      )
    : plain
  const sockets = new Set<Socket>()
  server.on('connection', (socket: Socket) => admitClient(socket) && sockets.add(socket.once('close', () => sockets.delete(socket))))
  await once(server.listen({ host, port, exclusive: true }), 'listening').catch((cause: NodeJS.ErrnoException) => {
    if (cause.code === 'EADDRINUSE') throw new SepiolaError('EBUSY', `port ${port} on ${host} is in use by another program`, { cause })
    throw new SepiolaError('EINVAL', `cannot listen on ${host}:${port}: ${listenFailure(cause, port)}`, { cause })
  })
  // A failed accept loses that connection only.
  server.on('error', logFailure(processLog, 'cannot accept a connection'))
  return {
    address: server.address() as AddressInfo,
    close() {
      server.close()
      for (const socket of sockets) socket.destroy()
    },
  }
}
