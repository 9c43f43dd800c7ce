// Makes a bundle smaller and leaves its stack traces as they were: functions, classes and methods keep their names, and each statement its line.
// Node prints the line in which an error that nobody caught was made, so lines must stay short.
import { minifySync } from 'rolldown/utils'

/** The minifier renames private members whenever it renames variables. It is shown them as plain ones. */
const PRIVATE = '$private$'

const BEYOND_ASCII = /[\u0080-\uffff]/g
const escaped = (character: string): string => `\\u${character.charCodeAt(0).toString(16).padStart(4, '0')}`

/** `var X = class _X` is what esbuild makes of a class that speaks of itself; people would see `_X` in errors and in the console. */
function withClassNames(code: string): string {
  const renamed = new Set([...code.matchAll(/\b([A-Za-z]\w*) = class _\1\b/g)].map(([, name]) => `_${name}`))
  return renamed.size === 0 ? code : code.replace(/(?<![\w$#.])_[A-Za-z]\w*\b/g, (name) => (renamed.has(name) ? name.slice(1) : name))
}

/** Without comments and indentation, and with short names for local variables. */
export function compact(file: string, bundle: string): string {
  const { code, errors } = minifySync(
    file,
    withClassNames(bundle).replace(/#(?=[A-Za-z_$])/g, () => PRIVATE),
    {
      module: true,
      compress: false,
      mangle: { toplevel: false, keepNames: true },
      codegen: { removeWhitespace: false },
    },
  )
  if (errors.length > 0) throw new Error(`${file}: ${errors[0]?.message}`)
  // esbuild indents by blanks and the minifier by tabs: a tab that began a line before is text of a template.
  const compacted = (/^\t/m.test(bundle) ? code : code.replace(/^\t+/gm, '')).replaceAll(PRIVATE, '#')
  // V8 keeps each source, with two bytes for every character if one needs them. What esbuild has not escaped cannot be.
  return bundle.match(BEYOND_ASCII) ? compacted : compacted.replace(BEYOND_ASCII, escaped)
}
