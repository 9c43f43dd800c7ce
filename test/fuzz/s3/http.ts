// HTTP/1.1 framing: request lines, header fields, chunked bodies and pipelining, as bytes that arrive in pieces.
import { cutAt, exchange } from '../engine/exchange.ts'
import type { Target } from '../engine/target.ts'
import { mutateBytes } from '../mutate/bytes.ts'
import { mutateText } from '../mutate/text.ts'
import { answerOf, startGateway } from './gateway.ts'
import { request } from './request.ts'

const head = (line: string, ...fields: string[]): string => [line, 'Host: localhost', ...fields, '', ''].join('\r\n')
const samples = [
  head('GET /open/key?response-content-type=a%2Fb HTTP/1.1', 'Range: bytes=0-1', 'Connection: keep-alive'),
  head('GET http://localhost/open?prefix=%C3%A9&max-keys=1 HTTP/1.0'),
  head('HEAD /open/a%20b/../c HTTP/1.1', 'Connection: close, upgrade', 'Upgrade: h2c'),
  head('OPTIONS * HTTP/1.1'),
  `${head('PUT /open/key HTTP/1.1', 'Content-Length: 5', 'x-amz-meta-a: b', 'x-amz-meta-a: c')}hello`,
  `${head('PUT /open/key HTTP/1.1', 'Expect: 100-continue', 'Content-Length: 5')}hello`,
  `${head('PUT /open/key HTTP/1.1', 'Transfer-Encoding: chunked', 'Trailer: a')}5;a="b"\r\nhello\r\n10\r\n0123456789abcdef\r\n0\r\na: b\r\n\r\n`,
]
const words = [
  '\r\n',
  '\r',
  '\r\n ',
  'Content-Length: 1\r\n',
  'Transfer-Encoding: chunked\r\n',
  'chunked',
  'ffffffffffffffff',
  'POST',
  'CONNECT',
  '[::1]',
  'HTTP/2.0',
]

export const target: Target<{ bytes: Uint8Array; cuts: number[] }> = async (harness) => {
  const gateway = await startGateway(harness)
  await gateway.must(gateway.s3(request('PUT /open', { 'x-amz-acl': 'public-read-write' })))
  await gateway.must(gateway.s3(request('PUT /open/key', { 'x-amz-acl': 'public-read' }, 'hello')))
  return {
    ...gateway,
    generate(draw) {
      const text = draw.list(1, draw.pick([1, 1, 3]), () => draw.pick(samples)).join('')
      const bytes = draw.chance(0.8) ? Buffer.from(mutateText(draw, text, { words, max: 80_000 })) : mutateBytes(draw, Buffer.from(text))
      return { bytes, cuts: draw.cuts() }
    },
    send: async ({ bytes, cuts }) => answerOf(await exchange(gateway.port, cutAt(bytes, cuts), true)).ok,
  }
}
