// Parses a JSON file that a person wrote. JSON.parse often reports neither the line nor the cause of an error, so a failed parse is explained here.
import { SepiolaError } from '../errors.ts'
import { textOf } from './text-file.ts'

/** The token that the grammar allows next. */
type ExpectedToken = 'value' | 'key' | 'colon' | 'separator'
interface JsonProblem {
  readonly at: number
  readonly cause: string
}

const SCALAR = /true|false|null|-?(?:0|[1-9]\d*)(?:\.\d+)?(?:[eE][+-]?\d+)?/y
const ESCAPE = /\\(?:["\\/bfnrt]|u[\da-fA-F]{4})/y

function endOfMatch(pattern: RegExp, text: string, at: number): number | undefined {
  pattern.lastIndex = at
  return pattern.test(text) ? pattern.lastIndex : undefined
}

/** The offset after the string that begins at `start`. */
function endOfString(text: string, start: number): number | JsonProblem {
  for (let at = start + 1; at < text.length && text[at] !== '\n'; ) {
    if (text[at] === '"') return at + 1
    if (text.charCodeAt(at) < 0x20) return { at, cause: 'a string contains a tab or another control character; write it as an escape' }
    const next = text[at] === '\\' ? endOfMatch(ESCAPE, text, at) : at + 1
    if (next === undefined) return { at, cause: 'a string contains an invalid escape; write a backslash as \\\\' }
    at = next
  }
  return { at: start, cause: 'a string has no closing quote on its line' }
}

function unexpected(text: string, at: number, wanted: string): JsonProblem {
  const found = String.fromCodePoint(text.codePointAt(at) as number)
  if (found === '#' || text.startsWith('//', at) || text.startsWith('/*', at)) return { at, cause: 'JSON does not allow comments' }
  if ("'\u2018\u2019\u201c\u201d\u201e".includes(found)) return { at, cause: `strings need straight double quotes ("), not ${found}` }
  const code = (found.codePointAt(0) as number).toString(16).toUpperCase().padStart(4, '0')
  return { at, cause: `expected ${wanted}, found ${/[!-~]/.test(found) ? `'${found}'` : `the character U+${code}`}` }
}

/** The first violation of the grammar (RFC 8259) in a text that JSON.parse has refused. */
function findProblem(text: string): JsonProblem {
  /** The offsets of the brackets that are still open. */
  const open: number[] = []
  let expected: ExpectedToken = 'value'
  let previous = -1
  for (let at = 0; at < text.length; ) {
    const found = text[at] as string
    if (' \t\n'.includes(found)) {
      at++
      continue
    }
    const closer = open.length === 0 ? undefined : text[open.at(-1) as number] === '{' ? '}' : ']'
    let next: number | JsonProblem | undefined = at + 1
    if (found === closer && text[previous] === ',') return { at: previous, cause: `JSON does not allow a trailing comma before '${found}'` }
    if (found === closer && (expected === 'separator' || previous === open.at(-1))) {
      open.pop()
      expected = 'separator'
    } else if (expected === 'separator') {
      if (found !== ',' || !closer) return unexpected(text, at, closer ? `a comma or '${closer}'` : 'the end of the file')
      expected = closer === '}' ? 'key' : 'value'
    } else if (expected === 'colon') {
      if (found !== ':') return unexpected(text, at, 'a colon')
      expected = 'value'
    } else if (expected === 'key') {
      if (found !== '"') return unexpected(text, at, 'a property name in double quotes')
      next = endOfString(text, at)
      expected = 'colon'
    } else if (found === '{' || found === '[') {
      open.push(at)
      expected = found === '{' ? 'key' : 'value'
    } else {
      next = found === '"' ? endOfString(text, at) : endOfMatch(SCALAR, text, at)
      expected = 'separator'
    }
    if (typeof next !== 'number') return next ?? unexpected(text, at, 'a value')
    previous = at
    at = next
  }
  const unclosed = open.at(-1)
  return unclosed === undefined ? { at: 0, cause: 'the file is empty' } : { at: unclosed, cause: `'${text[unclosed]}' is never closed` }
}

/**
 * Parses a file in any of the encodings and line endings of `textOf`.
 * @param what names the file in the message: 'the topology racks.json'.
 * @throws SepiolaError EINVAL with the line, the column and the cause.
 */
export function parseJsonFile(file: Uint8Array | string, what: string): unknown {
  const text = typeof file === 'string' ? file.replace(/\r\n?/g, '\n') : textOf(file)
  try {
    return JSON.parse(text)
  } catch (error) {
    const { at, cause } = findProblem(text)
    const lines = text.slice(0, at).split('\n')
    const place = `line ${lines.length}, column ${(lines.at(-1) as string).length + 1}`
    throw new SepiolaError('EINVAL', `${what} is not valid JSON: ${place}: ${cause}`, { cause: error })
  }
}
