// Shrinks a bundle without changing its stack traces: functions, classes and methods keep their names, and no two consecutive statements share a line.
// Node prints the source line of an uncaught error, so lines must stay short.
import { minifySync, parseSync, Visitor } from 'rolldown/utils'
import { FIRST_LINE } from '../src/env/node/chunks/script.ts'

const PRIVATE = '$private$'

/** The minifier renames all private members. Private methods appear in stack traces, so they are disguised as ordinary members. */
function withDisguisedMethods(code: string): string {
  const methods = new Set(code.match(/#[A-Za-z_$][\w$]*(?=\()/g))
  return code.replace(/#[A-Za-z_$][\w$]*/g, (name) => (methods.has(name) ? PRIVATE + name.slice(1) : name))
}

const BEYOND_ASCII = /[\u0080-\uffff]/g
const escaped = (character: string): string => `\\u${character.charCodeAt(0).toString(16).padStart(4, '0')}`

/** esbuild writes a class that refers to itself as `var X = class _X`. Users would see `_X` in errors and in the console. */
function withClassNames(code: string): string {
  const renamed = new Set([...code.matchAll(/\b([A-Za-z]\w*) = class _\1\b/g)].map(([, name]) => `_${name}`))
  return renamed.size === 0 ? code : code.replace(/(?<![\w$#.])_[A-Za-z]\w*\b/g, (name) => (renamed.has(name) ? name.slice(1) : name))
}

/**
 * Matches a space next to punctuation or between a word and an operator, and a line break just inside braces, with the semicolon before it.
 * They separate no tokens. The space in `a < !--b` stays, because `<!--` starts a comment.
 */
const OPTIONAL_SPACE = /(?<=[,;:(){}[\]=?&|>]) | (?=[,;:(){}[\]=?&|<>])|(?<=[\w$]) (?=[-+*!])|(?<=[-+*<]) (?=[\w$])|(?<=\{)\n|;?\n(?=\})/g

/** Matches a semicolon that the parser would insert: the next line starts with a word. A class field named like a modifier needs it. */
const OPTIONAL_SEMICOLON = /(?<!\b(?:get|set|static|async|accessor));(?=\n[\w$#])/g

const squeezed = (code: string): string => code.replace(OPTIONAL_SEMICOLON, '').replace(OPTIONAL_SPACE, '')

/** Removes optional spaces and semicolons. Literals are preserved, and so are import and export statements, whose form the chunk loader relies on. */
function withoutOptionalSpaces(file: string, code: string): string {
  const preserved: { start: number; end: number }[] = []
  const preserve = (node: { start: number; end: number }): void => void preserved.push(node)
  new Visitor({
    Literal: preserve,
    EmptyStatement: preserve,
    TemplateElement: preserve,
    ImportDeclaration: preserve,
    ExportNamedDeclaration: preserve,
  }).visit(parseSync(file, code).program)
  let result = ''
  let position = 0
  for (const { start, end } of preserved.sort((a, b) => a.start - b.start)) {
    if (start < position) continue
    result += squeezed(code.slice(position, start)) + code.slice(start, end)
    position = end
  }
  return result + squeezed(code.slice(position))
}

const normalized = (file: string, code: string): string => minifySync(file, code, { module: true, compress: false, mangle: false }).code

/** Removes comments, indentation and optional spaces, and shortens the names of variables and private fields. */
export function compact(file: string, bundle: string): string {
  // The first line declares `require`, whose name must not change: the chunk loader replaces that line.
  const body = bundle.replace(FIRST_LINE, '')
  const { code, errors } = minifySync(file, withDisguisedMethods(withClassNames(body)), {
    module: true,
    compress: false,
    mangle: { toplevel: true, keepNames: true },
    codegen: { removeWhitespace: false },
  })
  if (errors.length > 0) throw new Error(`${file}: ${errors[0]?.message}`)
  // esbuild indents with spaces and the minifier with tabs, so a leading tab in the input belongs to a template literal.
  const unindented = /^\t/m.test(bundle) ? code : code.replace(/^\t+/gm, '')
  const short = withoutOptionalSpaces(file, unindented)
  if (normalized(file, short) !== normalized(file, code)) throw new Error(`${file}: removing spaces and semicolons has changed the code`)
  const compacted = `${FIRST_LINE}\n${short.replaceAll(PRIVATE, '#')}`
  // V8 stores a source with two bytes per character if any character needs them. Characters that esbuild left unescaped cannot be escaped.
  return bundle.match(BEYOND_ASCII) ? compacted : compacted.replace(BEYOND_ASCII, escaped)
}
