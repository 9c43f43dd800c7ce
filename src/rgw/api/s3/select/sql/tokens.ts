// The SQL tokenizer.
import { type S3Code, S3Error } from '../../../../common/errors.ts'
import { excerpt } from '../limits.ts'

export interface Token {
  readonly kind: 'word' | 'symbol' | 'number' | 'string' | 'quoted name' | 'backquoted' | 'end'
  /** Without its quotes. */
  readonly text: string
  /** A word in upper case, or a symbol; '' for other kinds. */
  readonly key: string
  readonly at: number
}

const BLANK = /\s+|--[^\n]*|\/\*[\s\S]*?\*\//y
const shapes: readonly (readonly [Token['kind'], RegExp])[] = [
  ['word', /[\p{L}_$][\p{L}\p{M}\p{N}_$]*/uy],
  ['number', /(?:\d+(?:\.\d*)?|\.\d+)(?:e[+-]?\d+)?/iy],
  ['symbol', /<=|>=|<>|!=|\|\||\/(?!\*)|[-+*%=<>()[\],.;]/y],
  ['string', /'[^']*(?:''[^']*)*'/y],
  ['quoted name', /"[^"]*(?:""[^"]*)*"/y],
  ['backquoted', /`[^`]*`/y],
]

export class Tokens {
  takenCount = 0
  readonly #sql: string
  #at = 0
  #next: Token

  constructor(sql: string) {
    this.#sql = sql
    this.#next = this.#read()
  }

  #consume(shape: RegExp): string | undefined {
    shape.lastIndex = this.#at
    const text = shape.exec(this.#sql)?.[0]
    this.#at += text?.length ?? 0
    return text
  }

  #read(): Token {
    let at = this.#at
    while (this.#consume(BLANK)) at = this.#at
    const first = this.#sql[at]
    if (first === undefined) return { kind: 'end', text: '', key: '', at }
    for (const [kind, shape] of shapes) {
      const text = this.#consume(shape)
      if (text === undefined) continue
      if (kind === 'word' || kind === 'symbol') return { kind, text, key: text.toUpperCase(), at }
      return { kind, text: kind === 'number' ? text : text.slice(1, -1).replaceAll(first + first, first), key: '', at }
    }
    if ('\'"`/'.includes(first)) throw new S3Error('LexerInvalidLiteral', `The quote or comment at ${this.#place(at)} is not closed.`)
    throw new S3Error('LexerInvalidChar', `The character at ${this.#place(at)} is not valid in SQL.`)
  }

  #place(at: number): string {
    const before = this.#sql.slice(0, at)
    return `line ${before.split('\n').length}, column ${at - before.lastIndexOf('\n')}`
  }

  peek(): Token {
    return this.#next
  }
  take(): Token {
    const token = this.#next
    this.takenCount++
    this.#next = this.#read()
    return token
  }
  /** Takes the next token if it is one of these keywords or symbols. */
  accept<Key extends string>(...keys: readonly Key[]): Key | undefined {
    return keys.includes(this.#next.key as Key) ? (this.take().key as Key) : undefined
  }
  expect(key: string, code?: S3Code): void {
    if (this.accept(key)) return
    if (/\w/.test(key)) this.fail(code ?? 'ParseExpectedKeyword', key)
    this.fail(code ?? 'ParseExpectedTokenType', `'${key}'`)
  }
  wholeNumber(code: S3Code = 'ParseExpectedNumber'): number {
    return this.#next.kind === 'number' && /^\d+$/.test(this.#next.text) ? Number(this.take().text) : this.fail(code, 'a whole number')
  }
  /** Throws a parse error for the next token. */
  fail(code: S3Code, expected: string): never {
    const { kind, text, at } = this.#next
    throw new S3Error(code, `Expected ${expected} at ${this.#place(at)}, found ${kind === 'end' ? 'the end' : excerpt(text)}.`)
  }
}
