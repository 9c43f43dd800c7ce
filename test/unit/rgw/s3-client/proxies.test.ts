// The client for remote S3 servers behind HTTP_PROXY and HTTPS_PROXY. The name server.invalid is reachable only through the test's proxy.
import { createServer, type IncomingMessage, type RequestListener } from 'node:http'
import { createServer as createSecureServer } from 'node:https'
import { connect, type Socket } from 'node:net'
import { expect, test } from 'vitest'
import { proxyFor, type Variables } from '../../../../src/env/node/http/proxies.ts'
import { httpTransport } from '../../../../src/s3/client/http-transport.ts'
import { makeCertificates } from '../../../support/certificates.ts'
import { clientOver, listen, OBJECT } from './harness.ts'

const { ca, ...identity } = makeCertificates('test', ['server.invalid', '127.0.0.1'])
const PASSWORD = `Basic ${btoa('user:p@ss')}`
const echo: RequestListener = ({ url, headers }, response) =>
  void response.writeHead(200, OBJECT).end(`${url} ${headers['proxy-authorization'] === PASSWORD}`)

async function readTwice(url: string, variables: Variables, trusted?: string): Promise<string> {
  const client = clientOver(httpTransport({ ca: trusted }, variables), { url })
  try {
    await client.send({ method: 'GET', bucket: 'one', key: 'k' })
    return String((await client.send({ method: 'GET', bucket: 'one', key: 'k' })).body)
  } finally {
    client.close()
  }
}

test.each([
  ['https://s3.example.com', '*', true],
  ['https://s3.example.com', 'other.com, .Example.com', true],
  ['https://s3.example.com', '*.example.com:443', true],
  ['https://s3.example.com', 'example.com:9000', false],
  ['https://s3.example.com', 'ample.com', false],
  ['https://10.1.2.3', '10.0.0.0/8', true],
  ['https://10.1.2.3:9000', '10.1.2.3:9000', true],
  ['https://10.1.2.3', '2.3,10.0.0.0/16,10.0.0.0/99,10.0.0.0/,::/0', false],
  ['https://[::1]', '::1', true],
  ['https://[::1]:9000', '[::1]:9000', true],
])("%s is exempted by NO_PROXY='%s': %s", (url, list, isExempt) => {
  expect(proxyFor(new URL(url), { HTTPS_PROXY: 'proxy:3128', NO_PROXY: list })?.origin).toBe(isExempt ? undefined : 'http://proxy:3128')
})

test.each(['localhost', 'app.localhost', '127.0.0.2', '[::1]'])('%s is reached through a proxy only if that is on this machine', (host) => {
  const through = (proxy: string) => proxyFor(new URL(`http://${host}:9000`), { HTTP_PROXY: proxy })?.host
  expect(['proxy:3128', 'socks5://127.0.0.1', 'localhost:3128'].map(through)).toEqual([undefined, undefined, 'localhost:3128'])
})

test('a proxy that cannot be used is an error without its password', () => {
  expect(() => proxyFor(new URL('http://server'), { http_proxy: 'socks5://user:hunter2@proxy' })).toThrow(/^invalid HTTP_PROXY: [^2]*$/)
})

test('a plain request goes to the proxy with its whole URL', async () => {
  await using proxy = await listen(createServer(echo))
  expect(await readTwice('http://server.invalid', { HTTP_PROXY: `user:p%40ss@${proxy.host}` })).toBe('http://server.invalid/one/k true')
})

test.each(['http', 'https'])('HTTPS uses one tunnel through an %s proxy, and still checks the certificate', async (scheme) => {
  await using server = await listen(createSecureServer(identity, echo))
  const tunnels: string[] = []
  const tunnel = ({ url = '', headers }: IncomingMessage, client: Socket): void => {
    client.on('error', () => {})
    if (headers['proxy-authorization'] !== PASSWORD) return void client.end('HTTP/1.1 407 Who are you\r\n\r\n')
    tunnels.push(url)
    client.write('HTTP/1.1 200 OK\r\n\r\n')
    client.pipe(connect(server.port, '127.0.0.1').on('error', () => client.destroy())).pipe(client)
  }
  await using proxy = await listen((scheme === 'http' ? createServer() : createSecureServer(identity)).on('connect', tunnel))
  const variables = { HTTPS_PROXY: `${scheme}://user:p%40ss@${proxy.host}` }
  expect([await readTwice('https://server.invalid', variables, ca), tunnels]).toEqual(['/one/k false', ['server.invalid:443']])
  await expect(readTwice('https://other.invalid', variables, ca)).rejects.toThrow("does not match certificate's altnames")
  await expect(readTwice('https://server.invalid', variables)).rejects.toThrow("the server's CA")
  await expect(readTwice('https://server.invalid', { HTTPS_PROXY: `${scheme}://${proxy.host}` }, ca)).rejects.toThrow('status 407')
  tunnels.length = 0
  expect([await readTwice(`https://${server.host}`, { ...variables, NO_PROXY: '127.0.0.1' }, ca), tunnels]).toEqual(['/one/k false', []])
})
