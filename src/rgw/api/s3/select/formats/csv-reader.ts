// The CSV reader. It skips a byte order mark, empty lines, comments, and a CR before the record delimiter LF. With that delimiter, an
// object may also end its lines with CR alone, as older Mac spreadsheets do.
import { S3Error } from '../../../../common/errors.ts'
import { RECORD_MAX_BYTES, type ReportMemory, recordTooLarge } from '../limits.ts'
import { Struct } from '../values/value.ts'
import type { CsvInput, RecordReader } from './types.ts'
import { BYTE_ORDER_MARK, decode, placeText, refuseUtf16 } from './utf8.ts'

const LF = 0x0a

/** The approximate memory of a field, excluding its text. */
const FIELD_BYTES = 16

export class CsvReader implements RecordReader {
  readonly #input: CsvInput
  readonly #hold: ReportMemory
  #headerBytes = 0
  #delimiter: Buffer
  #endsLinesWithReturn = false
  /** Undefined until the header has been read. */
  #names: readonly string[] | undefined
  /** The start of an incomplete line. */
  #rest: Buffer = Buffer.alloc(0)
  /** Offsets in the object. */
  #lineStart = 0
  #recordStart = 0
  /** Undefined when reading began in the middle of the object. */
  #lineNumber: number | undefined = 1
  #recordLineNumber: number | undefined
  /** For a record that continues on the next line: its complete fields, and the field whose quote is open. */
  #fields: string[] = []
  #open: string | undefined

  constructor(input: CsvInput, hold: ReportMemory) {
    this.#input = input
    this.#hold = hold
    this.#delimiter = Buffer.from(input.recordDelimiter)
    if (input.header === 'NONE') this.#names = []
  }

  get needsHeader(): boolean {
    return this.#names === undefined
  }

  /** Reads no further than the header. */
  readHeader(bytes: Buffer): void {
    for (const fields of this.#records(bytes, false, false)) {
      this.#takeHeader(fields)
      return
    }
  }

  /** Continues reading at the start of the line at this offset. */
  skipTo(offset: number): void {
    this.#rest = Buffer.alloc(0)
    this.#lineStart = offset
    this.#lineNumber = offset === 0 ? 1 : undefined
  }

