// JSON files as people write them: read in any common encoding, or refused with the line and the cause.
import * as fc from 'fast-check'
import { expect, test } from 'vitest'
import { parseJsonFile } from '../../../../src/base/mod.ts'

test.each([
  ['{\n  "a": 1,\n}', 'line 2, column 9: JSON does not allow a trailing comma'],
  ['{\r  "a": [1,\r]}', 'line 2, column 10: JSON does not allow a trailing comma'],
  ['{\r\n  // note\r\n}', 'line 2, column 3: JSON does not allow comments'],
  ['{"a": 1 /* note */}', 'line 1, column 9: JSON does not allow comments'],
  ["{'a': 1}", 'line 1, column 2: strings need straight double quotes'],
  ['{"a": \u201cb\u201d}', 'line 1, column 7: strings need straight double quotes'],
  ['{a: 1}', 'expected a property name in double quotes'],
  ['{"a": 1\n"b": 2}', "line 2, column 1: expected a comma or '}'"],
  ['{"a": "C:\\dir"}', 'invalid escape'],
  ['{"a":\u00a01}', 'found the character U+00A0'],
  ['{\n"a": [1', "line 2, column 6: '[' is never closed"],
  ['{} {}', 'expected the end of the file'],
  [' \n', 'the file is empty'],
])('%j is refused with: %s', (text, message) => {
  for (const bytes of [Buffer.from(text), Buffer.from(`\ufeff${text}`, 'utf16le')])
    expect(() => parseJsonFile(bytes, 'the file')).toThrow(message)
})

test('a comment or a comma before the last bracket is found on its line, whatever precedes it', async () => {
  const property = fc.property(fc.jsonValue(), fc.constantFrom('// note', ','), (value, mistake) => {
    const lines = JSON.stringify([value], undefined, 2).split('\n')
    const text = [...lines.slice(0, -1), mistake, ']'].join('\r\n')
    expect(() => parseJsonFile(Buffer.from(text), 'the file')).toThrow(`line ${lines.length}, column 1: JSON does not allow`)
  })
  await fc.assert(property, { seed: 1, numRuns: 200 })
})
