// S3 Select: SQL from its grammar, and the CSV and JSON that it reads.
import { gzipSync } from 'node:zlib'
import type { Draw } from '../engine/draw.ts'
import type { Target } from '../engine/target.ts'
import { mutateBytes } from '../mutate/bytes.ts'
import { mutateJson } from '../mutate/json.ts'
import { mutateText, NUMBERS, oddText, repetitions } from '../mutate/text.ts'
import { xmlOf } from '../mutate/xml.ts'
import { startGateway } from './gateway.ts'
import { request } from './request.ts'

interface Input {
  readonly sql: string
  readonly data: string | Uint8Array
  /** Elements of the request beside the expression. */
  readonly settings: object
}

const ROW = { n: 12, f: -0.5, t: 'some "text"', d: '2020-02-29T12:00:00.5+01:00', list: [1, { a: null }, true] }
const CSV = 'n,f,t,d\r\n12,-0.5,"some ""text"", more",2020-02-29T12:00Z\n#comment\n,1e3,é,2020T\n'
const SQL_MAX = 250_000

/** N, T, D, B and V stand for an expression that is a number, text, a date, true or false, and any value. */
// biome-ignore format: a table
const grammar: Record<string, readonly string[]> = {
  N: ['N + N', 'N - N', 'N * N', 'N / N', 'N % N', '- N', '(N)', 'CAST(V AS INT)', 'CAST(V AS FLOAT)', 'CAST(V AS DECIMAL)', 'CHAR_LENGTH(T)', 'EXTRACT(UNIT FROM D)', 'DATE_DIFF(UNIT, D, D)'],
  T: ['T || V', 'LOWER(T)', 'UPPER(T)', 'SUBSTRING(T, N, N)', 'SUBSTRING(T FROM N)', 'TRIM(LEADING T FROM T)', 'TRIM(T)', 'CAST(V AS STRING)', 'TO_STRING(D, FORMAT)'],
  D: ['DATE_ADD(UNIT, N, D)', 'TO_TIMESTAMP(T)', 'CAST(s.d AS TIMESTAMP)', 'UTCNOW()'],
  B: ['B AND B', 'B OR B', 'NOT B', 'V = V', 'N < N', 'D >= D', 'V IS NOT NULL', 'V IS MISSING', 'N BETWEEN N AND N', 'V IN (V, V)', 'T LIKE T', "T LIKE '%_t%' ESCAPE T", 'CAST(V AS BOOL)'],
  V: ['N', 'T', 'D', 'B', 'COALESCE(V, V)', 'NULLIF(V, V)', 'CASE WHEN B THEN V ELSE V END', 'CASE V WHEN V THEN V END', '[V, V]'],
}
const statements = [
  'SELECT V, V AS x FROM S3Object s',
  'SELECT * FROM S3Object s WHERE B LIMIT 5',
  'SELECT SUM(N), AVG(N), MIN(V), MAX(D), COUNT(*) FROM S3Object s',
  'SELECT V FROM S3Object[*].list[*] s',
]
const words = [...new Set([...statements, ...Object.values(grammar).flat()].join(' ').split(' ')), '--', '/*', '*/']

