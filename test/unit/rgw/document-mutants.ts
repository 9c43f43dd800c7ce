// Derives invalid XML documents from valid ones, guided by the SDK's service model. Nothing here uses the gateway's schemas or parser.
import * as sdk from '@aws-sdk/client-s3'
import { XMLParser } from 'fast-xml-parser'
import type { Fields } from '../../support/s3-operations/row.ts'

/** An element of the model, as it appears in XML. */
interface Shape {
  readonly type: 'structure' | 'text' | 'integer' | 'boolean' | 'time'
  readonly isRepeatable: boolean
  readonly members: ReadonlyMap<string, Shape>
}
interface Traits {
  readonly xmlName?: string
  readonly xmlFlattened?: 1
  readonly xmlAttribute?: 1
  readonly httpPayload?: 1
}

/** The SDK's numbers for kinds of schemas, and for simple types. */
const [LIST, STRUCTURE, UNION, OPERATION, LIST_OF_TEXT] = [1, 3, 4, 9, 64]
const simpleTypes: Readonly<Record<number, Shape['type']>> = { 1: 'integer', 2: 'boolean', 4: 'time', 5: 'time', 6: 'time' }

function resolve(schema: unknown, traits: Traits = {}): [schema: unknown, traits: Traits] {
  if (typeof schema === 'function') return resolve(schema(), traits)
  return Array.isArray(schema) && schema.length === 2 ? resolve(schema[0], schema[1] || {}) : [schema, traits]
}

function shapeOf(member: unknown): Shape {
  const [schema, traits] = resolve(member)
  if (schema === LIST_OF_TEXT) return { type: 'text', isRepeatable: true, members: new Map() }
  if (Array.isArray(schema) && schema[0] === LIST) {
    const item = { ...shapeOf(schema[4]), isRepeatable: true }
    const name = resolve(schema[4])[1].xmlName ?? 'member'
    return traits.xmlFlattened ? item : { type: 'structure', isRepeatable: false, members: new Map([[name, item]]) }
  }
  if (!Array.isArray(schema) || (schema[0] !== STRUCTURE && schema[0] !== UNION))
    return { type: simpleTypes[schema as number] ?? 'text', isRepeatable: false, members: new Map() }
  const members = (schema[4] as string[]).flatMap((name, n): [string, Shape][] => {
    const [, { xmlName = name, xmlAttribute }] = resolve(schema[5][n])
    return xmlAttribute ? [] : [[xmlName, shapeOf(schema[5][n])]]
  })
  return { type: 'structure', isRepeatable: false, members: new Map(members) }
}

/** The input member that is an operation's document, and its shape. Without such a member, the whole input is the document. */
export function documentOf(operation: string): { member: string | undefined; shape: Shape } {
  const found = Object.values(sdk as unknown as Fields).find((one) => Array.isArray(one) && one[0] === OPERATION && one[2] === operation)
  const input = resolve((found as unknown[])[4])[0] as [number, string, string, unknown, string[], unknown[]]
  const n = input[5].findIndex((member) => resolve(member)[1].httpPayload)
  return { member: input[4][n], shape: shapeOf(n < 0 ? input : input[5][n]) }
}

interface Node {
  readonly name: string
  readonly attributes: string
  /** Escaped. */
  readonly text: string
  readonly children: readonly Node[]
}
const reader = new XMLParser({
  preserveOrder: true,
  ignoreDeclaration: true,
  ignoreAttributes: false,
  attributeNamePrefix: '',
  parseTagValue: false,
  processEntities: false,
})
function nodeOf({ ':@': attributes = {}, ...rest }: Fields): Node {
  const [name, content] = Object.entries(rest)[0] as [string, Fields[]]
  return {
    name,
    attributes: Object.entries(attributes as Fields)
      .map(([key, value]) => ` ${key}="${value}"`)
      .join(''),
    text: content.map((one) => one['#text'] ?? '').join(''),
    children: content.filter((one) => !('#text' in one)).map(nodeOf),
  }
}
const written = ({ name, attributes, text, children }: Node): string =>
  `<${name}${attributes}>${text}${children.map(written).join('')}</${name}>`
const descendants = (node: Node): Node[] => node.children.flatMap((child) => [child, ...descendants(child)])

const illTyped: Partial<Record<Shape['type'], readonly string[]>> = {
  integer: ['', '1.5', '1e1', '0x1'],
  boolean: ['', 'yes', '1'],
  time: ['', '1', '2099-02-30T00:00:00Z'],
}
const unknown: Node = { name: 'Unknown', attributes: '', text: 'a', children: [] }

function* mutate(node: Node, shape: Shape, path: string, root: Node): Generator<[name: string, mutant: Node]> {
  const withChildren = (children: readonly Node[]): Node => ({ ...node, children })
  yield [`${path} with an unknown element`, withChildren([...node.children, unknown])]
  yield [`${path} with an unknown attribute`, { ...node, attributes: `${node.attributes} unknown="a"` }]
  for (const text of illTyped[shape.type] ?? []) yield [`${path} with the value '${text}'`, { ...node, text }]
  if (shape.type !== 'structure') return
  yield [`${path} with text`, { ...node, text: 'a' }]
  const misplaced = [...descendants(node), ...descendants(root)].find(({ name }) => !shape.members.has(name))
  if (misplaced) yield [`${path} with a misplaced element`, withChildren([...node.children, misplaced])]
  for (const [n, child] of node.children.entries()) {
    const member = shape.members.get(child.name) as Shape
    if (!member.isRepeatable) yield [`${path} with ${child.name} twice`, withChildren([...node.children, child])]
    for (const [name, mutant] of mutate(child, member, `${path}/${child.name}`, root))
      yield [name, withChildren(node.children.with(n, mutant))]
  }
}

/** Invalid variants of a document of an operation, each by a name that says where it differs and how. */
export function mutantsOf(operation: string, document: string): Map<string, string> {
  const root = nodeOf(reader.parse(document)[0])
  return new Map([...mutate(root, documentOf(operation).shape, root.name, root)].map(([name, mutant]) => [name, written(mutant)]))
}
