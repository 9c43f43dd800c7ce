// The schemas of the elements that occur in several request documents. Each document's own schema is beside the code that reads it.
import type { RequestDocument } from './mod.ts'
import { choice, many, required, type Schema, structure, text, texts } from './schema.ts'

export const tag = structure({ Key: required(text), Value: required(text) })
export const tagList = structure({ Tag: many(tag) })
/** The tags of a bucket, of an object, or in a form. */
export const TAGGING: RequestDocument = { root: 'Tagging', schema: structure({ TagSet: tagList }) }

export const filterRules = structure({ FilterRule: many(structure(texts('Name', 'Value'))) })

export const objectFilter = (more: Record<string, Schema> = {}): Schema =>
  choice({ Prefix: text, Tag: tag, ...more, And: structure({ Prefix: text, Tag: many(tag), ...more }) })
