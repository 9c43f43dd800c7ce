// The HTTP request parser: results do not depend on how the bytes are split, and it accepts nothing that Node's parser rejects or reads differently.
import { createServer } from 'node:http'
import { Duplex } from 'node:stream'
import { setImmediate as nextTurn } from 'node:timers/promises'
import { expect, test } from 'vitest'
import { BadMessage, parseHead } from '../../../../src/rgw/http/server/request-head.ts'
import { RequestReader } from '../../../../src/rgw/http/server/request-reader.ts'

interface Request {
  url: string
  headers: readonly string[]
  body: string
}

/** The requests that came to their end, and why no more did. */
function read(text: string, pieceBytes = text.length, maxBytes = 400): { requests: Request[]; refusal?: string } {
  const requests: Request[] = []
  let current: Request = { url: '', headers: [], body: '' }
  const reader = new RequestReader(
    {
      head({ url, rawHeaders }) {
        current = { url, headers: rawHeaders, body: '' }
      },
      data(bytes, from, to) {
        current.body += bytes.toString('latin1', from, to)
      },
      end: () => void requests.push(current),
    },
    maxBytes,
  )
  const bytes = Buffer.from(text, 'latin1')
  try {
    for (let at = 0; at < bytes.length; ) at = reader.read(bytes, at, Math.min(bytes.length, at + pieceBytes - (at % pieceBytes)))
  } catch (error) {
    if (!(error instanceof BadMessage)) throw error
    return { requests, refusal: error.isTooLarge ? 'too large' : 'bad' }
  }
  return { requests }
}

const THREE = [
  'PUT /a HTTP/1.1\r\nHost: x\r\nContent-Length: 7\r\n\r\n1\r\n\r\n23\r\n',
  'PUT /b?c HTTP/1.1\r\nTransfer-Encoding: Chunked\r\n\r\n3;a=b\r\nabc\r\n00A\r\n0\r\n\r\n12345\r\n0\r\nSum: 1\r\n\r\n',
  'GET /\xe4 HTTP/1.1\r\nA:\t b \xa0\t\r\nEmpty:\r\n\r\n',
].join('')

test('requests are the same wherever their bytes are cut', () => {
  for (let pieceBytes = 1; pieceBytes <= THREE.length; pieceBytes++) {
    expect(read(THREE, pieceBytes)).toEqual({
      requests: [
        { url: '/a', headers: ['host', 'x', 'content-length', '7'], body: '1\r\n\r\n23' },
        { url: '/b?c', headers: ['transfer-encoding', 'Chunked'], body: 'abc0\r\n\r\n12345' },
        { url: '/\xe4', headers: ['a', 'b \xa0', 'empty', ''], body: '' },
      ],
    })
  }
})

test('what could be read in two ways is refused, and so is what has no end', () => {
  const put = (rest: string): string => `PUT / HTTP/1.1\r\n${rest}`
  const chunked = (rest: string): string => put(`Transfer-Encoding: chunked\r\n\r\n${rest}`)
  const refused = {
    bad: [
      ...['1\r\nContent-Length: 1', '1, 1', '+1', '-1', '0x1', '1e1', '1 1', '', '1\r\nTransfer-Encoding: chunked'].map((value) =>
        put(`Content-Length: ${value}\r\n\r\n`),
      ),
      ...['identity', 'chunked, gzip', 'chunked, chunked', 'chunked\r\nTransfer-Encoding: x', 'xchunked', 'chunked\xa0', ''].map((value) =>
        put(`Transfer-Encoding: ${value}\r\n\r\n`),
      ),
      ...['A : b', ' A: b', 'A: b\r\n c', 'A: b\nC: d', 'A: b\rC: d', 'A: \0', ': b', 'A'].map((line) => put(`${line}\r\n\r\n`)),
      ...['x\r\n', '\r\n', '-1\r\n', '1 \r\n', '1\na\r\n', '1;a\nb\r\n', '1\r\nab\r\n', '1\r\na\n0\r\n', '0\r\nGET / HTTP/1.1\r\n'].map(
        chunked,
      ),
      chunked(`${'f'.repeat(14)}\r\n`),
      'PUT / HTTP/1.0\r\nTransfer-Encoding: chunked\r\n\r\n',
      'GET / HTTP/1.1\n\n',
      'GET /a b HTTP/1.1\r\n\r\n',
      'PRI * HTTP/2.0\r\n\r\n',
      '\x16\x03\x01',
    ],
    'too large': [
      put(`A: ${'b'.repeat(400)}`),
      '\r\n'.repeat(201),
      chunked(`1;${'a'.repeat(400)}`),
      chunked(`0\r\n${'A: b\r\n'.repeat(70)}`),
    ],
  }
  for (const [refusal, texts] of Object.entries(refused))
    for (const text of texts)
      for (const pieceBytes of [1, 7, text.length]) expect(read(text, pieceBytes), JSON.stringify(text)).toEqual({ requests: [], refusal })
})

test('a connection lives on as its version and its client say', () => {
  const of = (version: string, line = 'A: b') => parseHead(`PUT / HTTP/${version}\r\n${line}\r\n\r\n`)
  const heads = [of('1.1'), of('1.1', 'Connection: TE, Close'), of('1.0'), of('1.0', 'Connection: Keep-Alive')]
  expect(heads.map(({ keepsAlive }) => keepsAlive)).toEqual([true, false, false, true])
  expect(['1.1', '1.0'].map((version) => of(version, 'Expect: 100-Continue').expectsContinue)).toEqual([true, false])
})

async function readByNode(text: string): Promise<{ requests: Request[]; code: string | undefined }> {
  const requests: Request[] = []
  let code: string | undefined
  const server = createServer({ requireHostHeader: false }, (request) => {
    const headers = request.rawHeaders.map((one, at) => (at % 2 === 0 ? one.toLowerCase() : one))
    const found = { url: request.url ?? '', headers, body: '' }
    request.setEncoding('latin1').on('data', (part) => {
      found.body += part
    })
    request.on('end', () => requests.push(found)).on('error', () => {})
  })
  server.on('clientError', (error: NodeJS.ErrnoException) => {
    code = error.code
  })
  const socket = new Duplex({ read() {}, write: (_bytes, _encoding, done) => done() })
  server.emit('connection', socket)
  socket.push(Buffer.from(text, 'latin1'))
  await nextTurn()
  socket.destroy()
  return { requests, code }
}

test("with any one byte changed, added or left out, no request is found that Node's parser does not find", async () => {
  let compared = 0
  for (let at = 0; at < THREE.length; at++) {
    for (const put of ['', '\r', '\n', ' ', '\t', ':', ',', '0', '\0']) {
      for (const text of [at, at + 1].map((rest) => THREE.slice(0, at) + put + THREE.slice(rest))) {
        const { requests, code } = await readByNode(text)
        // Node knows a list of methods, and looks into targets and the extensions of chunks: none of them tells where a request ends.
        if (code === 'HPE_INVALID_METHOD' || code === 'HPE_INVALID_URL' || /;(?!a=b\r)/.test(text)) continue
        // It takes a tab behind these two values for a part of them; RFC 9110 does not.
        if (/(Chunked|: 7)\t\r/.test(text)) continue
        // Behind a request of HTTP/1.0 the connection reads no more.
        const ours = read(text).requests.slice(0, code === 'HPE_CLOSED_CONNECTION' ? requests.length : undefined)
        expect(requests, JSON.stringify(text)).toEqual(expect.arrayContaining(ours))
        compared += ours.length
      }
    }
  }
  expect(compared).toBeGreaterThan(1000)
})
