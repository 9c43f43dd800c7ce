// Parses S3's dialect of XML in one pass. Each limit is checked when it is reached, so the cost is linear and the tree is bounded.
// Unlike XML 1.0, the dialect allows references to control characters, which object keys may contain. A DOCTYPE is refused, so the
// only entities are the five predefined ones.

import { unlessMalformed } from '../../base/mod.ts'
import { S3Error } from '../errors.ts'
import { excerpt, localName, malformed, type XmlAttribute, XmlElement } from './element.ts'

/** The largest valid document completes an upload of 10,000 parts with 13 elements each. */
export const xmlLimits = { elements: 150_000, depth: 32, attributesPerElement: 16, attributes: 150_000 } as const

const NAME = /[A-Za-z_:\u00c0-\ufffd][\w:.\u00b7\u00c0-\ufffd-]*/y
const CHARACTER_REFERENCE = /&#(?:x[0-9a-fA-F]{1,6}|[0-9]{1,7});/y
const entities = Object.entries({ '&amp;': '&', '&quot;': '"', '&lt;': '<', '&gt;': '>', '&apos;': "'" })
const [CR, LF] = [0x0d, 0x0a]
const NO_ATTRIBUTES: readonly XmlAttribute[] = []

const isSpace = (code: number): boolean => code === 0x20 || code === 0x0a || code === 0x09

/** The character that the reference at an offset stands for. Undefined if the reference is invalid. */
function referenceAt(text: string, at: number): string | undefined {
  for (const [reference, character] of entities) if (text.startsWith(reference, at)) return character
  CHARACTER_REFERENCE.lastIndex = at
  if (!CHARACTER_REFERENCE.test(text)) return undefined
  const code = Number(`0${text.slice(at + 2, CHARACTER_REFERENCE.lastIndex - 1)}`)
  return code <= 0x10ffff && (code < 0xd800 || code > 0xdfff) ? String.fromCodePoint(code) : undefined
}

/** XML reads every line ending as a line feed. A string replacement would allocate for each one. */
function withLineFeeds(body: Uint8Array): Uint8Array {
  if (!body.includes(CR)) return body
  const bytes = new Uint8Array(body.length)
  let length = 0
  for (let at = 0; at < body.length; at++) {
    const byte = body[at] as number
    if (byte !== LF || body[at - 1] !== CR) bytes[length++] = byte === CR ? LF : byte
  }
  return bytes.subarray(0, length)
}

class Parser {
  readonly #text: string
  readonly #isTrusted: boolean
  #at = 0
  #elements = 0
  #attributes = 0

  constructor(text: string, isTrusted: boolean) {
    this.#text = text
    this.#isTrusted = isTrusted
  }

