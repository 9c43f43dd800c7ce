// The XML parser: accepted input, rejected input and limits.

import * as fc from 'fast-check'
import { XMLParser } from 'fast-xml-parser'
import { expect, test } from 'vitest'
import { PART_LIST } from '../../../../src/rgw/api/s3/complete-multipart-upload.ts'
import { contentOf, parseXml, type XmlElement, xmlDocument } from '../../../../src/rgw/http/xml/mod.ts'
import { parseTree, xmlLimits } from '../../../../src/s3/xml/parser.ts'

const parse = (text: string): XmlElement => parseTree(Buffer.from(text), 'a', false)

test('any text survives being written and read, control characters too', async () => {
  const text = fc.string({
    unit: fc.oneof(fc.string({ unit: 'binary', maxLength: 1 }), fc.constantFrom(...'&<>"\r\n\0;#', ']]>', '&amp;')),
  })
  await fc.assert(
    fc.property(fc.array(text, { minLength: 1 }), (texts) => {
      const document = xmlDocument('a', { b: texts.map((c) => ({ c })) })
      expect(parse(document).children.map((b) => b.must('c').text)).toEqual(texts)
      expect(xmlDocument('a', contentOf(parse(document)))).toBe(document)
    }),
    { seed: 1 },
  )
})

test('documents are read as fast-xml-parser, the parser of earlier releases, reads them', async () => {
  const { element } = fc.letrec<{ element: string }>((tie) => ({
    element: fc
      .tuple(
        fc.constantFrom('a', 's3:b', 'SSE-S3', 'é'),
        fc.constantFrom('', ' ', '\n xmlns="u"', ` x = '">' y="/"`),
        fc.array(
          fc.oneof(
            { maxDepth: 4 },
            fc.constantFrom('x', ' ', '\r\n', '\r', '>', '<!-- <b> -->', '<![CDATA[<b>]]>', '<c/>'),
            tie('element'),
          ),
          {
            maxLength: 4,
          },
        ),
      )
      .map(([name, attributes, content]) => `<${name}${attributes}>${content.join('')}</${name}${attributes === ' ' ? ' ' : ''}>`),
  }))
  const reference = new XMLParser({
    preserveOrder: true,
    removeNSPrefix: true,
    parseTagValue: false,
    trimValues: false,
    ignoreDeclaration: true,
  })
  type Parsed = Record<string, unknown>
  const theirs = (content: Parsed[]): unknown => [
    content.map((one) => one['#text'] ?? '').join(''),
    content.flatMap((one) => Object.entries(one).flatMap(([name, inner]) => (name === '#text' ? [] : [name, theirs(inner as Parsed[])]))),
  ]
  const ours = ({ text, children }: XmlElement): unknown => [text, children.flatMap((child) => [child.name, ours(child)])]
  await fc.assert(
    fc.property(element, (content) => {
      const document = `<?xml version="1.0"?><a>${content}</a>`
      expect(ours(parse(document))).toEqual(theirs(reference.parse(document)[0].a))
    }),
    { seed: 1, numRuns: 300 },
  )
})

test('reads decimal, hexadecimal and named references, but none inside CDATA', () => {
  expect(parse('<a>&#010;&#x0a;&#x1F600;&#0;&apos;&amp;lt;<![CDATA[&amp;]]></a>').text).toBe("\n\n😀\0'&lt;&amp;")
})

test.each([
  '',
  '<a>',
  '<b/>',
  '<a></ab>',
  '<a/><a/>',
  'x<a/>',
  '<a/>x',
  '<a b/>',
  '<a b=c/>',
  '<a b="1"c="2"/>',
  '<a b="1" b="2"/>',
  '<a>&</a>',
  '<a>&constructor;</a>',
  '<a>&#xD800;</a>',
  '<a>&#x110000;</a>',
  '<a><!-- </a>',
  '<a><![CDATA[</a>',
  '<!DOCTYPE a [<!ENTITY b "c">]><a>&b;</a>',
])('%j is malformed', (text) => {
  expect(() => parse(text)).toThrow(expect.objectContaining({ code: 'MalformedXML' }))
})

test('a limit stops the parser before the rest of the document is read', () => {
  // None of these documents is complete, so any other error would mean that the parser continued.
  const attributes = (count: number) => Array.from({ length: count }, (_, n) => ` b${n}=""`).join('')
  expect(() => parse(`<a>${'<b/>'.repeat(xmlLimits.elements)}`)).toThrow('more than the limit of 150000 elements')
  expect(() => parse('<a>'.repeat(xmlLimits.depth + 1))).toThrow('more than 32 levels deep')
  expect(() => parse(`<a${attributes(xmlLimits.attributesPerElement + 1)}`)).toThrow('too many attributes. The limits are 16 per element')
  expect(() => parse(`<a>${`<b${attributes(16)}/>`.repeat(xmlLimits.attributes / 16 + 1)}`)).toThrow(
    'too many attributes. The limits are 16 per element',
  )
})

test('the limits leave space for 10,000 parts with checksums', () => {
  const Part = Array.from({ length: 10_000 }, (_, n) => ({ PartNumber: n + 1, ETag: '"a"', ChecksumCRC32: 'a', ChecksumSHA256: '' }))
  expect(parseXml(Buffer.from(xmlDocument('CompleteMultipartUpload', { Part })), PART_LIST).children).toHaveLength(10_000)
})
