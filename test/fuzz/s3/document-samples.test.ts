// The fuzzer starts from a sample of every XML document that the gateway parses.
import { globSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, test } from 'vitest'
import { documentSamples } from './document-samples.ts'

test('every kind of request document has a sample', () => {
  const sources = globSync(join(import.meta.dirname, '../../../src/rgw/**/*.ts')).map((file) => readFileSync(file, 'utf8'))
  const declared = sources.flatMap((source) => source.match(/(?<=\b(?:root:|ROOT =) ')[A-Z]\w+/g) ?? [])
  const sampled = documentSamples.map(({ body }) => /^<(\w+)/.exec(String(body))?.[1])
  expect(new Set(sampled)).toEqual(new Set(declared))
})
