// The gateway's XML: S3's dialect, and the check of a client's document against its schema (documents.ts).
import type { XmlElement } from '../../../s3/xml/element.ts'
import { parseTree } from '../../../s3/xml/parser.ts'
import { type DocumentRoot, documentSchemas } from './documents.ts'

export * from '../../../s3/xml/mod.ts'
export type { DocumentRoot } from './documents.ts'

/**
 * Parses a document from a client. An unknown, repeated, misplaced or ill-typed element is refused.
 * @throws S3Error MalformedXML, MalformedACLError, InvalidArgument, NotImplemented.
 */
export function parseXml(body: Uint8Array, root: DocumentRoot): XmlElement {
  const document = parseTree(body, root, false)
  documentSchemas[root](document, root)
  return document
}
