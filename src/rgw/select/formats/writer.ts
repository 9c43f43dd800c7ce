// Writes the rows of a result as CSV or JSON.
import { RECORD_MAX_BYTES, recordTooLarge } from '../limits.ts'
import { jsonOf, type Struct, textOf, type Value } from '../values/value.ts'
import type { CsvOutput, Output } from './types.ts'

export type RowWriter = (row: Struct) => string

/** A pattern that finds any of these texts, whatever their characters mean in a pattern. */
function anyOf(texts: readonly string[]): RegExp {
  return new RegExp(texts.map((text) => text.replace(/[\\^$.*+?()[\]{}|]/g, '\\$&')).join('|'), 'g')
}

function csvWriter({ fieldDelimiter, recordDelimiter, quote, quoteEscape, quoteFields }: CsvOutput): RowWriter {
  const needsQuotes = anyOf([fieldDelimiter, recordDelimiter, quote, '\r', '\n'])
  const needsEscape = anyOf([quote, quoteEscape])
  const field = (value: Value): string => {
    const text = textOf(value ?? '')
    if (quote === '' || (quoteFields === 'ASNEEDED' && text.search(needsQuotes) < 0)) return text
    return quote + text.replace(needsEscape, (mark) => quoteEscape + mark) + quote
  }
  return ({ values }) => {
    let line = field(values[0])
    // A line beyond the limit is refused, so its other fields need no work.
    for (let i = 1; i < values.length && line.length <= RECORD_MAX_BYTES; i++) line += fieldDelimiter + field(values[i])
    return line
  }
}

/** The writer ends each row with the delimiter, and throws OverMaxRecordSize. */
export function rowWriter(output: Output): RowWriter {
  const write = output.format === 'CSV' ? csvWriter(output) : jsonOf
  return (row) => {
    const text = write(row)
    // No unit of a string takes more than three bytes, so few rows need counting.
    if (text.length * 3 > RECORD_MAX_BYTES && Buffer.byteLength(text) > RECORD_MAX_BYTES) throw recordTooLarge('result')
    return text + output.recordDelimiter
  }
}
