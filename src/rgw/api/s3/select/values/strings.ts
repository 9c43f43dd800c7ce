// SQL's operations on strings. They count characters, not the halves of surrogate pairs.
import { S3Error } from '../../../../common/errors.ts'
import { type Budget, excerpt } from '../limits.ts'

const widthAt = (text: string, at: number): number => ((text.codePointAt(at) ?? 0) > 0xffff ? 2 : 1)

function advance(text: string, from: number, characters: number): number {
  let at = from
  for (let n = 0; n < characters && at < text.length; n++) at += widthAt(text, at)
  return at
}

export function lengthOf(text: string): number {
  let length = 0
  for (let at = 0; at < text.length; at += widthAt(text, at)) length++
  return length
}

/** The first character is number 1. Positions before it count towards the length. */
export function substring(text: string, start: number, length: number): string {
  if (length < 0) throw new S3Error('EvaluatorInvalidArguments', 'The length of a SUBSTRING cannot be negative.')
  const from = advance(text, 0, start - 1)
  return text.slice(from, advance(text, from, length + Math.min(0, start - 1)))
}

export const SIDES = ['LEADING', 'TRAILING', 'BOTH'] as const
export type Side = (typeof SIDES)[number]

export function trim(text: string, characters: string, side: Side): string {
  const unwanted = new Set<number | undefined>()
  for (const character of characters) unwanted.add(character.codePointAt(0))
  let [from, to] = [0, text.length]
  while (side !== 'TRAILING' && unwanted.has(text.codePointAt(from))) from += widthAt(text, from)
  while (side !== 'LEADING' && to > from && unwanted.has(text.codePointAt(to - widthAt(text, to - 2)))) to -= widthAt(text, to - 2)
  return text.slice(from, to)
}

const [ANY_ONE, ANY_RUN] = [-1, -2]
const STEPS_PER_PATTERN_CHARACTER = 8

/** The code points of a pattern, with the two above for its wildcards. */
function likePattern(pattern: string, escaper: string | undefined): number[] {
  if (escaper !== undefined && lengthOf(escaper) !== 1)
    throw new S3Error('LikeInvalidInputs', 'The ESCAPE value must be a single character.')
  const points: number[] = []
  let escaped = false
  for (const character of pattern) {
    const wildcard = character === '%' ? ANY_RUN : character === '_' ? ANY_ONE : undefined
    if (escaped && !wildcard && character !== escaper) break
    if (escaped || character !== escaper) points.push(wildcard && !escaped ? wildcard : (character.codePointAt(0) as number))
    escaped = !escaped && character === escaper
  }
  if (!escaped) return points
  throw new S3Error(
    'EvaluatorLikePatternInvalidEscapeSequence',
    `In the pattern ${excerpt(pattern)}, the escape character must be followed by %, _ or itself.`,
  )
}

/** Matches a LIKE pattern, backtracking only to the last `%`. A regular expression would try all of them, in exponential time. */
export function isLike(text: string, pattern: string, escaper: string | undefined, budget: Budget): boolean {
  budget.spend(pattern.length * STEPS_PER_PATTERN_CHARACTER)
  const points = likePattern(pattern, escaper)
  let next = 0
  let afterRun = -1
  let runEnd = 0
  for (let at = 0; at < text.length; ) {
    if (points[next] === ANY_RUN) {
      afterRun = ++next
      runEnd = at
      if (next === points.length) return true
    } else if (points[next] === ANY_ONE || points[next] === text.codePointAt(at)) {
      at += widthAt(text, at)
      next++
    } else {
      if (afterRun < 0) return false
      budget.spend(next - afterRun)
      runEnd += widthAt(text, runEnd)
      at = runEnd
      next = afterRun
    }
  }
  while (points[next] === ANY_RUN) next++
  return next === points.length
}
