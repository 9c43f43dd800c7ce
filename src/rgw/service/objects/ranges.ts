// The Range header of a read.
import { S3Error } from '../../common/errors.ts'
import type { S3Call } from '../calls/call.ts'
import { type ExpectedRange, HEAD_MAX_BYTES } from './object-data.ts'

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
  if (!range) return { offset: 0 }
  // A suffix, or a range beyond every head.
  if (range.first === undefined || range.first >= HEAD_MAX_BYTES) return { offset: 0, length: 0 }
  return { offset: range.first, length: range.last === undefined ? undefined : range.last + 1 - range.first }
}
