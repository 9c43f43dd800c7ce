// The fuzzer reaches only the servers that its own process started after the isolation began.
import { once } from 'node:events'
import { createServer, get, type Server } from 'node:http'
import type { AddressInfo } from 'node:net'
import { expect, onTestFinished, test } from 'vitest'
import { isolate, LOOPBACK } from './isolation.ts'

async function serve(): Promise<{ url: string; connections: () => number }> {
  let connections = 0
  const server: Server = createServer((_request, response) => response.end('here')).on('connection', () => connections++)
  onTestFinished(() => server.close().closeAllConnections())
  await once(server.listen(0, LOOPBACK), 'listening')
  return { url: `http://${LOOPBACK}:${(server.address() as AddressInfo).port}/`, connections: () => connections }
}

test('fetch and node:http reach a server of the target, and no other', async () => {
  const other = await serve()
  onTestFinished(isolate())
  const own = await serve()
  expect(await (await fetch(own.url)).text()).toBe('here')
  await expect(fetch(other.url)).rejects.toMatchObject({ cause: { code: 'ECONNREFUSED' } })
  expect(await once(get(other.url, { agent: false }), 'error')).toMatchObject([{ code: 'ECONNREFUSED' }])
  expect(other.connections()).toBe(0)
})
