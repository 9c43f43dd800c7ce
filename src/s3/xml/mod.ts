// S3's XML: writes documents from nested values, and parses them without a schema.
import type { XmlElement } from './element.ts'
import { parseTree } from './parser.ts'

export type { XmlElement } from './element.ts'

const S3_NAMESPACE = 'http://s3.amazonaws.com/doc/2006-03-01/'

const escapes: Record<string, string> = { '&': '&amp;', '<': '&lt;', '>': '&gt;', '"': '&quot;' }
// XML 1.0 does not allow most control characters, but S3 still sends them as character references.
// biome-ignore lint/suspicious/noControlCharactersInRegex: those are the characters that need care
const special = /[&<>"\u0000-\u0008\u000b-\u001f\u007f\ufffe\uffff]/g
export const escapeXml = (text: string): string =>
  text.search(special) < 0 ? text : text.replace(special, (c) => escapes[c] ?? `&#x${c.charCodeAt(0).toString(16).toUpperCase()};`)

/** Elements that are serialised already. */
class Markup {
  readonly text: string
  constructor(text: string) {
    this.text = text
  }
}

/**
 * The value of an element. Undefined omits the element, and an array repeats it. The children of the name '' are inserted without a
 * wrapper.
 */
type XmlValue = string | number | boolean | undefined | Markup | XmlNode | readonly (string | number | XmlNode)[]
export interface XmlNode {
  readonly [name: string]: XmlValue
}

function element(name: string, value: XmlValue): string {
  if (value === undefined) return ''
  if (value instanceof Markup) return name === '' ? value.text : `<${name}>${value.text}</${name}>`
  if (Array.isArray(value)) return value.map((one) => element(name, one as XmlValue)).join('')
  if (typeof value === 'object') return name === '' ? xmlElements(value as XmlNode) : `<${name}>${xmlElements(value as XmlNode)}</${name}>`
  return `<${name}>${typeof value === 'string' ? escapeXml(value) : String(value)}</${name}>`
}
/** Serialises the children of a node. */
export function xmlElements(node: XmlNode): string {
  let text = ''
  for (const name of Object.keys(node)) text += element(name, node[name])
  return text
}

/** Returns a complete XML document. */
export const xmlDocument = (root: string, node: XmlNode | string, namespace: string | undefined = S3_NAMESPACE): string =>
  `<?xml version="1.0" encoding="UTF-8"?>\n<${root}${namespace ? ` xmlns="${namespace}"` : ''}>${
    typeof node === 'string' ? escapeXml(node) : xmlElements(node)
  }</${root}>`

/** The content of a parsed element, in the form that `xmlDocument` writes. Attributes are left out. */
export const contentOf = ({ children, text }: XmlElement): XmlNode | string =>
  children.length === 0 ? text : { '': children.map((child) => ({ [child.name]: contentOf(child) })) }

/**
 * Parses a stored setting or a gateway's response, without a schema: earlier releases stored elements that are refused today.
 * @throws S3Error MalformedXML.
 */
export const parseTrustedXml = (body: Uint8Array, root: string): XmlElement => parseTree(body, root, true)
