// A strict parser for the head of an HTTP/1.1 request (RFC 9112). To prevent request smuggling through a proxy, it rejects everything
// ambiguous: a bare line feed, a folded line, white space before a colon, two lengths, and a length together with Transfer-Encoding.

export interface RequestHead {
  readonly method: string
  /** The request target as sent. */
  readonly url: string
  /** Alternating lower-case names and values, decoded as Latin-1. */
  readonly rawHeaders: readonly string[]
  /** The length of the body. */
  readonly length: number | 'chunked'
  /** Whether the request uses HTTP/1.0, which has no chunked encoding. */
  readonly isHttp10: boolean
  readonly keepsAlive: boolean
  readonly expectsContinue: boolean
}

/** The bytes are not a valid HTTP request. Nothing after them on the connection can be parsed. */
export class BadMessage extends Error {
  readonly isTooLarge: boolean
  constructor(isTooLarge = false) {
    super('invalid HTTP request')
    this.isTooLarge = isTooLarge
  }
}

const TOKEN = "[!#$%&'*+.^_`|~\\w-]+"
const TEXT = '[\\t\\x20-\\x7e\\x80-\\xff]*'
const HEAD = new RegExp(`^[A-Z][A-Z_-]* [\\x21-\\x7e\\x80-\\xff]+ HTTP/1\\.[01]\\r\\n(?:${TOKEN}:${TEXT}\\r\\n)*\\r\\n$`)
export const FIELD_LINE = new RegExp(`^${TOKEN}:${TEXT}\\r\\n$`)
const FIELDS_MAX = 1000

const isBlank = (code: number): boolean => code === 0x20 || code === 0x09
function trimmed(text: string, from: number, to: number): string {
  let [first, end] = [from, to]
  while (first < end && isBlank(text.charCodeAt(first))) first++
  while (end > first && isBlank(text.charCodeAt(end - 1))) end--
  return text.slice(first, end)
}
const listOf = (value: string): string[] =>
  value
    .toLowerCase()
    .split(',')
    .map((word) => trimmed(word, 0, word.length))

function lengthOf(declared: string | undefined, codings: string | undefined, isOld: boolean): RequestHead['length'] {
  if (codings !== undefined) {
    const list = listOf(codings)
    if (declared !== undefined || isOld || list.indexOf('chunked') !== list.length - 1) throw new BadMessage()
    return 'chunked'
  }
  if (declared === undefined) return 0
  if (!/^\d{1,19}$/.test(declared)) throw new BadMessage()
  return Number(declared)
}

const joined = (before: string | undefined, value: string): string => (before === undefined ? value : `${before},${value}`)

/** @param text the head, including the final empty line. @throws BadMessage. */
export function parseHead(text: string): RequestHead {
  if (!HEAD.test(text)) throw new BadMessage()
  const space = text.indexOf(' ')
  const lineEnd = text.indexOf('\r', space)
  const isOld = text.charCodeAt(lineEnd - 1) === 0x30
  const rawHeaders: string[] = []
  let declared: string | undefined
  let codings: string | undefined
  let connection: string | undefined
  let expect: string | undefined
  for (let at = lineEnd + 2; at < text.length - 2; ) {
    const colon = text.indexOf(':', at)
    const end = text.indexOf('\r', colon)
    const name = text.slice(at, colon).toLowerCase()
    const value = trimmed(text, colon + 1, end)
    if (rawHeaders.push(name, value) > 2 * FIELDS_MAX) throw new BadMessage(true)
    if (name === 'content-length') declared = joined(declared, value)
    else if (name === 'transfer-encoding') codings = joined(codings, value)
    else if (name === 'connection') connection = joined(connection, value)
    else if (name === 'expect') expect = joined(expect, value)
    at = end + 2
  }
  const wishes = connection === undefined ? undefined : listOf(connection)
  return {
    method: text.slice(0, space),
    url: text.slice(space + 1, lineEnd - ' HTTP/1.1'.length),
    rawHeaders,
    length: lengthOf(declared, codings, isOld),
    isHttp10: isOld,
    keepsAlive: wishes === undefined ? !isOld : !wishes.includes('close') && (!isOld || wishes.includes('keep-alive')),
    expectsContinue: expect !== undefined && !isOld && listOf(expect).includes('100-continue'),
  }
}

export function headerOf({ rawHeaders }: RequestHead, name: string): string | undefined {
  for (let at = 0; at < rawHeaders.length; at += 2) if (rawHeaders[at] === name) return rawHeaders[at + 1]
  return undefined
}
