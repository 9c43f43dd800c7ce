// The Range header of a read.
import { S3Error } from '../../common/errors.ts'
import { MINIMUM_BYTES } from '../../common/memory-account.ts'
import type { S3Call } from '../calls/call.ts'
import { ALL_DATA, type ExpectedRange, HEAD_MAX_BYTES, NO_DATA } from './object-data.ts'

/** Parses a Range header with a single range. Returns undefined for a header that S3 ignores. */
export function parseRange(text: string | undefined): { first: number | undefined; last: number | undefined } | undefined {
  const m = /^bytes=(\d{0,15})-(\d{0,15})$/.exec(text?.replaceAll(' ', '') ?? '')
  if (!m || (m[1] === '' && m[2] === '')) return undefined
  const first = m[1] === '' ? undefined : Number(m[1])
  const last = m[2] === '' ? undefined : Number(m[2])
  return first !== undefined && last !== undefined && last < first ? undefined : { first, last }
}

export interface Span {
  readonly from: number
  readonly to: number
  readonly partial: boolean
}

/** @throws S3Error InvalidRange. */
export function spanOf(text: string | undefined, size: number): Span {
  const range = parseRange(text)
  if (!range) return { from: 0, to: size, partial: false }
  const { first, last } = range
  const from = first === undefined ? Math.max(0, size - (last ?? 0)) : first
  const to = first === undefined || last === undefined ? size : Math.min(size, last + 1)
  if (from >= size || (first === undefined && last === 0)) {
    throw new S3Error('InvalidRange', undefined, { RangeRequested: text ?? '', ActualObjectSize: String(size) })
  }
  return { from, to, partial: true }
}

/** The bytes to read along with the metadata, before the object's size is known. */
export function expectedRangeOf({ headers }: Pick<S3Call, 'headers'>): ExpectedRange {
  const range = headers.has('if-range') ? undefined : parseRange(headers.get('range'))
  if (!range) return ALL_DATA
  const { first, last } = range
  // The start of a suffix depends on the object's size. The guess covers a small object, or the manifest of a multipart object.
  if (first === undefined)
    return { offset: 0, length: MINIMUM_BYTES, of: ({ size }) => ({ offset: Math.max(0, size - (last ?? 0)), length: last }) }
  if (first >= HEAD_MAX_BYTES) return NO_DATA
  return { offset: first, length: last === undefined ? undefined : last + 1 - first }
}
