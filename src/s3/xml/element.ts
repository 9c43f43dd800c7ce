// An element of a parsed XML document.
import { S3Error } from '../errors.ts'

export interface XmlAttribute {
  /** With its namespace prefix, if it has one. */
  readonly name: string
  readonly value: string
}

export class XmlElement {
  /** Without its namespace prefix. */
  readonly name: string
  /** Without namespace declarations. */
  readonly attributes: readonly XmlAttribute[]
  readonly children: XmlElement[] = []
  /** The text directly inside the element, with references decoded. */
  text = ''

  constructor(name: string, attributes: readonly XmlAttribute[] = []) {
    this.name = name
    this.attributes = attributes
  }

  all(name: string): XmlElement[] {
    return this.children.filter((child) => child.name === name)
  }
  /** @throws S3Error MalformedXML if the child occurs more than once. */
  one(name: string): XmlElement | undefined {
    const found = this.all(name)
    if (found.length > 1) throw new S3Error('MalformedXML')
    return found[0]
  }
  /** @throws S3Error MalformedXML if the child is missing or repeated. */
  must(name: string): XmlElement {
    const found = this.one(name)
    if (!found) throw new S3Error('MalformedXML')
    return found
  }
  /** For children that ask for a feature that the gateway lacks. @throws S3Error NotImplemented if such a child exists. */
  refuse(...names: readonly string[]): void {
    const child = this.children.find(({ name }) => names.includes(name))
    if (child) throw notImplemented(child.name)
  }
}

export const localName = (name: string): string => name.slice(name.indexOf(':') + 1)

export const notImplemented = (name: string): S3Error =>
  new S3Error('NotImplemented', `An element you provided implies functionality that is not implemented: ${name}`)

/** S3's standard message, followed by the cause. */
export const malformed = (cause: string, code: 'MalformedXML' | 'MalformedACLError' = 'MalformedXML'): S3Error =>
  new S3Error(code, `${new S3Error(code).message} ${cause}`)

/** Shortens a client's text for an error message. */
export const excerpt = (text: string): string => (text.length > 64 ? `${text.slice(0, 64).toWellFormed()}...` : text)
