// The fuzzer starts from a sample of every XML document that the gateway parses.
import { expect, test } from 'vitest'
import { documentSchemas } from '../../../src/rgw/http/xml/documents.ts'
import { documentSamples } from './document-samples.ts'

test('every document schema has a sample', () => {
  const roots = new Set(documentSamples.map(({ body }) => /^<(\w+)/.exec(String(body))?.[1]))
  expect(Object.keys(documentSchemas).filter((root) => !roots.has(root))).toEqual([])
})
