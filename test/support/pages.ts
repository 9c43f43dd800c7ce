// The pages of the manual as data: their samples, links and anchors, taken from the markdown itself.
import { existsSync, readdirSync, readFileSync } from 'node:fs'
import { dirname, join, relative } from 'node:path'

export const root = join(import.meta.dirname, '..', '..')

/** The annotations that an HTML comment before a sample may contain. */
export interface SampleNotes {
  /** Shell commands that create what the reader is assumed to have, such as files to upload. */
  readonly given?: string
  /** Programs without which the sample is skipped. */
  readonly needs?: string
  /** Why the sample is never run. */
  readonly shown?: string
  /** The name under which a `ts` sample is saved; it runs when a later sample calls it. */
  readonly file?: string
  /** The file, saved by an earlier sample, at whose end the reader adds this `ts` sample. */
  readonly append?: string
  /** If present, the numbers in the sample's output may differ from run to run. */
  readonly numbers?: string
  /** The sample keeps running, as in a terminal of its own. The page continues when the sample has printed this text. */
  readonly serves?: string
  /** A link to a section of another page. That page's samples run first, up to the end of the section. */
  readonly after?: string
}
export interface Sample {
  readonly line: number
  readonly language: 'sh' | 'ts' | 'yaml'
  readonly text: string
  readonly notes: SampleNotes
  /** The expected output, from a `text` block directly after the sample. `...` matches anything. */
  readonly prints: string | undefined
}

interface Fence {
  readonly line: number
  readonly language: string
  readonly text: string
  /** The line after the closing fence. */
  readonly end: number
}

const pathsUnder = (folder: string): string[] =>
  existsSync(join(root, folder))
    ? readdirSync(join(root, folder), { recursive: true, encoding: 'utf8' }).map((file) => `${folder}/${file}`)
    : []

/** Every page, by its path from the root. */
export const pages: readonly string[] = [
  'README.md',
  'CONTRIBUTING.md',
  'CHANGELOG.md',
  'SECURITY.md',
  'proto/FORMATS.md',
  'test/fuzz/README.md',
  'test/clients/real-ceph/README.md',
  ...pathsUnder('docs')
    .filter((file) => file.endsWith('.md'))
    .sort(),
]
export const readPage = (page: string): string => readFileSync(join(root, page), 'utf8')

function fencesOf(lines: readonly string[]): Fence[] {
  const fences: Fence[] = []
  for (let i = 0; i < lines.length; i++) {
    const [, indent = '', language] = /^( *)```(\w*)$/.exec(lines[i] as string) ?? []
    if (language === undefined) continue
    const end = lines.indexOf(`${indent}\`\`\``, i + 1)
    if (end < 0) throw new Error(`line ${i + 1}: unterminated code block`)
    const body = lines.slice(i + 1, end).map((line) => line.slice(indent.length))
    fences.push({ line: i + 1, language, text: `${body.join('\n')}\n`, end: end + 1 })
    i = end
  }
  return fences
}

function notesBefore(lines: readonly string[], fence: Fence): SampleNotes {
  const notes: Record<string, string> = {}
  for (let i = fence.line - 2; i >= 0; i--) {
    const found = /^ *<!-- (given|needs|shown|file|append|numbers|serves|after): (.+) -->$/.exec(lines[i] as string)
    if (found) notes[found[1] as string] = found[2] as string
    else if (lines[i] !== '') break
  }
  return notes
}

/** The `sh` and `ts` blocks of a page, in order. */
export function samplesOf(markdown: string): Sample[] {
  const lines = markdown.split('\n')
  const fences = fencesOf(lines)
  return fences.flatMap((fence, i) => {
    const { language, line, text } = fence
    if (language !== 'sh' && language !== 'ts' && !(language === 'yaml' && notesBefore(lines, fence).file)) return []
    const next = fences[i + 1]
    const follows = next?.language === 'text' && lines.slice(fence.end, next.line - 1).every((between) => between === '')
    return [{ line, language, text, notes: notesBefore(lines, fence), prints: follows ? next.text : undefined }]
  })
}

/** Returns the lines with code blocks blanked out, so that line numbers are preserved. */
function proseOf(markdown: string): string[] {
  const lines = markdown.split('\n')
  for (const fence of fencesOf(lines)) lines.fill('', fence.line - 1, fence.end)
  return lines
}

/** Returns the headings of a page, with the anchors that GitHub generates for them. */
function headingsOf(markdown: string): { anchor: string; line: number }[] {
  const seen = new Map<string, number>()
  return proseOf(markdown).flatMap((line, i) => {
    const title = /^#+ (.+)$/.exec(line)?.[1]
    if (title === undefined) return []
    const name = title
      .replace(/\[([^\]]*)\]\([^)]*\)/g, '$1')
      .toLowerCase()
      .replace(/[^\p{L}\p{N} _-]/gu, '')
      .replaceAll(' ', '-')
    const count = seen.get(name) ?? 0
    seen.set(name, count + 1)
    return [{ anchor: count === 0 ? name : `${name}-${count}`, line: i + 1 }]
  })
}

