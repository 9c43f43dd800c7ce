// Reads and checks the document of a SelectObjectContent request.

import { type S3Code, S3Error } from '../../../common/errors.ts'
import { parseXml, type RequestDocument, type XmlElement } from '../../../http/xml/mod.ts'
import { empty, structure, text, texts } from '../../../http/xml/schema.ts'
import type { CsvDialect, Input, Output } from './formats/types.ts'
import { DELIMITER_MAX_BYTES, EXPRESSION_MAX_BYTES, excerpt } from './limits.ts'

/** An inclusive byte range. An `end` without a `start` is a number of bytes at the end of the object. */
interface ScanRange {
  readonly start: number | undefined
  readonly end: number | undefined
}

export interface SelectRequest {
  readonly sql: string
  readonly input: Input
  readonly isGzip: boolean
  readonly output: Output
  readonly range: ScanRange | undefined
  readonly wantsProgress: boolean
}

function required(parent: XmlElement, name: string): XmlElement {
  const found = parent.one(name)
  if (!found) throw new S3Error('MissingRequiredParameter', `The request is missing the required element ${name}.`)
  return found
}

/** Reads a case-insensitive keyword. The first of `words` is the default. */
function choice<Word extends string>(parent: XmlElement | undefined, name: string, words: readonly [Word, ...Word[]], code: S3Code): Word {
  const given = parent?.one(name)?.text.trim() || words[0]
  const word = words.find((one) => one === given.toUpperCase())
  if (!word) throw new S3Error(code, `${name} must be ${words.join(' or ')}, not ${excerpt(given)}.`)
  return word
}

const flag = (parent: XmlElement | undefined, name: string): boolean =>
  choice(parent, name, ['FALSE', 'TRUE'], 'InvalidRequestParameter') === 'TRUE'

function delimiter(parent: XmlElement, name: string, fallback: string): string {
  const text = parent.one(name)?.text || fallback
  if (Buffer.byteLength(text) <= DELIMITER_MAX_BYTES) return text
  throw new S3Error('InvalidRequestParameter', `${name} is longer than ${DELIMITER_MAX_BYTES} bytes.`)
}

function character(parent: XmlElement, name: string): string | undefined {
  const text = parent.one(name)?.text
  if (!/^.?$/su.test(text ?? '')) throw new S3Error('InvalidRequestParameter', `${name} must be a single character.`)
  return text
}

function dialectOf(csv: XmlElement): CsvDialect {
  const quote = character(csv, 'QuoteCharacter') ?? '"'
  return {
    format: 'CSV',
    recordDelimiter: delimiter(csv, 'RecordDelimiter', '\n'),
    fieldDelimiter: delimiter(csv, 'FieldDelimiter', ','),
    quote,
    quoteEscape: character(csv, 'QuoteEscapeCharacter') || quote,
  }
}

function formatOf(serialization: XmlElement, side: string): readonly [format: string, options: XmlElement] {
  const [format, other] = ['CSV', 'JSON', 'Parquet'].filter((name) => serialization.one(name))
  if (!format) throw new S3Error('MissingRequiredParameter', `The ${side} serialization must specify CSV or JSON.`)
  if (other) throw new S3Error('ObjectSerializationConflict', `The ${side} cannot be both ${format} and ${other}.`)
  if (format === 'Parquet') throw new S3Error('NotImplemented', 'S3 Select is not implemented for Parquet, only for CSV and JSON.')
  return [format, serialization.must(format)]
}

function inputOf(serialization: XmlElement): Input {
  const [format, options] = formatOf(serialization, 'input')
  if (format === 'JSON') return { format, type: choice(options, 'Type', ['DOCUMENT', 'LINES'], 'InvalidJsonType') }
  const dialect = dialectOf(options)
  if (new Set([dialect.recordDelimiter, dialect.fieldDelimiter, dialect.quote]).size < 3) {
    throw new S3Error(
      'InvalidRequestParameter',
      'The RecordDelimiter, FieldDelimiter and QuoteCharacter of the input must all be different.',
    )
  }
  return {
    ...dialect,
    header: choice(options, 'FileHeaderInfo', ['NONE', 'IGNORE', 'USE'], 'InvalidFileHeaderInfo'),
    comment: character(options, 'Comments') ?? '#',
    allowsQuotedRecordDelimiter: flag(options, 'AllowQuotedRecordDelimiter'),
  }
}

