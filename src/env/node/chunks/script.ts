// Turns a chunk of the build, an ES module, into a script: only of scripts does Node give out the code that V8 has compiled while they ran.
// It knows the few forms that the build writes, and scripts/build-entries.ts checks that a chunk has no others. Every line keeps its number.

export type Exports = Readonly<Record<string, unknown>>

/** What stands in for the syntax of modules. */
export interface ModuleScope {
  readonly url: string
  require(name: string): unknown
  /** `import ... from` */
  link(specifier: string): Exports
  /** `import()` */
  import(specifier: string): Promise<Exports>
}
/** The value of the script. */
export type ChunkBody = (scope: ModuleScope) => Exports

/** The first line of every chunk. No import, which a browser could not follow: in the laboratory `process` is a stand-in. */
export const FIRST_LINE = "const require = globalThis.process.getBuiltinModule('node:module').createRequire(import.meta.url);"

const IMPORT = /import (?:\{([^}]*)\} from )?("[^"]+");\n/y
const EXPORT = /^export \{([^}]*)\};\n?$/
export const IN_BODY = /\bimport(?=\(|\.meta\.url\b)(?:\.meta)?/g

export function asScript(chunk: string): string {
  let head = `(function ($module) { 'use strict'; const { require } = $module;\n`
  let from = chunk.indexOf('\n') + 1
  for (IMPORT.lastIndex = from; ; from = IMPORT.lastIndex) {
    const found = IMPORT.exec(chunk)
    if (!found) break
    head += `const {${found[1]?.replaceAll(' as ', ': ') ?? ''}} = $module.link(${found[2]});\n`
  }
  const lastLine = chunk.lastIndexOf('\n', chunk.length - 2) + 1
  const exported = EXPORT.exec(chunk.slice(lastLine))?.[1]
  const body = chunk.slice(from, exported === undefined ? undefined : lastLine)
  const names = exported?.replace(/(^|[^\w$])([\w$]+) as ([\w$]+)/g, '$1$3: $2') ?? ''
  return `${head}${body.replace(IN_BODY, (word) => (word === 'import' ? '$module.import' : '$module'))}return {${names}} })`
}

/** An event of `process`, by which a chunk tells the loader to keep what has been compiled by now. */
export const KEEP_CODE = 'sepiola:keep-code'
