// The rule that keeps the interval check effective (src/osd/common/interval.ts). A function that adopted the current interval on behalf of
// its caller would let work of an ended interval pass the check.
import { expect, test } from 'vitest'
import { files, read } from './sources/reader.ts'
import { nodesIn, parse } from './sources/syntax.ts'

interface Node {
  readonly type: string
  readonly start: number
  readonly name?: string
  readonly async?: boolean
  readonly params?: readonly Node[]
  readonly id?: Node | null
  readonly key?: Node
  readonly value?: Node
  readonly property?: Node
  readonly properties?: readonly Node[]
  readonly left?: Node
  readonly right?: Node
}

/** The asynchronous functions that read the current interval, as "file: function", each with its reason. */
const EXCEPTIONS: Readonly<Record<string, string>> = {
  'src/osd/clients/listing.ts: readPg': 'a listing begins here',
  'src/osd/clients/listing.ts: recordOf': 'a repair begins here, under its own lock',
  'src/osd/recovery/mark-lost.ts: markUnfoundLost': 'the command begins here',
  'src/osd/recovery/recovery.ts: markUnfoundLost': 'it only lets the current state be evaluated again',
  'src/osd/snaps/reindex.ts: reindex': 'the index is local, and its rebuild continues in later intervals',
}

/** Whether a function reads a PG's interval for another purpose than a comparison. */
function adoptsInterval(code: Node): boolean {
  const nodes = nodesIn<Node>(code)
  const compared = new Set(nodes.filter(({ type }) => type === 'BinaryExpression').flatMap(({ left, right }) => [left, right]))
  return nodes.some((node) =>
    node.type === 'ObjectPattern'
      ? node.properties?.some(({ key }) => key?.name === 'interval')
      : node.property?.type === 'Identifier' && node.property.name === 'interval' && !compared.has(node),
  )
}

/** Returns the names of the functions that adopt the current interval, although they wait or have been given an interval. */
function adopters(file: string, text: string): string[] {
  return nodesIn<Node>(parse(file, text)).flatMap((node) => {
    const code = node.type === 'MethodDefinition' ? node.value : node.type === 'FunctionDeclaration' ? node : undefined
    const isWork = code?.async || code?.params?.some(({ name }) => name === 'interval')
    return code && isWork && adoptsInterval(code) ? [`${file}: ${(node.id ?? node.key)?.name}`] : []
  })
}

test('work receives its interval from its caller', () => {
  const found = files.filter((file) => file.startsWith('src/osd/')).flatMap((file) => adopters(file, read(file)))
  expect(found.sort()).toEqual(Object.keys(EXCEPTIONS))
})

test.each(['async function f(pg) { const { core, interval } = pg }', 'class C { f(interval) { later(() => g(this.pg.interval)) } }'])(
  'the rule finds %s',
  (sample) => {
    expect(adopters('sample.ts', sample)).toEqual(['sample.ts: f'])
  },
)
