// Finds duplicate keys in JSON objects. JSON.parse keeps only the last one, which would silently drop a condition or a statement.

/** Member names and array indexes from the root. */
export type JsonPath = readonly (string | number)[]

/** The number of leading path steps that are reported. The limit bounds the cost for deeply nested documents. */
const PATH_MAX = 3

function closingQuote(text: string, opening: number): number {
  let i = opening + 1
  while (text[i] !== '"') i += text[i] === '\\' ? 2 : 1
  return i
}

/** @param text valid JSON. @returns each repeated name, with the path of its object. */
export function duplicateKeys(text: string): { readonly name: string; readonly path: JsonPath }[] {
  const found: { name: string; path: JsonPath }[] = []
  const open: { names: Set<string> | undefined; at: string | number }[] = []
  let expectsName = false
  for (let i = 0; i < text.length; i++) {
    const character = text[i]
    const inner = open.at(-1)
    if (character === '{' || character === '[') {
      expectsName = character === '{'
      open.push({ names: expectsName ? new Set() : undefined, at: 0 })
    } else if (character === '}' || character === ']') open.pop()
    else if (character === ',' && inner) {
      expectsName = inner.names !== undefined
      if (!expectsName) inner.at = Number(inner.at) + 1
    } else if (character === '"') {
      const start = i
      i = closingQuote(text, start)
      if (!expectsName || !inner?.names) continue
      const name = JSON.parse(text.slice(start, i + 1)) as string
      if (inner.names.has(name)) found.push({ name, path: open.slice(0, Math.min(open.length - 1, PATH_MAX)).map(({ at }) => at) })
      inner.names.add(name)
      inner.at = name
      expectsName = false
    }
  }
  return found
}