export const anchorsOf = (markdown: string): Set<string> => new Set(headingsOf(markdown).map(({ anchor }) => anchor))

/** Returns the samples of another page that the reader of a sample has already run, according to its note `after`. */
export function samplesBefore(page: string, { notes }: Sample): Sample[] {
  if (notes.after === undefined) return []
  const [path = '', anchor] = notes.after.split('#')
  const markdown = readPage(join(dirname(page), path))
  const headings = headingsOf(markdown)
  const section = headings.findIndex((heading) => heading.anchor === anchor)
  if (section < 0) throw new Error(`${page}: ${notes.after} does not exist`)
  const end = headings[section + 1]?.line ?? Number.POSITIVE_INFINITY
  return samplesOf(markdown).filter((sample) => sample.line < end && sample.notes.shown === undefined)
}

const folders = ['src', 'cluster', 'dashboard', 'proto', 'test', 'scripts', 'assembly', 'docs']
const sources = [...folders, ...folders.flatMap(pathsUnder)]
const byEnd = new Set([...sources, 'README.md', 'CONTRIBUTING.md', 'CHANGELOG.md', 'SECURITY.md'].flatMap((file) => endsOf(file)))
function endsOf(file: string): string[] {
  const parts = file.split('/')
  return parts.map((_, i) => parts.slice(i).join('/'))
}
/** Whether a file or folder of the project has this path, or a path that ends with it (`core/members.ts`). */
function isNamed(name: string): boolean {
  if (name.includes('*')) {
    const pattern = new RegExp(`(^|/)${name.replace(/[.+]/g, '\\$&').replaceAll('*', '[^/]*')}$`)
    return sources.some((file) => pattern.test(file))
  }
  return byEnd.has(name.replace(/\/$/, ''))
}

/** Returns a sentence for each broken link and each name of a file that does not exist. */
export function brokenLinks(page: string): string[] {
  const markdown = readPage(page)
  const own = new Set(samplesOf(markdown).map(({ notes }) => notes.file))
  return proseOf(markdown).flatMap((line, i) => {
    const at = `${page}:${i + 1}`
    const links = [...line.replace(/`[^`]*`/g, '').matchAll(/\]\(([^)\s]+)\)/g)].map((found) => found[1] as string)
    const names = [...line.matchAll(/`([^`\s]+)`/g)].map((found) => found[1] as string)
    return [
      ...links.flatMap((link) => {
        if (/^https?:/.test(link)) return []
        const [path, anchor] = link.split('#') as [string, string | undefined]
        const target = path === '' ? page : relative(root, join(root, dirname(page), path))
        if (!existsSync(join(root, target))) return [`${at}: ${target} does not exist`]
        if (anchor === undefined || anchorsOf(readPage(target)).has(anchor)) return []
        return [`${at}: ${target} has no heading #${anchor}`]
      }),
      ...names.flatMap((name) => {
        const isFile =
          /^[\w@*][\w.@*/-]*\.(ts|md|proto)$/.test(name) || /^(src|cluster|test|scripts|docs|proto|assembly)\/[\w./-]*$/.test(name)
        return !isFile || own.has(name) || isNamed(name) ? [] : [`${at}: no file is called ${name}`]
      }),
    ]
  })
}

const squeeze = (line: string): string => line.trim().replace(/\s+/g, ' ')
const literally = (text: string): string => text.replace(/[$()*+.?[\\\]^{|}]/g, '\\$&')

/** Returns the regular expression for the output that a page shows. `...` matches anything. */
export const patternOf = (shown: string, { numbers }: SampleNotes = {}): string =>
  shown
    .trimEnd()
    .split('\n')
    .map((line) => (line.trim() === '...' ? '(?:.*\\n)*' : `${squeeze(line).split('...').map(literally).join('.*')}\\n`))
    .join('')
    .replace(/\d+/g, (number) => (numbers === undefined ? number : '\\d+'))

export const matchesPattern = (output: string, pattern: string): boolean =>
  new RegExp(`^${pattern}$`).test(`${output.trimEnd().split('\n').map(squeeze).join('\n')}\n`)

/**
 * Whether the output matches the shown text. `...` matches any text, or any lines if it stands alone on a line. Column widths are ignored.
 */
export const isAsShown = (output: string, shown: string, notes?: SampleNotes): boolean => matchesPattern(output, patternOf(shown, notes))

/** Returns the expected output from comments of the form `console.log(...) // hello`. */
export function promisedLines(text: string): string[] {
  return [...text.matchAll(/^\s*console\.log\(.*\)\s*\/\/ (.+)$/gm)].map((found) => found[1] as string)
}
