// S3 Select reads and writes CSV and JSON with every option, compressed or by ranges, wherever the input is split.
import { gzipSync } from 'node:zlib'
import type { CSVInput, CSVOutput } from '@aws-sdk/client-s3'
import { describe, expect, test } from 'vitest'
import { CsvReader } from '../../../../src/rgw/api/s3/select/formats/csv-reader.ts'
import { jsonReader } from '../../../../src/rgw/api/s3/select/formats/json-reader.ts'
import type { RecordReader } from '../../../../src/rgw/api/s3/select/formats/types.ts'
import { jsonOf } from '../../../../src/rgw/api/s3/select/values/value.ts'
import { ALL, json, jsonLines, type SelectOptions, Tables, toJson, withHeader } from './harness.ts'

const tables = new Tables()
const gzip: SelectOptions = { InputSerialization: { CSV: {}, CompressionType: 'GZIP' } }
const MIB = 1 << 20

function byteByByte(reader: RecordReader, text: string): string[] {
  const records = [...Buffer.from(text)].flatMap((byte) => [...reader.read(Buffer.of(byte))])
  return [...records, ...reader.end()].map(jsonOf)
}

describe('CSV', () => {
  test.each<[string, CSVInput, string]>([
    ['\ufeff"a",b\r\n\r\n1,"é"\r\n', { FileHeaderInfo: 'USE' }, '{"a":"1","b":"é"}\n'],
    ['# note\na,b\n1', { FileHeaderInfo: 'IGNORE' }, '{"_1":"1"}\n'],
    ['%no\n#yes', { Comments: '%' }, '{"_1":"#yes"}\n'],
    ['#a,"b', { Comments: '', QuoteCharacter: '' }, '{"_1":"#a","_2":"\\"b"}\n'],
    ['"a,""b""",5" nail,"",', {}, '{"_1":"a,\\"b\\"","_2":"5\\" nail","_3":"","_4":""}\n'],
    ["'a!'b!!!c'\td", { QuoteCharacter: "'", QuoteEscapeCharacter: '!', FieldDelimiter: '\t' }, `{"_1":"a'b!!c","_2":"d"}\n`],
    ['a§§b\rc', { FieldDelimiter: '§§', RecordDelimiter: '\r' }, '{"_1":"a","_2":"b"}\n{"_1":"c"}\n'],
    ['"a\r\n\n#b",c\r\n', { AllowQuotedRecordDelimiter: true }, '{"_1":"a\\r\\n\\n#b","_2":"c"}\n'],
    ['a,b\r1,2\r', { FileHeaderInfo: 'USE' }, '{"a":"1","b":"2"}\n'],
    ['a,b\r1,2\n', { FileHeaderInfo: 'USE' }, '{"a":"1","b":"2"}\n'],
    ['a,b\r1,2\r\n', { FileHeaderInfo: 'USE' }, '{"a":"1","b":"2"}\n'],
    ['a\r"1\n2"\r3\r', { FileHeaderInfo: 'USE' }, '{"a":"1\\n2"}\n{"a":"3"}\n'],
    ['a\rb\nc\n', {}, '{"_1":"a\\rb"}\n{"_1":"c"}\n'],
    ['"a\rb",c', {}, '{"_1":"a\\rb","_2":"c"}\n'],
    ['', { FileHeaderInfo: 'USE' }, ''],
    ['"a\nb"', {}, '400 CSVEscapingRecordDelimiter'],
    ['"a\nb', { AllowQuotedRecordDelimiter: true }, '400 CSVParsingError'],
  ])('%j with %j is read as %j', async (data, CSV, result) => {
    expect(await tables.askOf(data, ALL, { InputSerialization: { CSV }, ...toJson })).toBe(result)
  })

  test.each<[CSVOutput, string]>([
    [{}, 'x|y,"""$",,"[1,2]","\n"\n'],
    [{ QuoteFields: 'ALWAYS', QuoteCharacter: '$', QuoteEscapeCharacter: '\\' }, '$x|y$,$"\\$$,$$,$[1,2]$,$\n$\n'],
    [{ FieldDelimiter: '|', RecordDelimiter: '\r\n' }, '"x|y"|"""$"||[1,2]|"\n"\r\n'],
  ])('with %j is written as %j', async (CSV, result) => {
    const data = JSON.stringify({ a: 'x|y', b: '"$', c: null, d: [1, 2], e: '\n' })
    expect(await tables.askOf(data, ALL, { ...json, OutputSerialization: { CSV } })).toBe(result)
  })

  test('may be cut at any byte', () => {
    const dialect = { format: 'CSV', recordDelimiter: '\r\n', fieldDelimiter: '§', quote: '"', quoteEscape: '"' } as const
    const reader = new CsvReader({ ...dialect, header: 'USE', comment: '#', allowsQuotedRecordDelimiter: true }, () => {})
    expect(byteByByte(reader, '\ufeffa§b\r\n"😀\r\n"""§2\r\n3')).toEqual(['{"a":"😀\\r\\n\\"","b":"2"}', '{"a":"3"}'])
  })
})

