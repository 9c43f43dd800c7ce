// Glob patterns as in node:fs: braces, `**`, `*`, `?`, character classes and bash's extended groups. A backslash is treated as a slash.
//
// The matcher tracks all positions that the pattern may have reached in a name simultaneously. Matching therefore takes time proportional
// to the pattern's length times the name's length.
import { codedTypeError } from './errors.ts'

export const GLOBSTAR = Symbol('**')
type Matches = (name: string) => boolean
/** One component of a pattern: a literal name, a matcher, or `**`. */
export type Part = string | Matches | typeof GLOBSTAR

/** The maximum number of patterns that brace expansion may produce. */
const PATTERNS_MAX = 100_000

/**
 * Expands braces and splits each pattern into components. An absolute pattern starts with '', and a pattern that matches only directories
 * ends with ''.
 */
export const parseGlob = (pattern: string): Part[][] =>
  expandBraces(pattern.replaceAll('\\', '/')).map((one) => tidy(one.split(/\/+/)).map(partOf))

/** Removes redundant components: '.', a name followed by '..', and repeated `**`. */
function tidy(names: readonly string[]): string[] {
  const kept: string[] = []
  for (const [i, name] of names.entries()) {
    const last = kept.at(-1)
    if ((name === '.' && i > 0 && i < names.length - 1) || (name === '**' && last === '**')) continue
    if (name === '..' && last && last !== '.' && last !== '..' && last !== '**') kept.pop()
    else kept.push(name)
  }
  if (kept.length === 2 && kept[0] === '.' && kept[1] === '') kept.pop()
  return kept.length === 0 ? ['.'] : kept
}

