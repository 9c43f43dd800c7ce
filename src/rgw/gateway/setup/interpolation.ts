// Expands ${NAME} in the texts of a setup file, as the section "Interpolation" of the Compose specification says. Two things differ. A
// variable without a value is an error instead of an empty text. $NAME is not expanded, because passwords and keys contain such texts.
import { SepiolaError } from '../../../base/mod.ts'

const NESTING_MAX = 16
const LENGTH_MAX = 1 << 20
const EXPRESSION_START = /\$\{([A-Za-z_]\w*)(\}|:?[-?+])/y
const FORMS = `write \${NAME}, \${NAME:-default} or \${NAME:?message}, or $$ for a dollar sign`

export interface Expansion {
  readonly value: string
  /** The value with a plain letter in the place of each variable and each $$. What remains is what the file itself says. */
  readonly written: string
}
const literal = (text: string): Expansion => ({ value: text, written: text })

function fail(message: string): never {
  throw new SepiolaError('EINVAL', message)
}

/** Returns the index of the brace that closes an expression. */
function endOf(text: string, from: number): number {
  for (let at = from, depth = 1; at < text.length; at++) {
    if (text[at] === '{') depth++
    else if (text[at] === '}' && --depth === 0) return at
  }
  return fail(`a closing brace is missing; ${FORMS}`)
}

function evaluate(name: string, operator: string, word: () => Expansion): Expansion {
  const value = Object.hasOwn(process.env, name) ? process.env[name] : undefined
  const counts = operator.length === 1 && operator !== '}' ? value !== undefined : Boolean(value)
  if (operator.endsWith('+')) return counts ? word() : literal('')
  if (counts) return { value: value as string, written: 'x' }
  if (operator.endsWith('-')) return word()
  const advice = operator === '}' ? '' : word().value
  return fail(`the variable ${name} is ${value === undefined ? 'not set' : 'empty'}: ${advice || "set it in the server's environment"}`)
}

function expand(text: string, isPolicy: boolean, depth: number): Expansion {
  if (depth > NESTING_MAX) fail(`variables are nested more than ${NESTING_MAX} levels deep`)
  let [value, written, done] = ['', '', 0]
  for (let at = text.indexOf('$'); at >= 0; at = text.indexOf('$', Math.max(at + 1, done))) {
    EXPRESSION_START.lastIndex = at
    const [start, name = '', operator = ''] = EXPRESSION_START.exec(text) ?? []
    const before = text.slice(done, at)
    let part: Expansion
    if (start) {
      const end = operator === '}' ? at + start.length - 1 : endOf(text, at + start.length)
      part = evaluate(name, operator, () => expand(text.slice(at + start.length, end), isPolicy, depth + 1))
      done = end + 1
    } else if (!isPolicy && text[at + 1] === '$') {
      part = { value: '$', written: 'x' }
      done = at + 2
    } else if (!isPolicy && text[at + 1] === '{') return fail(`this is not a valid variable; ${FORMS}`)
    else continue
    value += before + part.value
    written += before + part.written
    if (value.length > LENGTH_MAX) fail(`the text expands to more than ${LENGTH_MAX} characters`)
  }
  return { value: value + text.slice(done), written: written + text.slice(done) }
}

/** @throws SepiolaError EINVAL. Its message never quotes a value. */
export const interpolate = (text: string): Expansion => expand(text, false, 0)

/** Leaves the variables of the policy language as they are, such as ${aws:username} and ${$}. */
export const interpolateInPolicy = (text: string): string => expand(text, true, 0).value
