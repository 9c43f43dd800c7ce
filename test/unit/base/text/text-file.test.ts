// Text files in the encodings that editors save.
import { expect, test } from 'vitest'
import { textOf } from '../../../../src/base/mod.ts'

const text = '[client.admin]\n\tkey = Zürich\n'
const windows = text.replaceAll('\n', '\r\n')
const big = (bytes: Buffer): Buffer => Buffer.from(bytes).swap16()

test.each([
  ['UTF-8', Buffer.from(text)],
  ['UTF-8 with a mark, as Notepad', Buffer.from(`\ufeff${windows}`)],
  ['UTF-16, as Windows PowerShell writes with >', Buffer.from(`\ufeff${windows}`, 'utf16le')],
  ['UTF-16 without a mark', Buffer.from(text, 'utf16le')],
  ['UTF-16, the high byte first', big(Buffer.from(`\ufeff${text}`, 'utf16le'))],
  ['UTF-16, the high byte first, without a mark', big(Buffer.from(text, 'utf16le'))],
  ['Windows-1252', Buffer.from(windows, 'latin1')],
  ['line ends of old Macs', Buffer.from(text.replaceAll('\n', '\r'))],
])('%s', (_, bytes) => {
  expect(textOf(bytes)).toBe(text)
})
test('an empty file is an empty text', () => {
  expect(textOf(new Uint8Array(0))).toBe('')
})