function partOf(name: string): Part {
  if (name === '**') return GLOBSTAR
  if (!/[*?[]|[+@!]\(/.test(name)) return name
  const step = parseNames([...name])
  // The literal prefix and suffix reject most names cheaply.
  const head = name.includes('(') ? '' : (name.split(/[*?[]/)[0] as string)
  const tail = name.includes('(')
    ? ''
    : (name
        .slice(head.length)
        .split(/[*?\]]/)
        .at(-1) as string)
  return (text) => {
    if (!text.startsWith(head) || !text.endsWith(tail)) return false
    const chars = [...text]
    const from = new Uint8Array(chars.length + 1)
    from[0] = 1
    return step(chars, from)[chars.length] === 1
  }
}

/** Returns whether a pattern matches the path with these components. A trailing `**` matches only descendants. */
export function matchesPath(parts: readonly Part[], names: readonly string[], at = 0, i = 0): boolean {
  if (at === parts.length) return i === names.length
  const part = parts[at] as Part
  if (part === GLOBSTAR) {
    for (let next = i; ; next++) {
      if ((next > i || at < parts.length - 1) && matchesPath(parts, names, at + 1, next)) return true
      if (next >= names.length || names[next]?.startsWith('.')) return false
    }
  }
  const name = names[i]
  return name !== undefined && (typeof part === 'string' ? part === name : part(name)) && matchesPath(parts, names, at + 1, i + 1)
}

// --- matching within a name ---

/** One entry for each position in a name, including its end: 1 if the pattern may have reached that position. */
type Places = Uint8Array
/** Maps the positions reached so far to the next positions. */
type Step = (name: readonly string[], from: Places) => Places

const follow =
  (steps: readonly Step[]): Step =>
  (name, from) => {
    let places = from
    for (const step of steps) places = step(name, places)
    return places
  }
const character =
  (is: Matches): Step =>
  (name, from) => {
    const to = new Uint8Array(from.length)
    for (let at = 0; at < name.length; at++) if (from[at] === 1 && is(name[at] as string)) to[at + 1] = 1
    return to
  }
/** A leading dot is matched only by a literal dot. */
const wild =
  (step: Step): Step =>
  (name, from) => {
    if (name[0] !== '.' || from[0] === 0) return step(name, from)
    const visible = from.slice()
    visible[0] = 0
    return step(name, visible)
  }
const anything: Step = wild((_name, from) => {
  const first = from.indexOf(1)
  return first < 0 ? from : new Uint8Array(from.length).fill(1, first)
})
const either = (a: Places, b: Places): Places => a.map((reached, at) => reached | (b[at] as number))
const anyOf =
  (choices: readonly Step[]): Step =>
  (name, from) =>
    choices.map((choice) => choice(name, from)).reduce(either)
/** Matches one or more times. */
const repeated =
  (step: Step): Step =>
  (name, from) => {
    let reached = step(name, from)
    for (let more = reached; more.includes(1); ) {
      const next = step(name, more)
      more = next.map((is, at) => is & ~(reached[at] as number))
      reached = either(reached, next)
    }
    return reached
  }
const orNothing =
  (step: Step): Step =>
  (name, from) =>
    either(from, step(name, from))
/** Matches anything, but only from positions where no choice followed by the rest of the pattern matches to the end. */
const noneOf = (choices: Step, rest: Step): Step => {
  const excluded = follow([choices, rest])
  return (name, from) => {
    const kept = from.map((reached, at) => {
      if (reached === 0) return 0
      const one = new Uint8Array(from.length)
      one[at] = 1
      return 1 - (excluded(name, one)[name.length] as number)
    })
    return anything(name, kept)
  }
}

function parseNames(text: readonly string[]): Step {
  const steps: Step[] = []
  for (let i = 0; i < text.length; ) {
    const char = text[i] as string
    const end = text[i + 1] === '(' && '?*+@!'.includes(char) ? closing(text, i + 1) : -1
    if (end > 0) {
      const choices = anyOf(alternatives(text.slice(i + 2, end)).map(parseNames))
      if (char === '!') steps.push(noneOf(choices, parseNames(text.slice(end + 1))))
      else if (char === '@') steps.push(choices)
      else if (char === '?') steps.push(orNothing(choices))
      else steps.push(char === '+' ? repeated(choices) : orNothing(repeated(choices)))
      i = end + 1
      continue
    }
    const found = char === '[' ? parseClass(text, i) : undefined
    if (char === '*') steps.push(anything)
    else if (char === '?') steps.push(wild(character(() => true)))
    else steps.push(found ? wild(character(found.matches)) : character((other) => other === char))
    i = found?.end ?? i + 1
  }
  return follow(steps)
}

/** Returns the index of the parenthesis that closes the group at `open`, or -1. */
function closing(text: readonly string[], open: number): number {
  let depth = 0
  for (let i = open; i < text.length; i++) {
    if (text[i] === '(') depth++
    else if (text[i] === ')' && --depth === 0) return i
  }
  return -1
}
function alternatives(text: readonly string[]): string[][] {
  const parts: string[][] = [[]]
  let depth = 0
  for (const char of text) {
    if (char === '(') depth++
    else if (char === ')') depth--
    if (char === '|' && depth === 0) parts.push([])
    else parts.at(-1)?.push(char)
  }
  return parts
}

const classes: Readonly<Record<string, RegExp>> = {
  alnum: /[\p{L}\p{Nl}\p{Nd}]/u,
  alpha: /[\p{L}\p{Nl}]/u,
  ascii: /\p{ASCII}/u,
  blank: /[\p{Zs}\t]/u,
  cntrl: /\p{Cc}/u,
  digit: /\p{Nd}/u,
  graph: /[^\p{Z}\p{C}]/u,
  lower: /\p{Ll}/u,
  print: /\P{C}/u,
  punct: /\p{P}/u,
  space: /[\p{Z}\t\r\n\v\f]/u,
  upper: /\p{Lu}/u,
  word: /[\p{L}\p{Nl}\p{Nd}\p{Pc}]/u,
  xdigit: /[A-Fa-f0-9]/,
}
/** Parses the character class that starts at `open`. Returns undefined if it is not closed. */
function parseClass(text: readonly string[], open: number): { matches: Matches; end: number } | undefined {
  const isNegated = text[open + 1] === '!' || text[open + 1] === '^'
  const members: Matches[] = []
  const first = open + (isNegated ? 2 : 1)
  for (let i = first; i < text.length; ) {
    const char = text[i] as string
    if (char === ']' && i > first) return { matches: (other) => members.some((is) => is(other)) !== isNegated, end: i + 1 }
    const name = char === '[' ? /^\[:(\w+):\]/.exec(text.slice(i, i + 12).join(''))?.[1] : undefined
    if (name !== undefined && classes[name]) {
      const known = classes[name]
      members.push((other) => known.test(other))
      i += name.length + 4
      continue
    }
    const to = text[i + 1] === '-' && text[i + 2] !== ']' ? text[i + 2] : undefined
    members.push((other) => other >= char && other <= (to ?? char))
    i += to === undefined ? 1 : 3
  }
  return undefined
}

// --- braces ---

/** Expands braces as bash does: {a,b}, {1..3}, {a..e..2}. Empty results are dropped. */
export function expandBraces(text: string): string[] {
  const all = expand(text)
  return text === '' ? [''] : all.filter((one) => one !== '')
}
function expand(text: string): string[] {
  for (let open = text.indexOf('{'); open >= 0; open = text.indexOf('{', open + 1)) {
    const parts = text[open - 1] === '$' ? undefined : braceParts(text, open)
    if (!parts) continue
    const before = text.slice(0, open)
    const after = expand(text.slice(parts.end))
    const made = parts.choices.length * after.length
    if (made > PATTERNS_MAX) {
      throw codedTypeError(
        'ERR_INVALID_ARG_VALUE',
        `the braces in the glob pattern expand to more than ${PATTERNS_MAX.toLocaleString('en')} patterns; use fewer alternatives`,
      )
    }
    return parts.choices.flatMap((choice) => after.map((rest) => before + choice + rest))
  }
  return [text]
}
function braceParts(text: string, open: number): { choices: string[]; end: number } | undefined {
  const parts = ['']
  let depth = 0
  for (let i = open; i < text.length; i++) {
    const char = text[i] as string
    if (char === '}' && --depth === 0) {
      const choices = parts.length > 1 ? parts.flatMap(expand) : range(parts[0] as string)
      return choices && { choices, end: i + 1 }
    }
    if (char === ',' && depth === 1) parts.push('')
    else if (i > open) parts[parts.length - 1] += char
    if (char === '{') depth++
  }
  return undefined
}
function range(text: string): string[] | undefined {
  const [, from = '', to = '', by] = /^(-?\d+|[a-z])\.\.(-?\d+|[a-z])(?:\.\.(-?\d+))?$/i.exec(text) ?? []
  const isNumber = /\d/.test(from)
  if (from === '' || isNumber !== /\d/.test(to)) return undefined
  const [start, end] = isNumber ? [Number(from), Number(to)] : [from.charCodeAt(0), to.charCodeAt(0)]
  const step = Math.max(1, Math.abs(Number(by ?? 1)))
  const count = Math.min(PATTERNS_MAX + 1, Math.floor(Math.abs(end - start) / step) + 1)
  const width = [from, to].some((one) => /^-?0\d/.test(one)) ? Math.max(from.length, to.length) : 0
  return Array.from({ length: count }, (_, i) => {
    const value = start + (end < start ? -i : i) * step
    if (!isNumber) return String.fromCharCode(value)
    return value < 0 ? `-${String(-value).padStart(width - 1, '0')}` : String(value).padStart(width, '0')
  })
}
