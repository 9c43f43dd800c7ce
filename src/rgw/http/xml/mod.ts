// The gateway's XML: S3's dialect, and the check of a client's document against its schema (schema.ts).
import type { XmlElement } from '../../../s3/xml/element.ts'
import { parseTree } from '../../../s3/xml/parser.ts'
import type { Schema } from './schema.ts'

export * from '../../../s3/xml/mod.ts'

/**
 * A kind of document that requests carry. The schema gives the structure and the types. Rules that have an error code of their own, such as
 * ranges and combinations, are checked by the operation that reads the document.
 */
export interface RequestDocument {
  /** The name of the root element. */
  readonly root: string
  readonly schema: Schema
}

/**
 * Parses a document from a client. An unknown, repeated, misplaced or ill-typed element is refused.
 * @throws S3Error MalformedXML, MalformedACLError, InvalidArgument, NotImplemented.
 */
export function parseXml(body: Uint8Array, { root, schema }: RequestDocument): XmlElement {
  const document = parseTree(body, root, false)
  schema(document, root)
  return document
}