function expand(draw: Draw, template: string, depth: number): string {
  const quoted = (text: string): string => `'${text.replaceAll("'", "''")}'`
  const leaves: Record<string, () => string> = {
    N: () =>
      draw.pick(['s.n', 's.f', '3', draw.pick(NUMBERS.filter((text) => /^[\d.e-]+$/.test(text))), '9'.repeat(draw.pick([19, 40, 990]))]),
    T: () => draw.pick(['s.t', 's.d', "'%e_'", quoted(oddText(draw, { max: 50_000 }))]),
    D: () => draw.pick(['`2020-01-31T`', '`0001-01-01T00:00:00.000000001-23:59`', '`9999-12-31T23:59:59.999Z`', 'TO_TIMESTAMP(s.d)']),
    B: () => draw.pick(['TRUE', 'FALSE', 'NULL']),
    V: () =>
      draw.pick(['NULL', 'MISSING', 's._1', 's."t"', 's.list', 's.list[1].a', "s['n']", expand(draw, draw.pick(['N', 'T', 'D']), 0)]),
    UNIT: () => draw.pick(['year', 'month', 'day', 'hour', 'minute', 'second']),
    FORMAT: () => quoted(mutateText(draw, "yyyy-MMMM-dd'T'hh:mm:ss.SSS a n XXX", { max: 2000 })),
  }
  return template.replace(/\b([NTDBV]|UNIT|FORMAT)\b(?!["'])/g, (symbol) => {
    const rules = grammar[symbol]
    return rules && depth > 0 && draw.chance(0.75) ? expand(draw, draw.pick(rules), depth - 1) : leaves[symbol]!()
  })
}

/** One rule applied to its own result many times. */
function nested(draw: Draw): string {
  const symbol = draw.pick(Object.keys(grammar))
  const [before = '', after = ''] = expand(draw, draw.pick(grammar[symbol]!).replace(new RegExp(`\\b${symbol}\\b`), '\0\0\0'), 0).split(
    '\0\0\0',
  )
  const times = repetitions(draw, before.length + after.length, SQL_MAX)
  return `SELECT ${before.repeat(times)}${expand(draw, symbol, 0)}${after.repeat(times)} FROM S3Object s`
}

const outputOf = (draw: Draw): object => ({ OutputSerialization: draw.pick([{ CSV: {} }, { JSON: {} }]) })
const withHeader = { CSV: { FileHeaderInfo: 'USE' } }

function query(draw: Draw): Input {
  const sql = draw.chance(0.15) ? nested(draw) : expand(draw, draw.pick(statements), 3)
  const [data, InputSerialization] = draw.pick([
    [CSV, withHeader],
    [JSON.stringify(ROW), { JSON: { Type: 'DOCUMENT' } }],
  ])
  return {
    sql: draw.chance(0.25) ? mutateText(draw, sql, { words, max: SQL_MAX }) : sql,
    data,
    settings: { InputSerialization, ...outputOf(draw) },
  }
}

function withData(draw: Draw, text: string, format: object): Input {
  const sql = draw.pick([
    'SELECT * FROM S3Object',
    'SELECT s.t, s.n + 1, s.f * s.n FROM S3Object s',
    'SELECT SUM(s.f), MAX(s.n) FROM S3Object s',
    'SELECT * FROM S3Object[*].*',
  ])
  const isGzip = draw.chance(0.15)
  const bytes = isGzip ? gzipSync(text) : Buffer.from(text)
  const range = draw.chance(0.15) ? { ScanRange: { Start: draw.below(40), End: draw.pick([40, 70, draw.pick(NUMBERS)]) } } : {}
  const InputSerialization = { CompressionType: isGzip ? 'GZIP' : 'NONE', ...format }
  return { sql, data: draw.chance(0.15) ? mutateBytes(draw, bytes) : bytes, settings: { InputSerialization, ...outputOf(draw), ...range } }
}
const dataMax = (draw: Draw): number => draw.pick([20_000, 20_000, 20_000, 20_000, 200_000])

function csvData(draw: Draw): Input {
  const marks = ['FieldDelimiter', 'RecordDelimiter', 'QuoteCharacter', 'QuoteEscapeCharacter', 'Comments']
  const dialect = Object.fromEntries(draw.list(0, 2, () => [draw.pick(marks), draw.pick([',', '"', '\\', '\n', ',,', 'é', '😀', '', 't'])]))
  const options = { FileHeaderInfo: draw.pick(['USE', 'USE', 'NONE', 'IGNORE']), AllowQuotedRecordDelimiter: draw.chance(0.3), ...dialect }
  return withData(draw, mutateText(draw, CSV, { max: dataMax(draw) }), { CSV: options })
}
function jsonData(draw: Draw): Input {
  const text = draw.list(1, 2, () => mutateJson(draw, ROW, { max: dataMax(draw), words: ['\\u12', '\\ud800', '\\'] })).join('\n')
  return withData(draw, text, { JSON: { Type: draw.pick(['LINES', 'DOCUMENT']) } })
}

const select =
  (generate: (draw: Draw) => Input): Target<Input> =>
  async (harness) => {
    const gateway = await startGateway(harness)
    return {
      ...gateway,
      generate,
      async send({ sql, data, settings }) {
        await gateway.must(gateway.s3(request('PUT /BUCKET/table', {}, data)))
        const body = xmlOf({ SelectObjectContentRequest: { Expression: sql, ExpressionType: 'SQL', ...settings } })
        const { ok, text } = await gateway.s3(request('POST /BUCKET/table?select&select-type=2', {}, body))
        return ok && !text.includes(':error-code')
      },
    }
  }

export const sql = select(query)
export const csv = select(csvData)
export const json = select(jsonData)
