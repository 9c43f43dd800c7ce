// The tokeniser for Ceph's capability grammars: bare words, quoted words, "=", and "," or ";" between grants.
import { UNNAMED_FORMAT } from '../format.ts'

export interface CapWord {
  readonly text: string
  /** The offset in the string. */
  readonly at: number
  readonly kind: 'word' | '=' | 'end of grant'
  /** A quoted word is always a name, never a keyword. */
  readonly quoted: boolean
}

/** A syntax error at the given offset. */
class CapSyntax extends Error {
  readonly at: number
  constructor(at: number) {
    super('not a capability')
    this.at = at
  }
}

const SPACE = /\s*/y
const BARE = /[^\s"'=,;]+/y

function split(text: string): CapWord[] {
  const words: CapWord[] = []
  for (let i = 0; i < text.length; ) {
    SPACE.lastIndex = i
    i += SPACE.exec(text)?.[0].length ?? 0
    const c = text[i]
    if (c === undefined) break
    if (c === '=') words.push({ text: c, at: i++, kind: '=', quoted: false })
    else if (c === ',' || c === ';') words.push({ text: c, at: i++, kind: 'end of grant', quoted: false })
    else if (c === '"' || c === "'") {
      const end = text.indexOf(c, i + 1)
      if (end < 0) throw new CapSyntax(i)
      // A wildcard after the closing quote is part of the name.
      const star = text[end + 1] === '*' ? '*' : ''
      words.push({ text: text.slice(i + 1, end) + star, at: i, kind: 'word', quoted: true })
      i = end + 1 + star.length
    } else {
      BARE.lastIndex = i
      const bare = BARE.exec(text)?.[0] as string
      words.push({ text: bare, at: i, kind: 'word', quoted: false })
      i += bare.length
    }
  }
  return words
}

export class CapReader {
  readonly #words: readonly CapWord[]
  readonly #length: number
  #next = 0
  /** Why the text may not be stored, although it can be read. A key that an earlier release stored with such a text keeps working. */
  refusal: string | undefined
  readonly warnings: string[] = []
  /** The cluster format from which on every daemon can read the text. */
  format = UNNAMED_FORMAT

  /** @throws CapSyntax. */
  constructor(text: string) {
    this.#words = split(text)
    this.#length = text.length
  }

  get #word(): CapWord | undefined {
    return this.#words[this.#next]
  }
  get isDone(): boolean {
    return this.#next === this.#words.length
  }
  /** Whether the reader is at the end of a grant or of the input. */
  get isGrantDone(): boolean {
    return this.#word === undefined || this.#word.kind === 'end of grant'
  }
  fail(): never {
    throw new CapSyntax(this.#word?.at ?? this.#length)
  }
  refuse(reason: string): void {
    this.refusal ??= reason
  }
  warn(text: string): void {
    this.warnings.push(text)
  }
  /** Refuses a clause that is already in `seen`, because only its last value would apply. Adds the clause to `seen`. */
  once(clause: string, seen: Set<string>): void {
    if (seen.has(clause)) this.refuse(`a grant can have only one '${clause}'; separate grants with commas`)
    seen.add(clause)
  }
  /** Consumes and returns the next word if it is one of these keywords. */
  key<K extends string>(...keys: readonly K[]): K | undefined {
    const word = this.#word
    if (word?.kind !== 'word' || word.quoted || !keys.includes(word.text as K)) return undefined
    this.#next++
    return word.text as K
  }
  /** Whether the next word is one of these keywords. It is not consumed. */
  sees(...keys: readonly string[]): boolean {
    const word = this.#word
    return word?.kind === 'word' && !word.quoted && keys.includes(word.text)
  }
  /** Whether the word after the next is one of these keywords or signs. */
  seesAfterNext(...keys: readonly string[]): boolean {
    const word = this.#words[this.#next + 1]
    return word !== undefined && !word.quoted && keys.includes(word.text)
  }
  /** Consumes and returns the next word if it is bare and matches. */
  match(pattern: RegExp): string | undefined {
    const word = this.#word
    if (word?.kind !== 'word' || word.quoted || !pattern.test(word.text)) return undefined
    this.#next++
    return word.text
  }
  /** Consumes a comma if a matching bare word follows it, which continues a list. */
  continuesWith(pattern: RegExp): boolean {
    const next = this.#words[this.#next + 1]
    if (this.#word?.kind !== 'end of grant' || this.#word.text !== ',' || next?.kind !== 'word' || next.quoted || !pattern.test(next.text))
      return false
    this.#next++
    return true
  }
  equals(): boolean {
    if (this.#word?.kind !== '=') return false
    this.#next++
    return true
  }
  /** Consumes a name, quoted or not. */
  name(): string {
    const word = this.#word
    if (word?.kind !== 'word') return this.fail()
    this.#next++
    return word.text
  }
  /** Consumes the value after a key: "=NAME" or " NAME". */
  value(): string {
    this.equals()
    return this.name()
  }
  endGrant(): void {
    if (this.isDone) return
    if (this.#word?.kind !== 'end of grant') this.fail()
    this.#next++
    if (this.isDone) this.fail()
  }
}

export type CapParse<T> =
  | { readonly grants: readonly T[]; readonly refusal: string | undefined; readonly warnings: readonly string[]; readonly format: number }
  | { readonly stoppedAt: number }
/** The result of checking a capability before it is stored. */
export interface CapReview {
  /** The error message, if the capability is invalid. */
  readonly problem: string | undefined
  /** The clauses that are valid but probably do not have the intended effect. */
  readonly warnings: readonly string[]
  /** The cluster format that the capability needs. */
  readonly format: number
}

/** An empty string grants nothing. */
export function parseGrants<T>(text: string, grant: (reader: CapReader) => T): CapParse<T> {
  try {
    const reader = new CapReader(text)
    const grants: T[] = []
    while (!reader.isDone) {
      grants.push(grant(reader))
      reader.endGrant()
    }
    return { grants, refusal: reader.refusal, warnings: reader.warnings, format: reader.format }
  } catch (error) {
    if (error instanceof CapSyntax) return { stoppedAt: error.at }
    throw error
  }
}
/** The message for a syntax error has Ceph's wording. */
export function reviewCaps(service: string, text: string, parsed: CapParse<unknown>): CapReview {
  const failed = `${service} capability parse failed`
  if ('stoppedAt' in parsed)
    return { problem: `${failed}, stopped at '${text.slice(parsed.stoppedAt)}' of '${text}'`, warnings: [], format: UNNAMED_FORMAT }
  const problem = parsed.refusal === undefined ? undefined : `${failed} in '${text}': ${parsed.refusal}`
  return { problem, format: parsed.format, warnings: parsed.warnings.map((warning) => `${service} capability: ${warning}`) }
}