describe('JSON', () => {
  test('keeps its digits and the order of its members', async () => {
    const record = '{"b":12345678901234567890,"2":1.10,"1":[true,null,{}],"__proto__":"é\\n"}'
    const asked = { ...jsonLines, OutputSerialization: { JSON: { RecordDelimiter: ';' } } }
    expect(await tables.askOf(`\ufeff${record}\r\n\r\n7`, ALL, asked)).toBe(`${record};{"_1":7};`)
  })

  test('may be cut at any byte', () => {
    const text = '\ufeff{ "a\\"" : [ -1.5e2, "😀\\u00e9\\\\", false ] }\n123'
    expect(
      byteByByte(
        jsonReader([], 0, () => {}),
        text,
      ),
    ).toEqual(['{"a\\"":[-150,"😀é\\\\",false]}', '123'])
  })

  test('that is malformed is refused, unless the query has ended before', async () => {
    const deep = '['.repeat(201) + ']'.repeat(201)
    for (const data of ['{"a":1', '{"a"}', '{"a":}', '{1:2}', '[1,]', '[1 2]', '[}', '],', '01', '"\\x"', '"open', "{'a':1}", deep]) {
      expect(await tables.askOf(`{} ${data}`, ALL, json), data).toBe('400 JSONParsingError')
    }
    expect(await tables.ask(`${ALL} LIMIT 1`, json)).toBe('{}\n')
  })

  test('of any size is read where a path leads to small records', async () => {
    await tables.put(JSON.stringify(Array.from({ length: 2000 }, (_, n) => ({ n, text: 'x'.repeat(1000) }))))
    expect(await tables.ask('SELECT MAX(n) n FROM S3Object[*][*]', json)).toBe('{"n":1999}\n')
    expect(await tables.ask('SELECT COUNT(*) FROM S3Object', json)).toBe('400 OverMaxRecordSize')
  })
})

test('text that is not UTF-8 is refused', async () => {
  await tables.put(Buffer.from('"café"', 'latin1'))
  for (const asked of [{}, json]) expect(await tables.ask(ALL, asked)).toBe('400 InvalidTextEncoding')
})

test('a record of the input or of the result has at most 1 MiB', async () => {
  expect(await tables.askOf(`${'x'.repeat(MIB)}\n`, ALL)).toHaveLength(MIB + 1)
  expect(await tables.ask("SELECT _1 || 'x' FROM S3Object")).toBe('400 OverMaxRecordSize')
  await tables.put(`"${`${'x'.repeat(1023)}\n`.repeat(1025)}`)
  for (const asked of [json, { InputSerialization: { CSV: { AllowQuotedRecordDelimiter: true } } }]) {
    expect(await tables.ask('SELECT 1 FROM S3Object', asked)).toBe('400 OverMaxRecordSize')
  }
})

describe('GZIP', () => {
  test('is read through all its members, and refused when it is cut short or something else', async () => {
    const packed = Buffer.concat([gzipSync('a\nb'), gzipSync('c\n')])
    expect(await tables.askOf(packed, ALL, gzip)).toBe('a\nbc\n')
    expect(await tables.askOf(packed.subarray(0, -5), ALL, gzip)).toBe('400 TruncatedInput')
    expect(await tables.askOf('plain text', ALL, gzip)).toBe('400 InvalidCompressionFormat')
  })

  test('is unpacked no further than the query reads', async () => {
    await tables.put(Buffer.concat(Array<Buffer>(1000).fill(gzipSync('row\n'.repeat(MIB / 4)))))
    const events = await Array.fromAsync(tables.events(`${ALL} LIMIT 1`, gzip))
    expect(events.at(-2)?.Stats?.Details?.BytesProcessed).toBeLessThan(MIB)
  })
})