  document(): XmlElement {
    this.#skipOutsideRoot()
    const root = this.#element(1)
    this.#skipOutsideRoot()
    if (this.#at < this.#text.length) throw new S3Error('MalformedXML')
    return root
  }

  #element(depth: number): XmlElement {
    if (depth > xmlLimits.depth) throw malformed(`The XML elements are nested more than ${xmlLimits.depth} levels deep.`)
    if (++this.#elements > xmlLimits.elements)
      throw malformed(`The XML document has more than the limit of ${xmlLimits.elements} elements.`)
    this.#expect('<')
    const name = this.#name()
    const element = new XmlElement(localName(name), this.#attributeList())
    if (this.#take('/>')) return element
    this.#expect('>')
    for (;;) {
      element.text += this.#decode(this.#until('<'))
      if (this.#take('</')) break
      if (this.#take('<![CDATA[')) element.text += this.#through(']]>')
      else if (!this.#skipComment()) element.children.push(this.#element(depth + 1))
    }
    this.#expect(name)
    this.#skipSpace()
    this.#expect('>')
    return element
  }

  #attributeList(): readonly XmlAttribute[] {
    let all: XmlAttribute[] | undefined
    while (this.#skipSpace() && this.#text[this.#at] !== '>' && this.#text[this.#at] !== '/') {
      all ??= []
      if (!this.#isTrusted && (all.length === xmlLimits.attributesPerElement || ++this.#attributes > xmlLimits.attributes))
        throw malformed(
          `The XML document has too many attributes. The limits are ${xmlLimits.attributesPerElement} per element and ${xmlLimits.attributes} in total.`,
        )
      const name = this.#name()
      this.#skipSpace()
      this.#expect('=')
      this.#skipSpace()
      const quote = this.#text[this.#at] === "'" ? "'" : '"'
      this.#expect(quote)
      if (!this.#isTrusted && all.some((other) => other.name === name)) throw malformed(`The attribute ${excerpt(name)} is repeated.`)
      all.push({ name, value: this.#decode(this.#through(quote)) })
    }
    return all?.filter(({ name }) => name !== 'xmlns' && !name.startsWith('xmlns:')) ?? NO_ATTRIBUTES
  }

  #decode(text: string): string {
    let at = text.indexOf('&')
    if (at < 0) return text
    let decoded = ''
    let end = 0
    for (; at >= 0; at = text.indexOf('&', end)) {
      const character = referenceAt(text, at)
      if (character === undefined && !this.#isTrusted) throw malformed('The XML text contains an unescaped ampersand. Write it as &amp;.')
      decoded += text.slice(end, at) + (character ?? '&')
      end = (character === undefined ? at : text.indexOf(';', at)) + 1
    }
    return decoded + text.slice(end)
  }

  #name(): string {
    const start = this.#at
    NAME.lastIndex = start
    if (!NAME.test(this.#text)) throw new S3Error('MalformedXML')
    this.#at = NAME.lastIndex
    return this.#text.slice(start, this.#at)
  }

  #skipOutsideRoot(): void {
    do this.#skipSpace()
    while (this.#skipComment())
  }
  /** Skips a comment or a processing instruction, such as the XML declaration. */
  #skipComment(): boolean {
    const end = this.#take('<!--') ? '-->' : this.#take('<?') ? '?>' : undefined
    if (end) this.#through(end)
    return end !== undefined
  }
  #skipSpace(): boolean {
    const start = this.#at
    while (isSpace(this.#text.charCodeAt(this.#at))) this.#at++
    return this.#at > start
  }

  #take(token: string): boolean {
    if (!this.#text.startsWith(token, this.#at)) return false
    this.#at += token.length
    return true
  }
  #expect(token: string): void {
    if (!this.#take(token)) throw new S3Error('MalformedXML')
  }
  /** Consumes and returns the text before a token. */
  #until(token: string): string {
    const start = this.#at
    this.#at = this.#text.indexOf(token, start)
    if (this.#at < 0) throw new S3Error('MalformedXML')
    return this.#text.slice(start, this.#at)
  }
  /** Like `#until`, but consumes the token too. */
  #through(token: string): string {
    const text = this.#until(token)
    this.#at += token.length
    return text
  }
}

/**
 * @param root the name that the root element must have.
 * @param isTrusted the document was stored by a gateway, which may have accepted stray ampersands and any number of attributes.
 * @throws S3Error MalformedXML.
 */
export function parseTree(body: Uint8Array, root: string, isTrusted: boolean): XmlElement {
  const text = unlessMalformed(() => new TextDecoder('utf-8', { fatal: true }).decode(withLineFeeds(body)))
  if (text === undefined) throw malformed('The XML document is not valid UTF-8.')
  // A response that repeated such a character would be unreadable for this client, after the request had taken effect.
  if (!isTrusted && /[^\t\n -\ufffd]/.test(text))
    throw malformed('The XML document contains a control character. Write it as a character reference, such as &#x10;.')
  const document = new Parser(text, isTrusted).document()
  if (document.name !== root) throw malformed(`The root element must be ${root}, not ${excerpt(document.name)}.`)
  return document
}
