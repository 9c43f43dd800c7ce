// Broken responses of an identity provider that is trusted by its thumbprint: each fails the request that waits for it.
import { X509Certificate } from 'node:crypto'
import type { AddressInfo } from 'node:net'
import { createServer } from 'node:tls'
import { expect, test } from 'vitest'
import { fetchProviderJson } from '../../../../src/rgw/http/client/provider-json.ts'
import { makeCertificates } from '../../../support/certificates.ts'

const { ca, cert, key } = makeCertificates('provider', ['127.0.0.1'])
const thumbprint = new X509Certificate(ca).fingerprint.replaceAll(':', '')

test.each([
  ['a change of protocol', 'HTTP/1.1 101 x\r\nConnection: upgrade\r\nUpgrade: x\r\n\r\n', /returned status 101/],
  ['an interim response only', 'HTTP/1.1 100 x\r\n\r\n', /hang up/],
  ['a truncated body', 'HTTP/1.1 200 x\r\nContent-Length: 9\r\n\r\n{', /was cut off/],
  ['a malformed chunk', 'HTTP/1.1 200 x\r\nTransfer-Encoding: chunked\r\n\r\nz\r\n', /Parse Error|was cut off/],
])('%s is an error', async (_name, response, message) => {
  await using server = createServer({ cert: `${cert}${ca}`, key }, (socket) =>
    socket.on('error', () => {}).once('data', () => socket.end(response)),
  )
  await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve))
  await expect(fetchProviderJson(`https://127.0.0.1:${(server.address() as AddressInfo).port}`, [thumbprint])).rejects.toThrow(message)
})
