// The input and output formats of a query, and the interface of record readers.
import type { Value } from '../values/value.ts'

export interface CsvDialect {
  readonly format: 'CSV'
  readonly recordDelimiter: string
  readonly fieldDelimiter: string
  /** '' disables quoting. */
  readonly quote: string
  readonly quoteEscape: string
}
export interface CsvInput extends CsvDialect {
  readonly header: 'NONE' | 'IGNORE' | 'USE'
  /** '' disables comments. */
  readonly comment: string
  readonly allowsQuotedRecordDelimiter: boolean
}
export interface CsvOutput extends CsvDialect {
  readonly quoteFields: 'ASNEEDED' | 'ALWAYS'
}
export type Input = CsvInput | { readonly format: 'JSON'; readonly type: 'DOCUMENT' | 'LINES' }
export type Output = CsvOutput | { readonly format: 'JSON'; readonly recordDelimiter: string }

/** Parses records from bytes that may be split anywhere. An error is thrown only after the records before it have been consumed. */
export interface RecordReader {
  read(bytes: Buffer): Iterable<Value>
  end(): Iterable<Value>
}
