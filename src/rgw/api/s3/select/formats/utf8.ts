// Decodes the text of an object, which must be UTF-8.
import { isUtf8 } from 'node:buffer'
import { S3Error } from '../../../../common/errors.ts'

export const BYTE_ORDER_MARK = '\ufeff'

/** "byte 16 (line 2)". The line is unknown when reading began in the middle of the object. */
export const placeText = (offset: number, line: number | undefined): string =>
  `byte ${offset}${line === undefined ? '' : ` (line ${line})`}`

/** `offset` and `line` locate the text in the object. @throws S3Error InvalidTextEncoding. */
export function decode(bytes: Buffer, from: number, to: number, offset: number, line: number | undefined): string {
  const text = bytes.toString('utf8', from, to)
  // Node substitutes this character for invalid bytes.
  if (text.includes('\ufffd') && !isUtf8(bytes.subarray(from, to))) {
    const advice = 'Save the object as UTF-8 or, if it is compressed, set CompressionType.'
    throw new S3Error('InvalidTextEncoding', `The text at ${placeText(offset, line)} is not UTF-8. ${advice}`)
  }
  return text
}

/** Detects UTF-16, which spreadsheets and PowerShell write, from the first two bytes of an object. @throws S3Error InvalidTextEncoding. */
export function refuseUtf16([first, second]: Buffer): void {
  const hasMark = (first === 0xff && second === 0xfe) || (first === 0xfe && second === 0xff)
  if (hasMark || (second !== undefined && (first === 0) !== (second === 0))) {
    throw new S3Error('InvalidTextEncoding', 'The object is UTF-16, but S3 Select reads only UTF-8. Save it as UTF-8.')
  }
}
