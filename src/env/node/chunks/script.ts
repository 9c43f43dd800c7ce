// Converts a chunk of the build from an ES module to a script, because Node exposes V8's lazily compiled code only for scripts. It supports
// only the forms that the build emits, which scripts/build-entries.ts verifies. Line numbers are preserved.

export type Exports = Readonly<Record<string, unknown>>

/** The replacements for module syntax. */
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

/** The first line of every chunk. It avoids an import, which a browser could not resolve. In the dashboard's lab, `process` is a stub. */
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

/** The `process` event with which a chunk asks the loader to save the code compiled so far. */
export const KEEP_CODE = 'sepiola:keep-code'
