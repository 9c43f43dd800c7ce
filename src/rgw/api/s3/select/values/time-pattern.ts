// Writes a timestamp by a pattern of TO_STRING, such as `MMMM d, y`.
import { S3Error } from '../../../../common/errors.ts'
import { excerpt, SCALAR_MAX_LENGTH } from '../limits.ts'
import { offsetText, padded, type Timestamp } from './timestamp.ts'

const MONTHS = 'January February March April May June July August September October November December'.split(' ')

function month(time: Timestamp, width: number): string {
  if (width <= 2) return padded(time.part('MONTH'), width)
  const name = MONTHS[time.part('MONTH') - 1] as string
  return width === 4 ? name : name.slice(0, width === 3 ? 3 : 1)
}

function offset(time: Timestamp, width: number): string {
  const text = offsetText(time.offset ?? 0)
  if (width === 3 || width === 5) return text
  return text.replace(width === 1 ? /:(00)?/ : ':', '')
}

const fraction = (time: Timestamp, width: number): string => time.fraction.slice(0, width).padEnd(width, '0')

/** The maximum repetition count and the formatter of each pattern letter. */
const letters: Readonly<Record<string, readonly [widthMax: number, write: (time: Timestamp, width: number) => string]>> = {
  y: [4, (time, width) => padded(width === 2 ? time.part('YEAR') % 100 : time.part('YEAR'), width)],
  M: [5, month],
  d: [2, (time, width) => padded(time.part('DAY'), width)],
  a: [1, (time) => (time.part('HOUR') < 12 ? 'AM' : 'PM')],
  h: [2, (time, width) => padded(time.part('HOUR') % 12 || 12, width)],
  H: [2, (time, width) => padded(time.part('HOUR'), width)],
  m: [2, (time, width) => padded(time.part('MINUTE'), width)],
  s: [2, (time, width) => padded(time.part('SECOND'), width)],
  S: [9, fraction],
  n: [1, (time) => String(Number(fraction(time, 9)))],
  X: [5, (time, width) => (time.offset ? offset(time, width) : 'Z')],
  x: [5, offset],
}

/** @throws S3Error for a pattern that is not valid. */
export function formatTimestamp(time: Timestamp, pattern: string): string {
  if (pattern.length > SCALAR_MAX_LENGTH) {
    throw new S3Error('EvaluatorInvalidArguments', `The pattern of TO_STRING is longer than ${SCALAR_MAX_LENGTH} characters.`)
  }
  return pattern.replace(/([A-Za-z])\1*|'(?:[^']|'')*'|'/g, (token, letter: string | undefined) => {
    if (token === "'")
      throw new S3Error(
        'EvaluatorUnterminatedTimestampFormatPatternToken',
        `The TO_STRING pattern ${excerpt(pattern)} has an opening single quote but no closing quote.`,
      )
    if (letter === undefined) return token.slice(1, -1).replaceAll("''", "'") || "'"
    const known = letters[letter]
    if (known && token.length <= known[0]) return known[1](time, token.length)
    const code = known ? 'EvaluatorInvalidTimestampFormatPatternSymbol' : 'EvaluatorInvalidTimestampFormatPatternToken'
    throw new S3Error(code, `${excerpt(token)} is not valid in a TO_STRING pattern.`)
  })
}
