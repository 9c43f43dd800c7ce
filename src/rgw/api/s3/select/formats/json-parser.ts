// A streaming parser for a sequence of JSON values, which reports each token to a listener. `JSON.parse` would need the whole document in
// memory, round long numbers, and reorder members whose names are digits.

import { jsonOrUndefined } from '../../../../../base/mod.ts'
import { S3Error } from '../../../../common/errors.ts'
import { DEPTH_MAX, excerpt, RECORD_MAX_BYTES, recordTooLarge } from '../limits.ts'
import { parseNumber } from '../values/numbers.ts'
import type { Value } from '../values/value.ts'
import { BYTE_ORDER_MARK, decode, placeText, refuseUtf16 } from './utf8.ts'

export interface JsonListener {
  /** Called before each token with its range [from, to) in the object. */
  token(from: number, to: number): void
  open(isObject: boolean): void
  name(name: string): void
  scalar(value: Value): void
  close(): void
}

const BLANKS = /[ \t\r\n]*/y
const WORD = /[^ \t\r\n{}[\]:,"]*/y
/** A string of printable ASCII without escapes. */
const PLAIN_STRING = /"[ !#-[\]-~]*"/y
const NUMBER = /^-?(?:0|[1-9]\d*)(?:\.\d+)?(?:[eE][+-]?\d+)?$/
const PUNCTUATION = '{}[]:,'
const MARK_BYTES = Buffer.from(BYTE_ORDER_MARK).toString('latin1')

/** Returns the end of a match at this position, or 0 if the pattern does not match. */
function endOf(shape: RegExp, text: string, at: number): number {
  shape.lastIndex = at
  shape.test(text)
  return shape.lastIndex
}

/** Returns the end of a string. The result is beyond the text if the string is not closed. */
function endOfString(text: string, start: number): number {
  let at = start + 1
  while (at < text.length && text[at] !== '"') at += text[at] === '\\' ? 2 : 1
  return at + 1
}

export class JsonParser {
  readonly #listener: JsonListener
  /** The expected closing brackets, innermost last. */
  readonly #closers: string[] = []
  #expected: 'a value' | 'a name' | "':'" | "','" = 'a value'
  #mayClose = false
  /** The start of an incomplete token. */
  #rest: Buffer = Buffer.alloc(0)
  /** The offset of the current token in the object. */
  #offset: number
  /** The line of the current token. Undefined if reading began in the middle of the object. */
  #line: number | undefined
  /** The offset after the last CR. An LF at this offset does not start another line. */
  #afterReturn = -1

  constructor(listener: JsonListener, offset: number) {
    this.#listener = listener
    this.#offset = offset
    this.#line = offset === 0 ? 1 : undefined
  }

  /** The size of a token that is not complete yet. */
  get pendingBytes(): number {
    return this.#rest.length
  }

  /** @throws S3Error JSONParsingError, InvalidTextEncoding, OverMaxRecordSize. */
  parse(more: Buffer, isLast: boolean): void {
    const bytes = Buffer.concat([this.#rest, more])
    // Latin-1 has one character per byte, so text positions equal byte offsets.
    const text = bytes.toString('latin1')
    const base = this.#offset
    if (base === 0) refuseUtf16(bytes)
    let at = base === 0 && text.startsWith(MARK_BYTES) ? MARK_BYTES.length : 0
    for (;;) {
      if (text.charCodeAt(at) <= 0x20) at = this.#skipBlanks(text, at, base)
      this.#offset = base + at
      const length = at < text.length ? this.#token(bytes, text, at, isLast) : 0
      if (length === 0) break
      at += length
    }
    this.#rest = bytes.subarray(at)
    if (isLast && (this.#closers.length > 0 || at < text.length)) this.#fail('the input ends in the middle of a value')
  }

  #skipBlanks(text: string, start: number, base: number): number {
    const end = endOf(BLANKS, text, start)
    for (let at = start; at < end && this.#line !== undefined; at++) {
      if (text[at] === '\r') this.#afterReturn = base + at + 1
      if (text[at] === '\r' || (text[at] === '\n' && base + at !== this.#afterReturn)) this.#line++
    }
    return end
  }

  /** @returns the token's length, or 0 if it may continue in the next bytes. */
  #token(bytes: Buffer, text: string, at: number, isLast: boolean): number {
    const first = text[at] as string
    const isString = first === '"'
    const isWord = !isString && !PUNCTUATION.includes(first)
    const plainEnd = isString ? endOf(PLAIN_STRING, text, at) : 0
    const end = isString ? plainEnd || endOfString(text, at) : isWord ? endOf(WORD, text, at) : at + 1
    if (end - at > RECORD_MAX_BYTES) throw recordTooLarge('input')
    if (end > text.length || (isWord && end === text.length && !isLast)) return 0
    this.#listener.token(this.#offset, this.#offset + end - at)
    if (isString) this.#scalar(plainEnd ? text.slice(at + 1, end - 1) : this.#unescaped(decode(bytes, at, end, this.#offset, this.#line)))
    else if (isWord) this.#scalar(this.#word(decode(bytes, at, end, this.#offset, this.#line)))
    else this.#punctuation(first)
    return end - at
  }

  #unescaped(quoted: string): string {
    const text = jsonOrUndefined(quoted) as string | undefined
    return text ?? this.#fail('a string contains a control character or an invalid escape sequence')
  }

  #word(word: string): Value {
    if (word === 'null') return null
    if (word === 'true' || word === 'false') return word === 'true'
    if (word[0] === '/' || word[0] === '#') this.#fail('JSON does not allow comments')
    if (!NUMBER.test(word)) this.#fail(`${excerpt(word)} is not a valid value`)
    return parseNumber(word) ?? this.#fail(`the number ${excerpt(word)} is too large`)
  }

  #scalar(value: Value): void {
    if (this.#expected === 'a name' && typeof value === 'string') {
      this.#listener.name(value)
      this.#expected = "':'"
      this.#mayClose = false
    } else if (this.#expected === 'a value') {
      this.#listener.scalar(value)
      this.#afterValue()
    } else this.#fail(`expected ${this.#expected}`)
  }

  #punctuation(mark: string): void {
    const closers = this.#closers
    if ((mark === '{' || mark === '[') && this.#expected === 'a value') {
      if (closers.push(mark === '{' ? '}' : ']') > DEPTH_MAX) this.#fail(`values are nested more than ${DEPTH_MAX} levels deep`)
      this.#listener.open(mark === '{')
      this.#expected = mark === '{' ? 'a name' : 'a value'
      this.#mayClose = true
    } else if (mark === closers.at(-1) && this.#mayClose) {
      closers.pop()
      this.#listener.close()
      this.#afterValue()
    } else if ((mark === ':' && this.#expected === "':'") || (mark === ',' && this.#expected === "','")) {
      this.#expected = mark === ',' && closers.at(-1) === '}' ? 'a name' : 'a value'
      this.#mayClose = false
    } else {
      const isAfterComma = this.#expected === (mark === '}' ? 'a name' : 'a value')
      this.#fail(mark === closers.at(-1) && isAfterComma ? 'JSON does not allow a trailing comma' : `expected ${this.#expected}`)
    }
  }

  #afterValue(): void {
    this.#expected = this.#closers.length > 0 ? "','" : 'a value'
    this.#mayClose = true
  }

  #fail(reason: string): never {
    throw new S3Error('JSONParsingError', `The JSON is not valid at ${placeText(this.#offset, this.#line)}: ${reason}.`)
  }
}
