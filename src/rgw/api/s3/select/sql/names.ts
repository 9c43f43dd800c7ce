// Parses names and paths, and defines the reserved words.
import { S3Error } from '../../../../common/errors.ts'
import { DEPTH_MAX, nestedTooDeeply } from '../limits.ts'
import { Name, type WildStep } from '../values/path.ts'
import type { Tokens } from './tokens.ts'

/** SQL keywords that S3 Select does not support. */
const unsupported = new Set('DISTINCT GROUP HAVING ORDER JOIN INNER CROSS UNION INTERSECT EXCEPT'.split(' '))
/** AWS reserves more words. Here a column can be named `date` or `value` without quotes. */
const reserved = new Set(
  'SELECT FROM WHERE LIMIT AS AND OR NOT IS IN BETWEEN LIKE ESCAPE CASE WHEN THEN ELSE END FOR NULL MISSING TRUE FALSE'.split(' '),
)

/** @throws S3Error if the next word starts an unsupported SQL construct. */
export function refuseUnsupported(tokens: Tokens): void {
  const { key } = tokens.peek()
  if (key === 'SELECT') throw new S3Error('UnsupportedSqlStructure', 'Subqueries are not supported.')
  if (unsupported.has(key))
    throw new S3Error('UnsupportedSqlOperation', `${key} is not supported. To use it as a name, enclose it in double quotes.`)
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