  *read(bytes: Buffer, isLast = false): Generator<Struct> {
    for (const fields of this.#records(bytes, isLast, !isLast)) {
      if (this.#names) yield new Struct(this.#names, fields)
      else this.#takeHeader(fields)
    }
  }

  *end(): Generator<Struct> {
    yield* this.read(Buffer.alloc(0), true)
    if (this.#open === undefined) return
    throw new S3Error('CSVParsingError', `A quote in the record at ${placeText(this.#recordStart, this.#recordLineNumber)} is not closed.`)
  }

  #takeHeader(fields: readonly string[]): void {
    this.#names = this.#input.header === 'USE' ? fields : []
    this.#headerBytes = this.#names.reduce((sum, name) => sum + FIELD_BYTES + name.length, 0)
  }

  /** @param mayWait whether a whole first line may be held back until the next call. */
  *#records(more: Buffer, isLast: boolean, mayWait: boolean): Generator<string[]> {
    let bytes = Buffer.concat([this.#rest, more])
    if (this.#lineStart === 0 && !this.#chooseDelimiter(bytes, isLast) && mayWait) {
      this.#rest = bytes
      return
    }
    const delimiter = this.#delimiter
    // Editors add an LF at the end of a file.
    if (isLast && this.#endsLinesWithReturn && bytes.at(-1) === LF) bytes = bytes.subarray(0, -1)
    let from = 0
    while (from < bytes.length) {
      const found = bytes.indexOf(delimiter, from)
      const to = found < 0 ? bytes.length : found
      const isWhole = found >= 0 || isLast
      if (this.#open === undefined) {
        this.#recordStart = this.#lineStart
        this.#recordLineNumber = this.#lineNumber
      }
      const size = this.#lineStart - this.#recordStart + to - from
      if (size > RECORD_MAX_BYTES + (isWhole ? 0 : delimiter.length)) throw recordTooLarge('input')
      const fields = isWhole ? this.#line(decode(bytes, from, to, this.#lineStart, this.#lineNumber)) : undefined
      this.#hold(this.#headerBytes + 2 * size + FIELD_BYTES * (fields ?? this.#fields).length)
      if (!isWhole) break
      if (found >= 0 && this.#open !== undefined && !this.#input.allowsQuotedRecordDelimiter) {
        const hint = 'If fields span lines, set AllowQuotedRecordDelimiter.'
        throw new S3Error(
          'CSVEscapingRecordDelimiter',
          `The line at ${placeText(this.#lineStart, this.#lineNumber)} ends inside a quoted field. ${hint}`,
        )
      }
      this.#lineStart += to + delimiter.length - from
      if (this.#lineNumber !== undefined) this.#lineNumber++
      from = to + delimiter.length
      if (fields) yield fields
    }
    this.#rest = bytes.subarray(from)
  }

  /**
   * Lines end with CR if an unquoted CR comes first, and the first LF is missing, inside quotes, or the last byte of the object.
   * @returns false if that depends on bytes that have not come yet.
   */
  #chooseDelimiter(bytes: Buffer, isLast: boolean): boolean {
    refuseUtf16(bytes)
    const { recordDelimiter, quote } = this.#input
    if (recordDelimiter !== '\n') return true
    const isQuoted = (at: number): boolean => quote !== '' && bytes.toString('utf8', 0, at).split(quote).length % 2 === 0
    const firstFeed = bytes.indexOf(LF)
    const firstReturn = bytes.subarray(0, firstFeed < 0 ? undefined : Math.max(0, firstFeed - 1)).indexOf('\r')
    if (firstReturn < 0 || isQuoted(firstReturn)) return true
    if (firstFeed < 0 || firstFeed === bytes.length - 1) {
      if (!isLast && bytes.length <= RECORD_MAX_BYTES) return false
    } else if (!isQuoted(firstFeed)) return true
    this.#delimiter = Buffer.from('\r')
    this.#endsLinesWithReturn = true
    return true
  }

  /** @returns the fields of the record that this line ends, if it ends one. */
  #line(text: string): string[] | undefined {
    const { recordDelimiter, fieldDelimiter, quote, comment } = this.#input
    const hasReturn = recordDelimiter === '\n' && text.endsWith('\r')
    const line = text.slice(this.#lineStart === 0 && text.startsWith(BYTE_ORDER_MARK) ? 1 : 0, hasReturn ? -1 : undefined)
    if (this.#open === undefined) {
      if (line === '' || (comment !== '' && line.startsWith(comment))) return undefined
      if (quote === '' || !line.includes(quote)) return line.split(fieldDelimiter)
      this.#fields = []
    }
    this.#splitQuoted(line)
    if (this.#open === undefined) return this.#fields
    this.#open += hasReturn ? '\r\n' : this.#delimiter.toString()
    return undefined
  }

  /** A quote is special only at the start of a field. Elsewhere it is an ordinary character. */
  #splitQuoted(line: string): void {
    const { fieldDelimiter, quote } = this.#input
    for (let at = 0; at <= line.length; ) {
      if (this.#open === undefined && line.startsWith(quote, at)) {
        this.#open = ''
        at += quote.length
      }
      if (this.#open !== undefined) at = this.#readQuoted(line, at)
      if (at < 0) return
      const found = line.indexOf(fieldDelimiter, at)
      const end = found < 0 ? line.length : found
      this.#fields.push((this.#open ?? '') + line.slice(at, end))
      this.#open = undefined
      at = end + fieldDelimiter.length
    }
  }

  /** Appends to the open field. @returns the position after the closing quote, or -1 if the line has none. */
  #readQuoted(line: string, start: number): number {
    const { quote, quoteEscape } = this.#input
    const markAt = (at: number): string => (line.startsWith(quote, at) ? quote : line.startsWith(quoteEscape, at) ? quoteEscape : '')
    let from = start
    for (let at = start; at < line.length; at++) {
      if (line[at] !== quote[0] && line[at] !== quoteEscape[0]) continue
      const mark = markAt(at)
      const escaped = mark && markAt(at + mark.length)
      if (mark !== quote && escaped === '') continue
      this.#open += line.slice(from, at)
      from = at + mark.length
      if (mark === quote && escaped !== quote) return from
      at = from + escaped.length - 1
    }
    this.#open += line.slice(from)
    return -1
  }
}
