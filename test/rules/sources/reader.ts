// Reads the project's source files and their imports for the rules.
import { readdirSync, readFileSync } from 'node:fs'
import { dirname, join } from 'node:path'

export const root = join(import.meta.dirname, '..', '..', '..')
export const read = (file: string): string => readFileSync(join(root, file), 'utf8')

/** Returns the TypeScript files in the folders, as paths from the root, without declarations and generated codecs. */
export const filesIn = (...folders: readonly string[]): string[] =>
  folders
    .flatMap((folder) => readdirSync(join(root, folder), { recursive: true, encoding: 'utf8' }).map((file) => `${folder}/${file}`))
    .filter((file) => /(?<!\.d)\.tsx?$/.test(file) && !file.startsWith('proto/generated/'))
    .sort()

/** The source files of the product. */
export const files = filesIn('src', 'cluster', 'dashboard', 'proto')

/** Joins problems into the text that a failing rule prints. */
export const lines = (problems: readonly string[]): string => [...new Set(problems)].sort().join('\n')

const WORD = /[\w$]+/y

/** Replaces comments, and optionally the text of strings, with spaces. Positions and lines are preserved, and template expressions stay code. */
export function blank(source: string, strings: boolean): string {
  let out = ''
  const wipe = (from: number, to: number): void => {
    out += source.slice(out.length, from) + source.slice(from, to).replace(/[^\n]+/g, (text) => ' '.repeat(text.length))
  }
  /** Scans code from `i` to its end, or to the brace that closes a template expression. */
  const code = (start: number, nested: boolean): number => {
    let depth = 0
    let last = ''
    let i = start
    while (i < source.length) {
      const c = source[i] as string
      if (c <= ' ') {
        i++
      } else if (source.startsWith('//', i)) {
        const end = source.indexOf('\n', i)
        wipe(i, end < 0 ? source.length : end)
        i = end < 0 ? source.length : end
      } else if (source.startsWith('/*', i)) {
        const end = source.indexOf('*/', i) + 2
        wipe(i, end)
        i = end
      } else if (c === "'" || c === '"') {
        let end = i + 1
        while (source[end] !== c) end += source[end] === '\\' ? 2 : 1
        if (strings) wipe(i + 1, end)
        i = end + 1
        last = c
      } else if (c === '`') {
        i = template(i + 1)
        last = c
      } else if (c === '/' && /[(,=:[!&|?{};+\-~^<>]|^$|\breturn$|\btypeof$/.test(last)) {
        let inClass = false
        let end = i + 1
        while (source[end] !== '/' || inClass) {
          if (source[end] === '\\') end++
          else if (source[end] === '[') inClass = true
          else if (source[end] === ']') inClass = false
          end++
        }
        if (strings) wipe(i + 1, end)
        i = end + 1
        last = '/'
      } else {
        if (c === '{') depth++
        if (c === '}' && nested && depth-- === 0) return i + 1
        WORD.lastIndex = i
        last = WORD.exec(source)?.[0] ?? c
        i += last.length
      }
    }
    return i
  }
  const template = (start: number): number => {
    let i = start
    for (;;) {
      const c = source[i]
      if (c === '`' || c === undefined) return i + 1
      if (c === '$' && source[i + 1] === '{') {
        i = code(i + 2, true)
        continue
      }
      const step = c === '\\' ? 2 : 1
      if (strings) wipe(i, i + step)
      i += step
    }
  }
  code(0, false)
  return out + source.slice(out.length)
}

export interface Import {
  readonly from: string
  readonly specifier: string
  /** The imported names, or '*' if the import does not list them. */
  readonly names: readonly string[]
  readonly typeOnly: boolean
  readonly dynamic: boolean
}

const importsByFile = new Map<string, readonly Import[]>()

export function importsOf(file: string): readonly Import[] {
  if (!importsByFile.has(file)) importsByFile.set(file, findImports(file))
  return importsByFile.get(file)!
}

function findImports(file: string): Import[] {
  const text = read(file)
  // `blank` would mistake a closing JSX tag for a regular expression.
  const source = file.endsWith('.tsx') ? text : blank(text, false)
  const found: Import[] = []
  const statement = /^ *(?:import|export)\s+(type\s+)?([^'";]*?)\s*from\s*['"]([^'"]+)['"]/gm
  for (const [, typeOnly, clause = '', specifier = ''] of source.matchAll(statement)) {
    const names = /\{([^}]*)\}/.exec(clause)?.[1]
    found.push({
      from: file,
      specifier,
      names: names
        ? names.split(',').flatMap(
            (n) =>
              n
                .trim()
                .replace(/^type\s+/, '')
                .split(/\s+as\s+/)[0]
                ?.trim() || [],
          )
        : ['*'],
      typeOnly: typeOnly !== undefined,
      dynamic: false,
    })
  }
  for (const [, specifier = ''] of source.matchAll(/^import\s*'([^']+)'/gm)) {
    found.push({ from: file, specifier, names: [], typeOnly: false, dynamic: false })
  }
  for (const [, specifier = ''] of source.matchAll(/\bimport\(\s*'([^']+)'\s*\)/g)) {
    found.push({ from: file, specifier, names: ['*'], typeOnly: false, dynamic: true })
  }
  return found
}

export const isLocal = ({ specifier }: Import): boolean => specifier.startsWith('.')
/** Returns the file that a local import refers to. */
export const target = ({ from, specifier }: Import): string => join(dirname(from), specifier)
