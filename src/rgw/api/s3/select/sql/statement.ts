// The parser for the SELECT statement and its FROM, WHERE and LIMIT clauses.
import { S3Error } from '../../../../common/errors.ts'
import type { ReportMemory } from '../limits.ts'
import type { Name } from '../values/path.ts'
import { parseExpression } from './expression.ts'
import { acceptName, parseSteps, refuseUnsupported } from './names.ts'
import type { Column, Statement } from './syntax.ts'
import { Tokens } from './tokens.ts'

/** The approximate memory of a parsed and compiled token. */
const TOKEN_BYTES = 200

const parseAlias = (tokens: Tokens): Name | undefined =>
  tokens.accept('AS') ? (acceptName(tokens) ?? tokens.fail('ParseExpectedIdentForAlias', 'a name')) : acceptName(tokens)

function parseColumns(tokens: Tokens): Statement['columns'] {
  if (tokens.peek().key === 'FROM') tokens.fail('ParseEmptySelect', 'a column list')
  const columns: Column[] = []
  do {
    if (tokens.accept('*')) {
      if (columns.length === 0 && tokens.peek().key !== ',') return '*'
      throw new S3Error(
        'ParseAsteriskIsNotAloneInSelectList',
        'To select * together with other columns, qualify it with the table alias, as in s.*',
      )
    }
    columns.push({ expression: parseExpression(tokens), alias: parseAlias(tokens) })
  } while (tokens.accept(','))
  return columns
}

function parseSource(tokens: Tokens): Pick<Statement, 'from' | 'alias'> {
  tokens.expect('FROM', 'ParseSelectMissingFrom')
  if (!tokens.accept('S3OBJECT', 'STDIN')) tokens.fail('InvalidDataSource', 'S3Object')
  const from = parseSteps(tokens)
  if (from.length > 0 && from[0] !== '[*]') throw new S3Error('InvalidKeyPath', 'A path in the FROM clause must start with S3Object[*].')
  const alias = parseAlias(tokens)
  if (tokens.accept(','))
    throw new S3Error('MultipleDataSourcesUnsupported', 'The FROM clause lists more than one data source, which is not supported.')
  return { from, alias }
}

function parseLimit(tokens: Tokens): number {
  if (!tokens.accept('LIMIT')) return Number.POSITIVE_INFINITY
  if (tokens.accept('-')) throw new S3Error('EvaluatorNegativeLimit', 'LIMIT cannot be negative.')
  return tokens.wholeNumber()
}

/** @throws S3Error with one of AWS's parse error codes. */
export function parseStatement(sql: string, hold: ReportMemory): Statement {
  const tokens = new Tokens(sql)
  tokens.expect('SELECT')
  const columns = parseColumns(tokens)
  const source = parseSource(tokens)
  const where = tokens.accept('WHERE') && parseExpression(tokens)
  const limit = parseLimit(tokens)
  refuseUnsupported(tokens)
  tokens.accept(';')
  if (tokens.peek().kind !== 'end') tokens.fail('ParseUnexpectedToken', 'the end of the query')
  hold(2 * sql.length + TOKEN_BYTES * tokens.takenCount)
  return { columns, ...source, where, limit }
}
