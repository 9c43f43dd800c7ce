// Converts lifecycle rules and CORS rules between S3's XML and the JSON of the AWS CLI. The gateway validates the rules. JSON that would
// turn into an empty filter by mistake is refused here, because that filter selects every object.
import { duplicateKeys } from '../../../../src/rgw/access/policies/duplicate-keys.ts'
import type { XmlElement, XmlNode } from '../../../../src/s3/xml/mod.ts'
import { HttpError } from '../../http/route.ts'

/** The lists of a CORS rule, which may be empty. */
const CORS_TEXTS = ['AllowedOrigin', 'AllowedMethod', 'AllowedHeader', 'ExposeHeader']
/** The repeated elements, and the names of their lists in JSON. A single Tag outside And is not a list. */
const LISTS: ReadonlyMap<string, string> = new Map([
  ['Rule', 'Rules'],
  ['Transition', 'Transitions'],
  ['NoncurrentVersionTransition', 'NoncurrentVersionTransitions'],
  ['Tag', 'Tags'],
  ['CORSRule', 'CORSRules'],
  ...CORS_TEXTS.map((name): [string, string] => [name, `${name}s`]),
])
const ELEMENTS = new Map([...LISTS].map(([element, list]) => [list, element]))
const NUMBERS = [
  'Days',
  'NoncurrentDays',
  'NewerNoncurrentVersions',
  'DaysAfterInitiation',
  'ObjectSizeGreaterThan',
  'ObjectSizeLessThan',
  'MaxAgeSeconds',
]
const OBJECTS = [
  ...[...LISTS.keys()].filter((name) => !CORS_TEXTS.includes(name)),
  ...['Filter', 'And', 'Expiration', 'NoncurrentVersionExpiration', 'AbortIncompleteMultipartUpload'],
]
/** Valid rules have five levels. */
const DEPTH_MAX = 8

export function jsonOfRules({ name, children, text }: XmlElement): unknown {
  if (children.length === 0 && !OBJECTS.includes(name)) {
    if (name === 'ExpiredObjectDeleteMarker') return text.trim().toLowerCase() === 'true'
    return NUMBERS.includes(name) ? Number(text) : text
  }
  const groups = [...Map.groupBy(children, (child) => child.name)].map(([child, all]) => {
    const list = child === 'Tag' && name !== 'And' && all.length === 1 ? undefined : LISTS.get(child)
    const values = all.map(jsonOfRules)
    // An earlier release may have stored a repeated element. The list shows it, and the gateway refuses it when it is saved again.
    return list ? [list, values] : [child, values.length > 1 ? values : values[0]]
  })
  return Object.fromEntries(groups)
}

const invalid = (cause: string): HttpError => new HttpError(400, `invalid rules: ${cause}`)
const isObject = (value: unknown): value is object => typeof value === 'object' && value !== null && !Array.isArray(value)

function nodeOf(object: object, path: string, depth: number): XmlNode {
  if (depth > DEPTH_MAX) throw invalid(`${path} is nested too deeply`)
  const valueAt = (name: string, value: unknown, at: string): XmlNode | string => {
    if (OBJECTS.includes(name)) {
      if (!isObject(value)) throw invalid(`${at} must be an object`)
      return nodeOf(value, at, depth + 1)
    }
    if (typeof value === 'object') throw invalid(`${at} must not be ${value === null ? 'null' : isObject(value) ? 'an object' : 'a list'}`)
    return String(value)
  }
  const members = Object.entries(object).map(([name, value]): XmlNode => {
    // A name becomes part of the markup.
    if (!/^[A-Za-z]{1,64}$/.test(name)) throw invalid(`${path} cannot contain ${JSON.stringify(name.slice(0, 64))}`)
    const [element, at] = [ELEMENTS.get(name), `${path}.${name}`]
    if (element === undefined) return { [name]: valueAt(name, value, at) }
    if (!Array.isArray(value)) throw invalid(`${at} must be a list`)
    if (value.length === 0 && !CORS_TEXTS.includes(element)) throw invalid(`${at} must not be empty`)
    return { [element]: value.map((one, n) => valueAt(element, one, `${at}[${n}]`)) }
  })
  return { '': members }
}

/** @returns the content of a LifecycleConfiguration or a CORSConfiguration. @throws HttpError 400. */
export function rulesOfJson(text: string): XmlNode {
  let json: unknown
  try {
    json = JSON.parse(text)
  } catch (error) {
    throw invalid(`the text is not valid JSON: ${(error as Error).message}`)
  }
  if (!isObject(json)) throw invalid('expected an object such as { "Rules": [...] } or { "CORSRules": [...] }')
  const [repeated] = duplicateKeys(text)
  if (repeated) throw invalid(`an object contains ${JSON.stringify(repeated.name.slice(0, 64))} more than once`)
  return nodeOf(json, '$', 0)
}
