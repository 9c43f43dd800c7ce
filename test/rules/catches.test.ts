// The rule that no handler ignores its error. src/base/expected-errors.ts has the alternatives.
import { expect, test } from 'vitest'
import { files, lines, read } from './sources/reader.ts'
import { nodesIn, parse } from './sources/syntax.ts'

/** The fields of ESTree nodes that the rule reads. */
interface Node
  extends Partial<Record<'param' | 'body' | 'callee' | 'object' | 'property' | 'id' | 'init' | 'expression' | 'argument', Node>> {
  type: string
  start: number
  name?: string
  params?: Node[]
  arguments?: Node[]
}

const ignores = (error: Node | undefined, body: Node | undefined): boolean =>
  !error || (error.type === 'Identifier' && !nodesIn<Node>(body).some(({ name }) => name === error.name))

function rejectionHandlerOf({ callee, arguments: [first, second] = [] }: Node): Node | undefined {
  if (callee?.property?.name === 'catch') return first
  // `then(end, end)` only observes the end of a promise, as `finally` does.
  const isFinally = second?.name !== undefined && second.name === first?.name
  return callee?.property?.name === 'then' && !isFinally ? second : undefined
}

function isResultRead(promise: Node, all: readonly Node[]): boolean {
  const awaited = all.find(({ type, argument }) => type === 'AwaitExpression' && argument === promise)
  if (awaited) return !all.some(({ type, expression }) => type === 'ExpressionStatement' && expression === awaited)
  const next = all.find(({ callee }) => callee?.object === promise)?.arguments?.[0]
  return !ignores(next?.params?.[0], next?.body)
}

function dropsError(node: Node, all: readonly Node[]): boolean {
  if (node.type === 'CatchClause') return ignores(node.param, node.body)
  if (node.callee?.object?.name === 'Promise' && node.callee.property?.name === 'allSettled') return !isResultRead(node, all)
  const given = rejectionHandlerOf(node)
  const declared = given?.name === undefined ? given : all.find(({ id }) => id?.name === given.name)
  const handler = declared?.init ?? declared
  return handler?.params !== undefined && ignores(handler.params[0], handler.body)
}

function droppedIn(file: string, source: string): string[] {
  if (!['catch', '.then(', 'allSettled'].some((word) => source.includes(word))) return []
  const all = nodesIn<Node>(parse(file, source))
  return all.filter((node) => dropsError(node, all)).map(({ start }) => `${file}:${source.slice(0, start).split('\n').length}`)
}

test.each([
  'try { a() } catch {}',
  'try { a() } catch (error) { b() }',
  'a.catch(() => false)',
  'a?.catch(async (_error) => {})',
  'a.then(b, () => {})',
  'const ignore = () => {}; a.catch(ignore)',
  'a.catch(ignore); function ignore() {}',
  'await Promise.allSettled(a)',
  'Promise.allSettled(a).then(() => b())',
])('the rule finds %s', (sample) => {
  expect(droppedIn('sample.ts', sample)).toEqual(['sample.ts:1'])
})

test('every handler examines, logs or passes on its error', () => {
  const dropped = files.filter((file) => file !== 'src/base/expected-errors.ts').flatMap((file) => droppedIn(file, read(file)))
  expect(lines(dropped), 'use a helper of src/base/expected-errors.ts').toBe('')
})