function outputOf(serialization: XmlElement): Output {
  const [format, options] = formatOf(serialization, 'output')
  if (format === 'JSON') return { format, recordDelimiter: delimiter(options, 'RecordDelimiter', '\n') }
  return { ...dialectOf(options), quoteFields: choice(options, 'QuoteFields', ['ASNEEDED', 'ALWAYS'], 'InvalidQuoteFields') }
}

function rangeOf(range: XmlElement, input: Input, isGzip: boolean): ScanRange {
  const [start, end] = ['Start', 'End'].map((name) => {
    const text = range.one(name)?.text.trim()
    if (text === undefined) return undefined
    if (!/^\d{1,19}$/.test(text)) throw new S3Error('InvalidScanRange', `${name} must be a non-negative integer, not ${excerpt(text)}.`)
    return Number(text)
  })
  if (start === undefined && end === undefined) throw new S3Error('InvalidScanRange', 'ScanRange must contain Start, End or both.')
  if (start !== undefined && end !== undefined && end < start) {
    throw new S3Error('InvalidScanRange', `The End of ScanRange (${end}) must not be less than its Start (${start}).`)
  }
  if (isGzip || (input.format === 'CSV' ? input.allowsQuotedRecordDelimiter : input.type !== 'LINES')) {
    throw new S3Error(
      'UnsupportedScanRangeInput',
      'ScanRange requires uncompressed input that is JSON LINES, or CSV without quoted record delimiters.',
    )
  }
  return { start, end }
}

const dialectMembers = texts('RecordDelimiter', 'FieldDelimiter', 'QuoteCharacter', 'QuoteEscapeCharacter')
/** S3 Select has an error code for nearly every value, so all values are text here. */
const requestSchema = structure({
  ...texts('Expression', 'ExpressionType'),
  RequestProgress: structure(texts('Enabled')),
  ScanRange: structure(texts('Start', 'End')),
  InputSerialization: structure({
    CompressionType: text,
    CSV: structure({ ...dialectMembers, ...texts('FileHeaderInfo', 'Comments', 'AllowQuotedRecordDelimiter') }),
    JSON: structure(texts('Type')),
    Parquet: empty,
  }),
  OutputSerialization: structure({
    CSV: structure({ ...dialectMembers, QuoteFields: text }),
    JSON: structure(texts('RecordDelimiter')),
    Parquet: empty,
  }),
})
const REQUEST: RequestDocument = { root: 'SelectObjectContentRequest', schema: requestSchema }
/** The examples of AWS's reference use the shorter name. */
const SHORT_REQUEST: RequestDocument = { root: 'SelectRequest', schema: requestSchema }

function documentOf(body: Uint8Array): XmlElement {
  if (body.byteLength === 0) throw new S3Error('EmptyRequestBody', 'The request body cannot be empty.')
  // XML reads a bare CR as LF, and that is how boto3 sends the CR of a delimiter or of a string in the query.
  const text = Buffer.from(body)
    .toString('latin1')
    .replace(/<(?:RecordDelimiter|FieldDelimiter|Expression)>[^<]*/g, (element) => element.replaceAll('\r', '&#13;'))
  return parseXml(Buffer.from(text, 'latin1'), /<SelectRequest[\s>]/.test(text) ? SHORT_REQUEST : REQUEST)
}

/** @throws S3Error. */
export function parseSelectRequest(body: Uint8Array): SelectRequest {
  const document = documentOf(body)
  const sql = required(document, 'Expression').text
  if (Buffer.byteLength(sql) > EXPRESSION_MAX_BYTES) {
    throw new S3Error('ExpressionTooLong', `The expression is longer than ${EXPRESSION_MAX_BYTES} bytes.`)
  }
  required(document, 'ExpressionType')
  choice(document, 'ExpressionType', ['SQL'], 'InvalidExpressionType')
  const serialization = required(document, 'InputSerialization')
  const input = inputOf(serialization)
  const compression = choice(serialization, 'CompressionType', ['NONE', 'GZIP', 'BZIP2'], 'InvalidCompressionFormat')
  if (compression === 'BZIP2') throw new S3Error('NotImplemented', 'S3 Select is not implemented for BZIP2, only for GZIP.')
  const isGzip = compression === 'GZIP'
  const range = document.one('ScanRange')
  return {
    sql,
    input,
    isGzip,
    output: outputOf(required(document, 'OutputSerialization')),
    range: range && rangeOf(range, input, isGzip),
    wantsProgress: flag(document.one('RequestProgress'), 'Enabled'),
  }
}
