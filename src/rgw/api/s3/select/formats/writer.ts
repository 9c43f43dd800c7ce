// Writes the rows of a result as CSV or JSON.
import { RECORD_MAX_BYTES, recordTooLarge } from '../limits.ts'
import { jsonOf, type Struct, textOf, type Value } from '../values/value.ts'
import type { CsvOutput, Output } from './types.ts'

export type RowWriter = (row: Struct) => string

function csvWriter({ fieldDelimiter, recordDelimiter, quote, quoteEscape, quoteFields }: CsvOutput): RowWriter {
  const needsQuotes = [fieldDelimiter, recordDelimiter, quote, '\r', '\n']
  const escaped = (text: string, mark: string): string => text.split(mark).join(quoteEscape + mark)
  const field = (value: Value): string => {
    const text = textOf(value ?? '')
    if (quote === '' || (quoteFields === 'ASNEEDED' && !needsQuotes.some((mark) => text.includes(mark)))) return text
    return quote + escaped(quoteEscape === quote ? text : escaped(text, quoteEscape), quote) + quote
  }
  return ({ values }) => {
    let line = field(values[0])
    // A line that exceeds the limit is rejected, so its remaining fields are skipped.
    for (let i = 1; i < values.length && line.length <= RECORD_MAX_BYTES; i++) line += fieldDelimiter + field(values[i])
    return line
  }
}

/** The writer ends each row with the delimiter, and throws OverMaxRecordSize. */
export function rowWriter(output: Output): RowWriter {
  const write = output.format === 'CSV' ? csvWriter(output) : jsonOf
  return (row) => {
    const text = write(row)
    // A UTF-16 unit takes at most three bytes, so most rows need no exact count.
    if (text.length * 3 > RECORD_MAX_BYTES && Buffer.byteLength(text) > RECORD_MAX_BYTES) throw recordTooLarge('result')
    return text + output.recordDelimiter
  }
}
