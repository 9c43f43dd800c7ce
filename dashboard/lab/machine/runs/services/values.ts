// Conversions between the texts of the laboratory's actions and the bytes of a bucket, a file or an image.
import { SepiolaError } from '../../../../../src/base/mod.ts'
import { labLimits } from '../../../../../src/lab-contract/types.ts'

/** The number of bytes that a read requests. */
export const READ_BYTES = labLimits.text

/** Returns the text at the start of the data. Bytes that were never written are zeros, and end it. */
export const textOf = (data: Uint8Array): string => new TextDecoder().decode(data.subarray(0, READ_BYTES)).split('\0')[0] ?? ''

/** Parses an offset such as 512, 4K or 9M. @throws SepiolaError EINVAL. */
export function offsetOf(text: string): number {
  const [, digits, unit = ''] = /^(\d{1,9})([KM]?)$/.exec(text) ?? []
  if (!digits) throw new SepiolaError('EINVAL', `invalid offset '${text}': expected a number of bytes, such as 512, 4K or 9M`)
  return Number(digits) * 1024 ** ['', 'K', 'M'].indexOf(unit)
}
