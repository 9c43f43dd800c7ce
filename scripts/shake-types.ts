// Tree shaking for declaration files. It keeps only the names that the entries' exports refer to, because following whole files would
// include an entire module through its mod.d.ts.
import { posix } from 'node:path'
import { parseSync } from 'rolldown/utils'

const ALL = '*'

/** A declaration, or one name in an import or re-export. */
interface Piece {
  /** The declared names. A piece without names is needed whenever its file is. */
  readonly names: readonly string[]
  readonly text: string
  /** Marks the piece's dependencies as needed, when the piece is needed for `name`. */
  follow(name: string): void
  isNeeded?: boolean
}
interface Statement {
  readonly pieces: readonly Piece[]
  print(needed: readonly string[]): string
}

export const declarationOf = (source: string): string => source.replace(/\.[jt]s$/, '.d.ts')

/** @returns the remaining text of each needed file. */
export function shakeTypes(entries: readonly string[], read: (file: string) => string): Map<string, string> {
  const files = new Map<string, readonly Statement[]>()
  const asked = new Set<string>()
  const declares = (file: string, name: string): boolean =>
    files.get(file)?.some(({ pieces }) => pieces.some(({ names }) => names.includes(name))) === true

  function need(file: string, name: string): void {
    if (asked.has(`${file} ${name}`)) return
    asked.add(`${file} ${name}`)
    if (!files.has(file)) files.set(file, statementsOf(file))
    for (const piece of files.get(file)?.flatMap(({ pieces }) => pieces) ?? []) {
      if (name !== ALL && piece.names.length > 0 && !piece.names.includes(name)) continue
      piece.isNeeded = true
      piece.follow(name)
    }
  }

  function statementsOf(file: string): Statement[] {
    const code = read(file)
    const needFrom = (path: string, name: string): void => {
      if (path.startsWith('.')) need(posix.join(posix.dirname(file), declarationOf(path)), name)
    }
    const nameOf = (node: { name: string } | { value: string }): string => ('name' in node ? node.name : node.value)
    const { body } = parseSync(file, code).program
    return body.map((node, n): Statement => {
      const bare = code.slice(node.start, node.end)
      const path = 'source' in node ? node.source?.value : undefined
      if (path !== undefined && 'specifiers' in node && node.specifiers.length > 0) {
        const pieces = node.specifiers.map((one): Piece => {
          const [here, there] =
            one.type === 'ExportSpecifier'
              ? [nameOf(one.exported), nameOf(one.local)]
              : [one.local.name, one.type === 'ImportSpecifier' ? nameOf(one.imported) : ALL]
          return { names: [here], text: code.slice(one.start, one.end), follow: () => needFrom(path, there) }
        })
        const [before, after] = [code.slice(node.start, node.specifiers[0]?.start), code.slice(node.specifiers.at(-1)?.end, node.end)]
        return { pieces, print: (needed) => `\n${before}${needed.join(', ')}${after}` }
      }
      // Words in strings and member names are treated as references too. This may keep too much, but never too little.
      const plain = bare.replace(/^ *\/\*\*[\s\S]*?\*\//gm, '')
      const follow = (name: string): void => {
        if (path !== undefined) needFrom(path, bare.startsWith('export * from') ? name : ALL)
        for (const [, from = '', member = ALL] of plain.matchAll(/import\(['"]([^'"]+)['"]\)(?:\.([\w$]+))?/g)) needFrom(from, member)
        for (const word of new Set(plain.match(/[A-Za-z_$][\w$]*/g))) if (declares(file, word)) need(file, word)
      }
      const declaration = 'declaration' in node && node.type !== 'ExportDefaultDeclaration' ? node.declaration : node
      const ids = declaration?.type === 'VariableDeclaration' ? declaration.declarations : [declaration]
      const names = ids.flatMap((one) =>
        one && 'id' in one && one.id?.type === 'Identifier' && one.id.name !== 'global' ? one.id.name : [],
      )
      // Include the preceding comments.
      return { pieces: [{ names, text: code.slice(body[n - 1]?.end ?? 0, node.end), follow }], print: (needed) => needed.join('') }
    })
  }

  for (const entry of entries) need(entry, ALL)
  const printed = ({ pieces, print }: Statement): string => {
    const needed = pieces.filter(({ isNeeded }) => isNeeded).map(({ text }) => text)
    return needed.length > 0 ? print(needed) : ''
  }
  return new Map([...files].map(([file, statements]) => [file, `${statements.map(printed).join('').trim() || 'export {}'}\n`]))
}
