// Schemas for XML documents. A schema accounts for every element, attribute and piece of text, so nothing in a request is ignored.

import { excerpt, localName, malformed, notImplemented, type XmlElement } from '../../../s3/xml/element.ts'
import { S3Error } from '../../common/errors.ts'
import { isHeaderText } from '../../common/header-text.ts'

/** Checks an element, and replaces the text of typed values with its canonical form. @throws S3Error. */
export type Schema = (element: XmlElement, path: string) => void

interface Member {
  readonly schema: Schema
  readonly isRequired?: boolean
  readonly isRepeatable?: boolean
}
type Members = Readonly<Record<string, Schema | Member>>

const memberOf = (given: Schema | Member): Member => (typeof given === 'function' ? { schema: given } : given)
export const required = (given: Schema | Member): Member => ({ ...memberOf(given), isRequired: true })
export const many = (schema: Schema): Member => ({ schema, isRepeatable: true })

function checkAttributes({ attributes }: XmlElement, path: string, allowed?: string): void {
  const unknown = attributes.find(({ name }, n) => n > 0 || localName(name) !== allowed)
  if (unknown) throw malformed(`${path} cannot have the attribute ${excerpt(unknown.name)}.`)
}

/** An element that holds other elements, in any order. Each is optional and occurs once, unless it is marked `required` or `many`. */
export function structure(given: Members, attribute?: string): Schema {
  const members = new Map(Object.entries(given).map(([name, member]) => [name, memberOf(member)]))
  const requiredNames = [...members].filter(([, { isRequired }]) => isRequired).map(([name]) => name)
  return (element, path) => {
    checkAttributes(element, path, attribute)
    if (element.text.trim() !== '') throw malformed(`${path} must contain elements, not the text '${excerpt(element.text.trim())}'.`)
    const seen = new Set<string>()
    for (const child of element.children) {
      const member = members.get(child.name)
      if (!member) throw malformed(`${path} cannot contain ${excerpt(child.name)}.`)
      if (seen.has(child.name) && !member.isRepeatable) throw malformed(`${path} contains ${child.name} more than once.`)
      seen.add(child.name)
      member.schema(child, `${path}/${child.name}`)
    }
    const missing = requiredNames.find((name) => !seen.has(name))
    if (missing) throw malformed(`${path} must contain ${missing}.`)
  }
}

/** An element that holds at most one of several elements. */
export function choice(given: Readonly<Record<string, Schema>>): Schema {
  const check = structure(given)
  return (element, path) => {
    check(element, path)
    const [first, second] = element.children
    if (first && second) throw malformed(`${path} can contain only one element, but contains ${first.name} and ${second.name}.`)
  }
}

/** Any text, with its surrounding white space. */
export const text: Schema = (element, path) => {
  checkAttributes(element, path)
  const [child] = element.children
  if (child) throw malformed(`${path} must contain text, not the element ${excerpt(child.name)}.`)
}

/** Members that each hold any text. */
export const texts = (...names: readonly string[]): Record<string, Schema> => Object.fromEntries(names.map((name) => [name, text]))
export const empty = structure({})

/** @param canonical returns undefined for text that is not of the type. */
const typed =
  (type: string, canonical: (text: string) => string | undefined): Schema =>
  (element, path) => {
    text(element, path)
    const value = canonical(element.text.trim())
    if (value === undefined) throw malformed(`${path} must be ${type}, not '${excerpt(element.text)}'.`)
    element.text = value
  }

export const integer = typed('an integer', (value) => (/^-?\d{1,19}$/.test(value) ? value : undefined))
export const boolean = typed('true or false', (value) => (/^(?:true|false)$/i.test(value) ? value.toLowerCase() : undefined))
export const oneOf = (...words: readonly string[]): Schema =>
  typed(`one of ${words.join(', ')}`, (value) => (words.includes(value) ? value : undefined))

/** Milliseconds since 1970 of an ISO 8601 date, with or without a time. The default zone is UTC. Undefined for any other text. */
export function parseIsoTime(value: string): number | undefined {
  const [, day, time = '00:00:00', fraction = '', zone = 'Z'] =
    /^(\d{4}-\d\d-\d\d)(?:T(\d\d:\d\d(?::\d\d)?)(\.\d{1,12})?(Z|[+-]\d\d:?\d\d)?)?$/.exec(value) ?? []
  const ms = Date.parse(`${day}T${time}${fraction.slice(0, 4)}${zone}`)
  // Date.parse reads 30 February as a day in March.
  return day && !Number.isNaN(ms) && new Date(Date.parse(day)).toISOString().startsWith(day) ? ms : undefined
}

const MONTHS = ['Jan', 'Feb', 'Mar', 'Apr', 'May', 'Jun', 'Jul', 'Aug', 'Sep', 'Oct', 'Nov', 'Dec']
/** Converts the dates that languages print by default: '2030-01-01 00:00:00+00:00' and 'Tue, 01 Jan 2030 00:00:00 GMT'. */
function asIsoTime(value: string): string {
  const [, day, month = '', year, time = '00:00:00'] = /^(?:\w{3}, )?(\d\d?) (\w{3}) (\d{4}) (?:([\d:]{8}) )?(?:GMT|UTC)$/.exec(value) ?? []
  if (day === undefined) return value.replace(' ', 'T')
  return `${year}-${String(MONTHS.indexOf(month) + 1).padStart(2, '0')}-${day.padStart(2, '0')}T${time}Z`
}
/** A date that has only one reading. Its canonical form is ISO 8601. */
export const anyTime = typed('a date in ISO 8601 format', (value) =>
  parseIsoTime(asIsoTime(value)) === undefined ? undefined : asIsoTime(value),
)
/** S3's model requires an HTTP date, but some clients send ISO 8601. */
export const httpTime = typed('an HTTP date', (value) =>
  parseIsoTime(value) !== undefined || (/^\w{3}, \d\d? \w{3} \d{4} /.test(value) && !Number.isNaN(Date.parse(value))) ? value : undefined,
)

const invalidText = (path: string, value: string, rule: string): S3Error =>
  new S3Error('InvalidArgument', `${path} is sent in an HTTP header, so it ${rule}.`, {
    ArgumentName: path.slice(path.lastIndexOf('/') + 1),
    ArgumentValue: excerpt(value),
  })
const HEADER_TEXT_MAX = 2048

/** Text that responses carry in a header as it is. */
export const headerText: Schema = (element, path) => {
  text(element, path)
  const value = element.text.trim()
  if (!isHeaderText(value) || value.length > HEADER_TEXT_MAX)
    throw invalidText(path, value, `must be at most ${HEADER_TEXT_MAX} printable ASCII characters`)
}

/** Text that responses carry in a header as part of a URL, percent-encoded where necessary. */
export const urlText: Schema = (element, path) => {
  text(element, path)
  if (/\p{Cc}/u.test(element.text) || Buffer.byteLength(element.text) > HEADER_TEXT_MAX)
    throw invalidText(path, element.text, `must be at most ${HEADER_TEXT_MAX} bytes without control characters`)
}

/** An element of S3's model that asks for a feature that the gateway lacks. */
export const unsupported: Schema = ({ name }) => {
  throw notImplemented(name)
}
