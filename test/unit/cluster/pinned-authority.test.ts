// Fetching the CA that a token pins, from monitors that are slow, silent or not monitors at all.
import { once } from 'node:events'
import { type AddressInfo, createServer, type Socket } from 'node:net'
import { TLSSocket } from 'node:tls'
import { expect, onTestFinished, test } from 'vitest'
import { pinnedAuthority } from '../../../cluster/machines/reachability.ts'
import { pinOf } from '../../../src/datadir/certificates.ts'
import { makeCertificates } from '../../support/certificates.ts'

const { ca, cert, key } = makeCertificates('0f9c1f0e-5b1a-4c53-9d1e-2f6a7b8c9d0e', ['127.0.0.1'])
const stall = (socket: Socket): void => void socket.resume()
const serveTls = (socket: Socket): void => void new TLSSocket(socket, { isServer: true, cert: `${cert}\n${ca}`, key }).on('error', () => {})

/** Starts a server that treats its nth connection with the nth function, and later ones with the last. */
async function serving(...behaviours: ((socket: Socket) => void)[]): Promise<string[]> {
  const server = createServer((socket) => (behaviours.length > 1 ? behaviours.shift() : behaviours[0])?.(socket.on('error', () => {})))
  onTestFinished(() => void server.close())
  await once(server.listen(0, '127.0.0.1'), 'listening')
  return [`127.0.0.1:${(server.address() as AddressInfo).port}`]
}

test('a monitor that misses the first attempt is asked again', async () => {
  expect(pinOf(await pinnedAuthority(await serving(stall, serveTls), pinOf(ca), [200, 5000, 60_000]))).toBe(pinOf(ca))
})

test('a silent server is not reported as a server without TLS', async () => {
  await expect(pinnedAuthority(await serving(stall), pinOf(ca), [20, 20])).rejects.toMatchObject({ code: 'ETIMEDOUT' })
})

test('a server without TLS, and one with another CA, are refused', async () => {
  await expect(pinnedAuthority(await serving((socket) => socket.resume().end('plain text')), pinOf(ca))).rejects.toThrow('does not use TLS')
  await expect(pinnedAuthority(await serving(serveTls), 'another pin')).rejects.toThrow('from a different CA')
})
