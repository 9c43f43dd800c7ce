// Texts of policies: '*' and '?' that stand for others, and variables such as ${aws:username} that a request fills in.
import type { Budget } from './budget.ts'
import { EvaluationError, PolicyError, quote } from './policy-error.ts'

/** What a request says under a name (in lower case); undefined when it says nothing. */
export type Keys = (name: string) => readonly string[] | undefined

/** Parts between '*'; -1 in one stands for any letter. */
type Glob = readonly (readonly number[])[]
const ANY = -1
/** What copying a character into a glob costs, in steps of the budget. */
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
    // ${*}, ${?} and ${$} are the letters themselves.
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

const ambiguous = new EvaluationError('a policy variable has several values')

function filled({ key, fallback }: { readonly key: string; readonly fallback: string | undefined }, keys?: Keys): string | undefined {
  const values = keys?.(key)
  if (values && values.length > 1) throw ambiguous
  return values?.[0] ?? fallback
}

function fits(part: readonly number[], text: string, at: number, budget: Budget | undefined): boolean {
  let i = 0
  while (i < part.length && (part[i] === ANY || part[i] === text.charCodeAt(at + i))) i++
  budget?.spend(i + 1)
  return i === part.length
}

function matches(glob: Glob, text: string, budget: Budget | undefined): boolean {
  const first = glob[0] as readonly number[]
  if (glob.length === 1) return first.length === text.length && fits(first, text, 0, budget)
  const last = glob.at(-1) as readonly number[]
  const end = text.length - last.length
  let at = first.length
  if (at > end || !fits(first, text, 0, budget) || !fits(last, text, end, budget)) return false
  for (let n = 1; n < glob.length - 1; n++) {
    const part = glob[n] as readonly number[]
    while (at + part.length <= end && !fits(part, text, at, budget)) at++
    if (at + part.length > end) return false
    at += part.length
  }
  return true
}

export class Pattern {
  readonly source: string
  /** The condition keys that its variables name, in lower case. */
  readonly variables: readonly string[]
  readonly #tokens: readonly Token[]
  /** There once and for all, unless a request has to fill something in. */
  readonly #glob: Glob | undefined
  readonly #text: string | undefined

  /** @param variables whether ${...} stands for something: policies of version 2008-10-17 have none. @throws PolicyError. */
  constructor(source: string, variables = false) {
    this.source = source
    this.#tokens = tokensOf(source, variables)
    this.variables = this.#tokens.flatMap((token) => ('key' in token ? [token.key] : []))
    const fixed = this.variables.length === 0
    this.#glob = fixed ? globOf(this.#tokens) : undefined
    this.#text = fixed ? this.#join() : undefined
  }

  /** Whether a text is one that this stands for; never where a variable has no value. @throws EvaluationError. */
  matches(text: string, keys?: Keys, budget?: Budget): boolean {
    const glob = this.#glob ?? globOf(this.#tokens, keys, budget)
    return glob !== undefined && matches(glob, text, budget)
  }

  /** The text with its variables filled in, in which '*' is a letter like others; undefined where one has no value. @throws EvaluationError. */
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