describe('a ScanRange', () => {
  test.each<[string, SelectOptions]>([
    ['\ufeff#\na\né\r\n\nzz', { ...withHeader, ...toJson }],
    ['a\r\né\r\nzz\r\n', { InputSerialization: { CSV: { FileHeaderInfo: 'USE', RecordDelimiter: '\r\n' } }, ...toJson }],
    ['{"a":"é"}\n{"a":"zz"}', jsonLines],
  ])('and its neighbour have each record of %j once', async (data, asked) => {
    await tables.put(data)
    for (let End = 0; End <= Buffer.byteLength(data); End++) {
      const halves = [{ Start: 0, End }, { Start: End + 1 }].map((ScanRange) => tables.ask(ALL, { ...asked, ScanRange }))
      expect((await Promise.all(halves)).join(''), `cut behind ${End}`).toBe('{"a":"é"}\n{"a":"zz"}\n')
    }
  })

  test('has the records that begin in it; an End alone counts from the end', async () => {
    await tables.put('aa\nbb\ncc\n')
    const ranges = [{ Start: 1, End: 3 }, { Start: 4, End: 5 }, { End: 5 }, { End: 99 }]
    expect(await Promise.all(ranges.map((ScanRange) => tables.ask(ALL, { ScanRange })))).toEqual(['bb\n', '', 'cc\n', 'aa\nbb\ncc\n'])
  })
})

test.each<[object, string]>([
  [{ InputSerialization: { Parquet: {} } }, '501 NotImplemented'],
  [{ InputSerialization: { CSV: {}, CompressionType: 'BZIP2' } }, '501 NotImplemented'],
  [{ InputSerialization: { CSV: {}, CompressionType: 'ZIP' } }, '400 InvalidCompressionFormat'],
  [{ InputSerialization: { CSV: {}, JSON: {} } }, '400 ObjectSerializationConflict'],
  [{ InputSerialization: { CSV: { FileHeaderInfo: 'YES' } } }, '400 InvalidFileHeaderInfo'],
  [{ InputSerialization: { CSV: { QuoteCharacter: 'ab' } } }, '400 InvalidRequestParameter'],
  [{ InputSerialization: { CSV: { FieldDelimiter: '\n' } } }, '400 InvalidRequestParameter'],
  [{ InputSerialization: { JSON: { Type: 'YAML' } } }, '400 InvalidJsonType'],
  [{ OutputSerialization: { CSV: { QuoteFields: 'NEVER' } } }, '400 InvalidQuoteFields'],
  [{ OutputSerialization: {} }, '400 MissingRequiredParameter'],
  [{ ExpressionType: 'XPATH' }, '400 InvalidExpressionType'],
  [{ ScanRange: {} }, '400 InvalidScanRange'],
  [{ ScanRange: { Start: 2, End: 1 } }, '400 InvalidScanRange'],
  [{ ScanRange: { Start: -1 } }, '400 InvalidScanRange'],
  [{ ScanRange: { Start: 1 }, ...gzip }, '400 UnsupportedScanRangeInput'],
  [{ ScanRange: { Start: 1 }, ...json }, '400 UnsupportedScanRangeInput'],
])('a request with %j is answered %s', async (asked, answer) => {
  expect(await tables.askOf('a', ALL, asked)).toBe(answer)
})

test.each([
  ['{\r\n"a": 1,\r\n}', 'utf8', '(line 3): JSON does not allow a trailing comma'],
  ['[1,\r]', 'utf8', '(line 2): JSON does not allow a trailing comma'],
  ['{}\n// note\n', 'utf8', '(line 2): JSON does not allow comments'],
  ['\ufeff{}', 'utf16le', 'is UTF-16'],
  ['{}', 'utf16le', 'is UTF-16'],
] as const)('the error for %j in %s names the cause', (text, encoding, cause) => {
  const reader = jsonReader([], 0, () => {})
  expect(() => [...reader.read(Buffer.from(text, encoding)), ...reader.end()]).toThrow(cause)
})

test.each([
  ['a\r\n\r\ncafé\r\n', 'byte 5 (line 3) is not UTF-8'],
  ['a\rb\rcafé\r', 'byte 4 (line 3) is not UTF-8'],
  ['a\n"b\nc"\n', 'byte 2 (line 2) ends inside a quoted field'],
  ['a\n"b', 'byte 2 (line 2) is not closed'],
])('the error for the CSV %j in Latin-1 names the line', (text, cause) => {
  const dialect = { format: 'CSV', recordDelimiter: '\n', fieldDelimiter: ',', quote: '"', quoteEscape: '"' } as const
  const reader = new CsvReader({ ...dialect, header: 'NONE', comment: '#', allowsQuotedRecordDelimiter: false }, () => {})
  const bytes = [...Buffer.from(text, 'latin1')]
  expect(() => [...bytes.flatMap((byte) => [...reader.read(Buffer.of(byte))]), ...reader.end()]).toThrow(cause)
})
