// A loopback proxy that terminates TLS and forwards every byte immediately. Some SDKs encode their bodies differently over HTTPS.
import { writeFileSync } from 'node:fs'
import { type AddressInfo, connect } from 'node:net'
import { join } from 'node:path'
import type { Duplex } from 'node:stream'
import { createServer } from 'node:tls'
import { makeCertificates } from './certificates.ts'

export interface TlsProxy {
  readonly endpoint: string
  /** The file of the authority that issued its certificate. */
  readonly caFile: string
  stop(): Promise<void>
}

/** Starts the proxy. @param target an HTTP URL. @param dir receives the CA file. */
export async function startTlsProxy(target: string, dir: string): Promise<TlsProxy> {
  const { ca, cert, key } = makeCertificates('clients', ['localhost'])
  const caFile = join(dir, 'ca.pem')
  writeFileSync(caFile, ca)
  const { hostname, port } = new URL(target)
  const sockets = new Set<Duplex>()
  const proxy = createServer({ cert, key, noDelay: true }, (client) => {
    const gateway = connect({ host: hostname, port: Number(port), noDelay: true })
    for (const socket of [client, gateway]) {
      sockets.add(socket)
      socket.on('error', () => (socket === client ? gateway : client).destroy())
      socket.on('close', () => sockets.delete(socket))
    }
    client.pipe(gateway).pipe(client)
  })
  await new Promise<void>((resolve) => proxy.listen(0, '127.0.0.1', resolve))
  return {
    endpoint: `https://localhost:${(proxy.address() as AddressInfo).port}`,
    caFile,
    async stop() {
      for (const socket of sockets) socket.destroy()
      await new Promise((resolve) => proxy.close(resolve))
    },
  }
}
