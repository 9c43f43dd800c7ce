// Reads YAML, which includes JSON, and finds the line of a value. The parser's own messages would quote the file, which holds secrets.
import { existsSync, readFileSync, statSync } from 'node:fs'
import { type Document, isAlias, isMap, isNode, isScalar, isSeq, LineCounter, type Pair, parseDocument, visit } from 'yaml'
import { SETUP_FILE_MAX_BYTES, textOf, unlessMalformed } from '../../../base/mod.ts'
import { fail, type Path } from './fields.ts'
import { SECRET_FORMS } from './secrets.ts'

const ALIASES_MAX = 10_000

export function readText(path: string): string {
  if (!existsSync(path)) fail(`${path} does not exist`)
  const found = statSync(path)
  if (!found.isFile() || found.size > SETUP_FILE_MAX_BYTES) fail(`${path} is not a file of at most ${SETUP_FILE_MAX_BYTES >> 20} MiB`)
  return textOf(readFileSync(path))
}

/** Placeholders often break the syntax. */
function adviceFor(line: string): string {
  if (line.includes('${')) return `; between braces or brackets, put "\${NAME}" in quotes`
  return /: (?:[%!@]|\{\{)/.test(line) ? `; ${SECRET_FORMS}` : ''
}

/** Finds a key in a mapping, or in the mappings that it merges. */
function pairIn(document: Document, given: unknown, key: string): Pair | undefined {
  const node = isAlias(given) ? given.resolve(document) : given
  const first = (nodes: readonly unknown[]) =>
    nodes
      .values()
      .map((one) => pairIn(document, one, key))
      .find(Boolean)
  if (!isMap(node)) return isSeq(node) ? first(node.items) : undefined
  const withKey = (text: string): Pair[] => node.items.filter((pair) => isScalar(pair.key) && pair.key.source === text)
  return withKey(key)[0] ?? first(withKey('<<').map(({ value }) => value))
}

/** Returns the offset of a value, or of the nearest value around it that is written. */
function offsetOf(document: Document, path: Path): number {
  let node: unknown = document.contents
  let offset = document.contents?.range?.[0] ?? 0
  for (const step of path) {
    const parent = isAlias(node) ? node.resolve(document) : node
    const pair = typeof step === 'string' ? pairIn(document, parent, step) : undefined
    node = typeof step === 'number' && isSeq(parent) ? parent.items[step] : pair?.value
    const start = pair?.key ?? node
    if (!isNode(start)) break
    offset = start.range?.[0] ?? offset
  }
  return offset
}

function offsetOfLooseAlias(document: Document): number | undefined {
  const anchors = new Set<string | undefined>()
  let offset: number | undefined
  visit(document, {
    Node(_key, node) {
      if (isAlias(node) && !anchors.has(node.source)) offset ??= node.range?.[0]
      anchors.add(node.anchor)
    },
  })
  return offset
}

export function readDocument(path: string): { readonly value: unknown; lineOf(path: Path): number } {
  const text = readText(path)
  const lineCounter = new LineCounter()
  const lineAt = (offset: number): number => lineCounter.linePos(offset).line
  const document = parseDocument(text, { lineCounter, prettyErrors: false, merge: true, logLevel: 'error' })
  const [fault] = [...document.errors, ...document.warnings]
  if (fault) {
    const line = lineAt(Math.min(fault.pos[0], text.trimEnd().length))
    const cause = fault.code.toLowerCase().replaceAll('_', ' ')
    fail(`line ${line} is not valid YAML or JSON (${cause})${adviceFor(text.split('\n')[line - 1] ?? '')}`)
  }
  const loose = offsetOfLooseAlias(document)
  if (loose !== undefined) fail(`line ${lineAt(loose)} has an alias without an anchor; put a text that begins with * in quotes`)
  const read = unlessMalformed(() => [document.toJS({ maxAliasCount: ALIASES_MAX })])
  if (!read) fail(`a merge key (<<) does not name a mapping, or aliases are used more than ${ALIASES_MAX} times`)
  return { value: read[0], lineOf: (place) => lineAt(offsetOf(document, place)) }
}

/** Returns the texts in a file as they are written, even if the file is invalid. */
export function textsIn(path: string): Set<string> {
  const texts = new Set<string>()
  if (existsSync(path)) visit(parseDocument(readText(path)), { Scalar: (_key, { value }) => void texts.add(String(value)) })
  return texts
}
