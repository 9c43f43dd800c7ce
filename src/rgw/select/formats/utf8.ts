// Decodes the text of an object, which must be UTF-8.
import { isUtf8 } from 'node:buffer'
import { S3Error } from '../../errors.ts'

export const BYTE_ORDER_MARK = '\ufeff'

/** @throws S3Error InvalidTextEncoding. */
export function decode(bytes: Buffer, from: number, to: number): string {
  const text = bytes.toString('utf8', from, to)
  // Node puts this character in the place of bytes that it cannot read.
  if (text.includes('\ufffd') && !isUtf8(bytes.subarray(from, to))) {
    throw new S3Error('InvalidTextEncoding', 'The object is not UTF-8. If it is compressed, name its CompressionType.')
  }
  return text
}

/** Names UTF-16, which spreadsheets and PowerShell write, by the first two bytes of an object. @throws S3Error InvalidTextEncoding. */
export function refuseUtf16([first, second]: Buffer): void {
  const hasMark = (first === 0xff && second === 0xfe) || (first === 0xfe && second === 0xff)
  if (hasMark || (second !== undefined && (first === 0) !== (second === 0))) {
    throw new S3Error('InvalidTextEncoding', 'The object is UTF-16, but S3 Select reads only UTF-8. Save it as UTF-8.')
  }
}
