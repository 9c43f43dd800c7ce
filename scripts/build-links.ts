// Shortens the names under which shared chunks export their values. Only other files of the build import those chunks. Functions and
// classes keep their own names, so stack traces do not change.
import { basename } from 'node:path'

/** esbuild gives this name to a chunk that is neither an entry nor the target of an `import()`. */
const SHARED_CHUNK = /^chunk-\w+\.js$/
const EXPORT = /^export \{ ([^}]*) \};$/m
const IMPORT = /^import \{ ([^}]*) \} from ("[^"]+");$/gm

/** Splits a list such as `a, b as c` into the pairs [a, a] and [b, c]. */
const pairsOf = (list: string): [string, string][] =>
  list.split(', ').map((item) => {
    const [left = '', right = left] = item.split(' as ')
    return [left, right]
  })

/** @param files the compacted code of every file that may import a shared chunk, by path. */
export function withShortLinks(files: ReadonlyMap<string, string>): Map<string, string> {
  const shortNames = new Map<string, Map<string, string>>()
  const exporting = [...files].map(([path, code]) => {
    if (!SHARED_CHUNK.test(basename(path))) return [path, code] as const
    const names = new Map<string, string>()
    shortNames.set(basename(path), names)
    const shorten = ([local, exported]: [string, string], index: number): string => {
      names.set(exported, `$${index.toString(36)}`)
      return `${local} as ${names.get(exported)}`
    }
    return [path, code.replace(EXPORT, (_, list: string) => `export { ${pairsOf(list).map(shorten).join(', ')} };`)] as const
  })
  const relink = (statement: string, list: string, specifier: string): string => {
    const names = shortNames.get(basename(JSON.parse(specifier) as string))
    if (!names) return statement
    const items = pairsOf(list).map(([imported, local]) => {
      if (!names.has(imported)) throw new Error(`${specifier} does not export ${imported}`)
      return `${names.get(imported)} as ${local}`
    })
    return `import { ${items.join(', ')} } from ${specifier};`
  }
  return new Map(exporting.map(([path, code]) => [path, code.replace(IMPORT, relink)]))
}
