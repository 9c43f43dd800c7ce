// Parses names and the paths behind them, and knows the words that cannot be names.
import { S3Error } from '../../common/errors.ts'
import { DEPTH_MAX, nestedTooDeeply } from '../limits.ts'
import { Name, type WildStep } from '../values/path.ts'
import type { Tokens } from './tokens.ts'

/** Words of SQL that S3 Select does not have. */
const unsupported = new Set('DISTINCT GROUP HAVING ORDER JOIN INNER CROSS UNION INTERSECT EXCEPT'.split(' '))
/** Fewer than AWS reserves: a column may be called `date` or `value` without quotes. */
const reserved = new Set(
  'SELECT FROM WHERE LIMIT AS AND OR NOT IS IN BETWEEN LIKE ESCAPE CASE WHEN THEN ELSE END FOR NULL MISSING TRUE FALSE'.split(' '),
)

/** @throws S3Error when the next word begins a part of SQL that S3 Select does not have. */
export function refuseUnsupported(tokens: Tokens): void {
  const { key } = tokens.peek()
  if (key === 'SELECT') throw new S3Error('UnsupportedSqlStructure', 'S3 Select has no subqueries.')
  if (unsupported.has(key)) throw new S3Error('UnsupportedSqlOperation', `S3 Select has no ${key}. As a name it needs double quotes.`)
}

export function acceptName(tokens: Tokens): Name | undefined {
  refuseUnsupported(tokens)
  const { kind, key } = tokens.peek()
  return kind === 'quoted name' || (kind === 'word' && !reserved.has(key)) ? new Name(tokens.take().text, kind !== 'word') : undefined
}

function afterDot(tokens: Tokens): WildStep {
  if (tokens.accept('*')) return '.*'
  const { kind } = tokens.peek()
  if (kind !== 'word' && kind !== 'quoted name') tokens.fail('ParseInvalidPathComponent', 'a name')
  return new Name(tokens.take().text, kind !== 'word')
}

function inBrackets(tokens: Tokens): WildStep {
  if (tokens.accept('*')) return '[*]'
  return tokens.peek().kind === 'string' ? new Name(tokens.take().text, true) : tokens.wholeNumber('ParseInvalidPathComponent')
}

export function parseSteps(tokens: Tokens): WildStep[] {
  const steps: WildStep[] = []
  for (let mark = tokens.accept('.', '['); mark; mark = tokens.accept('.', '[')) {
    if (steps.length === DEPTH_MAX) throw nestedTooDeeply()
    steps.push(mark === '.' ? afterDot(tokens) : inBrackets(tokens))
    if (mark === '[') tokens.expect(']')
  }
  return steps
}
