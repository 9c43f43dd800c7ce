// The browsers' logic that needs no cluster: encodings, names, ranges and paths.
import { expect, test } from 'vitest'
import { nameFromUrl, nameInUrl } from '../../../dashboard/contract/browse.ts'
import { shellWord } from '../../../dashboard/contract/commands.ts'
import { resolve } from '../../../dashboard/page/browse/files/paths.ts'
import { decode, encodingOf, hexLines } from '../../../dashboard/page/browse/preview/decode.ts'
import { contentTypeOf } from '../../../dashboard/page/browse/uploads/content-type.ts'
import { attachment, rangeOf } from '../../../dashboard/server/browse/download.ts'
import { shownValue } from '../../../dashboard/server/browse/values.ts'
import { answerWithin } from '../../../dashboard/server/timeouts.ts'

const WESTERN = 'name;city\nJosé Müller;Köln\nZoë;São Paulo\n'

test.for([
  ['UTF-8 with a mark and CRLF', Buffer.from(`\ufeff${WESTERN.replaceAll('\n', '\r\n')}`), WESTERN],
  ['UTF-16LE with a mark', Buffer.from('\ufeff北京', 'utf16le'), '北京'],
  ['UTF-16BE without one', Buffer.from(WESTERN, 'utf16le').swap16(), WESTERN],
  ['Windows-1252', Buffer.from(WESTERN, 'latin1'), WESTERN],
  ['GBK', Buffer.from('d0d5c3fb2cb3c7cad00ad5c5c8fd2cb1b1bea9', 'hex'), '姓名,城市\n张三,北京'],
  ['UTF-8 that is cut within a character', Buffer.from('北京').subarray(0, 5), '北'],
] as const)('text in %s is previewed as it was written', ([, bytes, text]) => {
  expect(decode(bytes, encodingOf(bytes, true) ?? 'no text', true)).toBe(text)
})

test.for([
  ['UTF-8', 'text/csv', Buffer.from(WESTERN), 'text/csv; charset=utf-8'],
  ['UTF-8 after much ASCII', 'text/plain', Buffer.from('a'.repeat(1 << 20) + WESTERN), 'text/plain; charset=utf-8'],
  [
    'Windows-1252 after much UTF-8',
    'text/plain',
    Buffer.concat([Buffer.from('ü'.repeat(1 << 20)), Buffer.from(WESTERN, 'latin1')]),
    'text/plain',
  ],
  ['GBK', 'text/plain', Buffer.from('d0d5c3fb2cb3c7cad0', 'hex'), 'text/plain'],
  ['UTF-16 that is also valid UTF-8', 'text/plain', Buffer.from('a\ua9c3', 'utf16le'), 'text/plain'],
  ['UTF-8 that ends within a character', 'text/plain', Buffer.from('北京').subarray(0, 5), 'text/plain'],
  ['ASCII', 'text/html', Buffer.from('<meta charset="iso-2022-jp">'), 'text/html'],
  ['a picture', 'image/png', Buffer.from(WESTERN), 'image/png'],
  ['an unknown type', '', Buffer.from(WESTERN), 'application/octet-stream'],
] as const)('an upload is labelled as UTF-8 only if it is: %s', async ([, type, bytes, label]) => {
  expect(await contentTypeOf(new Blob([bytes], { type }), new AbortController().signal)).toBe(label)
})

test('bytes that are no text are shown in hexadecimal', () => {
  const all = Uint8Array.from({ length: 256 }, (_, byte) => byte)
  for (const bytes of [all, new Uint8Array(512), new Uint8Array(Uint16Array.of(1, 2, 3).buffer)])
    expect(encodingOf(bytes, false)).toBeUndefined()
  expect(hexLines(all.subarray(120, 129))).toBe('0000  78 79 7a 7b 7c 7d 7e 7f  xyz{|}~.\n0008  80                       .')
  expect(shownValue('v', all.subarray(0, 3))).toMatchObject({ isText: false, shown: '00 01 02' })
})

test('every name of RADOS comes through a URL and into a command', () => {
  for (const name of ['a+b %41#', '\udc80a\udcff', '\ufffd80', '\u{1f480}'])
    expect(nameFromUrl(new URLSearchParams({ name: nameInUrl(name) }).get('name') ?? '')).toBe(name)
  expect(shellWord('a\udc80\u{1f480}')).toBe("'a'$'\\x80''\u{1f480}'")
})

test('a range is cut to the size, and what is no single range is ignored', () => {
  expect(['bytes=2-4', 'bytes=2-', 'bytes=-3', 'bytes=8-99'].map((header) => Object.values(rangeOf(header, 10) ?? {}).join())).toEqual([
    '2,5',
    '2,10',
    '7,10',
    '8,10',
  ])
  for (const header of [undefined, 'bytes=-', 'bytes=4-2', 'bytes=0-1,3-4']) expect(rangeOf(header, 10)).toBeUndefined()
})

test("a download's name fits into its header", () => {
  expect(attachment(`a/"名'\n\udc80.txt`)).toBe(`attachment; filename="_____.txt"; filename*=UTF-8''%22%E5%90%8D%27__.txt`)
})

test('a typed path is resolved from its folder', () => {
  expect(['c', '../c/', '/c//./d', '../../..'].map((path) => resolve('/a/b', path))).toEqual(['/a/b/c', '/a/c', '/c/d', '/'])
})

test('work that gets no answer is given up with its cause', async () => {
  let given: AbortSignal | undefined
  const work = (signal: AbortSignal) => new Promise(() => (given = signal))
  await expect(answerWithin(1, 'no response', undefined, work)).rejects.toMatchObject({ status: 504, message: 'no response' })
  expect(given?.aborted).toBe(true)
})
