// Finds the regular expressions of a source file: literals, and RegExp calls whose arguments are constant.
import { nodesIn, parse } from '../sources/syntax.ts'

export interface Pattern {
  readonly source: string
  readonly flags: string
}
export interface Occurrence {
  readonly line: number
  /** Undefined if the expression is built at run time. */
  readonly pattern: Pattern | undefined
}

// biome-ignore lint/suspicious/noExplicitAny: the walk visits every kind of ESTree node.
type Node = Record<string, any>

/** String methods that compile their argument if it is not a RegExp. */
const COMPILING_METHODS = new Set(['match', 'matchAll', 'search'])

/** Parsing is slow, and most files have no slash outside the lines of their imports and comments. */
const MAY_HAVE_PATTERN = /\/|RegExp|\.(?:match|matchAll|search)\b/
const PLAIN_LINE = /^ *(?:\/\/.*|\/\*\*[^/\n]*\/?|\*\/|[\w {},*]* from '[^'\n]*')$/gm

export function findPatterns(file: string, text: string): Occurrence[] {
  if (!MAY_HAVE_PATTERN.test(text.replace(PLAIN_LINE, ''))) return []
  const program = parse(file, text) as Node
  const constants = new Map<string, Node>()
  for (const statement of program.body) {
    const declaration = statement.declaration ?? statement
    if (declaration.kind === 'const') for (const { id, init } of declaration.declarations) if (init) constants.set(id.name, init)
  }
  const resolve = (node: Node): Node => (node.type === 'Identifier' && constants.has(node.name) ? resolve(constants.get(node.name)!) : node)
  const join = (parts: (string | undefined)[]): string | undefined => (parts.includes(undefined) ? undefined : parts.join(''))
  function constantText(expression: Node): string | undefined {
    const node = resolve(expression)
    if (node.type === 'Literal') return node.regex ? undefined : String(node.value)
    if (node.type === 'BinaryExpression' && node.operator === '+') return join([constantText(node.left), constantText(node.right)])
    if (node.type === 'MemberExpression' && node.property.name === 'source') return resolve(node.object).regex?.pattern
    const isRaw = node.tag?.object?.name === 'String' && node.tag.property.name === 'raw'
    const { type, quasis, expressions } = isRaw ? node.quasi : node
    if (type !== 'TemplateLiteral') return undefined
    return join(
      quasis.flatMap((quasi: Node, n: number) => [quasi.value[isRaw ? 'raw' : 'cooked'], quasi.tail ? '' : constantText(expressions[n])]),
    )
  }
  const isRegExp = (node: Node): boolean => node.regex !== undefined || node.callee?.name === 'RegExp'

  const found: Occurrence[] = []
  const add = (node: Node, source: string | undefined, flags: string | undefined): void => {
    const pattern = source === undefined || flags === undefined ? undefined : { source, flags }
    found.push({ line: text.slice(0, node.start).split('\n').length, pattern })
  }
  for (const node of nodesIn<Node>(program)) {
    if (node.regex) add(node, node.regex.pattern, node.regex.flags)
    const [first, second] = node.arguments ?? []
    if (!first) continue
    if (isRegExp(node)) add(node, constantText(first), second ? constantText(second) : '')
    else if (!node.callee.computed && COMPILING_METHODS.has(node.callee.property?.name) && !second && !isRegExp(resolve(first)))
      add(node, constantText(first), '')
  }
  return found
}
