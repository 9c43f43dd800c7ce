// The syntax that ceph.conf and Ceph's keyrings share. A file that Ceph accepts gives the values that Ceph reads from it. Some files that
// Ceph refuses are accepted too: the last line may lack its line break, and a section heading may be indented.

/** A parsed file. Option names use underscores. */
export interface ConfFile {
  readonly sections: ReadonlyMap<string, ReadonlyMap<string, string>>
  /** The lines that are neither a heading, an option nor a comment. */
  readonly malformed: readonly { readonly line: number; readonly text: string }[]
}

/** Ceph itself does not treat dashes as underscores. Sepiola's `--conf` always has. */
export const optionName = (text: string): string => text.trim().replaceAll(/[\s-]+/g, '_')

/** Splits text into lines without comments. A backslash at the end continues a line, and any other backslash escapes a character. */
function* logicalLines(text: string): Generator<{ line: number; text: string }> {
  let pending: { line: number; text: string } | undefined
  for (const [index, physical] of text.split('\n').entries()) {
    let end = 0
    while (end < physical.length && physical[end] !== '#' && physical[end] !== ';') end += physical[end] === '\\' ? 2 : 1
    const isContinued = end > physical.length
    pending ??= { line: index + 1, text: '' }
    pending.text += physical.slice(0, isContinued ? -1 : end)
    if (isContinued) continue
    yield pending
    pending = undefined
  }
  if (pending) yield pending
}

const unescaped = (text: string): string => text.replaceAll(/\\(.)/gs, '$1')

function optionValue(text: string): string {
  const value = text.trim()
  const isQuoted = value.length >= 2 && (value[0] === '"' || value[0] === "'") && value.at(-1) === value[0]
  return unescaped(isQuoted ? value.slice(1, -1) : text).trim()
}

/** Parses text with LF line endings. Repeated sections are merged, and the last value of an option applies. */
export function parseConfFile(text: string): ConfFile {
  let section = new Map<string, string>()
  const sections = new Map([['global', section]])
  const malformed: { line: number; text: string }[] = []
  for (const line of logicalLines(text)) {
    const content = line.text.trimStart()
    const equals = content.indexOf('=')
    if (content.startsWith('[') && content.includes(']')) {
      const name = unescaped(content.slice(1, content.indexOf(']'))).trim()
      section = sections.get(name) ?? new Map()
      sections.set(name, section)
    } else if (equals > 0) section.set(optionName(content.slice(0, equals)), optionValue(content.slice(equals + 1)))
    else if (content !== '') malformed.push(line)
  }
  return { sections, malformed }
}

/** Splits a value that Ceph reads as a list. */
export const listOf = (value: string): string[] => value.split(/[;,= \t]+/).filter((item) => item !== '')
