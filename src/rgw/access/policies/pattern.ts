// String patterns in policies: the wildcards '*' and '?', and policy variables such as ${aws:username}.
import type { Budget } from './budget.ts'
import { EvaluationError, PolicyError, quote } from './policy-error.ts'

/** The values of a condition key. If `isOneValue` is set, they are spellings of a single value, and a policy variable uses the first. */
export type KeyValues = readonly string[] & { readonly isOneValue?: boolean }
export const spellings = (...texts: string[]): KeyValues => Object.assign([...new Set(texts)], { isOneValue: true })

/** Returns the request's values for a lower-case condition key, or undefined if the request has none. */
export type Keys = (name: string) => KeyValues | undefined

/** The parts of a pattern between its '*' wildcards. Within a part, -1 matches any character. */
type Glob = readonly (readonly number[])[]
const ANY = -1
/** The cost of copying a character into a glob, in budget steps. */
const COPY_STEPS = 4

type Token = { readonly text: string } | { readonly wild: '*' | '?' } | { readonly key: string; readonly fallback: string | undefined }

const VARIABLE = /^\$\{([^{},]+)(?:,\s*'([^']*)'\s*)?\}/

function tokensOf(source: string, variables: boolean): Token[] {
  const tokens: Token[] = []
  const plain = (text: string): void => {
    for (const part of text.split(/([*?])/)) {
      if (part === '*' || part === '?') tokens.push({ wild: part })
      else if (part !== '') tokens.push({ text: part })
    }
  }
  let at = 0
  for (let start = variables ? source.indexOf('${') : -1; start >= 0; start = source.indexOf('${', at)) {
    const [all, written = '', fallback] = VARIABLE.exec(source.slice(start)) ?? []
    if (all === undefined) throw new PolicyError(`The policy variable at ${quote(source.slice(start))} is malformed`)
    const name = written.trim()
    plain(source.slice(at, start))
    at = start + all.length
    // ${*}, ${?} and ${$} are the literal characters.
    tokens.push(/^[*?$]$/.test(name) ? { text: name } : { key: name.toLowerCase(), fallback })
  }
  plain(source.slice(at))
  return tokens
}

function globOf(tokens: readonly Token[], keys?: Keys, budget?: Budget): Glob | undefined {
  budget?.spend(tokens.length * COPY_STEPS)
  const parts: number[][] = [[]]
  const letters = (text: string): void => {
    const part = parts.at(-1) as number[]
    budget?.spend(text.length * COPY_STEPS)
    for (let i = 0; i < text.length; i++) part.push(text.charCodeAt(i))
  }
  for (const token of tokens) {
    if ('text' in token) letters(token.text)
    else if ('wild' in token) {
      if (token.wild === '*') parts.push([])
      else parts.at(-1)?.push(ANY)
    } else {
      const value = filled(token, keys)
      if (value === undefined) return undefined
      letters(value)
    }
  }
  return parts
}

const ambiguous = new EvaluationError('a policy variable cannot be substituted because its key has multiple values in this request')

function filled({ key, fallback }: { readonly key: string; readonly fallback: string | undefined }, keys?: Keys): string | undefined {
  const values = keys?.(key)
  if (values && values.length > 1 && !values.isOneValue) throw ambiguous
  return values?.[0] ?? fallback
}

/** '?' matches a whole character, which can be two UTF-16 units. */
const unitsAt = (text: string, at: number): number => ((text.codePointAt(at) ?? 0) > 0xffff ? 2 : 1)

/** Returns the end of the part if it matches the text at `start`, and Infinity otherwise. */
function endOf(part: readonly number[], text: string, start: number, budget: Budget | undefined): number {
  let i = 0
  let at = start
  for (; i < part.length && at < text.length; i++) {
    if (part[i] === ANY) at += unitsAt(text, at)
    else if (part[i] === text.charCodeAt(at)) at++
    else break
  }
  budget?.spend(i + 1)
  return i === part.length ? at : Number.POSITIVE_INFINITY
}

/** Returns the start of the part if it matches the end of the text, and -1 otherwise. */
function startOfLast(part: readonly number[], text: string, budget: Budget | undefined): number {
  let i = part.length
  let at = text.length
  for (; i > 0 && at > 0; i--) {
    if (part[i - 1] === ANY) at -= unitsAt(text, at - 2)
    else if (part[i - 1] === text.charCodeAt(at - 1)) at--
    else break
  }
  budget?.spend(part.length - i + 1)
  return i === 0 ? at : -1
}

function matches(glob: Glob, text: string, budget: Budget | undefined): boolean {
  const first = glob[0] as readonly number[]
  if (first.length > text.length) return false
  let at = endOf(first, text, 0, budget)
  if (glob.length === 1 || at > text.length) return at === text.length
  const end = startOfLast(glob.at(-1) as readonly number[], text, budget)
  for (let n = 1; n < glob.length - 1 && at <= end; n++) {
    const part = glob[n] as readonly number[]
    let partEnd = Number.POSITIVE_INFINITY
    while (partEnd > text.length && at + part.length <= end) partEnd = endOf(part, text, at++, budget)
    at = partEnd
  }
  return at <= end
}

export class Pattern {
  readonly source: string
  /** The condition keys that its variables name, in lower case. */
  readonly variables: readonly string[]
  readonly #tokens: readonly Token[]
  /** Precomputed, unless the pattern contains variables. */
  readonly #glob: Glob | undefined
  readonly #text: string | undefined

  /** @param variables whether ${...} is a variable. Policies of version 2008-10-17 have no variables. @throws PolicyError. */
  constructor(source: string, variables = false) {
    this.source = source
    this.#tokens = tokensOf(source, variables)
    this.variables = this.#tokens.flatMap((token) => ('key' in token ? [token.key] : []))
    const fixed = this.variables.length === 0
    this.#glob = fixed ? globOf(this.#tokens) : undefined
    this.#text = fixed ? this.#join() : undefined
  }

  /** Whether the pattern matches a text. It never matches if a variable has no value. @throws EvaluationError. */
  matches(text: string, keys?: Keys, budget?: Budget): boolean {
    const glob = this.#glob ?? globOf(this.#tokens, keys, budget)
    return glob !== undefined && matches(glob, text, budget)
  }

  /** The pattern as literal text with its variables substituted, or undefined if a variable has no value. @throws EvaluationError. */
  text(keys?: Keys, budget?: Budget): string | undefined {
    return this.#text ?? this.#join(keys, budget)
  }
  #join(keys?: Keys, budget?: Budget): string | undefined {
    let text = ''
    for (const token of this.#tokens) {
      const part = 'text' in token ? token.text : 'wild' in token ? token.wild : filled(token, keys)
      if (part === undefined) return undefined
      budget?.spend(part.length + COPY_STEPS)
      text += part
    }
    return text
  }
}

/** The parts of an ARN: at most six, the last with all remaining colons. @param variables colons inside ${...} do not separate. */
export function arnParts(arn: string, variables = false): string[] {
  const parts: string[] = []
  let from = 0
  let isInVariable = false
  for (let i = 0; i < arn.length && parts.length < 5; i++) {
    if (variables && arn.startsWith('${', i)) isInVariable = true
    else if (arn[i] === '}') isInVariable = false
    else if (arn[i] === ':' && !isInVariable) {
      parts.push(arn.slice(from, i))
      from = i + 1
    }
  }
  return [...parts, arn.slice(from)]
}
