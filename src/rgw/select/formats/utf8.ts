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
