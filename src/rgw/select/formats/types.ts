// The formats of input and result as a request describes them, and the shape of their readers.
import type { Value } from '../values/value.ts'

export interface CsvDialect {
  readonly format: 'CSV'
  readonly recordDelimiter: string
  readonly fieldDelimiter: string
  /** '' where nothing is quoted. */
  readonly quote: string
  readonly quoteEscape: string
}
export interface CsvInput extends CsvDialect {
  readonly header: 'NONE' | 'IGNORE' | 'USE'
  /** '' where no line is a comment. */
  readonly comment: string
  readonly allowsQuotedRecordDelimiter: boolean
}
export interface CsvOutput extends CsvDialect {
  readonly quoteFields: 'ASNEEDED' | 'ALWAYS'
}
export type Input = CsvInput | { readonly format: 'JSON'; readonly type: 'DOCUMENT' | 'LINES' }
export type Output = CsvOutput | { readonly format: 'JSON'; readonly recordDelimiter: string }

/** Makes records of bytes that may be cut anywhere. An error is thrown only after the records before it have been taken. */
export interface RecordReader {
  read(bytes: Buffer): Iterable<Value>
  end(): Iterable<Value>
}
